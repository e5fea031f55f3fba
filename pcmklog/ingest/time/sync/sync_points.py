"""Find sync points: events that two nodes logged at the same time, which prove the offset of their clocks.

ring   a membership: every member logs its ring id within milliseconds
stop   the attribute by which a node is told to all as shutting down, with the seconds since 1970
trip   a message and its answer within milliseconds, which bound the offset from both sides (`causal_bounds.py`)
said   what one node says to all, each of which logs it when it arrives.  Messages of the closed process groups arrive
       everywhere within milliseconds, and daemons log most of them at once.  A single one may be a coincidence of two
       occasions: several have to agree, or one has to fit the sync points that are proved.

What is said makes offsets finer where Corosync's own timestamps have whole seconds, stands in for memberships where
those have no ring id (CMAN), and shows the course of a clock that drifts between two memberships.
"""

from bisect import bisect_left, bisect_right
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Sequence
from itertools import pairwise
from math import sqrt
from statistics import median
from typing import NamedTuple

from pcmklog.common.spans import split_runs
from pcmklog.common.windows import CLOCK_NOISE_S, ROUNDING_S
from pcmklog.database.rows import group_rows
from pcmklog.store import Query, Row, Store

PROVING_EVENTS = """
select node, kind = 'attrd.set' as stop,
  case when kind = 'attrd.set' then 'shutdown ' || (fields->>'node') || ' ' || (fields->>'new')
       else fields->>'ring' end || coalesce(' of ' || cluster, '') as occasion,
  min(logged) as logged, min(digits) as digits, min(id) as event
from event left join node_cluster using (node)
where logged is not null and node is not null and digits >= 0
  and ((kind in ('totem.membership_formed', 'plugin.membership_stable') and fields->>'ring' is not null
        and coalesce(fields->>'count', '2') <> '1' and id not in (select event from lonely_ring))
       or (kind = 'attrd.set' and fields->>'name' = 'shutdown' and length(fields->>'new') > 8))
group by 1, 2, 3 having count(*) = 1
-- Two clusters may count their rings alike.
qualify stop or count(*) over (partition by occasion) <= (
  select if(count(distinct node) > 3, max(try_cast(fields->>'count' as integer)), 1000) from event
  where kind = 'quorum.members'
)
order by occasion, node
"""
# A daemon that was started again joins its process group, which all members log with its pid.
REJOINS = Query(
    requires="child.respawned",
    sql="""
with joined as (
  select *, concat_ws(' ', fields->>'group', fields->>'nodeid', fields->>'pid', cluster) as occasion
  from event left join node_cluster using (node) where kind = 'cpg.joined' and logged is not null and digits > 0
)
select node, false as stop, occasion, min(logged) as logged, min(digits) as digits, min(id) as event from joined
where occasion in (
  select occasion from joined j join event r on r.kind = 'child.respawned' and r.node = j.node
    and floor(r.logged) in (floor(j.logged), floor(j.logged) - 1) and j.pid::varchar = (j.fields->>'pid')
)
group by all having count(*) = 1
order by occasion, node
""",
)
# Measured on labelled bundles: nine of ten are within 30 ms on all nodes.
SHARED_MESSAGES = """
select role || ' ' || kind || ' ' || text || coalesce(' of ' || cluster, '') as occasion, node, logged, digits,
  id as event
from event left join node_cluster using (node)
where kind in (
    'quorum.members', 'quorum.sync_members', 'quorum.sync_left', 'node.removed', 'totem.left_without_leave',
    'corosync.stopped_by_admin', 'attrd.writer_lost', 'fencing.succeeded', 'cib.peer_stopping', 'cpg.left',
    'election.lost', 'election.passed', 'cpg.downlist_chosen'
  ) and logged is not null and node is not null and digits >= 0
qualify count(*) over (partition by occasion, node) <= 12
order by occasion, node, logged, event
"""
LEAP_S = 30.0  # a joining daemon logs too late for a fine offset, but shows a clock that leapt by so much
MANY_NODES = 8  # nodes; fewer are compared each with each
HUB_NODES = 4  # of more, that the others are compared with
MAX_DRIFT_RATE = 0.05  # seconds gained in one; no clock drifts more
HALF_SECOND_S = 0.5  # what a timestamp of whole seconds leaves open, either way
MIN_AGREEING = 3  # sync points that have to agree
MIN_AGREEING_BESIDE_RINGS = 1
MIN_AGREEING_SHARE = 0.6  # of all that two nodes have in common
MAX_ANCHOR_DISTANCE_S = 1.5  # between a sync point and the offset that timestamps of whole seconds show
PROVED_ERROR_S, MESSAGE_ERROR_S = (
    0.005,
    0.02,
)  # how far sync points are off: rings and answers, and what was said alone (measured)
CORRELATED_POINTS_S = 1.0  # sync points of two nodes so close together are off for the same reason, and count once
CONFIRMING_POINTS_S = 5.0  # two sync points that are this close together confirm each other


