"""The lines that end a fault, by the pairs of messages in `recoveries.toml`: a witness for `disruptions.py`."""

from collections.abc import Mapping, Sequence
from functools import cache
from typing import Any, NamedTuple

from pcmklog.common import packaged
from pcmklog.database.near import TimeIndex
from pcmklog.database.once import once_per_arguments
from pcmklog.model import Event
from pcmklog.store import Row, Store


class Mending(NamedTuple):
    """The end of a fault: when it came, the line that shows it, and the words of its entry."""

    ts: float
    event: int
    text: str


def read_mendings(store: Store) -> dict[int, Mending]:
    """Return the end of each fault that the log shows to be over, by the id of its event."""
    entries = _load_entries()
    ends = ((fault, _find_end(store, fault)) for fault in store.events(*entries))
    return {fault.id: Mending(end.ts, end.id, entries[fault.kind]["text"]) for fault, end in ends if end is not None}


def _find_end(store: Store, fault: Event) -> Row | None:
    entry = _load_entries().get(fault.kind)
    if entry is None or fault.ts is None:
        return None
    same = tuple(entry.get("same", ()))
    found: Row = fault
    for step in entry["then"]:
        kinds = (step,) if isinstance(step, str) else tuple(step)
        index = _index_events(store, kinds, same)
        key, since = _identify(fault, same), found.ts
        # Of one second, only the lines below it count.
        later = [row for row in index.between([key], since, since) if row.id > found.id]
        if (following := later[0] if later else index.after(key, since)) is None:
            return None
        found = following
    return found


def _identify(event: Event, fields: Sequence[str]) -> str:
    return " ".join([event.node or "", *(event.fields.get(name, "") for name in fields)])


@once_per_arguments
def _index_events(store: Store, kinds: tuple[str, ...], fields: tuple[str, ...]) -> TimeIndex:
    return TimeIndex(event._replace(node=_identify(event, fields)) for event in store.events(*kinds))


@cache
def _load_entries() -> dict[str, Mapping[str, Any]]:
    entries = packaged.table("pcmklog.state", "recoveries.toml")["recovery"]
    return {kind: entry for entry in entries for kind in entry["kinds"]}
