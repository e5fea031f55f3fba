"""A disk, a path to it, or a file server failed.

## What it finds
- I/O errors of disks, disks that the kernel took offline, and members of RAID arrays that failed.
- Paths that multipath, iSCSI, Fibre Channel or a disk controller lost. This is a warning, and for information only if
  multipath has others left.
- NFS servers that did not respond.

Drives for removable media are left out. I/O errors after which the kernel stopped a file system are reported as SYS959,
those of the sbd disk as FEN608, and those after which DRBD gave up its disk as RSC812.

## Why it matters
Processes that use the storage wait or fail: monitors time out, file systems and volume groups cannot be stopped, and
the node is then fenced.

## What to do
1. [asks] Check the paths and the disks of <node>:
   @show-paths
   @list-disks
   @show-iscsi-sessions
2. [reads] Find the first error, and ask the administrators of the SAN, the switches or the file server what happened at
   that time:
   @search-kernel-log pattern='i/o error|offline|path|conn error|not responding'
3. [changes] If only one disk has errors, replace it.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.text_fit import shorten
from pcmklog.common.windows import KERNEL_REPEAT_S
from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_COURSE_LINES
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.disruptions import split_episodes
from pcmklog.state.episodes import fill_in_node
from pcmklog.state.standing import Extent, measure_extent
from pcmklog.state.virtual_time import fill_in_times, get_real_time
from pcmklog.store import Store
from pcmklog.words import clock, listing, times

UNNAMED = "an unnamed node"
LONGEST = 111
IO, SERVER, PATH, BACK, LEFT = (
    "kernel.io_error", "storage.server_silent", "storage.path_failed", "storage.back", "storage.paths_left",
)  # fmt: skip
LOST = ("storage.lost", "storage.disk_failed", IO, SERVER, PATH)  # the gravest first
TOLD_BY = ("kernel.read_only", "kernel.filesystem_withdrawn", "kernel.filesystem_failed", "drbd.disk_failed")
# Removable media, devices whose own driver tells why, and requests that a disk may refuse.
HARMLESS = compile_lazily(
    r"\b(?:dev|device) (?:sr|fd|loop|zram|ram|nbd|drbd)\d|Synchronize Cache|DISCARD|WRITE_(?:ZEROES|SAME)"
)
SBD = "select distinct fields->>'device' as disk from event where kind like 'sbd.%' and fields->>'device' is not null"


@rule("SYS961", "storage-failed", "error", reads=(*LOST, BACK, LEFT, "kernel.booted"))
def storage_failed(store: Store) -> Iterator[Finding]:
    """Report failed disks, storage paths and file servers; a node's lines within minutes are one finding."""
    told = [
        event
        for event in fill_in_node(fill_in_times(store.events(*LOST, *TOLD_BY, BACK, LEFT)), UNNAMED)
        if _counts(event)
    ]
    sbd = {row.disk.removeprefix("/dev/") for row in store.rows(SBD)} if told else set()
    for node, group in split_episodes(store, told, KERNEL_REPEAT_S):
        lost = [event for event in group if event.kind in LOST and event.fields.get("device") not in sbd]
        if lost and not (any(event.kind in TOLD_BY for event in group) and all(event.kind == IO for event in lost)):
            found = _finding(node, lost, group, measure_extent(store, node, (event.ts for event in lost)))
            yield replace(found, spared=_list_spared(store, found, lost))


def _list_spared(store: Store, found: Finding, lost: Sequence[Event]) -> tuple[str, ...]:
    """Return the resources on other maps, if multipathd has named those that failed."""
    is_named = any(event.daemon == "multipathd" and "map" in event.fields for event in lost)
    if not (found.node and found.at and is_named):
        return ()
    from pcmklog.state.storage.stacks import list_spared_resources  # noqa: PLC0415 - only with multipath

    return tuple(list_spared_resources(store, found.node, found.at, lost))


def _counts(event: Event) -> bool:
    return event.kind not in LOST or HARMLESS.search(event.text) is None


def _finding(node: str, lost: Sequence[Event], group: Sequence[Event], extent: Extent) -> Finding:
    gravest = min(lost, key=lambda event: LOST.index(event.kind))
    first, last = get_real_time(lost[0].ts), get_real_time(lost[-1].ts)
    back = next((event for event in group if event.kind == BACK and event.id > lost[-1].id), None)
    left = next((event for event in reversed(group) if event.kind == LEFT), None)
    severity = "warning" if back or gravest.kind == PATH else None
    again = f". It was back at {clock(get_real_time(back.ts))}" if back else ""
    alike = [event for event in lost if event.kind == gravest.kind]
    return Finding(
        node if node != UNNAMED else None,
        f"{_what(node, gravest, extent.describe(first, last), alike, is_standing=extent.is_standing)}{again}.",
        at=first,
        until=last if last != first else None,
        evidence=tuple(dict.fromkeys(e.id for e in (gravest, *lost[:MAX_COURSE_LINES], back, left) if e)),
        severity="info" if left and gravest.kind == PATH else severity,
        advice=get_advice("SYS961", "of-file-server") if gravest.kind == SERVER else "",
        confidence=0.9 if len(lost) > 1 else 0.7,
    )


def _what(node: str, gravest: Event, when: str, alike: Sequence[Event], *, is_standing: bool) -> str:
    """I/O errors by their disks, servers by their names, all else in its own words."""
    if gravest.kind == SERVER:
        servers = listing(dict.fromkeys(event.fields["server"] for event in alike))
        return f"File server {servers} did not respond to {node} {when}"
    if gravest.kind == IO:
        disks = listing(dict.fromkeys(event.fields["device"].rstrip(",") for event in alike))
        count = f" ({times(len(alike))})" if len(alike) > 1 else ""
        return f"Storage of {node} failed {when}: I/O errors on {disks}{count}"
    text = shorten(gravest.text.rstrip(".! "), LONGEST)
    if gravest.kind == PATH:
        return f"{node} {'lacked' if is_standing else 'lost'} a path to its storage {when}: {text}"
    return f"Storage of {node} failed {when}: {text}"
