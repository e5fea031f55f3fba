"""A cluster daemon did not stop in time and was killed.

## What it finds
`Child <name> not terminating in a timely manner, forcing` of pacemakerd (three minutes after its SIGTERM), `taking
too long to terminate, sending SIGKILL` of the plugin, and a daemon that systemd kills because the stop timeout of its
unit expired. The SIGSEGV that follows `forcing` is sent on purpose to get a core dump: it is no crash.

## Why it matters
Resources may still be running if the executor was killed, and the last changes of the configuration may be lost if it
was the CIB manager.

## What to do
1. [asks] Check that no daemon is left on <node> before the next startup:
   @list-daemons
2. [reads: cluster] Read the last lines of the daemon: usually it waited for a disk or NFS below /var, or for another
   node, or it was itself stopped (state T).
3. [asks] Look for its core dump:
   @list-core-dumps
4. [reads] If somebody else killed it, wait next time: pacemakerd kills its daemons itself after three minutes each, but
   never the controller, which first has to stop the resources.
"""

from collections import defaultdict
from collections.abc import Iterator

from pcmklog.model import Event, Finding
from pcmklog.parsers import daemons
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.rules.forks._ending import Ending, find_daemon_by_process
from pcmklog.rules.forks._endings import list_endings, split_series
from pcmklog.store import Store
from pcmklog.words import clock, listing

EPISODE = 600.0
AFTER = 30.0  # seconds in which the killed child is gone
SIGKILL = 9


@rule(
    "FRK208",
    "child-killed-in-shutdown",
    "error",
    reads=("child.stopping", "child.forced", "unit.killing", "pacemakerd.stopping"),
)
def child_killed_in_shutdown(store: Store) -> Iterator[Finding]:
    """Report daemons that were killed because they did not stop in time, in one finding for each shutdown."""
    kept: dict[str, list[tuple[float, Event]]] = defaultdict(list)
    for event in store.events("child.forced", "unit.killing", "child.stopping"):
        if event.node is not None and event.ts is not None and _name(event):
            kept[event.node].append((event.ts, event))
    for node, events in kept.items():
        for group in split_series(store, events, EPISODE):
            forced = [event for event in group if event.kind != "child.stopping"]
            if not forced:
                continue
            first, last = forced[0], forced[-1]
            names = {_name(event) for event in forced}
            near = [
                e
                for e in group
                if e.kind == "child.stopping" and _name(e) in names and (e.ts or 0.0) <= (last.ts or 0.0) + AFTER
            ]
            yield Finding(
                node,
                f"{listing(_name(event) for event in forced)} on {node} did not stop in time "
                f"and was killed at {clock(first.ts)}.",
                at=first.ts,
                until=last.ts if last.ts != first.ts else None,
                daemon=_name(forced[0]),
                evidence=(
                    *(event.id for event in forced[:MAX_REPEATS]),
                    *(event.id for event in sorted(near, key=lambda e: -e.id)[:MAX_REPEATS]),
                    *_deaths(store, node, names, first.ts or 0.0),
                ),
            )
    yield from _by_others(store)


def _by_others(store: Store) -> Iterator[Finding]:
    """Children that somebody else killed while their parent waited for them to stop."""
    groups: dict[str, list[Ending]] = defaultdict(list)
    forced = {(event.node, event.fields.get("child")) for event in store.events("child.forced", "unit.killing")}
    for end in list_endings(store).ends:
        killed = end.ordered and end.signal == SIGKILL and not end.hung
        if killed and end.role in daemons.PACEMAKER_CHILDREN and (end.node, end.daemon) not in forced:
            groups[end.node].append(end)
    for node, ends in groups.items():
        for group in split_series(store, ((end.ts, end) for end in ends), EPISODE):
            yield Finding(
                node,
                f"{listing(end.name for end in group)} on {node} was killed (SIGKILL) during a shutdown "
                f"at {clock(group[0].ts)}.",
                at=group[0].ts,
                until=group[-1].ts if len(group) > 1 else None,
                evidence=tuple(dict.fromkeys(event for end in group for event in end.events)),
                daemon=group[0].daemon,
                pid=group[0].pid,
                other_pids=tuple(filter(None, (end.pid for end in group[1:]))),
            )


def _name(event: Event) -> str:
    """The daemon that is killed: named by its parent, or a process of a unit that systemd kills with SIGKILL."""
    if event.kind != "unit.killing":
        return event.fields.get("child", "")
    stop = event.fields.get("signame", "SIGKILL").removeprefix("SIG") == "KILL" and "client request" not in event.text
    name = find_daemon_by_process(event.fields.get("program", "")) if stop else ""
    return name if daemons.get_role(name) in daemons.PACEMAKER_CHILDREN else ""


def _deaths(store: Store, node: str, names: set[str], ts: float) -> list[int]:
    return [
        event
        for end in list_endings(store).ends
        if end.node == node and end.daemon in names and ts <= end.ts <= ts + AFTER
        for event in end.events
    ]
