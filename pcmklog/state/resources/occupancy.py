"""Find the primitives that were started while they ran elsewhere.

A clone logs its copies under one name, so only what the scheduler or the CIB shows as a single copy counts.  Where a
node's log ends, its daemons died or it was fenced, nobody knows what ran there: it ends the claim that it ran.
A probe or monitor that finds a resource not running ends its run too.  A fence device holds no data, and its start
only registers it with the fencer, so two copies of it are no fault.
"""

from bisect import bisect_left
from collections.abc import Mapping
from itertools import pairwise
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import QUORUM_LOSS_STOPS_S, SAME_MOMENT_S
from pcmklog.database.rows import coalesce, group_rows, make_row
from pcmklog.state.fencing.agents import is_fence_device
from pcmklog.state.fencing.requests import read_effective_fencings
from pcmklog.state.resources.operations import ResourceOperation, select_operations
from pcmklog.state.resources.tables import Run, list_runs
from pcmklog.state.sequences.coverage import Coverage, find_coverage
from pcmklog.store import Query, Row, Store, once

PRECISE_SLACK_S = 0.2  # what clocks differ by where timestamps have fractions, beside their known error
PRIMITIVES = Query(
    requires="resource.*",
    sql=r"""
with named as (
  select distinct fields->>'rsc' as rsc from event where kind like 'resource.%!_planned' escape '!'
)
select rsc from named
where not contains(rsc, ':') and rsc not in (select split_part(rsc, ':', 1) from named where contains(rsc, ':'))
""",
)
RESULTS = "stage = 'result' and (task in ('start', 'migrate_from', 'stop') or result = 'not running')"
# A controller that ends says what it leaves running: that goes on until the machine goes down.
LEFT_RUNNING = Query(
    requires="controller.resource_active_at_stop",
    sql="""
select id, ts, node, fields->>'rsc' as rsc from event
where kind = 'controller.resource_active_at_stop' and fields->>'when' like 'shutdown%' and ts is not null
order by ts, id
""",
)
MANAGING_ROLES = ("messaging", "mcp", "controller", "executor")


class DoubleStart(NamedTuple):
    """A start on `peer` at `ts` of what ran on `node` from `since` to `until` (None: no stop is logged)."""

    resource: str
    node: str
    peer: str
    since: float
    ts: float
    until: float | None
    events: list[int]
    left: bool = False  # its controller ended and said that it left it running


def find_double_starts(store: Store) -> tuple[list[DoubleStart], int]:
    """Return the starts of primitives that still ran on another node, and how many starts were compared."""
    single = {row.rsc for row in store.rows(PRIMITIVES) if not is_fence_device(store, row.rsc)}
    gone: dict[str, list[float]] = {}
    down: dict[str, list[float]] = {}  # the machine itself
    for node, ts, machine in _list_ends(store):
        gone.setdefault(node, []).append(ts)
        if machine:
            down.setdefault(node, []).append(ts)
    left = {(row.rsc, row.node): row for row in store.rows(LEFT_RUNNING)}
    errors = {row.node: row.error_s or 0.0 for row in store.table("clock")}
    results = {row.event: row for row in select_operations(store, RESULTS) if row.name in single}
    starts = {event for event, row in results.items() if row.ok and row.task != "stop"}
    probes = _find_survivors(store)
    running: dict[str, dict[str, Run]] = {}
    found: list[DoubleStart] = []
    for run in (run for run in list_runs(store) if run.role == "started" and run.since_event in starts):
        places, start = running.setdefault(run.resource, {}), results[run.since_event or 0]
        for node, first in places.items() if start.task == "start" else ():  # a migration ends the run at its source
            mark = left.get((run.resource, node))
            stays = mark is not None and first.first_seen <= mark.ts <= start.ts + SAME_MOMENT_S
            probe = probes.get(first)
            if (
                not stays
                and probe
                and probe.ts > start.ts
                and not _was_lost(down.get(node, []), first.first_seen, probe.ts)
            ):
                mark, stays = probe, True
            is_over = first.stopped is not None and first.stopped <= start.ts
            ends = (down if stays else gone).get(node, [])
            if node != run.node and not is_over and not _was_lost(ends, first.first_seen, start.ts):
                events = [first.since_event or 0, start.event, *([mark.id] if stays and mark else [])]
                twice = DoubleStart(run.resource, node, run.node, first.first_seen, start.ts, None, events, stays)
                stops = (results.get(one.stopped_event or -1) for one in ((first, run) if stays else (first,)))
                found.append(_add_stop(twice, min(filter(None, stops), key=lambda row: row.ts, default=None), errors))
        places[run.node] = run
    covered = find_coverage(store)
    return [twice for twice in found if _is_certain(twice, covered)], len(starts)


