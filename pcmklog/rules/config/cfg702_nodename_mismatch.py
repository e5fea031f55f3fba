"""The node name or address in the configuration does not match the host.

## What it finds
- A cluster.conf without an entry for the host.
- A `nodename` (CMAN in corosync.conf) that is the name of another host.
- A node id or address that Corosync uses but the configuration does not assign to this node.
- A host name that resolves to the loopback address.
- Errors of the daemons about these. Capital letters in a node name are information.

## Why it matters
The node does not join the cluster, or fencing may hit the wrong node. CMAN does not start without an entry for its
host; with a copied name two nodes share one name and one node id.

## What to do
1. [changes] Make sure that the host name of <node> and its name in the configuration match. Compare them:
   @show-host-name
   @show-node-list
2. [changes] With CMAN, set `nodename` in the `cman` section of corosync.conf to the name of the host, on each host
   separately. In cluster.conf the `name` of the clusternode must be the name of the host.
3. [changes: nodelist] In `nodelist`, use the same `name`, `nodeid` and `ring0_addr` on all nodes.
4. [asks] Check that the host has the configured address, and that its name does not resolve to 127.0.0.1:
   @resolve-own-name
   @show-addresses
5. [reads] A node that runs keeps its old name; see `pcmklog explain change-nodelist`.
   @goal node-runs when='If Corosync refused to start'
"""

from collections.abc import Iterator
from dataclasses import replace
from ipaddress import ip_address
from math import inf

from pcmklog.database.near import TimeIndex, load_event_times
from pcmklog.database.rows import add_columns, coalesce, get_first_field, group_rows
from pcmklog.ingest.identity.host_keys import get_host_keys
from pcmklog.model import SAYS_WHY, Finding, Line
from pcmklog.rule import rule
from pcmklog.rules.config._ids import CMAN_NAMES, find_shared_ids
from pcmklog.rules.engine.series import report_series
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.config import config_files
from pcmklog.state.host.network.bound_addresses import find_own_entry
from pcmklog.state.nodes.run_index import list_started_runs
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, listing

SAID = Query(
    requires="node.name_mismatch | cman.config_error",
    sql="""
select id, ts, node, text from event
where kind = 'node.name_mismatch'
  or (
    kind = 'cman.config_error'
    and regexp_matches(text, 'node ?name|no nodeid in cluster.conf|resolves to localhost', 'i')
  )
order by node, ts nulls first, id
""",
)
LOOPBACK = ("16777343", "2130706433")  # 127.0.0.1 as a number, in either order of bytes
MEMBER = {"messaging", "mcp", "fenced", "controller", "cib"}
WITNESSES = """
select id from event
where node = ? and ts between ? and ? + 5
  and kind in ('quorum.sync_members', 'quorum.sync_joined', 'quorum.members', 'quorum.waiting_for_all',
               'totem.membership_formed')
order by ts, id limit 6
"""
INVOKED = """
select id from event where node = ? and kind in ('pacemakerd.invoked', 'daemon.core_directory') order by ts, id limit 3
"""
CAPITALS = "No service is affected. Pacemaker recommends node names in lower case."


@rule("CFG702", "nodename-mismatch", "error", reads=("corosync.started", "pacemakerd.invoked", "cman.started"))
def nodename_mismatch(store: Store) -> Iterator[Finding]:
    """Report node names, ids and addresses that do not match the host, from the daemons' messages and the files."""
    said: dict[str | None, list[Row]] = group_rows(store.rows(SAID), "node")
    for node, rows in said.items():
        rejection = rows[0].text.rstrip(".")
        title = f"The configuration does not match the host name of {node} ({clock(rows[0].ts)}): {rejection}."
        yield replace(report_series(node, title, rows), extra={"rejection": rejection, "mismatched host": node or ""})
    yield from _loopback(store)
    logged = sorted(node.name for node in store.table("node") if node.has_logs and node.name not in said)
    hosts = [name for name in logged if load_event_times(store)[name].roles.keys() & MEMBER]
    unnamed = list(_unnamed(store, hosts))
    yield from unnamed
    yield from _called(store, {*said, *(finding.node for finding in unnamed)})
    yield from _ran_otherwise(store)


def _called(store: Store, told: set[str | None]) -> Iterator[Finding]:
    """What the logs of CMAN show of a `nodename` that was copied, where the file is not in the bundle."""
    cman = {row.name for row in store.table("node") if row.stack == "cman"}
    shorten = get_host_keys(store).shorten
    for row in store.rows(CMAN_NAMES):
        if row.node not in told and shorten(row.name) != shorten(row.node):
            told.add(row.node)
            yield Finding(
                row.node,
                f"CMAN on {row.node} has been using the node name {row.name} since {clock(row.began)}.",
                at=row.began,
                evidence=tuple(row.ids[:6]),
            )
    for later, earlier, _ in find_shared_ids(store):
        if {later.node, earlier.node} <= cman and not {later.node, earlier.node} & told:
            told.add(later.node)
            yield Finding(
                later.node,
                f"{later.node} probably has the nodename of {earlier.node}. CMAN gave both the node id "
                f"{later.nodeid} ({clock(later.ts)}).",
                at=later.ts,
                evidence=(later.id, earlier.id),
                nodes=(later.node, earlier.node),
                confidence=0.7,
                variant="other-nodename",
            )


