"""The state of every node at any moment, and what the cluster did: fencing, fail-over, shutdown.

Makes the tables that `sql/state.sql` and `sql/services.sql` describe, for rules, timeline and report.
"""

from __future__ import annotations

from pcmklog.state.fencing.requests import note_fencing
from pcmklog.state.invariants import check_invariants
from pcmklog.state.nodes.changes import Change, add, note_changes
from pcmklog.state.nodes.intervals import lay_out, note_departures
from pcmklog.state.nodes.members import name_members
from pcmklog.state.nodes.memberships import note_memberships
from pcmklog.state.nodes.operations import note_operations
from pcmklog.state.resources.services import note_services
from pcmklog.state.status import snapshots
from pcmklog.store import Store
from pcmklog.words import shown_in

MARKED = {"succeeded": "fenced", "confirmed": "fenced", "failed": "failed"}


def derive(store: Store) -> None:
    """Fills the tables from events, lives and boots."""
    store.script("state")
    name_members(store)
    snapshots.settle(store)
    note_changes(store)
    lay_out(store, fencing=False)
    note_memberships(store)
    note_departures(store)
    note_fencing(store)
    if fenced := _fenced(store):
        add(store, fenced)
        lay_out(store, fencing=True)
    note_operations(store)
    store.script("services")
    note_services(store)
    check_invariants(store)


def reword(store: Store) -> None:
    """Writes the texts that name times again, in the zone of display; texts in UTC are right already."""
    if not store.zone.is_utc:
        for table in ("invariant", "breach"):
            store.execute(f"create or replace temp table {table} as from {table} limit 0")
        with shown_in(store.zone):
            check_invariants(store)


def _fenced(store: Store) -> list[Change]:
    """Pending from the decision, then what came of it, until the node is back."""
    found: list[Change] = []
    for row in store.table("fencing"):
        if row.wanted is None:
            continue
        found.append(Change(row.target, "fencing", "pending", row.wanted, row.wanted_event))
        if row.ended is not None and row.outcome in MARKED:
            found.append(Change(row.target, "fencing", MARKED[row.outcome], row.ended, row.events[0]))
        if row.returned is not None:
            found.append(Change(row.target, "fencing", "none", row.returned, row.returned_event))
    return found
