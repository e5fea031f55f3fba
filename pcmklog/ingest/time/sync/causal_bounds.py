"""Bound the offset of two clocks by lines of which one is the cause of the other (`pairs.toml`).

The effect is never before its cause.  That bounds how far the clocks were apart: from one side by a message, from both
by one that is answered.  An answer within milliseconds is a sync point as good as any; what the bounds leave
of an offset that other sync points prove is told by `causal_order.py`.
"""

import json
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cache
from itertools import product
from typing import Any, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.table_keys import read_records
from pcmklog.common.windows import CLOCK_NOISE_S
from pcmklog.ingest.time.sync.sync_points import SyncPoint, SyncPoints
from pcmklog.store import Row, Store

LINES = """
select e.id, e.node, coalesce(a.node, e.fields->>'node') as other, e.logged, e.digits, e.kind, e.fields
from event e left join node_alias a on a.host = e.fields->>'node'
where e.kind in (select unnest(?::varchar[])) and e.node is not null and e.logged is not null and e.digits >= 0
order by e.id
"""
TRANSITION_STARTED = "transition.started"
MAX_PAIRS = 100  # pairs of one key; so many tell nothing
MAX_ROUND_TRIP_S = 1.0  # what is sent to and fro within that time is one sync point
PART_OF = {(True, False): 0.75, (False, True): 0.25, (True, True): 0.5, (False, False): 0.5}
"""Whether the higher and the lower bound is that of a message alone -> where between them the clocks agree."""
MAX_VIOLATION_S = 2.0  # seconds by which an effect is before its cause, so that the clock is to blame
MAX_DRIFT_S = 0.02  # a clock may drift by so much within the sync point


class MessagePair(NamedTuple):
    """A message and the one that it causes on another node: an entry of `pairs.toml`."""

    says: str
    cause: str
    effect: str
    sample: list[str]
    to: str | None = None
    by: str | None = None
    same: Sequence[str] = ()
    works: bool = False
    before: str = ""


class CausalBound(NamedTuple):
    """A cause and its effect, each by its node's clock; `late` is what the effect's timestamp leaves open."""

    cause_node: str
    effect_node: str
    sent: float
    got: float
    late: float
    cause: int
    effect: int
    sharp: bool  # both timestamps have decimals
    certain: bool  # no other lines could belong together
    prompt: bool  # nothing but a message is between them


@cache
def load_message_pairs() -> tuple[MessagePair, ...]:
    """Load the entries of `pairs.toml`."""
    table = packaged.table("pcmklog.ingest.time.sync", "pairs.toml")
    return tuple(read_records(MessagePair, table, "pair", "pairs.toml"))


def find_causal_bounds(store: Store) -> list[CausalBound]:
    """Return every cause with its effect on another node; where several could belong together, all of them."""
    kinds = {
        TRANSITION_STARTED,
        *(pair.cause for pair in load_message_pairs()),
        *(pair.effect for pair in load_message_pairs()),
    }
    by_kind: dict[str, list[tuple[Row, dict[str, Any]]]] = defaultdict(list)
    begun: dict[str, str] = {}
    for row in store.rows(LINES, [*kinds]):
        entry = _normalize_fields(json.loads(row.fields))
        if row.kind == TRANSITION_STARTED:
            begun[row.node] = entry.get("transition", "")
        by_kind[row.kind].append((row, {"transition": begun.get(row.node), **entry}))
    return [
        bound for pair in load_message_pairs() for bound in _pair_lines(pair, by_kind[pair.cause], by_kind[pair.effect])
    ]


def _normalize_fields(entry: dict[str, Any]) -> dict[str, Any]:
    """Return the fields as all releases have them: a transition key taken apart, and the short form of ids."""
    if len(parts := str(entry.get("key", "")).split(":")) > 2:
        entry |= {"action": parts[0], "transition": parts[1]}
    return entry | {"id": str(entry["id"])[:8]} if "id" in entry else entry


