"""The parts that the headers of syslog daemons and of journalctl share."""

import re

from pcmklog.parsers import daemons

HOST = rb"(?P<host>[^\s:\[\]]+) "
# The cluster's own programs, where nothing else tells whether a host stands before the program.
CLUSTER = b"|".join(re.escape(name.encode()) for name in daemons.get_roles() if daemons.get_family(name) != "system")
PROGRAM = rb"(?P<prog>(?P<dlm>dlm_controld)(?=[:\[])|[^\s\[\]:]+?)(?:\[(?P<pid>\d+)[^\]\n]*\])?:"
# cluster-glue sets its pid apart: `crmd: [2306]: info: ...`.
PID_BEHIND = rb"(?: \[(?P<pid2>\d+)\]:)?"
# DLM 4 counts the seconds in front of its texts.
COUNTED_BY_DLM = rb"(?(dlm)(?: \d+(?= ))?)"
# `syslogprefix` of cluster-glue 1.0.7 and later.
SYSLOG_PREFIX = rb"(?:[\w.-]+: (?=[\w.-]+\[\d+\]: (?:EMERG|ALERT|CRIT|ERROR|WARN|notice|info|debug|\(undef\)):))?"
# What a syslog daemon says on its own, without a program.
UNTAGGED = rb"(?=(?:-+ )?last message repeated |-- MARK --|exiting on signal |syslogd [\d.#]|syslog-ng starting up)"
# What the kernel says of disks and file systems, told from a host and a program where its own name is missing.
KERNEL_SAYS = (
    rb"(?:EXT[234]-fs (?:error |warning )?\(|XFS \(|BTRFS |(?:GFS2|gfs2): fsid=|block drbd\d+: |drbd [\w.-]+[:/ ]"
    rb"|JBD2?: |dlm: |NETDEV WATCHDOG: |Buffer I/O error on )"
)
