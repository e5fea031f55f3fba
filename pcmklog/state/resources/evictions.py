"""Services that the cluster took off a node because an agent gave that node a worse attribute or promotion score."""

from bisect import bisect_left, bisect_right
from collections.abc import Sequence
from math import inf
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.windows import DAMPENING_S, ROUNDING_S
from pcmklog.model import Finding, Line
from pcmklog.state.attributes.history import find_last_change, get_time, read_history
from pcmklog.state.attributes.witnesses import Assignment
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.state.resources.blocked import find_blockages
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.outage_reasons import was_asked_for
from pcmklog.state.resources.tables import (
    NO_SERVICES,
    Outage,
    date_by_request,
    group_by_service,
    list_outages,
    list_runs,
)
from pcmklog.store import Store, once

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib
    from pcmklog.state.placement.reasons import Reason

VARIANT = "evicted"  # of the findings
# That a service has run on a node, after which a first value no longer belongs to the node's start.
ESTABLISHED_SERVICE_S = 120.0
SCORE = "master-"
NAMES = r"(?!fail-count-|last-failure-|shutdown$|#feature-set|#attrd-).+"


class Eviction(NamedTuple):
    """The outages that followed one `change` of an attribute; `line` states the `reason`; `cib` has the new value."""

    outages: tuple[Outage, ...]
    change: Assignment
    reason: Reason
    cib: Cib
    line: Line


@once
def find_evictions(store: Store) -> list[Eviction]:
    """Return the clean stops that nobody asked for and that such a change explains, unless it left no node at all."""
    stops = [row for row in list_outages(store) if row.cause == "stopped" and row.form not in NO_SERVICES]
    changes = [*filter(_may_evict, read_history(store, NAMES).changes)] if stops else []
    times = [*map(get_time, changes)]
    found: dict[int | Line, Eviction] = {}
    for rows in group_by_service(stops) if changes else ():
        first = date_by_request(rows[0])
        recent = changes[bisect_left(times, first.began - DAMPENING_S) : bisect_right(times, first.began + ROUNDING_S)]
        scores = (
            one for one in reversed(recent) if one.name == f"{SCORE}{first.resource}" and first.role == "promoted"
        )
        near = [one for one in recent if one.node == first.source and not one.name.startswith(SCORE)]
        near += (one for one in scores if not _is_of_stop(store, one, first))
        eviction = next(filter(None, (_explain_stop(store, rows, one) for one in near)), None)
        if eviction is None or was_asked_for(store, first.source, first.began, rows[0].began):
            continue
        if not _is_blocked(store, eviction):
            known = found.get(eviction.change.proof)
            found[eviction.change.proof] = known._replace(outages=(*known.outages, *rows)) if known else eviction
    return [*found.values()]


def find_eviction(store: Store, finding: Finding) -> Eviction | None:
    """Return the eviction that a finding reports."""
    evictions = find_evictions(store) if finding.variant == VARIANT else ()
    return next((one for one in evictions if one.change.proof in finding.evidence), None)


def _may_evict(change: Assignment) -> bool:
    """Return whether a change is no removal and no first value; a health attribute may appear only with the fault."""
    is_change = change.ts is not None and change.value not in ("", change.old)
    return is_change and bool(change.old or change.name.startswith("#health"))


def _is_of_stop(store: Store, change: Assignment, stop: Outage) -> bool:
    """Return whether a new promotion score may come from the stop itself, or from a recovery that is under way."""
    is_recovery = any(0 <= stop.began - (one.ts or inf) <= DAMPENING_S for one in find_failures(store))
    return is_recovery or get_time(change) >= stop.began - ROUNDING_S * stop.is_coarse


def _explain_stop(store: Store, rows: Sequence[Outage], change: Assignment) -> Eviction | None:
    from pcmklog.state.placement.attributes import blame_attribute, blame_score, set_attribute  # noqa: PLC0415 - rare

    first, is_new = date_by_request(rows[0]), not change.old
    since = get_time(change) - ESTABLISHED_SERVICE_S * is_new
    own = (run for run in list_runs(store) if (run.resource, run.node) == (first.resource, first.source))
    is_score = change.name.startswith(SCORE)
    own = (run for run in own if run.role == "promoted" or not is_score)
    if not any(run.first_seen <= since and first.began - ROUNDING_S <= (run.until or inf) for run in own):
        return None
    chosen = find_input(store, first.began + ROUNDING_S) or find_input(store)
    if chosen is None or (cib := load_cib(store, chosen.source)) is None or change.node not in cib.nodes:
        return None
    for node in cib.nodes if is_score else ():  # the other scores as they were then
        if last := find_last_change(store, change.name, node, get_time(change)):
            cib = set_attribute(cib, node, change.name, last.value or None)
    before = set_attribute(cib, change.node, change.name, None if is_new else change.old)
    after = set_attribute(cib, change.node, change.name, change.value)
    for row in rows:
        if reason := (
            blame_score(before, after, change.node, row.source, row.resource)
            if is_score
            else blame_attribute(before, after, change.node, change.name, row.resource, row.role)
        ):
            line = next(filter(None, map(cib.line_of, reason.ids)), cib.nodes[change.node].line)
            return Eviction(tuple(rows), change, reason, after, Line(chosen.source, line or 1))
    return None


def _is_blocked(store: Store, eviction: Eviction) -> bool:
    """Return whether the attribute left the service no node, then or soon after."""
    first = eviction.outages[0]
    return any(
        first.resource in one.resources
        and (one.at or -inf) - DAMPENING_S <= first.began <= (one.until or inf)
        and any(eviction.change.name in reason.attributes for reason in one.roots)
        for one in find_blockages(store)
        if one.intent not in ("planned", "failure")
    )
