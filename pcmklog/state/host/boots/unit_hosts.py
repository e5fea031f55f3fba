"""Tell on which nodes a systemd unit is meant to run."""

from pcmklog.state.host.actions.activities import read_effects
from pcmklog.state.host.boots.unit_states import map_unit_states
from pcmklog.state.host.boots.units import read_changes_of_units
from pcmklog.state.host.collected.inventory import find_inventory
from pcmklog.store import Store


def list_unit_hosts(store: Store, unit: str) -> set[str]:
    """Return the nodes on which a unit is enabled or, without a list that has the unit, is known to have run."""
    names = {unit, f"{unit}.service", unit.removesuffix(".service")}
    hosts = {change.node for change in read_changes_of_units(store, names)}
    hosts |= _list_process_hosts(store, unit.removesuffix(".service"))
    for node, states in map_unit_states(store).items():
        listed = [states[name].is_enabled for name in names if name in states]
        if node and any(listed):
            hosts.add(node)
        elif node and listed:
            hosts.discard(node)
    return hosts


def _list_process_hosts(store: Store, program: str) -> set[str]:
    """Return the nodes whose collected process list has a program of this name."""
    lists = {row.name: find_inventory(store, row.name).processes or () for row in store.table("node")}
    return {node for node, processes in lists.items() if any(process.program == program for process in processes)}


def is_disabled_on_any_node(store: Store, unit: str) -> bool:
    """Return whether a list of units, or else a logged command, shows that a unit is disabled or masked on a node."""
    names = {unit, f"{unit}.service", unit.removesuffix(".service")}
    is_disabled: dict[str | None, bool] = {}
    is_masked: dict[str | None, bool] = {}
    for change in (change for change in read_effects(store) if change.target in names):
        if change.kind in ("disabled", "enabled"):
            is_disabled[change.node] = change.kind == "disabled"
        elif change.kind in ("masked", "unmasked"):
            is_masked[change.node] = change.kind == "masked"
    for node, states in map_unit_states(store).items():
        if listed := [states[name].is_enabled for name in names if name in states]:
            is_disabled[node], is_masked[node] = not any(listed), False
    return any(is_disabled.values()) or any(is_masked.values())
