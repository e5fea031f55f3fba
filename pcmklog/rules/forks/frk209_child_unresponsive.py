"""A cluster daemon was running but did not respond.

## What it finds
`is unresponsive to ipc after <n> tries` of pacemakerd (2.1.3 and later), which checks its daemons over IPC. The first
try may fail in the first second of a daemon; it is reported from the second try on. After the fifth pacemakerd kills
the daemon. One that was still starting, and was not killed, is only information.

## Why it matters
Until it responds or is restarted, the node may have no monitors, configuration or vote in elections. pacemakerd kills
it after the fifth try, and the daemons that depend on it exit too.

## What to do
1. [changes] [premise: daemons-remain] Check the state of the daemons on <node>
   (T: stopped, continue it with `kill -CONT`; D: waits for a disk):
   @list-daemons
2. [asks] Look for a hanging disk (SYS954) or high load (SYS956):
   @read-kernel-log
   @show-load
3. [reads] If the controller hangs at startup, check the quorum provider (QRM505) and the executor (FRK205).
4. If it happens again, save a core dump while the daemon hangs:
   @dump-process
"""

from bisect import bisect, bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Iterator
from itertools import dropwhile

from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import group_rows
from pcmklog.model import Event, Finding
from pcmklog.parsers import daemons
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_COURSE_LINES
from pcmklog.rules.forks._ending import Ending
from pcmklog.rules.forks._endings import list_endings, split_series
from pcmklog.rules.forks._loops import find_loops
from pcmklog.state.divergence.exits import parse_leading_number
from pcmklog.store import Store, once
from pcmklog.words import clock, times

EPISODE = 120.0
STARTUP = 30.0  # seconds in which a daemon may wait for Corosync and for the other daemons
KILLED = "child.killed_unresponsive"


@rule("FRK209", "child-unresponsive", "error", reads=("child.unresponsive", KILLED, "pacemakerd.ready", "child.forked"))
def child_unresponsive(store: Store) -> Iterator[Finding]:
    """Report daemons that did not respond to pacemakerd, in one finding for each daemon and episode."""
    kept: dict[tuple[str, str, int], list[tuple[float, Event]]] = defaultdict(list)
    boots = {node: sorted(row.ts for row in own) for node, own in group_rows(store.table("boot"), "node").items()}
    for event in store.events("child.unresponsive", KILLED):
        if event.node is not None and event.ts is not None:
            boot = bisect(boots.get(event.node, ()), event.ts)
            kept[event.node, daemons.get_role(event.fields.get("child", "")), boot].append((event.ts, event))
    for (node, role, _), events in kept.items():
        for group in map(_drop_other_processes, split_series(store, events, EPISODE)):
            kills = [event for event in group if event.kind == KILLED]
            tries = max((parse_leading_number(event.fields.get("tries")) or 1) for event in group)
            if (not kills and tries < 2) or _in_a_loop(store, node, role, group):
                continue
            first, last = group[0], group[-1]
            end = (
                f" and was killed{f' {times(len(kills))}' if len(kills) > 1 else ''}" if kills else f" ({tries} tries)"
            )
            is_starting = not kills and _is_starting(store, node, role, first)
            end = f" while it was starting{end}" if is_starting else end
            yield Finding(
                node,
                f"{first.fields.get('child')} on {node} did not respond to pacemakerd "
                f"from {clock(first.ts)} to {clock(last.ts)}{end}.",
                at=first.ts,
                until=last.ts if last is not first else None,
                evidence=tuple(event.id for event in (*kills, *group))[:MAX_COURSE_LINES]
                + _deaths(store, node, role, group),
                severity=None if kills else "info" if is_starting else "warning",
                daemon=first.fields.get("child", ""),
                variant="replaced" if kills else "",
            )


def _drop_other_processes(group: list[Event]) -> list[Event]:
    """Return an episode without the single tries of the processes before and after those that hung."""
    return _drop_leading_tries(_drop_leading_tries(group)[::-1])[::-1]


def _drop_leading_tries(group: list[Event]) -> list[Event]:
    """Drop the leading single tries that another process missed, as one does while it starts or exits."""
    pid = next((one.fields.get("pid") for one in group if one.fields.get("tries") != "1"), None)
    return [*dropwhile(lambda one: pid is not None and one.fields.get("pid") != pid, group)]


def _is_starting(store: Store, node: str, role: str, first: Event) -> bool:
    """Return whether the daemon had just been started and had not yet said that it accepts connections."""
    at = first.ts or 0.0
    own = [
        event for event in _progress(store).between([node], at - STARTUP, at) if daemons.get_role(event.daemon) == role
    ]
    # On a slow machine the first try comes before the daemon's first line.
    later = (
        event.pid for event in _progress(store).between([node], at, at + STARTUP) if event.kind == "daemon.started"
    )
    return (bool(own) and own[-1].kind == "daemon.started") or first.fields.get("pid", "") in map(str, later)


_progress = once(lambda store: TimeIndex(store.events("daemon.started", "daemon.ready", "controller.operational")))


def _in_a_loop(store: Store, node: str, role: str, group: list[Event]) -> bool:
    """In a loop of respawns, or without the daemons it needs in one, it has nothing to answer with."""
    first, last = group[0].ts or 0.0, group[-1].ts or 0.0
    return any(begin <= first and last <= end for begin, end in _spans(store).get((node, role), ()))


def _deaths(store: Store, node: str, role: str, group: list[Event]) -> tuple[int, ...]:
    first, last = group[0].ts or 0.0, group[-1].ts or 0.0
    hung = _hung(store).get((node, role), [])
    near = hung[bisect_left(hung, first, key=_time) : bisect_right(hung, last + 5, key=_time)]
    return tuple(event for end in near for event in end.events)


@once
def _spans(store: Store) -> dict[tuple[str, str], list[tuple[float, float]]]:
    """When daemons were in loops, by node and role."""
    found: dict[tuple[str, str], list[tuple[float, float]]] = defaultdict(list)
    for loop in find_loops(store):
        found[loop.node, loop.role].append((loop.first, loop.last))
    return found


@once
def _hung(store: Store) -> dict[tuple[str, str], list[Ending]]:
    """The ends of daemons that were killed for their silence, by node and role, in the order of time."""
    return group_rows((end for end in list_endings(store).ends if end.hung), "node", "role")


def _time(end: Ending) -> float:
    return end.ts
