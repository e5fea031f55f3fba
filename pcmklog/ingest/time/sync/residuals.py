"""Estimate how well the clocks are known, from what the sync points still differ by after the alignment."""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from math import sqrt
from statistics import median
from typing import NamedTuple

from pcmklog.ingest.time.sync.clock_models import EventOffset
from pcmklog.ingest.time.sync.sync_points import (
    SyncPoint,
    SyncPoints,
    estimate_error_s,
    group_simultaneous,
    select_for_drift,
)


class Residual(NamedTuple):
    """A sync point, and by how many seconds it is off."""

    point: SyncPoint
    by: float


def compute_residuals(
    sync_points: SyncPoints, constant: Mapping[str, float], event_offsets: Mapping[str, Iterable[EventOffset]]
) -> Residuals:
    """Return what the offsets leave unexplained of the sync points of each two nodes."""
    at = {shift.event: shift.ahead for shifts in event_offsets.values() for shift in shifts}
    return {
        (node, peer): [
            Residual(p, p.ahead - at.get(p.event, constant[node]) + at.get(p.peer_event, constant[peer]))
            for p in points
        ]
        for (node, peer), points in sync_points.items()
    }


Residuals = dict[tuple[str, str], list[Residual]]


def compute_typical_residuals_ms(found: Residuals, pairs: SyncPoints) -> dict[str, float]:
    """Return by how many milliseconds the sync points of each node are typically off."""
    off: dict[str, list[float]] = defaultdict(list)
    for pair, rows in found.items():
        steady = {*pairs[pair]}
        off[pair[0]] += [abs(one.by) for one in rows if one.point in steady]
    return {node: round(median(by) * 1000, 1) for node, by in off.items() if by}


def estimate_clock_errors(found: Residuals, reference: str | None) -> dict[str, float]:
    """Return by how many seconds each clock may be wrong against the reference, within its sync points.

    That is how far its sync points of one time are off at most, and how far they are so by themselves, twice the
    standard error of all of them.  What sync points with a third node are off more than those is laid to the clock of
    that node.
    """
    every: dict[str, dict[str, float]] = defaultdict(dict)
    for (node, peer), rows in found.items():
        if node != reference:
            every[node][peer] = _estimate_error(rows)
    known = {node: others[reference] for node, others in every.items() if reference in others}
    return {
        node: round(max(known.get(node, 0.0), *(error - known.get(peer, 0.0) for peer, error in others.items())), 3)
        for node, others in every.items()
    }


def _estimate_error(rows: list[Residual]) -> float:
    by = {one.point: one.by for one in rows}
    groups = group_simultaneous(select_for_drift([*by]))
    off = max(abs(median(by[point] for point in group)) for group in groups)
    return off + 2 * median(estimate_error_s(group) for group in groups) / sqrt(len(groups))
