"""When each node was running, as far as the logs tell."""

import re
from collections import defaultdict
from dataclasses import dataclass
from math import inf

BOOT = re.compile(
    r"Linux version \d|Journal started|imuxsock: Acquired|Starting (?:systemd-journal-flush|Flush Journal)"
    r"|Reached target (?:sysinit|basic)\.target|Reached target (?:System Initialization|Basic System)"
)
SHUTDOWN = re.compile(
    r"systemd\[1\]: (?:Stopped target (?:multi-user|Multi-User)|Shutting down)|System is (?:rebooting|powering down)"
    r"|COMMAND=\S*(?:/systemctl |/)(?:reboot|poweroff|halt)$"
)
LOST = re.compile(r"Node ([\w-]+)\S* state is now lost")
BOOT_S = 15
"""Marks of a boot that are this close belong to one boot."""


@dataclass
class Run:
    """A node's time from a boot to its last line.  It `ended` when its shutdown began, or when it was missed."""

    host: str
    first: float
    last: float
    ended: float = inf


def list_runs(lines):
    """Return the runs of each host, in order."""
    runs = defaultdict(list)
    for line in lines:
        own = runs[line.host]
        is_boot = BOOT.search(line.message) and (line.program != "systemd" or line.message.startswith("systemd[1]"))
        if not own or (is_boot and line.at - own[-1].first > BOOT_S):
            own.append(Run(line.host, line.at, line.at))
        run = own[-1]
        run.last = line.at
        if SHUTDOWN.search(line.message):
            run.ended = min(run.ended, line.at)
    for line in lines:
        if lost := LOST.search(line.message):
            for run in runs.get(lost[1], ()):
                following = min((later.first for later in runs[run.host] if later.first > run.first), default=inf)
                is_silent = run.last < line.at - 1 and line.at < following
                if is_silent and not _has_left(lines, run):
                    run.ended = min(run.ended, line.at)
    return dict(runs)


def _has_left(lines, run):
    """Whether only the cluster was stopped, which leaves the machine running."""
    ends = (line for line in lines if line.host == run.host and run.last - 5 <= line.at <= run.last)
    return any("Corosync Cluster Engine exiting" in line.message for line in ends)
