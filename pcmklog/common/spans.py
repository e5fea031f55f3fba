"""Merge ranges of time or of text."""

from collections.abc import Iterable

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
