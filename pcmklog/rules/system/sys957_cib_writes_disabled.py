"""The CIB was no longer written to disk.

## What it finds
`Disabling disk writes` and `Disabling CIB disk writes` of the CIB manager, after a fork that failed, a full disk or a
failed write, with the failed writes before them.

## Why it matters
If this node starts first after a power failure, the cluster gets an old configuration, and later changes are lost. This
lasts until the writes are enabled again; a restart of Pacemaker loses the changes that no other node has.

## What to do
1. [changes] Remove the cause, such as a limit (FRK201), a wrong owner or a full disk (SYS953). Check the free space:
   @show-free-space-of files=/var/lib
   @goal cib-saved when='Once the cause is gone'
2. [reads] After the next change of the configuration, check that the file is written again:
   @list-cib-files
"""

from collections.abc import Iterator

from pcmklog.common.times import is_between
from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.state.nodes.run_index import find_pid_reuse
from pcmklog.store import Store
from pcmklog.words import clock

FAILED_WRITE_S = 10.0  # from a failed write of the CIB to the line that disables further writes
READ_ONLY = "Read-only file system"


@rule(
    "SYS957",
    "cib-writes-disabled",
    "error",
    reads=("cib.writes_disabled", "cib.written", "daemon.started", "cib.reading"),
)
def cib_writes_disabled(store: Store) -> Iterator[Finding]:
    """Report that the CIB was no longer written to disk, once for each node and run of the CIB manager."""
    failed = store.dated_events("cib.write_failed")
    told: dict[tuple[str, int | None, float], list[Event]] = {}
    for event in store.events("cib.writes_disabled"):
        if event.node is not None:
            reused = find_pid_reuse(store, event.node, event.pid, event.ts)
            told.setdefault((event.node, event.pid, reused), []).append(event)
    for (node, *_), group in told.items():
        first = group[0]
        before = [e for e in failed if e.node == node and is_between(first.ts, e.ts - 1.0, e.ts + FAILED_WRITE_S)]
        reason = f": {first.fields['reason']}" if first.fields.get("reason") else ""
        refused = [event for event in before if READ_ONLY in event.text][:1]
        reason = f": {READ_ONLY}" if refused else reason
        others = [event for event in before if event not in refused]
        yield Finding(
            node,
            f"Pacemaker on {node} stopped writing the CIB to disk at {clock(first.ts)}{reason}.",
            at=first.ts,
            until=group[-1].ts if group[-1].ts != first.ts else None,
            evidence=tuple(event.id for event in (*refused, *group[:MAX_REPEATS], *others[:MAX_REPEATS])),
            variant="read-only" if refused else "",
        )
