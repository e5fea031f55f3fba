"""The faults of daemons other than their ends: a process could not be created, or a daemon did not respond."""

from collections.abc import Sequence
from enum import Enum, auto
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.spans import split_runs
from pcmklog.common.windows import EPISODE_GAP_S, SURVIVAL_S
from pcmklog.database.near import TimeIndex
from pcmklog.model import Event
from pcmklog.parsers.daemons import get_role
from pcmklog.state.disruptions import split_episodes
from pcmklog.state.divergence.exits import parse_leading_number
from pcmklog.store import Store, once

FORK_KINDS = (
    "child.fork_failed", "process.fork_failed", "cib.writes_disabled", "kernel.fork_refused", "daemon.asserted",
    "resource.failed",
)  # fmt: skip
SHORTAGE = compile_lazily(
    r"(?i)temporarily unavailable|cannot allocate memory|too many open files|\bEAGAIN\b|\bENOMEM\b|fork rc=(?:11|12)\b"
)
FORK_ERRORS = ("Resource temporarily unavailable", "Cannot allocate memory", "Too many open files")
CLUSTER_UNIT = compile_lazily(r"(?i)pacemaker|corosync|cman|heartbeat|sbd")
UNRESPONSIVE_KILL = "child.killed_unresponsive"
DAEMON_START_S = 30.0  # for which a new daemon may wait for Corosync and for the other daemons


class ForkSymptom(Enum):
    """What shows that a process could not be created."""

    PARENT_ABORTED = auto()
    AGENT_NOT_RUN = auto()
    CIB_NOT_WRITTEN = auto()
    KERNEL_REFUSED = auto()


class ForkFailure(NamedTuple):
    """A series of failed forks with one symptom.  `refusals` are the kernel's messages that give the reason."""

    symptom: ForkSymptom
    events: Sequence[Event]
    refusals: Sequence[Event]


class Hang(NamedTuple):
    """The messages with which pacemakerd reported that one process did not respond, and the number of its tries."""

    daemon: str
    pid: int | None
    tries: int
    events: Sequence[Event]

    @property
    def was_killed(self) -> bool:
        """Whether pacemakerd gave up and killed the process."""
        return self.events[-1].kind == UNRESPONSIVE_KILL


@once
def list_fork_failures(store: Store) -> list[ForkFailure]:
    """Return the failed forks of all nodes.  The kernel's refusal counts by itself only if no daemon reported it."""
    by_symptom: dict[ForkSymptom, list[Event]] = {}
    for event in store.events(*FORK_KINDS):
        if symptom := _classify_fork(event):
            by_symptom.setdefault(symptom, []).append(event)
    refusals = by_symptom.pop(ForkSymptom.KERNEL_REFUSED, [])
    by_kernel, by_daemons = TimeIndex(refusals), TimeIndex(event for events in by_symptom.values() for event in events)
    failures = [
        ForkFailure(symptom, series, _select_near(by_kernel, node, series))
        for symptom, events in by_symptom.items()
        for node, series in split_episodes(store, events, EPISODE_GAP_S)
    ]
    for node, series in split_episodes(store, refusals, EPISODE_GAP_S):
        if not _select_near(by_daemons, node, series):
            failures.append(ForkFailure(ForkSymptom.KERNEL_REFUSED, series, ()))
    return failures


def _classify_fork(event: Event) -> ForkSymptom | None:
    kind, text = event.kind, event.text
    if kind == "child.fork_failed" or (kind == "daemon.asserted" and "child->pid != -1" in text):
        return ForkSymptom.PARENT_ABORTED
    if kind == "process.fork_failed" and SHORTAGE.search(text):
        return ForkSymptom.AGENT_NOT_RUN
    is_local_result = kind == "resource.failed" and event.fields.get("node") == event.node
    if is_local_result and event.fields.get("reason") in FORK_ERRORS:
        return ForkSymptom.AGENT_NOT_RUN
    if kind == "cib.writes_disabled" and "fork" in text:
        return ForkSymptom.CIB_NOT_WRITTEN
    is_of_cluster = kind == "kernel.fork_refused" and (event.daemon != "kernel" or CLUSTER_UNIT.search(text))
    return ForkSymptom.KERNEL_REFUSED if is_of_cluster else None


def _select_near(index: TimeIndex, node: str, series: Sequence[Event]) -> list[Event]:
    times = [event.ts for event in series if event.ts is not None]
    return index.between([node], times[0] - SURVIVAL_S, times[-1] + SURVIVAL_S)


@once
def list_hangs(store: Store) -> list[Hang]:
    """Return the hangs of all nodes.  A single missed try is none, because a starting or exiting daemon misses one."""
    by_process: dict[tuple[str | None, str, str | None], list[Event]] = {}
    for event in store.events("child.unresponsive", UNRESPONSIVE_KILL):
        by_process.setdefault((event.node, event.fields.get("child", ""), event.fields.get("pid")), []).append(event)
    hangs = (
        Hang(daemon, parse_leading_number(pid), _count_tries(series[-1]), series)
        for (_, daemon, pid), events in by_process.items()
        for series in split_runs(events, _is_next_try)
    )
    return [hang for hang in hangs if hang.tries > 1 or hang.was_killed]


def is_during_start(store: Store, hang: Hang) -> bool:
    """Return whether the daemon had just been started and had not yet said that it accepts connections."""
    began = hang.events[0].ts
    if began is None:
        return False
    index, nodes, role = _index_progress(store), [hang.events[0].node or ""], get_role(hang.daemon)
    earlier = [event for event in index.between(nodes, began - DAEMON_START_S, began) if get_role(event.daemon) == role]
    if earlier and earlier[-1].kind == "daemon.started":
        return True
    # On a slow machine the first try comes before the daemon's first line.
    later = index.between(nodes, began, began + DAEMON_START_S)
    return any(event.kind == "daemon.started" and event.pid == hang.pid for event in later)


@once
def _index_progress(store: Store) -> TimeIndex:
    return TimeIndex(store.events("daemon.started", "daemon.ready", "controller.operational"))


def _is_next_try(last: Event, event: Event) -> bool:
    """Return whether a message continues a hang.  pacemakerd counts from 1 again after the daemon has responded."""
    return _count_tries(event) > 1 and _count_tries(event) >= _count_tries(last)


def _count_tries(event: Event) -> int:
    return parse_leading_number(event.fields.get("tries")) or 1
