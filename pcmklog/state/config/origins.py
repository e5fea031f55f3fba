"""Find the change that made an element of the configuration what it is."""

from collections import defaultdict
from collections.abc import Collection, Iterable

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.state.config.changes import Change, read_changes
from pcmklog.store import Store, once


def find_origin(store: Store, ids: Iterable[str], before: float | None = None) -> Change | None:
    """Return the last change, up to `before`, that added or set one of these CIB ids; None if the bundle has none."""
    index = _index_changes(store)
    found = (
        each for name in ids for each in index.get(name, ()) if before is None or each.ts <= before + SAME_MOMENT_S
    )
    return max(found, key=lambda each: each.ts, default=None)


def narrow_change(change: Change, ids: Collection[str]) -> Change:
    """Return a change with only the differences of these CIB ids; with all of them if it has none."""
    own = tuple(one for one in change.differences if one.element_id in ids)
    return change._replace(differences=own) if own else change


@once
def _index_changes(store: Store) -> dict[str, list[Change]]:
    index = defaultdict(list)
    for change in read_changes(store):
        for name in change.ids:
            index[name].append(change)
    return dict(index)


def find_next_change(store: Store, ids: Collection[str], after: float) -> Change | None:
    """Return the first later change that somebody made to one of these CIB ids, with only what it did to them."""
    later = (one for one in read_changes(store) if one.by_hand and one.ts > after)
    own = (
        one for one in later if any(name in ids for name in (*one.ids, *(each.element_id for each in one.differences)))
    )
    return next((narrow_change(one, ids) for one in own), None)
