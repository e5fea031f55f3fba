"""The systemd units behind the cluster's resources, and their starts, stops and deaths outside the cluster."""

from bisect import bisect_left
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from math import inf
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.windows import BOOT_S, LONGEST_BOOT_S, LONGEST_SEARCH_S, MONITOR_DELAY_S
from pcmklog.database.near import TimeIndex, index_by_time
from pcmklog.database.rows import group_rows, make_row
from pcmklog.model import Line
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.parsers.software.facts import find_software
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.host.boots.unit_names import CONTROLLED, NAMED_EVENTS, list_name_columns, map_descriptions
from pcmklog.state.placement.history import find_input, load_placement
from pcmklog.state.resources.witnesses import read_witnesses
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Query, Row, Store, once

if TYPE_CHECKING:
    from pcmklog.state.host.logs.lines import LogLine
    from pcmklog.state.placement.explain import Reason

MAX_DEATHS = 20  # the latest are looked at; each may need a CIB of its own
UNIT_CLASSES = ("systemd", "service", "lsb")  # whose agent is the name of a unit
AGENTS = """
select i.value as resource, c.value as class, t.value as agent from setting i
  join setting c on c.source = i.source and c.path = replace(i.path, '.id', '.class')
  join setting t on t.source = i.source and t.path = replace(i.path, '.id', '.type')
where i.file in ('cib.xml', 'scheduler input') and i.path like 'primitive[%].id'
union select name, split_part(action, ':', 1), split_part(action, ':', -1) from snapshot_fact
where subject = 'resource' and contains(action, ':')
"""
UNIT_STEPS = Query(
    requires="unit.starting | unit.started | unit.stopping | unit.failed",
    sql=f"""
select id, node, ts, kind, text, unit from {NAMED_EVENTS}
where kind in ('unit.starting', 'unit.started', 'unit.stopping', 'unit.stopped', 'unit.deactivated', 'unit.failed')
  and list_contains(?, unit) and ts is not null and node is not null
""",  # noqa: S608 - of constants
)

REQUEST_TO_UNIT_S = 30.0  # from the cluster's request to systemd's line
REQUESTS = """
select event as id, ts, node, resource, task from resource_operation
where stage = 'request' or kind = 'executor.operation'
"""
_requests = index_by_time(REQUESTS)


class UnitDeath(NamedTuple):
    """The end of a running service while its resource was unmanaged; it `is_stop` if no unit failed.

    `failed` is the line that shows it, and `restart` that of the unit's next start on any node.  `holds` are the
    settings that made it unmanaged, each with its line in the CIB.
    """

    resource: str
    failed: Row
    restart: Row | None
    holds: tuple[tuple[Reason, Line], ...] = ()
    is_stop: bool = False
    last_words: LogLine | None = None  # of the service or of systemd, at a stop
    has_timed_out: bool = False  # a unit fails so if its stop takes too long


@once
def map_units(store: Store) -> Mapping[str, tuple[str, ...]]:
    """Return the units that run each resource's program."""
    rows = store.rows(Query(AGENTS, requires="setting:cib.xml | setting:scheduler input | snapshot_fact"))
    return {resource: list_units_of_agent(kind, agent) for resource, kind, agent in sorted(rows)}


def list_units_of_agent(kind: str, agent: str) -> tuple[str, ...]:
    """Return the units that run the program of an agent, given by its class and its type."""
    names = (agent,) if kind in UNIT_CLASSES else find_software(agent).units
    return tuple(f"{name.removesuffix('.service')}.service" for name in names)


@once
def index_unit_steps(store: Store) -> TimeIndex:
    """Return the starts, stops and failures that systemd logged of these units."""
    units = sorted({unit for names in map_units(store).values() for unit in names})
    return TimeIndex(store.rows(UNIT_STEPS, *list_name_columns(store), units) if units else ())


