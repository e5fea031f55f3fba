"""Two nodes use the same node id.

## What it finds
A nodelist with the same id for two nodes (Corosync 3 refuses it), nodes that use one id at the same time, and
Pacemaker's messages about an id that it knows under another name.

## Why it matters
The second node stays alone or replaces the first one in the membership, and Pacemaker may fence the wrong one.
Corosync and Pacemaker identify a node by its id.

## What to do
1. [changes: nodelist] Compare the ids of the nodes:
   @show-node-list on=each
   Give each node its own `nodeid` in `nodelist` (with CMAN in cluster.conf), and use the same file on all nodes.
   A node keeps its id until its restart; see `pcmklog explain change-nodelist`.
2. [changes] If the machine is a clone, change its host name, address and corosync.conf before its first startup, and
   remove /var/lib/corosync/ringid_*.
3. Remove an entry that is left of the wrong node in Pacemaker:
   @remove-node node=<other> on=any
"""

from collections.abc import Iterator

from pcmklog.database.rows import group_rows
from pcmklog.model import SAYS_WHY, Finding, Line
from pcmklog.rule import rule
from pcmklog.rules.config._ids import SharedId, find_shared_ids
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.config import config_files
from pcmklog.store import Query, Row, Store, once
from pcmklog.words import clock, listing, times

REFUSED = Query(
    requires="corosync.config_error",
    sql="""
select id, ts, node, text, regexp_extract(text, 'Nodeid (\\S+) appears twice', 1) as nodeid from event
where kind = 'corosync.config_error' and regexp_matches(text, 'Nodeid \\S+ appears twice')
order by node, ts nulls first, id
""",
)
SAID = Query(
    requires="node.id_shared | plugin.message_invalid",
    sql="""
select id, ts, node, text, trim(fields->>'nodeid', '''"!. ') as nodeid from event
where kind = 'node.id_shared' or (kind = 'plugin.message_invalid' and text like '%claimed to be node%')
order by node, ts nulls first, id
""",
)
CONFLICTS = (
    "select id, ts from event where kind = 'node.conflict_removed' and node = ? and ts >= ? order by ts, id limit 6"
)
EXITED = "select id from event where node = ? and kind = 'corosync.failed' and ts between ? and ? + 2 limit 2"
CMAN = "select 1 from node where name = ? and stack = 'cman'"


@rule(
    "CFG703",
    "duplicate-nodeid",
    "critical",
    reads=("quorum.sync_members", "plugin.local_nodeid", "corosync.started", "node.id_shared"),
)
def duplicate_nodeid(store: Store) -> Iterator[Finding]:
    """Report duplicate node ids, from refused starts, ids in use twice, Pacemaker's messages and the files."""
    refused = store.rows(REFUSED)
    for row in refused:
        echoes = store.rows(EXITED, row.node, row.ts, row.ts)
        yield Finding(
            row.node,
            f"Corosync did not start on {row.node} at {clock(row.ts)} "
            f"because corosync.conf lists node id {row.nodeid} twice.",
            at=row.ts,
            evidence=(row.id, *(echo.id for echo in echoes), *_listed(store, row.nodeid, row.node)),
            extra={SAYS_WHY: ""},
        )
    shared = find_shared_ids(store)
    yield from (_ran(store, pair) for pair in shared)
    nodes = {pair.later.node for pair in shared}
    for node, rows in group_rows(store.rows(SAID), "node").items():
        if node not in nodes and (renamed := _find_two_names(store, rows)):
            yield renamed
        elif node not in nodes:
            count = f", {times(len(rows))}" if len(rows) > 1 else ""
            yield Finding(
                node,
                f"Two nodes use the same node id ({rows[0].nodeid or 'unknown'}) according to {node} "
                f"({clock(rows[0].ts)}{count}).",
                at=rows[0].ts,
                until=rows[-1].ts,
                evidence=tuple(row.id for row in rows[:12]),
            )
    yield from _files_only(store, nodes | {row.node for row in refused})


def _find_two_names(store: Store, rows: list[Row]) -> Finding | None:
    """Return that it is one node, if the files give its id one address but different names."""
    files = config_files.read_files(store, "corosync.conf")
    own = [
        (file.node, entry)
        for file in files
        for entry in config_files.list_nodes(file)
        if entry.nodeid == rows[0].nodeid
    ]
    names = {entry.name: node for node, entry in own if entry.name and entry.addresses}
    if len(names) < 2 or len({entry.addresses for _, entry in own}) > 1:
        return None
    where = listing(f"{name} in the corosync.conf of {node}" for name, node in names.items())
    return Finding(
        rows[0].node,
        f"The node with id {rows[0].nodeid} has had two names since {clock(rows[0].ts)}: {where}.",
        at=rows[0].ts,
        until=rows[-1].ts,
        evidence=(*(row.id for row in rows[:12]), *(line for _, entry in own for line in entry.lines)),
        variant="two-names",
    )


def _ran(store: Store, pair: SharedId) -> Finding:
    """A node that came up with an id which another node has used already."""
    later, earlier, rejected = pair
    conflicts = store.rows(CONFLICTS, later.node, later.ts)
    moments = [event.ts for event in (*rejected, *conflicts)]
    began = rejected[0].ts if rejected else later.ts
    effect = f". The other nodes rejected its packets {times(len(rejected))}" if rejected else ""
    copied = store.one(CMAN, later.node) is not None
    return Finding(
        later.node,
        f"{later.node} started at {clock(began)} with node id {later.nodeid}, which {earlier.node} already uses"
        f"{effect}.",
        at=began,
        until=max(moments, default=None),
        evidence=(
            *(event.id for event in rejected[:6]),
            later.id,
            earlier.id,
            *(event.id for event in conflicts),
            *_listed(store, later.nodeid),
        ),
        nodes=(later.node, earlier.node),
        advice=get_advice("CFG703", "copied-nodename") if copied else "",
    )


def _listed(store: Store, nodeid: str, node: str | None = None) -> Iterator[Line]:
    """The lines of the files, those of one node if it is named, that give the id."""
    return (line for owner, line in _by_id(store).get(nodeid, ()) if node is None or owner == node)


@once
def _by_id(store: Store) -> dict[str, list[tuple[str | None, Line]]]:
    """By node id: the lines of the files that give it, and whose file each is in."""
    found: dict[str, list[tuple[str | None, Line]]] = {}
    for file in config_files.read_files(store, "corosync.conf"):
        for entry in config_files.list_nodes(file):
            found.setdefault(entry.nodeid, []).extend((file.node, line) for line in entry.lines[:1])
    return found


def _files_only(store: Store, told: set[str | None]) -> Iterator[Finding]:
    """An id that stands twice in one file."""
    for file in (*config_files.read_files(store, "corosync.conf"), *config_files.read_files(store, "cluster.conf")):
        numbered = (entry for entry in config_files.list_nodes(file) if entry.nodeid)
        for nodeid, entries in group_rows(numbered, "nodeid").items():
            if len(entries) > 1 and file.node not in told:
                names = listing(entry.name or ", ".join(entry.addresses) for entry in entries)
                yield Finding(
                    file.node,
                    f"The configuration of {file.node or 'the cluster'} gives node id {nodeid} to {names}.",
                    evidence=tuple(line for entry in entries for line in entry.lines),
                )
