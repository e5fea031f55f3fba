"""Put all nodes on one clock, by events that happen on several of them at the same time.

The ring id of a membership is the best anchor: every member logs it within milliseconds; a message with its answer is
as good (`sync/causal_bounds.py`).  A difference of whole hours is a zone unless lines prove the zones of both, the rest
is an offset.  Equal ids in two clusters prove nothing.  Without a common event the clock of a
node is not known, and taken as right.  A clock whose offset changes from one sync point to the next drifts
(`sync/drift_fit.py`) or was set (`sync/unsteady.py`).  A line of whole seconds is not before what stands above it in
its file (`sql/within.sql`).  At last no effect stands before its cause, as far as that is open
(`enforce_causal_order`).
"""

from collections import defaultdict, deque
from collections.abc import Callable, Iterable, Mapping
from itertools import pairwise
from math import sqrt
from statistics import median
from types import MappingProxyType
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import CLOCK_NOISE_S, MAX_ZONE_DIFFERENCE_S, ZONE_STEP_S
from pcmklog.ingest.files.excerpts import may_be_unordered
from pcmklog.ingest.identity.clusters import LISTED, SHOWN
from pcmklog.ingest.identity.host_keys import get_host_keys
from pcmklog.ingest.identity.routine import forget_skipped_times
from pcmklog.ingest.time.sync import causal_bounds
from pcmklog.ingest.time.sync.causal_bounds import enforce_causal_order
from pcmklog.ingest.time.sync.clock_models import EventOffset, LinearDrift, SteppedClock, compute_event_offsets
from pcmklog.ingest.time.sync.sync_points import (
    CONFIRMING_POINTS_S,
    MAX_ANCHOR_DISTANCE_S,
    SyncPoint,
    SyncPoints,
    compute_typical_offset,
    estimate_error_s,
    find_sync_points,
    group_simultaneous,
    select_for_drift,
    select_for_offset,
)
from pcmklog.ingest.time.sync.unsteady import (
    ClockModel,
    count_unsteady_peers,
    is_only_jitter,
    model_unsteady_clocks,
    save_unsteady_clocks,
)
from pcmklog.store import Store
from pcmklog.words import NOBODY

ZONED = "select node from node_zone where proof in ('epoch', 'given')"
MIN_ZONE_S = 1800.0  # zones reach from UTC-12 to UTC+14
WHOLE_NOISE_S = 2.0  # timestamps of whole seconds: a smaller offset may be the cut of the timestamp

MAX_UNPROVED_OFFSET_S = 86400.0  # between two nodes of which nothing says whether they belong together
NAMED = """
select distinct e.node, coalesce(a.node, n.name) as name
from event e cross join unnest([e.fields->>'node', e.fields->>'target', e.fields->>'origin']) as n(name)
left join node_alias a on a.host = n.name
where e.node is not null and n.name is not null
"""
NO_NAME = compile_lazily(rf"\d*|\W.*|{NOBODY}|none|null|unknown")  # node ids are the same in all clusters too


class ClockOffset(NamedTuple):
    """The offset of a node's clock from the reference, its drift in ppm, and how well they are proved."""

    node: str
    offset_s: float
    zone_s: float
    drift_ppm: float | None
    anchors: int


class _Solution(NamedTuple):
    """The clocks, the models of the unsteady ones with their sync points, and the residuals."""

    clocks: list[ClockOffset]
    reference: str | None
    shapes: dict[str, ClockModel]
    used: SyncPoints
    turned: dict[str, list[EventOffset]]
    constant: dict[str, float]
    beside: Residuals
    wrong: dict[str, float]

    @property
    def at(self) -> Callable[[str, int], float]:
        """How many seconds ahead the clock of a node was at an event."""
        ahead = {shift.event: shift.ahead for shifts in self.turned.values() for shift in shifts}
        return lambda node, event: ahead.get(event, self.constant[node])


