"""How far the logs reach.

What would be logged behind their end, or in a gap, is unknown, and never stated as a fact.  Sequences, states, answers,
invariants and rules ask here.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import ROUNDING_S
from pcmklog.database.near import load_event_times
from pcmklog.database.once import once_per_bundle
from pcmklog.state.fact import UNKNOWN, Fact
from pcmklog.state.sequences.gaps import Gap, read_gaps
from pcmklog.store import Store

WRITERS = "select source, list(distinct node) as nodes from event where node is not null group by source"
NO_NODES: frozenset[str] = frozenset()

Span = tuple[float, float]


class LogFile(NamedTuple):
    """A log of the bundle, with the times of its first and its last line.

    `writers` are all nodes that have cluster messages in it.  The file of a log server has several.
    """

    source: int
    node: str | None
    format: str
    lines: int
    first: float
    last: float
    writers: frozenset[str] = NO_NODES


@dataclass(frozen=True)
class Coverage:
    """The time ranges that each node's logs cover, and the gaps in which lines are known to be missing."""

    spans: Mapping[str, tuple[Span, ...]] = field(default_factory=dict)
    gaps: Mapping[str, tuple[Gap, ...]] = field(default_factory=dict)
    files: tuple[LogFile, ...] = ()  # also those without a known message, and those of no node

    def is_logged(self, node: str, since: float, until: float) -> Fact:
        """Return whether the bundle has all that a node logged in a time range, so that its silence proves something.

        No in a gap, and for a node without logs.  Unknown before its first line and after its last one, unless a peer
        shows a gap there: it may have been quiet or off.
        """
        if any(begin - ROUNDING_S <= since and until <= end + ROUNDING_S for begin, end in self.spans.get(node, ())):
            return Fact.yes()
        if gaps := self.list_gaps(node, since, until):
            return Fact.no(*gaps[0].evidence)
        return UNKNOWN if node in self.spans else Fact.no()

    def list_gaps(self, node: str, since: float = -inf, until: float = inf) -> list[Gap]:
        """Return the gaps of a node that reach into a time range."""
        return [gap for gap in self.gaps.get(node, ()) if gap.began < until and gap.until > since]

    def list_files(self, node: str | None, ts: float, quiet_s: float = 0.0) -> list[LogFile]:
        """Return the logs of a node that cover a time; one may have had nothing to write for `quiet_s`."""
        own = () if self.list_gaps(node or "", ts, ts) else (file for file in self.files if file.node == node)
        return [file for file in own if file.first <= ts <= file.last + quiet_s]

    def find_extent(self, node: str = "") -> Span | None:
        """Return the times of the first and the last line in any log file of a node, or of the bundle.

        A node without a file of its own has the extent of the shared files that it writes to.
        """
        own = [file for file in self.files if node in ("", file.node)]
        own = own or [file for file in self.files if node in file.writers]
        return (min(file.first for file in own), max(file.last for file in own)) if own else None

    def find_end(self, node: str = "") -> float | None:
        """Return when the logs of a node end, or those of the bundle; None without logs."""
        others = () if node else (file.last for file in self.files)
        return max((*(end for _, end in self._spans(node, "")), *others), default=None)

    def measure_after(self, ts: float, node: str = "", *, but: str = "") -> float | None:
        """Return for how many seconds after a time the log of a node goes on, or that of any node `but` one.

        Negative if it ended before that time, None if no log had begun by then.
        """
        ends = [end - ts for begin, end in self._spans(node, but) if begin <= ts + ROUNDING_S]
        return max(ends, default=None)

    def covers(self, ts: float, seconds: float, node: str = "", *, but: str = "") -> bool:
        """Return whether the logs cover so many seconds after a time."""
        after = self.measure_after(ts, node, but=but)
        return after is not None and after >= seconds

    def _spans(self, node: str, but: str) -> Iterator[Span]:
        for name, spans in self.spans.items():
            if name != but and node in ("", name):
                yield from spans


@once_per_bundle
def find_coverage(store: Store) -> Coverage:
    """Return the time ranges that the logs of each node cover."""
    gaps = read_gaps(store)
    ends = {node: [own.first(), own.last()] for node, own in load_event_times(store).items()}
    # A log that goes on with the lines of other programs would show those of the cluster too.
    for row in store.sources:
        if row.role == "log" and row.classified and row.node is not None:
            ends.setdefault(row.node, []).extend((row.first_ts, row.last_ts))
    known = {node: [end for end in ends[node] if end is not None] for node in sorted(ends)}
    spans = {node: tuple(_cut_gaps(min(own), max(own), gaps.get(node, ()))) for node, own in known.items() if own}
    dated = (row for row in store.sources if row.role == "log" and None not in (row.first_ts, row.last_ts))
    writers = {row.source: frozenset(row.nodes) for row in store.rows(WRITERS)}
    files = (
        LogFile(row.id, row.node, row.format or "", row.lines, row.first_ts, row.last_ts, writers.get(row.id, NO_NODES))
        for row in dated
    )
    return Coverage(spans, gaps, tuple(files))


def _cut_gaps(first: float, last: float, gaps: Sequence[Gap]) -> Iterator[Span]:
    """Yield the time from the first line to the last without the gaps, which are in order of time."""
    for gap in gaps:
        if first <= gap.began:
            yield first, gap.began
        first = max(first, gap.until)
    if first <= last:
        yield first, last
