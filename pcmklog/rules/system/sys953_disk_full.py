"""A file system was full.

## What it finds
`No space left on device` in lines of the cluster's daemons, syslog and journal, and, if a daemon died of SIGBUS, a
Corosync without room in /dev/shm; in an excerpt that alone is a warning.
If the CIB is no longer written, that is SYS957.

## Why it matters
Pacemaker cannot save its configuration, resource agents fail, and logs have gaps. With /dev/shm full the cluster's
daemons cannot communicate with each other.

## What to do
1. [changes] Free space on <node>, but do not delete the data files or transaction logs of any database. Check which
   file system has run out of space or inodes:
   @show-free-space
2. [changes] Find the largest files. Typical examples are core files, debug logs, pe-input files without limit, and old
   `qb-*` in /dev/shm (delete those only while the cluster is stopped on <node>):
   @list-large-folders
"""

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_COURSE_LINES
from pcmklog.state.host.measurements.space import measure_space
from pcmklog.store import Store
from pcmklog.words import clock, times

NO_SPACE = "select 1 from event where contains(text, 'No space left on device') limit 1"
# That the flight recorder found no room proves nothing by itself; with a death by SIGBUS /dev/shm was full.
QUERY = """
with bus as (
  select node, ts from event
  where (kind = 'child.signalled' and fields->>'signal' = '7') or contains(text, 'status=7/BUS')
)
select
  node, bool_and(kind = 'corosync.blackbox_unavailable' or contains(text, 'shm')) as shared, min(ts) as first,
  max(ts) as last, count(*) as count, list(id order by ts, id) as events
from event e
where node is not null and (
    kind = 'system.disk_full' or contains(text, 'No space left on device')
    or (kind = 'corosync.blackbox_unavailable' and exists (select 1 from bus b where b.node = e.node and b.ts > e.ts))
  )
group by node
order by first, node
"""


@rule(
    "SYS953",
    "disk-full",
    "error",
    reads=("system.disk_full", "pacemakerd.started", "corosync.started", "plugin.started"),
)
def disk_full(store: Store) -> Iterator[Finding]:
    """Report each node on which a file system was full."""
    told = store.has("system.disk_full", "corosync.blackbox_unavailable") or store.one(NO_SPACE)
    for row in store.rows(QUERY) if told else ():
        count = f" (logged {times(row.count)})" if row.count > 1 else ""
        usage = next(measure_space(store, row.node), None)
        yield Finding(
            row.node,
            f"{'Shared memory (/dev/shm) was full' if row.shared else 'A file system ran out of space or inodes'} "
            f"on {row.node} at {clock(row.first)}{count}{f'; {usage.text}' if usage else ''}.",
            at=row.first,
            until=row.last if row.last != row.first else None,
            evidence=(*row.events[:MAX_COURSE_LINES], *([usage.proof] if usage else ())),
        )