class SyncPoint(NamedTuple):
    """An event of two nodes: when the first logged it, how far its clock was ahead, and the error in seconds."""

    logged: float
    ahead: float
    event: int
    peer_event: int
    error: float
    proof: str


SyncPoints = dict[tuple[str, str], list[SyncPoint]]


def find_sync_points(store: Store, trips: SyncPoints) -> SyncPoints:
    """Return the sync points of each pair of nodes, in the order of the first node's timestamps."""
    proved, messages = _pair_nodes(store.rows(PROVING_EVENTS)), _read_shared_messages(store)
    rejoins = _pair_nodes(store.rows(REJOINS))
    found: SyncPoints = {}
    for pair in sorted(proved.keys() | messages.keys() | trips.keys()):
        points = [*proved.get(pair, ()), *trips.get(pair, ())]
        heard = messages.get(pair, [])
        if not points:
            whole = _select_agreeing(heard, ROUNDING_S)
            points = _select_agreeing([point for point in heard if not point.error], CLOCK_NOISE_S) or whole
        elif heard:
            points = [*points, *_select_confirmed([p for p in heard if not p.error], points)]
        if points:
            leaps = [one for one in rejoins.get(pair, ()) if all(abs(one.ahead - p.ahead) > LEAP_S for p in points)]
            found[pair] = sorted((*points, *leaps))
    return found


def select_for_offset(points: list[SyncPoint]) -> list[SyncPoint]:
    """Return the points that best prove a constant offset: precise rings, or else messages beside them."""
    if sharp := select_precise(points):
        return sharp
    rings = [point for point in points if point.proof == "ring"]
    heard = [point for point in points if not point.error]
    return (
        _select_agreeing(heard, CLOCK_NOISE_S, MIN_AGREEING_BESIDE_RINGS if rings else MIN_AGREEING) or rings or points
    )


def select_precise(points: list[SyncPoint]) -> list[SyncPoint]:
    """Return the points that each prove the offset alone, to some milliseconds."""
    return [point for point in points if point.proof in ("ring", "trip") and not point.error]


def select_for_drift(points: list[SyncPoint]) -> list[SyncPoint]:
    """Return the points that show how an offset changes: the precise ones, unless the others cover more."""
    sharp = [point for point in points if not point.error]
    if count_distinct_times(sharp) < 2:
        return points
    timestamps = [point.logged for point in sharp]
    rough = [point for point in points if point.error]
    return sharp if all(_fits(point, sharp, timestamps, point.error + CLOCK_NOISE_S) for point in rough) else points


def group_by_time(points: Iterable[SyncPoint]) -> list[list[SyncPoint]]:
    """Group points that follow each other within seconds."""
    return split_runs(sorted(points), lambda last, point: point.logged - last.logged <= CONFIRMING_POINTS_S)


def group_simultaneous(points: Iterable[SyncPoint]) -> list[list[SyncPoint]]:
    """Group points that are so close in time that they are off for the same reason."""
    found: list[list[SyncPoint]] = []
    for point in sorted(points):
        if found and point.logged - found[-1][0].logged <= CORRELATED_POINTS_S:
            found[-1].append(point)
        else:
            found.append([point])
    return found


def estimate_error_s(group: list[SyncPoint]) -> float:
    """Return the standard deviation of points of one time, in seconds."""
    cut = max(point.error for point in group)
    return (
        sqrt(cut / 6) if cut else PROVED_ERROR_S if select_precise(group) else MESSAGE_ERROR_S
    )  # each cut of a second counts 1/12


def count_distinct_times(points: Iterable[SyncPoint]) -> int:
    """Return at how many different times there are points."""
    timestamps = sorted(point.logged for point in points)
    return (len(timestamps) > 0) + sum(b - a > CONFIRMING_POINTS_S for a, b in pairwise(timestamps))


def compute_typical_offset(points: list[SyncPoint]) -> float:
    """Return by how many seconds the first node's clock was typically ahead."""
    return median(point.ahead for point in points)


def _read_shared_messages(store: Store) -> SyncPoints:
    rows = store.rows(SHARED_MESSAGES)
    return _pair_nodes(rows, _list_outer_nodes(rows))


def _list_outer_nodes(rows: Sequence[Row]) -> set[str]:
    """Return the nodes that are not compared with each other, for each has sync points with the few that said most.

    Of many nodes each says of each other that it left, time and again: the cube of them would be compared.
    """
    messages = Counter(row.node for row in rows)
    if len(messages) <= MANY_NODES:
        return set()
    middle = {node for node, _ in sorted(messages.items(), key=lambda item: (-item[1], item[0]))[:HUB_NODES]}
    theirs = {row.occasion for row in rows if row.node in middle}
    return {row.node for row in rows if row.occasion in theirs} - middle


