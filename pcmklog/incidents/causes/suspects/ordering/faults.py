"""Find the systemd unit that a resource or daemon needed, but that started too late or stopped too early.

The *victim* is the resource or daemon that failed. A *tie* is evidence that a unit provides something that the victim
lacked. For example, `app` failed because `/srv/data` was missing, and `srv-data.mount` finished only afterwards.

A unit is the cause if it is the only one with the best tie, and several such units are only possible causes. The order
of events alone makes no unit a suspect.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from math import inf
from typing import NamedTuple, TypedDict

from pcmklog.common.windows import ROUNDING_S
from pcmklog.incidents.catalogue import Remedy, get_step, make_remedy
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.rulings import POSSIBLE, PROVEN, Suspect
from pcmklog.incidents.causes.suspects.ordering import attempts
from pcmklog.incidents.causes.suspects.ordering.boot_races import LateUnit, find_late_units
from pcmklog.incidents.causes.suspects.ordering.lacks import UsedThing
from pcmklog.incidents.causes.suspects.ordering.ties import Tie, select_best
from pcmklog.incidents.causes.suspects.ordering.victims import Victim, describe_link, describe_victim
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import UnitStartedLate, UnitStoppedFirst
from pcmklog.incidents.findings.tables import load_finding_roles
from pcmklog.model import Line
from pcmklog.rules.advice.guard import continue_sentence
from pcmklog.state.host.boots.unit_jobs import Phase, UnitJob, find_phase, read_unit_jobs
from pcmklog.state.host.boots.unit_names import describe_unit
from pcmklog.state.host.boots.unit_order import PACEMAKER, find_opposite_order
from pcmklog.state.host.boots.unit_survey import UnitText
from pcmklog.state.host.boots.units import UnitChange
from pcmklog.state.host.logs.lines import LogLine
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.resources.waits import is_stop_unfinished
from pcmklog.state.sequences.daemon_run import MCP
from pcmklog.state.sequences.units import identify_unit
from pcmklog.words import listing

MAX_CANDIDATES = 3
ISOLATED_START = "isolated-start"  # the variant of a finding on a Corosync that started without reaching its peers
UNLESS_REPAIRED = "The fault may already be fixed, because a later {phase} had the correct order. If it is not,"


class _TieFields(TypedDict):
    """The fields that the claims `UnitStartedLate` and `UnitStoppedFirst` have in common."""

    unit: str
    logged_as: str
    resource: str
    daemon: str
    thing: str
    link: str
    service: str
    inferred_from: str
    has_file: bool
    line_times: tuple[tuple[int | Line, float], ...]


def list_missing_units(failure: Failure) -> Iterator[Suspect]:
    """Yield the unit that a resource or daemon missed in a boot or a shutdown, or those that it may have missed."""
    if suspect := _suspect_tied_units(failure):
        yield suspect


def _suspect_tied_units(failure: Failure) -> Suspect | None:
    if cut := find_cut_link(failure):
        return _suspect_stopped(*cut)
    stayed_alone = failure.finding.code in load_finding_roles()["stayed_alone"]
    if failure.node and (failure.finding.variant == ISOLATED_START or stayed_alone):
        return _suspect_late(describe_link(failure, failure.node, failure.at))
    if (victim := describe_victim(failure)) is None:
        return None
    phase = find_phase(failure.store, victim.node, victim.at)
    if phase and phase.kind == "shutdown" and failure.operation in ("stop", "demote", "monitor"):
        return _suspect_stopped(victim, phase)
    return None if failure.operation in ("stop", "demote") else _suspect_late(victim)


def _describe_tie(victim: Victim, tie: Tie, *, is_proven: bool) -> _TieFields:
    return _TieFields(
        unit=tie.unit.step.name,
        logged_as="" if tie.unit.key == tie.unit.step.name else tie.unit.key,
        resource=victim.name,
        daemon="" if victim.failure.is_operation else victim.daemon,
        thing=tie.provided_name if is_proven else "",
        link=tie.thing.link if is_proven else "",
        service=tie.provided_service if is_proven else "",
        inferred_from=tie.inferred_from,
        has_file=tie.unit.has_file,
        line_times=tuple((line.proof, line.ts) for line in _list_tie_lines(victim, tie) if line.ts is not None),
    )


def _list_tie_lines(victim: Victim, tie: Tie) -> list[UnitText | LogLine]:
    """Return the line in which the unit names the thing, if possible on the same node, and the victim's own output."""
    naming = [text for text in tie.texts if text.origin != "description"]
    naming.sort(key=lambda text: (text.node != victim.node, abs((text.ts or inf) - victim.at)))
    return [*naming[:1], *([victim.output] if victim.output else [])]


def _list_tie_proofs(victim: Victim, tie: Tie) -> tuple[Line, ...]:
    return (*(line.proof for line in _list_tie_lines(victim, tie)), *tie.thing.proofs)


# ---------------------------------------------------------------------- at boot


