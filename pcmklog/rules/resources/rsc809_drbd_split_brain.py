"""DRBD split brain: two nodes hold different versions of the same data.

## What it finds
The kernel's `Split-Brain detected but unresolved, dropping connection!`, or its call of the handler `split-brain`. A
split brain that DRBD resolved by itself is a warning: the changes of one side were discarded. Also the promotion of a
stale copy, whose peer had gone on as primary while they were disconnected, even before DRBD has noticed it.

## Why it matters
Both nodes wrote to their copy while they were disconnected. Replication is stopped, and the changes of one node will be
lost when it is started again.

## What to do
1. [changes] Do not start or promote anything. Back up both copies, and decide which node has the data to keep.
   [goal: drbd-split-brain] the nodes are connected again, and both have the copy that you keep.
2. [changes: enable-fencing] Configure fencing in Pacemaker. In DRBD, set `fencing resource-and-stonith` together with
   the handlers `fence-peer` (crm-fence-peer.9.sh) and `unfence-peer` (crm-unfence-peer.9.sh). In DRBD 8, the script
   names have no `.9`. Before version 8.4.7, the handler for the second script is `after-resync-target`. Without the
   handlers, I/O stays frozen after the loss of a link.
"""

from collections.abc import Iterator

from pcmklog.common.windows import EPISODE_GAP_S
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_COURSE_LINES
from pcmklog.rules.resources._drbd import name_volume
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, listing

TOLD = Query(
    requires="drbd.*",
    sql="""
select id, ts, node, kind, fields->>'device' as device from event
where kind in ('drbd.split_brain', 'drbd.split_brain_resolved', 'drbd.split_brain_handled')
order by kind = 'drbd.split_brain_handled', ts nulls first, id
""",
)


@rule(
    "RSC809", "drbd-split-brain", "critical", reads=("drbd.split_brain", "drbd.split_brain_resolved", "drbd.connection")
)
def drbd_split_brain(store: Store) -> Iterator[Finding]:
    """Report each split brain of DRBD; what both sides log about one device is one finding."""
    told: set[int] = set()
    if store.has("drbd.connection"):
        from pcmklog.rules.resources import _stale_copies  # noqa: PLC0415 - only a bundle with DRBD needs it

        yield from _stale_copies.report_stale_copies(store)
        told = _stale_copies.list_told_events(store)
    groups: dict[str, list[list[Row]]] = {}
    for row in store.rows(TOLD):
        mine = groups.setdefault(name_volume(row.device), [])
        near = next((group for group in mine if _near(group, row)), None)
        if near is not None:
            near.append(row)
        else:
            mine.append([row])
    for name, episodes in groups.items():
        yield from (_finding(name, episode) for episode in episodes if told.isdisjoint(row.id for row in episode))


def _near(group: list[Row], row: Row) -> bool:
    return row.ts is None or group[0].ts is None or bool(abs(row.ts - group[0].ts) < EPISODE_GAP_S)


def _finding(name: str, episode: list[Row]) -> Finding:
    open_ = any(row.kind != "drbd.split_brain_resolved" for row in episode)  # the handler is called for no other
    nodes = tuple(dict.fromkeys(row.node for row in episode if row.node))
    where = f" on {listing(nodes)}" if nodes else ""
    what = "the copies differ, and replication is stopped" if open_ else "DRBD discarded the changes of one node"
    return Finding(
        None,
        f"DRBD split brain of {name}{where} at {clock(episode[0].ts)}: {what}.",
        at=episode[0].ts,
        evidence=tuple(row.id for row in episode[:MAX_COURSE_LINES]),
        nodes=nodes,
        severity=None if open_ else "warning",
        extra={"resource": name},
        resources=(name,),
        variant="" if open_ else "resolved",
    )
