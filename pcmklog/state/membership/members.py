"""The name of each node id, from the logs and the configuration: the table `member_name`."""

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, get_first_field, group_rows
from pcmklog.store import Query, Row, Store, once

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
NODELIST_ADDRESSES = Query(
    requires="setting:corosync.conf",
    sql=r"""
select a.value as address, n.value as name from setting a join setting n on n.source = a.source
  and n.path = regexp_replace(a.path, '\.ring\d+_addr$', '.name')
where a.file = 'corosync.conf' and a.path like 'nodelist.node[%].ring%!_addr' escape '!'
""",
)
NAMELESS = frozenset({"", ".pending.", "<null>", "(null)", "unknown"})


def fill_member_names(store: Store) -> None:
    """Fill `member_name`, and put the names in place of the ids in status output."""
    votes: dict[str, Counter[str]] = defaultdict(Counter)
    alias = dict(store.table("node_alias"))
    for nodeid, name, trust, n in _list_candidates(store, alias):
        if nodeid and name and name not in NAMELESS:
            votes[nodeid][name] += trust * 1000 + min(n, 900)
    known = {nodeid: max(sorted(count), key=count.__getitem__) for nodeid, count in sorted(votes.items())}
    known = {nodeid: alias.get(name, name) for nodeid, name in known.items()}
    known |= _infer_names(store, _map_addresses(store) | known)
    store.insert("member_name", {"nodeid": [*known], "name": [*known.values()]})
    if known and store.has("snapshot_fact"):
        store.execute(STATUS_IDS)


def map_node_ids(store: Store) -> dict[str, str]:
    """Return the name of each node id."""
    return dict(store.table("member_name"))


def map_member_names(store: Store) -> dict[str, str]:
    """Return the name of each node id and of each address."""
    return _map_addresses(store) | map_node_ids(store)


def resolve_node_ids(text: str | None, known: dict[str, str]) -> set[str]:
    """Return the names for a list of node ids, `1 3` or `1, 3`."""
    return {known.get(word, f"node {word}") for word in _split_ids(text)}


def _list_candidates(store: Store, alias: Mapping[str, str]) -> Iterator[tuple[Any, Any, int, int]]:
    """Yield ids with a name, how far that is trusted, and how often it occurs."""
    for query in (LOGGED, PROXMOX, CIB):
        yield from store.rows(query)
    yield from ((node.nodeid, node.name, 3, 1) for node in store.table("node"))
    # A member that is alone is the node itself, which counts as two witnesses.
    alone = [
        (get_first_field(e, "members"), e.node)
        for e in store.events("quorum.members")
        if get_first_field(e, "count") == "1"
    ]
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
    lost = TimeIndex(event for event in store.events("node.state") if get_first_field(event, "state") == "lost")
    for ring in store.events("totem.membership_formed"):
        if (left := get_first_field(ring, "left")) and left.isdigit() and ring.node is not None and ring.ts is not None:
            yield from (
                (left, get_first_field(event, "node")) for event in lost.between([ring.node], ring.ts, ring.ts + 2)
            )


def _split_ids(text: str | None) -> list[str]:
    return (text or "").replace(",", " ").split()


def _infer_names(store: Store, logged: Mapping[str, str]) -> dict[str, str]:
    """Return the names that follow by elimination: the only id and the only name that are left belong together."""
    known = dict(logged)
    left = [event for event in store.events("totem.membership_formed") if get_first_field(event, "left")]
    for gone, named in _match_ids_and_names(store, left):
        ids, names_left = gone - set(known), named - set(known.values())
        if len(ids) == len(names_left) == 1:
            known[ids.pop()] = names_left.pop()
    lists = [
        event for event in store.events("quorum.members", "quorum.sync_members") if get_first_field(event, "members")
    ]
    for event in lists:
        if get_first_field(event, "count") == "1" and event.node:
            known.setdefault(event.fields["members"].strip(), event.node)
    known = dict(_find_own_ids(store, lists, known)) | known
    member_lists = {event.fields["members"] for event in lists} | {event.fields["left"] for event in left}
    nameless = {word for members in member_lists for word in _split_ids(members)} - set(known)
    others = {row.name for row in store.table("node")} - set(known.values())
    # Whoever logs that an id left has another one.
    others -= {event.node for event in left if nameless & set(_split_ids(event.fields["left"]))}
    if len(nameless) == len(others) == 1:
        known[nameless.pop()] = others.pop()
    return {nodeid: name for nodeid, name in known.items() if nodeid not in logged}


def _find_own_ids(store: Store, lists: Iterable[Row], known: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield the id that is in all member lists of a node, and to which it has no link."""
    for node, own in group_rows(lists, "node").items():
        if node and node not in known.values():
            always = set.intersection(*({*_split_ids(event.fields["members"])} for event in own))
            linked = {event.fields.get("host") for event in store.events("knet.link_up", node=node)}
            if len(ids := always - linked - known.keys()) == 1:
                yield ids.pop(), node


@once
def _map_addresses(store: Store) -> dict[str, str]:
    return {address: name for address, name in sorted(_list_addresses(store)) if address}


def _list_addresses(store: Store) -> Iterator[tuple[str, str]]:
    """Yield addresses with the names of their nodes."""
    yield from ((address, node.name) for node in store.table("node") for address in node.addresses or ())
    yield from store.rows(NODELIST_ADDRESSES)
    for event in store.events("node.updated"):
        if (name := get_first_field(event, "node")) and name not in NAMELESS:
            yield from (
                (address, name) for address in re.findall(r"ip\(([^)]+)", get_first_field(event, "addresses") or "")
            )


def _match_ids_and_names(store: Store, rings: Iterable[Row]) -> Iterator[tuple[set[str], set[str]]]:
    """Yield the ids that left each ring according to Corosync, with the names that Pacemaker logged then."""
    lost = (
        event
        for event in store.events("node.state", "node.status")
        if get_first_field(event, "state") in ("lost", "offline")
    )
    reported = TimeIndex([*lost, *store.events("dc.left", "node.unclean", "fencing.scheduled")])
    # Proxmox HA looks every ten seconds.
    missed = TimeIndex(event for event in store.events("ha.node_state") if get_first_field(event, "to") == "unknown")
    for ring in rings:
        if ring.ts is not None and all(map(str.isdigit, ids := ring.fields["left"].split())):
            near = reported.between([ring.node], ring.ts - 1, ring.ts + 3)
            near += missed.between([ring.node], ring.ts, ring.ts + 15)
            yield {*ids}, {name for event in near if (name := get_first_field(event, "node", "target")) is not None}
