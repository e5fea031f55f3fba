"""Find the clocks that are not steady, and store what is known of them in the tables of `sql/clock.sql`."""

from itertools import pairwise

from pcmklog.common.spans import split_runs
from pcmklog.ingest.time.sync.clock_models import (
    MIN_STEP_S,
    MIN_TIMES,
    ClockStep,
    EventOffset,
    LinearDrift,
    PiecewiseDrift,
    SteppedClock,
    find_clock_steps,
    fit_linear_drift,
    fit_piecewise_drift,
)
from pcmklog.ingest.time.sync.drift_fit import fit_drifts
from pcmklog.ingest.time.sync.sync_points import (
    SyncPoint,
    SyncPoints,
    compute_typical_offset,
    count_distinct_times,
    select_for_drift,
    select_for_offset,
    select_precise,
)
from pcmklog.store import Store

MIN_CHANGE_S = 0.1  # seconds by which an offset changes that sync points of milliseconds prove
MAX_STEADY_CHANGE_S = 0.5  # an offset that changes by less is steady
ClockModel = LinearDrift | PiecewiseDrift | SteppedClock


def count_unsteady_peers(sync_points: SyncPoints, node: str, nodes: list[str]) -> int:
    """Return against how many other clocks that of a node is not steady."""
    return sum(
        _measure_change(points) > _estimate_noise(points)
        for other in nodes
        if (points := sync_points.get((node, other)))
    )


def model_unsteady_clocks(
    store: Store, reference: str, nodes: list[str], sync_points: SyncPoints
) -> tuple[str, dict[str, ClockModel], SyncPoints]:
    """Return the reference, a model of each clock that is not steady against it, and their sync points.

    Of two nodes it is the one whose log shows it.
    """
    reference, lines = fit_drifts(sync_points, reference, two=len(nodes) == 2)
    if lines:
        known: dict[str, ClockModel] = {**lines}
        shown = {(node, reference): _collect_points(node, reference, sync_points, known) for node in lines}
        for node in nodes:
            points = [] if node in (reference, *lines) else _collect_points(node, reference, sync_points, known)
            if points and (model := _choose_model(store, node, reference, points, follow=True)):
                known[node], shown[node, reference] = model, points
        return reference, known, shown
    others = [node for node in nodes if len(nodes) == 2 and node != reference]
    for follow in (False, True):
        for candidate in (reference, *others):
            found: dict[str, ClockModel] = {}
            used: SyncPoints = {}
            for node in nodes:
                points = _collect_points(node, candidate, sync_points, found)
                if (
                    node != candidate
                    and points
                    and (model := _choose_model(store, node, candidate, points, follow=follow))
                ):
                    found[node], used[node, candidate] = model, points
            if found:
                return candidate, found, used
    return reference, {}, {}


def is_only_jitter(sync_points: SyncPoints) -> bool:
    """Return whether the nodes logged their common events so close together that no clock has to be wrong.

    A busy node logs a membership some hundredths of a second late.  A line through such points would invent a drift,
    and a larger offset before and after them.
    """
    return all(abs(point.ahead) < MIN_CHANGE_S for points in sync_points.values() for point in select_for_drift(points))


def _collect_points(
    node: str, reference: str, sync_points: SyncPoints, models: dict[str, ClockModel]
) -> list[SyncPoint]:
    """Return the sync points that a node has in common with the reference.

    Where they are few, by way of a third node too.
    """
    own = sync_points.get((node, reference), [])
    if not own or count_distinct_times(own) >= MIN_TIMES:
        return own
    found = [*own]
    for (first, via), points in sync_points.items():
        between, model = sync_points.get((via, reference)), models.get(via)
        if first == node and between and not isinstance(model, SteppedClock):
            if model is None and _measure_change(between) >= MIN_STEP_S:  # no one offset leads through that node
                continue
            ahead = compute_typical_offset(select_for_offset(between))
            for point in points:
                by = model.compute_offset(point.logged - point.ahead) if model else ahead
                found.append(point._replace(ahead=point.ahead + by))
    return sorted(found)


def _choose_model(
    store: Store, node: str, reference: str, points: list[SyncPoint], *, follow: bool
) -> ClockModel | None:
    """Return how the offset changes.

    To `follow` it from sync point to sync point comes last, for it needs no reason.
    """
    best, noise = select_for_drift(points), _estimate_noise(points)
    if _measure_change(points) <= noise:
        fine = select_precise(best)
        if not fine or _measure_change(fine) <= MIN_CHANGE_S:
            return None
        return fit_linear_drift(fine, MIN_CHANGE_S / 4) or (fit_piecewise_drift(fine) if follow else None)
    jumps = find_clock_steps(store, node, reference, best)
    return (
        fit_linear_drift(best, noise / 2)
        or (_split_at_steps(jumps, best) if jumps else None)
        or (fit_piecewise_drift(best) if follow else None)
    )


def _split_at_steps(jumps: list[ClockStep], points: list[SyncPoint]) -> SteppedClock:
    """Return the pieces between the jumps, each with its own course."""
    ordered = sorted(points, key=lambda point: point.logged - point.ahead)
    parts = split_runs(ordered, lambda last, point: abs(point.ahead - last.ahead) < MIN_STEP_S)
    pieces = [_fit_piece(part) for part in parts]
    around = zip(jumps, pairwise(pieces), strict=True)
    return SteppedClock(
        [s._replace(before=a.compute_offset(s.bound), after=b.compute_offset(s.logged)) for s, (a, b) in around], pieces
    )


def _fit_piece(points: list[SyncPoint]) -> LinearDrift:
    """Return the line of some points, level if the clock did not drift."""
    _, lines = fit_drifts({("node", "reference"): points}, "reference", two=True)
    return lines.get("node") or LinearDrift(
        points[0].logged, compute_typical_offset(select_precise(points) or points), 0.0, proved=False
    )


def _measure_change(points: list[SyncPoint]) -> float:
    offsets = [point.ahead for point in select_for_drift(points)]
    return max(offsets) - min(offsets)


def _estimate_noise(points: list[SyncPoint]) -> float:
    """Return what the timestamps themselves leave open."""
    return max(MAX_STEADY_CHANGE_S, 2 * max(point.error for point in select_for_drift(points)))


def save_unsteady_clocks(
    store: Store,
    reference: str,
    models: dict[str, ClockModel],
    sync_points: SyncPoints,
    offsets: dict[str, list[EventOffset]],
    zones: dict[str, float],
) -> None:
    """Write the tables of the clocks that are not steady; `zones` are the parts of what they show that are a zone."""
    anchors = [
        (node, point.event, point.peer_event, point.ahead - zones[node])
        for node in models
        for point in select_for_drift(sync_points[node, reference])
    ]
    store.add_tuples("clock_anchor", ("node", "event", "peer_event", "ahead_s"), anchors)
    rows = [(s.event, s.source, s.line, s.ahead - zones[node]) for node in models for s in offsets[node]]
    store.add_tuples("event_shift", ("event", "source", "line", "offset_s"), rows)
    jumps = [
        (node, s.event, s.last_event, s.logged, s.before, s.after)
        for node, model in models.items()
        if isinstance(model, SteppedClock)
        for s in model.steps
    ]
    store.add_tuples("clock_step", ("node", "event", "last_event", "logged", "before_s", "after_s"), jumps)
