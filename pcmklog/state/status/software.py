"""The stack and the release of Pacemaker that status output names, for nodes whose logs and files do not."""

from collections.abc import Mapping

from pcmklog.state.releases.compatibility import shorten_release
from pcmklog.store import Query, Store, once
from pcmklog.words import version_key

# Remote and guest nodes have an `action`, and run no stack.
STACKS = Query(
    requires="snapshot_fact",
    sql="""
select coalesce(a.node, f.name) as node, s.stack
from snapshot s join snapshot_fact f on f.snapshot = s.id left join node_alias a on a.host = f.name
where s.stack is not null and f.subject = 'node' and f.action = ''
order by s.local nulls first, s.id
""",
)
RELEASES = Query(
    requires="snapshot_fact",
    sql="""
select coalesce(a.node, s.dc) as node, s.version
from snapshot s left join node_alias a on a.host = s.dc
where s.dc is not null and s.version is not null
order by s.local nulls first, s.id
""",
)


@once
def map_shown_stacks(store: Store) -> Mapping[str, str]:
    """Return the stack of each node that Pacemaker's status lists, in Pacemaker's words."""
    return {row.node: row.stack for row in store.rows(STACKS)}


@once
def map_shown_releases(store: Store) -> Mapping[str, str]:
    """Return the release of each node that was shown as the DC; nothing if logs or packages tell of any release."""
    if any(row.product == "pacemaker" for row in store.table("release")):
        return {}
    return {row.node: shorten_release(row.version) for row in store.rows(RELEASES) if version_key(row.version)}
