"""Managed services whose unit ended outside the cluster, and that no monitor found in time."""

from bisect import bisect_right
from collections.abc import Iterator, Mapping, Sequence
from math import inf
from typing import TYPE_CHECKING, Literal, NamedTuple

from pcmklog.common.windows import OPERATION_S, ROUNDING_S, SAME_RESULT_S, USUAL_MONITOR_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import group_rows
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import DatedEvent, Event, Line
from pcmklog.parsers.cib.values import PROMOTED, STOPPED
from pcmklog.parsers.software.facts import list_agents
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.host.boots.unit_names import CONTROLLED, NAMED_EVENTS, list_name_columns, name_event_unit
from pcmklog.state.host.commands.logged import FOLDER, read_commands
from pcmklog.state.placement.history import find_input, load_cib, load_placement
from pcmklog.state.resources.outside.units import AGENTS, MAX_DEATHS, UNIT_CLASSES, find_unmanaged_deaths
from pcmklog.state.resources.witnesses import read_witnesses
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Row, Store, once

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Operation, Resource

SERVICE_RESTART_S = 30.0  # a shorter break is a restart, by an administrator or by systemd
LONG_INTERVAL_S = 120.0  # a monitor with such an interval is the reason why a failure went unnoticed
ENDS = ("unit.failed", "unit.deactivated", "unit.stopped")
STARTS = ("unit.started", "unit.mounted")
# The steps of each resource's unit, of its instances (`postgresql@15-main`), or of its mount.  An OCF agent starts its
# program itself, so the unit of that name says nothing about it.
STEPS = rf"""
with own as (
  select resource, regexp_replace(agent, '\.service$', '') || '.service' as unit from ({AGENTS})
  where list_contains(?::varchar[], class)
  union select i.value, replace(replace(trim(d.value, '/'), '-', '\x2d'), '/', '-') || '.mount'
  from setting i join setting d on d.source = i.source and d.path = replace(i.path, '.id', '.param.directory')
    join setting t on t.source = i.source and t.path = replace(i.path, '.id', '.type') and list_contains(?, t.value)
  where i.file in ('cib.xml', 'scheduler input') and i.path like 'primitive[%].id'
), step as (
  select id, node, ts, kind, text, unit,
    exists (from event where kind = 'unit.started' and (fields->>'unit') is not null and ts is not null
      and node is not null) as has_names
  from {NAMED_EVENTS}
  where kind in {(*ENDS, *STARTS, "unit.starting")} and ts is not null and node is not null
    and not ends_with(unit, '.scope')  -- one for each login
)
select s.*, o.resource, false as is_instance from step s join own o using (unit)
union all select s.*, o.resource, true from step s join own o on o.unit = regexp_replace(s.unit, '@.+\.', '.')
where contains(s.unit, '@')
order by ts, id
"""  # noqa: S608 - of constants
OPERATIONS = """
select event as id, ts, node, resource, task, stage, result from resource_operation
where list_contains(?, resource) and ts is not null and node is not null
  and (task in ('start', 'stop') or task in ('probe', 'monitor') and stage in ('result', 'confirmation'))
  and coalesce(result, '') not in ('cancelled', 'pending')
"""


class MonitorGap(NamedTuple):
    """Why the monitors of a resource miss its death; `monitor` is the one to change."""

    kind: Literal["missing", "disabled", "slow", "ignored", "wrapper"]
    monitor: Operation | None = None


class UnnoticedDeath(NamedTuple):
    """The end of a unit that the cluster had running; `restart` is its next start on any node.

    `gap` is None where the CIB does not tell why that went unnoticed; `definition` is the line of the resource in it.
    """

    resource: str
    failed: Row
    restart: Row | None
    last: Row | None  # the operation before it
    unseen_until: float  # the cluster's reaction, or the restart
    gap: MonitorGap | None = None
    definition: Line | None = None


def list_monitors(resource: Resource) -> list[Operation]:
    """Return the recurring monitors of a running copy that is not promoted."""
    recurring = (one for one in resource.operations if one.name == "monitor" and one.interval_ms)
    return [one for one in recurring if one.role not in (PROMOTED, STOPPED)]


def find_monitor_gap(monitors: Sequence[Operation]) -> MonitorGap | None:
    """Return why these monitors do not lead to a prompt recovery; None if one of them does."""
    if not monitors:
        return MonitorGap("missing")
    best = min(monitors, key=lambda one: (not one.enabled, one.on_fail == "ignore", one.interval_ms))
    if not best.enabled:
        return MonitorGap("disabled", best)
    if best.on_fail == "ignore":
        return MonitorGap("ignored", best)
    return MonitorGap("slow", best) if best.interval_ms / 1000 >= LONG_INTERVAL_S else None


