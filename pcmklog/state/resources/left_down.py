"""The services that went down in the logs and are not seen running again, whatever the reason."""

from typing import Literal, NamedTuple

from pcmklog.database.rows import group_rows
from pcmklog.ingest.files.excerpts import is_paste
from pcmklog.state.resources.places import find_places, read_service_history
from pcmklog.state.resources.tables import IN_PLACE, NO_SERVICES, Outage, index_services, list_outages
from pcmklog.state.status.pasted import map_pasted_states
from pcmklog.store import Store

Fate = Literal["down", "unpromoted", "stopped", "removed", "unseen"]
"""`stopped` is down after a clean stop; an `unseen` one may run where or when the logs would not show it."""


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
