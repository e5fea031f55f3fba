"""The connection to a Pacemaker Remote node or guest node was lost.

## What it finds
A remote node, a guest node or a bundle replica whose connection broke: the controller's `Lost connection to Pacemaker
Remote node ...`, or a scheduler that fences it because its connection is unrecoverable. A remote node that was stopped
on request is not reported. The monitors that were interrupted on that node are part of this finding.

## Why it matters
Services that ran on the node are recovered on another node once it has been fenced; without working fencing they stay
down.

## What to do
1. [asks] Check whether <node> was running at that time. If it was not, find out why it went down:
   @list-boots
2. [asks] Check the service on <node>:
   @show-service unit=pacemaker_remote
3. [asks] Check the network and the firewall between the cluster nodes and <node> (TCP port 3121).
4. @goal failure-cleared when='When <node> is up again'
"""

from collections.abc import Iterator

from pcmklog.common.spans import split_runs
from pcmklog.database.near import index_by_time
from pcmklog.database.rows import group_rows
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_COURSE_LINES
from pcmklog.rules.engine.tables import get_advice
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, listing

EPISODE = 60.0  # seconds in which several members report one loss
FOREVER = float("inf")
LOST = Query(
    requires="controller.remote_lost | remote.taken_over | fencing.scheduled",
    sql="""
select id, ts, node as observer, kind, text, coalesce(fields->>'node', fields->>'target') as node from event
where kind in ('controller.remote_lost', 'remote.taken_over')
  or (kind = 'fencing.scheduled' and regexp_matches(text, '^(Remote|Guest) node'))
order by ts nulls first, id
""",
)
# The operations that broke off with the connection, and what the members saw of the node.
AROUND = """
with gone as (
  select distinct coalesce(fields->>'node', fields->>'target') as node from event
  where kind in ('controller.remote_lost', 'remote.taken_over')
    or (kind = 'fencing.scheduled' and regexp_matches(text, '^(Remote|Guest) node'))
)
select e.id, e.ts, g.node from event e join gone g on e.fields->>'node' = g.node or e.fields->>'rsc' = g.node
where e.kind in ('resource.timed_out', 'resource.failed', 'resource.result')
  or (e.kind in ('node.state', 'node.status') and e.fields->>'node' = g.node and e.fields->>'state' = 'lost')
order by e.ts, e.id
"""
_around = index_by_time(AROUND)
MOST_AROUND = 12
BACK = """
select id, ts, fields->>'node' as node from event
where kind = 'remote.announced' or (kind in ('node.state', 'node.status') and fields->>'state' = 'member')
order by ts, id
"""
_backs = index_by_time(BACK)
SERVICES = """
select row_number() over (order by resource, began) as id, source as node, coalesce(noticed, began) as ts, resource
from outage
where cause = 'node lost' and form <> 'connection'
order by id
"""
_services = index_by_time(SERVICES)


@rule(
    "MEM413",
    "remote-node-lost",
    "error",
    reads=("controller.remote_lost", "remote.taken_over", "fencing.scheduled", "remote.announced"),
)
def remote_node_lost(store: Store) -> Iterator[Finding]:
    """Report lost connections to Pacemaker Remote nodes, by node and episode."""
    for node, rows in group_rows((row for row in store.rows(LOST) if row.node), "node").items():
        episodes = split_runs(rows, lambda last, row: row.ts is None or last.ts is None or row.ts - last.ts < EPISODE)
        yield from (_finding(store, node, episode) for episode in episodes)


def _finding(store: Store, node: str, episode: list[Row]) -> Finding:
    at = episode[0].ts
    around, back, stopped = [], None, []
    if at is not None:
        around = _around(store).between([node], at - 5, at + 5)[:MOST_AROUND]
        back = next((row for row in _backs(store).between([node], at, FOREVER) if row.ts > at), None)
        stopped = sorted({row.resource for row in _services(store).between([node], at - 5, at + 30)})
    what = "guest node" if any(row.text.startswith("Guest") for row in episode) else "remote node"
    until = f", back at {clock(back.ts)}" if back is not None else ""
    first = sorted(episode, key=lambda row: row.kind != "controller.remote_lost")
    hosted = what == "guest node" and first[0].kind == "controller.remote_lost"  # its host holds the connection
    return Finding(
        node,
        f"The connection to {what} {node} was lost at {clock(at)}{until}.",
        at=at,
        until=back.ts if back is not None else None,
        evidence=(
            *(row.id for row in first[:MAX_COURSE_LINES]),
            *(row.id for row in around),
            *((back.id,) if back is not None else ()),
        ),
        explanation=(f"{listing(stopped)} ran there and had to be recovered on another node." if stopped else ""),
        nodes=tuple(dict.fromkeys(filter(None, (node, first[0].observer)))) if hosted else (),
        advice=get_advice("MEM413", "guest-node") if what == "guest node" else "",
        extra={"resource": node},
        resources=(node,),
    )
