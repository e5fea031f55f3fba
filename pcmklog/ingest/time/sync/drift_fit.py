"""Fit the drift of all clocks at once: the straight lines that the sync points of all nodes lie on.

What two nodes have in common tells of both, so a node whose sync points with the reference are few is followed by way
of those that it has with others.  Each clock is a line: so many seconds ahead at the first sync point, and so many
gained in one.  Only sync points of milliseconds take part; that all lie on lines is a proof, for steps and slews do
not.

Whether a clock drifts at all is weighed, for any sync points lie on some line: a rate has to explain them so much
better than none that it makes up for how rarely clocks drift, and for all the other rates that it could have been (the
ratio of Savage and Dickey).  So a few sync points close together prove less than the same change over an hour.
"""

from collections.abc import Sequence
from itertools import groupby
from math import inf, log
from statistics import median
from typing import NamedTuple

import numpy as np
import numpy.typing as npt

from pcmklog.ingest.time.sync.clock_models import MIN_STEP_S, MIN_TIMES, LinearDrift
from pcmklog.ingest.time.sync.sync_points import (
    MANY_NODES,
    MAX_DRIFT_RATE,
    SyncPoint,
    SyncPoints,
    count_distinct_times,
    estimate_error_s,
    group_simultaneous,
    select_precise,
)

MIN_FITTED_TIMES = 2  # times at which a node has sync points, so that it is asked whether it drifts
TYPICAL_DRIFT_RATE = 0.02  # of the clocks that drift so that it shows in a log
LOG_ODDS_AGAINST_DRIFT = log(20)  # so many times more clocks do not drift
SAME_RATE = 1e-4  # clocks that go alike
MAX_RESIDUAL_S = 0.025  # seconds from its line
MIN_CLOSE_SHARE = 0.75  # of the sync points have to be so close
MIN_WIDTH_S = 0.012  # seconds; what is so far from its line counts for nothing, if half lies closer
ITERATIONS = 8  # of fitting, each with less weight for what lies beside
Array = npt.NDArray[np.float64]


class Observation(NamedTuple):
    """A sync point: what the clocks of its two nodes showed, and its typical error in seconds."""

    node: str
    peer: str
    at: float
    peer_at: float
    error: float


class SparseSystem(NamedTuple):
    """The equations of the sync points, with four values each, since each is about two nodes.

    `columns` says which unknowns the values belong to; `width`, the number of unknowns, stands for none.
    """

    columns: npt.NDArray[np.int64]
    values: Array
    width: int

    def build_normal_equations(self, weight: Array, wanted: Array) -> tuple[Array, Array]:
        """Return both sides of the normal equations."""
        size = self.width + 1
        scaled = self.values * weight[:, None]
        places = self.columns[:, :, None] * size + self.columns[:, None, :]
        products = scaled[:, :, None] * self.values[:, None, :]
        matrix = np.asarray(np.bincount(places.ravel(), products.ravel(), size * size), float).reshape(size, size)
        right = np.asarray(np.bincount(self.columns.ravel(), (scaled * wanted[:, None]).ravel(), size), float)
        return matrix[:-1, :-1], right[:-1]

    def evaluate(self, found: Array) -> Array:
        """Return what the equations give for a solution."""
        total: Array = (np.append(found, 0.0)[self.columns] * self.values).sum(axis=1)
        return total


class ObservationArrays(NamedTuple):
    """The observations as arrays that all fits share; nodes are numbered as in `span`."""

    span: dict[str, tuple[float, float]]
    nodes: npt.NDArray[np.int64]
    at: Array
    since: Array  # the first sync point of the node
    errors: Array

    @classmethod
    def build(cls, observations: Sequence[Observation]) -> ObservationArrays:
        """Convert observations to arrays."""
        timestamps: dict[str, list[float]] = {}
        for s in observations:
            timestamps.setdefault(s.node, []).append(s.at)
            timestamps.setdefault(s.peer, []).append(s.peer_at)
        span = {node: (min(at), max(at)) for node, at in sorted(timestamps.items())}
        number = {node: n for n, node in enumerate(span)}
        nodes = np.array([[number[s.node], number[s.peer]] for s in observations])
        at = np.array([[s.at, s.peer_at] for s in observations])
        begins = np.array([first for first, _ in span.values()])
        return cls(span, nodes, at, at - begins[nodes], np.array([s.error for s in observations]))


class DriftFit(NamedTuple):
    """For each node its first and last sync point, its offset at the first, and its rate with the error of that."""

    span: dict[str, tuple[float, float]]
    ahead: dict[str, float]
    rate: dict[str, float]
    error: dict[str, float]
    residuals: Array


