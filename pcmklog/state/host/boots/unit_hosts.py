"""Tell on which nodes a systemd unit is meant to run."""

from __future__ import annotations

from math import inf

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
