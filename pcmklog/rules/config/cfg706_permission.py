"""A daemon was denied access to something that it needs.

## What it finds
`Permission denied` for corosync.conf, the key, the CIB or a directory of the daemons, connections to Corosync that
were refused for the user of a daemon (`Denied connection attempt from <uid>:<gid>`, `Invalid IPC credentials`), a
Corosync that does not run as root, and a daemon that Pacemaker does not trust because another user runs it (`not
authentic`). In an excerpt, also what SELinux denied to the cluster. A program that may not be executed is FRK202.

## Why it matters
The daemon exits, or continues without what it needs, for example without saving the configuration. Most of Pacemaker's
daemons run as hacluster, not as root.

## What to do
1. [changes] On <node>, correct owner and mode of the path in the log line; see what they are:
   @show-denied-path
2. With SELinux, check what was denied, and restore the labels:
   @list-denials
   @restore-labels
3. [changes] If a connection to Corosync was refused, allow the user and group in a file in /etc/corosync/uidgid.d
   (Pacemaker 1.1.10 and later do this themselves). Corosync reads it at its next start.
4. [reads] For `not authentic`, find out who runs that process, especially in containers:
   @show-process
"""

from collections.abc import Iterator
from dataclasses import replace
from operator import attrgetter

from pcmklog.common.spans import group_runs
from pcmklog.common.times import measure_gap
from pcmklog.common.windows import EPISODE_GAP_S, SAME_RESULT_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import group_rows
from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.series import report_series
from pcmklog.store import Store
from pcmklog.words import clock, times

DENIED = "Permission denied"
# Kinds that are a refusal by themselves, and kinds that are one when the reason says so.
ALWAYS = ("pacemakerd.acl_failed", "corosync.client_denied", "messaging.not_authentic", "ipc.denied")
OF_CLIENTS = ("corosync.client_denied", "ipc.denied")
WITH_REASON = (
    "corosync.config_error",
    "corosync.key_unreadable",
    "corosync.start_failed",
    "cib.not_found",
    "cib.not_used",
    "cib.write_failed",
    "cib.writes_disabled",
    "cib.archived_unusable",
    "daemon.start_failed",
    "ipc.refused",
    "messaging.connect_failed",
    "totem.ring_not_stored",
    "plugin.start_failed",
)
WORDS = (
    DENIED,
    "CS_ERR_ACCESS",
    "ad permissions",
    "must be configured to start as 'root'",
    "context and rights",
    "directory not present",
)
FIRST_USER_ID = 1000  # packages create their accounts below it


@rule(
    "CFG706",
    "permission",
    "error",
    reads=("corosync.started", "pacemakerd.started", "cib.reading", *ALWAYS, *WITH_REASON),
)
def permission(store: Store) -> Iterator[Finding]:
    """Report daemons that were denied access, in one finding for each node and episode."""
    bystanders = _list_bystanders(store)
    for node, events in group_rows(bystanders, "node").items():
        yield Finding(
            node,
            f"Corosync on {node} denied a client with the uid {events[0].fields['uid']} at {clock(events[0].ts)}. "
            "No cluster daemon reported a refused connection.",
            at=events[0].ts,
            evidence=tuple(event.id for event in events[:12]),
            severity="info",
            variant="other-client",
        )
    excused = {event.id for event in bystanders}
    denials = (event for event in store.events(*ALWAYS, *WITH_REASON) if event.id not in excused and _denied(event))
    for group in group_runs(denials, attrgetter("node"), lambda a, b: measure_gap(a.ts, b.ts) <= EPISODE_GAP_S):
        first, again = group[0], _count_repeats(group)
        what = "denied a client access" if first.kind == "corosync.client_denied" else "was denied access"
        # These lines identify only a user, so they do not show that the client was a cluster daemon.
        is_unknown_client = "uid" in first.fields and all(event.kind in OF_CLIENTS for event in group)
        title = f"{first.daemon} {what} on {first.node} at {clock(first.ts)}: {first.text.rstrip('. ')}{again}."
        yield replace(
            report_series(first.node, title, group),
            variant="unknown-client" if is_unknown_client else "",
            extra={"uid": first.fields["uid"]} if is_unknown_client else {},
        )


def _count_repeats(group: list[Event]) -> str:
    """Return how often the first message of a group was logged, if it was logged more than once."""
    count = sum((event.daemon, event.text) == (group[0].daemon, group[0].text) for event in group)
    return f" ({times(count)})" if count > 1 else ""


def _list_bystanders(store: Store) -> list[Event]:
    """Return Corosync's denials of clients that are no cluster daemons: by their uid, or as Pacemaker worked on."""
    denials = [one for one in store.events("corosync.client_denied") if "uid" in one.fields]
    if not denials:
        return []
    failures = TimeIndex(store.events("messaging.connect_failed", "pacemakerd.cfg_failed", "child.fatal"))
    work = TimeIndex(store.events("resource.ok", "transition.ended", "dc.set"))

    accounts, harmed = set(), set()
    for event in denials:
        account, at = (event.node, event.fields["uid"]), event.ts
        if at is None or event.node is None or failures.first(event.node, at - SAME_RESULT_S, at + SAME_RESULT_S):
            harmed.add(account)
        elif int(event.fields["uid"]) >= FIRST_USER_ID or work.first(event.node, at, at + EPISODE_GAP_S):
            accounts.add(account)
    accounts -= harmed
    return [one for one in denials if (one.node, one.fields["uid"]) in accounts]


def _denied(event: Event) -> bool:
    if event.kind == "pacemakerd.acl_failed":  # without the group there is nobody to be permitted: CFG709
        return "accept connections" not in event.text and "No group found" not in event.text
    if event.kind == "messaging.not_authentic":
        return any(
            word in event.text for word in ("not authentic", "Rejecting", "authentication failed", "unauthorized")
        )
    return event.kind in ALWAYS or any(word in event.text for word in WORDS)