def _suspect_late(victim: Victim) -> Suspect | None:
    units = find_late_units(victim)
    if not 0 < len(units) <= MAX_CANDIDATES:
        return None
    is_proven = len(units) == 1
    claims = [_claim_late(victim, unit, is_proven=is_proven) for unit in units]
    if not is_proven:
        return Suspect(POSSIBLE, claims, [advise_on_candidates(victim, [unit.tie for unit in units])])
    remedy = look_up_name_first(advise_on_late_unit(victim, units[0]))
    if claims[0].was_in_order_later:
        remedy = mention_later_order(remedy, "boot")
    return Suspect(PROVEN, claims, [remedy])


def _claim_late(victim: Victim, unit: LateUnit, *, is_proven: bool) -> UnitStartedLate:
    claim = UnitStartedLate(
        how=unit.how,
        missed_at=min(victim.at, victim.failure.at),
        **_describe_tie(victim, unit.tie, is_proven=is_proven),
        **cite("inferred", unit.proof, unit.at, victim.node),
    )
    started = [(unit.started.proof, unit.started.ts)] if unit.started else []
    proofs = dict.fromkeys((unit.proof, *(proof for proof, _ in started), *_list_tie_proofs(victim, unit.tie)))
    claim = replace(claim, evidence=(*proofs,), line_times=(*claim.line_times, *started))
    phase = find_phase(victim.failure.store, victim.node, victim.at)
    if not (is_proven and phase and unit.how == "late"):
        return claim
    return replace(claim, was_in_order_later=attempts.was_in_order_later(victim.failure, unit.tie.unit.key, phase))


# ---------------------------------------------------------------------- at shutdown


def _suspect_stopped(victim: Victim, shutdown: Phase) -> Suspect | None:
    units = find_stopped_units(victim, shutdown)
    if not 0 < len(units) <= MAX_CANDIDATES:
        return None
    is_proven = len(units) == 1
    claims = [_claim_stopped(victim, unit, shutdown, is_proven=is_proven) for unit in units]
    if not is_proven:
        return Suspect(POSSIBLE, claims, [advise_on_candidates(victim, [unit.tie for unit in units])])
    step = units[0].tie.unit.step
    drop_in = order_unit(victim, step, choose_drop_in(victim, step, "shutdown"))
    drop_in = look_up_name_first(drop_in)
    if claims[0].was_in_order_later:
        drop_in = mention_later_order(drop_in, "shutdown")
    steps = [drop_in] if victim.daemon == PACEMAKER else [*advise_on_cut_link(victim, drop_in)]
    return Suspect(PROVEN, claims, steps)


def _claim_stopped(victim: Victim, unit: StoppedUnit, shutdown: Phase, *, is_proven: bool) -> UnitStoppedFirst:
    failure, step = victim.failure, unit.job.step
    is_operation = failure.is_operation and is_proven
    claim = UnitStoppedFirst(
        was_in_order_later=is_operation and attempts.was_in_order_later(failure, unit.job.key, shutdown),
        **_describe_tie(victim, unit.tie, is_proven=is_proven),
        **cite("inferred", step.proof, step.ts, victim.node),
    )
    jobs = read_unit_jobs(failure.store, shutdown)
    pacemaker = (job.step.proof for job in jobs if identify_unit(job.key) == "Pacemaker")
    loss = failure.finding.evidence[:1] if failure.finding.code in load_finding_roles()["link_losses"] else ()
    proofs = dict.fromkeys((step.proof, *loss, *_list_tie_proofs(victim, unit.tie), *pacemaker))
    delay = victim.at - step.ts
    return replace(claim, evidence=(*proofs,), seconds=delay if loss and delay >= 1 else None)


class StoppedUnit(NamedTuple):
    """A unit that systemd had begun to stop at a failure."""

    tie: Tie
    job: UnitJob


def find_stopped_units(victim: Victim, shutdown: Phase) -> list[StoppedUnit]:
    """Return the units with the best tie to a failure, among those that a shutdown had already taken away."""
    jobs = {job.key: job for job in read_unit_jobs(victim.failure.store, shutdown) if _is_gone(job, victim.at)}
    ties = [tie for tie in victim.list_ties() if tie.unit.key in jobs] if jobs else []
    return [StoppedUnit(tie, jobs[tie.unit.key]) for tie in select_best(ties)]


def _is_gone(job: UnitJob, at: float) -> bool:
    """Return whether a unit was unavailable at a time: a service once its stop began, and a mount once it ended."""
    return (job.done if job.mount_point else job.began) <= at + ROUNDING_S


def find_cut_link(failure: Failure) -> tuple[Victim, Phase] | None:
    """Return the Corosync that lost its peers while its host was shutting down and Pacemaker still ran."""
    if failure.finding.code not in load_finding_roles()["lost_contact"]:
        return None
    shutdowns = [*_list_unfinished_shutdowns(failure)]
    if len(shutdowns) != 1:
        return None
    return describe_link(failure, shutdowns[0].node, failure.at), shutdowns[0]


