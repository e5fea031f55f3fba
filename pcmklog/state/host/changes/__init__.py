"""What people and their tools changed on the nodes, other than through sudo, cron and package managers."""

from pcmklog.state.host.changes.change import HostChange
from pcmklog.state.host.changes.gather import read_host_changes

__all__ = ["HostChange", "read_host_changes"]
