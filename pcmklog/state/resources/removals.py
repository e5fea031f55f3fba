"""When resources were deleted from the configuration, or from their group."""

from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import get_first_field, make_row
from pcmklog.state.config.updates import list_updates
from pcmklog.state.config.updates.edit import list_ids
from pcmklog.store import Row, Store, once


def find_removal(store: Store, resource: str, since: float, until: float) -> Row | None:
    """Return the first sign in a time range that a resource was deleted: `ts`, and the `event` if it is one."""
    return _index_removals(store).first(resource, since, until)


@once
def _index_removals(store: Store) -> TimeIndex:
    """Index by resource the updates that delete it, and the scheduler's lines about one that runs on."""
    signs: list[tuple[str | None, float | None, int | None]]
    signs = [(get_first_field(event, "rsc"), event.ts, event.id) for event in store.events("resource.removed_active")]
    for update in list_updates(store):
        kept = {name for edit in update.edits for name in list_ids(edit)}  # moved into or out of a group
        for edit in (edit for edit in update.edits if edit.how == "removed"):
            gone = [one.steps[-1] for one in (edit, *edit.inside)]
            signs += [
                (name, update.ts, None) for tag, name in gone if tag in ("primitive", "bundle") and name not in kept
            ]
    return TimeIndex(make_row(id=place, node=name, ts=ts, event=event) for place, (name, ts, event) in enumerate(signs))


def is_regrouped_in(store: Store, resource: str, since: float, until: float) -> bool:
    """Return whether a resource was taken from its place in the configuration to another one in a time range."""
    return _index_regroupings(store).has(resource, since, until)


@once
def _index_regroupings(store: Store) -> TimeIndex:
    moves = []
    for update in list_updates(store):
        kept = {name for edit in update.edits for name in list_ids(edit)}
        moves += [(edit.id, update.ts) for edit in update.edits if edit.how == "removed" and edit.id in kept]
    return TimeIndex(make_row(id=place, node=name, ts=ts) for place, (name, ts) in enumerate(moves))
