"""Derive from a failure the criteria by which `ranking.py` ranks the earlier changes.

A *link* is an object that matters to the failure, together with the reason. For example, if the error mentions
`/etc/app.conf`, an edit of that file ranks high. The *scope* says on which nodes and since when a change can have
caused the failure. A successful run *clears* the changes before it, because it shows that they were harmless.
"""

import posixpath
import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import LONGEST_SEARCH_S, RECENT_CHANGE_S, ROUNDING_S
from pcmklog.incidents.claims.base import ReadLine
from pcmklog.incidents.comparisons.changes import needs
from pcmklog.incidents.comparisons.changes.candidates import Candidate, list_candidates
from pcmklog.incidents.comparisons.changes.ranking import Linker, Scope
from pcmklog.incidents.comparisons.changes.subsystems import link_subsystems
from pcmklog.incidents.comparisons.changes.value import Link, LoggedError
from pcmklog.incidents.comparisons.focus import Focus
from pcmklog.incidents.comparisons.lead import ContentDiffers, Lead, LinesDiffer, ValuesDiffer
from pcmklog.incidents.comparisons.objects import NamedObject, ObjectKind, list_objects
from pcmklog.incidents.failures.footprints import list_mounts
from pcmklog.incidents.failures.harm import Failed, LastSuccess
from pcmklog.incidents.failures.line_ties import AGENT, is_of_cluster
from pcmklog.incidents.failures.reasons import OF_WHOLE_NODE, classify_reason
from pcmklog.incidents.failures.subjects import Subject
from pcmklog.incidents.failures.successes import FENCING, find_last_success
from pcmklog.incidents.failures.tied_lines import is_hint, read_tied_lines, reports_trouble, shape_line
from pcmklog.model import Evidence, Finding, Line
from pcmklog.parsers.cib.model import Cib
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.host.collected.outputs import CommandOutput, find_outputs, number_lines
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.store import Store

MAX_ERRORS = 40  # different ones, of each failed operation or daemon
MIN_REPEATS, MAX_EARLIER = 3, 4  # how often an earlier error must occur, and how many such errors are used
CLUSTER_TOOLS = CommandOutput.named("pcs", "crm", "cibadmin", "corosync (?:cfgtool|quorumtool|cmapctl)", "stonith")
MAX_OUTPUT_LINES = 40  # a command that could not run prints little
LOADER_ERROR = compile_lazily(
    r"error while loading shared libraries|symbol lookup error|^(?:Import|ModuleNotFound)Error: "
)
LATE_REASONS = (*OF_WHOLE_NODE, "certificate dates", "expired account")
MAX_COMPARED, MAX_DIFFERENCES = 40, 3
LEAST_POINTS = 5.5  # nodes differ in much, so a similar name is not enough
KIND_BY_VALUES: dict[str, ObjectKind] = {"package": "package", "user": "user", "group": "user"}
BRIDGING_KINDS = ("path", "package", "interface", "subnet", "user")  # the objects of a difference that become links


class Criteria(NamedTuple):
    """The changes up to a failure, the `links` and the `scope` that rank them, and what these were derived from."""

    candidates: Sequence[Candidate]
    links: Sequence[Link]
    scope: Scope
    success: LastSuccess | None = None
    errors: tuple[LoggedError, ...] = ()  # from before a resource ran out, and of the collector's commands


