"""Running resources that a replaced CIB dropped, found without the command that replaced it."""

from collections.abc import Iterator
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import OPERATION_S, SAME_MOMENT_S
from pcmklog.database.rows import coalesce
from pcmklog.model import Event
from pcmklog.state.config.changes import read_changes
from pcmklog.state.config.updates import list_updates
from pcmklog.state.config.updates.logged import CibUpdate
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.state.placement.history import Input, find_input, load_cib
from pcmklog.state.renames import list_renames
from pcmklog.state.resources.removals import find_removal
from pcmklog.state.resources.services import IMPLICIT
from pcmklog.state.resources.tables import NO_SERVICES, Outage, date_by_request, list_outages
from pcmklog.state.resources.witnesses import read_witnesses
from pcmklog.store import Store


class DroppedResources(NamedTuple):
    """Their outages, the first `transition` without them, and the `newest` CIB, which still lacks them."""

    outages: tuple[Outage, ...]
    transition: Event
    newest: Input


def find_dropped_resources(store: Store) -> Iterator[DroppedResources]:
    """Yield those that ran until a shutdown, and that the CIB lacked at the next start: they were not even probed."""
    rows = [row for row in list_outages(store) if row.ended is None and row.form not in NO_SERVICES]
    rows = [row for row in rows if row.role == "started" and find_shutdown(store, row.source, row.began)]
    newest = find_input(store) if rows else None
    if newest is None or (cib := load_cib(store, newest.source)) is None:
        return
    known = {*cib.resources, *(rename.old for rename in list_renames(store))}
    found: dict[int, list[Outage]] = {}
    for row in rows:
        is_gone = row.resource not in known and not IMPLICIT.search(row.resource)
        if is_gone and (transition := _find_first_transition(store, row, newest)):
            found.setdefault(transition.id, []).append(row)
    yield from (DroppedResources(tuple(own), store.event(event), newest) for event, own in found.items())


def find_unlogged_replacements(store: Store) -> Iterator[tuple[CibUpdate, list[Outage]]]:
    """Yield the replacements without a logged command that deleted running resources, with their outages."""
    rows = [row for row in list_outages(store) if row.cause == "removed" and row.form not in NO_SERVICES]
    for update in (update for update in list_updates(store) if update.is_replacement and rows):
        later = (
            row
            for row in rows
            if update.ts - SAME_MOMENT_S / 2 <= date_by_request(row).began <= update.ts + OPERATION_S
        )
        own = [row for row in later if _is_removed_by(update, row)]
        if own and not any(
            change.command for change in read_changes(store) if abs(change.ts - update.ts) <= SAME_MOMENT_S
        ):
            rows = [row for row in rows if row not in own]
            yield update, own


def _is_removed_by(update: CibUpdate, outage: Outage) -> bool:
    """Return whether an update removed a resource, or what may have held it: a log does not list the contents."""
    removed = (edit for edit in update.edits if edit.how == "removed")
    return any(edit.id == outage.resource or edit.tag in ("group", "clone", "master", "resources") for edit in removed)


def _find_first_transition(store: Store, outage: Outage, newest: Input) -> Event | None:
    """Return the first transition of a Pacemaker that started after the last operation, unless a deletion is logged."""
    last = max((row.ts for row in read_witnesses(store).operations if row.resource == outage.resource), default=inf)
    starts = {
        event.node: event.ts for event in [*store.events("pacemakerd.started")][::-1] if event.ts and event.ts > last
    }
    plans = store.events("transition.calculated")
    first = next((event for event in plans if coalesce(event.ts, -inf) > starts.get(event.node, inf)), None)
    if first is None or first.ts is None or coalesce(newest.ts, -inf) < last:
        return None
    removal = find_removal(store, outage.resource, outage.began - SAME_MOMENT_S, inf)
    return first if removal is None or min(starts.values()) <= removal.ts <= first.ts + SAME_MOMENT_S else None
