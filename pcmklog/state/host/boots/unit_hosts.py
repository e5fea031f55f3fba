"""Tell on which nodes a systemd unit is meant to run."""

from __future__ import annotations

from math import inf

from pcmklog.state.host.actions.activities import read_effects
from pcmklog.state.host.boots.unit_states import map_unit_states
from pcmklog.state.host.boots.units import read_last_unit_changes
from pcmklog.store import Store


def list_unit_hosts(store: Store, unit: str) -> set[str]:
    """Return the nodes on which a unit is enabled or, without a list that has the unit, was started or stopped."""
    names = {unit, f"{unit}.service", unit.removesuffix(".service")}
    changes = read_last_unit_changes(store, inf).values()
    descriptions = {change.description for change in changes if change.unit in names and change.description}
    hosts = {change.node for change in changes if change.name in names or change.name in descriptions}
    for node, states in map_unit_states(store).items():
        listed = [states[name].is_enabled for name in names if name in states]
        if node and any(listed):
            hosts.add(node)
        elif node and listed:
            hosts.discard(node)
    return hosts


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
