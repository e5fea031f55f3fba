"""Choose what to do about an incident, from its chains and the last known state."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from math import inf

from pcmklog.incidents.causes.citations import cite_activity
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.grades import ACTS, is_symptom
from pcmklog.incidents.claims.observed import NodeEndState
from pcmklog.incidents.failures.subjects import BLOCKING, is_operation
from pcmklog.incidents.findings.tables import find_lesson, load_finding_roles
from pcmklog.incidents.impact.downtime import is_lasting
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.steps.action import drop_searches, is_plain_start, is_restored, render_step
from pcmklog.incidents.steps.choice import choose_repairs
from pcmklog.incidents.steps.completion import (
    MAX_HARMS,
    add_cluster_start,
    complete_actions,
    keep_next_step,
)
from pcmklog.incidents.steps.done import find_step_done, map_vain_cleanups
from pcmklog.incidents.steps.remedies import CLEANUP, CLEANUP_OF_NODE, advise_recovery
from pcmklog.incidents.trace import Recorder
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import GRAVE, AdviceStep
from pcmklog.parsers.daemons import get_role
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.advice.final_state import FinalState, is_possible
from pcmklog.rules.advice.guard import choose_passages
from pcmklog.rules.advice.plan import Action, Plan, is_risky, plan_actions
from pcmklog.rules.engine import causes
from pcmklog.state.hazards import Hazard
from pcmklog.state.history.change import Change
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.placement.history import find_input
from pcmklog.state.replication.copies import CopySet
from pcmklog.state.resources.untried import is_deleted
from pcmklog.store import Store


def add_actions(
    store: Store,
    report: IncidentReport,
    state: FinalState,
    recorder: Recorder | None = None,
    *,
    starts_cluster: bool = False,
) -> IncidentReport:
    """Return the report with the steps that undo its chains, repair what made it worse, and end what lasts.

    Only one incident of a cluster `starts_cluster` if all nodes were stopped afterwards.
    """
    note = partial(_note_pass, recorder or Recorder(is_on=False))
    actions = note("choose_repairs", _drop_needless(store, report, choose_repairs(store, report)))
    left, repairs = _drop_done(store, report, [*actions, *_advise_way_back(store, report)])
    actions, report = note("_drop_done", left), replace(report, repairs=tuple(repairs))
    actions = note("complete_actions", complete_actions(store, report, actions))
    tests = _render_tests(store, report)
    at_stake = _list_hazards_at_stake(report, state, tests)
    failed = {own.name: own.state.state for own in report.state if isinstance(own, NodeEndState) and own.has_failed}
    confined = [action._replace(resources=_list_reached(report, action)) for action in actions]
    attrd = {own.node for own in report.findings if own.severity in GRAVE and get_role(own.daemon) == "attrd"}
    vain = map_vain_cleanups(store, report.findings) if report.diagnosis else {}
    state = replace(state, without_attrd=attrd, down_services=_list_down_services(report), vain_cleanups=vain)
    make_plan = partial(plan_actions, state=state.with_nodes(failed) if failed else state, at_stake=at_stake)
    is_over = is_restored(store, report) or _is_latent(report, state)
    plan = make_plan(confined).as_prevention() if is_over else make_plan(confined)
    if starts_cluster:
        plan = _start_stopped_cluster(store, report, confined, plan, make_plan)
    note("plan_actions", plan.actions)
    lessons = list_lessons(report, plan)
    prevention = tuple(choose_passages(lesson, partial(is_possible, state)) for lesson in lessons)
    return replace(report, tests=tests, plan=plan, prevention=prevention)


def _list_down_services(report: IncidentReport) -> list[str]:
    return [*dict.fromkeys(row.parent or row.resource for row in report.incident.outages if is_lasting(row))]


def _render_tests(store: Store, report: IncidentReport) -> tuple[tuple[AnyClaim, AdviceStep], ...]:
    """Return each suspect with the step that would confirm it or rule it out."""
    asked = report.diagnosis.tests if report.diagnosis else ()
    rendered = ((claim, render_step(store, report.root, test.step, test.values)) for claim, test in asked if test.step)
    return tuple((claim, step._replace(goals=())) for claim, step in rendered if step and step.text)


def _list_hazards_at_stake(
    report: IncidentReport, state: FinalState, tests: Sequence[tuple[AnyClaim, AdviceStep]]
) -> list[Hazard]:
    """Return the hazards to replicated data that matter because a test is risky or the copies have parted."""
    is_tested = any(is_risky(step) for _, step in tests)
    return [own for own in state.hazards if own.copies and (is_tested or _has_parted(report, own.copies))]


def _start_stopped_cluster(
    store: Store,
    report: IncidentReport,
    actions: Sequence[Action],
    plan: Plan,
    make_plan: Callable[[Sequence[Action]], Plan],
) -> Plan:
    """Return the plan for some actions, made anew if it would leave the cluster stopped on all nodes."""
    is_over = not any(action.restores for action in plan.actions)
    extended = add_cluster_start(store, report, actions, is_over=is_over)
    return keep_next_step(make_plan(extended), plan) if extended else plan


def _is_latent(report: IncidentReport, state: FinalState) -> bool:
    """Return whether an incident is only a wrong setting in a file, while the logs end with all nodes as members."""
    is_in_files = all(causes.is_setting(finding) and finding.at is None for finding in report.findings)
    if not is_in_files or report.incident.outages or state.hazards or not state.nodes:
        return False
    return not (state.unseen or state.unconfirmed) and {*state.nodes.values()} == {"member"}


def _drop_needless(store: Store, report: IncidentReport, actions: Iterable[Action]) -> Iterator[Action]:
    """Yield the actions, but for the repair of a deleted resource, and a search of logs that the bundle has."""
    for action in actions:
        fault, step = action.fault or report.root, action.step
        is_failed_start = fault.operation == "start" and bool(fault.resources)
        if not (is_failed_start and is_deleted(store, fault.resources, fault.until or fault.at)):
            yield action._replace(step=drop_searches(store, fault, step))


def _list_reached(report: IncidentReport, action: Action) -> tuple[str, ...]:
    """Return the resources to which the effect of an action is confined; none if a node or the network is at fault."""
    faults = [action.fault] if action.fault else [own for own in report.findings if own.severity in GRAVE]
    if not all(fault.resources for fault in faults):
        return ()
    return tuple(dict.fromkeys(strip_instance(name) for fault in faults for name in fault.resources))


def _note_pass(recorder: Recorder, name: str, actions: Iterable[Action]) -> list[Action]:
    """Return the actions that a function has left; one that names no origin is from that function and its rule."""
    left = [
        action._replace(origin=action.origin or (f"{name} ({action.fault.code})" if action.fault else name,))
        for action in actions
    ]
    recorder.note_pass(name, Action, left)
    return left


def _has_parted(report: IncidentReport, copies: CopySet) -> bool:
    """Return whether an incident has left a copy with writes of its own, so that somebody has to choose."""
    names = {strip_instance(name) for finding in report.findings for name in finding.resources}
    names.update(row.resource for row in report.incident.outages)
    ended = inf if report.incident.is_open else report.incident.ended or inf
    return copies.resource in names and any(copy.since is None or copy.since <= ended for copy in copies.rivals)


def _drop_done(store: Store, report: IncidentReport, actions: Sequence[Action]) -> tuple[list[Action], list[AnyClaim]]:
    """Return the actions that are left to do, and the acts that have done the others or ended a cause."""
    repairs = list[AnyClaim](claim.repair for claim in report.list_reasons() if isinstance(claim.repair, ACTS))
    began, left = report.incident.began, []
    is_settled = is_restored(store, report) or not (report.incident.is_open or report.state)
    for action in actions:
        done: list[Change] = []
        if began and report.diagnosis and action.step.effect != "reads" and is_settled:
            nodes, everyone = (
                [*filter(None, action.nodes or [report.root.node])],
                [row.name for row in store.table("node")],
            )
            done = find_step_done(action.step, nodes, everyone, began, read_change_history(store))
        repairs += (cite_activity(one.activity, "clue", "inferred") for one in done)
        if not done or action.step.goals:
            left.append(action._replace(step=AdviceStep("", goals=action.step.goals)) if done else action)
    return left, [*dict.fromkeys(repairs)]


def _advise_way_back(store: Store, report: IncidentReport) -> Iterator[Action]:
    """Yield the cleanup that a failed start or a fail count needs, for an excerpt that shows no final state."""
    if not (report.diagnosis and is_excerpt(store)) or ((newest := find_input(store)) and newest.has_status):
        return
    blocked = [one for one in report.findings if is_operation(one) and one.operation in BLOCKING and one.node]
    blocked = [one for one in blocked if one.severity in GRAVE and one.resources[0] == blocked[0].resources[0]]
    if any(advise_recovery(store, blocked)):
        steps = [render_step(store, blocked[0], CLEANUP, {})]
    else:
        counts = (
            one for one in report.findings if one.code in causes.load_graph().fail_counts and one.severity != "info"
        )
        barred = {(strip_instance(name), one.node): one for one in counts for name in one.resources}
        steps = [
            render_step(store, ban, CLEANUP_OF_NODE, {"resource": name})
            for (name, _), ban in barred.items()
            if any(advise_recovery(store, [replace(ban, resources=(name,), operation="start")]))
        ]
    yield from (Action(step, origin=("_advise_way_back",)) for step in steps[:MAX_HARMS] if step)


# ---------------------------------------------------------------------- prevention
# Choose the one sentence that says how to keep a proven cause from recurring.


def list_lessons(report: IncidentReport, plan: Plan) -> list[str]:
    """Return at most one lesson.  It is that of the cause itself, or else the general one of the cause's rule."""
    if report.grade != "cause":
        return []
    remedies = report.diagnosis.remedies if report.diagnosis else ()
    if lessons := [remedy.prevention for remedy in remedies if remedy.prevention and remedy.is_proven]:
        return lessons[:1]
    # A start ends the outage, but does not correct the procedure that caused it.
    is_only_started = is_plain_start(next(iter(report.root.steps), None)) and not any(one.step for one in remedies)
    needs_lesson = is_only_started and report.root.code in load_finding_roles()["wrong_procedures"]
    if not needs_lesson and (plan.actions or any(remedy.needs_no_step for remedy in remedies)):
        return []  # a general lesson would add nothing to the answer for this case
    faults = (fault for fault in (report.prolonging, report.root) if fault and not is_symptom(fault))
    return [lesson for fault in faults if (lesson := find_lesson(fault, "prevent"))][:1]
