"""Find the copies of a clustered service that something other than the cluster started.

- A `SecondCopy` was found by a probe, and made the resource active on two nodes.
- A `BootCopy` was started by the init system during a boot, and was still running at a probe.
- A `Stray` was started on a second node, and the cluster never noticed it.
"""

from collections.abc import Iterable, Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import LONGEST_BOOT_S, OPERATION_S, ROUNDING_S, SAME_MOMENT_S
from pcmklog.model import Line
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.host.boots.boot_spans import BootSpan, list_boot_spans
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.logged import FOLDER, read_commands
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.resources.outside.units import find_outside_start, map_units
from pcmklog.state.resources.places import find_places
from pcmklog.state.resources.tables import index_services
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Row, Store

PROBE_TO_PLAN_S = 60.0  # from a probe to the scheduler's complaint
# The results that show whether a resource was running, up to a time.
RESULTS = """
select event, ts, node, task, result from resource_operation
where resource = ? and ts <= ? and node is not null and stage in ('result', 'confirmation')
  and (task in ('start', 'stop', 'probe', 'migrate_from') or task = 'monitor' and result = 'ok')
order by ts, event
"""

# Whether the cluster started or stopped a resource on a node in a time range.
HANDLED = """
select 1 from resource_operation
where resource = ? and node = ? and ts >= ? and ts < ? and task in ('start', 'stop') limit 1
"""

LATER_OPERATION = """
select 1 from resource_operation where resource = ? and node = ? and ts > ?
  and task in ('start', 'stop', 'probe') limit 1
"""


class SecondCopy(NamedTuple):
    """A copy that started between `since` and the probe at `ts`.  `boot` is set if the node booted in that time."""

    resource: str
    node: str
    since: float
    ts: float
    event: int
    boot: BootSpan | None


def find_second_copy(store: Store, resources: Iterable[str], at: float) -> SecondCopy | None:
    """Return the copy that made one of the resources active twice at a time, if the logs tell which it is."""
    for resource in map(strip_instance, resources):
        rows = store.rows(RESULTS, resource, at + SAME_MOMENT_S)
        recent = (row for row in reversed(rows) if row.ts >= at - PROBE_TO_PLAN_S)
        first_probes = {row.node: row for row in recent if (row.task, row.result) == ("probe", "ok")}
        copies = [copy for probe in first_probes.values() if (copy := _explain_probe(store, resource, probe, rows))]
        if len(copies) == 1:
            return copies[0]
    return None


def _explain_probe(store: Store, resource: str, probe: Row, results: Sequence[Row]) -> SecondCopy | None:
    """Return the copy that a probe found, if the node had booted since its last result, or that result was a stop."""
    node = probe.node
    last = next((row for row in reversed(results) if row.node == node and row.ts < probe.ts), None)
    spans = list_boot_spans(store, node, until=probe.ts + PROBE_TO_PLAN_S)
    boots = [span for span in spans if span.began <= probe.ts and (last is None or last.ts < span.began)]
    if boot := max(boots, key=lambda span: (span.is_exact, span.began), default=None):
        return SecondCopy(resource, node, boot.began, probe.ts, probe.event, boot)
    if last and (last.result == "not running" or (last.task, last.result) == ("stop", "ok")):
        return SecondCopy(resource, node, last.ts, probe.ts, probe.event, None)
    return None


class BootCopy(NamedTuple):
    """The unit or init script of a service, with the line that shows its start."""

    unit: str
    ts: float
    proof: int | Line


def find_boot_copy(store: Store, resource: str, node: str, probed: float) -> BootCopy | None:
    """Return the copy that has run from the boot until a probe, untouched by the cluster."""
    if start := find_outside_start(store, [resource], [node], probed):
        copy = BootCopy(start.unit.removesuffix(".service"), start.ts, start.event) if start.at_boot else None
    else:
        copy = _find_process(store, resource, node, probed)
    if copy is None:
        return None
    was_handled = store.one(HANDLED, resource, node, copy.ts - ROUNDING_S, probed - ROUNDING_S) is not None
    return None if was_handled else copy


def _find_process(store: Store, resource: str, node: str, probed: float) -> BootCopy | None:
    """Return a process of the service that logged during the boot and after the probe; an init script may not log."""
    names = {unit.removesuffix(".service") for unit in map_units(store).get(resource, ())}
    spans = list_boot_spans(store, node, probed - LONGEST_BOOT_S, probed + LONGEST_BOOT_S)
    boots = [span for span in spans if span.began <= probed]
    if not (names and boots):
        return None
    boot = boots[-1]
    until = min([probed + OPERATION_S, *(span.began for span in spans if span.began > probed)])
    lines = read_lines(store, node, boot.began, until)
    of_service = [line for line in lines if line.program in names and line.node == node]
    alive = {line.pid for line in of_service if line.pid and line.ts >= probed}
    early = (line for line in of_service if line.pid in alive and line.ts <= min(boot.ended, probed - ROUNDING_S))
    return next((BootCopy(line.program, line.ts, line.proof) for line in early), None)


class Stray(NamedTuple):
    """The unit of a resource that was started on a node outside the cluster."""

    resource: str
    unit: str
    node: str


def list_strays(store: Store, resources: Iterable[str]) -> Iterator[Stray]:
    """Yield the starts that the cluster never noticed, of resources that it runs on another node in the end."""
    for name in resources:
        place = find_places(store).get(name)
        service = index_services(store).get(name)
        units = map_units(store).get(name)
        if not (units and place and place.nodes and service):
            continue
        if service.form in ("clone", "promotable"):  # these are meant to run on several nodes
            continue
        for node in (row.name for row in store.table("node") if row.has_logs and row.name not in place.nodes):
            end = find_coverage(store).find_end()
            logged = None if end is None else find_outside_start(store, [name], [node], end)
            unit, ts = (logged.unit, logged.ts) if logged else _find_typed_start(store, units, node)
            if unit and store.one(LATER_OPERATION, name, node, ts) is None:
                yield Stray(name, unit.removesuffix(".service"), node)


def _find_typed_start(store: Store, units: Iterable[str], node: str) -> tuple[str, float]:
    """Return the unit and the time if the last command about these units started one, and no boot followed.

    Commands are needed because an old systemd does not log unit names.  Without such a start, the name is empty.
    """
    names = {unit.removesuffix(".service") for unit in units}
    for command in reversed(read_commands(store)):
        if command.node != node:
            continue
        text = FOLDER.sub("", command.text)
        words = {word.removesuffix(".service") for word in text.split()}
        if names & words and is_command_of_kind(text, "starts_or_stops_unit"):
            boots = store.dated_events("system.booted", "kernel.booted", node=node)
            if words & {"start", "restart"} and all(boot.ts < command.ts for boot in boots):
                return min(names & words), command.ts
            break
    return "", inf
