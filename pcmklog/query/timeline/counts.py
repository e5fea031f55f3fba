"""How many lines each node logged in each span of time: where a log is loud, or silent."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from itertools import pairwise

from pcmklog.ingest.time.raw_lines import RawLine
from pcmklog.model import PcmklogError
from pcmklog.query.timeline.time_parser import parse_duration
from pcmklog.report.wording import flatten_text
from pcmklog.words import NODE_TIME, Zone, local, natural

ROOM = 19  # of a time
LONGEST = 30  # of a bar


def parse_interval(span: str) -> float:
    """Return the seconds of the intervals to count in; raise PcmklogError for a bad `span`."""
    length = parse_duration(span)
    if length <= 0:
        raise PcmklogError(f"'{span}' is no span of time to count in: write 10s, 1min or 1h.")
    return length


def count_lines(lines: Iterable[RawLine], length: float) -> tuple[Counter[tuple[float, str]], Zone]:
    """Return the number of lines by the beginning of their interval and their node, and their zone."""
    found: Counter[tuple[float, str]] = Counter()
    zone = NODE_TIME  # without lines no zone is named
    for line in lines:
        zone = line.zone
        found[line.ts // length * length, line.node or "-"] += 1
    return found, zone


def render_histogram(lines: Iterable[RawLine], span: str) -> Iterator[str]:
    """Yield a row of line counts for each interval (`10s`, `1min`, `1h`); raise PcmklogError for a bad `span`."""
    length = parse_interval(span)
    found, zone = count_lines(lines, length)
    nodes = sorted({node for _, node in found}, key=natural)
    rooms = {node: max(len(flatten_text(node)), 7) for node in nodes}
    times = sorted({at for at, _ in found})
    sums = {at: sum(found[at, node] for node in nodes) for at in times}
    head = "time" if zone == NODE_TIME else f"time ({zone.name})"
    yield "  ".join([f"{head:{ROOM}}", *(f"{flatten_text(node):>{rooms[node]}}" for node in nodes)]) + "\n"
    for before, at in pairwise([None, *times]):
        assert at is not None
        if before is not None and at - before > 1.5 * length:
            yield "…\n"
        numbers = (f"{found[at, node] or '':>{rooms[node]}}" for node in nodes)
        bar = "#" * max(1, round(LONGEST * sums[at] / max(sums.values())))
        yield "  ".join([f"{local(at, zone):%Y-%m-%d %H:%M:%S}", *numbers, bar]) + "\n"
