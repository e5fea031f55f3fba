"""Tell whether a text that is no log holds some lines of one: a letter, a ticket, the output of several commands."""

from functools import lru_cache

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.blocks import find_line_bounds
from pcmklog.ingest.scanner.lines import LineReader
from pcmklog.parsers import daemons
from pcmklog.parsers._parts import CLUSTER
from pcmklog.parsers.sampling import SUBSYSTEMS

SYSTEM_FAMILIES = ("", "system")
PID = compile_lazily(rb"\[(?<=\S\[)\d+\]")
DAEMON_HEADER = compile_lazily(rb"(?<![A-Za-z-])(?:%s)\[\d+\]|\[(?:TOTEM|QUORUM|KNET|MAIN) *\]" % CLUSTER)
# A cluster daemon with its process, in the header of a line: `node1 pacemaker-controld[85]: `.
DAEMON_WITH_PID = compile_lazily(rb"(?m)^(?:[^\n]{0,100}[ \t])?(?:%s)\[\d+\]: " % CLUSTER)
# What only the kernel, DLM or Proxmox VE say, whoever copied the line without its program.
UNSIGNED = (
    "drbd.", "dlm.", "ha.", "pve.watchdog", "kernel.read_only", "kernel.filesystem_withdrawn", "kernel.nic_hung",
    "kernel.panicked", "kernel.hung_task", "kernel.oom_killed", "kernel.watchdog_closed", "kernel.oops",
    "kernel.filesystem_failed", "storage.",
)  # fmt: skip


def has_cluster_line(reader: LineReader, text: bytes) -> bool:
    """Return whether one of the lines is that of a cluster daemon, or what the kernel says of a fault.

    The automaton looks at all of them, Python at those with a hit.  A line that no message fits counts by its program.
    """
    block, hits, _ = reader.clean(text)
    starts, ends = find_line_bounds(block)
    if len(ends) and len(hits[0]):
        columns = reader.read(block, hits, starts, ends).columns
        rows = zip(columns.get("daemon", ()), columns.get("kind", ()), strict=True)
        if any(
            daemons.get_family(str(name)) not in SYSTEM_FAMILIES or str(kind).startswith(UNSIGNED)
            for name, kind in rows
        ):
            return True
    return DAEMON_WITH_PID.search(block) is not None


@lru_cache(2)  # several tests of a file ask for its head
def has_daemon_header(text: bytes) -> bool:
    """Return whether a cluster daemon is named with its process id or a subsystem of Corosync, in any format."""
    may_have = any(mark in text for mark in SUBSYSTEMS) or PID.search(text)  # found in a hundredth of the time
    return bool(may_have) and DAEMON_HEADER.search(text) is not None
