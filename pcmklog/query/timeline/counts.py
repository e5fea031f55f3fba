"""How many lines each node logged in each span of time: where a log is loud, or silent."""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from itertools import pairwise
from typing import NamedTuple

import numpy as np

from pcmklog.common.arrays import sort_distinct
from pcmklog.ingest.time.raw_lines import RawLine
from pcmklog.model import PcmklogError
from pcmklog.query.search.found_lines import Batch, get_log_index
from pcmklog.query.timeline.time_parser import parse_duration
from pcmklog.report.wording import flatten_text
from pcmklog.store import Store
from pcmklog.words import NODE_TIME, Zone, local, natural

ROOM = 19  # of a time
LONGEST = 30  # of a bar


class LineCounts(NamedTuple):
    """The number of lines by the start of their interval and their node, the seconds of an interval, and the zone."""

    counts: Counter[tuple[float, str]]
    length: float
    zone: Zone


def parse_interval(span: str) -> float:
    """Return the seconds of the intervals to count in; raise PcmklogError for a bad `span`."""
    length = parse_duration(span)
    if length <= 0:
        raise PcmklogError(f"'{span}' is no span of time to count in: write 10s, 1min or 1h.")
    return length


def count_lines(lines: Iterable[RawLine], length: float) -> LineCounts:
    """Count lines in intervals of `length` seconds."""
    found: Counter[tuple[float, str]] = Counter()
    zone = NODE_TIME  # without lines no zone is named
    for line in lines:
        zone = line.zone
        found[line.ts // length * length, line.node or "-"] += 1
    return LineCounts(found, length, zone)


def count_batches(store: Store, batches: Iterable[Batch], length: float, rename: Callable[[str], str]) -> LineCounts:
    """Count the lines of a search without making an object of each; `rename` gives the name that a node is shown by."""
    found: Counter[tuple[float, str]] = Counter()
    for lines, _ in batches:
        numbers = sort_distinct(lines.node)
        for number, node in zip(numbers, get_log_index(store).name_nodes(numbers), strict=True):
            name = rename(node) if node else "-"
            starts, counts = np.unique(lines.ts[lines.node == number] // length * length, return_counts=True)
            found.update({(start, name): count for start, count in zip(starts.tolist(), counts.tolist(), strict=True)})
    return LineCounts(found, length, store.zone if found else NODE_TIME)


def render_histogram(counted: LineCounts) -> Iterator[str]:
    """Yield a row of line counts for each interval."""
    found, length, zone = counted
    nodes = sorted({node for _, node in found}, key=natural)
    rooms = {node: max(len(flatten_text(node)), 7) for node in nodes}
    times = sorted({at for at, _ in found})
    sums = {at: sum(found[at, node] for node in nodes) for at in times}
    most = max(sums.values(), default=0)
    head = "time" if zone == NODE_TIME else f"time ({zone.name})"
    yield "  ".join([f"{head:{ROOM}}", *(f"{flatten_text(node):>{rooms[node]}}" for node in nodes)]) + "\n"
    for before, at in pairwise([None, *times]):
        assert at is not None
        if before is not None and at - before > 1.5 * length:
            yield "…\n"
        numbers = (f"{found[at, node] or '':>{rooms[node]}}" for node in nodes)
        bar = "#" * max(1, round(LONGEST * sums[at] / most))
        yield "  ".join([f"{local(at, zone):%Y-%m-%d %H:%M:%S}", *numbers, bar]) + "\n"
