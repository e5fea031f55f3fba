"""The node runs Pacemaker as a plugin with `ver: 0`, so Corosync itself forks Pacemaker's daemons.

## What it finds
A Corosync 1.x or OpenAIS that loaded the Pacemaker plugin without `ver: 1`, so that Corosync itself started
Pacemaker's daemons. `ver: 0` is the default. A service block that Corosync ignores is VER308 or VER309.

## Why it matters
Pacemaker's daemons may hang or crash without a message, because they are forked from the multi-threaded Corosync
process. If a fork fails, Corosync aborts, and nothing prevents Corosync from being stopped before Pacemaker.

## What to do
1. [goal: migrate-to-ver-1] all nodes run the plugin with `ver: 1`, which needs Pacemaker 1.1.3 or later and an outage
   of all services.
2. [interrupts] On RHEL 6 and its derivatives, use CMAN instead (`pcmklog explain migrate-to-cman`). In the long term,
   upgrade to a current Corosync with Pacemaker 2 or later, which need no plugin.
"""

from collections.abc import Iterator

from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.state.config import config_files
from pcmklog.store import Query, Store

NODES = Query(
    requires="life:plugin-v0 | node:plugin-v0",
    sql="""
select n.name as node, n.corosync, n.pacemaker, (
    select min(l.began) from life l where l.node = n.name and l.role = 'messaging' and l.stack = 'plugin-v0'
  ) as began
from node n
where (
    n.stack = 'plugin-v0'
    or exists (select 1 from life l where l.node = n.name and l.role = 'messaging' and l.stack = 'plugin-v0')
  )
  and exists (
    select 1 from event e
    where e.node = n.name and (
        e.kind in ('plugin.started', 'plugin.stopping', 'plugin.member', 'plugin.client_connected')
        or (e.kind = 'child.forked' and e.role = 'messaging')
        or (e.kind = 'stack.detected' and e.fields->>'stack' ilike '%openais%')
      )
  )
order by n.name
""",
)
PROOF = """
select id, kind from event
where node = ? and (
    (kind = 'plugin.option' and fields->>'option' = 'ver')
    or (kind = 'child.forked' and role = 'messaging')
    or kind = 'plugin.started'
  )
order by ts nulls first, id
limit 12
"""


@rule("VER301", "plugin-v0-in-use", "warning", reads=("plugin.started", "plugin.option", "child.forked"))
def plugin_v0_in_use(store: Store) -> Iterator[Finding]:
    """Report nodes whose logs show the Pacemaker plugin with `ver: 0`."""
    configured = config_files.read_files(store, "corosync.conf")
    for row in store.rows(NODES):
        own = [file for file in configured if file.node == row.node] or [f for f in configured if f.node is None]
        release = f" (Pacemaker {row.pacemaker})" if row.pacemaker else ""
        proofs = store.rows(PROOF, row.node)
        if not any(_block(own)) and all(one.kind == "plugin.started" for one in proofs):
            continue  # the lines that tell `ver: 1` may be missing
        yield Finding(
            row.node,
            f"{row.node} ran Pacemaker's plugin with ver: 0, so Corosync {row.corosync or '1.x'} forked the "
            f"daemons itself{release}.",
            at=row.began,
            evidence=(*(event.id for event in proofs), *_block(own)),
        )


def _block(files: list[config_files.ConfigFile]) -> Iterator[Line]:
    for file in files:
        for section, name, ver in config_files.list_services(file):
            if name == "pacemaker" and ver != "1":
                yield from file.locate(f"{section}.ver", f"{section}.name")
