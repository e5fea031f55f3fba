"""The history of each node: its boots, the runs of its daemons and its absences.  It answers whether a node is back.

A machine that has booted is not yet a member, and a member whose Pacemaker is down runs no resources.
"""

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from math import inf
from typing import Literal, NamedTuple

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.rows import coalesce, group_rows
from pcmklog.state.fact import UNKNOWN, Fact
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.state.nodes.intervals import group_intervals
from pcmklog.state.nodes.node_losses import date_absence
from pcmklog.state.nodes.returns import Returns, read_returns
from pcmklog.state.sequences.coverage import Coverage, find_coverage
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING, read_runs
from pcmklog.store import Query, Store, once

Status = Literal["online", "offline", "unknown"]
JOINED = ("S_NOT_DC", "S_POLICY_ENGINE", "S_TRANSITION_ENGINE", "S_IDLE")
RESULTS = Query(
    "select event as id, observer as node, ts from resource_operation where stage = 'result'",
    requires="resource_operation",
)
LATE_LINES_S = 10.0  # after the end of a controller, in which syslog may still write its lines


class NodeStatus(NamedTuple):
    """Whether a node is online, and the time of the last change or of the status output that shows it.

    It is unknown without logs, while it joins, and while it runs apart from others, which then see it as offline.
    """

    status: Status
    since: float = -inf
    is_fenced: bool = False


class Logged(NamedTuple):
    """An event and its time."""

    ts: float
    event: int


class ControllerSpan(NamedTuple):
    """A time in which the controller of a node ran, or did not."""

    since: float
    until: float
    is_running: bool


@dataclass(frozen=True)
class NodeHistory:
    """What is known of one node; all sequences are in order of time."""

    node: str = ""
    returns: Returns = field(default_factory=Returns)
    absences: Sequence[tuple[float, Absence]] = ()  # each with the time at which the node went
    controller: Sequence[ControllerSpan] = ()
    work: Sequence[Logged] = ()  # lines that its controller logs only after the DC has accepted it
    last_lines: Sequence[Logged] = ()  # of the runs of Corosync and Pacemaker
    coverage: Coverage = field(default_factory=Coverage)

    def is_back(self, since: float, until: float) -> Fact:
        """Return whether the cluster software of a node that had gone ran again in a time range."""
        sign = self.returns.find_first(["corosync", "pacemaker", "joined", "reported"], since, until)
        if line := sign or _find_first(self.work, since, until) or _find_first(self.last_lines, since, until):
            return Fact.yes(line.event)
        return Fact.no() if self.coverage.is_logged(self.node, since, until).is_yes else UNKNOWN

    def is_pacemaker_back(self, ended: float, until: float = inf) -> Fact:
        """Return whether a Pacemaker that had ended worked again by a time, even if its start is not logged."""
        if line := _find_first(self.work, ended + LATE_LINES_S, until):
            return Fact.yes(line.event)
        return UNKNOWN if self.coverage.list_gaps(self.node, ended, until) else Fact.no()

    def has_worked(self, since: float) -> bool:
        """Return whether the logs show that the DC accepted the node's controller after a time."""
        return _find_first(self.work, since, inf) is not None

    def find_controller(self, at: float) -> ControllerSpan | None:
        """Return the last start or end of the controller up to a time."""
        place = bisect_right(self.controller, at, key=lambda span: span.since)
        return self.controller[place - 1] if place else None

    def find_status(self, at: float, shown: NodeStatus | None = None, *, has_running_peer: bool = False) -> NodeStatus:
        """Return the status at a time: as status output or a CIB has `shown` it, unless a later change is logged."""
        logged = self._judge_logs(at, has_running_peer=has_running_peer)
        return shown if shown and logged.since < shown.since - SAME_MOMENT_S else logged

    def _judge_logs(self, at: float, *, has_running_peer: bool) -> NodeStatus:
        controller, rejoined = self.find_controller(at), -inf
        if place := bisect_right(self.absences, at, key=lambda one: one[0]):
            gone, absence = self.absences[place - 1]
            is_fenced = coalesce(absence.fenced, inf) <= at
            gone = coalesce(absence.fenced if is_fenced else None, gone)
            if absence.rejoined is not None and absence.rejoined <= at:
                rejoined = absence.rejoined
            elif controller is None or not _has_outlived(controller, gone, is_fenced=is_fenced):
                return NodeStatus("offline", gone, is_fenced)
            elif has_running_peer:
                return NodeStatus("unknown", max(absence.left, controller.since))
        if controller is None:
            return NodeStatus("unknown", rejoined)
        if not controller.is_running:
            is_down = self.is_pacemaker_back(controller.since, at).is_no
            return NodeStatus("offline" if is_down else "unknown", controller.since)
        joined = _find_first(self.work, controller.since, at)
        return NodeStatus("online" if joined else "unknown", max(joined.ts if joined else controller.since, rejoined))


def _find_first(lines: Sequence[Logged], since: float, until: float) -> Logged | None:
    place = bisect_right(lines, (since, -inf))
    return lines[place] if place < len(lines) and lines[place].ts <= until else None


def _has_outlived(controller: ControllerSpan, gone: float, *, is_fenced: bool) -> bool:
    """Return whether a controller runs on after its node left; after a fencing only a new one can."""
    return controller.is_running and (
        controller.since > gone or (not is_fenced and controller.until > gone + SAME_MOMENT_S)
    )


@once
def read_node_histories(store: Store) -> defaultdict[str, NodeHistory]:
    """Return the history of each node."""
    return defaultdict(NodeHistory, {one.node: one for one in _build_histories(store)})


def _build_histories(store: Store) -> Iterator[NodeHistory]:
    returns, absences = read_returns(store), group_rows(read_absences(store), "node")
    controllers = group_intervals(store, "daemon.controller")
    states = (event for event in store.events("controller.state") if event.fields.get("to") in JOINED)
    work = group_rows((row for row in (*states, *store.rows(RESULTS)) if row.ts is not None), "node")
    runs = group_rows((run for run in read_runs(store) if run.role in (MESSAGING, MCP, "controller")), "node")
    for node in {*returns, *absences, *(row.name for row in store.table("node"))}:
        spans = (row for row in controllers[node] if row.proof is not None)
        yield NodeHistory(
            node,
            returns[node],
            [(date_absence(store, one), one) for one in absences[node]],
            [ControllerSpan(row.since, row.until, row.value == "running") for row in spans],
            sorted(Logged(row.ts, row.id) for row in work[node]),
            sorted(Logged(run.last, run.last_event) for run in runs[node] if run.last and run.last_event),
            find_coverage(store),
        )
