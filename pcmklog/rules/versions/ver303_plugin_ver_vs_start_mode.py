"""Pacemaker was not started in the way that the plugin's `ver:` setting requires.

## What it finds
- A pacemakerd that was started on a node with `ver: 0`, where Corosync had already started the daemons: it logs `We
  can only start Pacemaker from init if using version 1 ...` and ends.
- A node that was changed to `ver: 1`, or whose other nodes still have `ver: 0`, on which pacemakerd was not started.

## Why it matters
With `ver: 1` and no pacemakerd the node runs no resources. With `ver: 0` the init script fails, and stopping the
`pacemaker` service does not stop Pacemaker.

## What to do
1. With `ver: 0`, Corosync starts Pacemaker itself, so disable Pacemaker's init script on <node>.
   Do not run that script manually either:
   @disable-service unit=pacemaker
2. [reads] pacemakerd (recommended) needs `ver: 1` in the `service { name: pacemaker }` block on all nodes, and the init
   script enabled. For that change see `pcmklog explain migrate-to-ver-1`.
"""

from collections.abc import Iterator
from math import inf

from pcmklog.common.windows import RETRY_GAP_S
from pcmklog.database.near import index_by_time
from pcmklog.model import SAYS_WHY, Finding
from pcmklog.rule import rule
from pcmklog.state.config import config_files
from pcmklog.state.episodes import group_episodes
from pcmklog.store import Query, Store
from pcmklog.words import clock, times

PACEMAKERD_START_S = 60.0  # in which init or an administrator starts pacemakerd after Corosync
NOBODY = Query(
    requires="plugin.mcp_mode",
    sql="""
select m.node, m.began, m.began_event
from life m
where m.role = 'messaging' and m.stack = 'plugin-v1' and m.how not in ('refused', 'failed')
  and m.began is not null
  and exists (select 1 from event e where e.node = m.node and e.kind = 'plugin.mcp_mode' and e.ts >= m.began - 1)
  and coalesce(m.ended, m.last) - m.began > ?
  and exists (
    select 1 from life o
    where o.role = 'messaging' and o.stack = 'plugin-v0'
      and coalesce(o.began, '-infinity'::double) < coalesce(m.ended, 'infinity'::double)
  )
  and not exists (
    select 1 from event e
    where e.node = m.node and e.daemon = 'pacemakerd'
      and e.ts between m.began - 1 and coalesce(m.ended, 'infinity'::double)
  )
order by m.began, m.node
""",
)
AROUND = """
select id, node, ts, kind = 'child.forked' as forked from event
where kind = 'plugin.mcp_mode' or (kind = 'plugin.option' and fields->>'option' = 'ver')
  or (kind = 'child.forked' and role = 'messaging')
"""
_around = index_by_time(AROUND)


@rule("VER303", "plugin-ver-vs-start-mode", "error", reads=("pacemakerd.needs_plugin_v1", "plugin.mcp_mode"))
def plugin_ver_vs_start_mode(store: Store) -> Iterator[Finding]:
    """Report a pacemakerd that was started although the plugin has `ver: 0`, or not started with `ver: 1`."""
    yield from _started_under_v0(store)
    for row in store.rows(NOBODY, PACEMAKERD_START_S):
        yield Finding(
            row.node,
            f"pacemakerd was not started on {row.node} after Corosync at {clock(row.began)}, "
            "although the plugin has ver: 1.",
            at=row.began,
            evidence=(row.began_event, *_before(store, row.node, row.began + PACEMAKERD_START_S)),
            variant="not-started",
        )


def _before(store: Store, node: str, ts: float) -> list[int]:
    """What the plugin said last of its mode, and then of the daemons that it started."""
    said = _around(store).between([node], -inf, ts)
    return [row.id for row in sorted(said, key=lambda row: (row.forked, -row.ts))[:6]]


def _started_under_v0(store: Store) -> Iterator[Finding]:
    for node, group in group_episodes(store.events("pacemakerd.needs_plugin_v1"), RETRY_GAP_S):
        first, until = group[0].ts, group[-1].ts
        again = f" ({times(len(group))})" if len(group) > 1 else ""
        yield Finding(
            node,
            f"pacemakerd on {node} refused to start at {clock(first)} "
            f"because the plugin (ver: 0) already runs Pacemaker{again}.",
            at=first,
            until=until if until > first else None,
            evidence=(
                *(event.id for event in group),
                *_before(store, node, first),
                *config_files.locate_plugin_blocks(store, [node]),
            ),
            extra={SAYS_WHY: ""},
        )
