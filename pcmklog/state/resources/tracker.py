"""Follow each service through the operations of the cluster and the losses of nodes.

Results of operations say where a copy of a resource runs; the loss of a node ends all copies on it.  A service is down
while no copy runs anywhere, from the first sign that it was gone rather than from the moment the cluster noticed.
Before its first result and after the end of the logs nothing is known.
"""

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from heapq import merge
from math import inf
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import LOSS_TO_PLAN_S, MOVE_S, REACTION_S, SHUTDOWN_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import add_columns, coalesce, make_row
from pcmklog.model import Line
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.nodes.absences import find_absence, read_absences
from pcmklog.state.nodes.departures import list_departures
from pcmklog.state.nodes.intervals import group_intervals, select_intervals
from pcmklog.state.nodes.node_losses import NodeLoss, find_node_losses
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.state.onset import Onset
from pcmklog.state.placement.history import find_input
from pcmklog.state.renames import Rename, list_renames
from pcmklog.state.resources.monitors import Monitors
from pcmklog.state.resources.operations import NO_EVENT, ResourceOperation, Sighting
from pcmklog.state.resources.removals import find_removal
from pcmklog.state.resources.tables import Run
from pcmklog.state.resources.transitions import parse_move
from pcmklog.state.resources.witnesses import list_first_roles, list_taken_over, read_witnesses
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Row, Store

RECOVERY_STEP_S = 3.0  # from a failure, or the previous stop of its recovery, to the request for the next stop
PLANS = tuple(f"resource.{action}_planned" for action in ("stop", "move", "recover", "demote"))
REPLICA = compile_lazily(r"(?P<bundle>.+)-(?:docker|podman|rkt)-\d+")
WAS_PROMOTED = compile_lazily(r"\s*(?:Promoted|Master)\b")
INCONCLUSIVE = ("cancelled", "pending", "not installed")
STOPPED = ("ok", "not running")
ORDERED_START_S = 1.0  # from the result of a start to the request for one that is ordered after it
FENCING_OUTCOME_S = 10.0  # logs that end sooner after a fencing became due leave its outcome open
MAX_COPIES = 64  # of a clone: two roles on each of 32 nodes


class Step(NamedTuple):
    """When something happened, and the event that says so.  `line` is a better witness that gives the time."""

    ts: float
    event: int | None
    is_coarse: bool = False
    line: Line | None = None

    def to_onset(self) -> Onset:
        return Onset.seen(self.ts, "operation", self.event, is_coarse=self.is_coarse)._replace(line=self.line)


@dataclass
class Downtime:
    """A time in which no copy had a role; `stopped` is when the stop of the last copy had ended or failed."""

    role: str
    onset: Onset
    source: str
    cause: str
    stopped: float | None = None
    requested: float | None = None  # the first request to start or promote it again, or to start what precedes it
    ended: Step | None = None
    target: str | None = None
    is_end_seen: bool = True
    is_removed: bool = False
    failed_start: float | None = None  # the last one
    failed_on: str | None = None  # its node, where the scheduler takes the service to be active
    stalled: float | None = None  # from then until it was `resumed`, it waited for a node to join
    resumed: float | None = None
    asked: set[str] = field(default_factory=set)  # the nodes that were to start it, and whose result is not logged
    unseen_on: Sequence[str] = ()
    stop_requested: float | None = None  # if another line than that request dates the onset
    confirmed: float | None = None  # the result of its start, if another line dates the end
    is_of_former_name: bool = False  # it was stopped under that, so the cluster may take it to be running

    @property
    def idle_since(self) -> float:
        """When the cluster was done with the copy that went down."""
        return max(self.onset.latest, coalesce(self.onset.noticed, -inf), coalesce(self.stopped, -inf))

    def is_ended_by(self, seen: Sighting) -> bool:
        """Return whether a status shows a new copy, and not the old one before the cluster knew better."""
        if seen.node not in (self.source, self.failed_on):
            return seen.ts > (self.onset.earliest or self.onset.ts)
        is_noticed = self.stopped is not None or self.onset.noticed is not None
        return is_noticed and seen.ts > max(self.idle_since, coalesce(self.failed_start, -inf))

    def awaits_stop(self, stop: ResourceOperation) -> bool:
        """Return whether a stop is that of the copy that went down; one after a further start is of that start."""
        is_later = self.requested is not None and stop.ts > self.requested + REACTION_S
        return self.source == stop.node and self.stopped is None and self.cause != "node lost" and not is_later


