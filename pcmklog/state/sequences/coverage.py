"""How far the logs reach.

What would be logged behind their end, or in a gap, is unknown, and never stated as a fact.  Sequences, states, answers,
invariants and rules ask here.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from pcmklog.database.stamps import load_event_times
from pcmklog.store import Query, Store, once

SLACK_S = 1.0  # seconds: timestamps of whole seconds
LOG_GAPS = Query("select node, began, until from log_hole where began < until order by began", requires="rotation")

Span = tuple[float, float]


@dataclass(frozen=True)
class Coverage:
    """The time ranges that each node's log covers without a gap."""

    spans: Mapping[str, tuple[Span, ...]] = field(default_factory=dict)

    def measure_after(self, ts: float, node: str = "", *, but: str = "") -> float | None:
        """Return for how many seconds after a time the log of a node goes on, or that of any node `but` one.

        Negative if it ended before that time, None if no log had begun by then.
        """
        ends = [end - ts for begin, end in self._spans(node, but) if begin <= ts + SLACK_S]
        return max(ends, default=None)

    def covers(self, ts: float, seconds: float, node: str = "", *, but: str = "") -> bool:
        """Return whether the logs cover so many seconds after a time."""
        after = self.measure_after(ts, node, but=but)
        return after is not None and after >= seconds

    def _spans(self, node: str, but: str) -> Iterator[Span]:
        for name, spans in self.spans.items():
            if name != but and node in ("", name):
                yield from spans


@once
def find_coverage(store: Store) -> Coverage:
    """Return the time ranges that the logs of each node cover."""
    gaps: dict[str, list[Span]] = {}
    for row in store.rows(LOG_GAPS):
        gaps.setdefault(row.node, []).append((row.began, row.until))
    ends = {node: [own.first(), own.last()] for node, own in load_event_times(store).items()}
    # A log that goes on with the lines of other programs would show those of the cluster too.
    for row in store.table("source"):
        if row.role == "log" and row.classified and row.node is not None:
            ends.setdefault(row.node, []).extend((row.first_ts, row.last_ts))
    known = {node: [end for end in ends[node] if end is not None] for node in sorted(ends)}
    return Coverage({node: _cut_gaps(min(own), max(own), gaps.get(node, [])) for node, own in known.items() if own})


def _cut_gaps(first: float, last: float, gaps: Sequence[Span]) -> tuple[Span, ...]:
    """Return the time from the first line to the last without the gaps, which are in order of time."""
    begins = [first, *(until for _, until in gaps)]
    ends = [*(began for began, _ in gaps), last]
    return tuple((begin, end) for begin, end in zip(begins, ends, strict=True) if begin <= end)
