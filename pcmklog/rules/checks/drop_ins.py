"""Decide whether a unit still needs the drop-in that orders it before the stack, and whether that is safe."""

from pcmklog.rules.checks.setup import Trap
from pcmklog.state.host.boots.unit_order import PACEMAKER, find_opposite_order, get_unit_order
from pcmklog.store import Store


def is_ordered(store: Store, node: str, name: str, daemon: str = PACEMAKER) -> bool:
    """Return whether a daemon waits for a unit."""
    return get_unit_order(store, node).enforces(name, daemon)


def avoid_cycle(store: Store, trap: Trap, node: str, name: str, daemon: str = PACEMAKER) -> Trap:
    """Return a trap with other advice if the drop-in for a unit would close an ordering cycle."""
    opposite = find_opposite_order(store, node, name, daemon)
    return trap._replace(cause="cycle", values={**trap.values, **opposite.values}) if opposite else trap
