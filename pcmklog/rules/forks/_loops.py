"""Respawn loops: a daemon that ends again and again, or a unit that systemd restarts again and again."""

from bisect import bisect, insort
from collections import defaultdict
from dataclasses import dataclass, field

from pcmklog.model import Event
from pcmklog.parsers import daemons
from pcmklog.rules.forks._ending import Ending
from pcmklog.rules.forks._endings import group_episodes, list_endings
from pcmklog.state.divergence.exits import find_daemon_by_unit
from pcmklog.state.sequences.daemon_run import read_runs
from pcmklog.store import Store, once

GAP = 60.0  # seconds between two ends of one daemon that belong to one loop
OFTEN = 5  # ends of one daemon; four may be an operator's test of each daemon
RESTARTS = 3  # restarts by systemd
RESTART_GAP = 180.0
GOOD_RUN_S = 60.0


@dataclass
class RespawnLoop:
    """A daemon that was respawned `len(ends)` times or restarted by systemd; `limit` has the lines on the limit."""

    node: str
    daemon: str
    role: str
    ends: list[Ending] = field(default_factory=list)
    restarts: list[Event] = field(default_factory=list)
    limit: list[Event] = field(default_factory=list)

    @property
    def first(self) -> float:
        """When it began."""
        return min([e.ts for e in self.ends] + [e.ts or 0.0 for e in (*self.restarts, *self.limit)])

    @property
    def last(self) -> float:
        """When it was last seen."""
        return max([e.ts for e in self.ends] + [e.ts or 0.0 for e in (*self.restarts, *self.limit)])


@once
def find_loops(store: Store) -> list[RespawnLoop]:
    """Return all respawn loops in order of time."""
    return sorted([*_children(store), *_units(store)], key=lambda loop: loop.first)


def list_loop_endings(found: list[RespawnLoop]) -> set[int]:
    """Return the ids of the endings that a loop reports, and so no other rule."""
    return {id(end) for loop in found for end in loop.ends}


def _children(store: Store) -> list[RespawnLoop]:
    kept: dict[tuple[str, str], list[Ending]] = defaultdict(list)
    for end in list_endings(store).ends:
        if not end.ordered and end.role in (*daemons.PACEMAKER_CHILDREN, "mgmtd") and end.status not in (0, 100):
            kept[end.node, end.role].append(end)
    limits: dict[tuple[str, str], list[Event]] = defaultdict(list)
    for event in store.events("child.respawn_limit"):
        if event.node is not None and event.ts is not None:
            limits[event.node, daemons.get_role(event.fields.get("child", ""))].append(event)
    found = []
    for key in sorted(kept.keys() | limits.keys()):
        rest = limits.get(key, [])
        for ends in group_episodes(((end.ts, end) for end in kept.get(key, [])), GAP):
            mine = [event for event in rest if ends[0].ts - 1 <= (event.ts or 0.0) <= ends[-1].ts + GAP]
            rest = [event for event in rest if event not in mine]
            if len(ends) >= OFTEN or mine:
                found.append(RespawnLoop(key[0], ends[-1].daemon, key[1], ends, limit=mine))
        if rest:
            found.append(RespawnLoop(key[0], rest[0].fields.get("child", ""), key[1], limit=rest))
    return found


def _units(store: Store) -> list[RespawnLoop]:
    kept: dict[tuple[str, str, int], list[Event]] = defaultdict(list)
    for event in store.events("unit.restart_scheduled", "unit.start_limit_hit"):
        name = find_daemon_by_unit(event.fields.get("unit", ""))
        if name and event.node is not None and event.ts is not None:
            kept[event.node, name, bisect(_list_good_ends(store)[event.node, name], event.ts)].append(event)
    found = []
    for (node, name, _), events in sorted(kept.items()):
        for group in group_episodes(((event.ts or 0.0, event) for event in events), RESTART_GAP):
            limit = [event for event in group if event.kind == "unit.start_limit_hit"]
            restarts = [event for event in group if event.kind == "unit.restart_scheduled"]
            if len(restarts) >= RESTARTS or (limit and restarts):
                found.append(
                    RespawnLoop(node, name, daemons.get_role(name), _deaths(store, node, name, group), restarts, limit)
                )
    return found


@once
def _list_good_ends(store: Store) -> dict[tuple[str, str], list[float]]:
    """Return when each daemon was stopped in order after it had run for a while; no loop goes on across that."""
    ends: dict[tuple[str, str], list[float]] = defaultdict(list)
    for run in read_runs(store):
        if run.how == "stopped" and run.began and run.ended and run.ended - run.began >= GOOD_RUN_S:
            insort(ends[run.node, run.daemon], run.ended)
    return ends


def _deaths(store: Store, node: str, name: str, group: list[Event]) -> list[Ending]:
    """The ends of the restarted daemon after the first of them, which is a finding of its own."""
    first, last = group[0].ts or 0.0, group[-1].ts or 0.0
    return [
        end
        for end in list_endings(store).ends
        if end.node == node and end.role == daemons.get_role(name) and first <= end.ts <= last + GAP
    ]
