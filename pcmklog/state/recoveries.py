"""Whether and when a fault was over, by the pairs of messages in `recoveries.toml`."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import cache
from math import ceil
from typing import Any, NamedTuple

from pcmklog import packaged
from pcmklog.database.near import TimeIndex
from pcmklog.model import Event, Finding
from pcmklog.store import Row, Store, once
from pcmklog.words import clock, duration

BRIEF_S, LONG_S = 10.0, 3600.0  # of a shorter or longer fault the length is told, not the end


class Recovery(NamedTuple):
    """The end of a fault: the words for a title, the longest time that it lasted, and the line that shows it."""

    text: str
    seconds: float
    event: int


def add_recovery(store: Store, finding: Finding, faults: Sequence[Event], *, is_repeated: bool = False) -> Finding:
    """Return the finding with the end of its fault in title and evidence, if the log shows it."""
    if (recovery := find_recovery(store, faults, is_repeated=is_repeated)) is None:
        return finding
    title = f"{finding.title.removesuffix('.')}; {recovery.text}."
    return replace(finding, title=title, evidence=(*finding.evidence, recovery.event))


def find_recovery(store: Store, faults: Sequence[Event], *, is_repeated: bool = False) -> Recovery | None:
    """Return the recovery from the events of one finding, if the log shows it for each of them."""
    ends = [_find_end(store, fault) for fault in faults]
    known = [(fault, end) for fault, end in zip(faults, ends, strict=True) if end is not None]
    if not known or len(known) < len(faults):
        return None
    seconds = max(end.ts - fault.ts for fault, end in known)
    fault, last = max(known, key=lambda pair: pair[1].ts)
    when = f"at {clock(last.ts)}"
    if seconds <= BRIEF_S:
        when = f"within {max(1, ceil(seconds))} s{' each time' if is_repeated else ''}"
    elif is_repeated:
        when = f"each time, last {when}"
    elif seconds > LONG_S:  # the time of day alone may be of another day
        when = f"after {duration(seconds)}"
    return Recovery(f"{_load_entries()[fault.kind]['text']} {when}", seconds, last.id)


def _find_end(store: Store, fault: Event) -> Row | None:
    entry = _load_entries().get(fault.kind)
    if entry is None or fault.ts is None:
        return None
    same, found = tuple(entry.get("same", ())), fault
    for step in entry["then"]:
        kinds = (step,) if isinstance(step, str) else tuple(step)
        indexes = _get_indexes(store)
        if (kinds, same) not in indexes:
            indexes[kinds, same] = TimeIndex(
                event._replace(node=_identify(event, same)) for event in store.events(*kinds)
            )
        key, since = _identify(fault, same), found.ts or 0.0
        # Of one second, only the lines below it count.
        later = [row for row in indexes[kinds, same].between([key], since, since) if row.id > found.id]
        if (following := later[0] if later else indexes[kinds, same].after(key, since)) is None:
            return None
        found = following
    return found


def _identify(event: Event, fields: Sequence[str]) -> str:
    return " ".join([event.node or "", *(event.fields.get(name, "") for name in fields)])


@once
def _get_indexes(_store: Store) -> dict[tuple[tuple[str, ...], tuple[str, ...]], TimeIndex]:
    return {}


@cache
def _load_entries() -> dict[str, Mapping[str, Any]]:
    entries = packaged.table("pcmklog.state", "recoveries.toml")["recovery"]
    return {kind: entry for entry in entries for kind in entry["kinds"]}
