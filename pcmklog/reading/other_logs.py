"""Tell the logs of other programs, which a collector copies with the rest of /var/log, from those of a cluster."""

from __future__ import annotations

from pcmklog.lazy_regex import compile_lazily
from pcmklog.reading.glance import has_daemon_header

SYSTEM_LOG_FOLDER = compile_lazily(r"(?:^|[/!])var/log/(?!README)(?P<path>.+)")  # systemd leaves a README there
CLUSTER_LOG = compile_lazily(
    r"(?:^|/)(?:cluster|corosync|openais|pacemaker|heartbeat|ha-log|ha-debug|sbd|dlm|booth|drbd)(?![a-z])"
    r"|^(?:messages|syslog|warn|daemon\.log|kern\.log|journal)(?![a-z])"
)
# dnf writes `<time> <level> <message>`, and the level stands where syslog has the host.
LEVEL_FOR_HOST = compile_lazily(rb"(?:\S+|\w{3} +\d+ \S+) (?:(?:SUB|D)?DEBUG|INFO|WARNING|ERROR|CRITICAL) ")


def is_log_of_other_program(path: str, head: bytes) -> bool:
    """Return whether a file lies in /var/log, and neither its name nor its first lines are those of a cluster."""
    place = SYSTEM_LOG_FOLDER.search(path)
    return place is not None and not CLUSTER_LOG.search(place["path"]) and not has_daemon_header(head)


def only_resembles_syslog(line: bytes) -> bool:
    r"""Return whether a line fits a syslog header by chance.

    >>> only_resembles_syslog(b"2026-11-02T10:15:01+0100 SUBDEBUG Upgraded: corosync-3.1.7-1.el9.x86_64")
    True
    """
    return LEVEL_FOR_HOST.match(line) is not None and not has_daemon_header(line)
