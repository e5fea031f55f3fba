"""Prepare the banners, with which daemons announce their start, so that each start appears once and in its place."""

from collections.abc import Iterable, Iterator, Sequence

from pcmklog.common.windows import TRAILING_LINES_S
from pcmklog.model import DatedEvent

SAME_BANNER_S = 15.0  # by which syslog may write a banner later than the daemon's own log; no boot is that fast
OTHER_START_KINDS = (
    "fenced.started",
    "dlm.started",
    "gfs.started",
    "qdisk.started",
    "heartbeat.started",
    "sbd.started",
    "qdevice.started",
    "remote.started",
    "pve.daemon_started",
    "pmxcfs.started",
    "rgmanager.started",
)
START_KINDS = ("corosync.started", "pacemakerd.started", *OTHER_START_KINDS)


def put_banners_first(events: Sequence[DatedEvent]) -> list[DatedEvent]:
    """Move behind the banner of a Corosync or pacemakerd what that process logged afterwards in another file.

    Lines of one time are in the order of their files, and syslog may have the banner but lack some of the next lines.
    Syslog also dates a banner a little late, so the forks that only the detail log has can seem to precede the banner.
    """
    ranks = [(place, False) for place in range(len(events))]
    next_banners: dict[int, int] = {}  # the place of the next banner of each pid
    for place, event in reversed([*enumerate(events)]):
        if event.kind in ("corosync.started", "pacemakerd.started") and event.pid is not None:
            next_banners[event.pid] = place
        elif event.pid in next_banners:
            banner = events[next_banners[event.pid]]
            lag = banner.ts - event.ts
            is_about_child = event.kind.startswith("child.") and lag <= TRAILING_LINES_S
            if event.source != banner.source and (is_about_child or (banner.kind == "corosync.started" and lag == 0)):
                ranks[place] = next_banners[event.pid], True
    return [events[place] for place in sorted(range(len(events)), key=ranks.__getitem__)]


def drop_copied_banners(events: Iterable[DatedEvent]) -> Iterator[DatedEvent]:
    """Leave out the banner of a process that another file has a moment earlier."""
    first: dict[tuple[str, int | None], DatedEvent] = {}
    for event in events:
        if event.kind in START_KINDS and event.pid is not None:
            old = first.get((event.kind, event.pid))
            if old and old.source != event.source and event.ts - old.ts <= SAME_BANNER_S:
                continue
            first[event.kind, event.pid] = event
        yield event
