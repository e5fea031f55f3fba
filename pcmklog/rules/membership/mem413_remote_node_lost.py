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

from pcmklog.common.windows import MEMBERSHIP_LINES_S, SAME_RESULT_S
from pcmklog.database.near import index_by_time
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.events import name_entry, select_entries
from pcmklog.rules.engine.limit import MAX_COURSE_LINES, MAX_REPEATS
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.virtual_time import get_real_time
from pcmklog.store import Store
from pcmklog.timeline.dropouts import DEPARTURES, Dropout, list_remote_dropouts, pair_dropouts
from pcmklog.timeline.entry import Entry
from pcmklog.words import clock, listing

# The operations that broke off with the connection, which is a resource with the node's name, and the node's new state.
_index_effects = index_by_time("""
select id, ts, unnest(list_distinct([fields->>'node', fields->>'rsc'])) as node from event
where kind in ('resource.timed_out', 'resource.failed', 'resource.result')
union all
select id, ts, fields->>'node' from event where kind in ('node.state', 'node.status') and fields->>'state' = 'lost'
""")
_index_returns = index_by_time("""
select id, ts, fields->>'node' as node from event
where kind = 'remote.announced' or (kind in ('node.state', 'node.status') and fields->>'state' = 'member')
""")
_index_outages = index_by_time("""
select 0 as id, source as node, coalesce(noticed, began) as ts, resource from outage
where cause = 'node lost' and form <> 'connection'
""")


@rule(
    "MEM413",
    "remote-node-lost",
    "error",
    reads=("controller.remote_lost", "remote.taken_over", "fencing.scheduled", "remote.announced"),
)
def remote_node_lost(store: Store) -> Iterator[Finding]:
    """Report lost connections to Pacemaker Remote nodes."""
    departures = select_entries(store, *DEPARTURES, with_routine=True)
    for entry, dropout in pair_dropouts(departures, list_remote_dropouts(store)):
        yield _report_loss(store, entry, dropout)


def _report_loss(store: Store, entry: Entry, dropout: Dropout) -> Finding:
    (node,), ts, at = dropout.peers, dropout.first, get_real_time(dropout.first)
    reports = store.known(dropout.events)
    is_guest = any(event.text.startswith("Guest") for event in reports.values())
    # The connection to a guest is held by its host, so the node that lost the connection is affected too.
    is_host_known = is_guest and reports[dropout.events[0]].kind == "controller.remote_lost"
    back = None if at is None else _index_returns(store).after(node, ts)
    effects = _index_effects(store).between([node], ts - SAME_RESULT_S, ts + SAME_RESULT_S)[:MAX_REPEATS]
    outages = _index_outages(store).between([node], ts - SAME_RESULT_S, ts + MEMBERSHIP_LINES_S)
    stopped = listing(sorted(row.resource for row in outages))
    returned = f", back at {clock(back.ts)}" if back else ""
    return Finding(
        node,
        f"The connection to {'guest' if is_guest else 'remote'} node {node} was lost at {clock(at)}{returned}.",
        at=at,
        until=back.ts if back else None,
        evidence=(*dropout.events[:MAX_COURSE_LINES], *(row.id for row in (*effects, back) if row)),
        explanation=f"{stopped} ran there and had to be recovered on another node." if stopped else "",
        nodes=(node, *dropout.witnesses[:1]) if is_host_known else (),
        advice=get_advice("MEM413", "guest-node") if is_guest else "",
        extra={"resource": node},
        resources=(node,),
        entry=name_entry(entry),
    )
