"""Who speaks in which source: the raw events, counted once for all who ask."""

from pcmklog.database.once import once
from pcmklog.database.store import Row, Store

SPEAKERS = """
select r.source, r.host, coalesce(d.family, '') as family,
  coalesce(d.family <> 'system' and d.role not in ('qnetd', 'init_script'), false) as member,
  r.kind = 'agent.complained' or r.daemon = '-' as agent,   -- or a table without a column for the daemon
  count(*) as n, min(r.line) as first
from raw_event r left join daemon d on d.name = r.daemon where r.host <> '' group by all order by r.source, first
"""


@once
def count_events_by_host(store: Store) -> list[Row]:
    """Count the raw events by source, host and daemon family, in the order of their first lines.

    `member` is set if the daemon only runs on members of a cluster.
    """
    return store.rows(SPEAKERS)
