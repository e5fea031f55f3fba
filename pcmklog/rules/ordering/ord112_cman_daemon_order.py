"""CMAN's daemons and Pacemaker were started or stopped in the wrong order.

## What it finds
- fenced, dlm_controld, gfs_controld or clvmd that started before CMAN was running.
- A start before quorum, but only if one of these daemons then failed. CMAN may complete its start without quorum.
- Daemons that could not connect to CMAN (`cman_init error`) or found no fence domain (`no fence domain`).
- Daemons of CMAN that ended while Pacemaker was still running.

`cpg_dispatch error 2` of fenced after Pacemaker has stopped is normal when CMAN is stopped by hand.

## Why it matters
GFS2 and clustered LVM block without a fence domain, and Pacemaker needs fenced until its last resource is stopped.
After a shutdown in the wrong order lock spaces may be left in the kernel; then only a reboot helps.

## What to do
1. [changes] Correct the script or runbook that has another order than CMAN, clvmd, Pacemaker at startup, and the
   reverse at shutdown. Since Pacemaker 1.1.9 its init script stops CMAN as well.
"""

from collections.abc import Iterator
from dataclasses import replace
from math import inf

from pcmklog.common.windows import ROUNDING_S
from pcmklog.database.rows import group_rows
from pcmklog.model import SAYS_WHY, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.series import report_series
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, listing

DAEMONS = ("fenced", "dlm", "gfs", "clvmd")
EARLY = Query(
    requires="fenced.started | dlm.started | gfs.started",
    sql="""
select d.id, d.node, d.ts, d.daemon, m.began_event, q.id as quorum_event, q.ts as quorum, m.id as cman,
  m.ended as cman_ended
from event d
left join life m on m.node = d.node and m.role = 'messaging' and m.how not in ('refused', 'failed')
  and coalesce(m.began, '-infinity'::double) <= d.ts + ?::double and coalesce(m.ended, 'infinity'::double) >= d.ts
left join event q on q.id = (
  select min_by(g.id, (g.ts, g.id)) from event g
  where g.node = d.node and g.kind = 'quorum.gained' and g.ts >= coalesce(m.began, '-infinity'::double)
    and g.ts <= coalesce(m.ended, 'infinity'::double)
)
where d.kind in ('fenced.started', 'dlm.started', 'gfs.started')
  and (m.id is null or (m.began is not null and (q.ts is null or q.ts > d.ts + ?::double)))
  and (m.id is not null or exists (select 1 from life x where x.node = d.node and x.role = 'messaging'
    and x.began > d.ts))
order by d.ts, d.id
""",
)
REFUSED = Query(
    requires="cman.not_running | dlm.no_fence_domain",
    sql="""
select id, node, ts, daemon, text from event
where kind in ('cman.not_running', 'dlm.no_fence_domain') and list_contains(?, role)
order by ts, id
""",
)
LEFT = Query(
    requires="cman.down",
    sql="""
select e.id, e.node, e.ts, e.daemon, p.stopping, p.stopping_event from event e
join life p on p.node = e.node and p.role = 'mcp'
  and coalesce(p.began, '-infinity'::double) < e.ts and p.stopping > e.ts + ?::double
  and coalesce(p.ended, 'infinity'::double) > e.ts
where e.kind = 'cman.down' and list_contains(?, e.role) and not exists (
  select 1 from life m where m.node = e.node and m.role = 'messaging' and m.how in ('killed', 'lost')
    and abs(m.ended - e.ts) < 5
)
order by e.ts, e.id
""",
)


@rule(
    "ORD112",
    "cman-daemon-order",
    "error",
    reads=("cman.started", "fenced.started", "dlm.started", "gfs.started", "cman.down"),
)
def cman_daemon_order(store: Store) -> Iterator[Finding]:
    """Report CMAN's daemons running in the wrong order: a node's startup, refusals and shutdown get a finding each."""
    yield from _early(store)
    yield from _refused(store)
    yield from _left(store)


def _early(store: Store) -> Iterator[Finding]:
    refusals = group_rows(store.rows(REFUSED, list(DAEMONS)), "node")
    starts = store.rows(EARLY, ROUNDING_S, ROUNDING_S)
    faulty = [row for row in starts if row.cman is None or _failed_before_quorum(row, refusals.get(row.node, []))]
    for node, rows in group_rows(faulty, "node").items():
        first = rows[0]
        if first.cman is None:
            why = "before CMAN was started"
        elif first.quorum is None:
            why = "but CMAN had no quorum"
        else:
            why = f"before CMAN had quorum at {clock(first.quorum)}"
        proofs = [event for row in rows for event in (row.id, row.quorum_event, row.began_event) if event is not None]
        yield Finding(
            node,
            f"{listing(row.daemon for row in rows)} started on {node} at {clock(first.ts)}, {why}.",
            at=first.ts,
            until=first.quorum,
            evidence=tuple(dict.fromkeys(proofs)),
            variant="" if first.cman is None else "before-quorum",
        )


def _failed_before_quorum(start: Row, refusals: list[Row]) -> bool:
    """Return whether a daemon failed after this start, while that run of CMAN still had no quorum."""
    end = next((at for at in (start.quorum, start.cman_ended) if at is not None), inf)
    return any(row.ts is not None and start.ts <= row.ts <= end for row in refusals)


def _refused(store: Store) -> Iterator[Finding]:
    for node, rows in group_rows(store.rows(REFUSED, list(DAEMONS)), "node").items():
        lead = f"{listing(row.daemon for row in rows)} on {node} could not use CMAN at {clock(rows[0].ts)}"
        title = f"{lead} because CMAN or its fence domain was not ready."
        yield replace(report_series(node, title, rows, max_evidence=20), extra={SAYS_WHY: ""})


def _left(store: Store) -> Iterator[Finding]:
    for node, rows in group_rows(store.rows(LEFT, ROUNDING_S, list(DAEMONS)), "node").items():
        first = rows[0]
        yield Finding(
            node,
            f"{listing(row.daemon for row in rows)} ended on {node} at {clock(first.ts)}, "
            f"before Pacemaker was stopped at {clock(first.stopping)}.",
            at=first.ts,
            until=first.stopping,
            evidence=tuple(dict.fromkeys((*(row.id for row in rows), first.stopping_event))),
            variant="stopped-first",
        )
