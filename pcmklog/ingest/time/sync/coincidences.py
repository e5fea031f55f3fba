"""Reject the sync points of nodes that are not in one cluster.

Ring ids count up from the same start in every cluster, and so do the lines that come with them.  An equal id proves an
offset only if something else shows that the two nodes belong together.
"""

from collections import defaultdict
from itertools import pairwise

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import ZONE_STEP_S
from pcmklog.ingest.identity.clusters import LISTED, SHOWN
from pcmklog.ingest.identity.host_keys import get_host_keys
from pcmklog.ingest.time.sync.sync_points import CONFIRMING_POINTS_S, MAX_ANCHOR_DISTANCE_S, SyncPoint, SyncPoints
from pcmklog.store import Store
from pcmklog.words import NOBODY

MAX_UNPROVED_OFFSET_S = 86400.0  # between two nodes of which nothing says whether they belong together
NAMED = """
select distinct e.node, coalesce(a.node, n.name) as name
from event e cross join unnest([e.fields->>'node', e.fields->>'target', e.fields->>'origin']) as n(name)
left join node_alias a on a.host = n.name
where e.node is not null and n.name is not null
"""
NO_NAME = compile_lazily(rf"\d*|\W.*|{NOBODY}|none|null|unknown")  # node ids are the same in all clusters too


def drop_coincidences(store: Store, pairs: SyncPoints) -> SyncPoints:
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
