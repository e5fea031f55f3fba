"""Pacemaker's daemons were stopped in a different order than in this release.

## What it finds
A shutdown stops the daemons in the reverse order of the startup: the controller first, and the CIB manager (up to
1.1.6 stonith-ng) last. Reported are a parent that stopped a daemon too early, and a daemon that ended on its own
while the controller was still stopping resources. Daemons that were killed or crashed, and the loss of Corosync, are
other findings.

## Why it matters
The controller stops the resources first and needs the other daemons for that. If one of them is missing, resources
keep running, the shutdown hangs, or the node is fenced.

## What to do
1. [changes] Correct the script, monitoring or runbook that signals single daemons on <node>: only pacemakerd may stop
   them.
2. [reads] Check whether resources or daemons were left running there:
   @list-daemons
   @show-status on=other
"""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Iterator

from pcmklog.model import Event, Finding
from pcmklog.parsers import daemons
from pcmklog.rule import rule
from pcmklog.state.sequences import get_child_order
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock

SLACK = 1.0  # seconds: stamps of whole seconds, and two files that cross
PARENTS = Query(
    requires="life:stopping",
    sql="""
select p.id, p.node, p.role, p.stopping, coalesce(p.ended, p.last) + 1 as until,
  case when p.role = 'mcp' then coalesce(p.version, n.pacemaker) else n.pacemaker end as version
from life p join node n on n.name = p.node
where p.stopping is not null and p.how in ('stopped', 'running', 'exited')
  and (p.role = 'mcp' or (p.role = 'messaging' and p.stack = 'plugin-v0'))
  and not exists (
    select 1 from event e
    where e.node = p.node and e.ts between p.stopping - 30 and coalesce(p.ended, p.last) + 1
      and e.kind in ('child.signalled', 'child.forced', 'child.killed_unresponsive', 'child.fatal',
        'child.respawn_inhibited',
                     'pacemaker.messaging_lost', 'pacemakerd.lost_messaging')
  )
order by p.stopping, p.node
""",
)
ENDED_EARLY = Query(
    requires="life:stopping",
    sql="""
select p.id as parent, c.daemon, c.ended, c.ended_event, k.daemon as controller, k.ended as controller_ended,
  k.ended_event as controller_event
from life p join life c on c.parent = p.id join life k on k.parent = p.id and k.role = 'controller'
where c.role in ('scheduler', 'attrd', 'executor', 'fencer', 'cib')
  and c.how in ('stopped', 'exited') and coalesce(c.status, 0) = 0 and k.how = 'stopped'
    and coalesce(k.status, 0) = 0
  and c.ended between p.stopping and k.ended - ?::double
qualify row_number() over (partition by p.id order by c.ended, c.id) = 1
""",
)


@rule("ORD106", "daemon-stop-out-of-order", "warning", reads=("child.stopping", "child.exited", "child.stop_confirmed"))
def daemon_stop_out_of_order(store: Store) -> Iterator[Finding]:
    """Report shutdowns in which the daemons did not stop in the reverse order of the startup."""
    told: dict[str | None, list[Event]] = defaultdict(list)
    for event in store.events("child.stopping"):
        if event.ts is not None:
            told[event.node].append(event)
    early = {row.parent: row for row in store.rows(ENDED_EARLY, SLACK)}
    for parent in store.rows(PARENTS):
        found = _asked(told[parent.node], parent) or _ended(parent, early.get(parent.id))
        if found is not None:
            yield found


def _asked(told: list[Event], parent: Row) -> Finding | None:
    """What the node said of its children, held against the order; `told` is in the order of time."""
    order = tuple(reversed(get_child_order(parent.role, parent.version)))
    first: dict[str, Event] = {}
    begin = bisect_left(told, parent.stopping - 1, key=_moment)
    for event in told[begin : bisect_right(told, parent.until, key=_moment)]:
        role = daemons.get_role(event.fields.get("child", ""))
        mine = (daemons.get_role(event.daemon) == "mcp") == (parent.role == "mcp")
        if mine and role in order:
            first.setdefault(role, event)
    asked = list(first.items())
    for n, (role, early) in enumerate(asked):
        for other, late in asked[n + 1 :]:
            if order.index(other) < order.index(role):
                return Finding(
                    parent.node,
                    f"{early.fields['child']} was stopped before {late.fields['child']} on {parent.node} "
                    f"at {clock(early.ts)} (Pacemaker {parent.version}).",
                    at=early.ts,
                    evidence=tuple(dict.fromkeys((early.id, late.id, *(event.id for event in first.values())))),
                )
    return None


def _moment(event: Event) -> float:
    return event.ts or 0.0


def _ended(parent: Row, row: Row | None) -> Finding | None:
    if row is None:
        return None
    return Finding(
        parent.node,
        f"{row.daemon} on {parent.node} ended at {clock(row.ended)} during a shutdown, "
        f"before {row.controller} had ended at {clock(row.controller_ended)}.",
        at=row.ended,
        until=row.controller_ended,
        evidence=tuple(event for event in (row.ended_event, row.controller_event) if event is not None),
    )