def fit_drifts(sync_points: SyncPoints, reference: str, *, two: bool) -> tuple[str, dict[str, LinearDrift]]:
    """Return the reference node and the drift of the others against it; none if the sync points lie on no lines.

    The reference is another one where most clocks go alike, and it does not go with them, or where it has sync points
    at one time only; of `two` nodes none does.  A node whose sync points do not lie on a line takes no part.
    """
    followed = _list_fittable_nodes(sync_points)
    while observations := _list_observations(sync_points, reference):
        arrays = ObservationArrays.build(observations)
        best = _fit_likely_drifts(arrays, reference, followed)
        if not two and (other := _choose_other_reference(best, reference, followed)) != reference:
            reference, best = other, _fit_likely_drifts(arrays, other, followed)
        off = _measure_misfit(observations, best)
        if max(off.values()) <= MAX_RESIDUAL_S and max(map(abs, best.rate.values()), default=0.0) <= MAX_DRIFT_RATE:
            return reference, _list_drifts(best, reference, sync_points)
        worst = max(off.keys() - {reference}, key=lambda node: (off[node], abs(best.rate.get(node, 0.0)), node))
        sync_points = {pair: points for pair, points in sync_points.items() if worst not in pair}
    return reference, {}


def _measure_misfit(observations: Sequence[Observation], fit: DriftFit) -> dict[str, float]:
    """Return how far most sync points of each node are from the lines, or the furthest if it is as far as a jump."""
    beside: dict[str, list[float]] = {}
    for s, by in zip(observations, fit.residuals, strict=True):
        beside.setdefault(s.node, []).append(abs(by))
        beside.setdefault(s.peer, []).append(abs(by))
    return {n: max(own) if max(own) >= MIN_STEP_S else _quantile(own, MIN_CLOSE_SHARE) for n, own in beside.items()}


def _list_drifts(fit: DriftFit, reference: str, sync_points: SyncPoints) -> dict[str, LinearDrift]:
    """Return the lines, told by their middles, where a clock drifts.

    A rate goes on for ever where sync points enough prove it.
    """
    found = {}
    counted = _count_times(sync_points) if fit.rate else {}
    for node in fit.span.keys() - {reference} if fit.rate else ():
        rate, (first, last) = fit.rate.get(node, 0.0), fit.span[node]
        half, proved = (last - first) / 2, node in fit.rate and counted[node] >= MIN_TIMES
        reach = 3 * half if rate and not proved else inf
        found[node] = LinearDrift(first + half, fit.ahead[node] + rate * half, rate, reach, proved=proved)
    return dict(sorted(found.items()))


def is_drift_likely(rate: float, error: float) -> bool:
    """Return whether a clock drifts, by the rate that fits its sync points and the error of that rate."""
    return bool(rate) and (rate / error) ** 2 / 2 - log(max(TYPICAL_DRIFT_RATE / error, 1.0)) > LOG_ODDS_AGAINST_DRIFT


def _choose_other_reference(fit: DriftFit, reference: str, followed: set[str]) -> str:
    """Return the node that most clocks go alike with, of those that can be followed."""
    rates = {node: fit.rate.get(node, 0.0) for node in fit.span}
    middle = median(rates.values())
    possible = (followed & rates.keys()) or rates.keys()
    if reference in possible and abs(rates[reference] - middle) <= SAME_RATE:
        return reference
    return min(possible, key=lambda node: (round(abs(rates[node] - middle), 5), node))


def _quantile(values: Sequence[float] | Array, share: float) -> float:
    """Return what so many of the values are below.

    Numpy's own function loads a package that takes longer than all fitting.
    """
    ordered = np.sort(values)
    place, between = divmod(share * (len(ordered) - 1), 1)
    low, high = ordered[int(place)], ordered[min(int(place) + 1, len(ordered) - 1)]
    return float(low + (high - low) * between)


def _compute_weights(beside: Array) -> Array:
    """Return the less the further from its line, and next to none for what was logged late (Tukey's biweight)."""
    width = max(MIN_WIDTH_S, 4 * _quantile(beside, 0.5))
    share = np.minimum(beside / width, 1)
    closeness = 1 - np.square(share)
    weights: Array = np.square(closeness) + 1e-6
    return weights


