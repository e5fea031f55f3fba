"""Find the line with which a service ended, between its last good monitor and the one that failed."""

from __future__ import annotations

import re
from collections.abc import Collection

from pcmklog.parsers import daemons
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.store import Store

ENDING = re.compile(
    r"\bshut(?:ting)? ?down\b|\bexit(?:ing|ed)\b|\bkill(?:ed|ing) process|\bsignal \d|\bsegfault\b"
    r"|\bSIG(?:TERM|KILL|SEGV|ABRT|INT)\b|\bdumped core\b"
    r"|^Stopp(?:ing|ed) |: Deactivated successfully|: Failed with result|: Succeeded\.",
    re.IGNORECASE,
)
"""Words with which programs, systemd and the kernel log the end of a process."""
SESSION = re.compile(r"session (opened|closed) for user (\S+)")  # pam_unix; agents start daemons through su or runuser
SESSION_S = 30.0  # a session that was open for longer is not one of a monitor
REPORTERS = ("", "systemd", "kernel")
MIN_STEM = 4
COMMON_WORDS = frozenset({"service", "server", "system", "clone", "group"})


def find_last_words(store: Store, node: str, names: Collection[str], since: float, until: float) -> LogLine | None:
    """Return the first line of a time range in which a program ends that has one of the names of a resource."""
    words = {word for name in names for word in re.findall(r"[a-z]+", name.lower()) if len(word) >= MIN_STEM}
    if not (stems := sorted(words - COMMON_WORDS)):
        return None
    name = re.compile(rf"(?<![a-z])(?:{'|'.join(stems)})", re.IGNORECASE)
    opened: set[int | None] = set()
    for line in read_lines(store, node, since - SESSION_S, until):
        session = SESSION.search(line.message)
        if session and session[1] == "opened":
            opened.add(line.pid)
        elif line.ts >= since and line.node == node and _is_service_or_system(line):
            if session:
                if line.pid not in opened and name.match(session[2]):
                    return line
            elif ENDING.search(line.message) and name.search(line.message if _reports(line) else line.program):
                return line
    return None


def _is_service_or_system(line: LogLine) -> bool:
    """Return whether a line is neither of a cluster daemon nor of an agent, `mysql(sql)`: those are the monitor."""
    return daemons.get_role(line.program) in REPORTERS and "(" not in line.program


def _reports(line: LogLine) -> bool:
    """Return whether a program logs the ends of other programs."""
    return line.program.startswith(("systemd", "kernel"))
