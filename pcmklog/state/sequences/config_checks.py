"""Tell the last line of `corosync -t` from the end of the daemon.

The check is a second process that reads the configuration and logs `exiting normally`, without a banner (exec/main.c).
The daemon unloads its services before it logs the same.
"""

from pcmklog.common.windows import SHUTDOWN_S
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.state.sequences.run_tracker import CONFIG_CHECKED, MESSAGING_STOP_KINDS
from pcmklog.store import Query, Store

MAX_CHECK_S = 2.0  # a check may log warnings before its last line
# The daemon forks after its banner, so the pid of those lines says nothing.
EXITS = """
with logged as (select id, node, ts, pid, kind from event where role = 'messaging' and pid is not null),
exits as (select * from logged where kind = 'corosync.exited'),
stops as (select node, ts from event where kind in (select unnest($1::varchar[]))),
own as (select node, pid, ts from logged semi join exits using (node, pid)),
running as (select node, ts, pid from logged where kind not in ('corosync.started', 'corosync.features')),
ends as (select node, ts, pid from exits)
select e.id, r.pid <> e.pid as follows_another,
  exists (select 1 from logged o where o.node = e.node and o.ts < e.ts - $2) as follows_any
from exits e
asof left join stops s on s.node = e.node and s.ts <= e.ts + $2
asof left join ends x on x.node = e.node and x.ts < e.ts - $2
asof left join own o on o.node = e.node and o.pid = e.pid and o.ts < e.ts - $2
asof left join running r on r.node = e.node and r.ts < e.ts - $2
where o.ts is null and (s.ts is null or s.ts < e.ts - $3 or x.ts >= s.ts)
  and e.id in (select id from event where contains(text, 'exiting normally'))
"""


def mark_config_checks(store: Store) -> None:
    """Relabel the exit events of `corosync -t` configuration checks, so that they do not count as the daemon's.

    With a kind of their own, no later stage takes them for a stop or for a sign of life.
    """
    if not store.one(
        Query(
            "select 1 as one from event where kind = 'corosync.exited' and pid is not null limit 1",
            requires="corosync.exited",
        )
    ):
        return
    exits = store.rows(EXITS, [*MESSAGING_STOP_KINDS], MAX_CHECK_S, SHUTDOWN_S)
    # An excerpt may have nothing but the last line of the daemon.
    checks = [row.id for row in exits if row.follows_another or not (row.follows_any or is_excerpt(store))]
    if checks:
        store.execute(
            "update event set kind = ?, role = '' where id in (select unnest(?::bigint[]))", CONFIG_CHECKED, checks
        )