def _pair_nodes(rows: Iterable[Row], apart: Collection[str] = ()) -> SyncPoints:
    """Return the sync points of each two nodes, but for those that are both kept `apart`."""
    seen: dict[str, list[Row]] = group_rows(rows, "occasion")
    pairs: SyncPoints = defaultdict(list)
    for occasion in seen.values():
        middle = [row for row in occasion if row.node not in apart]
        for a in occasion:
            for b in middle if a.node in apart else occasion:
                if a.node != b.node:
                    pairs[a.node, b.node].append(_make_point(a, b))
    return pairs


def _make_point(a: Row, b: Row) -> SyncPoint:
    """Pair two lines; one with whole seconds was written half a second after its timestamp, give or take as much."""
    cut_a, cut_b = HALF_SECOND_S * (a.digits == 0), HALF_SECOND_S * (b.digits == 0)
    proof = "said" if "stop" not in a._fields else ("stop" if a.stop else "ring")
    return SyncPoint(a.logged, a.logged + cut_a - b.logged - cut_b, a.event, b.event, cut_a + cut_b, proof)


def _select_agreeing(points: list[SyncPoint], close: float, least: int = MIN_AGREEING) -> list[SyncPoint]:
    """Return the largest group that lies close together, each line once; none if it is too small, or one of several."""
    ordered = sorted(points, key=lambda point: point.ahead)
    values = [point.ahead for point in ordered]
    ends = [bisect_right(values, value + close) for value in values]
    # The largest first: none is longer than its points, and where most lie together one group is enough.
    places = sorted(range(len(ends)), key=lambda n: (n - ends[n], n))
    best, at = list[SyncPoint](), len(ends)
    for n in places:
        if (len(best), -at) >= (ends[n] - n, -n):
            break
        group = _drop_reused_lines(ordered[n : ends[n]])
        if (len(group), -n) > (len(best), -at):
            best, at = group, n
    possible = min(len({point.event for point in points}), len({point.peer_event for point in points}))
    if len(best) < least or len(best) < MIN_AGREEING_SHARE * possible:
        return []
    low, high = best[0].ahead - 2 * close, best[-1].ahead + 2 * close
    for n in places:
        if ends[n] - n <= MIN_AGREEING_SHARE * len(best):
            break
        if not low <= values[n] <= high:
            group = _drop_reused_lines(ordered[n : ends[n]])
            if len(group) > MIN_AGREEING_SHARE * len(best) and (group[-1].ahead < low or group[0].ahead > high):
                return []
    return best


def _drop_reused_lines(points: list[SyncPoint]) -> list[SyncPoint]:
    """Of the pairs of lines as many as have no line in common."""
    taken: set[int] = set()
    found = []
    for point in points:
        if point.event not in taken and point.peer_event not in taken:
            taken.update((point.event, point.peer_event))
            found.append(point)
    return found


def _select_confirmed(messages: list[SyncPoint], proved: list[SyncPoint]) -> list[SyncPoint]:
    """Return what was said at sync points that fit those that are proved, and that another one beside it bears out."""
    anchors = sorted(proved)
    timestamps = [point.logged for point in anchors]
    near = sorted(point for point in messages if _fits(point, anchors, timestamps))
    beside = sorted([*near, *(point for point in anchors if not point.error)])
    found = []
    begins = [point.logged for point in beside]
    for point in near:
        first, last = (
            bisect_left(begins, point.logged - CONFIRMING_POINTS_S),
            bisect_right(begins, point.logged + CONFIRMING_POINTS_S),
        )
        if any(_agree(point, other) for other in beside[first:last]):
            found.append(point)
    return _drop_reused_lines(found)


def _fits(
    point: SyncPoint, anchors: list[SyncPoint], timestamps: list[float], most: float = MAX_ANCHOR_DISTANCE_S
) -> bool:
    """Return whether a point is within so many seconds of the nearest anchor, plus the possible drift."""
    at = point.logged
    n = bisect_left(timestamps, at)
    if n == len(timestamps) or (n and at - timestamps[n - 1] <= timestamps[n] - at):
        n -= 1
    by_drift = min(MAX_DRIFT_RATE * abs(timestamps[n] - at), MAX_ANCHOR_DISTANCE_S)
    return abs(point.ahead - anchors[n].ahead) <= most + by_drift


def _agree(point: SyncPoint, other: SyncPoint) -> bool:
    apart = abs(point.logged - other.logged)
    return point.event != other.event and abs(point.ahead - other.ahead) <= CLOCK_NOISE_S + MAX_DRIFT_RATE * apart