@once
def find_unmanaged_deaths(store: Store) -> list[UnitDeath]:
    """Return, by time, the ends of services whose resource was unmanaged in the CIB of that time."""
    if (newest := find_input(store)) is None:
        return []
    deaths, failures = [], [*_list_failures(store)] if store.has("unit.failed") else []
    dead = {one.resource for one in failures if not one.restart}
    stops = (one for one in _list_final_stops(store, newest.source) if one.resource not in dead)
    for death in sorted([*failures, *stops], key=lambda one: one.failed.ts)[-MAX_DEATHS:]:
        used, node = newest if death.is_stop else find_input(store, death.failed.ts), death.failed.node
        if used and (holds := find_holds(store, used.source, death.resource, node)) is not None:
            events = () if death.is_stop else store.known([death.failed.id]).values()
            deaths.append(death._replace(holds=holds, has_timed_out=any("'timeout'" in one.text for one in events)))
    return deaths


def find_holds(store: Store, source: int, resource: str, node: str) -> tuple[tuple[Reason, Line], ...] | None:
    """Return the settings of a CIB that leave a resource on a node to itself; None if it is managed, or not there."""
    placement = load_placement(store, source)
    state = placement.resources.get(resource) if placement else None
    if not (placement and state and node in state.running_on and (not state.is_managed or node in state.held_on)):
        return None
    reasons = (one for one in placement.reasons(resource) if one.ids)
    holds = (one for one in reasons if one.kind == "unmanaged" or (one.kind, one.subject) == ("maintenance", node))
    lines = {Line(source, placement.cib.line_of(one.ids[0]) or 1): one for one in holds}
    return tuple((reason, line) for line, reason in lines.items())


def _list_final_stops(store: Store, source: int) -> Iterator[UnitDeath]:
    """Yield the unmanaged services that a CIB has running, and that were stopped after their last operation."""
    if (placement := load_placement(store, source)) is None:
        return
    copies = [(name, node, state) for name, state in placement.resources.items() for node in state.running_on]
    if not (held := [(name, node) for name, node, state in copies if not state.is_managed or node in state.held_on]):
        return
    from pcmklog.state.host.logs.lines import read_lines  # noqa: PLC0415 - only where a resource is unmanaged
    from pcmklog.state.resources.last_words import find_final_stop, list_programs  # noqa: PLC0415 - the same

    agents = {row.resource: (row[1], row.agent) for row in store.rows(AGENTS)}
    sharing = Counter((agents.get(name), node) for name, node, _ in copies)  # their lines cannot be told apart
    results = {(row.resource, row.node): row for row in read_witnesses(store).operations if row.stage != "request"}
    for name, node in [one for one in held if one[0] in agents and sharing[agents[one[0]], one[1]] == 1][:MAX_DEATHS]:
        (kind, agent), last, end = agents[name], results.get((name, node)), find_coverage(store).find_end(node)
        is_known_down = last and (last.task == "stop" or last.result not in ("ok", "promoted", "cancelled"))
        if end is None or is_known_down or not (programs := list_programs([agent])):
            continue
        unit = list_units_of_agent(kind, agent)[0] if kind in UNIT_CLASSES else ""
        lines = read_lines(
            store, node, end - LONGEST_SEARCH_S, end + LONGEST_SEARCH_S, skipped_formats=("pacemaker", "corosync")
        )
        later = (line for line in lines if line.node == node and (not last or line.ts > last.ts))
        line = find_final_stop(later, programs, unit, map_descriptions(store, node))
        if line and not find_host_shutdown(store, node, line.ts) and not find_coverage(store).list_gaps(node, line.ts):
            stop = make_row(id=line.proof, ts=line.ts, node=node, unit=unit or agent)
            yield UnitDeath(name, stop, None, is_stop=True, last_words=None if line.program == "sudo" else line)


