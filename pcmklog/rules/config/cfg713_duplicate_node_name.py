"""Two hosts use the same node name.

## What it finds
`Nodes <id> and <id> share the same name '<name>'`, a CMAN that runs with the name of another host (a copied
`nodename`, CFG702), and a name whose node id alternates between two values in Pacemaker's log.

## Why it matters
Pacemaker may fence the wrong machine: it identifies nodes by name and mixes up the states of the two. Current
releases shut down instead.

## What to do
1. [asks] Find out which host has the wrong name:
   @show-host-name on=each
2. Only while the cluster does not run on that host (see `pcmklog explain change-nodelist`), give it its own name:
   @set-host-name
3. [changes] Use the same name in corosync.conf: `name` in `nodelist`, or with CMAN `nodename` in the `cman` section.
4. [reads] Once it has joined again, check the names:
   @show-node-name
"""

from collections.abc import Iterator
from dataclasses import replace
from itertools import pairwise

from pcmklog.database.rows import group_rows
from pcmklog.ingest.identity.host_keys import get_host_keys
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.config._ids import CMAN_NAMES
from pcmklog.rules.engine.series import report_series
from pcmklog.state.config import config_files
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, listing, times

SAID = Query(
    requires="node.name_shared",
    sql="""
select id, ts, node, text, fields->>'node' as name from event
where kind = 'node.name_shared'
order by ts nulls first, id
""",
)
FLIPPED = """
select id, ts, node, fields->>'node' as name, fields->>'nodeid' as nodeid from event
where kind = 'node.has_id' and text like '%now has id%' and node = ? and fields->>'node' = ?
order by ts nulls first, id
"""
IDS = Query(
    requires="node.has_id",
    sql="""
select fields->>'node' as name, node, count(*) as n, count(distinct fields->>'nodeid') as ids, min(ts) as began
from event
where kind = 'node.has_id' and text like '%now has id%' and coalesce(fields->>'nodeid', '0') <> '0'
  and node is not null
group by fields->>'node', node having ids > 1 and n > 8
order by began nulls first, name, node
""",
)


@rule(
    "CFG713",
    "duplicate-node-name",
    "critical",
    reads=("node.name_shared", "cman.node_name", "node.has_id", "node.state"),
)
def duplicate_node_name(store: Store) -> Iterator[Finding]:
    """Report each node name that two hosts use."""
    told: set[str] = set()
    for finding, name in (*_said(store), *_called(store), *_flipped(store)):
        if name not in told:
            told.add(name)
            yield finding


def _said(store: Store) -> Iterator[tuple[Finding, str]]:
    for name, rows in group_rows(store.rows(SAID), "name").items():
        nodes = tuple(config_files.drop_empty_and_repeated(row.node for row in rows))
        title = f"Two nodes use the name {name} according to {listing(nodes) or 'the log'} ({clock(rows[0].ts)})."
        yield replace(report_series(name, title, rows), nodes=nodes), name


def _called(store: Store) -> Iterator[tuple[Finding, str]]:
    """A host that CMAN calls by the name of another host of the bundle."""
    rows, shorten = store.rows(CMAN_NAMES), get_host_keys(store).shorten
    hosts = {shorten(row.name) for row in store.table("node") if row.has_logs}
    for row in rows:
        if shorten(row.name) == shorten(row.node) or shorten(row.name) not in hosts:
            continue
        flips = store.rows(FLIPPED, row.node, row.name)
        finding = Finding(
            row.node,
            f"CMAN on {row.node} has been using the name of {row.name} since {clock(row.began)}{_counted(flips)}.",
            at=row.began,
            until=max((event.ts for event in flips if event.ts is not None), default=None),
            evidence=(*row.ids[:6], *(event.id for event in flips[:10])),
            nodes=(row.node, row.name),
        )
        yield finding, row.name


def _counted(flips: list[Row]) -> str:
    return f", and its node id changed {times(len(flips))}" if len(flips) > 2 else ""


def _flipped(store: Store) -> Iterator[tuple[Finding, str]]:
    """A name whose id does not come to rest."""
    for row in store.rows(IDS):
        events = store.rows(FLIPPED, row.node, row.name)
        turns = sum(a.nodeid != b.nodeid for a, b in pairwise(events))
        if turns < 4:
            continue
        ids = sorted({event.nodeid for event in events})
        finding = Finding(
            row.name,
            f"Two hosts use the name {row.name}. Its node id changed {times(turns)} between {listing(ids)} since "
            f"{clock(row.began)}.",
            at=row.began,
            until=events[-1].ts,
            evidence=tuple(event.id for event in events[:12]),
            nodes=tuple(config_files.drop_empty_and_repeated((row.name, row.node))),
        )
        yield finding, row.name
