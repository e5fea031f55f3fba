"""A node fenced itself, or kept running after its fencing.

## What it finds
- sbd that reset its node: a message in its slot, no majority of disks, its own watchdog, or a reboot right after sbd
  reported no liveness. If it had lost its disks before, that is named as the cause.
- OCFS2 and the quorum disk daemon that reset their node, and a fencer that relied on a node to fence itself by its
  watchdog.
- `We were allegedly just fenced by ... for ...!` on a node that still runs, or that rebooted faster than its fencing
  was confirmed.

## Why it matters
The node went down without stopping its resources. If it kept running although its fencing was reported as successful,
two nodes may have run the same resources, which can destroy data.

## What to do
1. [reads] Read what sbd and the kernel logged before the reset:
   @read-log
2. [reads] With sbd on a shared disk, check the disk and its timeouts; the watchdog timeout must be longer than a
   failover of the storage's paths:
   @show-sbd-timeouts
3. [changes] If the node was cut off from the cluster, repair its network; the reset was intended then.
"""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from pcmklog.common.spans import split_runs
from pcmklog.database.near import index_by_time
from pcmklog.database.rows import group_rows
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.rules.fencing._early_return import explain_report, find_return
from pcmklog.state.invariants import list_breaches
from pcmklog.state.nodes.ends.watchdog import find_disk_loss, ignores_pacemaker
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock

EPISODE = 60.0
QUERY = Query(
    requires="fencing.of_us | fencing.own_required | fencing.self | sbd.* | qdisk.rebooting | ocfs.reset | "
    "ocfs.heartbeat_failed",
    sql="""
select id, ts, kind, text,
  case when kind = 'fencing.self' then fields->>'target' else node end as node
from event
where kind in ('fencing.of_us', 'fencing.own_required', 'sbd.rebooting', 'sbd.reset_requested', 'sbd.parent_dead',
    'qdisk.rebooting', 'ocfs.reset', 'ocfs.heartbeat_failed')
  or (kind = 'sbd.message_received' and regexp_matches(lower(fields->>'command'), 'reset|off|crashdump'))
  or (kind = 'fencing.self' and text like 'Self-fencing%')
order by ts nulls first, id
""",
)
# sbd stopped feeding the watchdog: it says why, and the next thing that the node logs is a boot
STARVED = Query(
    requires="sbd.latency | sbd.unhealthy | sbd.servant_outdated | sbd.majority_lost",
    sql="""
with up as (
  select node, ts, event from boot union select node, ts, id from event where kind = 'kernel.booted'
), said as (
  select s.node, s.ts, s.id, min(b.ts) as boot, arg_min(b.event, (b.ts, b.event)) as event
  from event s join up b on b.node = s.node and b.ts between s.ts and s.ts + 180
  where s.kind in ('sbd.latency', 'sbd.unhealthy', 'sbd.servant_outdated', 'sbd.majority_lost') group by all
)
select node, boot, event, min(ts) as ts, list(id order by ts, id) as events
from said where not exists (
  select 1 from event x where x.node = said.node and x.ts between said.ts and said.boot
    and x.kind in ('system.shutting_down', 'sbd.servant_healthy', 'sbd.healthy')
)
group by node, boot, event
order by 4
""",
)
TROUBLE = """
select id, node, ts from event
where kind in ('sbd.latency', 'sbd.unhealthy', 'sbd.servant_outdated', 'sbd.majority_lost', 'sbd.pacemaker_lost',
    'sbd.messaging_lost', 'sbd.disk_failed')
  and level not in ('info', 'debug')
order by ts, id
"""
_trouble = index_by_time(TROUBLE)
MOST_TROUBLE = 8
WORDS = {
    "fencing.of_us": "kept running at {} although its fencing had been reported as successful",
    "fencing.self": "was left to fence itself by its watchdog at {}",
    "fencing.own_required": "had to fence itself by its watchdog at {}",
    "qdisk.rebooting": "was rebooted by its quorum disk daemon at {}",
    "ocfs.reset": "was reset by OCFS2 at {}",
    "ocfs.heartbeat_failed": "had to be reset by OCFS2 at {}: its heartbeat failed",
}


@rule(
    "FEN604",
    "fenced-self",
    "critical",
    reads=(
        "fencing.of_us",
        "fencing.self",
        "fencing.succeeded",
        "sbd.started",
        "sbd.latency",
        "sbd.unhealthy",
        "qdisk.started",
        "ocfs.heartbeat_failed",
        "controller.state",
        "fencing.device_added",
    ),
)
def fenced_self(store: Store) -> Iterator[Finding]:
    """Report nodes that fenced themselves or outlived their fencing; a node's lines within a minute are one finding."""
    by_node = group_rows((row for row in store.rows(QUERY) if row.node is not None), "node")
    groups = {node: split_runs(rows, partial(_is_same_episode, store)) for node, rows in by_node.items()}
    for breach in list_breaches(store, "fenced-is-silent"):
        node = breach.nodes[0]
        if not _told(groups, node, breach.ts):
            yield Finding(node, breach.text, at=breach.ts, evidence=tuple(breach.events))
    for node, known in groups.items():
        for group in known:
            found = _finding(store, node, group)
            yield _add_disk_loss(store, node, found) if group[0].kind == "sbd.rebooting" else found
    for row in store.rows(STARVED):
        if not _told(groups, row.node, row.ts) and not _told(groups, row.node, row.boot):
            found = Finding(
                row.node,
                f"{row.node} was apparently reset by its watchdog after {clock(row.ts)}: sbd had reported no liveness.",
                at=row.ts,
                until=row.boot,
                evidence=(*row.events[:MAX_REPEATS], row.event),
                confidence=0.8,
                variant="starved",
            )
            yield _add_disk_loss(store, row.node, found)


def _add_disk_loss(store: Store, node: str, found: Finding) -> Finding:
    """Return a reset by sbd with the loss of the disk that led to it, if there was one."""
    loss = find_disk_loss(store, node, found.until or found.at) if found.at is not None else None
    if loss is None:
        return found
    variant = "sbd-only-disk-lost" if ignores_pacemaker(store, node) else "sbd-disk-lost"
    return replace(found, variant=variant, evidence=tuple(dict.fromkeys((*found.evidence, loss.id))))


def _is_same_episode(store: Store, last: Row, row: Row) -> bool:
    """Return whether a line follows another closely, and the node has not come back between them."""
    if row.ts is None or last.ts is None:
        return True
    back = find_return(store, row.node, row.ts) if row.kind == "fencing.of_us" else None
    return bool(row.ts - last.ts < EPISODE) and not (back and back.ts > last.ts)


def _told(groups: dict[str, list[list[Row]]], node: str, ts: float | None) -> bool:
    return any(ts is None or group[0].ts is None or abs(group[0].ts - ts) < EPISODE for group in groups.get(node, ()))


def _finding(store: Store, node: str, group: list[Row]) -> Finding:
    first, last = group[0], group[-1]
    dated = first.ts is not None and last.ts is not None
    trouble = _trouble(store).between([node], first.ts - 120, last.ts + 5) if dated else []
    before = [row.id for row in trouble[-MOST_TROUBLE:]]
    found = Finding(
        node,
        f"{node} {WORDS.get(first.kind, 'was reset by sbd at {}').format(clock(first.ts))}.",
        at=first.ts,
        until=last.ts if last.ts != first.ts else None,
        evidence=tuple(dict.fromkeys((*(row.id for row in group[:MAX_REPEATS]), *sorted(before)))),
    )
    return explain_report(store, found) if first.kind == "fencing.of_us" else found