def _list_failures(store: Store) -> Iterator[UnitDeath]:
    """Yield the failures of units that were neither being started nor being stopped."""
    nodes = [node.name for node in store.table("node")]
    unit_steps = sorted(index_unit_steps(store).between(nodes, -inf, inf), key=lambda row: (row.ts, row.id))
    by_unit: dict[str, list[Row]] = group_rows(unit_steps, "unit")
    for resource, units in map_units(store).items():
        for steps in (by_unit[unit] for unit in units if unit in by_unit):
            starts = [row for row in steps if row.kind == "unit.started"]
            last: dict[str, str] = {}
            for row in steps:
                if row.kind == "unit.failed" and last.get(row.node, "unit.started") == "unit.started":
                    place = bisect_left(starts, (row.ts, row.id), key=lambda start: (start.ts, start.id))
                    yield UnitDeath(resource, row, starts[place] if place < len(starts) else None)
                last[row.node] = row.kind


class OutsideAction(NamedTuple):
    """A start or stop of a resource's systemd unit that the cluster did not ask for."""

    resource: str
    unit: str
    node: str
    ts: float
    event: int
    at_boot: bool = False


def find_outside_start(store: Store, resources: Iterable[str], nodes: Iterable[str], at: float) -> OutsideAction | None:
    """Return a start outside the cluster of one of the resources, whose unit still ran at a time."""
    for resource, node, steps in _list_steps(store, resources, nodes, at - LONGEST_SEARCH_S, at):
        is_running = steps[-1].kind in ("unit.starting", "unit.started")
        start = steps[-2] if len(steps) > 1 and steps[-2].kind == "unit.starting" else steps[-1]
        if not is_running or CONTROLLED.search(start.text) or _was_requested(store, resource, "start", start):
            continue
        boots = list_boot_spans(store, node, start.ts - BOOT_S, at + LONGEST_BOOT_S)
        if not any(start.ts < one.began <= at for one in boots):
            at_boot = any(one.began <= start.ts <= one.ended for one in [one for one in boots if one.is_exact] or boots)
            return OutsideAction(resource, start.unit, node, start.ts, start.id, at_boot)
    return None


def find_outside_stop(store: Store, resources: Iterable[str], node: str, at: float) -> OutsideAction | None:
    """Return a stop outside the cluster of one of the resources, shortly before a monitor failed."""
    for resource, _, steps in _list_steps(store, resources, [node], at - MONITOR_DELAY_S, at):
        # The cluster's own stop follows the failure at once, and may carry the same second.
        earlier = [row for row in steps if row.ts + row.ts.is_integer() <= at]
        last = next((row for row in reversed(earlier) if row.kind in ("unit.stopping", "unit.started")), None)
        if last and last.kind == "unit.stopping" and not _was_requested(store, resource, "stop", last):
            return OutsideAction(resource, last.unit, node, last.ts, last.id)
    return None


def was_managed_before(store: Store, resource: str, ts: float) -> bool:
    """Return whether the logs have an operation of a resource before a time, on any node."""
    return store.one("select 1 from resource_operation where resource = ? and ts < ? limit 1", resource, ts) is not None


def _list_steps(
    store: Store, resources: Iterable[str], nodes: Iterable[str], since: float, until: float
) -> Iterator[tuple[str, str, list[Row]]]:
    """Yield what systemd logged of each resource's unit on each node."""
    if not store.has("unit.starting", "unit.started", "unit.stopping"):
        return
    for resource in (strip_instance(name) for name in resources):
        for node in nodes:
            units = map_units(store).get(resource, ())
            if steps := [row for row in index_unit_steps(store).between([node], since, until) if row.unit in units]:
                yield resource, node, steps


def _was_requested(store: Store, resource: str, task: str, step: Row) -> bool:
    requests = _requests(store).between(
        [step.node], step.ts - REQUEST_TO_UNIT_S, step.ts + step.ts.is_integer() * 0.999
    )
    return any((row.resource, row.task) == (resource, task) for row in requests)
