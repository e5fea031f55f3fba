"""The kernel stopped a file system after an error, or found it damaged.

## What it finds
- File systems that the kernel made read-only, shut down or withdrew: `Remounting filesystem read-only` of ext4,
  `Shutting down filesystem` of XFS, `about to withdraw this file system` of GFS2. The I/O errors of the minute before
  are named.
- Errors in the data of a file system: `EXT4-fs error`, `metadata I/O error` of XFS.
- Lockspaces of DLM that could not be joined or recovered, and file locks that it could not grant, in an excerpt.

## Why it matters
Services that write to it fail. A cluster resource on it often cannot be stopped, and the node is then fenced. A GFS2
file system that was withdrawn cannot be used on that node until the node restarts.

## What to do
1. [reads] On <node>, look for errors of the disk, the path or the SAN in the minute before:
   @search-kernel-log pattern='error|offline|reset'
2. [goal: work-on-node] <node> can use the file system again. That usually takes a reboot, after which the volume may
   not come back: back up what is still readable before that.
3. [loses-data: file-system] Check the file system before it is mounted again; after a withdraw of GFS2 the other nodes
   still have it mounted:
   @check-file-system
"""

from collections.abc import Iterator, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import EPISODE_GAP_S
from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.state.disruptions import split_episodes
from pcmklog.state.episodes import fill_in_node
from pcmklog.state.virtual_time import fill_in_times, get_real_time
from pcmklog.store import Store
from pcmklog.words import clock, listing

UNNAMED = "an unnamed node"
ERROR = "kernel.filesystem_failed"
IO_ERROR_EFFECT_S = 60.0  # from an I/O error to its effect
KINDS = ("kernel.read_only", "kernel.filesystem_withdrawn", ERROR)
JOURNAL_INODE = compile_lazily(r"(?<!^dm)-8$")  # ext4's journal on sda is called sda-8


@rule("SYS959", "filesystem-stopped", "error", reads=(*KINDS, "kernel.booted"))
def filesystem_stopped(store: Store) -> Iterator[Finding]:
    """Report file systems that the kernel stopped or found damaged; a node's lines within minutes are one finding."""
    told = list(fill_in_node(fill_in_times(store.events(*KINDS, "kernel.io_error")), UNNAMED))
    for node, group in split_episodes(store, (event for event in told if event.kind in KINDS), EPISODE_GAP_S):
        stopped = [event for event in group if event.kind != ERROR]
        first, last = group[0].ts, group[-1].ts
        others = (event for event in told if event.kind in (ERROR, "kernel.io_error") and event.node == node)
        errors = [event for event in others if first - IO_ERROR_EFFECT_S <= event.ts <= last]
        where = "" if node == UNNAMED else f" on {node}"
        did = "stopped" if stopped else "found errors in"
        stopped = stopped or group
        at = get_real_time(stopped[0].ts)
        yield Finding(
            node if node != UNNAMED else None,
            f"The kernel {did} {_names(stopped)}{where} at {clock(at)}{_why(errors)}.",
            at=at,
            evidence=tuple(dict.fromkeys(event.id for event in (*stopped, *errors[:4], *group)))[:MAX_REPEATS],
        )


def _why(errors: Sequence[Event]) -> str:
    """What went before: errors of disks, else what the file system found."""
    disks = listing(dict.fromkeys(event.fields["device"] for event in errors if event.kind == "kernel.io_error"))
    reason = next((event.fields["reason"] for event in errors if event.fields.get("reason")), "")
    return f" after I/O errors on {disks}" if disks else f": {reason.split(' - ')[0]}" if reason else " after an error"


def _names(events: Sequence[Event]) -> str:
    names = (event.fields.get("device") or event.fields.get("filesystem") or "" for event in events)
    known = dict.fromkeys(JOURNAL_INODE.sub("", name.rstrip(".:")) for name in names if name)
    return f"file system {listing(known)}" if known else "a file system"