def align_clocks(store: Store, given: Mapping[str, float] = MappingProxyType({})) -> None:
    """Fill the tables of `sql/clock.sql`, and correct `event.ts` and the spans of the sources.

    `given` are the seconds by which the clock of a node was ahead, where the user knows better.
    """
    store.script("clock")
    nodes = [row.node for row in store.rows("select distinct node from event where node is not null order by node")]
    bounds = causal_bounds.find_causal_bounds(store) if len(nodes) > 1 else []
    shared = find_sync_points(store, causal_bounds.find_round_trips(bounds)) if len(nodes) > 1 else {}
    sync_points = _drop_coincidences(store, shared)
    caveats = {node: count_unsteady_peers(sync_points, node, nodes) for node in nodes}
    pairs = {pair: select_for_offset(points) for pair, points in sync_points.items()}
    zoned = {row.node for row in store.rows(ZONED)}
    solution = _solve(store, sync_points, caveats, pairs, zoned, given)
    if late := causal_bounds.find_violated_bounds(bounds, sync_points, solution.at, solution.wrong):
        with_bounds = {pair: sorted([*points, *late.get(pair, ())]) for pair, points in sync_points.items()}
        solution = _solve(store, with_bounds, caveats, pairs, zoned, given)
    forget_skipped_times(store)
    clocks, reference, models = solution.clocks, solution.reference, solution.shapes
    if reference is not None:
        save_unsteady_clocks(
            store, reference, models, solution.used, solution.turned, {c.node: c.zone_s for c in clocks}
        )
    residuals = _compute_typical_residuals_ms(solution.beside, pairs)
    store.insert(
        "clock",
        {
            "node": [c.node for c in clocks],
            "reference": [reference] * len(clocks),
            "offset_s": [c.offset_s for c in clocks],
            "zone_s": [c.zone_s for c in clocks],
            "drift_ppm": [c.drift_ppm for c in clocks],
            "anchors": [c.anchors for c in clocks],
            "residual_ms": [residuals.get(c.node) for c in clocks],
            "error_s": [solution.wrong.get(c.node) for c in clocks],
            "given": [c.node in given for c in clocks],
        },
    )
    store.script("aligned")
    if models:
        store.script("shifted")
    # A file may have its newest line first.  That shows only after the jumps of its clock have been corrected.
    store.execute("update source set first_ts = last_ts, last_ts = first_ts where last_ts < first_ts")
    if store.one("select 1 from witness where rank > 1 limit 1"):
        store.script("within")
    fixed = sorted(clocks, key=lambda c: (c.node != reference, c.node not in given, -c.anchors, c.node))
    enforce_causal_order(store, bounds, [c.node for c in fixed])
    if may_be_unordered(store):
        store.script("unordered")


def _solve(
    store: Store,
    sync_points: SyncPoints,
    caveats: dict[str, int],
    pairs: SyncPoints,
    zoned: set[str],
    given: Mapping[str, float],
) -> _Solution:
    """Compute the clocks from their sync points."""
    clocks, reference = _compute_offsets(caveats, pairs, zoned)
    models: dict[str, ClockModel] = {}
    used: SyncPoints = {}
    if reference is not None:
        reference, found, used = model_unsteady_clocks(store, reference, sorted(caveats), sync_points)
        clocks, _ = _compute_offsets(caveats, pairs, zoned, reference)
        models = {node: model for node, model in found.items() if node not in given and not is_only_jitter(used)}
        known = zoned if reference in zoned else set()
        clocks = [_apply_model(c, models[c.node], known) if c.node in models else c for c in clocks]
    clocks = [c._replace(offset_s=given[c.node], zone_s=0.0) if c.node in given else c for c in clocks]
    shifts_by_node = {node: compute_event_offsets(store, node, model) for node, model in models.items()}
    constant = {c.node: c.offset_s + c.zone_s for c in clocks}
    beside = _compute_residuals(sync_points, constant, shifts_by_node)
    errors = _estimate_clock_errors(beside, reference)
    return _Solution(clocks, reference, models, used, shifts_by_node, constant, beside, errors)


def _apply_model(clock: ClockOffset, model: ClockModel, zoned: set[str]) -> ClockOffset:
    """Return the offset that stands for all of a clock that is not steady."""
    if isinstance(model, LinearDrift):
        rate = round(model.rate / (1 - model.rate) * 1e6, 1)  # seconds gained in a million of the reference
        zone = _extract_zone(model.ahead, known=clock.node in zoned)
        offset = round(model.ahead - zone, 3)
        return clock._replace(offset_s=offset, zone_s=zone, drift_ppm=rate if model.proved else None)
    if isinstance(model, SteppedClock):
        return clock._replace(offset_s=round(model.steps[-1].after, 3), zone_s=0.0)
    return clock._replace(offset_s=round(median(ahead for _, ahead in model.knots), 3), zone_s=0.0)


def _extract_zone(ahead: float, *, known: bool) -> float:
    """Return the part of an offset that is a zone, unless the zones are known.

    >>> _extract_zone(7203.0, known=False), _extract_zone(3 * 86400.0, known=False)
    (7200.0, 0.0)
    """
    steps = round(ahead / ZONE_STEP_S) * ZONE_STEP_S
    may_be_zone = not known and abs(ahead) >= MIN_ZONE_S and abs(steps) <= MAX_ZONE_DIFFERENCE_S
    return steps if may_be_zone and abs(ahead - steps) <= ZONE_STEP_S / 6 else 0.0


def _compute_offsets(
    caveats: dict[str, int], pairs: SyncPoints, zoned: set[str], reference: str | None = None
) -> tuple[list[ClockOffset], str | None]:
    nodes = sorted(caveats, key=lambda node: (caveats[node], node))
    if not nodes:
        return [], None
    ahead = _chain_offsets(nodes, pairs)
    reference = reference or _choose_reference(_list_reference_candidates(nodes, caveats, pairs), ahead)
    zero = ahead[reference]
    clocks = []
    for node in sorted(nodes):
        known = {node, reference} <= zoned
        clocks.append(
            _summarize_clock(node, ahead[node] - zero, pairs, is_reference=node == reference, zones_known=known)
        )
    return clocks, reference