def _list_observations(sync_points: SyncPoints, reference: str) -> list[Observation]:
    """Return the sync points of the nodes that are connected with the reference, each once.

    Of one that MANY nodes logged, what two others have in common tells nothing new beside what each has with the
    reference: to count it would make proofs of a few timestamps, and cost the square of the nodes.
    """
    linked, grown = {reference}, True
    sharp = {pair: [p for p in points if not p.error] for pair, points in sync_points.items()}
    while grown:
        near = {node for (node, peer), points in sharp.items() if points and peer in linked}
        grown = not near <= linked
        linked |= near
    if len(linked) > MANY_NODES:
        known = {point.event for (_, peer), points in sharp.items() if peer == reference for point in points}
        sharp = {
            pair: [p for p in points if reference in pair or p.event not in known or p.peer_event not in known]
            for pair, points in sharp.items()
        }
    return [
        _make_observation(node, peer, group)
        for (node, peer), points in sorted(sharp.items())
        if node < peer and node in linked
        for group in group_simultaneous(points)
    ]


def _make_observation(node: str, peer: str, group: list[SyncPoint]) -> Observation:
    best = select_precise(group)
    at, ahead = (median(getattr(p, name) for p in best or group) for name in ("logged", "ahead"))
    return Observation(node, peer, at, at - ahead, estimate_error_s(group))


def _count_times(sync_points: SyncPoints) -> dict[str, int]:
    """Return at how many different times each node has sync points with others."""
    ordered = sorted(sync_points.items())
    every = {node: [p for _, points in own for p in points] for node, own in groupby(ordered, lambda item: item[0][0])}
    return {node: count_distinct_times(p for p in points if not p.error) for node, points in every.items()}


def _list_fittable_nodes(sync_points: SyncPoints) -> set[str]:
    return {node for node, own in _count_times(sync_points).items() if own >= MIN_FITTED_TIMES}


def _fit_likely_drifts(arrays: ObservationArrays, reference: str, followed: set[str]) -> DriftFit:
    """Fit the lines again, with a rate only for those of the `followed` nodes that are likely to drift."""
    free = followed - {reference}
    while True:
        fit = _fit_lines(arrays, reference, free)
        doubtful = [node for node in sorted(fit.rate) if not is_drift_likely(fit.rate[node], fit.error[node])]
        if not doubtful:
            return fit
        free -= {min(doubtful, key=lambda node: abs(fit.rate[node]) / fit.error[node])}


def _fit_lines(arrays: ObservationArrays, reference: str, free: set[str]) -> DriftFit:
    """Return the lines that come nearest to the sync points.

    A node that is not `free` has no rate, the reference is zero.
    """
    span, at = arrays.span, arrays.at
    constant = {node: n for n, node in enumerate(node for node in span if node != reference)}
    sloped = {node: len(constant) + n for n, node in enumerate(sorted(free & constant.keys()))}
    none = len(constant) + len(sloped)  # a column that nothing counts in
    columns = np.array([[constant.get(node, none), sloped.get(node, none)] for node in span])
    values = np.stack([np.ones_like(at), arrays.since], axis=2) * np.array([[1.0], [-1.0]])
    sync_points = SparseSystem(columns[arrays.nodes].reshape(len(at), 4), values.reshape(len(at), 4), none)
    found, error, beside = _solve_least_squares(sync_points, at[:, 0] - at[:, 1], arrays.errors, len(constant))
    return DriftFit(
        span,
        {node: float(found[n]) for node, n in constant.items()} | {reference: 0.0},
        {node: float(found[n]) for node, n in sloped.items()},
        {node: float(error[n]) for node, n in sloped.items()},
        beside,
    )


def _solve_least_squares(
    sync_points: SparseSystem, wanted: Array, errors: Array, constants: int
) -> tuple[Array, Array, Array]:
    """Return the solution, its errors, and what remains; rates that the sync points do not tell are none."""
    likelihood = np.zeros(sync_points.width)
    likelihood[constants:] = TYPICAL_DRIFT_RATE**-2
    weight = np.ones(len(wanted))
    found, inverse, beside = wanted, wanted, wanted
    for _ in range(ITERATIONS):
        normal, right = sync_points.build_normal_equations(weight / errors**2, wanted)
        normal += np.diag(likelihood)
        size = np.sqrt(np.diag(normal))  # a rate over days and a constant differ by many powers of ten
        inverse = np.linalg.inv(normal / np.outer(size, size)) / np.outer(size, size)
        found = inverse @ right
        beside = wanted - sync_points.evaluate(found)
        weight = _compute_weights(np.abs(beside))
    return found, np.sqrt(np.diag(inverse)), beside
