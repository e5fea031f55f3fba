"""The bundle has no logs of a cluster member.

## What it finds
A node that the configuration or the logs of other nodes name as a member, without a log in the bundle. One that was
shut down and removed from corosync.conf is not reported.

## Why it matters
What happened on that node, and why it failed, is known only from the logs of the others.

## What to do
1. [reads] Collect the logs of <node> for the same time:
   @collect-report nodes=<node>
   Alternatively use `sos report`, or copy /var/log/messages, corosync.log and pacemaker.log.
2. [reads] Analyse both bundles together:
   @analyze-together
"""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.state.host.network.bound_addresses import list_own_names
from pcmklog.state.membership.tenures import date_removals
from pcmklog.store import Query, Store

MISSING = Query(
    requires="node:without logs",
    sql="""
select name from node n
where not has_logs and exists (select 1 from node where has_logs)  -- a configuration alone is no bundle of logs
  and not exists (select 1 from source s where s.node = n.name and s.role = 'log')
  and not exists (  -- another name for a node whose logs are here: the same address under both
    select 1 from setting a
    join setting ar on ar.source = a.source and ar.path = replace(a.path, '.name', '.ring0_addr')
    join setting br on br.value = ar.value and br.path like 'nodelist.node[%].ring0_addr'
    join setting b on b.source = br.source and b.path = replace(br.path, '.ring0_addr', '.name') and b.value <> a.value
    join node l on l.name = b.value and l.has_logs
    where a.file = 'corosync.conf' and br.file = a.file and a.value = n.name and a.path like 'nodelist.node[%].name')
  and not exists (  -- whom pacemakerd calls a member while its node is alone is that node, under a former name
    select 1 from event e
    join state s on s.node = e.node and s.aspect = 'members' and s.value = e.node
      and e.ts between s.since + 2 and s.until - 2
    where e.kind = 'node.state' and e.role = 'mcp' and (e.fields->>'state') = 'member' and (e.fields->>'node') = n.name)
order by name
""",
)
SETTINGS = """
select source, line from setting
where value = ? and file in ('corosync.conf', 'cluster.conf', 'cib.xml')
  and (path like 'nodelist.node[%].name' or path like '%clusternode[%].name' or path like 'node[%].uname')
  and path not like '%.fence.%'
order by source, line limit 6
"""
SEEN = """
select id from event
where node <> ? and fields->>'node' = ?
  and kind in ('node.state', 'node.has_id', 'plugin.member', 'cpg.joined', 'dc.set', 'join.offered')
order by ts, id limit 12
"""


@rule("LOG001", "node-missing", "warning")
def node_missing(store: Store) -> Iterator[Finding]:
    """Report cluster members without logs in the bundle, with the lines that name them."""
    for row in (row for row in store.rows(MISSING) if row.name not in list_own_names(store)):
        if row.name in date_removals(store):
            continue
        named = [Line(found.source, found.line) for found in store.rows(SETTINGS, row.name)]
        seen = [found.id for found in store.rows(SEEN, row.name, row.name)]
        if not named and not seen:
            continue
        by = "the configuration names it as a node" if named else "other nodes logged it as a member"
        lead = f"The bundle has no logs of {row.name}"
        yield Finding(row.name, f"{lead}; {by}.", evidence=(*named, *seen), lead=f"{lead}.")
