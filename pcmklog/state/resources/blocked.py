"""Services that were down because no node was left for them, and whether somebody wanted that.

The logs say when a service was down (the table `outage`); the CIB in force at that time says why.  Only the newest CIB
and the one in which the cluster waited longest during each outage are parsed.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Sequence
from math import inf
from typing import TYPE_CHECKING, Literal, NamedTuple

from pcmklog.common.times import measure_gap, require_time, unknown_first, unknown_last
from pcmklog.common.windows import LEFT_DOWN_S, SAME_MOMENT_S, SLOW_REACTION_S
from pcmklog.model import Finding
from pcmklog.parsers.cib.values import PROMOTED, STARTED
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.config.start_states import find_forced_standby
from pcmklog.state.nodes.absences import list_loss_times, read_absences
from pcmklog.state.placement.history import CIB_FILE, Input, find_input, list_inputs, load_placement
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.operations import Results
from pcmklog.state.resources.places import read_service_history
from pcmklog.state.resources.tables import NO_SERVICES, Outage, date_by_request, list_outages
from pcmklog.state.resources.transitions import list_transitions
from pcmklog.state.status.status_facts import group_by_snapshot, has_dated_logs
from pcmklog.store import Store, once

if TYPE_CHECKING:
    from pcmklog.state.placement.explain import Placement, Reason

Intent = Literal["planned", "absence", "dragged", "failure", "fault"]
"""Stopped on purpose; its only nodes were taken away on purpose; it needs what was stopped on purpose; a failure of
that time, which has a finding of its own, took its last node; or nobody can have wanted it."""

ATTRIBUTE_WAIT_S = 600.0  # the same if the cluster waited for an agent to set an attribute, as after every start
MAX_INPUTS = 20  # that are parsed for outages that ended, the latest first

SWITCHED_OFF = frozenset({"target-role", "clone-max"})
HOLDS_BACK = frozenset({"ticket", "shutdown-lock"})  # on purpose, but only for a while or at one site
DISPLACED = frozenset({"anti-colocation", "utilization"})  # the node would do, if other resources were not there
NODE_AWAY = frozenset({"standby", "shutdown", "maintenance", "pending", "offline"})
NODE_GONE = frozenset({"offline", "unclean", "shutdown", "pending"})
BY_DESIGN = frozenset({"ban", "rule", "opt-in", "node-kind", "anti-colocation", "utilization"})
FAILED = frozenset({"fail-count", "hard-error", "fatal-error", "on-fail"})
CLUSTER_WIDE = frozenset({"quorum", "fencing"})
REPORTING_VARIANTS = ("blocked", "dragged-down")  # of findings
UNREQUESTED = "unrequested"  # the variant of a stop that nothing logged has led to
UNSCORED = frozenset({"no-promotion-score", "not-running"})


class Blockage(NamedTuple):
    """Resources that the same root reasons kept from a role; `until` is None if no end is known.

    `role` and `chain` are those of the first resource.  `is_present` says that the newest CIB shows it.  `unpromoted`
    are the resources that only lacked the promoted role, `later` the roots that were not yet there at `at`.
    """

    resources: tuple[str, ...]
    role: str
    intent: Intent
    chain: tuple[Reason, ...]
    input: Input
    at: float | None
    until: float | None
    is_present: bool = False
    unpromoted: tuple[str, ...] = ()
    later: tuple[Reason, ...] = ()

    @property
    def roots(self) -> list[Reason]:
        return [reason for reason in self.chain if not reason.after]


class _Period(NamedTuple):
    """From when to when an input of the scheduler was the newest one."""

    input: Input
    since: float
    until: float


@once
def find_blockages(store: Store) -> list[Blockage]:
    """Return the blockages at the end of the bundle, then the earlier ones."""
    newest = find_input(store)
    if newest is None or not (newest.has_status or (group_by_snapshot(store) and not has_dated_logs(store))):
        return []
    finder = _Finder(store)
    present = list(finder.find_present(newest) if newest.has_status else finder.find_shown(newest))
    known = {(one.resources[0], one.role) for one in present}
    groups: dict[tuple[object, ...], list[Blockage]] = {}
    past = [row for row in finder.outages if row.ended is not None or (row.resource, row.role) not in known]
    for one in (*present, *finder.find_past(past, LEFT_DOWN_S)):
        roots = frozenset(reason.identity for reason in one.roots)
        groups.setdefault((one.input.source, one.intent, roots), []).append(one)
    joined = map(_join, groups.values())
    return [one if one.intent == "planned" else finder.trace_back(one) for one in joined]


def list_left_stopped(store: Store) -> list[str]:
    """Return the wanted services that the cluster leaves stopped in the end, although no reason is known."""
    newest = find_input(store)
    return [*_Finder(store).find_left_stopped(newest)] if newest and newest.has_status else []


def find_blockage(store: Store, finding: Finding) -> Blockage | None:
    """Return the blockage that a finding reports."""
    if finding.variant not in REPORTING_VARIANTS:
        return None
    own = (one for one in find_blockages(store) if one.resources == finding.resources)
    return min(own, key=lambda one: measure_gap(one.at, finding.at), default=None)


def find_short_blockage(store: Store, finding: Finding) -> Blockage | None:
    """Return what blocked the services of a past finding, also if the wait alone is too short to be reported."""
    finder, span = _Finder(store), (finding.at or inf, finding.until or -inf)
    rows = [row for row in finder.outages if row.resource in finding.resources and row.covers(sum(span) / 2)]
    return min(finder.find_past(rows, SAME_MOMENT_S), key=lambda one: len(one.chain), default=None)


def list_barred(store: Store) -> list[Outage]:
    """Return the orderly stops after which a service had no node, because its probe or start had just failed there."""
    failed: dict[str, list[float]] = {}
    for failure in find_failures(store):
        if failure.task in ("probe", "start") and failure.ts is not None:
            failed.setdefault(strip_instance(failure.rsc), []).append(failure.ts)
    stops = (
        (row for row in list_outages(store) if row.cause == "stopped" and row.form not in NO_SERVICES) if failed else ()
    )
    rows = [
        row
        for row in stops
        if any(0 < date_by_request(row).began - ts <= SLOW_REACTION_S for ts in failed.get(row.resource, ()))
    ]
    if not rows:
        return []
    blockages = (*_Finder(store).find_past(rows, SAME_MOMENT_S), *find_blockages(store))
    barred = [one for one in blockages if one.intent == "failure" and any(root.kind in FAILED for root in one.roots)]
    return [row for row in rows if any(row.resource in one.resources and row.covers(one.at or -inf) for one in barred)]


def list_holds(store: Store, outage: Outage) -> list[Reason]:
    """Return the settings that held a resource back on purpose during an outage."""
    return [
        reason
        for one in find_blockages(store)
        if outage.resource in one.resources
        and outage.began - SAME_MOMENT_S <= (one.at or -inf) <= (outage.ended or inf)
        for reason in one.roots
        if reason.kind in HOLDS_BACK
    ]


def _join(group: Sequence[Blockage]) -> Blockage:
    """Return one blockage for resources with the same roots; the one nearest to the roots leads."""
    ordered = sorted(group, key=lambda one: len(one.chain))
    ends = [one.until for one in group if one.until is not None]
    return ordered[0]._replace(
        resources=tuple(dict.fromkeys(one.resources[0] for one in ordered)),
        unpromoted=tuple(one.resources[0] for one in ordered if one.role == PROMOTED),
        at=min((one.at for one in group if one.at is not None), default=None),
        until=max(ends) if len(ends) == len(group) else None,
    )


def list_blocked(placement: Placement) -> Iterator[tuple[str, str]]:
    """Yield the services without a place, each with the lowest role that it cannot have."""
    for name, state in placement.resources.items():
        resource = placement.cib.resources[name]
        if resource.is_fence_device or resource.is_connection:
            continue
        if placement.is_blocked(name):
            yield name, STARTED
        elif state.is_promotable and placement.is_blocked(name, PROMOTED):
            yield name, PROMOTED


class _Finder:
    def __init__(self, store: Store) -> None:
        self.store, self.has_logs = store, has_dated_logs(store)
        self.periods = _list_periods(store)
        self.starts = [period.since for period in self.periods]
        self.outages = [row for row in list_outages(store) if row.form not in NO_SERVICES]
        self.still_down = {(row.resource, row.role): row for row in self.outages if row.ended is None}

    def find_present(self, newest: Input) -> Iterator[Blockage]:
        """Yield what the newest CIB blocks, unless the logs show that it runs or that the CIB is out of date."""
        if (placement := self._load_current(newest)) is None:
            return
        is_leaving = _is_cluster_stopping(placement)
        for name, role in list_blocked(placement):
            if self._is_down(placement, name, role):
                outage, chain = self.still_down.get((name, role)), placement.chain(name, role)
                at = outage.began if outage else None
                intent = "planned" if is_leaving else self._judge(placement, name, role, outage, None)
                yield Blockage((name,), role, intent, chain, newest, at, None, is_present=True)

    def _load_current(self, newest: Input) -> Placement | None:
        is_outdated = any(period.input == newest and period.until < inf for period in self.periods[-1:])
        return None if is_outdated else load_placement(self.store, newest.source)

    def find_left_stopped(self, newest: Input) -> Iterator[str]:
        """Yield the services that are down for no known reason, and for which the last transition planned nothing."""
        placement = self._load_current(newest)
        if placement is None or any(node.is_shutting_down or node.is_pending for node in placement.nodes.values()):
            return
        idle = [name for name, state in placement.resources.items() if not state.running_on and not state.failures]
        idle = [name for name in idle if not placement.cib.resources[name].is_fence_device]
        idle = [name for name in idle if not placement.is_blocked(name)]
        if not idle or newest.ts is None:
            return
        plans = [one for one in list_transitions(self.store) if one.number is not None]
        # Only the input of the last plan, or a CIB that was saved well after it, shows what the cluster has settled on.
        delay_s = newest.ts - plans[-1].ts if plans else -inf
        is_settled = delay_s >= LEFT_DOWN_S if newest.kind == CIB_FILE else abs(delay_s) <= SAME_MOMENT_S
        if is_settled and not plans[-1].fences:
            planned = {strip_instance(move.resource) for move in plans[-1].moves}
            wanted = (name for name in idle if placement.cib.resources[name].kind != "bundle" and name not in planned)
            yield from (name for name in wanted if self._is_down(placement, name, STARTED))

    def find_shown(self, configuration: Input) -> Iterator[Blockage]:
        """Yield what the last status output shows as down and a CIB without status bars from all nodes left."""
        placement = load_placement(self.store, configuration.source)
        facts = next(
            (one for one in reversed(group_by_snapshot(self.store)) if any(f.subject == "node" for f in one)), []
        )
        nodes = {fact.name: fact.state for fact in facts if fact.subject == "node"}
        if placement is None or nodes.keys() != placement.nodes.keys():
            return
        placement = placement.without([name for name, state in nodes.items() if state == "offline"])
        for name, role in list_blocked(placement):
            states = {(fact.subject, fact.state) for fact in facts if strip_instance(fact.name) == name}
            is_down = ("promotion", "missing") in states if role == PROMOTED else states == {("resource", "stopped")}
            chain = placement.chain(name, role)
            if is_down and any(reason.kind in BY_DESIGN for reason in chain):
                intent = self._judge(placement, name, role, None, None)
                yield Blockage((name,), role, intent, chain, configuration, facts[0].taken, None, is_present=True)

    def _is_down(self, placement: Placement, name: str, role: str) -> bool:
        """Return whether a service lacks a role in the end; where that is open, whether it was last seen without."""
        running = read_service_history(self.store).is_running(name, role=role)
        if not running.is_unknown:
            return running.is_no
        hosts = placement.resources[name].promoted_on if role == PROMOTED else placement.resources[name].running_on
        return (name, role) in self.still_down or not any(placement.status.nodes[node].is_online for node in hosts)

    def find_past(self, rows: Sequence[Outage], wait_s: float) -> Iterator[Blockage]:
        """Yield the outages in which the cluster had nothing left to do, because there was no place."""
        rows = [row for row in rows if (row.ended or inf) - row.began >= wait_s and self.periods]
        results = sorted(row.ts for runs in Results(self.store).by_place.values() for row in runs) if rows else []
        parsed: set[int] = set()
        for row in sorted(rows, key=lambda row: -row.began):
            waits = (
                (_measure_wait(period, row, results), period)
                for period in self._list_between(row.began, row.ended or inf)
            )
            waited, period = max(waits, key=lambda pair: pair[0], default=(0.0, None))
            if period is None or waited < wait_s or len(parsed | {period.input.source}) > MAX_INPUTS:
                continue
            parsed.add(period.input.source)
            placement = load_placement(self.store, period.input.source)
            if placement is None or row.resource not in placement.resources:
                continue
            chain = placement.chain(row.resource, row.role)
            if chain and (waited >= ATTRIBUTE_WAIT_S or not any(_is_settling(placement, reason) for reason in chain)):
                intent = self._judge(placement, row.resource, row.role, row, period.since)
                yield Blockage((row.resource,), row.role, intent, chain, period.input, row.began, row.ended)

    def _list_between(self, since: float, until: float) -> list[_Period]:
        return self.periods[max(0, bisect_right(self.starts, since) - 1) : bisect_right(self.starts, until)]

    def trace_back(self, blockage: Blockage) -> Blockage:
        """Return a blockage with the time since which the scheduler had one of its roots, and those that came later.

        The inputs are tried at doubling distances, and then bisected.  While the service was disabled or the whole
        cluster was being stopped, nobody wanted it to run, so nothing blocked it.
        """
        seen, name, role = blockage.input, blockage.resources[0], blockage.role
        periods = self._list_between(blockage.at or -inf, seen.ts or inf if seen.is_exact else inf)
        wanted = {*map(_identify, blockage.roots)}

        def share_roots(period: _Period) -> set[object]:
            placement = load_placement(self.store, period.input.source)
            if placement is None or name not in placement.resources or _is_switched_off(placement, name, role):
                return set()
            if period.input != seen and _is_cluster_stopping(placement):
                return set()
            return wanted.intersection(map(_identify, placement.chain(name, role)))

        first, step = len(periods), 1
        while first and share_roots(periods[max(0, first - step)]):
            first, step = max(0, first - step), 2 * step
        first = bisect_left(periods, 1, max(0, first - step + 1), first, key=lambda period: bool(share_roots(period)))
        if first == len(periods):
            return blockage._replace(at=seen.ts if seen.is_exact else blockage.at)
        shared = share_roots(periods[first])
        later = tuple(reason for reason in blockage.roots if _identify(reason) not in shared)
        return blockage._replace(at=max(blockage.at or -inf, periods[first].since), later=later)

    def _judge(self, placement: Placement, name: str, role: str, outage: Outage | None, at: float | None) -> Intent:
        """Return what the root reasons say about intent."""
        roots = [reason for reason in placement.chain(name, role) if not reason.after]
        kinds = {reason.kind for reason in roots}
        is_past = outage is not None and outage.ended is not None
        if (
            _is_switched_off(placement, name, role)
            or "stop-all" in kinds
            or (is_past and (kinds & HOLDS_BACK or any(_is_timetable(placement, reason) for reason in roots)))
            or (outage is None and "ticket" in kinds)  # the passive site of a geo cluster
            or ("unmanaged" in kinds and is_past and outage is not None and outage.cause == "stopped")
        ):
            return "planned"
        if kinds & SWITCHED_OFF:
            return "dragged"
        if (self.has_logs and kinds & CLUSTER_WIDE) or any(self._is_new_failure(placement, r, outage) for r in roots):
            return "failure"
        away = [reason for reason in roots if self._was_taken_away(reason, at)]
        if away and all(reason in away or _is_by_design(placement, reason) for reason in roots):
            return "absence"
        return "fault"

    def _is_new_failure(self, placement: Placement, reason: Reason, outage: Outage | None) -> bool:
        """Return whether a reason is a failed operation of that time, and not one that was never cleaned up."""
        if reason.kind not in FAILED and not (reason.kind == "standby" and reason.subject):
            return False
        name = reason.subject or reason.resource
        if outage is None:
            if name not in placement.resources or not placement.resources[name].failures:
                return False
            if not self.has_logs:
                return True
        since, until = (outage.began - SLOW_REACTION_S, outage.ended or inf) if outage else (-inf, inf)
        if outage:  # a failure from which the resource has recovered did not begin this outage
            ends = (row.ended for row in self.outages if (row.resource, row.role) == (name, outage.role) and row.ended)
            since = max([since, *(end - SAME_MOMENT_S for end in ends if end < outage.began - SAME_MOMENT_S)])
        logged = (one for one in find_failures(self.store) if not one.is_before_logs)
        return any(strip_instance(one.rsc) == name and since <= unknown_first(one.ts) <= until for one in logged)

    def _was_taken_away(self, reason: Reason, at: float | None) -> bool:
        """Return whether a reason is a node that somebody took out of service.  Only logs tell why one is offline."""
        if reason.kind not in NODE_AWAY or reason.node is None or (reason.kind == "standby" and reason.subject):
            return False
        if find_forced_standby(self.store, reason, inf if at is None else at):
            return False
        return reason.kind != "offline" or (self.has_logs and not was_lost(self.store, reason.node, at))


def was_lost(store: Store, node: str, at: float | None) -> bool:
    """Return whether a node was lost or fenced before a time, and its Pacemaker had not started since."""
    until = inf if at is None else at + SLOW_REACTION_S
    losses = list_loss_times(store, node)
    losses += (row.ended for row in store.table("fencing") if row.target == node and row.ended is not None)
    last = max((ts for ts in losses if ts <= until), default=None)
    lives = (life for life in store.table("life") if life.node == node and life.role == "controller")
    if last and any(one.node == node and one.is_planned and last < one.left <= until for one in read_absences(store)):
        return False
    return last is not None and not any(life.began is not None and last < life.began < (at or inf) for life in lives)


def _identify(reason: Reason) -> object:
    """Return what stays the same in a reason over time: a lost node is unclean first, and offline then."""
    return reason.node if reason.kind in NODE_GONE else (reason.kind, reason.node, reason.ids[:1])


def _list_periods(store: Store) -> list[_Period]:
    """Return how long each input was in force: until the next transition, or the end of the DC that calculated it."""
    inputs = [one for one in list_inputs(store) if one.has_status and one.is_exact and one.kind != CIB_FILE]
    if not inputs:
        return []
    plans = store.dated_events("transition.calculated")
    times = [event.ts for event in plans]
    ends: dict[str | None, list[float]] = {}
    for life in store.table("life"):
        if life.role == "controller" and life.ended is not None:
            ends.setdefault(life.node, []).append(life.ended)
    periods = []
    for one, following in zip(inputs, [*(one.ts for one in inputs[1:]), None], strict=True):
        since, until = require_time(one.ts), unknown_last(following)
        later = plans[bisect_right(times, since + SAME_MOMENT_S) : bisect_left(times, until)]
        name = one.path.rpartition("/")[2].partition(".")[0]
        # An unchanged input is not saved again: its file is named a second time, or none.
        others = (event.ts for event in later if f"{name}." not in event.fields.get("path", f"{name}."))
        stops = (ended for ended in ends.get(one.node, ()) if ended >= since)
        periods.append(_Period(one, since, min(until, next(others, inf), *stops)))
    return periods


def _measure_wait(period: _Period, outage: Outage, results: Sequence[float]) -> float:
    """Return for how long in a period the service was down after the last start or stop of anything."""
    since, until = max(period.since, outage.began), min(period.until, outage.ended or inf)
    last = bisect_left(results, until - SAME_MOMENT_S)
    return float(until - max([since, *results[max(0, last - 1) : last]]))


def _is_switched_off(placement: Placement, name: str, role: str) -> bool:
    """Return whether the resource itself, or its group or clone, was disabled."""
    return any(one.kind in SWITCHED_OFF and one.role in (STARTED, role) for one in placement.reasons(name))


def _is_cluster_stopping(placement: Placement) -> bool:
    """Return whether all nodes that are left were asked to shut down."""
    is_up = any(node.is_online and not node.is_shutting_down for node in placement.nodes.values())
    return not is_up and any(node.is_shutting_down for node in placement.nodes.values())


def _is_timetable(placement: Placement, reason: Reason) -> bool:
    """Return whether a reason is a rule on dates or hours that no move or ban has left."""
    if reason.kind != "rule" or reason.subject.startswith("cli-"):
        return False
    tags = {part.tag for part in placement.cib.elements[reason.subject].walk()}
    return "date_expression" in tags and "expression" not in tags


def _is_by_design(placement: Placement, reason: Reason) -> bool:
    """Return whether a reason is part of how the cluster was set up, and does not come and go."""
    if reason.kind not in BY_DESIGN or reason.subject.startswith("cli-"):
        return False
    nodes = placement.cib.nodes
    owners = {
        node.attributes[name].owner for node in nodes.values() for name in reason.attributes if name in node.attributes
    }
    return "status" not in owners


def _is_settling(placement: Placement, reason: Reason) -> bool:
    """Return whether a reason is that no agent has set an attribute yet."""
    if reason.kind == "rule" and reason.node is not None:
        return any(name not in placement.cib.nodes[reason.node].attributes for name in reason.attributes)
    return reason.kind in UNSCORED
