"""Bound the offset of two clocks by lines of which one is the cause of the other (`pairs.toml`).

The effect is never before its cause.  That bounds how far the clocks were apart: from one side by a message, from both
by one that is answered.  An answer within milliseconds is a sync point as good as any; what the bounds leave
of an offset that other sync points prove is decided by `enforce_causal_order`.
"""

import json
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cache
from itertools import product
from math import inf
from typing import Any, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.table_keys import read_records
from pcmklog.common.windows import CLOCK_NOISE_S, MICROSECOND_S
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

MAX_INVERSION_S = 2.0  # an effect that seems to be so long before its cause has another one
ROUNDS = 16  # of causes and effects in turn within one second
TIMESTAMPS = "select id, ts from event where id in (select unnest(?::bigint[])) and ts is not null"
BESIDE = """
select id, source, ts from event
where ts is not null and (source, logged) in (
  select (source, logged) from event where id in (select unnest(?::bigint[]))
)
order by source, line
"""
# A fraction of a second must not move a timestamp of whole seconds into the previous second.
KEEP_SECONDS = """
update event set ts = logged - c.zone_s from clock c
where c.node = event.node and c.node = $1 and not c.given and abs(c.offset_s) < 1
  and digits <= 0 and logged % 1 = 0 and ts < logged - c.zone_s
  and not exists (select 1 from event_shift s join event e on e.id = s.event where e.node = $1 and abs(s.offset_s) >= 1)
"""
MOVE_SHIFTS = "update event_shift set offset_s = offset_s - ? where event in (select id from event where node = ?)"

EventTimes = dict[int, float]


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


# Put causes before their effects on the cluster's clock, where the errors of the clocks allow it.
#
# An offset that other times prove is moved no further than to the nearest one with which no effect is before its cause;
# where there is none, it stays.  A timestamp leaves open when within its second, or its last decimal, the line was
# written: not before the cause of what it tells, nor before the lines that stand above it in its file.


def enforce_causal_order(store: Store, bounds: Sequence[CausalBound], nodes: Sequence[str]) -> None:
    """Shift the clocks of `nodes` but the first, then single lines, as far as the bounds require."""
    if not bounds:
        return
    events = [*{bound.cause for bound in bounds} | {bound.effect for bound in bounds}]
    timestamps = _read_timestamps(store, events)
    kept = select_unambiguous(bounds, timestamps)
    moved = compute_node_shifts(nodes, kept, timestamps)
    for node, by in moved.items():
        store.execute("update event set ts = ts + ? where node = ?", by, node)
        store.execute("update clock set offset_s = round(offset_s - ?, 3) where node = ?", by, node)
        store.execute(MOVE_SHIFTS, by, node)
        store.execute(KEEP_SECONDS, node)
        store.execute("update source set first_ts = first_ts + $1, last_ts = last_ts + $1 where node = $2", by, node)
    if moved:
        timestamps = _read_timestamps(store, events)
    later = compute_line_times(store.rows(BESIDE, [bound.effect for bound in kept]), kept, timestamps)
    if later:
        store.execute(
            "update event set ts = l.ts from (select unnest(?::bigint[]) as id, unnest(?::double[]) as ts) l "
            "where l.id = event.id",
            [*later], [*later.values()],
        )  # fmt: skip


def _read_timestamps(store: Store, events: Sequence[int]) -> EventTimes:
    return {row.id: row.ts for row in store.rows(TIMESTAMPS, events)}


def select_unambiguous(bounds: Sequence[CausalBound], timestamps: Mapping[int, float]) -> list[CausalBound]:
    """Return the bounds whose lines surely belong together: no others could, or those are far away."""
    near = [
        b
        for b in bounds
        if {b.cause, b.effect} <= timestamps.keys() and _measure_inversion(b, timestamps) >= -MAX_INVERSION_S
    ]
    others: dict[tuple[int, bool, str], int] = defaultdict(int)
    for bound in near:
        if not bound.certain and _measure_inversion(bound, timestamps) <= MAX_INVERSION_S:
            others[bound.cause, True, bound.effect_node] += 1
            others[bound.effect, False, bound.cause_node] += 1
    return [
        b for b in near
        if b.certain or others[b.cause, True, b.effect_node] == others[b.effect, False, b.cause_node] == 1
    ]  # fmt: skip


def _measure_inversion(bound: CausalBound, timestamps: Mapping[int, float]) -> float:
    return timestamps[bound.effect] - timestamps[bound.cause]


def compute_node_shifts(
    nodes: Sequence[str], bounds: Sequence[CausalBound], timestamps: Mapping[int, float]
) -> dict[str, float]:
    """Return the least seconds by which the lines of each node must be later; the first node stays.

    The bounds are difference constraints: a node may be later than another by so much at most.  Two nodes whose bounds
    contradict each other stay as they are, and so do all where more of them do.
    """
    most = dict.fromkeys(product(nodes, nodes), inf)
    for bound in bounds:
        pair = bound.cause_node, bound.effect_node
        most[pair] = min(
            most.get(pair, inf), _measure_inversion(bound, timestamps) + (bound.late if bound.late >= 1 else 0.0)
        )
    if all(spare >= 0 for spare in most.values()):
        return {}
    for a, b in product(nodes, nodes):
        if a < b and most[a, b] + most[b, a] < 0:
            most[a, b] = most[b, a] = inf
    for via, a, b in product(nodes, nodes, nodes):
        most[a, b] = min(most[a, b], most[a, via] + most[via, b])
    if any(most[node, node] < 0 for node in nodes):
        return {}
    by: dict[str, float] = {}
    for node in nodes:
        least = max((by[other] - most[other, node] for other in by), default=0.0)
        highest = min((by[other] + most[node, other] for other in by), default=0.0)
        by[node] = min(max(0.0, least), highest)
    return {node: seconds for node, seconds in by.items() if seconds}


def compute_line_times(
    rows: Sequence[Row], bounds: Sequence[CausalBound], timestamps: Mapping[int, float]
) -> EventTimes:
    """Return new times for effects and the lines below them that have the same timestamp."""
    now = {**timestamps, **{row.id: row.ts for row in rows}}
    begin = {row.id: row.ts for row in rows}
    below: dict[tuple[int, float], list[int]] = defaultdict(list)
    for row in rows:
        below[row.source, row.ts].append(row.id)
    file = {event: ids for ids in below.values() for event in ids}
    place = {event: n for ids in below.values() for n, event in enumerate(ids)}
    edges = sorted((b for b in bounds if b.effect in file), key=lambda b: (timestamps[b.cause], b.cause, b.effect))
    for _ in range(ROUNDS):
        changed = False
        for edge in edges:
            at, cause = now[edge.effect], now[edge.cause]
            late = cause + MICROSECOND_S
            if (at, edge.effect) > (cause, edge.cause) or late >= begin[edge.effect] + edge.late:
                continue
            changed = True
            for event in file[edge.effect][place[edge.effect] :]:
                now[event] = max(now[event], late)
        if not changed:
            break
    return {event: now[event] for event in begin if now[event] != begin[event]}
