"""What all who choose the steps for an incident need to know of them."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from itertools import chain
from math import inf

from pcmklog.incidents.causes.ruled_out import has_log
from pcmklog.incidents.claims.concluded import NodeUnavailable
from pcmklog.incidents.claims.grades import quotes_program
from pcmklog.incidents.claims.observed import EndState, NodeEndState
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.steps.lasting_harms import has_replication_gap
from pcmklog.model import AdviceStep, Finding
from pcmklog.rules.advice.arguments import Arguments, EvidenceEvents, list_signs
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.rules.advice.next_step import find_first_safe_step
from pcmklog.rules.advice.plan import Action, is_risky
from pcmklog.rules.advice.render import render_for_finding, render_steps
from pcmklog.rules.advice.runbook import NODE_RUNS, STARTS
from pcmklog.rules.advice.table import load_commands
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.nodes.intervals import NO_VALUE, group_intervals
from pcmklog.store import Store


def list_started(actions: Iterable[Action]) -> set[str]:
    """Return the nodes whose start or restart is the goal of any action."""
    return {node for action in actions for goal in action.step.goals if goal.name in STARTS for node in goal.nodes}


def has_goal(step: AdviceStep, *names: str) -> bool:
    """Return whether a step has one of these goals."""
    return any(goal.name in names for goal in step.goals)


def is_plain_start(step: AdviceStep | None) -> bool:
    """Return whether all that a step asks for is to start nodes."""
    return step is not None and not is_risky(step) and not step.commands and has_goal(step, NODE_RUNS)


def is_doubted(claim: EndState) -> bool:
    """Return whether a node is a member whose Pacemaker is not known to work."""
    return isinstance(claim, NodeEndState) and claim.state.is_pacemaker_unseen


def is_restored(store: Store, report: IncidentReport) -> bool:
    """Return whether nothing is left to restore: the cluster recovered, and in the end lacks no node or copy."""
    is_short = any(isinstance(claim, NodeUnavailable) and claim.away.is_lasting for claim in report.cause)
    is_short = is_short or (report.diagnosis is not None and has_replication_gap(store, report))
    recovered = report.incident.recovery.fact
    is_known = recovered.is_yes or (recovered.is_unknown and bool(report.state))
    return is_known and not is_short and all(claim.is_well for claim in report.state)


def is_being_reset(report: IncidentReport, node: str | None) -> bool:
    """Return whether a node was fenced, and has logged no boot since."""
    own = (one.state for one in report.state if isinstance(one, NodeEndState) and one.name == node)
    return any(one.state == "down" and one.absence and one.absence.fenced for one in own)


def list_reading_commands() -> list[str]:
    """Return the entries of the table of commands that change nothing."""
    return [name for name, entry in load_commands().items() if entry.default.effect == "reads"]


def only_runs(step: AdviceStep | None, names: Collection[str]) -> bool:
    """Return whether a step has commands, and all are among these entries of the table."""
    return step is not None and bool(step.commands) and all(name in names for name in step.commands)


def drop_searches(store: Store, finding: Finding, step: AdviceStep) -> AdviceStep:
    """Return the step of a rule without what reads a log that the bundle has; its text can become empty."""
    if not step.template:
        return step
    left = render_without_searches(store, finding, step.template)
    return (find_first_safe_step(left) or AdviceStep(""))._replace(goals=step.goals)


def render_without_searches(
    store: Store, finding: Finding, template: str, proofs: EvidenceEvents | None = None
) -> tuple[AdviceStep, ...]:
    """Return what the logs of the bundle leave of one step of a finding; `proofs` are its own and others'."""
    arguments = Arguments(proofs or EvidenceEvents(store, [finding]), finding)
    return render_for_finding(f"1. {template}", arguments, partial(_has_logs, store, finding))


def _has_logs(store: Store, finding: Finding, log: str, nodes: Collection[str]) -> bool:
    """Return whether the bundle has a log of these nodes, or else of all; the DC logs why a node is fenced."""
    if log == "agent":
        return bool(finding.operation and quotes_program(finding)) or _has_logs(store, finding, "system", nodes)
    if log == "all-services":
        log, nodes = "service", ()
    if not nodes and finding.code in load_graph().fencings:
        views = chain.from_iterable(group_intervals(store, "dc").values())
        nodes = {view.value for view in views if view.since <= (finding.at or -inf) <= view.until} - {*NO_VALUE}
    nodes = nodes or [row.name for row in store.table("node")]
    return bool(nodes) and all(has_log(store, finding, log, node) for node in nodes)


def render_step(
    store: Store, finding: Finding, step: str, values: Mapping[str, str], signs: Sequence[str] = ()
) -> AdviceStep | None:
    """Return a template as a step for the release and tools of a finding, unless it is unsafe there."""
    arguments = Arguments(EvidenceEvents(store, [finding]), finding)
    environment = replace(detect_environment(store, finding), has_log=partial(_has_logs, store, finding))
    return find_first_safe_step(
        render_steps(
            f"1. {step}",
            environment,
            lambda name: values.get(name) or arguments.get(name),
            lambda: chain(signs, list_signs(arguments)),
        )
    )
