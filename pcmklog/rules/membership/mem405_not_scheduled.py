"""Corosync was paused because it got no CPU time.

## What it finds
`Corosync main process was not scheduled for ... ms`, and `Process pause detected` of Corosync 1.x and of unknown
releases. A pause whose length increases from second to second is caused by membership changes (MEM403) and not
reported.

## Why it matters
If the pause is longer than the token timeout, the other nodes drop the node from the cluster and fence it.

## What to do
1. Find out what paused <node> at that time: a snapshot, backup or live migration of the virtual machine, maintenance
   by the cloud provider, memory pressure, a disk that hung:
   @read-kernel-log
   @show-past-cpu
2. Check that Corosync runs with real-time priority (CFG712):
   @show-corosync-priority
3. If such pauses cannot be avoided, raise `totem.token` above them on all nodes (Azure recommends 30000 ms).
"""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.state.virtual_time import fill_in_times, get_real_time
from pcmklog.store import Store
from pcmklog.words import clock, duration, times

EPISODE = 60.0
GROWING = 3  # pauses in a row that are one pause counted up


@rule("MEM405", "not-scheduled", "warning", reads=("totem.not_scheduled", "totem.paused", "totem.membership_formed"))
def not_scheduled(store: Store) -> Iterator[Finding]:
    """Report that Corosync got no CPU time; a node's pauses within a minute are one finding."""
    groups: dict[str, list[list[Event]]] = {}
    # From 2.3 on this stands beside `not scheduled`, which says the same better.
    new = {row.name for row in store.table("node") if row.corosync is not None and not row.corosync.startswith("1.")}
    for event in fill_in_times(store.events("totem.not_scheduled", "totem.paused")):
        if event.node is None or event.ts is None:
            continue
        if event.kind == "totem.paused" and event.node in new:
            continue
        mine = groups.setdefault(event.node, [])
        if mine and event.ts - (mine[-1][-1].ts or 0.0) <= EPISODE:
            mine[-1].append(event)
        else:
            mine.append([event])
    for node, episodes in groups.items():
        for group in episodes:
            if all(event.kind == "totem.paused" for event in group) and len(group) >= GROWING:
                continue
            longest = max(float(event.fields.get("ms", "0")) for event in group) / 1000
            again = f", {times(len(group))} in all" if len(group) > 1 else ""
            at = get_real_time(group[0].ts)
            until = "" if at is None else f" until {clock(at)}"
            yield Finding(
                node,
                f"Corosync on {node} was paused for {duration(longest)}{until}{again}.",
                at=at,
                until=get_real_time(group[-1].ts) if len(group) > 1 else None,
                evidence=tuple(event.id for event in group),
            )
