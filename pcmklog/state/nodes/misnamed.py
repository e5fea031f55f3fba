"""The periods in which a host ran the cluster under a wrong node name, as `ingest/identity/node_names.py` found them.

All events of such a period have the node's real name.  The wrong name remains in texts, configuration files and CIBs.
"""

from math import inf
from typing import NamedTuple

from pcmklog.database.near import TimeIndex
from pcmklog.ingest.identity.node_names import WRONG_NAME
from pcmklog.store import Store, once


class MisnamedRun(NamedTuple):
    """`node` called itself `name` from the startup `event` at `since` to its next startup at `until`."""

    node: str
    name: str
    since: float
    until: float
    event: int


@once
def list_misnamed_runs(store: Store) -> list[MisnamedRun]:
    """Return the runs under a wrong name, in order of time."""
    runs = []
    startups = store.dated_events("corosync.started", "pacemakerd.started")
    by_kind = TimeIndex(event._replace(node=f"{event.kind} {event.node}") for event in startups)
    for event in startups:
        if WRONG_NAME in event.fields and event.node:
            restarts = (by_kind.after(f"{kind} {event.node}", event.ts) for kind in {event.kind, "corosync.started"})
            until = min((restart.ts for restart in restarts if restart), default=inf)
            runs.append(MisnamedRun(event.node, event.fields[WRONG_NAME], event.ts, until, event.id))
    return sorted(runs, key=lambda run: run.since)


def find_misnamed_run(store: Store, node: str | None, at: float | None) -> MisnamedRun | None:
    """Return the run under a wrong name that a node was in at a time."""
    if at is None:
        return None
    return next((run for run in list_misnamed_runs(store) if run.node == node and run.since <= at < run.until), None)


@once
def find_wrong_names(store: Store) -> frozenset[str]:
    """Return the wrong names that no real node has."""
    return frozenset({run.name for run in list_misnamed_runs(store)} - {row.name for row in store.table("node")})