def _list_unfinished_shutdowns(failure: Failure) -> Iterator[Phase]:
    store, at = failure.store, failure.at
    for row in store.table("node"):
        phase = find_phase(store, row.name, at)
        if phase and phase.kind == "shutdown" and _is_involved(failure, row.name):
            run = find_last_run(store, row.name, MCP, at)
            has_finished = run is not None and run.how != "lost" and (run.ended or inf) <= at
            if not has_finished:
                yield phase


def _is_involved(failure: Failure, node: str) -> bool:
    return any(node == finding.node or node in finding.nodes for finding in failure.case.findings)


# ---------------------------------------------------------------------- the steps


def order_unit(victim: Victim, step: UnitChange, entry: str) -> Remedy:
    """Return the catalogue's `entry`, a drop-in that orders a unit, unless the opposite order is configured."""
    values = {"unit": step.unit, "name": describe_unit(step.name), "node": victim.node}
    values |= {"daemon": victim.daemon, "program": victim.name}
    remedy = make_remedy(entry, victim.failure.finding, values)
    if opposite := find_opposite_order(victim.failure.store, victim.node, step.unit, victim.daemon):
        return replace(remedy, step=get_step("opposite-order"), values=opposite.values)
    return remedy


def look_up_name_first(remedy: Remedy) -> Remedy:
    """Return a remedy that begins with the search for the name of its unit, if only the description is known."""
    return remedy if remedy.values["unit"] else replace(remedy, step=f"{get_step('name-unit')}\n{remedy.step}")


def choose_drop_in(victim: Victim, step: UnitChange, phase: str) -> str:
    """Return the entry that orders a unit. The drop-in for a mount does not start the mount."""
    if victim.daemon != PACEMAKER:
        return "order-daemon" if phase == "boot" else "outlast-daemon"
    is_mount = step.unit.endswith(".mount")
    if phase == "boot":
        return "wait-for-mount" if is_mount else "wait-for-unit"
    return "order-mount" if is_mount else "order-unit"


def advise_on_late_unit(victim: Victim, late: LateUnit) -> Remedy:
    """Return how to make a unit available in time at the next boot."""
    step = late.tie.unit.step
    remedy = order_unit(victim, step, choose_drop_in(victim, step, "boot"))
    if late.how == "unready":
        entry, thing = _choose_wait(victim, late.tie)
        values = {**remedy.values, **({_name_argument(thing): thing.value} if thing else {})}
        order = get_step("reload-after-wait") if victim.waits_for(step) else remedy.step
        return replace(remedy, step=f"{get_step(entry)}\n{order}", values=values)
    start = [] if late.started else ["@goal unit-runs"]  # somebody may have started the unit since
    if late.how == "dropped":
        cycle = make_remedy("break-cycle", victim.failure.finding, {**remedy.values, "unit": step.unit})
        return replace(cycle, step="\n".join([cycle.step, *start]))
    if late.how == "not started":
        return replace(remedy, step="\n".join([get_step("start-at-boot"), *start, remedy.step]), restores=True)
    return remedy


def advise_on_candidates(victim: Victim, ties: Sequence[Tie]) -> Remedy:
    """Return how to find out whether one of some units is needed."""
    values = {
        "names": listing(describe_unit(tie.unit.step.name) for tie in ties),
        "program": victim.name,
        "node": victim.node,
    }
    remedy = make_remedy("examine-units", f"units of {victim.node}", values | {"daemon": victim.daemon})
    return replace(remedy, is_addition=True)


def _choose_wait(victim: Victim, tie: Tie) -> tuple[str, UsedThing | None]:
    """Return the entry that makes a unit wait for what it provides.  The thing that the error names is the best."""
    things = [tie.thing, *(thing for thing in victim.things if thing.is_in_error)]
    things += victim.things if tie.thing.kind == "device" else ()
    for lack in victim.lacks:
        for thing in things:
            if thing.kind in lack.wait:
                return lack.wait[thing.kind], thing
    return "report-readiness", None


def _name_argument(thing: UsedThing) -> str:
    return "awaited path" if thing.kind == "path" else thing.kind


def mention_later_order(remedy: Remedy, phase: str) -> Remedy:
    """Return a step that says that it may be needless, because the order has been right since."""
    return replace(remedy, step=continue_sentence(UNLESS_REPAIRED.format(phase=phase), remedy.step))


def advise_on_cut_link(victim: Victim, drop_in: Remedy) -> Iterator[Remedy]:
    """Yield the steps for a node that lost its peers in a shutdown: the check of its data, and the order."""
    outages = (member for outage in victim.failure.case.incident.outages for member in outage.members or [outage])
    cut_short = [row.resource for row in outages if row.source == victim.node and is_stop_unfinished(row)]
    for resource in cut_short[:1]:
        values = {"resource": resource, "node": victim.node}
        yield make_remedy("check-interrupted-stop", f"data of {resource}", values)
    yield drop_in
