"""The unmounts that succeeded only after many attempts."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.model import Event
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.resources.failures import find_failures
from pcmklog.store import Store

UNMOUNT = re.compile(r"Couldn't unmount (/[^\s;,]*)")
HELD_S = 20.0
NEXT_ATTEMPT_S = 30.0  # at most, within one run of the agent


class HeldUnmount(NamedTuple):
    """The time from the first attempt to the success, with the lines of both."""

    resource: str
    node: str
    folder: str
    began: float
    ended: float
    events: tuple[int, int]


def list_held_unmounts(store: Store) -> Iterator[HeldUnmount]:
    """Yield those that took long, in a stop that did not fail."""
    attempts: dict[tuple[str, str], tuple[Event, float]] = {}
    for event in store.events("agent.complained", "agent.unmounted"):
        refused = UNMOUNT.search(event.text)
        if not (event.node and event.ts and (folder := refused[1] if refused else event.fields.get("dir"))):
            continue
        first, last = attempts.pop((event.node, folder), (event, event.ts))
        first = first if event.ts - last <= NEXT_ATTEMPT_S else event
        began, resource = first.ts or 0.0, strip_instance(first.fields.get("rsc", ""))
        if refused:
            attempts[event.node, folder] = first, event.ts
        elif resource and event.ts - began >= HELD_S:
            held = HeldUnmount(resource, event.node, folder, began, event.ts, (first.id, event.id))
            if not _has_failed(store, held):
                yield held


def _has_failed(store: Store, held: HeldUnmount) -> bool:
    stops = (row for row in find_failures(store) if (row.node, row.task) == (held.node, "stop"))
    times = (row.ts or 0.0 for row in stops if strip_instance(row.rsc) == held.resource)
    return any(held.began <= ts <= held.ended + NEXT_ATTEMPT_S for ts in times)
