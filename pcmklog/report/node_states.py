"""What each node, and the cluster as a whole, was from when to when: members seen, quorum, DC; from the key `state`."""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Callable, Iterable, Iterator, Mapping
from itertools import pairwise
from typing import NamedTuple, TypeVar

from pcmklog.report import facts, wording
from pcmklog.report.facts import Report
from pcmklog.state.nodes.conditions import MESSAGING_ASPECTS, ViewInterval, track_node_views

ASPECTS = (*MESSAGING_ASPECTS, "members", "quorum", "dc")
JOIN_MS = 30_000  # within which a Corosync that starts alone meets its peers
T = TypeVar("T")
DOWN = frozenset({"exited", "killed", "stopped", "none"})


class MembershipView(NamedTuple):
    """A node's view of the cluster at one time: its status, the members and the DC.

    `look` is quorate, inquorate, member (quorum not logged), down or unknown.
    """

    look: str
    members: tuple[str, ...]
    dc: str | None


class StateInterval(NamedTuple):
    """An interval in which a node or the cluster had one state, in milliseconds since 1970.

    `text` is a short label, and `told` has the details.
    """

    since: int
    until: int
    look: str
    text: str
    told: tuple[str, ...]
    dc: bool


Views = Mapping[str, list[tuple[int, int, MembershipView]]]


def collect_membership_views(report: Report) -> Views:
    """Return each node's views of the cluster in chronological order."""
    rows = (row for row in facts.get_rows(report, "state") if row.get("aspect") in ASPECTS)
    states = (
        (str(row.get("node")), str(row["aspect"]), str(row.get("value")), since, until)
        for row in rows
        if (since := wording.parse_epoch_ms(row.get("since"))) is not None
        and (until := wording.parse_epoch_ms(row.get("until"))) is not None
    )
    return {node: _choose_looks(own) for node, own in track_node_views(states).items()}


def list_node_intervals(seen: Views) -> dict[str, list[StateInterval]]:
    """Return the state intervals of each node."""
    total = _total(seen)
    return {node: [_spell(node, *turn, total) for turn in turns] for node, turns in seen.items()}


def list_cluster_intervals(seen: Views) -> list[StateInterval]:
    """Return the state intervals of the whole cluster, combined from the views of all nodes."""
    total = _total(seen)
    ends = sorted({end for turns in seen.values() for since, until, _ in turns for end in (since, until)})
    at = {node: _lookup(turns) for node, turns in seen.items()}
    joins = {node: _lookup(_list_joins(turns)) for node, turns in seen.items()}
    spells: list[StateInterval] = []
    for since, until in pairwise(ends):
        told = {node: view for node, find in at.items() if (view := find(since)) and view.members}
        if not told:
            continue
        spell = _together(since, until, told, total)
        if spell.look == "split":
            settled = {node: view for node, view in told.items() if not joins[node](since)}
            largest = max(told.items(), key=lambda pair: len(pair[1].members))
            spell = _together(since, until, settled or dict([largest]), total)
        if spells and spells[-1].until == since and spells[-1][2:] == spell[2:]:
            spell = spells.pop()._replace(until=until)
        spells.append(spell)
    return spells


def _list_joins(turns: Iterable[tuple[int, int, MembershipView]]) -> Iterator[tuple[int, int, bool]]:
    """Yield the times after a start in which a node was still meeting its peers; it was in no partition then."""
    started: int | None = None
    size = 0
    for since, _, view in turns:
        if not size:
            started = since
        elif len(view.members) < size:
            started = None
        elif len(view.members) > size and started is not None and since - started <= JOIN_MS:
            yield started, since, True
            started = since
        size = len(view.members)


def _choose_looks(intervals: Iterable[ViewInterval[int]]) -> list[tuple[int, int, MembershipView]]:
    """Return the views as they are drawn: a node that is up is a member only if it logged its members."""
    turns: list[tuple[int, int, MembershipView]] = []
    for since, until, (condition, members, dc) in intervals:
        view = MembershipView(condition if condition != "up" else "member" if members else "unknown", members, dc)
        if since < until:
            turns.append((turns.pop()[0] if turns and turns[-1][2] == view else since, until, view))
    return turns


def _lookup(turns: Iterable[tuple[int, int, T]]) -> Callable[[int], T | None]:
    """Find what was so at a moment in stretches that do not overlap."""
    rows = [turn for turn in turns if turn[0] < turn[1]]

    def find(at: int) -> T | None:
        place = bisect_right(rows, at, key=lambda turn: turn[0]) - 1
        return rows[place][2] if place >= 0 and at < rows[place][1] else None

    return find


def _total(seen: Views) -> int:
    """The nodes of the cluster, as far as anybody saw them."""
    return max([len(seen), *(len(view.members) for turns in seen.values() for *_, view in turns)], default=0)


def _spell(node: str, since: int, until: int, view: MembershipView, total: int) -> StateInterval:
    words = {"quorate": "quorate", "inquorate": "no quorum", "down": "down", "unknown": "not known"}.get(view.look)
    size = f"{len(view.members)} of {total}" if view.members else ""
    dc = view.dc == node
    text = ", ".join(part for part in (size, words, "DC" if dc else "") if part)
    told = [f"{node}: {text or 'not known'}"]
    told += [f"members: {facts.join_names(view.members)}"] if view.members else []
    told += [f"DC: {view.dc}"] if view.dc and view.look != "down" else []
    return StateInterval(since, until, view.look, text, tuple(told), dc)


def _together(since: int, until: int, told: Mapping[str, MembershipView], total: int) -> StateInterval:
    """Put what several nodes saw into one word: whole, degraded, split, inquorate or member."""
    parts: list[set[str]] = []
    for node, view in told.items():
        mine = {node, *view.members}
        others = [part for part in parts if not part & mine]
        parts = [*others, mine.union(*(part for part in parts if part & mine))]
    parts.sort(key=lambda part: (-len(part), sorted(part)))
    quorum = {view.look for view in told.values()}
    dcs = sorted({view.dc for view in told.values() if view.dc})
    size = len(parts[0])
    if len(parts) > 1:
        look, words = "split", f"apart: {' + '.join(str(len(part)) for part in parts)} of {total}"
        words += "" if "quorate" in quorum else ", no quorum"
    elif "quorate" in quorum:
        look = "whole" if size >= total else "degraded"
        words = f"{size} of {total}, quorate"
    else:
        look = "inquorate" if "inquorate" in quorum else "member"
        words = f"{size} of {total}" + (", no quorum" if look == "inquorate" else "")
    text = f"{words}, DC {' and '.join(dcs)}" if dcs else words
    sides = [f"together: {facts.join_names(sorted(part))}" for part in parts]
    return StateInterval(since, until, look, text, (f"cluster: {text}", *sides), dc=False)
