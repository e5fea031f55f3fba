"""The user hacluster or its group haclient does not exist on a node.

## What it finds
`Cluster user hacluster does not exist`, `Could not find user and group IDs for user hacluster`, a child that could
not be started as its user, and a `uidgid` of Corosync with an unknown name.

## Why it matters
Pacemaker does not start on this node, because most of its daemons run as hacluster.

## What to do
1. [asks] Check whether the user and the group exist on <node>:
   @show-cluster-user
   If they are missing, create them with the ids that the other nodes use (189 on RHEL):
   @create-cluster-user
2. [changes] If they come from LDAP or NIS, create them locally: the cluster starts before the directory can be reached.
3. Correct the owner of Pacemaker's files:
   @own-pacemaker-files
   @goal node-runs form=pacemaker
"""

from collections.abc import Iterator

from pcmklog.database.rows import group_rows
from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.series import report_series
from pcmklog.store import Store
from pcmklog.words import clock, times

KINDS = (
    "pacemakerd.start_failed",
    "plugin.start_failed",
    "child.setup_failed",
    "pacemakerd.acl_failed",
    "corosync.config_error",
)
WORDS = (
    "does not exist",
    "Could not find user",
    "No group found",
    "not found",
    "Cannot get password entry",
    "nvalid uid",
    "Invalid user",
)


@rule(
    "CFG709", "user-missing", "critical", reads=("pacemakerd.started", "pacemakerd.invoked", "plugin.started", *KINDS)
)
def user_missing(store: Store) -> Iterator[Finding]:
    """Report a missing cluster user or group, in one finding for each node."""
    for node, events in group_rows(filter(_reports_missing_account, store.events(*KINDS)), "node").items():
        first, again = events[0], f" ({times(len(events))})" if len(events) > 1 else ""
        lead = f"The cluster's user or group was missing on {node} at {clock(first.ts)}"
        yield report_series(node, f"{lead}: {first.text.rstrip('. ')}{again}.", events)


def _reports_missing_account(event: Event) -> bool:
    if event.kind == "corosync.config_error" and "user" not in event.text and "group" not in event.text:
        return False
    return any(word in event.text for word in WORDS)
