"""Merge neighbouring bars or ticks if a chart would have too many.  Nothing is dropped: a merged bar counts them."""

from collections.abc import Callable, Hashable, Sequence
from typing import NamedTuple

from pcmklog.report.chart.bundle.events import RowAddress
from pcmklog.report.chart.content.tracks import Period, Track, label
from pcmklog.timeline.entry import Entry
from pcmklog.timeline.selection import FoldedEntry

FIRST_STEP_S = 1.0


class Position(NamedTuple):
    """The times of an item, and what the items with which it can be merged have in common."""

    sort: Hashable
    began: float
    ended: float


def group_neighbours[Item](items: Sequence[Item], locate: Callable[[Item], Position], most: int) -> list[list[Item]]:
    """Return at most `most` groups, or else one for each sort.  A group has the short items of one time step."""
    if len(items) <= most:
        return [[item] for item in items]
    positions = [*map(locate, items)]
    first = min(position.began for position in positions)
    length, step = max(position.ended for position in positions) - first, FIRST_STEP_S
    while True:
        groups: dict[Hashable, list[Item]] = {}
        for place, (sort, began, ended) in enumerate(positions):
            key = (sort, (began - first) // step) if ended - began < step else place
            groups.setdefault(key, []).append(items[place])
        if len(groups) <= most or step > length:
            return [*groups.values()]
        step *= 2


def fold_entries(entries: Sequence[tuple[RowAddress, Entry]], most: int) -> list[tuple[RowAddress, FoldedEntry]]:
    """Return the entries with their rows.  Beyond the limit, neighbours of one kind in one row share a tick."""

    def locate(item: tuple[RowAddress, Entry]) -> Position:
        address, entry = item
        return Position((address, entry.kind), entry.ts, entry.ts)

    groups = group_neighbours(entries, locate, most)
    return [(address, FoldedEntry(first, [entry for _, entry in rest])) for (address, first), *rest in groups]


def fold_periods(tracks: Sequence[Track], most: int) -> None:
    """Reduce the bars of some rows to the limit.  Neighbours that look alike share a bar."""

    def locate(item: tuple[Track, Period]) -> Position:
        track, period = item
        return Position((track, period.kind, period.is_fault), period.began, period.ended)

    groups = group_neighbours([(track, period) for track in tracks for period in track.periods], locate, most)
    for track in tracks:
        track.periods = []
    for group in groups:
        group[0][0].periods.append(_merge_periods([period for _, period in group]))


def _merge_periods(periods: Sequence[Period]) -> Period:
    first = periods[0]
    if len(periods) == 1:
        return first
    labels = label("<count> similar periods", count=str(len(periods)))
    if first.labels:
        labels[:0] = label(
            "<count> similar periods. The first: <first>", count=str(len(periods)), first=first.labels[0]
        )
    node = first.node if all(period.node == first.node for period in periods) else None
    return first._replace(ended=max(period.ended for period in periods), labels=labels, node=node)