@once
def find_second_copies(store: Store) -> dict[str, DoubleStart]:
    """Return the resources that an ending Pacemaker left running, and that still run twice when the logs end."""
    if not store.has("controller.resource_active_at_stop"):
        return {}
    left = [twice for twice in find_double_starts(store)[0] if twice.left and twice.until is None]
    if not left:
        return {}
    last_down = {node: ts for node, ts, is_machine in _list_ends(store) if is_machine}
    last_result = {(row.resource, row.node): row.ts for row in select_operations(store, "stage = 'result'")}
    return {
        twice.resource: twice
        for twice in left
        if max(last_down.get(twice.node, -inf), last_result.get((twice.resource, twice.node), -inf)) < twice.ts
    }


def _find_survivors(store: Store) -> dict[Run, Row]:
    """Return, for each run without a stop, the probe that found it again on its node."""
    own = group_rows((run for run in list_runs(store) if run.role == "started"), "resource", "node")
    return {
        run: make_row(id=later.since_event, ts=later.first_seen)
        for runs in own.values()
        for run, later in pairwise(runs)
        if run.stopped is None and run.ending in ("node lost", "unknown") and later.since is None and later.since_event
    }


def _is_certain(twice: DoubleStart, covered: Coverage) -> bool:
    """Return whether the log goes on so long that a stop would stand in it, or shows one after the start elsewhere."""
    if covered.list_gaps(twice.node, twice.since, twice.ts):
        return False
    if twice.until is not None:
        return twice.until > twice.ts
    return twice.left or covered.covers(twice.ts, QUORUM_LOSS_STOPS_S, twice.node)


def _add_stop(twice: DoubleStart, stop: ResourceOperation | None, errors: Mapping[str, float]) -> DoubleStart:
    """Add the stop that left one instance; one in the same moment as the start elsewhere may have come first."""
    if stop is None:
        return twice
    slack = (
        SAME_MOMENT_S if stop.is_coarse else PRECISE_SLACK_S + errors.get(twice.node, 0.0) + errors.get(twice.peer, 0.0)
    )
    is_later = stop.node == twice.peer or stop.ts - twice.ts > slack
    return twice._replace(until=stop.ts if is_later else twice.ts, events=[*twice.events, stop.event])


def _was_lost(ends: list[float], began: float, ts: float) -> bool:
    """Return whether it is unknown if the resource still ran at `ts`; the ends are in their order."""
    first = bisect_left(ends, began - SAME_MOMENT_S)
    return first < len(ends) and ends[first] <= ts + SAME_MOMENT_S


def _list_ends(store: Store) -> list[tuple[str, float, bool]]:
    """Return from when on nobody knows what runs on a node, and whether the machine itself went down."""
    logged = {node.name for node in store.table("node") if node.has_logs}
    ended = (
        life for life in store.table("life") if life.role in MANAGING_ROLES and life.how not in ("running", "refused")
    )
    found = [
        *((life.node, coalesce(life.ended, life.last), False) for life in ended),
        *((boot.node, boot.last, True) for boot in store.table("boot")),
        *((row.target, row.ended, True) for row in read_effective_fencings(store) if row.ended is not None),
        *((row.node, row.ts, True) for row in store.table("departure") if row.node not in logged),
    ]
    return sorted(one for one in found if one[1] is not None)
