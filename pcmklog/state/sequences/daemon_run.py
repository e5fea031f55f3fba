"""One run of a daemon on a node, from its start to its end."""

from dataclasses import dataclass, field
from enum import StrEnum
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import DatedEvent, Event
from pcmklog.store import Store, once

OF_CHILDREN = ("child.fatal", "child.exited", "child.signalled", "heartbeat.child_exited")  # reports of their ends
NO_START = ("refused", "unknown")  # the ends of runs that never began to work
MCP = "mcp"
MESSAGING = "messaging"
CONTROLLER = "controller"
SPAN = compile_lazily(r"([\d.]+)(min|ms|s)\b")
UNITS = {"min": 60.0, "s": 1.0, "ms": 0.001}


class EndSign(StrEnum):
    """What shows the end of a process, if neither its parent nor systemd reported a status or a signal."""

    ABORT = "abort"  # it logged a fatal assertion
    FATAL_FAILURE = "fatal-failure"  # pacemakerd shut down because of it
    CLIENTS = "clients"  # other daemons lost their connection, and it logged nothing more
    EXIT_MESSAGE = "exit-message"  # it logged its own exit status
    COMPLAINT = "complaint"  # its last message is a failure after which it exits


@dataclass
class DaemonRun:
    """A run of a daemon while it is tracked; times are on the cluster clock, and `events` has ids."""

    id: int
    node: str
    daemon: str
    role: str
    pid: int | None = None
    parent: int | None = None  # the run that forked it, or that adopted it last
    forked_by: int | None = None
    adopted: bool = False
    began: float | None = None
    ready: float | None = None
    stopping: float | None = None
    ended: float | None = None
    how: str = "running"
    status: int | None = None
    signal: int | None = None
    version: str | None = None
    events: dict[str, int] = field(default_factory=dict)
    last: float | None = None
    last_event: int | None = None
    replaced: int | None = None
    end_sign: EndSign | None = None

    @property
    def is_open(self) -> bool:
        """Whether no end of it has been seen yet."""
        return self.how == "running"

    def may_have_logged(self, event: DatedEvent, lag: float) -> bool:
        """Return whether a line of its daemon can be from this process, if lines may be dated `lag` seconds late."""
        is_same_process = self.pid == event.pid or None in (self.pid, event.pid)
        return is_same_process and (self.ended is None or event.ts - self.ended < lag)

    def end(self, event: Event | None, how: str, ts: float | None = None, *, sign: EndSign | None = None) -> None:
        """End the run with an event, or else at a time or with its last line."""
        self.how, self.end_sign = how, sign
        self.ended = ts if ts is not None else (event.ts if event else self.last)
        if event is not None:
            self.events["ended"] = event.id


class DaemonRunRow(NamedTuple):
    """A row of the table `life`, which `sql/sequences.sql` describes: a run of a daemon when all is known of it."""

    id: int
    node: str
    daemon: str
    role: str
    pid: int | None
    parent: int | None
    adopted: bool
    began: float | None
    ready: float | None
    stopping: float | None
    ended: float | None
    how: str
    status: int | None
    signal: int | None
    version: str | None
    last: float | None
    began_event: int | None
    ready_event: int | None
    stopping_event: int | None
    ended_event: int | None
    refused_event: int | None
    adopted_event: int | None
    last_event: int | None
    stack: str | None
    replaced: int | None
    end_sign: str | None
    forked_by: int | None


@once
def read_runs(store: Store) -> tuple[DaemonRunRow, ...]:
    """Return the rows of the table `life`: the runs of the daemons of all nodes."""
    return tuple(map(DaemonRunRow._make, store.table("life")))


@once
def map_runs(store: Store) -> dict[int | None, DaemonRunRow]:
    """Return the runs by their IDs."""
    return {run.id: run for run in read_runs(store)}


def parse_boot_duration(duration: str) -> float:
    """Return the seconds of a boot from systemd's `1min 2.5s (kernel) + 3s (userspace) = 1min 5.5s.` or `692ms`."""
    total = duration.rsplit("=", 1)[-1]
    return sum(float(number) * UNITS[unit] for number, unit in SPAN.findall(total))


def parse_int(text: str | None) -> int | None:
    """Return the number in a field, or None; no pid, exit status or signal has more than 32 bits."""
    try:
        number = int(text or "")
    except ValueError:
        return None
    return number if abs(number) < 1 << 31 else None
