"""What a node measured about itself in a time range: its load, the error of its clock, pauses and link failures."""

from pcmklog.state.host.measurements.chrony import measure_clock
from pcmklog.state.host.measurements.counters import measure_bonds, measure_corosync, measure_interfaces
from pcmklog.state.host.measurements.measurement import Measurement
from pcmklog.state.host.measurements.sar import measure_load
from pcmklog.state.host.measurements.space import measure_space
from pcmklog.store import Store

__all__ = ["Measurement", "read_measurements"]


def read_measurements(store: Store, node: str | None, since: float, until: float) -> list[Measurement]:
    """Return at most one measurement of each topic; none where the bundle does not tell of that node and time."""
    readers = (measure_load, measure_clock, measure_corosync, measure_bonds, measure_interfaces)
    if not node:
        return []
    return [
        *(found for measure in readers for found in measure(store, node, since, until)),
        *measure_space(store, node),
    ]