def _pair_lines(
    pair: MessagePair, causes: Sequence[tuple[Row, Mapping[str, Any]]], effects: Sequence[tuple[Row, Mapping[str, Any]]]
) -> Iterable[CausalBound]:
    """Lines by what they tell and who speaks to whom; where too many could belong together they are not even paired."""
    sent: dict[tuple[object, ...], dict[tuple[str, str], list[Row]]] = defaultdict(lambda: defaultdict(list))
    got: dict[tuple[object, ...], dict[tuple[str, str], list[Row]]] = defaultdict(lambda: defaultdict(list))
    for row, entry in causes:
        sent[_make_key(pair, entry)][row.node, row.other if pair.to else ""].append(row)
    for row, entry in effects:
        got[_make_key(pair, entry)][row.node, row.other if pair.by else ""].append(row)
    for key in (key for key in got if key in sent and None not in key):
        for ((node, to), first), ((peer, by), then) in product(sent[key].items(), got[key].items()):
            if node == peer or (pair.to and to != peer) or (pair.by and by != node):
                continue
            many = len(first) * len(then)
            for cause, effect in product(first, then) if many <= MAX_PAIRS else ():
                late, sharp = 10.0**-effect.digits, min(cause.digits, effect.digits) > 0
                yield CausalBound(
                    cause.node, effect.node, cause.logged, effect.logged, late, cause.id, effect.id, sharp, many == 1,
                    not pair.works,
                )  # fmt: skip


def _make_key(pair: MessagePair, entry: Mapping[str, Any]) -> tuple[object, ...]:
    return tuple(entry.get(name) for name in pair.same)


def find_round_trips(found: Iterable[CausalBound]) -> SyncPoints:
    """Return the sync points at which two nodes answered each other within milliseconds."""
    sides: dict[tuple[str, str], list[tuple[float, float, bool, CausalBound]]] = defaultdict(list)
    for bound in found:
        if bound.sharp and bound.certain:
            sides[bound.effect_node, bound.cause_node].append((bound.got, bound.got - bound.sent, True, bound))
            sides[bound.cause_node, bound.effect_node].append((bound.sent, bound.sent - bound.got, False, bound))
    result: SyncPoints = {}
    for (node, peer), entry in sides.items():
        points = [
            point for group in _group_by_time(sorted(entry)) if (point := _make_sync_point(node, group)) is not None
        ]
        if points:
            result[node, peer] = points
    return result


def find_violated_bounds(
    found: Iterable[CausalBound], sync_points: SyncPoints, at: Callable[[str, int], float], wrong: Mapping[str, float]
) -> SyncPoints:
    """Return the bounds that the clocks break by more than their errors, as further sync points.

    So a clock that drifts shows where it has no sync points; `at` tells how far ahead it is thought to be at an event.
    """
    result: SyncPoints = defaultdict(list)
    for b in found:
        pair = b.effect_node, b.cause_node
        if not (b.sharp and b.certain and b.prompt and pair in sync_points):
            continue
        most = b.got - b.sent
        over = at(b.effect_node, b.effect) - at(b.cause_node, b.cause) - most
        if max(CLOCK_NOISE_S, *(wrong.get(node, 0.0) for node in pair)) < over <= MAX_VIOLATION_S:
            result[pair].append(SyncPoint(b.got, most, b.effect, b.cause, 0.0, "bound"))
            result[pair[::-1]].append(SyncPoint(b.sent, -most, b.cause, b.effect, 0.0, "bound"))
    return result


def _group_by_time(
    entry: Sequence[tuple[float, float, bool, CausalBound]],
) -> list[list[tuple[float, float, bool, CausalBound]]]:
    groups: list[list[tuple[float, float, bool, CausalBound]]] = []
    for one in entry:
        if groups and one[0] - groups[-1][0][0] <= MAX_ROUND_TRIP_S:
            groups[-1].append(one)
        else:
            groups.append([one])
    return groups


def _make_sync_point(node: str, group: Sequence[tuple[float, float, bool, CausalBound]]) -> SyncPoint | None:
    """Return a sync point between close bounds: nearer to that of a message than to that of work."""
    highest = min((one for one in group if one[2]), key=lambda one: one[1], default=None)
    lowest = max((one for one in group if not one[2]), key=lambda one: one[1], default=None)
    if highest is None or lowest is None or not -MAX_DRIFT_S <= highest[1] - lowest[1] <= CLOCK_NOISE_S:
        return None
    bound, part = highest[3], PART_OF[highest[3].prompt, lowest[3].prompt]
    at, ahead = (highest[0] + lowest[0]) / 2, lowest[1] + part * (highest[1] - lowest[1])
    own, other = (bound.effect, bound.cause) if bound.effect_node == node else (bound.cause, bound.effect)
    return SyncPoint(at, ahead, own, other, 0.0, "trip")