@once
def find_unnoticed_deaths(store: Store) -> list[UnnoticedDeath]:
    """Return them by time.  Those of unmanaged resources are left to `units.py`."""
    steps = _group_steps(store)
    operations = group_rows(store.rows(OPERATIONS, sorted(steps)), "resource") if steps else {}
    ends = (one for name, rows in steps.items() for one in _list_ends(rows, operations.get(name, [])))
    latest = sorted(ends, key=lambda one: one.failed.ts)[-MAX_DEATHS:]
    return [*filter(None, (_explain(store, one) for one in latest if _was_managed(store, one)))]


def list_abandoned_units(store: Store) -> list[tuple[int | Line, Event]]:
    """Return the failed units to which no reaction is logged, each after the proof that it is a resource's.

    Without a CIB, only the description of a unit shows that.
    """
    if not store.has("unit.failed"):
        return []
    if (newest := find_input(store)) and newest.has_status:
        return [*_list_started_earlier(store)]
    last: dict[str, list[DatedEvent]] = {}
    for event in store.dated_events("unit.started", "unit.failed"):
        unit = name_event_unit(store, event)
        if event.kind == "unit.started":
            last[unit] = [event] if unit and CONTROLLED.search(event.text) else []
        elif last.get(unit) and last[unit][0].node == event.node:
            last[unit].append(event)
    told = {death.failed.id for death in find_unnoticed_deaths(store)} if newest else set()
    ends = (
        own
        for own in last.values()
        if len(own) > 1 and own[1].id not in told and _is_abandoned(store, own[1].node or "", own[1].ts)
    )
    seen = [(start.id, end) for start, end, *_ in ends if _is_watched(store, end.node or "", end.ts, None)]
    return [*seen, *(_list_only_configured(store, newest.source) if newest else ())]


def _list_only_configured(store: Store, source: int) -> Iterator[tuple[Line, Event]]:
    """Yield those whose failure is all that the logs have of a resource, on a node that did not boot in them."""
    known, booted = (
        {row.resource for row in read_witnesses(store).operations},
        {row.node for row in store.table("boot")},
    )
    for name, (end, *later) in _group_steps(store).items():
        if later or end.kind != "unit.failed" or end.is_instance or name in known or end.node in booted:
            continue
        cib, failed = load_cib(store, source), store.event(end.id)
        is_ordered = find_host_shutdown(store, end.node, end.ts)
        if cib and name in cib.resources and not is_ordered and _is_abandoned(store, end.node, end.ts):
            yield Line(source, cib.resources[name].line), failed


def _list_started_earlier(store: Store) -> Iterator[tuple[Line, Event]]:
    """Yield those of whose resource no operation is logged, so that only the CIB shows where it ran."""
    known = {row.resource for rows in (read_witnesses(store).operations, find_unnoticed_deaths(store)) for row in rows}
    known |= {death.resource for death in find_unmanaged_deaths(store)}
    for name, (*_, end) in _group_steps(store).items():
        is_open = end.kind == "unit.failed" and not end.is_instance and name not in known
        used = find_input(store, end.ts) if is_open and not find_host_shutdown(store, end.node, end.ts) else None
        if used and (placement := load_placement(store, used.source)) and (state := placement.resources.get(name)):
            failed = store.event(end.id)
            if end.node in state.running_on and _is_abandoned(store, end.node, end.ts):
                yield Line(used.source, placement.cib.resources[name].line), failed


@once
def _group_steps(store: Store) -> Mapping[str, Sequence[Row]]:
    if not store.has(*ENDS):
        return {}
    return group_rows(store.rows(STEPS, UNIT_CLASSES, list_agents("mount"), *list_name_columns(store)), "resource")


def _is_abandoned(store: Store, node: str, ts: float) -> bool:
    has_reacted = any(
        row.node == node and row.ts >= ts - OPERATION_S and (row.task == "stop" or row.ts >= ts - ROUNDING_S)
        for row in read_witnesses(store).operations
    )
    return not has_reacted and find_coverage(store).covers(ts, USUAL_MONITOR_S if is_excerpt(store) else 0.0, node)


