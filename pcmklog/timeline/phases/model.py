"""A phase of the timeline, and the means to find what lies in a time range."""

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Callable, Hashable, Iterable, Iterator
from itertools import accumulate
from operator import itemgetter
from typing import NamedTuple

from pcmklog.timeline.entry import Proof


class Frame(NamedTuple):
    """A time range."""

    since: float
    until: float

    def overlaps(self, began: float, ended: float) -> bool:
        """Return whether a period reaches into the range."""
        return began <= self.until and self.since <= ended

    def widen(self, seconds: float) -> Frame:
        """Return the range with a margin on both sides."""
        return Frame(self.since - seconds, self.until + seconds)


class Phase(NamedTuple):
    """A state that lasted for some time.  If only one of its ends is logged, it begins and ends at that moment.

    `report/chart/content/phases.toml` lists the kinds, and shows what `name`, `number` and `total` mean for each.
    """

    kind: str
    began: float
    ended: float
    proof: Proof | None
    node: str | None
    name: str = ""
    number: int | None = None
    total: int | None = None
    is_estimate: bool = False  # its beginning is not known exactly

    def clip(self, frames: Iterable[Frame]) -> Iterator[Phase]:
        """Yield the parts of the phase that lie in some time ranges."""
        for frame in frames:
            if frame.overlaps(self.began, self.ended):
                yield self._replace(began=max(self.began, frame.since), ended=min(self.ended, frame.until))


class SpanIndex[Item]:
    """Finds the items of a key that overlap a time range.  `locate` returns the key, start and end of an item."""

    def __init__(self, items: Iterable[Item], locate: Callable[[Item], tuple[Hashable, float, float]]) -> None:
        self._spans: dict[Hashable, list[tuple[float, float, Item]]] = defaultdict(list)
        for item in items:
            key, began, ended = locate(item)
            self._spans[key].append((began, ended, item))
        for spans in self._spans.values():
            spans.sort(key=itemgetter(0))
        # The latest end among the spans up to each position.  Unlike the ends themselves, it can be bisected.
        self._reach = {key: [*accumulate((span[1] for span in spans), max)] for key, spans in self._spans.items()}

    def select(self, key: Hashable, frame: Frame) -> list[Item]:
        """Return the items of a key that reach into a frame, in the order of their beginnings."""
        if key not in self._reach:
            return []
        spans = self._spans[key]
        first, end = bisect_left(self._reach[key], frame.since), bisect_right(spans, frame.until, key=itemgetter(0))
        return [item for _, ended, item in spans[first:end] if ended >= frame.since]

    def find_next(self, key: Hashable, at: float) -> Item | None:
        """Return the first item of a key that begins after a time."""
        spans = self._spans.get(key, [])
        place = bisect_right(spans, at, key=itemgetter(0))
        return spans[place][2] if place < len(spans) else None