@dataclass
class _Role:
    """Where copies of a service have one role, and since when none has."""

    name: str
    nodes: dict[str, Step] = field(default_factory=dict)
    known: bool = False
    down: Downtime | None = None
    changed: Step | None = None
    found: set[str] = field(default_factory=set)  # the nodes where it began to have the role at an unknown time


@dataclass
class Course:
    """One resource, all its copies together."""

    name: str
    running: _Role = field(default_factory=lambda: _Role("started"))
    promoted: _Role = field(default_factory=lambda: _Role("promoted"))
    stopping: dict[str, tuple[Step, str]] = field(default_factory=dict)  # when its stop on a node began, and why
    failed: dict[str, Onset] = field(default_factory=dict)  # by the node where a monitor failed
    monitors: dict[str, Monitors] = field(default_factory=lambda: defaultdict(Monitors))  # by node
    outages: list[Downtime] = field(default_factory=list)
    runs: list[Run] = field(default_factory=list)
    unconfirmed: dict[str, int] = field(default_factory=dict)  # by node: the run that ended without a stop so far
    first_result: dict[str, float] = field(default_factory=dict)  # by node: of a start, stop or probe
    started_on: set[str] = field(default_factory=set)  # the nodes that started it under this name
    inherited: set[str] = field(default_factory=set)  # those on which it is only known to run under a former name
    presumed: set[str] = field(default_factory=set)  # those on which only a failed probe makes it count as active
    configured: float = -inf  # its last start or probe, which a deleted resource does not get

    def get_role(self, name: str) -> _Role:
        """Return the role `started` or `promoted`."""
        return self.promoted if name == "promoted" else self.running

    def up(self, role: _Role, node: str, at: Step, *, is_found: bool = False) -> None:
        """Note that a copy got the role there, or `is_found` to have it since an unknown time."""
        if down := role.down:
            down.ended, down.target, down.is_end_seen = at, node, not is_found
            if is_found and down.cause == "stopped":  # a move to a node whose log is missing
                self.outages.remove(down)
            role.down = None
        for last in self.outages[-2:]:  # of copies that come back together, the one that had gone counts
            if (last.role, last.source) == (role.name, node) and last.ended and at.ts - last.ended.ts < ORDERED_START_S:
                last.target = node
        if node not in role.nodes:
            role.nodes[node] = role.changed = at
            (role.found.add if is_found else role.found.discard)(node)
        role.known = True

    def off(self, role: _Role, node: str, onset: Onset, cause: str) -> None:
        """Note that no copy has the role there any more, or that it should and could not get it."""
        had = role.nodes.get(node)
        if had is not None or not role.known:
            at = Step(max(onset.ts, had.ts if had else -inf), onset.event)
            recent = (run for run in self.runs[-MAX_COPIES:] if run.role == role.name and run.node != node)
            others = [run.until for run in recent if run.until is not None]
            self.end_run(role, node, at, cause)
            if not role.nodes and role.down is None:
                onset = onset.no_earlier_than(max(others)) if others and had else onset  # it was the last copy
                role.down = Downtime(role.name, onset, node, cause)
                self.outages.append(role.down)
        role.known = True

    def end_run(self, role: _Role, node: str, at: Step | None, ending: str | None) -> None:
        """Close the run of a copy on a node, if there is one; without `at` it lasts to the end of the logs."""
        role.changed = at or role.changed
        if began := role.nodes.pop(node, None):
            since = None if node in role.found else began.ts
            if role is self.running:
                self.unconfirmed[node] = len(self.runs)
            until, event = (at.ts, at.event) if at else (None, None)
            self.runs.append(Run(self.name, role.name, node, since, until, ending, began.event, event, began.ts))

    def take_over(self, former: Course, at: float) -> None:
        """Continue the runs and the open outage of the resource that was renamed to this one."""
        for old, new in ((former.running, self.running), (former.promoted, self.promoted)):
            down, old.down = old.down, None
            if down:
                former.outages.remove(down)
            if not new.known:
                new.nodes, new.found, new.changed = {**old.nodes}, old.found, old.changed
                new.known, new.down = old.known, down
                self.outages += filter(None, [down])
            elif down and new.nodes:  # the new one was created first
                down.target, down.ended = min(new.nodes.items(), key=lambda run: run[1].ts)
                self.outages += [down] if down.ended.ts > down.onset.ts else []
            if former.outages:
                for node in [*old.nodes]:
                    former.end_run(old, node, Step(at, None), "unknown")
        self.stopping |= former.stopping
        self.inherited = self.running.nodes.keys() - self.started_on
        if not former.outages:  # nothing is left to be told under the old name
            self.runs += (run._replace(resource=self.name) for run in former.runs)

    def close(self, down: Downtime, seen: Sighting) -> None:
        """End an outage at the latest when the service was seen again."""
        down.ended, down.target, down.is_end_seen = Step(seen.ts, None), seen.node, False
        for role in (self.running, self.promoted):
            role.down = None if role.down is down else role.down

    def confirm_stop(self, result: ResourceOperation) -> None:
        """Note the first result that shows the last run on a node to be over."""
        if (place := self.unconfirmed.pop(result.node, None)) is not None:
            self.runs[place] = self.runs[place]._replace(stopped=result.ts, stopped_event=_make_step(result).event)


