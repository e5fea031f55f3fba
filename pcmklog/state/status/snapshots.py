"""The tables `snapshot` and `snapshot_fact`, with nodes by their names and times on the cluster clock."""

from pcmklog.ingest.time.daylight_saving import find_utc_offset
from pcmklog.state.nodes.misnamed import find_wrong_names
from pcmklog.state.renames import list_node_renames
from pcmklog.store import Store

TIMES = """
select 'snapshot' as tab, rowid as place, id as snapshot, node, local, zone from snapshot where local is not null
union all
select 'snapshot_fact', f.rowid, f.snapshot, s.node, f.local, f.zone
from snapshot_fact f join snapshot s on s.id = f.snapshot where f.local is not null
"""
DATED = """
update {table} set ts = t.ts from (select unnest(?::bigint[]) as place, unnest(?::double[]) as ts) t
where t.place = {table}.rowid
"""
NAMED = """
update {table} set {column} = a.node from node_alias a where a.host = {table}.{column}
"""
# Output that lists a renamed node under both names has an entry that was left behind.
NOT_LEFT_BEHIND = """
and not (a.host in (select unnest(?::varchar[])) and (snapshot_fact.snapshot, a.node) in (
  select (snapshot, name) from snapshot_fact where subject = 'node'
))
"""
RUN_ON = """
update snapshot set node = coalesce(
  (select a.node from node_alias a where a.host = snapshot.host order by a.node limit 1),
  (select s.node from source s where s.id = snapshot.source)
)
"""


def resolve_nodes_and_times(store: Store) -> None:
    """Fill in the node names and cluster-clock times that were unknown when status output was read."""
    if not store.has("snapshot"):
        return
    store.execute(RUN_ON)
    for table, column in (("snapshot", "dc"), ("snapshot_fact", "node")):
        store.execute(NAMED.format(table=table, column=column))
    former = [rename.old for rename in list_node_renames(store)] + sorted(find_wrong_names(store))
    named = NAMED.format(table="snapshot_fact", column="name") + " and snapshot_fact.subject in ('node', 'fencing')"
    if former:
        store.execute(named + NOT_LEFT_BEHIND, former)
    else:
        store.execute(named)
    _convert_times(store)


def _convert_times(store: Store) -> None:
    """Fill `ts`.  A time without a zone is in that of the node that ran the command, else of the first node.

    Some releases name the zone for a part of their times only.  If nothing tells the zone of the nodes, all times of
    such output stay as they are printed, like those of the logs; without logs, all are in the zone that it names.
    """
    rows = store.rows(TIMES)
    zones = {row.node: row for row in sorted(store.table("node_zone"), key=lambda row: row.node)}
    partly_named = {row.snapshot for row in rows if row.zone is None}
    has_logs = any(row.role == "log" and row.first_ts is not None for row in store.sources)
    named = {} if has_logs else {row.snapshot: row.zone for row in rows if row.zone is not None}
    times: dict[str, dict[int, float]] = {}
    for row in rows:
        own = zones.get(row.node) or next(iter(zones.values()), None)
        if own is None and row.snapshot in named:
            east = named[row.snapshot] if row.zone is None else row.zone
        elif own is None:
            east = 0.0 if row.snapshot in partly_named else row.zone
        elif row.zone is None:
            east = find_utc_offset(store, own.zone, row.local) if own.zone else own.utc_offset
        else:
            east = row.zone
        times.setdefault(row.tab, {})[row.place] = row.local - east
    for table, converted in times.items():
        store.execute(DATED.format(table=table), [*converted], [*converted.values()])
