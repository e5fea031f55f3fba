"""The times at which a partition kept quorum only because the quorum device voted for it.

corosync-qdevice logs its vote only at debug level.  But after each change of the membership, votequorum logs that it
waits for the device, and it lists the members when the wait is over.  If these members still have quorum although their
own votes are too few, they have the device's vote.  Source: corosync exec/votequorum.c, votequorum_sync_init.
"""

from collections.abc import Iterator
from itertools import pairwise
from typing import NamedTuple

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import group_rows
from pcmklog.model import Event
from pcmklog.state.config.corosync import read_corosync_configs
from pcmklog.state.nodes.intervals import group_intervals, select_intervals
from pcmklog.store import Store


class DecidingVote(NamedTuple):
    """A node's report of its smaller partition.  `events` are the list of members and the wait for the device."""

    node: str
    ts: float
    events: tuple[int, int]


def list_deciding_votes(store: Store) -> Iterator[DecidingVote]:
    """Yield the deciding votes as each node saw them.  Without a corosync.conf, the votes cannot be counted."""
    if not store.has("quorum.device_awaited"):
        return
    configs = {config.file.node: config for config in read_corosync_configs(store) if config.has_device}
    waits, quorum = TimeIndex(store.events("quorum.device_awaited")), group_intervals(store, "quorum")
    for node, lists in group_rows(store.events("quorum.members"), "node").items():
        config = configs.get(node) or next(iter(configs.values()), None)
        if config is None:
            continue
        for before, now in pairwise(event for event in lists if event.ts is not None):
            wait, members = waits.last(node, now.ts), _list_members(now)
            if wait is None or wait.ts < before.ts or not members < _list_members(before):
                continue
            values = {
                interval.value
                for interval in select_intervals(quorum[node], now.ts - SAME_MOMENT_S, now.ts + SAME_MOMENT_S)
            }
            if values == {"yes"} and config.has_quorum(members, has_device_vote=False).is_quorate is False:
                yield DecidingVote(node, now.ts, (now.id, wait.id))


def _list_members(event: Event) -> set[str]:
    return set(event.fields.get("members", "").split())
