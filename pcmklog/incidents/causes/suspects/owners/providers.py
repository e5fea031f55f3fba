"""Find the resource that provides the address or the path of an error, and where it was at that time."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from math import inf
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import ROUNDING_S
from pcmklog.incidents.catalogue import Remedy, make_remedy
from pcmklog.incidents.causes.judging.rulings import POSSIBLE, PROVEN, Suspect
from pcmklog.incidents.causes.questions import Case
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import OwnerState, conclude
from pcmklog.incidents.failures.errors import Error
from pcmklog.incidents.failures.reasons import Thing
from pcmklog.rules.checks.colocations import choose_promotion_order, follows_promotion
from pcmklog.state.placement.needs import are_colocated, is_ordered_after, list_provided
from pcmklog.state.resources.tables import Run, list_runs

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib

ABSENT_PATH = ("missing file", "missing or unreadable", "permission", None)
"""The classes of errors that an empty mount point leads to."""
LOCK_FILE = compile_lazily(r"(?i)\.(?:lock|lck|pid)$|/lock$")
PROVIDER_READY_S = 5.0  # a provider that ran so long before the line of an error may have been there in time


class Provider(NamedTuple):
    """A resource that provides an address or a folder, and the `thing` of an error that this is or holds."""

    resource: str
    kind: str
    thing: str


def list_providers(cib: Cib, things: Iterable[Thing]) -> Iterator[Provider]:
    """Yield the resource that provides each address or path; of nested file systems, the innermost."""
    provided = {thing: resource.id for resource in cib.resources.values() for thing in list_provided(resource)}
    for kind, thing in things:
        around = (value for own, value in provided if own == kind and f"{thing}/".startswith(f"{value}/"))
        if value := max(around, key=len, default=""):
            yield Provider(provided[kind, value], kind, thing)


def describe_provider_state(
    runs: Sequence[Run], node: str, began: float, ended: float, *, is_start: bool = False
) -> OwnerState | None:
    """Return where the runs of a provider were while an operation failed; None if it was there, or nothing is known.

    A start that began after the provider had stopped came too early; any other operation came too late.
    """
    lasting = {run.node for run in runs if run.covers(began) and run.covers(ended)}
    undated = {run.node for run in runs if run.since is None and run.first_seen > began}  # it may have run by then
    if node in lasting | undated:
        return None
    if lasting:
        return "elsewhere"
    left = [run for run in runs if run.until is not None and run.until <= ended]
    later = [run for run in runs if run.first_seen >= began]
    if is_start and left and not any(run.covers(began) for run in left):
        return "not started" if any(run.node == node for run in later) else "not running"
    if left and (left[-1].node == node or not any(run.node == node for run in later)):
        return "stopped"
    return "not started" if later and not undated else None


def find_provider(case: Case, error: Error) -> Suspect | None:
    """Return the resource whose address or file system was not there, if no constraint was to see to that."""
    finding, subject = error.subject.finding, error.subject
    at, node = finding.at, finding.node or ""
    cib = case.load_cib(at) if error.list_values("address", "path") else None
    if cib is None or error.resource not in cib.resources:
        return None
    for provider in list_providers(cib, error.things):
        is_remote = provider.kind == "address" and error.reason != "address missing"  # it is reached from anywhere
        is_missed = error.reason in ABSENT_PATH if provider.kind == "path" else error.is_unanswered or not is_remote
        if provider.resource == error.resource or not is_missed:
            continue
        runs = [run for run in list_runs(case.store) if run.resource == provider.resource and run.role == "started"]
        # A monitor's is not logged.
        began = at - ROUNDING_S if finding.operation == "monitor" else subject.began + ROUNDING_S
        state = describe_provider_state(runs, node, began, at, is_start=finding.operation == "start")
        if state == "elsewhere" and (is_remote or are_colocated(cib, error.resource, provider.resource)):
            continue
        if state is None or (state != "elsewhere" and is_ordered_after(cib, error.resource, provider.resource)):
            continue
        is_of_primary = follows_promotion(cib, provider.resource, error.resource)  # a replica has to do without it
        if is_of_primary and is_ordered_after(cib, provider.resource, error.resource):
            continue
        usable = (run for run in runs if is_remote or run.node == node)
        is_doubtful = any(run.covers(error.at - PROVIDER_READY_S) and run.covers(at) for run in usable)
        proof = next((run.since_event or run.until_event for run in runs if (run.until or inf) >= subject.since), None)
        claim = conclude(
            "OwnerNotReady",
            cite("inferred", proof, None, node),
            thing=provider.thing,
            owner=provider.resource,
            resource=error.resource,
            state=state,
            is_reversed=finding.operation == "start" and is_ordered_after(cib, provider.resource, error.resource),
        )
        remedy = _choose_order(cib, error, provider.resource, is_remote=is_remote)
        if is_of_primary:
            return Suspect(POSSIBLE, [claim], test=[replace(remedy, about=f"order of {error.resource}", failure=None)])
        return Suspect(POSSIBLE if is_doubtful else PROVEN, [claim], [remedy])
    return None


def _choose_order(cib: Cib, error: Error, provider: str, *, is_remote: bool) -> Remedy:
    """Return how to let a resource wait for its provider; a second order against an existing one would stop both."""
    finding = error.subject.finding
    if is_remote and cib.resources[error.resource].is_fence_device:
        return make_remedy("keep-in-place", finding, {"first": provider})
    if is_ordered_after(cib, provider, error.resource):
        return make_remedy("reverse-order", finding, {"first": provider})
    if group := _find_unordered_group(cib, provider, error.resource):
        return make_remedy("order-group", finding, {"group": group, "first": provider, "then": error.resource})
    first, then = (name_in_constraint(cib, name) for name in (provider, error.resource))
    order = choose_promotion_order(cib, error.resource, provider) or ("order-start" if is_remote else "order-resources")
    return make_remedy(order, finding, {"first": first, "then": then})


def _find_unordered_group(cib: Cib, first: str, then: str) -> str | None:
    """Return the group that lists two resources in this order, but starts its members all at once."""
    group = cib.resources.get(cib.resources[then].parent)
    if group is None or group.kind != "group" or group.meta.flag("ordered", default=True):
        return None
    return group.id if first in group.children[: group.children.index(then)] else None


def name_in_constraint(cib: Cib, name: str) -> str:
    """Return a resource or, as the tools demand, the clone or bundle around it."""
    return next((one.id for one in cib.ancestors(cib.resources[name]) if one.kind in ("clone", "bundle")), name)


# ---------------------------------------------------------------------- a file whose last user died


def ended_without_stop(runs: Sequence[Run], before: float) -> Run | None:
    """Return the last run of a resource before a time, if it ended with its node and was never stopped."""
    last = max((run for run in runs if run.first_seen < before), key=lambda run: run.until or inf, default=None)
    return last if last and (last.until or inf) <= before and last.ending in ("node lost", "unknown") else None


def find_stale_file(case: Case, error: Error) -> Suspect | None:
    """Return the lock file on shared storage whose last user was fenced; a lock on data ends with its process."""
    finding = error.subject.finding
    cib = case.load_cib(finding.at) if error.reason == "locked" and finding.operation == "start" else None
    resource = cib.resources.get(error.resource) if cib else None
    if cib is None or resource is None or resource.is_cloned:  # another copy may hold it
        return None
    shared = next(list_providers(cib, (one for one in error.things if LOCK_FILE.search(one.value))), None)
    last = ended_without_stop([run for run in list_runs(case.store) if run.resource == error.resource], finding.at)
    if shared is None or last is None or not _was_fenced(case, last):
        return None
    support = cite("inferred", last.until_event)
    claim = conclude(
        "FileLeftBehind", support, path=shared.thing, owner=shared.resource, resource=error.resource, source=last.node
    )
    remedy = make_remedy("stale-file", finding, {"path": shared.thing, "first": shared.resource})
    return Suspect(PROVEN, [claim], [remedy])


def _was_fenced(case: Case, run: Run) -> bool:
    """Return whether the node of a run is known to have been off, so that nothing there holds the file."""
    return any(one.node == run.node and one.fenced is not None for one in case.incident.absences)
