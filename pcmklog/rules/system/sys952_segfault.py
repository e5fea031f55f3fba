"""A process crashed (segmentation fault).

## What it finds
The kernel's `segfault at` and `general protection` lines. Crashes of other programs than the cluster's own are
warnings.

## Why it matters
If a cluster daemon crashes, services or the whole node go down, and the same bug can cause it again.

## What to do
1. On <node>, get a backtrace of the core file (install the debug symbols first):
   @show-core-dump
2. Compare the release with the change log of newer ones, update, and report the bug if it is still there.
3. If programs crash at random, test the memory of the machine.
"""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog import daemons
from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.store import Store
from pcmklog.words import clock, times

PROOFS = 12
OTHER = "The cluster itself is not affected, unless one of its resources needs this program."


@rule("SYS952", "segfault", "error", reads=("kernel.segfault", "kernel.booted"))
def segfault(store: Store) -> Iterator[Finding]:
    """The crashes of each program of a node."""
    groups: dict[tuple[str, str], list[Event]] = {}
    for event in store.events("kernel.segfault"):
        if event.node is not None:
            groups.setdefault((event.node, event.fields.get("program", "a process")), []).append(event)
    for (node, program), group in groups.items():
        count = f" {times(len(group))}, first" if len(group) > 1 else ""
        ours = daemons.is_needed(program) or program.startswith("pacemaker")
        yield Finding(
            node,
            f"{program} crashed on {node}{count} at {clock(group[0].ts)} (segmentation fault).",
            at=group[0].ts,
            until=group[-1].ts if group[-1].ts != group[0].ts else None,
            evidence=tuple(event.id for event in group[:PROOFS]),
            severity=None if ours else "warning",
            explanation="" if ours else OTHER,
            daemon=program,
        )
