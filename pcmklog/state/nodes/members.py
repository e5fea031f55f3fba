"""The name of each node id, from the logs and the configuration: the table `member_name`."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping
from typing import Any

from pcmklog.database.near import Near
from pcmklog.database.rows import coalesce, hole
from pcmklog.store import Query, Store

LOGGED = """
select fields->>'nodeid' as nodeid, fields->>'node' as name, 1 as trust, count(*) as n from event
where kind in (
  'node.has_id', 'node.state', 'node.renamed', 'plugin.member', 'cpg.joined', 'cpg.member', 'cpg.left',
  'plugin.node_state'
)
group by all
"""
# Proxmox VE lists its members as node id and process, which the nodes' own lines have.
PROXMOX = Query(
    requires="pmxcfs.members",
    sql="""
select split_part(member, '/', 1), any_value(own.node), 2, 1
from (select distinct unnest(str_split(fields->>'members', ', ')) as member from event where kind = 'pmxcfs.members')
join (select distinct node, pid from event where daemon = 'pmxcfs' and node is not null) own
  on own.pid::varchar = split_part(member, '/', 2)
group by member having count(*) = 1
""",
)
CIB = Query(
    requires="setting:cib.xml",
    sql="""
select i.value, n.value, 1, count(*) from setting i
join setting n on n.source = i.source and n.path = replace(i.path, '.id', '.uname')
where i.file = 'cib.xml' and i.path like 'node[%].id' group by all
""",
)
# Status output that has a node's id in place of its name: `1`, or `node 1`.
STATUS_IDS = """
update snapshot_fact set name = m.name from member_name m
where subject in ('node', 'fencing') and snapshot_fact.name in (m.nodeid, 'node ' || m.nodeid);
update snapshot_fact set node = m.name from member_name m where node in (m.nodeid, 'node ' || m.nodeid)
"""
NAMELESS = frozenset({"", ".pending.", "<null>", "(null)", "unknown"})


def fill_member_names(store: Store) -> None:
    """Fill `member_name`, and put the names in place of the ids in status output."""
    votes: dict[str, Counter[str]] = defaultdict(Counter)
    alias = dict(store.table("node_alias"))
    for nodeid, name, trust, n in _list_candidates(store, alias):
        if nodeid and name and name not in NAMELESS:
            votes[nodeid][name] += trust * 1000 + min(n, 900)
    known = {nodeid: max(sorted(count), key=count.__getitem__) for nodeid, count in sorted(votes.items())}
    names = [alias.get(name, name) for name in known.values()]
    store.insert("member_name", {"nodeid": [*known], "name": names})
    if known and store.has("snapshot_fact"):
        store.execute(STATUS_IDS)


def map_node_ids(store: Store) -> dict[str, str]:
    """Return the name of each node id."""
    return dict(store.table("member_name"))


def resolve_node_ids(text: str | None, known: dict[str, str]) -> set[str]:
    """Return the names for a list of node ids, `1 3` or `1, 3`."""
    return {known.get(word, f"node {word}") for word in (text or "").replace(",", " ").split()}


def _list_candidates(store: Store, alias: Mapping[str, str]) -> Iterator[tuple[Any, Any, int, int]]:
    """Yield ids with a name, how far that is trusted, and how often it occurs."""
    for query in (LOGGED, PROXMOX, CIB):
        yield from store.rows(query)
    yield from ((node.nodeid, node.name, 3, 1) for node in store.table("node"))
    # A member that is alone is the node itself, which counts as two witnesses.
    alone = [(hole(e, "members"), e.node) for e in store.events("quorum.members") if hole(e, "count") == "1"]
    for trust, pairs in ((1, alone), (1, alone), (2, _list_configured(store, alias)), (0, _list_sole_losses(store))):
        yield from ((nodeid, name, trust, n) for (nodeid, name), n in Counter(pairs).items())


def _list_configured(store: Store, alias: Mapping[str, str]) -> Iterator[tuple[Any, Any]]:
    rows = [*store.settings("corosync.conf"), *store.settings("cluster.conf")]
    values = {(row.source, row.path): row.value for row in reversed(rows)}
    for row in rows:
        if row.path.endswith(".nodeid") and "node[" in row.path:
            name, host = (values.get((row.source, row.path.replace(".nodeid", to))) for to in (".name", ".ring0_addr"))
            yield row.value, coalesce(name, alias.get(host or ""), host)


def _list_sole_losses(store: Store) -> Iterator[tuple[Any, Any]]:
    """Yield an id and a name where one member left and one node is called lost."""
    lost = Near(event for event in store.events("node.state") if hole(event, "state") == "lost")
    for ring in store.events("totem.membership_formed"):
        if (left := hole(ring, "left")) and left.isdigit() and ring.node is not None and ring.ts is not None:
            yield from ((left, hole(event, "node")) for event in lost.between([ring.node], ring.ts, ring.ts + 2))
