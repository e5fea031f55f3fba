"""The settings that hold a node, a resource or the cluster, and the services that were stopped manually meanwhile."""

from collections.abc import Iterable, Iterator, Sequence
from math import inf

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.parsers.cib.values import parse_bool
from pcmklog.state.attributes.properties import list_changes
from pcmklog.state.config.changes import Change, ValueChange
from pcmklog.state.config.properties import is_on
from pcmklog.state.nodes.intervals import group_intervals
from pcmklog.state.procedures.model import MAINTENANCES, WorkStep
from pcmklog.state.procedures.witnesses.cib_history import (
    name_node,
)
from pcmklog.state.resources.outside.units import find_outside_stop, index_unit_steps, map_units
from pcmklog.store import Store

HOLDS = ("maintenance", "maintenance-mode", "standby", "is-managed", "target-role")
Switch = tuple[WorkStep, bool]
"""A hold, and whether it was set or ended."""

MAX_HOLDS = 20  # the latest are examined


def list_holds(
    store: Store, changes: Sequence[Change], structure: Sequence[WorkStep], renames: Sequence[WorkStep]
) -> list[WorkStep]:
    """Return each hold with its end."""
    return _join_switches([*list_switches(store, changes), *_end_holds(structure)], renames)


def list_switches(store: Store, changes: Sequence[Change]) -> Iterator[Switch]:
    """Yield each time that a hold was set or ended."""
    for setting in list_changes(store, "maintenance-mode"):
        if setting.ts > -inf:
            yield WorkStep(setting.ts, "maintenance", setting.proof), is_on(setting)
    in_standby = set()
    for change in changes:
        for value in change.values:
            if switch := _read_switch(store, change, value):
                in_standby.add(switch[0].node)
                yield switch
    for node, intervals in group_intervals(store, "standby").items():  # one until the next boot is in no change
        for interval in () if node in in_standby else intervals:
            if interval.proof is not None and interval.value in ("yes", "no"):
                yield WorkStep(interval.since, "standby", interval.proof, node), interval.value == "yes"


def _read_switch(store: Store, change: Change, value: ValueChange) -> Switch | None:
    step, new = WorkStep(change.ts, "", change.get_proof(value.element_id)), value.new or ""
    if value.kind == "node attribute" and (name := value.name.rpartition("-")[2]) in ("standby", "maintenance"):
        node = name_node(store, value.owner, change.ts)
        kind, subject = ("standby", "") if name == "standby" else ("unmanaged", node)
        return step._replace(kind=kind, node=node, subject=subject), parse_bool(new)
    if value.kind != "meta":
        return None
    if value.name == "target-role":
        return step._replace(kind="disabled", subject=value.owner), new.lower() == "stopped"
    if value.name in ("maintenance", "is-managed"):
        is_set = parse_bool(new) if value.name == "maintenance" else not parse_bool(new, default=True)
        usual = "false" if value.name == "maintenance" else "true"
        return step._replace(kind="unmanaged", subject=value.owner, setting=value.name, old=usual), is_set
    return None


def _end_holds(structure: Iterable[WorkStep]) -> Iterator[Switch]:
    """Return that the holds of what was deleted went with it."""
    holds = {"deleted": ("disabled", "unmanaged"), "node-removed": ("standby",)}
    return ((step._replace(kind=kind), False) for step in structure for kind in holds.get(step.kind, ()))


def _join_switches(switches: Iterable[Switch], renames: Sequence[WorkStep]) -> list[WorkStep]:
    """Return each hold with its end."""
    held: dict[tuple[str, str, str], WorkStep] = {}
    over = []
    for step, is_set in sorted(switches, key=lambda switch: switch[0].ts):
        key = step.kind, step.node, step.subject
        if is_set:
            held.setdefault(key, step._replace(until=inf))
        elif hold := held.pop(key, None):
            end = next((other.ts for other in renames if other.old == step.subject and other.ts >= step.ts), step.ts)
            over.append(hold._replace(until=end, end_proof=step.proof))
    return [*over, *held.values()]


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
