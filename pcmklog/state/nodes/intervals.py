"""From moments of change to what was so from when to when: the table `state`, and who left the membership when."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby
from operator import attrgetter
from typing import Any

from pcmklog.database.near import within
from pcmklog.database.rows import coalesce, grouped, record, row_type
from pcmklog.store import Row, Store

VOID = ("none", "unknown")
BY_PEERS = ("fencing", "shutdown")  # last to the end of all logs, all else to the end of the node's own
QUORATE = 2.0  # seconds after a loss at which the observer knows whether it has quorum
MOMENT = 10.0  # seconds in which the members see one loss
CHANGES = """
select * from state_change where node is not null and ts is not null and (aspect = 'fencing') = ?
order by node, aspect, ts, n desc, rowid
"""
Spell = row_type(("node", "aspect", "value", "since", "until", "proof"))


def lay_out(store: Store, *, fencing: bool) -> None:
    """Fills `state` from `state_change`: fencing, or all other aspects."""
    ends = {node.name: node.last_ts for node in store.table("node") if node.last_ts is not None}
    last = max(ends.values(), default=None)
    found: list[Row] = []
    for (node, aspect), changes in groupby(store.rows(CHANGES, fencing), attrgetter("node", "aspect")):
        # Of one moment the last word counts.  Repeats are one interval.
        moments = (next(same) for _, same in groupby(changes, attrgetter("ts")))
        turns = [next(same) for _, same in groupby(moments, attrgetter("value"))]
        end = max(turns[-1].ts, coalesce(None if aspect in BY_PEERS else ends.get(node), last, turns[-1].ts))
        for turn, until in zip(turns, [*(turn.ts for turn in turns[1:]), end], strict=True):
            found.append(Spell(node, aspect, turn.value, turn.ts, until, turn.event))
        if last is not None and end < last and turns[-1].value != "unknown":
            found.append(Spell(node, aspect, "unknown", end, last, None))
    store.add("state", found)


def spells(store: Store, aspect: str) -> defaultdict[str, list[Row]]:
    """The rows of `state` by node, in the order of time."""
    return grouped((row for row in store.table("state") if row.aspect == aspect), "node")


def during(own: Sequence[Row], since: float, until: float) -> list[Row]:
    """Those spells of one node and aspect that have a value, and reach into the time between two moments."""
    inside = own[bisect_right(own, since, key=attrgetter("until")) : bisect_left(own, until, key=attrgetter("since"))]
    return [spell for spell in inside if spell.value not in VOID]


def note_departures(store: Store) -> None:
    """Fills `departure`: every member that an observer had and then had not."""
    rows: list[dict[str, Any]] = []
    quorum = spells(store, "quorum")
    for observer, views in spells(store, "members").items():
        gone: dict[str, dict[str, Any]] = {}
        for view, before, now in _turns(views):
            for peer in now & gone.keys():
                gone.pop(peer).update(back=view.since, back_event=view.proof)
            for peer in sorted(before - now - {observer}):
                gone[peer] = {
                    "node": peer, "observer": observer, "ts": view.since, "event": view.proof, "back": None,
                    "back_event": None, "quorate": _value(quorum[observer], view.since + QUORATE) == "yes",
                }  # fmt: skip
                rows.append(gone[peer])
    for row, is_heeded in zip(rows, judge_losses(store, [(row["observer"], row["ts"]) for row in rows]), strict=True):
        row["heeded"] = is_heeded
    store.add("departure", [record(**row) for row in rows])


def _value(own: Sequence[Row], ts: float) -> str | None:
    at = bisect_right(own, ts, key=attrgetter("until"))
    return own[at].value if at < len(own) and own[at].since <= ts else None


def judge_losses(store: Store, losses: Sequence[tuple[str, float]]) -> list[bool]:
    """Return whether each loss, given by its observer and time, counts.

    A side without quorum misses the others too: where one with quorum saw a loss, only such count in that moment.
    """
    quorum = spells(store, "quorum")
    quorate = [_value(quorum[observer], ts + QUORATE) == "yes" for observer, ts in losses]
    sure = sorted(ts for (_, ts), has_quorum in zip(losses, quorate, strict=True) if has_quorum)
    return [has or not within(sure, ts - MOMENT, ts + MOMENT) for (_, ts), has in zip(losses, quorate, strict=True)]


def _turns(views: Iterable[Row]) -> Iterator[tuple[Row, set[str], set[str]]]:
    """Each view with the members before and now; what came before a hole or an end is no view to compare with."""
    before: set[str] = set()
    for view in views:
        now = set() if view.value in VOID else set(view.value.split(", "))
        if now:
            yield view, before, now
        before = now
