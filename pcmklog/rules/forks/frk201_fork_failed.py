"""A cluster daemon could not fork.

## What it finds
Failures to create a process: pacemakerd, or Corosync with the plugin's `ver: 0`, that aborts on the assertion
`child->pid != -1`; an executor or controller that cannot run an agent (`Resource temporarily unavailable`, or
`Too many open files` for its pipes); a CIB
manager that logs `Disabling disk writes after fork failure`; the kernel's `fork rejected by pids controller` for a
unit of the cluster. What belongs to one failure is one finding.

## Why it matters
Resources can be neither monitored nor stopped, so the node may be fenced. pacemakerd, or Corosync with the plugin's
`ver: 0`, aborts at once and leaves its daemons behind.

## What to do
1. [changes] Check whether <node> has reached a process limit or has run out of memory. Then raise that limit or free
   some memory:
   @show-task-limit
   @show-cgroup-task-limits
   @show-process-limit
   @show-memory
2. [asks] Find out which user has the most processes:
   @count-processes
3. For Pacemaker before 1.1.18 set `TasksMax=infinity` in a drop-in:
   @edit-unit unit=pacemaker
4. [reads] A CIB manager that could not fork no longer writes the configuration to disk.
   @goal cib-saved when='If it logged "Disabling disk writes"'
5. [interrupts] If Corosync itself starts the daemons (plugin with `ver: 0`), change to `ver: 1` with pacemakerd, to
   CMAN, or to a current Corosync. For `ver: 1`, see `pcmklog explain migrate-to-ver-1`.
"""

import re
from collections import defaultdict
from collections.abc import Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_COURSE_LINES
from pcmklog.rules.forks._endings import split_series
from pcmklog.store import Store
from pcmklog.words import clock, listing, times

EPISODE = 300.0
NEAR = 10.0  # seconds between the kernel's word and the face that it explains
REFUSED = compile_lazily(
    r"temporarily unavailable|cannot allocate memory|too many open files|\bEAGAIN\b|\bENOMEM\b|fork rc=(?:11|12)\b",
    re.IGNORECASE,
)
REASON = compile_lazily(r"Resource temporarily unavailable|Cannot allocate memory|Too many open files")
NO_FILES = "Too many open files"  # for the pipes to the new process
OURS = compile_lazily(r"pacemaker|corosync|cman|heartbeat|sbd", re.IGNORECASE)
FACES = {
    "parent": "could not create a process and aborted",
    "agent": "could not create a process for a resource agent",
    "cib": "could not create a process and stopped writing the CIB to disk",
    "kernel": "could not create a process within the limit of its control group",
}


@rule(
    "FRK201",
    "fork-failed",
    "critical",
    reads=("child.forked", "child.fork_failed", "process.fork_failed", "cib.writes_disabled", "kernel.fork_refused"),
)
def fork_failed(store: Store) -> Iterator[Finding]:
    """Report failed forks, in one finding for each node, episode and kind of symptom."""
    kept: dict[tuple[str, str], list[tuple[float, Event]]] = defaultdict(list)
    for event in store.events(
        "child.fork_failed",
        "process.fork_failed",
        "cib.writes_disabled",
        "kernel.fork_refused",
        "daemon.asserted",
        "resource.failed",
    ):
        face = _face(event)
        if face and event.node is not None and event.ts is not None:
            kept[event.node, face].append((event.ts, event))
    for (node, face), events in kept.items():
        for group in split_series(store, events, EPISODE):
            if face != "kernel" or not _explains(kept, node, group):
                yield _finding(node, face, group, _kernel(kept, node, group) if face != "kernel" else [])


def _face(event: Event) -> str:
    kind, text = event.kind, event.text
    if kind == "child.fork_failed" or (kind == "daemon.asserted" and "child->pid != -1" in text):
        return "parent"
    if kind == "process.fork_failed" and REFUSED.search(text):
        return "agent"
    if (
        kind == "resource.failed"
        and REASON.fullmatch(event.fields.get("reason", ""))
        and event.fields.get("node") == event.node
    ):
        return "agent"
    if kind == "cib.writes_disabled" and "fork" in text:
        return "cib"
    if kind == "kernel.fork_refused":
        return "kernel" if event.daemon != "kernel" or OURS.search(text) else ""
    return ""


def _explains(kept: dict[tuple[str, str], list[tuple[float, Event]]], node: str, group: list[Event]) -> bool:
    """Whether the kernel only gives the reason for another face of the same moment."""
    first, last = group[0].ts or 0.0, group[-1].ts or 0.0
    return any(
        first - NEAR <= ts <= last + NEAR for face in FACES if face != "kernel" for ts, _ in kept.get((node, face), [])
    )


def _kernel(kept: dict[tuple[str, str], list[tuple[float, Event]]], node: str, group: list[Event]) -> list[Event]:
    first, last = group[0].ts or 0.0, group[-1].ts or 0.0
    return [event for ts, event in kept.get((node, "kernel"), []) if first - NEAR <= ts <= last + NEAR]


def _finding(node: str, face: str, group: list[Event], more: list[Event]) -> Finding:
    first, last = group[0], group[-1]
    forks = [event for event in group if event.kind != "resource.failed"] or group  # the controller only reports them
    who = listing(event.daemon for event in forks if event.daemon)
    until = f", the last at {clock(forks[-1].ts)}" if clock(forks[-1].ts) != clock(first.ts) else ""
    often = f" ({times(len(forks))}{until})" if len(forks) > 1 else ""
    variant = "task-limit" if any("pacemaker.service" in event.text for event in (*group, *more)) else ""
    if NO_FILES in first.text:
        variant, often = "file-limit", f": {NO_FILES}{often}"
    return Finding(
        node,
        f"{who} on {node} {FACES[face]} at {clock(first.ts)}{often}.",
        at=first.ts,
        until=last.ts if last is not first else None,
        evidence=tuple(event.id for event in (*group[:MAX_COURSE_LINES], *more[:3])),
        daemon=first.daemon,
        extra={"aborted": first.daemon} if face == "parent" else {},
        variant=variant,
    )
