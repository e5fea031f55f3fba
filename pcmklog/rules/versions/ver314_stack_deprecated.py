"""The cluster uses a stack or mode that later releases do not support.

## What it finds
Pacemaker's notice that support for heartbeat, CMAN or the plugin will be removed (1.1.18 and later), and CMAN's
daemons in the compatibility mode of groupd (`groupd_compat`), which is meant for an upgrade from RHEL 5.

## Why it matters
Services are not affected now. Pacemaker 2.0 and later support none of these stacks: a node that is updated to them
cannot join.

## What to do
1. [interrupts] Plan the change to a current Corosync. It takes a new cluster beside the old one, or one downtime of all
   nodes; see `pcmklog explain restart-all-nodes`.
2. [reads] Until then keep the Pacemaker packages at 1.1.
3. [changes] Remove `groupd_compat="1"` from cluster.conf once no old node is left, and raise `config_version`. CMAN
   reads that at its next start.
"""

from collections.abc import Iterator

from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.store import Store
from pcmklog.words import clock

LIBGROUP = "2"  # GROUP_LIBGROUP, redhat-cluster group/daemon


@rule("VER314", "stack-deprecated", "info", reads=("deprecated.stack", "groupd.mode", "corosync.started"))
def stack_deprecated(store: Store) -> Iterator[Finding]:
    """Report the use of a deprecated stack or mode, in one finding for each node and reason."""
    kept: dict[tuple[str, str], list[Event]] = {}
    for event in store.events("deprecated.stack", "groupd.mode"):
        if event.node is None or (event.kind == "groupd.mode" and event.fields.get("mode") != LIBGROUP):
            continue
        stack = event.fields.get("stack", "")
        what = f"{stack}, which Pacemaker 2 does not support" if stack else "the compatibility mode of groupd"
        kept.setdefault((event.node, what), []).append(event)
    for (node, what), events in kept.items():
        yield Finding(
            node,
            f"{node} uses {what} ({clock(events[0].ts)}).",
            at=events[0].ts,
            evidence=tuple(event.id for event in events[:6]),
        )
