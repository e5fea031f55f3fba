"""Find a unit whose start job still waited for other units.  systemd shows such a unit as inactive."""

from collections.abc import Sequence

from pcmklog.state.host.boots.units import UnitChange


def list_awaited_units(changes: Sequence[UnitChange], unit: str, judged: float) -> list[UnitChange]:
    """Return the starts that were under way at a time, given the changes since a unit was asked to start.

    There are none if systemd had come to that unit itself, or if any unit failed: then it did not merely wait.
    """
    before = [change for change in changes if change.ts <= judged and not change.is_base_system]
    if any(change.unit == unit or change.action == "failed" for change in before):
        return []
    last = {change.name: change for change in before if not change.is_controlled}
    awaited = [change for change in last.values() if change.action == "starting"]
    failed = {change.name for change in changes if change.action == "failed"}
    return awaited if failed.isdisjoint(change.name for change in awaited) else []
