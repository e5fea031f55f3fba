"""Pacemaker or Corosync was started before its previous shutdown was complete.

## What it finds
A pacemakerd or Corosync that was started while the previous one was still shutting down: the old one logs after the
first line of the new one. Also a node that the DC shuts down again just after its startup. A restart that waits for
the shutdown, and a startup after a crash, are not reported.

## Why it matters
The new daemon is refused, or adopts daemons that are about to end. Often the node is down afterwards although it was
to be restarted.

## What to do
1. @goal node-runs when='Once the shutdown is complete'
2. [changes] Correct the script or runbook that started it so early: it has to use the init system, or wait for
   `Shutdown complete`.
3. [reads] If shutdowns are slow, find the resource that takes the time (ORD108).
4. [changes: cluster-packages] Old init scripts of cman returned before Corosync had ended: update cman to 3.0.12 or
   later.
"""

from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.common.windows import LONGEST_SHUTDOWN_S
from pcmklog.database.near import TimeIndex
from pcmklog.model import DatedEvent, Finding
from pcmklog.rule import rule
from pcmklog.state.nodes.run_index import find_pid_reuse
from pcmklog.store import Store, once
from pcmklog.words import clock

STOPS = ("pacemakerd.stopping", "corosync.unloading")
STARTS = (
    "pacemakerd.invoked",
    "pacemakerd.started",
    "pacemakerd.no_messaging",
    "pacemakerd.duplicate",
    "corosync.started",
)
ENDS = ("pacemakerd.stopped", "pacemakerd.exited", "corosync.exited")
# What the stopping process logged last after each start.
LATER = """
with overlap as (
  select unnest(?::bigint[]) as start, unnest(?::varchar[]) as node, unnest(?::varchar[]) as daemon,
    unnest(?::integer[]) as pid, unnest(?::double[]) as low, unnest(?::double[]) as high
)
select o.start, max(e.ts) as ts, arg_max(e.id, (e.ts, e.id)) as id
from overlap o join event e on e.node = o.node and e.daemon = o.daemon and e.pid = o.pid
where e.id > o.start and e.ts between o.low and o.high
group by o.start
"""


STALE_REQUEST_S = 300.0  # after a start, in which a request to stop is an old one


class Overlap(NamedTuple):
    """A stop that was under way, and the start that did not wait for it."""

    stop: DatedEvent
    start: DatedEvent


@rule(
    "ORD111",
    "restart-overlap",
    "warning",
    reads=("pacemakerd.stopping", "corosync.unloading", "controller.stop_unexpected"),
)
def restart_overlap(store: Store) -> Iterator[Finding]:
    """Report daemons that were started while their previous process was still stopping."""
    yield from _told(store)
    found = list(_overlaps(store))
    wanted = [
        (start.id, stop.node, stop.daemon, stop.pid, start.ts, _find_latest_end(store, stop)) for stop, start in found
    ]
    last = {row.start: row for row in store.rows(LATER, *map(list, zip(*wanted, strict=True)))} if wanted else {}
    for stop, start in found:
        later = last.get(start.id)
        if later is None or later.ts - start.ts < 0.5:
            continue
        name = "Corosync" if stop.kind.startswith("corosync") else "Pacemaker"
        yield Finding(
            stop.node,
            f"{name} on {stop.node} was started at {clock(start.ts)}, "
            f"but its previous shutdown lasted from {clock(stop.ts)} to {clock(later.ts)}.",
            at=start.ts,
            until=later.ts,
            evidence=(start.id, stop.id, later.id),
        )


def _find_latest_end(store: Store, stop: DatedEvent) -> float:
    """Return until when a line with the pid of a stopping process can be its own."""
    return min(stop.ts + LONGEST_SHUTDOWN_S, find_pid_reuse(store, stop.node, stop.pid, stop.ts))


def _told(store: Store) -> Iterator[Finding]:
    """A controller that is told to stop though its node has just been started: an older request is still in force."""
    starts = TimeIndex(store.events("pacemakerd.started", "daemon.started", "attrd.erased"))
    stops = TimeIndex(store.events("pacemakerd.stopping"))
    for told in store.dated_events("controller.stop_unexpected"):
        if told.node is None or told.text.startswith("Ignoring"):
            continue
        recent = starts.between([told.node], told.ts - STALE_REQUEST_S, told.ts)
        start = max(recent, key=lambda event: event.id, default=None)
        if start is None or stops.has(told.node, start.ts, told.ts):
            continue
        asked = _requests(store).last(told.node, start.ts)
        why = f". The shutdown attribute written at {clock(asked.ts)} was apparently still set" if asked else ""
        yield Finding(
            told.node,
            f"The DC shut down Pacemaker on {told.node} at {clock(told.ts)}, just after its startup{why}.",
            at=told.ts,
            evidence=(told.id, start.id, *([asked.id] if asked else [])),
            severity="error",
            variant="old-request",
        )


@once
def _requests(store: Store) -> TimeIndex:
    """Return the requests to shut down by the node that is to stop; the value of the attribute is their time."""
    events = (
        event for event in store.dated_events("attrd.set", "attrd.sent") if event.fields.get("name") == "shutdown"
    )
    return TimeIndex(
        event._replace(node=event.fields.get("node") or event.node)
        for event in events
        if event.fields.get("new", "").lstrip("0").isdigit()
    )


def _overlaps(store: Store) -> Iterator[Overlap]:
    """The first start of another process inside each stop."""
    stopping: dict[tuple[str, str], DatedEvent] = {}
    for event in store.dated_events(*STOPS, *STARTS, *ENDS):
        if event.node is None or event.pid is None or event.kind.split(".")[0] != event.daemon:
            continue
        key = (event.node, event.daemon)
        stop = stopping.get(key)
        if event.kind in STOPS:
            stopping.setdefault(key, event)
        elif stop is None or event.ts > _find_latest_end(store, stop):
            stopping.pop(key, None)
        elif event.pid == stop.pid:
            if event.kind in ENDS:
                del stopping[key]
        elif event.kind in STARTS:
            del stopping[key]
            yield Overlap(stop, event)