def derive_criteria(store: Store, focus: Focus, findings: Sequence[Finding], differs: Iterable[Lead]) -> Criteria:
    """Return the criteria for a focus.  `findings` are those of the whole cluster."""
    if not focus.failures:
        return _make_criteria_for_time(store, focus)
    failed, nodes = focus.failures[0], [failure.node for failure in focus.failures]
    candidates = list_candidates(store, nodes, failed.at + ROUNDING_S)
    cib = load_latest_cib(store, failed.at)

    logged = list_errors(store, focus.subjects)
    earlier = list_earlier_errors(store, logged)
    collected = next(list_collected_errors(store, nodes), None)
    messages = [*focus.quotes, *(line.message for line in logged)]
    if collected:
        messages.append(collected.message)
    links = [link for message in messages for link in needs.link_error(message)]
    links += (link for error in earlier for link in needs.link_text("earlier error", error.message))
    links = needs.merge_links(links, list_standing_links(store, failed, cib, [focus.title, *messages]))
    links += needs.resolve_symlinks(store, failed, links)

    def read_line(proof: int | Line) -> Evidence | None:
        return next(iter(store.evidences([proof], most=1)[0]), None)

    links += link_differences(differs, make_linker(store, links), read_line)
    successes = {failure: find_last_success(store, failure, findings) for failure in focus.failures}
    scope = _make_scope(store, successes, cib, is_slow=any(map(shows_late, messages)))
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
    cleared = frozenset(failure.node for failure, success in successes.items() if _clears(store, success, failure))
    return Scope(
        at=failed.at,
        bounds={failure.node: success.at if success else -inf for failure, success in successes.items()},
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


# ---------------------------------------------------------------------- errors
# Gather the errors of a failure, and the earlier errors that may have led to it.


def list_errors(store: Store, subjects: Iterable[Subject]) -> list[LogLine]:
    """Return the different errors that the failed programs, their units and their agents logged around the failure."""
    errors: dict[str, LogLine] = {}
    for subject in subjects:
        _, tied = read_tied_lines(store, subject)
        by_shape = {shape_line(line): line for line, _ in tied if _is_error(line)}
        errors |= dict([*by_shape.items()][-MAX_ERRORS:])
    return [*errors.values()]


def _is_error(line: LogLine) -> bool:
    return not is_hint(line.message) and (line.continues or reports_trouble(line))


def is_exhaustion(message: str) -> bool:
    """Return whether an error says that space, memory or another limited resource ran out."""
    reason = classify_reason(message)
    return reason is not None and reason.name in OF_WHOLE_NODE


def shows_late(message: str) -> bool:
    """Return whether an error is of a kind that shows only some time after its cause, despite successes in between."""
    reason = classify_reason(message)
    return reason is not None and reason.name in LATE_REASONS


def list_earlier_errors(store: Store, errors: Sequence[LogLine]) -> list[LoggedError]:
    """Return the errors that a program repeated before it ran out of a resource, the most frequent first."""
    exhausted = [line for line in errors if is_exhaustion(line.message) and _is_of_service(line)]
    if not exhausted:
        return []
    first = min(exhausted, key=lambda line: line.ts)
    is_in_each_line = first.program not in first.file  # a service's own log need not repeat its name
    having = re.compile(re.escape(first.program.encode())) if is_in_each_line else None
    repeats: dict[str, list[LogLine]] = {}
    for line in read_lines(store, first.node, first.ts - LONGEST_SEARCH_S, first.ts, having=having):
        if line.program == first.program and _is_error(line) and not is_exhaustion(line.message):
            repeats.setdefault(shape_line(line), []).append(line)
    frequent = sorted((lines for lines in repeats.values() if len(lines) >= MIN_REPEATS), key=len, reverse=True)
    return [
        LoggedError(first.program, lines[0].message, first.node, lines[0].proof, lines[0].ts, len(lines))
        for lines in frequent[:MAX_EARLIER]
    ]


def _is_of_service(line: LogLine) -> bool:
    return bool(line.program) and not is_of_cluster(line) and not AGENT.fullmatch(line.program)


def list_collected_errors(store: Store, nodes: Collection[str]) -> Iterator[LoggedError]:
    """Yield the errors of cluster tools that could not run when the bundle was collected, such as a loader error."""
    for source in find_outputs(store, CLUSTER_TOOLS):
        if source.node not in nodes or not source.lines or source.lines > MAX_OUTPUT_LINES:
            continue
        command = posixpath.basename(source.path).replace("_", " ")
        for proof, text in number_lines(store, source):
            if LOADER_ERROR.search(text):
                yield LoggedError(command, text.strip(), source.node, proof)


# ---------------------------------------------------------------------- differences between nodes
# Link a failure to further objects through the differences between the nodes.


def link_differences(leads: Iterable[Lead], linker: Linker, read_line: ReadLine) -> list[Link]:
    """Return the objects that differences add to a failure, such as the interface of a route that one node lacks."""
    rated: dict[str, tuple[float, tuple[NamedObject, ...]]] = {}
    for lead in [*leads][:MAX_COMPARED]:
        for name, objects in _list_parts(lead, read_line):
            best = next(iter(linker.match(objects)), None)
            if best and best.points >= LEAST_POINTS and best.points > rated.get(name, (0.0,))[0]:
                rated[name] = best.points, objects
    closest = sorted(rated.values(), key=lambda pair: -pair[0])[:MAX_DIFFERENCES]
    return [Link("difference", named) for _, objects in closest for named in objects if named.kind in BRIDGING_KINDS]


def _list_parts(lead: Lead, read_line: ReadLine) -> Iterator[tuple[str, tuple[NamedObject, ...]]]:
    """Yield the name and the objects of a difference.  Each differing line of a file counts by itself."""
    subject = lead.subject
    if isinstance(subject, ContentDiffers):
        yield subject.path, (NamedObject("path", subject.path),)
    elif isinstance(subject, ValuesDiffer):
        yield subject.name, (NamedObject(KIND_BY_VALUES.get(subject.kind, "key"), subject.name),)
    elif isinstance(subject, LinesDiffer):
        file = (NamedObject("path", subject.name),) if subject.is_file else ()
        for proof in lead.lines:
            line = read_line(proof)
            yield subject.name, (*file, *list_objects(line.text if line else ""))
