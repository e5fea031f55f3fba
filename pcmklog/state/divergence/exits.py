"""How a daemon of the cluster ended, as its parent or systemd reports it, and what it logged before."""

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from pcmklog.common.windows import ROUNDING_S
from pcmklog.model import Event
from pcmklog.parsers.result_codes import Code, find_code
from pcmklog.state.host.logs.records import LogLine
from pcmklog.state.sequences.daemon_run import OF_CHILDREN, parse_int

UNITS = {
    "corosync": "corosync",
    "pacemaker": "pacemakerd",
    "pacemaker_remote": "pacemaker-remoted",
    "corosync-qdevice": "corosync-qdevice",
    "corosync-qnetd": "corosync-qnetd",
    "sbd": "sbd",
    "dlm": "dlm_controld",
    "heartbeat": "heartbeat",
}
OWN_REPORTS = (
    "corosync.failed",
    "corosync.start_failed",
    "daemon.start_failed",
    "controller.errors",
    "heartbeat.config_error",
)
OF_UNITS = ("unit.main_exited", "unit.control_exited")


class DaemonExit(NamedTuple):
    """The end of a daemon.  systemd names its `unit`, but not its pid."""

    daemon: str
    pid: int | None
    at: float
    unit: str = ""
    status: int | None = None
    signal: int | None = None

    def decode(self) -> Code | None:
        """Return what its signal or status means.  Pacemaker's daemons got their names and statuses in 2.0."""
        if self.signal is not None:
            return find_code("signal", self.signal)
        families = ["shell", "systemd"] if self.unit else ["shell"]
        if self.daemon == "corosync":
            families.append("corosync_exit")
        elif self.daemon.startswith("pacemaker-") and self.status:
            families.append("exit")
        return next(filter(None, (find_code(family, self.status or 0) for family in families)), None)


def parse_leading_number(text: str | None) -> int | None:
    """Return the number at the beginning of `9/KILL` or `9`."""
    head = (text or "").split("/")[0]
    return parse_int(head) if head.isdigit() else None


def find_daemon_by_unit(unit: str) -> str:
    """Return the cluster daemon that a systemd unit runs; "" if it runs none."""
    return UNITS.get(unit.removesuffix(".service"), "")


def read_exit(event: Event) -> DaemonExit | None:
    """Return the end that an event reports."""
    if event.ts is None:
        return None
    fields = event.fields
    number = parse_leading_number(fields.get("status") or fields.get("rc"))
    if event.kind in OWN_REPORTS:
        return DaemonExit(event.daemon, event.pid, event.ts, status=number)
    if event.kind in OF_CHILDREN:
        signal = parse_leading_number(fields.get("signal"))
        return DaemonExit(fields.get("child", ""), parse_int(fields.get("pid")), event.ts, "", number, signal)
    if event.kind in OF_UNITS and (daemon := find_daemon_by_unit(fields.get("unit", ""))):
        end = DaemonExit(daemon, None, event.ts, fields["unit"])
        return end._replace(status=number) if fields.get("code") == "exited" else end._replace(signal=number)
    return None


def find_error_exit(events: Iterable[Event]) -> DaemonExit | None:
    """Return the first exit with an error; the later ones may follow from it."""
    ends = ((event.kind, read_exit(event)) for event in sorted(events, key=lambda event: event.id))
    failed = (end for kind, end in ends if end and (end.status or kind in (*OWN_REPORTS, "child.fatal")))
    return min(failed, key=lambda end: end.at, default=None)


def select_process(lines: Sequence[LogLine], end: DaemonExit) -> list[LogLine]:
    """Return the lines of the process that ended; if no report has its pid, that is the last one that logged."""
    named = [line for line in lines if line.program == end.daemon or _is_failed_spawn(line, end.unit)]
    until = end.at + ROUNDING_S * (end.at % 1 == 0)
    pid = end.pid or next((line.pid for line in reversed(named) if line.ts <= until), None)
    return [line for line in (lines if pid else named) if line.pid == pid]


def _is_failed_spawn(line: LogLine, unit: str) -> bool:
    """Return whether the process that systemd forked for a unit says why it cannot run the program."""
    return bool(unit) and line.pid not in (None, 1) and line.message.startswith(f"{unit}: Failed ")
