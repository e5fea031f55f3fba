"""A node got quorum late after its startup.

## What it finds
A startup of Corosync or CMAN after which the node waited ten seconds or more for quorum, and then got it. It is a
warning if the node stayed alone for half a minute or more although Corosync had been running on a peer.

## Why it matters
No service starts before that. This is normal with `wait_for_all`, which `two_node` sets: a node waits until it has seen
all others once.

## What to do
1. [reads] If the other nodes were started later on purpose, nothing has to be done.
2. [changes] Otherwise enable the cluster at boot on all nodes, so that they come up together.
3. [reads] If one node has to run alone, see `pcmklog explain force-quorum`.
"""

from collections.abc import Iterator
from dataclasses import replace
from math import inf

from pcmklog.common.windows import PEER_DISCOVERY_S, SAME_MOMENT_S
from pcmklog.database.near import index_by_time
from pcmklog.database.rows import coalesce
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.events import name_entry, select_entries
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.state.membership.isolation import find_isolation, find_last_membership
from pcmklog.state.nodes.run_index import find_last_run, find_run_at
from pcmklog.state.sequences.daemon_run import MESSAGING
from pcmklog.store import Store
from pcmklog.words import clock, duration, listing

LATE_QUORUM_S = 10.0  # a shorter wait is part of every startup
_index_waits = index_by_time(
    "select id, node, ts from event where kind in ('quorum.waiting_for_all', 'quorum.still_lost')"
)
_index_gains = index_by_time("select id, node, ts from event where kind = 'quorum.gained'")


@rule("QRM507", "quorum-delayed", "info", reads=("quorum.waiting_for_all", "quorum.still_lost", "quorum.gained"))
def quorum_delayed(store: Store) -> Iterator[Finding]:
    """Report each startup after which quorum came late, with the time from the start to the first quorum."""
    for entry in select_entries(store, "quorum-gained", with_routine=True):
        for node in entry.affected_nodes:
            if finding := _report_wait(store, node, entry.ts):
                yield replace(finding, entry=name_entry(entry))


def _report_wait(store: Store, node: str, ts: float) -> Finding | None:
    """Return a finding if a node gained quorum at this time for the first time since its start, and had to wait."""
    run = find_run_at(store, node, MESSAGING, ts)
    if run is None or run.began is None:
        return None
    gain = _index_gains(store).first(node, run.began)
    if gain is None:
        return None
    is_first_gain = abs(gain.ts - ts) <= SAME_MOMENT_S
    if not is_first_gain or gain.ts - run.began < LATE_QUORUM_S:
        return None
    waits = _index_waits(store).between([node], run.began, gain.ts)[:MAX_REPEATS]
    if not waits or waits[0].ts == gain.ts:
        return None
    length, start = duration(gain.ts - run.began), clock(run.began)
    before = tuple(event for event in (*(wait.id for wait in waits), run.began_event) if event is not None)
    title = f"{node} gained quorum {length} after its startup at {start}."
    finding = Finding(node, title, at=run.began, until=gain.ts, evidence=(gain.id, *before))
    if not (peers := _list_unreached_peers(store, node, run.began, gain.ts)):
        return finding
    title = (
        f"{node} stayed alone and without quorum for {length} after its startup at {start}, "
        f"although Corosync was running on {listing(peers)}."
    )
    return replace(finding, title=title, evidence=(*before, gain.id), severity="warning", variant="isolated-start")


def _list_unreached_peers(store: Store, node: str, began: float, gained: float) -> list[str]:
    """Return the peers that ran during the whole wait, if the node stayed alone until it finally joined them."""
    if gained - began < PEER_DISCOVERY_S:
        return []
    isolation = find_isolation(store, node, gained - SAME_MOMENT_S)
    if isolation is None or find_last_membership(store, node, gained + SAME_MOMENT_S) < began:
        return []
    runs = (find_last_run(store, peer, MESSAGING, gained) for peer in isolation.peers)
    return [run.node for run in runs if run and coalesce(run.began, -inf) <= began]
