"""The kernel logs that kdump and pstore saved at a crash, and when they were saved."""

from contextlib import suppress
from datetime import UTC, datetime

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.time.local_time import LocalTimes, make_zone
from pcmklog.store import Store, once

DUMP = compile_lazily(r"(?:^|[/!])(?:var/crash/[^/]+/[^/]*dmesg[^/]*|vmcore-dmesg[^/]*|pstore/(?:[^/]+/)*dmesg[^/]*)$")
# The folder is named after the local time: `127.0.0.1-2024-03-01-02:00:00` (kexec-tools), `2024-03-01-02-00`
# (kdump of SUSE), `202403010200` (kdump-tools of Debian).
FOLDER_TIME = compile_lazily(r"(?<!\d)(20\d\d)[-.]?(\d\d)[-.]?(\d\d)-?(\d\d)[-:_]?(\d\d)(?:[-:_](\d\d))?/[^/]+$")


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
