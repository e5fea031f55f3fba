"""Read the error of a node's clock from chrony: `chronyc tracking` and tracking.log, whose times are in UTC."""

from collections.abc import Iterator

from pcmklog import words
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.time.node_clock import get_clock
from pcmklog.model import Line
from pcmklog.state.host.collected.outputs import CommandOutput, read_outputs
from pcmklog.state.host.measurements.measurement import Measurement
from pcmklog.store import Store, once

TRACKING = CommandOutput(compile_lazily(r"tracking[^/!]*$"), b" of NTP time")
TRACKING_LOG = CommandOutput(TRACKING.path, b"(UTC) Time")
REFERENCE_TIME = compile_lazily(r"Ref time \(UTC\) *: (.+)")
SYSTEM_TIME = compile_lazily(r"System time *: (\d{1,12}\.\d+) seconds (?:fast|slow) of NTP time")
NUMBER = r"-?\d\.\d+e[+-]\d\d"
# The offset, the leap status (`?` if not synchronised), and the correction that is still to be made.
LOG_ENTRY = compile_lazily(rf"(\S+ \S+) +(?:\S+ +){{4}}({NUMBER}) [N+-] +\d+ +{NUMBER} +({NUMBER})")
CHRONY_POLL_S = 1100.0  # by default chrony measures at least every 1024 s
ABNORMAL_FROM_S = 1.0  # a larger error changes the order of log lines
NORMAL_BELOW_S = 0.1  # a smaller error is usual for a synchronized clock


def measure_clock(store: Store, node: str, since: float, until: float) -> Iterator[Measurement]:
    """Yield the largest error that chrony measured in or next to a time range."""
    near = [
        one for one in _read_errors(store).get(node, ()) if since - CHRONY_POLL_S <= one[1] <= until + CHRONY_POLL_S
    ]
    if near:
        error, at, proof = max(near)
        when = words.clock(at, store.zone)
        if error >= ABNORMAL_FROM_S:
            yield Measurement.abnormal("clock", f"the clock was {error:.1f} s off NTP time at {when}", at, proof)
        elif error < NORMAL_BELOW_S:
            yield Measurement.normal("clock", f"no clock error in chrony's measurement of {when}", at, proof)


@once
def _read_errors(store: Store) -> dict[str | None, list[tuple[float, float, Line]]]:
    """Return the size, the time and the line of each measurement, by node."""
    found: dict[str | None, list[tuple[float, float, Line]]] = {}
    for source, lines in (*read_outputs(store, TRACKING), *read_outputs(store, TRACKING_LOG)):
        clock, reference = get_clock(store, source.node), ""
        for number, line in enumerate(lines if clock.zone is not None else (), 1):
            if stated := REFERENCE_TIME.match(line):
                reference = stated[1]
                continue
            if entry := LOG_ENTRY.match(line):
                time, error = entry[1], max(abs(float(entry[2])), abs(float(entry[3])))
            elif entry := SYSTEM_TIME.match(line):
                time, error = reference, float(entry[1])
            else:
                continue
            if timestamp := clock.find_timestamp(time):
                found.setdefault(source.node, []).append(
                    (error, clock.convert(timestamp.local_time, 0.0), Line(source.id, number))
                )
    return found
