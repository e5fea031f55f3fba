"""Processes were blocked, or a CPU was stuck.

## What it finds
The kernel's `INFO: task ... blocked for more than n seconds`, soft lockups and RCU stalls. Lines of one node within
minutes are one finding.

## Why it matters
Services on the node may time out and the node may be fenced: storage that does not respond blocks resource agents,
the CIB and sbd, and a stuck CPU pauses Corosync.

## What to do
1. [asks] Check the storage paths, device errors and NFS servers of <node>:
   @show-paths
   @search-kernel-log pattern='i/o error|timeout|blocked'
2. [reads] On a virtual machine, check the host for overcommitment, snapshots and live migrations. If many CPUs were
   stuck at the same time, the whole machine was paused.
"""

from collections.abc import Iterator

from pcmklog.common.windows import KERNEL_REPEAT_S
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_COURSE_LINES
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.disruptions import split_episodes
from pcmklog.state.virtual_time import fill_in_times, get_real_time
from pcmklog.store import Store
from pcmklog.words import clock, listing, times

STUCK = "While a CPU is stuck, Corosync may miss its token, and the node may be fenced."


@rule("SYS954", "hung-task", "warning", reads=("kernel.hung_task", "kernel.booted"))
def hung_task(store: Store) -> Iterator[Finding]:
    """Report blocked processes and stuck CPUs; a node's kernel messages within minutes are one finding."""
    for node, group in split_episodes(store, fill_in_times(store.events("kernel.hung_task")), KERNEL_REPEAT_S):
        names = listing(event.fields["program"] for event in group if event.fields.get("program"))
        first, last = get_real_time(group[0].ts), get_real_time(group[-1].ts)
        again = f" ({times(len(group))})" if len(group) > 1 else ""
        hung = any("blocked for more than" in event.text for event in group)
        what = "Processes hung" if hung else "The kernel reported a stuck CPU"
        yield Finding(
            node,
            f"{what} on {node} at {clock(first)}{': ' + names if names else ''}{again}.",
            at=first,
            until=last if last != first else None,
            evidence=tuple(event.id for event in group[:MAX_COURSE_LINES]),
            explanation="" if hung else STUCK,
            advice="" if hung else get_advice("SYS954", "cpu-stuck"),
        )
