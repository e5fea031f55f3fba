"""Derive the state of every node over time, and what the cluster did: fencing, fail-over, shutdown.

Makes the tables that `sql/state.sql` and `sql/services.sql` describe, for rules, timeline and report.
"""

from pcmklog.state.fencing.requests import fill_fencing, read_fencings
from pcmklog.state.invariants import check_invariants
from pcmklog.state.membership.members import fill_member_names
from pcmklog.state.membership.memberships import fill_memberships
from pcmklog.state.nodes.absences import fill_absences
from pcmklog.state.nodes.departures import fill_departures
from pcmklog.state.nodes.intervals import fill_state_intervals
from pcmklog.state.nodes.operations import fill_operations
from pcmklog.state.nodes.state_changes import StateChange, add_state_changes, fill_state_changes
from pcmklog.state.resources.services import fill_services
from pcmklog.state.sequences.readiness import mark_unready_startups
from pcmklog.state.status import snapshots
from pcmklog.store import Store
from pcmklog.words import shown_in

FENCING_STATES = {"succeeded": "fenced", "confirmed": "fenced", "failed": "failed"}


def derive(store: Store) -> None:
    """Fill the tables from events, daemon runs and boots."""
    store.script("state")
    store.script("resource_operation")
    fill_member_names(store)
    snapshots.resolve_nodes_and_times(store)
    fill_state_changes(store)
    fill_state_intervals(store, fencing=False)
    fill_memberships(store)
    fill_departures(store)
    fill_fencing(store)
    if fenced := _list_fencing_changes(store):
        add_state_changes(store, fenced)
        fill_state_intervals(store, fencing=True)
    fill_absences(store)
    store.script("services")
    fill_services(store)
    fill_operations(store)
    mark_unready_startups(store)
    check_invariants(store)


def reword_invariants(store: Store) -> None:
    """Write the texts that name times again in the display zone."""
    # A bundle's tables are derived in UTC, but those of its clusters in the display zone of that moment.
    is_worded_in_utc = store.parent is None and "breach" not in store.temporary_tables
    if not (store.zone.is_utc and is_worded_in_utc):
        store.temporary_tables.add("breach")
        for table in ("invariant", "breach"):
            store.execute(f"create or replace temp table {table} as from {table} limit 0")
        with shown_in(store.zone):
            check_invariants(store)


def _list_fencing_changes(store: Store) -> list[StateChange]:
    """Return the changes of the aspect `fencing`: pending, then the result, until the node is back."""
    found: list[StateChange] = []
    for row in read_fencings(store):
        if row.wanted is None:
            continue
        found.append(StateChange(row.target, "fencing", "pending", row.wanted, row.wanted_event))
        # A node that boots fast is back before the result is logged, or within the same whole second.
        is_back = row.returned is not None and row.ended is not None and row.returned <= row.ended
        if row.ended is not None and row.outcome in FENCING_STATES and not is_back:
            found.append(StateChange(row.target, "fencing", FENCING_STATES[row.outcome], row.ended, row.events[0]))
        if row.returned is not None:
            found.append(StateChange(row.target, "fencing", "none", row.returned, row.returned_event))
    return found
