"""Corosync could not get real-time priority or lock its memory.

## What it finds
`Could not set SCHED_RR at priority <n>`, and a refused memory lock if Corosync was paused later (MEM405). Without
such pauses it is information; a refused memory lock alone is normal in containers: only an excerpt mentions it.
If both were refused and no line shows that Corosync got further, it is a warning.

## Why it matters
The node may be dropped from the cluster and fenced under load or while the host swaps, because Corosync can then be
paused for longer than the token timeout.

## What to do
1. [asks] Check the priority and the limits of Corosync on <node>:
   @show-corosync-priority
   @show-realtime-limits
2. [changes] If its cgroup has no real-time budget, set `system { move_to_root_cgroup: yes }` in corosync.conf (3.0.0
   and later; `auto` since 3.1.5; 2.4.3 to 2.4.6 have only a switch on the command line). With cgroup v2, `yes` hides
   most of Corosync's lines from `journalctl -u`. See its cgroup:
   @show-corosync-cgroup
   With cgroup v1 the budget is in `cpu.rt_runtime_us`; with cgroup v2 and CONFIG_RT_GROUP_SCHED only the root group
   may run real-time tasks.
3. [changes] In a container, grant CAP_SYS_NICE and CAP_IPC_LOCK.
4. [changes] If that is not possible, raise `totem.token` to 10000 ms or more on all nodes.
"""

from collections.abc import Iterator

from pcmklog.common.times import unknown_first
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.store import Query, Store
from pcmklog.words import clock, times

REFUSED = Query(
    requires="corosync.not_realtime | corosync.memory_not_locked",
    sql="""
select node, kind, min(ts) as began, list(id order by ts, id) as ids from event
where kind in ('corosync.not_realtime', 'corosync.memory_not_locked') and node is not null
group by node, kind
order by node, kind desc
""",
)
PAUSED = Query(
    requires="totem.not_scheduled",
    sql="""
select id, ts from event
where node = ? and kind = 'totem.not_scheduled'
order by ts nulls first, id
""",
)
WENT_ON = """
select 1 as one from event
where node = ? and coalesce(ts, '-infinity'::double) >= ?
  and split_part(kind, '.', 1) in ('totem', 'knet', 'quorum', 'pacemakerd')
limit 1
"""
WHAT = {"corosync.not_realtime": "get real-time priority", "corosync.memory_not_locked": "lock its memory"}


@rule("CFG712", "realtime-refused", "warning", reads=("corosync.started", "corosync.not_realtime"))
def realtime_refused(store: Store) -> Iterator[Finding]:
    """Report that Corosync was refused real-time priority or locked memory, in one finding for each node."""
    told: set[str] = set()
    for row in store.rows(REFUSED):
        paused = store.rows(PAUSED, row.node)
        if row.node in told or (row.kind == "corosync.memory_not_locked" and not paused):
            continue
        told.add(row.node)
        if not paused and (finding := _unprivileged(store, row.node)):
            yield finding
            continue
        grave = row.kind == "corosync.not_realtime" and bool(paused)
        effect = f", and it was paused {times(len(paused))}" if paused else ""
        yield Finding(
            row.node,
            f"Corosync could not {WHAT[row.kind]} on {row.node} at {clock(row.began)}{effect}.",
            at=row.began,
            evidence=(*row.ids[:4], *(event.id for event in paused[:6])),
            severity=None if grave else "info",
        )


def _unprivileged(store: Store, node: str) -> Finding | None:
    """Return a finding if a node's Corosync was refused both, and no line shows that it got any further."""
    refused = [*store.events(*WHAT, node=node)]
    if {event.kind for event in refused} != WHAT.keys() or store.one(WENT_ON, node, unknown_first(refused[-1].ts)):
        return None
    reason = next((f": {event.fields['reason']}" for event in refused if event.fields.get("reason")), "")
    return Finding(
        node,
        f"Corosync on {node} was refused real-time priority and locked memory at {clock(refused[0].ts)}{reason}. "
        "The logs do not show that its startup continued.",
        at=refused[0].ts,
        evidence=tuple(event.id for event in refused[:6]),
        daemon="corosync",
        variant="unprivileged",
    )