def _list_ends(steps: Sequence[Row], operations: Sequence[Row]) -> Iterator[UnnoticedDeath]:
    """Yield the ends of one resource's units that the cluster neither asked for nor reacted to at once."""
    by_node = TimeIndex(operations)
    reactions = TimeIndex(row for row in operations if row.task == "stop" or row.result != "ok")
    started = (row for row in operations if (row.task, row.result) == ("start", "ok"))
    starts = sorted([*(row for row in steps if row.kind in STARTS), *started], key=_order)
    if not any(row.has_names or row.kind in STARTS or row.unit.endswith(".mount") for row in steps):
        return  # a restart would not be seen
    previous: dict[tuple[str, str], Row] = {}
    for row in steps:
        before, previous[row.node, row.unit] = previous.get((row.node, row.unit)), row
        last, reaction = by_node.last(row.node, row.ts), reactions.first(row.node, row.ts - ROUNDING_S)
        was_down = before and before.kind not in STARTS and not (last and last.task == "start" and last.ts > before.ts)
        if row.kind not in ENDS or was_down:
            continue
        if (last and (last.task == "stop" or last.result != "ok")) or (row.is_instance and row.kind != "unit.failed"):
            continue
        if last and last.task == "probe" and row.ts - last.ts < SERVICE_RESTART_S:
            continue  # the cluster stops a copy that it did not expect
        if row.is_instance and not (before and by_node.has(row.node, before.ts - SERVICE_RESTART_S, before.ts)):
            continue  # it did not come up with the resource
        place = bisect_right(starts, _order(row), key=_order)
        restart = starts[place] if place < len(starts) else None
        until = min(one.ts if one else inf for one in (reaction, restart))
        if until - row.ts >= SERVICE_RESTART_S:
            yield UnnoticedDeath(row.resource, row, restart, last, until)


def _order(row: Row) -> tuple[float, int]:
    return row.ts, row.id


def _was_managed(store: Store, death: UnnoticedDeath) -> bool:
    """Return whether the cluster was in charge of a service when it ended."""
    node, ts = death.failed.node, death.failed.ts
    if find_host_shutdown(store, node, ts) or not _is_watched(store, node, ts, death.last):
        return False
    dated = find_input(store, ts)
    used = dated or find_input(store)
    placement = load_placement(store, used.source) if used else None
    state = placement.resources.get(death.resource) if placement else None
    if state is None or not state.is_managed or node in state.held_on:
        return False
    if not dated:  # what was stopped in order and started again may have been in maintenance
        return death.last is not None and (death.restart is None or death.failed.kind == "unit.failed")
    return death.last is not None or node in state.running_on


def _explain(store: Store, death: UnnoticedDeath) -> UnnoticedDeath | None:
    """Add what the CIB says; return None if a monitor had no time to find it, or has a finding of its own."""
    used = find_input(store, death.failed.ts) or find_input(store)
    cib = load_cib(store, used.source) if used else None
    if used is None or cib is None or (resource := cib.resources.get(death.resource)) is None:
        return None
    monitors = list_monitors(resource)
    gap = find_monitor_gap(monitors)
    if death.failed.is_instance and death.unseen_until == inf:
        gap = MonitorGap("wrapper")
    elif gap is None or gap.kind == "ignored":
        if death.failed.unit.endswith(".mount") or not _is_overdue(store, death, monitors):
            return None
    elif death.failed.unit.endswith(".mount") and _was_mounted_again(store, death.failed):
        return None
    return death._replace(gap=gap, definition=Line(used.source, resource.line))


def _is_overdue(store: Store, death: UnnoticedDeath, monitors: Sequence[Operation]) -> bool:
    """Return whether the cluster's log of the node goes on beyond the time at which a monitor had to fail."""
    run_s = max(OPERATION_S, *(one.timeout_ms / 1000 + SAME_RESULT_S for one in monitors))
    due = death.failed.ts + max(one.interval_ms for one in monitors) / 1000 + run_s
    is_unseen = death.last is not None and death.unseen_until == inf
    return is_unseen and find_coverage(store).covers(due, 0.0, death.failed.node)


def _was_mounted_again(store: Store, end: Row) -> bool:
    """Return whether somebody may have mounted it by hand, which systemd does not log."""
    later = (one for one in read_commands(store) if one.node == end.node and one.ts >= end.ts)
    return any(FOLDER.sub("", one.text).startswith("mount ") for one in later)


def _is_watched(store: Store, node: str, ts: float, last: Row | None) -> bool:
    """Return whether the node's controller ran from the last operation until well after a time."""
    since = last.ts if last else ts
    runs = [run for run in store.table("life") if (run.node, run.role) == (node, "controller")]
    ends = (run.ended or run.last for run in runs if run.how not in ("running", "refused"))
    has_ended = any(end is not None and since <= end <= ts + SERVICE_RESTART_S for end in ends)
    has_begun = any(run.began and since < run.began <= ts + SERVICE_RESTART_S for run in runs)
    return bool(last or runs) and not has_ended and not has_begun
