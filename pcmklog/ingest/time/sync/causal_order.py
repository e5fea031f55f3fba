"""Put causes before their effects on the cluster's clock, where the errors of the clocks allow it.

An offset that other times prove is moved no further than to the nearest one with which no effect is before its cause;
where there is none, it stays.  A timestamp leaves open when within its second, or its last decimal, the line was
written: not before the cause of what it tells, nor before the lines that stand above it in its file.
"""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from itertools import product
from math import inf

from pcmklog.common.windows import MICROSECOND_S
from pcmklog.ingest.time.sync.causal_bounds import CausalBound
from pcmklog.store import Row, Store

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
