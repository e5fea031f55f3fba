"""Corosync 1.x ran without the plugin or CMAN that Pacemaker needs.

## What it finds
A Corosync 1.x whose configuration loads neither the Pacemaker plugin nor CMAN, although Pacemaker was started on that
node, or the other nodes run the plugin or CMAN. A plugin that could not be loaded is VER308.

## Why it matters
The node is a member but runs no resources: Pacemaker's controller exits, because builds for the plugin do not support
plain Corosync.

## What to do
1. [changes] Copy Pacemaker's service block to <node> from a working node, or add `service { name: pacemaker ver: 1 }`,
   each setting on its own line.
   @goal node-restarted stack=plugin-v1
2. With CMAN, only its init script may start Corosync. Disable Corosync's own:
   @disable-corosync-for-cman
"""

from collections.abc import Iterator
from math import inf

from pcmklog.database.near import index_by_time
from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.state.config import config_files
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, listing

BARE = Query(
    requires="life:messaging-1",
    sql="""
select m.node, m.began, m.ended, m.began_event, m.version
from life m
where m.role = 'messaging' and m.version like '1.%' and m.began is not null and m.how not in ('refused', 'failed')
  and not exists (
    select 1 from event e
    where e.node = m.node and e.ts between m.began - 1 and coalesce(m.ended, 'infinity'::double)
      and (
        e.kind in ('plugin.started', 'plugin.mcp_mode', 'cman.started', 'cman.config_read', 'corosync.engine_failed')
        or (e.kind in ('plugin.option', 'plugin.config_reading') and e.role = 'messaging')  -- pacemakerd logs these too
        or (e.kind = 'corosync.engine_loaded' and regexp_matches(e.text, 'Pacemaker|CMAN|vote'))
        or (e.kind = 'quorum.provider')
      )
  )
  and exists (
    select 1 from event e
    where e.node = m.node and e.kind in ('corosync.engine_loaded', 'corosync.synced')
      and e.ts between m.began and m.began + 30
  )
order by m.began, m.node
""",
)
PACEMAKER = """
select id, node, ts, kind from event
where kind in ('stack.detected', 'stack.reading', 'stack.connecting', 'stack.unsupported', 'stack.no_plugin',
  'stack.mismatch', 'pacemakerd.started')
"""
_pacemaker = index_by_time(PACEMAKER)
REFUSED = ("stack.unsupported", "stack.no_plugin", "stack.mismatch")
PEERS = "select name from node where name <> ? and stack in ('plugin-v0', 'plugin-v1', 'cman') order by name"


@rule("VER313", "plugin-not-configured", "error", reads=("corosync.started",))
def plugin_not_configured(store: Store) -> Iterator[Finding]:
    """Report runs of Corosync 1.x without the plugin or CMAN, although Pacemaker or the peers needed one."""
    for row in store.rows(BARE):
        said = _pacemaker(store).between([row.node], row.began, inf if row.ended is None else row.ended)
        pacemaker = sorted(said, key=lambda one: one.kind not in REFUSED)[:12]
        peers = [peer.name for peer in store.rows(PEERS, row.node)]
        if not pacemaker and not peers:
            continue
        yield Finding(
            row.node,
            f"Corosync {row.version} on {row.node} ran without the Pacemaker plugin or CMAN from {clock(row.began)}"
            f"{_need(pacemaker, peers)}.",
            at=row.began,
            evidence=(*(event.id for event in pacemaker), row.began_event, *_peer_blocks(store, peers)),
        )


def _need(pacemaker: list[Row], peers: list[str]) -> str:
    wanted = []
    if pacemaker:
        wanted.append(f"Pacemaker was started at {clock(min(event.ts for event in pacemaker))}")
    if peers:
        wanted.append(f"{listing(peers)} used the plugin or CMAN")
    return f", although {' and '.join(wanted)}"


def _peer_blocks(store: Store, peers: list[str]) -> Iterator[Line]:
    for file in config_files.read_files(store, "corosync.conf"):
        if file.node in peers:
            for section, _, _ in config_files.list_services(file):
                yield from file.locate(f"{section}.name", f"{section}.ver")
