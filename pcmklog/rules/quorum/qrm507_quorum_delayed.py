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

from pcmklog.common.windows import ROUNDING_S
from pcmklog.database.near import TimeIndex, index_by_time
from pcmklog.database.rows import add_columns, coalesce
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.membership.isolation import find_isolation, find_last_membership
from pcmklog.state.nodes.run_index import find_last_run, list_started_runs
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, duration, listing

LATE = 10.0
ALONE_S = 30.0  # knet needs some pings to bring a link up
SAID = Query(
    requires="quorum.waiting_for_all | quorum.still_lost",
    sql="""
select id, node, ts from event where kind in ('quorum.waiting_for_all', 'quorum.still_lost')
""",
)
_said = index_by_time(SAID)


@rule("QRM507", "quorum-delayed", "info", reads=("quorum.waiting_for_all", "quorum.still_lost", "quorum.gained"))
def quorum_delayed(store: Store) -> Iterator[Finding]:
    """Report each startup after which quorum came late, with the time from the start to the first quorum."""
    for row in _waits(store):
        said = [word.id for word in _said(store).between([row.node], row.began, row.gained)[:10]]
        finding = Finding(
            row.node,
            f"{row.node} gained quorum {duration(row.gained - row.began)} after its startup at {clock(row.began)}.",
            at=row.began,
            until=row.gained,
            evidence=tuple(event for event in (row.event, *said, row.began_event) if event is not None),
        )
        yield _report_isolation(store, finding, row) or finding


def _report_isolation(store: Store, finding: Finding, run: Row) -> Finding | None:
    """Return the finding as a warning if the node did not find peers that ran all the while, and then joined."""
    isolation = find_isolation(store, run.node, run.gained - ROUNDING_S) if run.gained - run.began >= ALONE_S else None
    if isolation is None or find_last_membership(store, run.node, run.gained + ROUNDING_S) < run.began:
        return None
    others = filter(None, (find_last_run(store, peer, "messaging", run.gained) for peer in isolation.peers))
    if not (peers := [other.node for other in others if coalesce(other.began, -inf) <= run.began]):
        return None
    title = (
        f"{run.node} stayed alone and without quorum for {duration(run.gained - run.began)} after its startup at "
        f"{clock(run.began)}, although Corosync was running on {listing(peers)}."
    )
    waits_first = (*finding.evidence[1:], *finding.evidence[:1])
    return replace(finding, title=title, evidence=waits_first, severity="warning", variant="isolated-start")


def _waits(store: Store) -> Iterator[Row]:
    """The lives of Corosync that said that they waited, with when they `gained` quorum."""
    gains, waits = (
        TimeIndex(store.events("quorum.gained")),
        TimeIndex(store.events("quorum.waiting_for_all", "quorum.still_lost")),
    )
    for run in list_started_runs(store, "messaging"):
        if run.began is not None:
            gain, wait = (told.first(run.node, run.began, coalesce(run.ended, inf)) for told in (gains, waits))
            if gain and wait and wait.ts < gain.ts and gain.ts - run.began >= LATE:
                yield add_columns(run, gained=gain.ts, event=gain.id)
