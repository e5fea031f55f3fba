"""Copy the raw tables of one cluster of several, so that it can be derived as if the bundle had no other."""

from pcmklog.store import Store
from pcmklog.words import natural

CLUSTERS = (
    "select cluster as name, list(node order by node) as nodes from node_cluster group by cluster order by cluster"
)
# The rows of a central log by the host of each line; what belongs to nobody stays with the first cluster.
# For a cached bundle or a saved database, `raw_event` is a view, which has no `rowid`.
OWNED = """
create temp table part_event as
select r.*
from (select *, row_number() over () as position from main.raw_event) r join main.source s on s.id = r.source
left join main.node_alias a on a.host = r.host
left join main.node_cluster c on c.node = coalesce(a.node, s.node)
where c.cluster = $1 or (c.cluster is null and $2)
"""
SOURCES = """
insert into source by name
select s.* exclude (host, node, base_year, first_ts, last_ts, classified),
  coalesce(h.host, s.host) as host, 0 as classified
from main.source s
left join main.node_cluster c on c.node = s.node
left join (select source, mode(host) as host from part_event group by source) h on h.source = s.id
where h.source is not null or c.cluster = $1 or (c.cluster is null and $2 and s.role <> 'log')
order by s.id
"""
EVENTS = "insert into raw_event by name select * exclude (position) from part_event order by position"
OTHERS = {
    "chunk": "select * from main.chunk where source in (select id from source)",
    "raw_shape": "select * from main.raw_shape where source in (select id from source)",
    "setting": "select * exclude (node) from main.setting where source in (select id from source)",
    "config_error": "select * exclude (node) from main.config_error where source in (select id from source)",
    "note": "select * from main.note where path in (select path from source)",
}
# Events of a part are those of the whole bundle by their lines.
SAME = """
select p.event as part, min(w.event) as whole
from witness p join main.witness w on w.source = p.source and w.line = p.line
where p.event in (select unnest(?::bigint[])) group by p.event
"""


def list_clusters(store: Store) -> dict[str, list[str]]:
    """Return the nodes of each cluster by its name; nothing for a bundle of one cluster."""
    return {row.name: sorted(row.nodes, key=natural) for row in store.rows(CLUSTERS)}


def make_cluster_store(store: Store, number: int, name: str) -> Store:
    """Create a store with what was read of one cluster; `number` counts the clusters from 0."""
    own = store.part(f"cluster_{number}")
    for query in (OWNED, SOURCES):
        own.execute(query, name, number == 0)
    own.execute(EVENTS)
    own.execute("drop table part_event")
    for table, query in OTHERS.items():
        own.execute(f"insert into {table} by name {query}")
    return own


def map_event_ids(own: Store, events: list[int]) -> dict[int, int]:
    """Map ids of events in the store of a cluster to those in the store of the whole bundle."""
    return {row.part: row.whole for row in own.rows(SAME, events)}
