"""Build the timeline of a whole bundle from its state."""

from collections.abc import Callable, Iterable

from pcmklog.database.once import once, once_per_bundle
from pcmklog.store import Store
from pcmklog.timeline.administration import list_administration_entries
from pcmklog.timeline.entry import Entry
from pcmklog.timeline.fencing import list_fencing_entries
from pcmklog.timeline.hosts import list_host_entries
from pcmklog.timeline.joins import qualify_joins
from pcmklog.timeline.membership import list_membership_entries
from pcmklog.timeline.order import order_entries
from pcmklog.timeline.services import list_service_entries
from pcmklog.timeline.software import list_software_entries

SUBJECTS: tuple[Callable[[Store], Iterable[Entry]], ...] = (
    list_administration_entries,
    list_host_entries,
    list_software_entries,
    list_membership_entries,
    list_fencing_entries,
    list_service_entries,
)


@once_per_bundle
def read_timeline(store: Store) -> tuple[Entry, ...]:
    """Return all entries of a cluster in the order in which they happened."""
    entries = [entry for entry in _list_entries(store) if entry.real_time is not None]
    return tuple(qualify_joins(store, [*order_entries(store, entries)]))


@once
def read_undated_entries(store: Store) -> list[Entry]:
    """Return the events whose lines have no timestamp.  No view can place them, but the rules still report them."""
    return [entry for entry in _list_entries(store) if entry.real_time is None]


@once
def _list_entries(store: Store) -> list[Entry]:
    return [entry for list_entries in SUBJECTS for entry in list_entries(store)]
