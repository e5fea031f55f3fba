"""The file systems that were full when the bundle was collected.  Free space then rules nothing out for a fault."""

from collections.abc import Iterator

from pcmklog.parsers.inventory.usage import parse_full_file_systems
from pcmklog.state.host.collected.outputs import SYSSTATS, CommandOutput, read_node_outputs
from pcmklog.state.host.measurements.measurement import Measurement
from pcmklog.store import Store
from pcmklog.words import list_first

DF = CommandOutput.named(SYSSTATS, "df")
MAX_NAMED = 3


def measure_space(store: Store, node: str | None) -> Iterator[Measurement]:
    """Yield one measurement that names the full file systems of a node, if it had any."""
    if full := [row for lines in read_node_outputs(store, node, DF) for row in parse_full_file_systems(lines)]:
        names = list_first([*dict.fromkeys(f"the {row.resource} of {row.path}" for row in full)], MAX_NAMED)
        text = f"df showed 100 % for {names} when the bundle was collected"
        yield Measurement.abnormal("space", text, None, full[0].proof)
