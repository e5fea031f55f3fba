"""The services that went down in the logs and are not seen running again, whatever the reason."""

from collections.abc import Sequence
from math import inf
from typing import Literal, NamedTuple

from pcmklog.database.rows import coalesce, group_rows
from pcmklog.ingest.files.excerpts import is_excerpt, is_paste
from pcmklog.state.config.changes import read_changes
from pcmklog.state.nodes.absences import find_absence
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.state.placement.history import find_input
from pcmklog.state.resources.places import find_places, find_requested_stops, read_service_history
from pcmklog.state.resources.tables import IN_PLACE, NO_SERVICES, Outage, index_services, list_outages
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.status.pasted import map_pasted_states
from pcmklog.store import Store

Fate = Literal["down", "unpromoted", "stopped", "removed", "unseen"]
"""`stopped` is down after a clean stop; an `unseen` one may run where or when the logs would not show it."""

STOP_TO_START_S = 4.0  # from the last stop of a move to the request for its first start, in the same transition
CHANGE_TO_STOP_S = 10.0  # from a change of the CIB to the first stop, if a transition is in progress


class DownService(NamedTuple):
    """A resource, or a group of which all members are down."""

    name: str
    resources: tuple[str, ...]
    fate: Fate


def list_down_services(store: Store) -> list[DownService]:
    """Return them in the order in which they went down."""
    fates: dict[str, Fate] = {}
    for row in list_outages(store):
        if row.ended is not None or row.form in NO_SERVICES or row.is_partial or row.cause in IN_PLACE:
            continue
        if not read_service_history(store).is_running(row.resource, role=row.role).is_yes:
            fates[row.resource] = _judge_fate(store, row)
    if is_paste(store):  # the next start may just not have been copied, and a status knows better
        fates = {
            name: fate for name, fate in fates.items() if fate != "unseen" and name not in map_pasted_states(store)
        }
    services = index_services(store)
    members = group_rows((row for row in services.values() if row.form == "primitive"), "parent")
    found: dict[str, DownService] = {}
    for name, fate in fates.items():
        parent = services[name].parent
        group = tuple(row.resource for row in members[parent]) if parent else ()
        if parent and len(group) > 1 and fates.keys() >= {*group}:
            found.setdefault(parent, DownService(parent, group, "down" if "down" in map(fates.get, group) else fate))
        else:
            found[name] = DownService(name, (name,), fate)
    return [*found.values()]


def _judge_fate(store: Store, outage: Outage) -> Fate:
    state = find_places(store)[outage.resource].state
    if state in ("unknown", "running"):
        return "unseen"
    if state == "removed":
        return "removed"
    if state == "unpromoted":
        return "unpromoted"
    return "stopped" if outage.is_left_stopped else "down"


def list_unrestarted(store: Store) -> list[Outage]:
    """Return their outages in order of time, if the logs would show a start on any node."""
    stops = (row for row in find_requested_stops(store).values() if row.form not in NO_SERVICES)
    rows = sorted((row for row in stops if not (row.unseen_on or row.is_partial)), key=lambda row: row.began)
    if not rows or is_excerpt(store) or any(map(_was_tried_again, list_outages(store))):
        return []
    newest, last = find_input(store), max(coalesce(row.stopped, inf) for row in rows)
    earliest = rows[0].began - STOP_TO_START_S
    has_status = newest is not None and newest.has_status and coalesce(newest.ts, inf) >= earliest
    if has_status or not find_coverage(store).covers(last, STOP_TO_START_S):
        return []
    return _select_unasked(store, rows)


def _was_tried_again(outage: Outage) -> bool:
    """Return whether a service is still down after a clean stop although the cluster asked for its start."""
    is_open_stop = (outage.role, outage.cause, outage.ended) == ("started", "stopped", None)
    return is_open_stop and outage.form not in NO_SERVICES and outage.requested is not None


def _select_unasked(store: Store, rows: Sequence[Outage]) -> list[Outage]:
    """Return those that had to leave their node beside another member, or that went with a disabled resource."""
    first = rows[0]
    changes = (one for one in read_changes(store) if one.ts >= first.began - CHANGE_TO_STOP_S)
    values = [value for change in changes for value in change.values]
    if disabled := {one.owner for one in values if one.name == "target-role"}:
        is_known = disabled <= {name for row in rows for name in (row.resource, row.parent)}  # else it may be a group
        return [row for row in rows if is_known and disabled.isdisjoint((row.resource, row.parent))]
    resting = {one.owner for one in values if one.name == "standby"}
    others = (row.name for row in store.table("node") if row.name not in (first.source, *resting))
    has_spare = any(away is None or away.rejoined for away in (find_absence(store, name, inf) for name in others))
    had_to_leave = first.source in resting or find_shutdown(store, first.source, first.began) is not None
    return [row for row in rows if row.source == first.source] if has_spare and had_to_leave else []
