"""What rules of other stacks say about Proxmox VE: its cluster file system that finds no Corosync."""

from collections.abc import Iterator

from pcmklog.common.windows import EPISODE_GAP_S
from pcmklog.model import Finding
from pcmklog.state.disruptions import split_episodes
from pcmklog.store import Store
from pcmklog.words import clock, duration

PMXCFS_WAIT_S = 20.0  # pmxcfs starts before Corosync, ends after it, and tries again every few seconds


def find_waits_for_corosync(store: Store) -> Iterator[Finding]:
    """Return the times in which pmxcfs could not connect to Corosync."""
    for node, tries in split_episodes(store, store.events("pmxcfs.no_messaging"), EPISODE_GAP_S):
        first, last = tries[0].ts, tries[-1].ts
        if last - first >= PMXCFS_WAIT_S:
            yield Finding(
                node,
                f"Corosync did not run on {node} from {clock(first)} for at least {duration(last - first)}: "
                "its cluster file system was cut off.",
                at=first,
                until=last,
                evidence=tuple(event.id for event in tries[:12]),
            )
