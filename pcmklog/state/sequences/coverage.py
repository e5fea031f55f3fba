"""How far the logs reach.

What would be logged behind their end, or in a hole, is unknown, and never told as a fact.  Sequences, states, answers,
invariants and rules ask here.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from pcmklog.database.stamps import stamps
from pcmklog.store import Query, Store, once

SLACK = 1.0  # seconds: timestamps of whole seconds
HOLES = Query("select node, began, until from log_hole where began < until order by began", requires="rotation")

Span = tuple[float, float]


@dataclass(frozen=True)
class Coverage:
    """From when to when each node's log goes on without a hole."""

    spans: Mapping[str, tuple[Span, ...]] = field(default_factory=dict)

    def after(self, ts: float, node: str = "", *, but: str = "") -> float | None:
        """For how many seconds after a time the log of a node goes on, or that of any node (`but` one).

        Negative if it ended before that time, None if no log had begun by then.
        """
        ends = [end - ts for begin, end in self._spans(node, but) if begin <= ts + SLACK]
        return max(ends, default=None)

    def shows(self, ts: float, seconds: float, node: str = "", *, but: str = "") -> bool:
        """Whether what is logged within so many seconds after a time would stand in these logs."""
        after = self.after(ts, node, but=but)
        return after is not None and after >= seconds

    def _spans(self, node: str, but: str) -> Iterator[Span]:
        for name, spans in self.spans.items():
            if name != but and node in ("", name):
                yield from spans


@once
def coverage(store: Store) -> Coverage:
    """The coverage of all nodes."""
    holes: dict[str, list[Span]] = {}
    for row in store.rows(HOLES):
        holes.setdefault(row.node, []).append((row.began, row.until))
    ends = {node: [own.first(), own.last()] for node, own in stamps(store).items()}
    # A log that goes on with the lines of other programs would show those of the cluster too.
    for row in store.table("source"):
        if row.role == "log" and row.classified and row.node is not None:
            ends.setdefault(row.node, []).extend((row.first_ts, row.last_ts))
    known = {node: [end for end in ends[node] if end is not None] for node in sorted(ends)}
    return Coverage({node: _parts(min(own), max(own), holes.get(node, [])) for node, own in known.items() if own})


def _parts(first: float, last: float, holes: Sequence[Span]) -> tuple[Span, ...]:
    """The time from the first line to the last without the holes, which are in the order of time."""
    begins = [first, *(until for _, until in holes)]
    ends = [*(began for began, _ in holes), last]
    return tuple((begin, end) for begin, end in zip(begins, ends, strict=True) if begin <= end)
