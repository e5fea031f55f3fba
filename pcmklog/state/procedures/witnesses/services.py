"""The services that somebody stopped by hand in a maintenance."""

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.state.procedures.model import MAINTENANCES, WorkStep
from pcmklog.state.resources.outside.actions import find_outside_stop
from pcmklog.state.resources.outside.units import index_unit_steps, map_units
from pcmklog.store import Store

MAX_HOLDS = 20  # the latest are examined


def list_service_steps(store: Store, steps: Sequence[WorkStep]) -> Iterator[WorkStep]:
    """Yield the stops of units outside the cluster, other than those of a node's shutdown."""
    holds = [step for step in steps if step.kind in MAINTENANCES][-MAX_HOLDS:]
    if not holds:
        return
    nodes, index = [node.name for node in store.table("node")], index_unit_steps(store)
    near = {row for hold in holds for row in index.between(nodes, hold.ts - SAME_MOMENT_S, hold.until or hold.ts)}
    for row in (row for row in near if row.kind == "unit.stopping"):
        resources = [name for name, units in map_units(store).items() if row.unit in units]
        is_shutdown = any(step.kind == "stop" and step.node == row.node and step.covers(row.ts) for step in steps)
        if not is_shutdown and (stop := find_outside_stop(store, resources, row.node, row.ts + row.ts.is_integer())):
            later = (other for other in index.between(nodes, row.ts, inf) if other.unit == row.unit)
            until, proof = next(((other.ts, other.id) for other in later if other.kind == "unit.started"), (None, None))
            yield WorkStep(row.ts, "by-hand", row.id, row.node, stop.resource, until=until, end_proof=proof)
