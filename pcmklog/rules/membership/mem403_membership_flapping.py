"""The membership changed repeatedly within a short time.

## What it finds
Eight or more new memberships on one node within two minutes; four if the log is an excerpt of a few lines. The startup
or shutdown of a cluster causes one or two for each node and is not counted.

## Why it matters
Services are recovered late or not at all: while the membership changes, nodes cannot join, elections do not end, and
fencing is decided on outdated information.

## What to do
1. [asks] Find out what disrupts the membership each time. Look for token timeouts (MEM401), a link that flaps
   (MEM404), a node that is paused (MEM405):
   @show-links
2. [reads] Compare the totem settings on all nodes. `token`, `consensus` and encryption must be equal:
   @show-totem-settings
3. [asks] Check that each cluster in the same network has its own multicast address, port and `cluster_name`. To change
   them, see `pcmklog explain restart-all-nodes`. The keys of fence_scsi depend on the name.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Iterator

from pcmklog.database.rows import coalesce
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.store import Store
from pcmklog.words import clock, duration, listing

MANY = 8  # memberships
CHOSEN = 4  # the same in a few lines that somebody chose
WITHIN = 120.0  # seconds
STEP = 4  # between the numbers of two memberships
# a ring that forms because a node comes or goes in order is no flapping
AFTER, BEFORE = 6.0, 2.0  # seconds


@rule("MEM403", "membership-flapping", "warning", reads=("totem.membership_formed",))
def membership_flapping(store: Store) -> Iterator[Finding]:
    """Report each node's longest burst of membership changes; simultaneous bursts are one finding."""
    runs: list[list[Event]] = []
    per_node: dict[str, list[Event]] = {}
    lives = [life for life in store.table("life") if life.role == "messaging"]
    stops = (coalesce(life.stopping, life.ended) for life in lives if life.how == "stopped" and life.ended is not None)
    changes = sorted([*(life.began for life in lives if life.began is not None), *stops])
    for event in store.events("totem.membership_formed"):
        if event.node is not None and event.ts is not None and not _explained(changes, event.ts):
            per_node.setdefault(event.node, []).append(event)
    for events in per_node.values():
        found = [*_runs(events, CHOSEN if is_excerpt(store) else MANY)]
        runs.extend(found or ([events] if is_excerpt(store) and _left_out(events) else []))
    runs.sort(key=lambda run: (run[0].ts or 0.0, run[0].id))
    together: list[list[list[Event]]] = []
    for run in runs:
        if together and (run[0].ts or 0.0) <= max(other[-1].ts or 0.0 for other in together[-1]) + WITHIN:
            together[-1].append(run)
        else:
            together.append([run])
    for group in together:
        yield _finding(group)


def _explained(changes: list[float], ts: float) -> bool:
    """Whether a Corosync began or was being stopped at that moment."""
    return bisect_left(changes, ts - AFTER) < bisect_right(changes, ts + BEFORE)


def _number(event: Event) -> int:
    """The sequence number of a membership, which grows by four from one to the next."""
    whole, mark, number = event.fields.get("ring", "").rpartition(":")
    if not mark:
        whole, mark, number = event.fields.get("ring", "").rpartition(".")
    try:
        return int(number, 10 if mark == ":" else 16) if whole else 0
    except ValueError:
        return 0


def _counted(run: list[Event]) -> int:
    """How many memberships there were, with those that the lines leave out."""
    numbers = [_number(event) for event in run]
    return max(len(run), (max(numbers) - min(numbers)) // STEP + 1 if all(numbers) else 0)


def _left_out(run: list[Event]) -> bool:
    """Whether somebody cut lines out of a dense run: the numbers tell of the others."""
    count = _counted(run)
    return count >= MANY and (run[-1].ts or 0.0) - (run[0].ts or 0.0) <= count * WITHIN / MANY


def _runs(events: list[Event], many: int) -> Iterator[list[Event]]:
    run: list[Event] = []
    for n, event in enumerate(events):
        dense = n + 1 >= many and (event.ts or 0.0) - (events[n + 1 - many].ts or 0.0) <= WITHIN
        if dense and not run:
            run = events[n + 1 - many : n + 1]
        elif dense:
            run.append(event)
        elif run:
            yield run
            run = []
    if run:
        yield run


def _finding(group: list[list[Event]]) -> Finding:
    events = sorted((event for run in group for event in run), key=lambda event: (event.ts or 0.0, event.id))
    first, last = events[0].ts or 0.0, events[-1].ts or 0.0
    nodes = sorted({event.node for event in events if event.node is not None})
    most = max(map(_counted, group))
    return Finding(
        None,
        f"The membership changed {most} times within {duration(last - first)} on {listing(nodes)}, starting at "
        f"{clock(first)}.",
        at=first,
        until=last,
        evidence=tuple(event.id for event in events[:40]),
        nodes=tuple(nodes),
    )
