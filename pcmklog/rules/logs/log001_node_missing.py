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

from collections.abc import Iterator

from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.state.membership.missing_members import list_members_without_logs
from pcmklog.state.membership.tenures import date_removals
from pcmklog.store import Store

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
    for name in list_members_without_logs(store):
        if name in date_removals(store):
            continue
        named = [Line(found.source, found.line) for found in store.rows(SETTINGS, name)]
        seen = [found.id for found in store.rows(SEEN, name, name)]
        if not named and not seen:
            continue
        by = "the configuration lists it as a node" if named else "other nodes logged it as a member"
        lead = f"The bundle has no logs from {name}"
        yield Finding(name, f"{lead}, although {by}.", evidence=(*named, *seen), lead=f"{lead}.")
