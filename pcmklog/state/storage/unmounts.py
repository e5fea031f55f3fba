"""The unmounts that succeeded only after many attempts.

Up to resource-agents 4.12 the agent complains of each attempt.  Since 4.13 only its search for processes shows one
(heartbeat/Filesystem, fs_stop_loop).  A single slow attempt, as when the cache is written out, is no busy file system.
"""

from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import is_between
from pcmklog.model import Event
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.resources.failures import find_failures
from pcmklog.store import Store

UNMOUNT = compile_lazily(r"Couldn't unmount (/[^\s;,]*)")
REQUESTED, UNMOUNTED = "block.unmount_requested", "agent.unmounted"
SEARCHES = ("block.no_process_signalled", "agent.signalled")
HELD_MOUNT_S = 20.0  # an unmount that is busy for this long has delayed the stop
FIRST_SEARCH_S = 10.0  # a later search follows an attempt that failed
NEXT_ATTEMPT_S = 30.0  # at most, within one run of the agent


class HeldUnmount(NamedTuple):
    """The time from the first attempt to the success, with the lines of a failed attempt and of the success."""

    resource: str
    node: str
    folder: str
    began: float
    ended: float
    events: tuple[int, int]


class _Attempts(NamedTuple):
    """The attempts of one run of the agent on one folder, so far."""

    folder: str
    began: float
    last: float
    busy: Event | None = None  # the first line that shows a failed one


def list_held_unmounts(store: Store) -> Iterator[HeldUnmount]:
    """Yield those that took long, in a stop that did not fail."""
    running: dict[tuple[str, str], _Attempts] = {}
    for event in store.events(REQUESTED, UNMOUNTED, *SEARCHES, "agent.complained"):
        refused = UNMOUNT.search(event.text)
        if not (event.node and event.ts) or (event.kind == "agent.complained" and not refused):
            continue
        resource, folder = _name_resource(event), refused[1] if refused else event.fields.get("dir", "")
        own = running.pop((event.node, resource), None)
        if not own or event.kind == REQUESTED or folder not in ("", own.folder) or event.ts - own.last > NEXT_ATTEMPT_S:
            own = _Attempts(folder, event.ts, event.ts)
        if event.kind != UNMOUNTED:
            busy = own.busy or (event if refused or event.ts - own.began >= FIRST_SEARCH_S else None)
            running[event.node, resource] = own._replace(last=event.ts, busy=busy)
        elif resource and own.busy and event.ts - own.began >= HELD_MOUNT_S:
            held = HeldUnmount(resource, event.node, folder, own.began, event.ts, (own.busy.id, event.id))
            if not _has_failed(store, held):
                yield held


def _name_resource(event: Event) -> str:
    return strip_instance(event.fields.get("rsc") or event.daemon.partition("(")[2].removesuffix(")"))


def _has_failed(store: Store, held: HeldUnmount) -> bool:
    stops = (row for row in find_failures(store) if (row.node, row.task) == (held.node, "stop"))
    times = (row.ts for row in stops if strip_instance(row.rsc) == held.resource)
    return any(is_between(ts, held.began, held.ended + NEXT_ATTEMPT_S) for ts in times)