def _chain_offsets(nodes: list[str], pairs: SyncPoints) -> dict[str, float]:
    """Return how far each node is ahead of the first node that it is connected with; 0 for a node on its own."""
    ahead: dict[str, float] = {}
    for start in nodes:
        if start in ahead:
            continue
        ahead[start] = 0.0
        queue = deque([start])
        while queue:
            near = queue.popleft()
            for far in nodes:
                if far not in ahead and (far, near) in pairs:
                    ahead[far] = ahead[near] + compute_typical_offset(pairs[far, near])
                    queue.append(far)
    return ahead


def _list_reference_candidates(nodes: list[str], caveats: dict[str, int], pairs: SyncPoints) -> list[str]:
    """Return the steadiest of those that are connected with others; all when none is."""
    peers = {near for near, _ in pairs}
    connected = [node for node in nodes if node in peers] or nodes
    return [node for node in connected if caveats[node] == caveats[connected[0]]]


def _choose_reference(candidates: list[str], ahead: dict[str, float]) -> str:
    """Return the node whose clock most agree with: the median, the first by name among equals."""
    if len(candidates) == 2:  # two clocks have no majority
        return min(candidates)
    middle = median(ahead[node] for node in candidates)
    return min(candidates, key=lambda node: (round(abs(ahead[node] - middle), 3), node))


def _summarize_clock(
    node: str, ahead: float, pairs: SyncPoints, *, is_reference: bool, zones_known: bool
) -> ClockOffset:
    mine = {pair: points for pair, points in pairs.items() if pair[0] == node}
    sharp = any(not point.error for points in mine.values() for point in points)
    zone = _extract_zone(ahead, known=zones_known)
    offset = ahead - zone
    if is_reference or abs(offset) < (CLOCK_NOISE_S if sharp else WHOLE_NOISE_S) or not mine:
        offset = 0.0
    return ClockOffset(node, round(offset, 3), zone, None, sum(map(len, mine.values())))


class Residual(NamedTuple):
    """A sync point, and by how many seconds it is off."""

    point: SyncPoint
    by: float


def _compute_residuals(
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


def _compute_typical_residuals_ms(found: Residuals, pairs: SyncPoints) -> dict[str, float]:
    """Return by how many milliseconds the sync points of each node are typically off."""
    off: dict[str, list[float]] = defaultdict(list)
    for pair, rows in found.items():
        steady = {*pairs[pair]}
        off[pair[0]] += [abs(one.by) for one in rows if one.point in steady]
    return {node: round(median(by) * 1000, 1) for node, by in off.items() if by}


def _estimate_clock_errors(found: Residuals, reference: str | None) -> dict[str, float]:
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


# ----------------------------------------------------------------------
# Reject the sync points of nodes that are not in one cluster.
#
# Ring ids count up from the same start in every cluster, and so do the lines that come with them.  An equal id proves
# an offset only if something else shows that the two nodes belong together.


def _drop_coincidences(store: Store, pairs: SyncPoints) -> SyncPoints:
    """Return the sync points without those of node pairs for which they may be a coincidence."""
    doubtful = [pair for pair, points in pairs.items() if not _is_beyond_chance(points)]
    if not doubtful:
        return pairs
    known, shorten = _collect_known_names(store), get_host_keys(store).shorten
    dropped = set()
    for pair in doubtful:
        first, second = (known[shorten(node)] | {shorten(node)} for node in pair)
        know_others = len(first) > 1 and len(second) > 1
        is_far = min(abs(point.ahead) for point in pairs[pair]) > MAX_UNPROVED_OFFSET_S
        if first.isdisjoint(second) and (know_others or is_far):
            dropped.add(pair)
    return {pair: points for pair, points in pairs.items() if pair not in dropped}


def _is_beyond_chance(points: list[SyncPoint]) -> bool:
    """Return whether the clocks agree at one point but for their zones, or two distant ones give one offset."""
    if any(abs(point.ahead) < MAX_UNPROVED_OFFSET_S and _is_zone(point.ahead) for point in points):
        return True
    return any(
        b.logged - a.logged > CONFIRMING_POINTS_S and abs(b.ahead - a.ahead) <= MAX_ANCHOR_DISTANCE_S
        for a, b in pairwise(points)
    )


def _is_zone(seconds: float) -> bool:
    return abs(seconds - round(seconds / ZONE_STEP_S) * ZONE_STEP_S) <= CONFIRMING_POINTS_S


def _collect_known_names(store: Store) -> dict[str, set[str]]:
    """Return for each node the nodes that its lines name, or that a configuration or status lists with it."""
    known: dict[str, set[str]] = defaultdict(set)
    shorten = get_host_keys(store).shorten
    for row in store.rows(NAMED):
        if not NO_NAME.fullmatch(name := shorten(row.name)):
            known[shorten(row.node)].add(name)
    places: dict[str, set[str]] = defaultdict(set)
    for row in (*store.rows(LISTED), *store.rows(SHOWN)):
        places[row.place].add(shorten(row.member))
    for members in places.values():
        for member in members:
            known[member] |= members
    return known
