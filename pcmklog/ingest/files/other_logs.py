"""Tell the lines and logs of a cluster from those of other programs, which a collector copies with all of /var/log."""

import re
from functools import lru_cache

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.blocks import find_line_bounds
from pcmklog.ingest.scanner.lines import LineReader
from pcmklog.parsers import Format, daemons, formats
from pcmklog.parsers._parts import CLUSTER
from pcmklog.parsers.sampling import SUBSYSTEMS
from pcmklog.parsers.timestamps.stamps import list_utc_offsets

SYSTEM_LOG_FOLDER = compile_lazily(r"(?:^|[/!])var/log/(?!README)(?P<path>.+)")  # systemd leaves a README there
CLUSTER_LOG = compile_lazily(
    r"(?:^|/)(?:cluster|corosync|openais|pacemaker|heartbeat|ha-log|ha-debug|sbd|dlm|booth|drbd)(?![a-z])"
    r"|^(?:messages|syslog|warn|daemon\.log|kern\.log|journal)(?![a-z])"
)
# dnf writes `<time> <level> <message>`, and the level stands where syslog has the host.
LEVEL_FOR_HOST = compile_lazily(rb"(?:\S+|\w{3} +\d+ \S+) (?:(?:SUB|D)?DEBUG|INFO|WARNING|ERROR|CRITICAL) ")
# Each command asks this of all paths; tried once from their beginning, it takes a third of the time.
LOG_PATH = compile_lazily(r"(?is)\A(?:(?:.*[/!])?(?:logs?|pg_log|trace)/|(?>.*/|)[^/]*(?:log|\.trc|\.err)(?![a-z]))")
KERNEL_LOG = compile_lazily(r"dmesg|kern")
SAMPLED_LINES = 200
LEVEL = rb"(?i:emerg|alert|crit(?:ical)?|fatal|panic|severe|err(?:or)?|warn(?:ing)?|notice|note|log|info|debug|trace)"
NO_NAME = compile_lazily(LEVEL + rb"|[\d.:]{1,6}|[\[<(].*")
APACHE_LEVEL = compile_lazily(rb" \[(?:\w*:)?" + LEVEL + rb"\d?\]")
CONSOLE_MARK = compile_lazily(
    rb"\[ *(?:OK|FAILED|WARNING|PASSED|DEPEND) *\]|(?i:cluster|corosync|pacemaker|cman|quorum|fenc|high-availability)"
)
PROGRAM = compile_lazily(rb"(?<!\S)([A-Za-z][\w./()-]{0,60})(\[\d+\])?: ")
HEADER_BYTES = 120
SOS_INDEX = compile_lazily(r"(?:^|[/!])sos_reports/(?:manifest\.json|sos\.(?:json|html|txt))$")
SAR_REPORT = compile_lazily(r"(?:^|[/!])var/log/(?:sa|sysstat)/sar\d+$")
SAR_TITLE = compile_lazily(rb"Linux \S+ \(\S+\) .*\(\d+ CPU\)\n")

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


def is_log_of_other_program(path: str, head: bytes) -> bool:
    """Return whether a file lies in /var/log, and neither its name nor its first lines are those of a cluster."""
    place = SYSTEM_LOG_FOLDER.search(path)
    return place is not None and not CLUSTER_LOG.search(place["path"]) and not has_daemon_header(head)


def is_generated_table(path: str, head: bytes) -> bool:
    r"""Return whether a file is an index of sos or a daily report of sar: full of times, and never a log or status.

    >>> is_generated_table("n1/var/log/sa/sar07", b"Linux 5.14.0 (n1) \t2026-12-07 \t_x86_64_\t(4 CPU)\n")
    True
    >>> is_generated_table("n1/var/log/sa/sar07", b"Dec  7 06:58:41 n1 corosync[7]: [TOTEM ] Token lost\n")
    False
    """
    is_named = SOS_INDEX.search(path) or (SAR_TITLE.match(head) and SAR_REPORT.search(path))
    return bool(is_named) and not has_daemon_header(head)


def only_resembles_syslog(line: bytes) -> bool:
    r"""Return whether a line fits a syslog header by chance.

    >>> only_resembles_syslog(b"2026-11-02T10:15:01+0100 SUBDEBUG Upgraded: corosync-3.1.7-1.el9.x86_64")
    True
    """
    return LEVEL_FOR_HOST.match(line) is not None and not has_daemon_header(line)


def has_only_weak_headers(path: str, head: bytes) -> bool:
    r"""Return whether a file that is named like the log of some program fits the header formats only by chance.

    Any program may write a time and a word with a colon, or a line `Starting x:`.

    >>> has_only_weak_headers("var/log/yum.log", b"Nov 22 06:58:41 Updated: corosync-2.4.5-7.el7_9.2.x86_64\n")
    True
    """
    below = place["path"] if (place := SYSTEM_LOG_FOLDER.search(path)) else path.rpartition("/")[2]
    if not LOG_PATH.search(path) or CLUSTER_LOG.search(below):
        return False
    lines = [line for line in head.split(b"\n") if line.strip()]
    lines = lines[:: len(lines) // SAMPLED_LINES + 1]
    is_of_service = "/" in below and not KERNEL_LOG.search(below)
    telling = sum(_has_telling_header(line, is_of_service=is_of_service) for line in lines)
    return telling * 10 < len(lines) and not has_daemon_header(head)


def _has_telling_header(line: bytes, *, is_of_service: bool) -> bool:
    """Return whether a line has a header that only the system and the cluster write.

    That of the kernel is just a time, so it tells nothing in the folder of a service.
    """
    for form in formats():
        if header := form.HEADER.match(line):
            return _is_telling(form, header) and not (is_of_service and form.NAME in ("kernel-ring", "kernel-iso"))
    named = PROGRAM.finditer(line, 0, HEADER_BYTES)
    return any(found[2] or daemons.get_family(found[1].decode()) for found in named)


def _is_telling(form: Format, header: re.Match[bytes]) -> bool:
    if form.NAME.startswith("console-"):
        return CONSOLE_MARK.search(header.string) is not None
    if form.NAME == "kernel-ring":
        return APACHE_LEVEL.match(header.string, header.end()) is None
    parts = header.groupdict()
    host, program = parts.get("host") or b"", parts.get("prog") or b""
    is_named = parts.get("pid") or parts.get("pid2") or daemons.get_family(program.decode(errors="replace"))
    if form.NAME == "syslog-iso" and b"T" not in parts["ts"] and not is_named:  # a time and two words
        return False
    is_chance = NO_NAME.fullmatch(host) or NO_NAME.fullmatch(program) or list_utc_offsets(host.decode(errors="replace"))
    return not is_chance and not only_resembles_syslog(header.string)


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
