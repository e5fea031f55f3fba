"""What the end of a daemon is, and which programs and units are daemons of the cluster."""

from bisect import bisect_left, bisect_right
from dataclasses import dataclass, field

from pcmklog.parsers import daemons

FAMILIES = ("corosync", "pacemaker", "cman", "heartbeat", "sbd")


@dataclass(eq=False)
class Ending:
    """The exit of a daemon, by a signal or with a status; `ordered` if it was part of a requested stop."""

    node: str
    daemon: str
    role: str
    pid: int | None
    ts: float
    signal: int | None = None
    status: int | None = None
    ordered: bool = False
    hung: bool = False  # its parent killed it, for it did not answer
    teller: str = ""
    why: str = ""  # the assertion that failed
    events: list[int] = field(default_factory=list)

    @property
    def name(self) -> str:
        """`pacemaker-execd[138]`."""
        return self.daemon if self.pid is None else f"{self.daemon}[{self.pid}]"

    @property
    def died(self) -> bool:
        """Whether it was a signal (a status may be unknown too, when a new parent found only that it is gone)."""
        return self.status is None


@dataclass
class Endings:
    """The daemon exits of all nodes in order of time, and the requested stops of each node."""

    ends: list[Ending] = field(default_factory=list)
    stops: dict[str, list[tuple[float, float]]] = field(default_factory=dict)

    def stopping(self, node: str, ts: float) -> bool:
        """Whether an ordered stop of Pacemaker was under way, or done and no new start begun."""
        spans = self.stops.get(node, [])
        at = bisect_right(spans, (ts, float("inf")))
        return at > 0 and ts <= spans[at - 1][1]

    def between(self, low: float, high: float) -> list[Ending]:
        """The ends from one time to another."""
        return self.ends[bisect_left(self.ends, low, key=_time) : bisect_right(self.ends, high, key=_time)]


def _time(end: Ending) -> float:
    return end.ts


def find_daemon_by_process(program: str) -> str:
    """Return the cluster daemon with this process name, which the kernel cuts to 15 characters; "" if none."""
    for name in daemons.get_roles():
        if name[:15] == program[:15] and daemons.get_family(name) in FAMILIES:
            return name
    return ""
