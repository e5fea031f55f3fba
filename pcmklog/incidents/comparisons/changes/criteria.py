"""Derive from a failure the links and the scope by which changes are ranked."""

from collections.abc import Iterable, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import RECENT_CHANGE_S, ROUNDING_S
from pcmklog.incidents.comparisons.changes import errors, needs, surroundings
from pcmklog.incidents.comparisons.changes.candidates import Candidate, list_candidates
from pcmklog.incidents.comparisons.changes.differences import link_differences
from pcmklog.incidents.comparisons.changes.ranking import Linker, Scope
from pcmklog.incidents.comparisons.changes.subsystems import link_subsystems
from pcmklog.incidents.comparisons.changes.value import Link, LoggedError
from pcmklog.incidents.comparisons.focus import Focus
from pcmklog.incidents.comparisons.lead import Lead
from pcmklog.incidents.failures.footprints import list_mounts
from pcmklog.incidents.failures.harm import Failed, LastSuccess
from pcmklog.incidents.failures.successes import FENCING, find_last_success
from pcmklog.model import Evidence, Finding, Line
from pcmklog.parsers.cib.model import Cib
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.store import Store


class Criteria(NamedTuple):
    """The changes up to a failure, the `links` and the `scope` that rank them, and what these were derived from."""

    candidates: Sequence[Candidate]
    links: Sequence[Link]
    scope: Scope
    success: LastSuccess | None = None
    errors: tuple[LoggedError, ...] = ()  # that lead back from the failure


def derive_criteria(store: Store, focus: Focus, findings: Sequence[Finding], differs: Iterable[Lead]) -> Criteria:
    """Return the criteria for a focus.  `findings` are those of the whole cluster."""
    if not focus.failures:
        return _make_criteria_for_time(store, focus)
    failed, nodes = focus.failures[0], [one.node for one in focus.failures]
    candidates = list_candidates(store, nodes, failed.at + ROUNDING_S)
    saved = find_input(store, failed.at) or find_input(store)
    cib = load_cib(store, saved.source) if saved else None

    logged = errors.list_errors(store, focus.subjects)
    earlier = errors.list_earlier_errors(store, logged)
    collected = next(errors.list_collected_errors(store, nodes), None)
    messages = [*focus.quotes, *(line.message for line in logged)]
    if collected:
        messages.append(collected.message)
    links = [link for message in messages for link in needs.link_error(message)]
    links += (link for one in earlier for link in needs.link_text("earlier error", one.message))
    links = needs.merge_links(links, list_standing_links(store, failed, cib, [focus.title, *messages]))
    links += surroundings.resolve_symlinks(store, failed, links)

    def read_line(proof: int | Line) -> Evidence | None:
        return next(iter(store.evidences([proof], most=1)[0]), None)

    links += link_differences(differs, make_linker(store, links), read_line)
    successes = {one: find_last_success(store, one, findings) for one in focus.failures}
    scope = _make_scope(store, successes, cib, is_slow=any(map(errors.shows_late, messages)))
    return Criteria(candidates, links, scope, successes[failed], (*earlier[:1], *filter(None, [collected])))


def _make_criteria_for_time(store: Store, focus: Focus) -> Criteria:
    """Return the criteria where nothing is known to have failed: a change counts on any node, the latest most."""
    nodes = [row.name for row in store.table("node")]
    at = focus.onset if focus.findings else focus.last_symptom
    bounds = dict.fromkeys(nodes or [""], focus.since - RECENT_CHANGE_S)
    # A finding may go back to an old change, whereas a time range is about its own changes.
    cleared = frozenset() if focus.findings else frozenset(bounds)
    scope = Scope(at=at, bounds=bounds, cleared=cleared, history=read_change_history(store))
    return Criteria(list_candidates(store, (), at), (), scope)


def make_linker(store: Store, links: Iterable[Link]) -> Linker:
    """Return a linker that ignores the names of the nodes, because these occur in unrelated changes."""
    return Linker(links, (row.name for row in store.table("node")))


def list_standing_links(store: Store, failed: Failed, cib: Cib | None, messages: Sequence[str]) -> list[Link]:
    """Return the links to what the failed resource or daemon needs, and to the subsystems that the failure involves."""
    provided = (resource.software.provides for resource in needs.list_failed_resources(failed, cib))
    signs = [failed.kind, failed.operation, *provided, *messages]
    return [*needs.list_needs(store, failed, cib), *link_subsystems(signs)]


def _make_scope(store: Store, successes: dict[Failed, LastSuccess | None], cib: Cib | None, *, is_slow: bool) -> Scope:
    """Return the scope for some failures, the first of which counts most.  No success clears a fault that `is_slow`."""
    failed = next(iter(successes))
    cleared = frozenset(one.node for one, success in successes.items() if _clears(store, success, one))
    return Scope(
        at=failed.at,
        bounds={one.node: success.at if success else -inf for one, success in successes.items()},
        cleared=frozenset() if is_slow else cleared,
        shared_directories=[mount.directory for mount in list_mounts(cib)] if cib else (),
        involves_peers=failed.kind == "join" or failed.operation == FENCING,
        history=read_change_history(store),
    )


def _clears(store: Store, success: LastSuccess | None, failed: Failed) -> bool:
    """Return whether a success shows that all earlier changes on the failed node were harmless.

    A boot since then may have loaded or undone one of them.
    """
    if success is None or success.node != failed.node or failed.kind == "join":
        return False
    has_booted = bool(list_boot_spans(store, failed.node, success.at, failed.at))
    return success.operation == failed.operation and not has_booted
