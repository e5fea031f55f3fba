"""Find when a kernel logged its fatal messages on a console or in a crash dump, where lines have no timestamp.

A console log covers many boots, and its lines have only the uptime.  For example, `[ 3600.5] Kernel panic` belongs to
the loss of the node that came an hour after a boot.  A crash dump is dated by the name of its directory.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from datetime import UTC, datetime
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import BOOT_S
from pcmklog.database.near import load_event_times
from pcmklog.ingest.time.local_time import LocalTimes, make_zone
from pcmklog.model import Event
from pcmklog.state.onset import Onset
from pcmklog.store import Store, once

UPTIME = compile_lazily(r"\[ *(\d{1,9}\.\d+)\]")
DRIFT = 0.001  # the tolerated error of the uptime as a fraction, because no time server corrects that counter

DUMP = compile_lazily(r"(?:^|[/!])(?:var/crash/[^/]+/[^/]*dmesg[^/]*|vmcore-dmesg[^/]*|pstore/(?:[^/]+/)*dmesg[^/]*)$")
# The folder is named after the local time: `127.0.0.1-2024-03-01-02:00:00` (kexec-tools), `2024-03-01-02-00`
# (kdump of SUSE), `202403010200` (kdump-tools of Debian).
FOLDER_TIME = compile_lazily(r"(?<!\d)(20\d\d)[-.]?(\d\d)[-.]?(\d\d)-?(\d\d)[-:_]?(\d\d)(?:[-:_](\d\d))?/[^/]+$")


class Placement(NamedTuple):
    """The time of the loss that matches a line.  The line `is_unrelated` if all losses came at other uptimes."""

    at: float | None = None
    is_unrelated: bool = False


def place_last_words(store: Store, event: Event, onsets: Sequence[Onset]) -> Placement:
    """Return when a fatal line without a time was written, given the losses of its node; a dump has its own date."""
    uptime = UPTIME.search("".join(store.raw_lines(event.source, event.line, event.line)))
    if uptime is None or event.source in find_crash_dumps(store):
        return Placement()
    boots = [boot.ts for boot in store.events("kernel.booted", node=event.node) if boot.ts is not None]
    return match_uptime(float(uptime[1]), boots, [(onset.earliest or onset.ts, onset.latest) for onset in onsets])


def match_uptime(uptime: float, boots: Sequence[float], losses: Sequence[tuple[float, float]]) -> Placement:
    """Return the start of the loss that fits an uptime best; each loss has its earliest and latest time."""
    errors = []  # for each loss after a known boot: by how many seconds the line misses the loss, and the loss's start
    for earliest, latest in losses:
        if (boot := max((ts for ts in boots if ts < earliest), default=None)) is not None:
            errors.append((max(earliest - boot - uptime, boot + uptime - latest, 0.0), earliest))
    if errors and min(errors)[0] <= BOOT_S + DRIFT * uptime:
        return Placement(min(errors)[1])
    # A loss without a known boot before it may still be the right one.
    return Placement(is_unrelated=bool(losses) and len(errors) == len(losses))


def date_panics(store: Store, node: str, onsets: Sequence[Onset]) -> Iterator[float]:
    """Yield a time for each panic of a node that has none: that of its dump, or the start of the loss that fits."""
    for event in store.events("kernel.panicked", node=node):
        if event.ts is not None or "reason" not in event.fields or _may_be_fencing(store, node, event):
            continue
        if at := find_crash_dumps(store).get(event.source) or place_last_words(store, event, onsets).at:
            yield at


def _may_be_fencing(store: Store, node: str, panic: Event) -> bool:
    """Return whether a fence device or sbd may have crashed the node because it was already silent."""
    return "NMI" in panic.text or ("sysrq" in panic.text and "sbd" in load_event_times(store)[node].roles)


@once
def find_crash_dumps(store: Store) -> dict[int, float | None]:
    """Return the time of each dump by the id of its source; None where the name of its folder has none."""
    sources = store.find_sources(DUMP)
    zones = LocalTimes(store).nodes if sources else {}
    times: dict[int, float | None] = dict.fromkeys(source.id for source in sources)
    for source in sources:
        if found := FOLDER_TIME.search(source.path):
            known = zones.get(source.node)
            zone = make_zone(known.zone, known.east) if known else UTC
            year, month, day, hour, minute, second = map(int, found.groups("0"))
            with suppress(ValueError):  # digits that are no date
                times[source.id] = datetime(year, month, day, hour, minute, second, tzinfo=zone).timestamp()
    return times
