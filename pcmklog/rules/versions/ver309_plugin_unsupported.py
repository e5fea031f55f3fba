"""The configuration has a Pacemaker plugin block on a stack that does not support it.

## What it finds
A `service { name: pacemaker }` block in corosync.conf or service.d of a node with Corosync 2 or later, or Pacemaker 2
or later; a plugin that reports that it is not supported; and a plugin that was loaded together with CMAN.

## Why it matters
Corosync 2 and later ignore the block without a message: they do not start or stop Pacemaker. Together with CMAN the
plugin counts quorum separately, and the two may differ.

## What to do
1. [changes] Remove the `service { name: pacemaker }` block on all nodes; nothing depends on it.
2. Enable Pacemaker as a service of its own:
   @enable-service unit=pacemaker
3. [interrupts] On RHEL 6 and its derivatives, convert the cluster to CMAN instead. See
   `pcmklog explain migrate-to-cman`.
"""

from collections.abc import Iterator

from pcmklog.database.rows import sort_rows
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.config import config_files
from pcmklog.state.sequences.model import version_key
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, listing

BESIDE_CMAN = Query(
    requires="cman.started",
    sql="""
select p.node, min(p.ts) as at, list_distinct(list(p.id) || list(c.id)) as ids
from event p join event c on c.node = p.node and c.kind = 'cman.started' and abs(c.ts - p.ts) < 60
where p.kind in ('plugin.started', 'plugin.mcp_mode') and p.role = 'messaging'
group by p.node
order by 2, p.node
""",
)


@rule("VER309", "plugin-unsupported", "error", reads=("corosync.started", "pacemakerd.started"))
def plugin_unsupported(store: Store) -> Iterator[Finding]:
    """Report an unsupported Pacemaker plugin block, once for each node's own file or once for the cluster's."""
    nodes = sort_rows(store.table("node"), "name")
    lacking = {event.node for event in store.events("quorum.not_configured")}
    for file in config_files.read_files(store, "corosync.conf"):
        without = [node for node in nodes if file.node in (node.name, None) and _no_plugins(node)]
        for section, name, _ in config_files.list_services(file):
            if name != "pacemaker" or not without:
                continue
            release = without[0].corosync or "2 or later"
            whose = file.node or listing(node.name for node in without)
            yield Finding(
                file.node,
                f"corosync.conf on {whose} has a service block for the Pacemaker plugin, which Corosync "
                f"{release} ignores.",
                evidence=tuple(file.locate(f"{section}.name", f"{section}.ver")),
                nodes=tuple(node.name for node in without),
                advice=get_advice("VER309", "no-provider") if file.node in lacking else "",
            )
    for row in store.rows(BESIDE_CMAN):
        yield Finding(
            row.node,
            f"Corosync on {row.node} loaded the Pacemaker plugin in addition to CMAN at {clock(row.at)}.",
            at=row.at,
            evidence=tuple(sorted(row.ids)[:8]),
            variant="beside-cman",
        )
    for event in store.events("stack.mismatch"):
        if "this build" not in event.text:
            continue
        yield Finding(
            event.node,
            f"Pacemaker on {event.node} does not support the running cluster stack ({clock(event.ts)}): "
            f"{event.text.rstrip('. ')}.",
            at=event.ts,
            evidence=(event.id,),
            variant="other-build",
        )
    for event in store.rows(
        Query(
            "select node, min(ts) as at, list(id order by id) as ids from event where kind = 'plugin.unsupported' "
            "group by node",
            requires="plugin.unsupported",
        )
    ):
        yield Finding(
            event.node,
            f"The Pacemaker plugin on {event.node or 'a node'} is not supported in this environment.",
            at=event.at,
            evidence=tuple(event.ids[:6]),
            severity="warning",
            advice=get_advice("VER309", "deprecated"),
        )


def _no_plugins(node: Row) -> bool:
    corosync, pacemaker = version_key(node.corosync), version_key(node.pacemaker)
    if corosync:
        return corosync >= (2,)
    return pacemaker >= (2,) or (not pacemaker and node.stack == "corosync")
