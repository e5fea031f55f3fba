"""Whether a node was switched on again after a reboot that several devices of one fencing level carried out.

The fencer switches the node off with each device, then on with each, and only warns where that fails.
"""

from typing import NamedTuple

from pcmklog.common.windows import REBOOT_S, ROUNDING_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import get_first_field
from pcmklog.model import Event
from pcmklog.state.fencing.episodes import FencingEpisode
from pcmklog.store import Store, once


class PowerFailure(NamedTuple):
    """The devices that failed to switch a node on, those that did it, and whether the node was seen again."""

    failed: tuple[str, ...]
    worked: tuple[str, ...]
    has_booted: bool
    has_returned: bool
    events: tuple[int, ...]


def find_power_failure(store: Store, episode: FencingEpisode) -> PowerFailure | None:
    """Return what came of switching on the target of a successful fencing, if a device failed to."""
    since, until = episode.rows[0].ts, episode.successes[0].ts
    if since is None or until is None:
        lines = [event for event in _list_lines(store) if event.node == episode.target and event.ts is None]
    else:
        lines = _index_lines(store).between([episode.target], since - ROUNDING_S, until + ROUNDING_S)
    ignored = [event for event in lines if event.kind == "fencing.unfence_ignored"]
    if not ignored:
        return None
    failed = tuple(dict.fromkeys(get_first_field(event, "device") for event in ignored))
    # Every failure has its warning, whatever the other lines call the result.
    others = [
        event
        for event in lines
        if get_first_field(event, "device") not in (*failed, None) and get_first_field(event, "rc") in ("0", None)
    ]
    returned = episode.successful_request.returned if episode.successful_request else None
    return PowerFailure(
        failed,
        tuple(dict.fromkeys(get_first_field(event, "device") for event in others)),
        has_booted=returned is not None and until is not None and returned <= until + REBOOT_S,
        has_returned=returned is not None,
        events=tuple(event.id for event in (*ignored, *others)),
    )


@once
def _index_lines(store: Store) -> TimeIndex:
    return TimeIndex(_list_lines(store))


@once
def _list_lines(store: Store) -> list[Event]:
    """Return the lines about switching a node on, each with that node."""
    results = store.events("fencing.device_result", "fencing.device_called")
    lines = [
        *store.events("fencing.unfence_ignored"),
        *(event for event in results if get_first_field(event, "action") == "on"),
    ]
    return [event._replace(node=get_first_field(event, "target")) for event in lines]
