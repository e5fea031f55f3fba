"""Join what lies close together: ranges that overlap, and items that follow each other."""

from collections.abc import Callable, Hashable, Iterable

Span = tuple[float, float]


def merge_spans[Bound: float](spans: Iterable[tuple[Bound, Bound]]) -> list[tuple[Bound, Bound]]:
    """Return the ranges in order, those that overlap as one."""
    merged: list[tuple[Bound, Bound]] = []
    for since, until in sorted(spans):
        if merged and since <= merged[-1][1]:
            merged[-1] = merged[-1][0], max(until, merged[-1][1])
        else:
            merged.append((since, until))
    return merged


def split_runs[Item](items: Iterable[Item], continues: Callable[[Item, Item], bool]) -> list[list[Item]]:
    """Return the items in runs.  `continues` decides for an item and the next one whether they share a run.

    >>> split_runs([1, 2, 5], lambda last, number: number - last == 1)
    [[1, 2], [5]]
    """
    runs: list[list[Item]] = []
    for item in items:
        if runs and continues(runs[-1][-1], item):
            runs[-1].append(item)
        else:
            runs.append([item])
    return runs


def group_runs[Item](
    items: Iterable[Item], key: Callable[[Item], Hashable], continues: Callable[[Item, Item], bool]
) -> list[list[Item]]:
    """Return the runs among the items that have the same key, in the order in which the runs begin."""
    runs: list[list[Item]] = []
    latest: dict[Hashable, list[Item]] = {}
    for item in items:
        run = latest.get(key(item))
        if run is None or not continues(run[-1], item):
            run = latest[key(item)] = []
            runs.append(run)
        run.append(item)
    return runs
