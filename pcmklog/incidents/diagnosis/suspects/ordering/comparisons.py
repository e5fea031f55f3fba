"""Find a unit that nothing ties to a failure, by comparing the failed boot or shutdown with those that went well."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from functools import partial
from math import inf

from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import UnitStartedLate, UnitStoppedFirst, conclude
from pcmklog.incidents.diagnosis.catalogue import Remedy, make_remedy
from pcmklog.incidents.diagnosis.failure import Failure
from pcmklog.incidents.diagnosis.questions import SLACK_S
from pcmklog.incidents.diagnosis.ruled_out import has_system_log
from pcmklog.incidents.diagnosis.rulings import POSSIBLE, PROVEN, Suspect
from pcmklog.incidents.diagnosis.suspects.ordering import attempts, needs, remedies
from pcmklog.incidents.diagnosis.suspects.ordering.lacks import list_lacks
from pcmklog.incidents.diagnosis.suspects.ordering.needs import Attempt, Lack, Need
from pcmklog.incidents.diagnosis.suspects.ordering.victims import Victim
from pcmklog.incidents.diagnosis.suspects.owners import units
from pcmklog.incidents.failures.errors import Error
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.incidents.failures.subjects import Subject
from pcmklog.model import Event
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.host.boots.unit_jobs import Phase, UnitJob, find_phase
from pcmklog.state.host.boots.unit_order import COROSYNC, PACEMAKER
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.host.collected.inventory import find_inventory
from pcmklog.state.nodes.stacks import SYSV
from pcmklog.state.resources import failures
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.sequences.good_runs import list_good_corosync_starts
from pcmklog.store import Row, Store

SAME_FAILURE_S = 5.0
STARTUP_S = 10.0  # from the start of Corosync to its first use of its address


# ---------------------------------------------------------------------- a resource


def suspect_by_order(failure: Failure) -> Suspect | None:
    """Return the units that were missing at a failure, and that no good run did without."""
    return _find_missing_unit(failure) if failure.is_operation else _find_late_network(failure)


def _find_missing_unit(failure: Failure) -> Suspect | None:
    store, subject, error = failure.store, failure.subject, failure.error
    lack = classify_lack(error, has_cause=failure.has_spoken)
    if phase := find_phase(store, failure.node or "", error.at):
        ended = error.at + (SLACK_S if phase.kind == "shutdown" else 0) if failure.has_spoken else failure.at
        failed = attempts.read_attempt(store, phase, subject.began + SLACK_S, ended)
        missing = _select_foreign(store, subject, needs.list_missing(failed))
        need = _find_unnamed(store, error, lack, phase, failed, missing)
        if need.jobs:
            return _suspect_units(failure, need, phase, error.resource, lack)
        if phase.kind == "boot" or (failed.jobs and len(missing) <= needs.MAX_CANDIDATES):
            return None
    return _suspect_shutdown(store, error, phase) if lack == "unknown" else None


def classify_lack(error: Error, *, has_cause: bool) -> Lack | None:
    """Return what an error misses; None if it gives another reason."""
    if any(lack.subject and lack.things for lack in list_lacks(error.messages)):
        return "network"
    if error.is_unanswered:
        return "peer"
    return None if has_cause or error.reason else "unknown"


def _select_foreign(store: Store, subject: Subject, jobs: Iterable[UnitJob]) -> list[UnitJob]:
    """Leave out the units of the system and the cluster, and those of resources: a constraint orders these."""
    return [job for job in jobs if units.is_foreign(store, job.step, subject)]


def _find_unnamed(
    store: Store, error: Error, lack: Lack | None, phase: Phase, failed: Attempt, missing: Sequence[UnitJob]
) -> Need:
    """Return what remains of the missing units beside the good sequences, and by the connection that failed."""
    if lack is None or not missing:
        return Need()
    finding = error.subject.finding
    runs = attempts.list_good_operations(store, error.resource, finding.operation)
    good = attempts.read_good_attempts(store, phase, runs)
    suspects = needs.drop_needless(missing, failed, good)
    if lack == "peer":
        by_step = {one.step: one for one in suspects if not one.mount_point}
        # In a boot, a service may listen long after systemd has called it started: the only late one need not be it.
        has_rival = phase.kind == "boot" or units.has_stopped_resource(store, phase.node, phase.since, failed.began)
        inventory = find_inventory(store, phase.node, phase.until if phase.kind == "boot" else failed.ended)
        steps, is_proven = units.select_needed_units(error, [*by_step], inventory, has_stopped_resource=has_rival)
        suspects = [by_step[step] for step in steps]
        if is_proven or not good:
            return Need(suspects, is_proven)
    elif _fails_anyway(store, error, phase):
        return Need()
    elif mount := needs.select_mount(suspects, [*error.subject.names]):
        suspects = [mount]
    need = needs.select_by_order(suspects, failed, good, lack)
    return need if need.good or lack != "unknown" or _has_timed_out(store, error) else Need()


def _list_failures(store: Store, error: Error) -> list[failures.Failure]:
    """Return the nearest failures of the same operation on the same node."""
    finding = error.subject.finding
    key = error.resource, finding.operation, finding.node
    own = [one for one in find_failures(store) if one.ts and (strip_instance(one.rsc), one.task, one.node) == key]
    return sorted(own, key=lambda one: abs((one.ts or 0.0) - error.at))[: attempts.MAX_RUNS]


def _fails_anyway(store: Store, error: Error, phase: Phase) -> bool:
    """Return whether the same operation also failed there while the host was neither booting nor shutting down."""
    times = [one.ts or 0.0 for one in _list_failures(store, error)]
    others = (ts for ts in times if abs(ts - (error.subject.finding.at or 0.0)) > SAME_FAILURE_S)
    return any(find_phase(store, phase.node, ts) is None for ts in others)


def _has_timed_out(store: Store, error: Error) -> bool:
    at = error.subject.finding.at or 0.0
    return any(one.timed_out and abs((one.ts or 0.0) - at) <= SAME_FAILURE_S for one in _list_failures(store, error))


def _suspect_shutdown(store: Store, error: Error, phase: Phase | None) -> Suspect | None:
    """Return that an operation hung in a shutdown, if systemd stopped too many units to name, or its log is missing."""
    finding, at = error.subject.finding, error.subject.finding.at or 0.0
    node = finding.node or ""
    last = _find_stopping_pacemaker(store, node, at)
    if last is None or not _has_timed_out(store, error):
        return None
    if not all(_find_stopping_pacemaker(store, node, one.ts or 0.0) for one in _list_failures(store, error)):
        return None  # it also fails at other times
    if not phase and (has_system_log(store, error.subject) or read_unit_changes(store, node, last.stopping - 1, at)):
        return None  # only Pacemaker was stopped
    is_stop = finding.operation == "stop"  # which holds a shutdown up, and so stays a cause itself
    support = cite("same time", last.stopping_event if is_stop else next(iter(finding.evidence), None), at, node)
    claim = conclude("FailedInShutdown", support, resource=error.resource, task=finding.operation, of_host=bool(phase))
    remedy = _put_beside(make_remedy("which-stopped-unit", finding), node)
    return Suspect(POSSIBLE, [claim], [remedy] if phase or not is_stop else ())


def _find_stopping_pacemaker(store: Store, node: str, at: float) -> Row | None:
    """Return the run of Pacemaker on a node if it was shutting down at a time, on a stack that systemd starts."""
    runs = [run for run in store.table("life") if run.node == node and (run.began or -inf) <= at]
    last = max((run for run in runs if run.role == "mcp"), key=lambda run: run.began or -inf, default=None)
    is_stopping = last is not None and (last.stopping or inf) <= at <= (last.ended or inf)
    return last if is_stopping and not any(run.stack in SYSV for run in runs) else None


# ---------------------------------------------------------------------- Corosync


def _find_late_network(failure: Failure) -> Suspect | None:
    """Return the unit that was still bringing up the network when Corosync missed its address in a boot."""
    store, finding = failure.store, failure.finding
    if finding.resources or finding.node is None or finding.at is None:
        return None
    if (phase := find_phase(store, finding.node, finding.at)) is None or phase.kind != "boot":
        return None
    at = min((one.ts for one in failure.events if one.ts is not None and misses_address(one)), default=None)
    starts = (one.ts or inf for one in store.events("corosync.started", node=finding.node))
    if at is None or (began := next((ts for ts in starts if 0 <= at - ts <= STARTUP_S), None)) is None:
        return None
    failed = attempts.read_attempt(store, phase, began, at)
    good = attempts.read_good_attempts(store, phase, list_good_corosync_starts(store, finding.node))
    missing = _select_foreign(store, Subject(finding, began, began, at), needs.list_missing(failed))
    services = [one for one in needs.drop_needless(missing, failed, good) if not one.mount_point]
    services = [one for one in services if one.done - at >= needs.CLEAR_S] or services  # others just start beside it
    if not services or _misses_address_later(store, phase, max(one.done for one in services)):
        return None
    need = needs.select_by_order(services, failed, good, "network")
    return _suspect_units(failure, need, phase, "Corosync", "network") if need.jobs else None


def misses_address(event: Event) -> bool:
    """Return whether Corosync says that it cannot resolve or use an address."""
    if event.kind == "totem.bind_failed":
        return (reason := classify_reason(event.text)) is not None and reason.name == "address missing"
    return event.kind == "totem.interface_down" or (event.kind == "corosync.config_error" and "address" in event.fields)


def _misses_address_later(store: Store, phase: Phase, ready: float) -> bool:
    """Return whether Corosync also missed its address outside a boot, after the late units were there."""
    events = store.events("totem.bind_failed", "corosync.config_error", node=phase.node)
    times = [one.ts for one in events if one.ts is not None and one.ts > ready and misses_address(one)]
    return any(find_phase(store, phase.node, ts) is None for ts in times[: attempts.MAX_RUNS])


# ---------------------------------------------------------------------- claims and steps


def _suspect_units(failure: Failure, need: Need, phase: Phase, name: str, lack: Lack | None) -> Suspect:
    kind = partial(UnitStartedLate, missed_at=failure.at) if phase.kind == "boot" else partial(UnitStoppedFirst)
    victim = Victim(failure, name, PACEMAKER if failure.is_operation else COROSYNC, phase.node, failure.at, (), ())
    is_repaired = need.is_proven and was_in_order_later(failure, need.jobs[0].key, phase)
    claims = tuple(
        kind(
            unit=job.step.name,
            resource=name,
            daemon="" if failure.is_operation else COROSYNC,
            good_orders=0 if place else need.good,
            was_in_order_later=is_repaired,
            **cite("inferred", job.step.proof, job.step.ts, job.step.node),
        )
        for place, job in enumerate(need.jobs)
    )
    remedy = _choose_remedy(victim, need, phase, lack)
    if is_repaired:
        remedy = remedies.mention_later_order(remedy, phase.kind)
    return Suspect(PROVEN if need.is_proven else POSSIBLE, claims, [remedy])


def was_in_order_later(failure: Failure, unit: str, phase: Phase) -> bool:
    """Return whether the node had the right order after its last such fault: by an unlogged repair, or by chance."""
    store, own = failure.store, failure.finding
    alike = (one.at or 0.0 for one in failure.case.by_id.values() if (one.code, one.node) == (own.code, own.node))
    since = max([phase.until, *alike])
    if not failure.is_operation:
        runs = list_good_corosync_starts(store, phase.node)
    elif phase.kind == "boot":
        runs = attempts.list_pacemaker_starts(store, phase.node, since)
    else:
        runs = attempts.list_good_operations(store, failure.name, own.operation)
    later = ((node, began, ended) for node, began, ended in runs if node == phase.node and began > since)
    return needs.count_good_orders(unit, attempts.read_good_attempts(store, phase, later)) > 0


def _choose_remedy(victim: Victim, need: Need, phase: Phase, lack: Lack | None) -> Remedy:
    """Return the drop-in for the first unit, or what tells the candidates apart."""
    step = need.jobs[0].step
    if victim.daemon == PACEMAKER and lack == "peer" and need.jobs[1:]:
        return make_remedy("which-unit", victim.failure.finding)
    entry = remedies.choose_drop_in(victim, step, phase.kind, is_proven=need.is_proven)
    remedy = remedies.order_unit(victim, step, entry)
    is_only_near = lack == "unknown" and not (need.is_proven or need.good)
    return _put_beside(remedy, phase.node) if is_only_near else remedy


def _put_beside(remedy: Remedy, node: str) -> Remedy:
    """Return a remedy for which only the time speaks, so that it replaces no other check of the resource."""
    return replace(remedy, about=node, is_proven=False)