def _loopback(store: Store) -> Iterator[Finding]:
    """A node id that is 127.0.0.1 as a number; and names with capitals, which work but are not advised."""
    told: set[str | None] = set()
    for event in store.events("plugin.local_nodeid", "node.name_capitals"):
        capitals = event.kind == "node.name_capitals"
        if event.node in told or not (capitals or event.fields.get("nodeid") in LOOPBACK):
            continue
        told.add(event.node)
        yield Finding(
            event.node,
            f"The name of {event.node} has capital letters, which Pacemaker discourages."
            if capitals
            else f"{event.node} took its node id from 127.0.0.1 at {clock(event.ts)} because its name resolves to the "
            "loopback address.",
            at=event.ts,
            evidence=(event.id,),
            severity="info" if capitals else None,
            explanation=CAPITALS if capitals else "",
            advice=get_advice("CFG702", "upper-case") if capitals else "",
            extra={} if capitals else {SAYS_WHY: ""},
        )


def _unnamed(store: Store, hosts: list[str]) -> Iterator[Finding]:
    """Hosts whose own file names others only, or gives them the name of another."""
    shorten = get_host_keys(store).shorten
    for file in (*config_files.read_files(store, "cluster.conf"), *config_files.read_files(store, "corosync.conf")):
        if file.node not in hosts:
            continue
        nodename = file.get("cluster.cman.nodename")
        if nodename and shorten(nodename) != shorten(file.node or ""):
            yield Finding(
                file.node,
                f"nodename in the configuration of {file.node} is {nodename}, not the name of the host.",
                evidence=tuple(file.locate("cluster.cman.nodename")),
                extra={"nodename": nodename},
                variant="other-nodename",
            )
            continue
        named = [entry for entry in config_files.list_nodes(file) if entry.name]
        if not named or any(path.startswith("nodelist.") for path in file.values):
            continue
        if shorten(file.node or "") not in {shorten(entry.name) for entry in named}:
            yield Finding(
                file.node,
                f"cluster.conf on {file.node} has no entry for this host, only for "
                f"{listing(entry.name for entry in named)}.",
                evidence=(
                    *(line for entry in sorted(named, key=lambda entry: entry.name in hosts) for line in entry.lines),
                    *(row.id for row in store.rows(INVOKED, file.node)),
                ),
                variant="no-entry",
            )


def _ran_otherwise(store: Store) -> Iterator[Finding]:
    configured, keys = config_files.read_files(store, "corosync.conf"), get_host_keys(store)
    for life in _alone(store):
        expected = [
            (file, entry)
            for file in configured
            for entry in config_files.list_nodes(file)
            if entry.name and keys.shorten(entry.name) == keys.shorten(life.node)
        ]
        if not expected:
            continue
        entry = find_own_entry(store, life.node)
        if entry and entry.name and all(entry.name != other.name for _, other in expected):
            continue  # it runs as its own file says, and that differs from its peers'
        wrong = _wrong_id(life, expected) or _wrong_address(life, expected)
        if wrong is None:
            continue
        told, lines, event = wrong
        around = store.rows(WITNESSES, life.node, life.began, life.began)
        yield Finding(
            life.node,
            f"Corosync on {life.node} started at {clock(life.began)} with {told}.",
            at=life.began,
            evidence=(event, *(row.id for row in around if row.id != event), *lines),
        )


Expected = list[tuple[config_files.ConfigFile, config_files.NodeEntry]]
Wrong = tuple[str, tuple[Line, ...], int]


def _wrong_id(life: Row, expected: Expected) -> Wrong | None:
    """A node id that most files do not have for it; one that they give to another node is CFG703."""
    if life.nodeid is None:
        return None
    event, own = life.nodeid
    others = [(file, entry) for file, entry in expected if entry.nodeid and entry.nodeid != own]
    taken = any(
        e.nodeid == own for file, entry in others for e in config_files.list_nodes(file) if e.name != entry.name
    )
    if taken or 2 * len(others) <= len(expected):
        return None
    whose = listing(file.node or "the cluster" for file, _ in others)
    lines = tuple(line for _, entry in others for line in entry.lines[:1])
    return f"node id {own}, but the configuration of {whose} has {listing(e.nodeid for _, e in others)}", lines, event


def _wrong_address(life: Row, expected: Expected) -> Wrong | None:
    """A local address that nobody's file has for it."""
    if life.address is None:
        return None
    event, own = life.address
    known = {address for _, entry in expected for address in entry.addresses}
    if not known or not all(config_files.is_address(address) for address in (own, *known)):
        return None
    if ip_address(own) in {ip_address(address) for address in known}:
        return None
    lines = tuple(line for _, entry in expected for line in entry.lines[2:])
    return f"the address {own}, but the configuration has {listing(sorted(known))}", lines, event


def _alone(store: Store) -> Iterator[Row]:
    """The address and node id, each behind its event, with which a Corosync came up that stayed alone to its end."""
    lists = [*store.events("quorum.sync_members", "quorum.members")]
    several = TimeIndex(event for event in lists if get_first_field(event, "count") not in (None, "1"))
    own = TimeIndex(
        event for event in lists if event.kind == "quorum.sync_members" and get_first_field(event, "count") == "1"
    )
    links = TimeIndex(
        e for e in store.events("totem.link_configured", "totem.interface_up") if get_first_field(e, "link") != "1"
    )
    for life in list_started_runs(store, "messaging"):
        if life.began is not None and not several.has(life.node, life.began, coalesce(life.ended, inf)):
            link, view = (told.first(life.node, life.began - 0.5, life.began + 30) for told in (links, own))
            address, nodeid = (
                link and (link.id, get_first_field(link, "address")),
                view and (view.id, get_first_field(view, "members")),
            )
            yield add_columns(life, address=address, nodeid=nodeid)
