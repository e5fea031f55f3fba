"""Look up the parts of the state that lie in a time range, so that a chart costs no more than what it shows."""

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Callable, Hashable, Iterable
from itertools import accumulate
from math import inf
from typing import NamedTuple

from pcmklog.report.chart.content.tracks import Frame
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.record import SequenceRecord, list_sequences
from pcmklog.store import Store, once


class SpanIndex[Item]:
    """Items by a key and by the time range that they last."""

    def __init__(self, items: Iterable[Item], locate: Callable[[Item], tuple[Hashable, float, float]]) -> None:
        self._spans: dict[Hashable, list[tuple[float, float, Item]]] = defaultdict(list)
        for item in items:
            key, began, ended = locate(item)
            self._spans[key].append((began, ended, item))
        for spans in self._spans.values():
            spans.sort(key=lambda span: span[0])
        self._reach = {key: [*accumulate((span[1] for span in spans), max)] for key, spans in self._spans.items()}

    def select(self, key: Hashable, frame: Frame) -> list[Item]:
        """Return the items of a key that reach into a frame, in the order of their beginnings."""
        if key not in self._reach:
            return []
        spans = self._spans[key]
        first, end = (
            bisect_left(self._reach[key], frame.since),
            bisect_right(spans, frame.until, key=lambda one: one[0]),
        )
        return [item for _, ended, item in spans[first:end] if ended >= frame.since]

    def find_next(self, key: Hashable, at: float) -> Item | None:
        """Return the first item of a key that begins after a time."""
        spans = self._spans.get(key, [])
        place = bisect_right(spans, at, key=lambda span: span[0])
        return spans[place][2] if place < len(spans) else None


@once
def index_sequences(store: Store) -> SpanIndex[SequenceRecord]:
    """Return the startups and shutdowns by node."""
    return SpanIndex(list_sequences(store), lambda one: (one.node, one.began, one.ended))


class MovedSteps(NamedTuple):
    """The steps with a whole-second timestamp that the order of their sequence has moved within that second."""

    events: set[int]
    moments: set[tuple[str | None, str, float]]  # the node, the daemon and the time


@once
def find_moved_steps(store: Store) -> MovedSteps:
    """Return the steps whose time has a fraction that no log has."""
    steps = ((one.node, step) for one in list_sequences(store) for step in one.steps)
    moved = [(node, step) for node, step in steps if not step.digits and step.ts % 1]
    return MovedSteps({step.event for _, step in moved}, {(node, step.daemon, step.ts) for node, step in moved})


def list_logged(store: Store, node: str) -> list[Frame]:
    """Return the time ranges that the logs of a node cover."""
    return [Frame(*span) for span in find_coverage(store).spans.get(node, ())]


def find_logged(store: Store, node: str, at: float) -> Frame:
    """Return the time range around a moment that the logs of a node cover; without any, only that moment."""
    return next((span for span in list_logged(store, node) if span.overlaps(at, at)), Frame(at, at))


@once
def find_extent(store: Store) -> Frame:
    """Return the time from the first line of all logs to the last."""
    coverage = find_coverage(store)
    spans = [span for own in coverage.spans.values() for span in own]
    end = coverage.find_end()
    return Frame(min((span[0] for span in spans), default=-inf), inf if end is None else end)
