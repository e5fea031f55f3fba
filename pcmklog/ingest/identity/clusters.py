"""Assign nodes to clusters, where a folder or a central log has several.

Nodes belong together when a configuration, a status output or a line of a log names them together.  Two clusters are
told apart only if both have members that are named together, and nothing names one of either beside one of the other.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable
from os.path import commonpath
from pathlib import PurePosixPath

from pcmklog.store import Query, Store
from pcmklog.words import natural

# Members as one file or one status output lists them, with the node that it is of.
# Clusters in separate networks can use the same addresses, so an address links only files with the same cluster name.
LISTED = r"""
select 'file ' || s.source as place, coalesce(a.node, concat_ws(' in ', s.value, c.value)) as member
from setting s left join node_alias a on a.host = s.value
left join setting c on c.source = s.source and c.path = 'totem.cluster_name' and ends_with(s.path, '_addr')
where (s.file = 'corosync.conf' and regexp_matches(s.path, '^nodelist\.node\[\d+\]\.(name|ring\d_addr)$'))
   or (s.file = 'cluster.conf' and regexp_matches(s.path, 'clusternode\[\d+\]\.name$'))
   or (s.file = 'cib.xml' and regexp_matches(s.path, '^node\[\d+\]\.uname$'))
union all
select 'file ' || id, node from source where node is not null and role = 'config'
order by place, member
"""
SHOWN = Query(
    requires="snapshot",
    sql="""
select 'status ' || f.snapshot as place, coalesce(a.node, f.name) as member
from snapshot_fact f left join node_alias a on a.host = f.name
where f.subject = 'node'
union
select 'status ' || s.id, o.node from snapshot s join source o on o.id = s.source where o.node is not null
order by place, member
""",
)
# Nodes that a line of one of them names.
LOGGED = """
with line as (
  select coalesce(a.node, s.node) as node, r.fields
  from raw_event r join source s on s.id = r.source left join node_alias a on a.host = r.host
  where starts_with(r.kind, 'node.') or starts_with(r.kind, 'cpg.') or starts_with(r.kind, 'fencing.')
     or starts_with(r.kind, 'election.') or starts_with(r.kind, 'dc.') or r.kind = 'plugin.member'
)
select distinct l.node, b.node as other
from line l, unnest([l.fields->>'node', l.fields->>'target', l.fields->>'origin', l.fields->>'executor']) as n(name)
join node_alias b on b.host = n.name
where l.node is not null and l.node <> b.node
order by all
"""
# The members that each node's own lines report, whether or not the bundle has their logs.
REPORTED = """
select coalesce(a.node, s.node) as node, list(distinct coalesce(b.node, r.fields->>'node')) as members
from raw_event r join source s on s.id = r.source
left join node_alias a on a.host = r.host left join node_alias b on b.host = (r.fields->>'node')
where r.kind = 'node.state' and (r.fields->>'node') <> ''
group by all
"""
NAMES = """
select coalesce(s.node, '') as node, value as name from setting s
where path in ('totem.cluster_name', 'cluster.name', 'property.cluster-name') and value <> ''
  and file not like '% backup' order by source, line
"""
FILES = "select node, path from source where node is not null order by id"


def assign_clusters(store: Store) -> None:
    """Fill the table `node_cluster`."""
    store.script("cluster")
    named = {row.node for row in (*store.table("node_alias"), *store.sources) if row.node is not None}
    nodes = sorted(sorted(named), key=natural)
    if len(nodes) < 2:
        return
    groups = _Groups(nodes)
    places: dict[str, list[str]] = defaultdict(list)
    for row in (*store.rows(LISTED), *store.rows(SHOWN)):
        places[row.place].append(row.member)
    for members in places.values():
        groups.join(members)
    if len(groups.group(nodes)) > 1:
        for row in store.rows(LOGGED):
            groups.join((row.node, row.other))
    found = groups.group(nodes)
    if len(found) < 2:
        return
    sole_nodes = _find_sole_logged_members(store)
    strong = [group for group in found if len(group) > 1 or group[0] in sole_nodes]
    if len(strong) < 2:
        return
    for group in found:
        if len(group) == 1 and group[0] not in sole_nodes:
            _find_nearest_cluster(store, group[0], strong).append(group[0])
    names = _name_clusters(store, strong)
    rows = [(node, name) for name, group in zip(names, strong, strict=True) for node in group]
    store.add_tuples("node_cluster", ("node", "cluster"), rows)


def _find_sole_logged_members(store: Store) -> set[str]:
    """Return the nodes that report a cluster of their own, of whose other members the bundle has no logs.

    Such a node reports itself and at least one peer, and no other node reports any of them.
    """
    reported = {row.node: set(row.members) for row in store.rows(REPORTED)}
    reporters = Counter(member for members in reported.values() for member in members)
    complete = {node: members for node, members in reported.items() if node in members and len(members) > 1}
    return {node for node, members in complete.items() if all(reporters[member] == 1 for member in members)}


class _Groups:
    """Names that belong together (union-find)."""

    def __init__(self, names: Iterable[str]) -> None:
        self.above = {name: name for name in names}

    def find_root(self, name: str) -> str:
        """Return the name that stands for the group."""
        self.above.setdefault(name, name)
        while self.above[name] != name:
            self.above[name] = name = self.above[self.above[name]]
        return name

    def join(self, names: Iterable[str]) -> None:
        """Make one group of all groups that the names are in."""
        first, *others = map(self.find_root, names)
        for other in others:
            self.above[self.find_root(other)] = self.find_root(first)

    def group(self, names: Iterable[str]) -> list[list[str]]:
        """Return the names by group, in their order."""
        found: dict[str, list[str]] = defaultdict(list)
        for name in names:
            found[self.find_root(name)].append(name)
        return list(found.values())


def _find_nearest_cluster(store: Store, node: str, clusters: list[list[str]]) -> list[str]:
    """Return the cluster whose files stand nearest to those of a node that nothing names together with others."""
    folders: dict[str, list[str]] = defaultdict(list)
    for row in store.rows(FILES):
        folders[row.node].append(str(PurePosixPath(row.path.replace("!", "/")).parent))

    def near(cluster: list[str]) -> int:
        shared = (commonpath((own, other)) for own in folders[node] for name in cluster for other in folders[name])
        return max((len(PurePosixPath(path).parts) for path in shared), default=0)

    return max(clusters, key=near)


def _name_clusters(store: Store, clusters: list[list[str]]) -> list[str]:
    """Return the configured name of each; its members where it has none, or shares it with another."""
    configured = store.rows(NAMES)
    found = [next((row.name for row in configured if row.node in cluster), "") for cluster in clusters]
    return [
        name if name and found.count(name) == 1 else ", ".join(cluster)
        for name, cluster in zip(found, clusters, strict=True)
    ]
