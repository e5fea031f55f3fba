"""The CIB has an entry for a node that no longer exists or was renamed.

## What it finds
Nodes in cib.xml that are not in the configuration of Corosync or CMAN (except Pacemaker Remote nodes), one name with
two ids, and Pacemaker's messages about a node whose id has changed. If corosync.conf has no node names, the node ids
are compared. An entry that is found by its id is only information while fencing is disabled.

## Why it matters
Services may start late: Pacemaker treats the old entry as an offline node and may fence it before it starts anything.

## What to do
1. [asks] Check that <node> is not one of the nodes that Corosync is configured for:
   @show-node-list on=any
2. Remove its entry:
   @remove-node
"""

import re
from collections.abc import Iterator, Sequence

from pcmklog.ingest.identity.host_keys import get_host_keys
from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.config import config_files
from pcmklog.state.config.properties import prove_fencing_disabled
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, listing

CHANGED = Query(
    requires="node.id_changed | node.conflict_removed",
    sql="""
select id, ts, node, text, fields->>'node' as subject from event
where kind = 'node.id_changed' or (kind = 'node.conflict_removed' and text like 'Removing cached offline node%')
order by ts nulls first, id
""",
)


@rule(
    "CFG711", "stale-node", "warning", reads=("corosync.started", "pacemakerd.started", "node.id_changed", "node.state")
)
def stale_node(store: Store) -> Iterator[Finding]:
    """Report stale node entries in the CIB, then changed node ids in the logs; each name once."""
    told: set[str] = set()
    members = _members(store)
    for file in config_files.read_files(store, "cib.xml"):
        listed = _listed(file)
        for name, rows in listed.items():
            if name in told:
                continue
            ids = config_files.drop_empty_and_repeated(file.get(f"{section}.id") for section, _ in rows)
            lines = tuple(Line(file.source, row.line) for _, row in rows)
            if len(ids) > 1:
                told.add(name)
                yield Finding(
                    name,
                    f"The CIB has two ids for node {name}: {listing(ids)}.",
                    evidence=lines,
                    nodes=(name,),
                    advice=get_advice("CFG711", "two-ids"),
                )
            elif members and get_host_keys(store).shorten(name) not in members:
                told.add(name)
                yield Finding(
                    name,
                    f"Node {name} is still in the CIB, but not in the configuration of the cluster.",
                    evidence=lines,
                    nodes=(name,),
                )
            elif not members and _has_unconfigured_id(store, name, ids):
                told.add(name)
                yield Finding(
                    name,
                    f"Node {name} is still in the CIB, but corosync.conf has no node with its id, {ids[0]}.",
                    evidence=lines,
                    nodes=(name,),
                    severity="info" if prove_fencing_disabled(store, None) else None,
                )
    for row in store.rows(CHANGED):
        if row.subject not in told:
            told.add(row.subject)
            yield Finding(
                row.subject,
                f"Pacemaker found a second id for node {row.subject} at {clock(row.ts)}: {row.text.rstrip('.')}.",
                at=row.ts,
                evidence=(row.id,),
                advice=get_advice("CFG711", "two-ids"),
            )


def _members(store: Store) -> set[str]:
    """All names that the messaging layer's files give; empty where a file leaves names to the system."""
    names = {get_host_keys(store).shorten(row.name) for row in store.table("node") if row.has_logs}
    given: set[str] = set()
    for file in (*config_files.read_files(store, "corosync.conf"), *config_files.read_files(store, "cluster.conf")):
        entries = config_files.list_nodes(file)
        if any(not entry.name for entry in entries):
            return set()
        given |= {get_host_keys(store).shorten(entry.name) for entry in entries}
    return given | names if given else set()


def _has_unconfigured_id(store: Store, name: str, ids: Sequence[str]) -> bool:
    """Return whether a node without logs has a numeric id in the CIB that no nodelist of corosync.conf has."""
    files = config_files.read_files(store, "corosync.conf")
    configured = {entry.nodeid for file in files for entry in config_files.list_nodes(file)}
    if not configured or not all(nodeid.isdigit() for nodeid in (*configured, *ids)):
        return False
    has_logs = any(row.name == name and row.has_logs for row in store.table("node"))
    return bool(ids) and configured.isdisjoint(ids) and not has_logs


def _listed(file: config_files.ConfigFile) -> dict[str, list[tuple[str, Row]]]:
    """The cluster nodes of a CIB by their names, each with its section and the row of its name."""
    found: dict[str, list[tuple[str, Row]]] = {}
    for path, row in file.values.items():
        if re.fullmatch(r"node\[\d+\]\.uname", path):
            section = path.removesuffix(".uname")
            if file.get(f"{section}.type", "member") in ("member", "normal"):
                found.setdefault(row.value, []).append((section, row))
    return found