class _StartSeries:
    """The starts on one node that directly follow each other, as those of a group or an ordering do."""

    def __init__(self) -> None:
        self._began: dict[str, float] = {}  # by the resource that is being started
        self._last_began = self._last_ended = -inf
        self.requests: list[float] = []

    def add_operation(self, row: ResourceOperation) -> None:
        """Note the request for a start, or its result."""
        if row.task != "start":
            return
        if row.stage == "request":
            self.requests.append(row.ts)
            self._began[row.resource] = self._last_began if row.ts - self._last_ended <= ORDERED_START_S else row.ts
        elif (began := self._began.pop(row.resource, None)) is not None and row.ok:
            self._last_began, self._last_ended = began, row.ts

    def date_request(self, request: ResourceOperation, since: float) -> float:
        """Return when the series of a request began, unless that was before `since`."""
        began = self._began.get(request.resource, request.ts)
        return began if began >= since else request.ts


class Tracker:
    """Follows all services through the results of operations and the losses of nodes, in order of time."""

    def __init__(self, store: Store, is_cloned: Mapping[str, bool]) -> None:
        """`is_cloned` has the resources whose form is known."""
        self._is_cloned, self._coverage = is_cloned, find_coverage(store)
        self.services: dict[str, Course] = {}
        self._store = store
        self._quorum = group_intervals(store, "quorum")
        self._recovering_until = -inf
        self._successors: dict[str, Course] = {}  # by the former name
        self._starts: dict[str, _StartSeries] = defaultdict(_StartSeries)
        self._departures = TimeIndex(
            make_row(id=row.event, node=row.observer, ts=row.ts, is_planned=row.is_planned)
            for row in list_departures(store)
        )
        plans = (make_row(id=e.id, ts=e.ts, kind=e.kind, resource=e.fields.get("rsc"), place=e.fields.get("where", ""))
                 for e in (store.events(*PLANS) if find_node_losses(store) else ()))  # fmt: skip
        self._plans = TimeIndex(add_columns(row, node=parse_move(row).source) for row in plans if row.resource)

    def follow(self) -> None:
        losses = find_node_losses(self._store)
        reactions = [row.notified for row in self._store.table("fencing") if row.notified]
        reactions = sorted([*reactions, *(loss.onset.noticed for loss in losses if loss.onset and loss.onset.noticed)])
        at = 0
        seen = read_witnesses(self._store)
        for first in list_first_roles(self._store, seen.operations):
            service = self._get_service(first.resource)
            service.up(service.get_role(first.role), first.node, Step(first.ts, None), is_found=True)
        rows: Iterable[Row] = merge(
            seen.operations, seen.sightings, _list_unit_steps(self._store), key=attrgetter("ts")
        )
        renames = (
            [rename for rename in list_renames(self._store) if rename.kind == "resource"] if seen.operations else []
        )
        for row in rows:
            while renames and renames[0].at <= row.ts:
                self._rename(renames.pop(0))
            while at < len(losses) and _precedes(losses[at], row):
                self._lose(losses[at])
                at += 1
            if place := bisect_left(reactions, row.ts):
                self._recover_from(reactions[place - 1])
            self._apply_row(row)
        for rename in renames:
            self._rename(rename)
        for loss in losses[at:]:
            self._lose(loss)
        for service in self.services.values():
            self._end_if_removed(service, inf)
        self._end_before_fencing(seen.operations)

    def _apply_row(self, row: Row) -> None:
        if isinstance(row, Sighting):
            self._apply_sighting(self._get_service(row.resource), row)
        elif not isinstance(row, ResourceOperation):
            self._apply_unit(self._get_service(row.resource), row)
        elif row.resource in self._successors and row.task != "start":
            self._apply_to_successor(row)
        else:
            self._successors.pop(row.resource, None)  # the name is in use again
            self._apply(self._get_service(row.resource), row)

    def _rename(self, rename: Rename) -> None:
        """Go on under the new name; a failure stays with the name that its findings have."""
        former = self._get_service(rename.old)
        self._successors.pop(rename.new, None)
        if former.running.down is None or former.running.down.cause == "stopped":
            successor = self._get_service(rename.new)
            successor.take_over(former, rename.at)
            self._successors[rename.old] = successor
            if not former.outages:
                del self.services[former.name]

    def _apply_to_successor(self, row: ResourceOperation) -> None:
        """Apply the stop of a former name: it ends the service, unless that was started apart under the new name."""
        service = self._successors[row.resource]
        if row.task in ("stop", "demote") and row.node not in service.started_on:
            self._apply(service, row)
            if service.running.down:
                service.running.down.is_of_former_name = True

    def _end_before_fencing(self, operations: Iterable[ResourceOperation]) -> None:
        """End the runs on a node whose failed stop or requested fencing is the last that the logs show."""
        end = coalesce(self._coverage.find_end(), inf)
        stops = (row for row in operations if row.task == "stop" and row.stage != "request")
        due = [(row.node, row.ts) for row in stops if row.result not in (*STOPPED, *INCONCLUSIVE)]
        pending = [row for row in self._store.table("fencing") if row.wanted and not row.ended]
        due += ((row.target, row.wanted) for row in pending)
        nodes = {node for node, ts in due if end - ts < FENCING_OUTCOME_S}
        # A node that fences itself cannot log the result, however long the logs of the other nodes continue.
        own = (row for row in pending if row.origin == row.target)
        nodes.update(row.target for row in own if not self._coverage.covers(row.wanted, FENCING_OUTCOME_S, row.target))
        for node in sorted(nodes):
            self._lose(NodeLoss(node, end, None, None))

    def _end_if_removed(self, service: Course, now: float) -> None:
        """End the outage of a resource that was deleted and not replaced at once; one that ran until then had none."""
        for role in (service.promoted, service.running):
            if (down := role.down) is None or now - down.onset.ts < MOVE_S:
                continue
            since = max(down.onset.ts - MOVE_S, service.configured)
            if removal := find_removal(self._store, service.name, since, now - MOVE_S):
                grace = {"stopped": MOVE_S, "recovery": RECOVERY_STEP_S}.get(down.cause, -inf)
                down.is_removed, down.cause = True, "removed" if removal.ts <= down.onset.ts + grace else down.cause
                if now < inf:
                    down.ended = Step(max(removal.ts, down.onset.ts), removal.event)
                    role.down, role.known = None, False

    def _get_service(self, rsc: str) -> Course:
        """Return the service of a resource: the copies of a clone are one, and so are the containers of a bundle."""
        replica = REPLICA.fullmatch(rsc)
        name = replica["bundle"] if replica else strip_instance(rsc)
        return self.services.get(name) or self.services.setdefault(name, Course(name))

    def _recover_from(self, ts: float) -> None:
        self._recovering_until = max(self._recovering_until, ts + RECOVERY_STEP_S)

    def _lose(self, loss: NodeLoss) -> None:
        if loss.onset:
            self._place_as_planned(loss, coalesce(loss.onset.noticed, loss.onset.latest))
            self._place_by_takeover(loss, coalesce(loss.onset.noticed, loss.onset.latest))
        for service in self.services.values():
            service.presumed.discard(loss.node)
            stopping, failed = service.stopping.pop(loss.node, None), service.failed.pop(loss.node, None)
            for role in (role for role in (service.promoted, service.running) if loss.node in role.nodes):
                if loss.onset is None:
                    service.end_run(role, loss.node, Step(loss.since, loss.event), "unknown")
                else:  # a stop that never ended, or a monitor that hung, came first
                    service.off(
                        role, loss.node, failed or (stopping[0].to_onset() if stopping else loss.onset), "node lost"
                    )

    def _place_as_planned(self, loss: NodeLoss, noticed: float) -> None:
        """Learn from the scheduler what ran on a lost node whose log does not show it."""
        for plan in self._plans.between([loss.node], noticed - REACTION_S, noticed + LOSS_TO_PLAN_S):
            service = self._get_service(plan.resource)
            is_copy = plan.resource != service.name  # the other copies may be missing in the logs as well
            roles = [service.promoted] * bool(WAS_PROMOTED.match(plan.place)) + [service.running] * (not is_copy)
            for role in roles:
                is_known_down = role.down is not None and loss.node in (role.down.source, role.down.failed_on)
                if not role.nodes and not is_known_down and not (role.down and loss.node in service.presumed):
                    service.up(role, loss.node, Step(loss.since, plan.id), is_found=True)

    def _place_by_takeover(self, loss: NodeLoss, noticed: float) -> None:
        """Learn what ran on a fenced node from the starts that the scheduler planned at once."""
        absence = find_absence(self._store, loss.node, noticed)
        if absence is None or absence.fenced is None:
            return
        until = max(noticed, absence.lost or noticed) + REACTION_S
        plans = self._planned_starts.between([""], noticed - REACTION_S, until)
        unknown = {name: plan.id for plan in plans if (name := plan.fields.get("rsc")) and name not in self.services}
        last_seen = coalesce(loss.unseen_since, loss.since)  # a peer that started apart does not know what ran there
        for name in list_taken_over(self._store, loss.node, last_seen, unknown):
            service = self._get_service(name)
            service.up(service.running, loss.node, Step(loss.since, unknown[name]), is_found=True)

    @cached_property
    def _planned_starts(self) -> TimeIndex:
        return TimeIndex(event._replace(node="") for event in self._store.events("resource.start_planned"))

    def _apply_sighting(self, service: Course, seen: Sighting) -> None:
        """Apply a start whose result is not in the logs."""
        role = service.get_role(seen.role)
        if role.down and role.down.is_ended_by(seen):
            service.close(role.down, seen)
            service.up(role, seen.node, Step(seen.ts, None), is_found=True)

    def _end_unlogged_runs(self, service: Course, start: ResourceOperation) -> None:
        """End the runs on other nodes whose logs could not show the stop before a start."""
        role, is_cloned = service.running, self._is_cloned.get(service.name)
        for node in [] if is_cloned else sorted(role.nodes.keys() - {start.node}):
            since = role.nodes[node].ts
            if self._coverage.is_logged(node, since, start.ts).is_yes:
                continue
            gaps = self._coverage.list_gaps(node, since, start.ts)
            if stopping := service.stopping.pop(node, None):
                service.off(role, node, service.failed.pop(node, stopping[0].to_onset()), stopping[1])
            elif gaps or is_cloned is False:
                service.end_run(role, node, Step(max(since, gaps[0].began) if gaps else start.ts, None), "unknown")

    def _apply_unit(self, service: Course, row: Row) -> None:
        """Apply the death of a unit that no monitor watched, or its next start."""
        event, line = (row.id, None) if isinstance(row.id, int) else (None, row.id)
        at = Step(row.ts, event, is_coarse=row.ts % 1 == 0, line=line)
        if row.is_end:
            for role in [service.promoted] * service.promoted.known + [service.running]:
                service.off(role, row.node, at.to_onset()._replace(sign="last words"), "failed")
        elif service.running.down:
            service.up(service.running, row.node, at)

    def _apply(self, service: Course, row: ResourceOperation) -> None:
        """Apply one result, or the request for an operation."""
        at = _make_step(row)
        service.monitors[row.node].see(row)
        self._starts[row.node].add_operation(row)
        if row.task in ("start", "migrate_from", "probe"):
            self._end_if_removed(service, row.ts)
            service.configured = row.ts
        if row.stage == "request":
            run = service.running.nodes.get(row.node)
            # With whole seconds, the DC's request may be sorted behind the restart that it led to.
            is_running = run.ts < row.ts or not row.is_coarse if run else not service.running.known
            if row.task in ("stop", "demote") and is_running and row.node not in service.stopping:
                service.stopping[row.node] = at, self._explain_stop(row)
            if row.task == "start":
                self._end_unlogged_runs(service, row)
            down = {"start": service.running.down, "promote": service.promoted.down}.get(row.task)
            if down:
                down.asked.add(row.node)
            if down and down.requested is None:
                down.requested = self._starts[row.node].date_request(row, coalesce(down.stopped, down.onset.latest))
            return
        if row.result not in INCONCLUSIVE:
            self._apply_result(service, row, at)

    def _apply_result(self, service: Course, row: ResourceOperation, at: Step) -> None:
        if row.task in ("start", "stop", "probe"):
            service.first_result.setdefault(row.node, row.ts)
        match row.task:
            case "start" | "migrate_from" | "promote":
                self._apply_start(service, row, at, ok=row.ok)
            case "stop" | "demote":
                self._apply_stop(service, row, at, ok=row.result in STOPPED)
            case "monitor" | "probe":
                self._apply_monitor(service, row, at)
        if row.task == "stop" or (row.task in ("monitor", "probe") and row.result == "not running"):
            service.confirm_stop(row)
        service.monitors[row.node].paused.clear()
        service.inherited.discard(row.node)
        if row.ok or row.result == "not running":
            service.presumed.discard(row.node)

    def _explain_stop(self, row: ResourceOperation) -> str:
        """Return the cause of an outage that begins with a stop."""
        if find_shutdown(self._store, row.node, row.ts):
            return "stopped"
        quorum = select_intervals(self._quorum[row.node], row.ts - 0.001, row.ts + 0.001)[-1:]
        if quorum and quorum[0].value == "no":
            departure = self._departures.first(row.node, quorum[0].since - REACTION_S, quorum[0].since + REACTION_S)
            follows = find_shutdown(self._store, row.node, row.ts + SHUTDOWN_S, slack_s=SHUTDOWN_S)
            return "stopped" if departure and departure.is_planned and follows else "no quorum"
        return "recovery" if row.ts <= self._recovering_until else "stopped"

    def _apply_start(self, service: Course, row: ResourceOperation, at: Step, *, ok: bool) -> None:
        role = service.promoted if row.task == "promote" else service.running
        if row.task == "start":
            self._end_unlogged_runs(service, row)
        if role.down:
            role.down.asked.discard(row.node)
        if ok:
            service.started_on.add(row.node)
            service.failed.pop(row.node, None)
            service.stopping.pop(row.node, None)
            if role.down:
                self._note_wait_for_node(role.down, row)
            service.up(role, row.node, at)
            return
        self._recover_from(row.ts)
        if row.task == "start" and role.nodes.get(row.node, at).ts < at.ts - REACTION_S:  # its end is not logged
            service.off(role, row.node, service.failed.get(row.node, at.to_onset()._replace(earliest=None)), "failed")
        if not role.nodes and not (role is service.promoted and not role.known):
            service.off(role, row.node, at.to_onset(), "failed")
            if role.down and role.down.cause == "stopped" and at.ts - role.down.onset.ts <= MOVE_S:
                role.down.cause = "failed"  # a planned move that became an outage
            if role.down:
                role.down.failed_start, role.down.failed_on = row.ts, row.node

    def _note_wait_for_node(self, down: Downtime, start: ResourceOperation) -> None:
        """Note the time from a failed start to the first start on a node that had to join the cluster first."""
        if down.failed_start is None:
            return
        joins = (one.rejoined for one in read_absences(self._store) if one.node == start.node and one.rejoined)
        if joined := max((ts for ts in joins if down.failed_start < ts <= start.ts), default=None):
            requests = self._starts[start.node].requests
            place = bisect_left(requests, joined)
            down.stalled, down.resumed = down.failed_start, requests[place] if place < len(requests) else joined

    def _apply_stop(self, service: Course, row: ResourceOperation, at: Step, *, ok: bool) -> None:
        """Apply a stop or demotion: the service is down since that began, or since it failed."""
        asked, cause = service.stopping.get(row.node) or (at, self._explain_stop(row))
        failed = service.failed.get(row.node)
        cause = cause if ok and failed is None else "failed"
        onset = failed.no_later_than(asked.ts) if failed else asked.to_onset()
        if row.task == "demote" and not service.promoted.known:  # it was promoted before the logs begin
            service.up(service.promoted, row.node, Step(min(asked.ts, onset.earliest or onset.ts), None), is_found=True)
        if cause != "stopped":
            self._recover_from(row.ts)
        elif row.task == "stop" and not service.running.known:  # it was started before the logs begin
            service.up(service.running, row.node, asked, is_found=True)
        roles = [service.promoted] * service.promoted.known + [service.running] * (row.task == "stop")
        for role in roles:
            service.off(role, row.node, onset, cause)
            if role.down and role.down.awaits_stop(row):
                role.down.stopped = row.ts
        if row.task == "stop":
            service.failed.pop(row.node, None)
        if row.task == "stop" or failed is None:  # after a demotion it runs on
            service.stopping.pop(row.node, None)

    def _find_reboot(self, probe: ResourceOperation, since: float) -> Onset | None:
        """Return when a copy ended that a probe misses after a reboot or a crash of its node."""
        away = find_absence(self._store, probe.node, probe.ts) if probe.task == "probe" else None
        if away is None or (away.is_planned and away.booted is None):
            return None
        if not since < away.left < (latest := away.booted or probe.ts) <= probe.ts:
            return None
        return Onset.between(away.left, latest, "last line", None)._replace(noticed=probe.ts)

    def _apply_monitor(self, service: Course, row: ResourceOperation, at: Step) -> None:
        """Apply a monitor; a probe that finds nothing is no failure, and after a timeout the service may still run."""
        if row.result in ("ok", "promoted"):
            service.failed.pop(row.node, None)
            service.stopping.pop(row.node, None)
            is_found = row.task == "probe" or not service.running.known
            service.up(service.running, row.node, at, is_found=is_found)
            if row.result == "promoted":
                service.up(service.promoted, row.node, at, is_found=is_found or not service.promoted.known)
        elif row.task == "monitor" or row.node in service.running.nodes.keys() - service.inherited:
            since = service.running.nodes[row.node].ts if row.node in service.running.nodes else -inf
            onset = self._find_reboot(row, since) or service.monitors[row.node].bound_failure(self._store, row, since)
            onset = service.failed.setdefault(row.node, onset._replace(event=at.event))
            self._recover_from(row.ts)
            if (down := service.running.down) and down.is_of_former_name and down.cause == "stopped":
                down.cause, down.stopped, down.onset = "failed", None, down.onset._replace(noticed=row.ts)
            if row.task == "probe" or not row.timed_out:
                for role in [service.promoted] * service.promoted.known + [service.running]:
                    service.off(role, row.node, onset, "failed")
        elif row.result != "not running":  # Pacemaker recovers the resource as if it ran on this node too
            service.presumed.add(row.node)
            self._recover_from(row.ts)


def _make_step(row: ResourceOperation) -> Step:
    return Step(row.ts, None if row.event == NO_EVENT else row.event, row.is_coarse)


def _list_unit_steps(store: Store) -> list[Row]:
    """Return the lines about the services that ended while no monitor watched them, in order of time."""
    if not store.has("unit.failed", "unit.deactivated", "unit.stopped") and find_input(store) is None:
        return []
    from pcmklog.state.resources.outside.units import find_unmanaged_deaths  # noqa: PLC0415 - it reads the CIB's status
    from pcmklog.state.resources.outside.unnoticed_deaths import find_unnoticed_deaths  # noqa: PLC0415 - the same

    steps = (
        make_row(id=row.id, ts=row.ts, node=row.node, resource=death.resource, is_end=row is death.failed)
        for deaths in (find_unmanaged_deaths(store), find_unnoticed_deaths(store))
        for death in deaths
        for row in (death.failed, death.restart)
        if row
    )
    return sorted(steps, key=attrgetter("ts"))


def _precedes(loss: NodeLoss, result: Row) -> bool:
    """Return whether a loss came before a result; of one second, the node's own results are first."""
    return bool(loss.since < result.ts or (loss.since == result.ts and loss.node != result.node))
