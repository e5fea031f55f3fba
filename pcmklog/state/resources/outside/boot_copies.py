"""The copy of a service that the boot of a node started before the cluster probed it."""

from typing import NamedTuple

from pcmklog.common.windows import LONGEST_BOOT_S, OPERATION_S
from pcmklog.model import Line
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.resources.outside.actions import find_outside_start
from pcmklog.state.resources.outside.units import map_units
from pcmklog.store import Store

HANDLED = """
select 1 from resource_operation
where resource = ? and node = ? and ts >= ? and ts < ? and task in ('start', 'stop') limit 1
"""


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
    return copy if copy and store.one(HANDLED, resource, node, copy.ts - 1, probed - 1) is None else None


def _find_process(store: Store, resource: str, node: str, probed: float) -> BootCopy | None:
    """Return a process of the service that logged during the boot and after the probe; an init script may not log."""
    names = {unit.removesuffix(".service") for unit in map_units(store).get(resource, ())}
    spans = list_boot_spans(store, node, probed - LONGEST_BOOT_S, probed + LONGEST_BOOT_S)
    boots = [span for span in spans if span.began <= probed]
    if not (names and boots):
        return None
    boot = boots[-1]
    until = min([probed + OPERATION_S, *(span.began for span in spans if span.began > probed)])
    own = [line for line in read_lines(store, node, boot.began, until) if line.program in names and line.node == node]
    alive = {line.pid for line in own if line.pid and line.ts >= probed}
    early = (line for line in own if line.pid in alive and line.ts <= min(boot.ended, probed - 1))
    return next((BootCopy(line.program, line.ts, line.proof) for line in early), None)
