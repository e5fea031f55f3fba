"""A node got quorum late after its startup.

## What it finds
A startup of Corosync or CMAN after which the node waited ten seconds or more for quorum, and then got it.

## Why it matters
No service starts before that. This is normal with `wait_for_all`, which `two_node` sets: a node waits until it has seen
all others once.

## What to do
1. [reads] If the other nodes were started later on purpose, nothing has to be done.
2. Otherwise start all nodes together, and enable the cluster at boot:
   @start-all-nodes
3. [loses-data: no-quorum] To start with one node alone, cancel the waiting:
   @cancel-wait-for-all
"""

from __future__ import annotations

from collections.abc import Iterator
from math import inf

from pcmklog.database.near import TimeIndex, index_by_time
from pcmklog.database.rows import add_columns, coalesce
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.nodes.run_index import list_started_runs
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, duration

LATE = 10.0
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
        yield Finding(
            row.node,
            f"{row.node} gained quorum {duration(row.gained - row.began)} after its startup at {clock(row.began)}.",
            at=row.began,
            until=row.gained,
            evidence=tuple(event for event in (row.event, *said, row.began_event) if event is not None),
        )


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
