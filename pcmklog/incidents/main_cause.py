"""Choose the main cause of an incident, and decide whether that cause explains all of the impact."""

from dataclasses import replace

from pcmklog.common.times import is_at_or_after, is_between
from pcmklog.common.windows import REACTION_S
from pcmklog.incidents.catalogue import get_entry
from pcmklog.incidents.causes.grading.first_failure import OF_ONE_RESOURCE, is_restated
from pcmklog.incidents.claims import AnyClaim, concluded
from pcmklog.incidents.claims.grades import is_meaning_of_line
from pcmklog.incidents.claims.observed import Found, NodeEndState, NoOutage, NoPlace, RuleStates
from pcmklog.incidents.findings.tables import get_impact
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.report.narrative.clauses.causes import (
    name_cause,
)
from pcmklog.rules.engine.causes import is_late_start, is_mismatch, is_setting, load_graph

GENERAL = (concluded.NodeUnavailable, RuleStates, NoPlace, Found)
"""The kinds of claims that are less specific than all others.  The least specific kind comes last."""


def choose_main_cause(report: IncidentReport) -> AnyClaim | None:
    """Return the most specific claim on the cause, preferring a claim for which a title has a wording."""
    causes = [claim for claim in report.select_graded("cause") if claim.role == "cause" and claim.basis != "same time"]
    if any(isinstance(claim, concluded.ParameterChanged) for claim in causes):  # it led to what the agent said
        causes = [claim for claim in causes if not is_meaning_of_line(claim)]
    causes.sort(key=lambda claim: (is_one_barrier(report, claim), _rank_generality(claim)))
    mismatches = [one for one in report.findings if is_mismatch(one) and report.root.id in one.caused_by]
    if mismatches and causes and isinstance(causes[0], Found):  # the mismatch is more specific than the root
        return replace(causes[0], finding=mismatches[0])
    return next(filter(name_cause, causes), causes[0] if causes else None)


def is_one_barrier(report: IncidentReport, claim: AnyClaim) -> bool:
    """Return whether a claim is one of several that keep a service from running, so that it is not the cause alone."""
    others = (other for other in report.cause if other.role == "cause" and other != claim)
    return isinstance(claim, NoPlace) and any(isinstance(other, NoPlace) for other in others)


def _rank_generality(claim: AnyClaim) -> int:
    """Return -1 for a specific claim, 0 for an intermediate link of a chain, and 1 or more for those in `GENERAL`."""
    if isinstance(claim, concluded.Concluded) and get_entry(claim.kind).is_link:
        return 0
    return GENERAL.index(type(claim)) + 1 if isinstance(claim, GENERAL) else -1


def is_caused_by_change(report: IncidentReport) -> bool:
    """Return whether a change is the cause, and says more than its effect; that a process was killed does not."""
    causes = report.select_graded("cause")
    return any(isinstance(claim, concluded.EffectStands) and claim.effect != "killed" for claim in causes)


def has_several_harms(report: IncidentReport) -> bool:
    """Return whether no single cause explains all of the impact.

    For example, two changes broke two different resources, or a change broke one service while a lost node took down
    another.
    """
    if report.open_failures or (report.diagnosis and report.diagnosis.explained_apart):
        return True
    causes = [claim for claim in report.select_graded("cause") if claim.role == "cause"]
    affected = {claim.user.lower() for claim in causes if isinstance(claim, concluded.EffectStands)}
    if affected:
        affected |= {claim.value.owner.lower() for claim in causes if isinstance(claim, concluded.ParameterChanged)}
    failed = {
        name.lower() for down in report.outages if down.outage.cause == "failed" for name in down.outage.resources
    }
    if any(isinstance(claim, concluded.EffectStands) and claim.part in OF_ONE_RESOURCE for claim in causes):
        affected |= {name.lower() for name in report.root.resources if report.root.operation == "monitor"}
    has_lost_node = any(down.outage.cause == "node lost" for down in report.outages)
    return len(affected) > 1 or (has_lost_node and not affected.isdisjoint(failed))


# ---------------------------------------------------------------------- the headline
# Decide whether the main cause of an incident explains its most severe finding, so that a title may say "because".


def explains_headline(report: IncidentReport, cause: AnyClaim) -> bool:
    """Return whether a cause explains the most severe finding, and does not just repeat it."""
    if concluded.is_divergence(cause) or _is_harm_by_itself(report) or _has_late_node(report):
        return True
    return _follows_change(report) or _explains_events(report, cause)


def _is_harm_by_itself(report: IncidentReport) -> bool:
    """Return whether the finding is a risk to data, or a state such as a lack of quorum that halts the cluster."""
    finding, graph = report.headline.finding, load_graph()
    if finding.code in graph.of_data:
        return True
    return finding.code in graph.halting and not (report.outages or _is_only_trigger(report) or finding.names_end)


def _is_only_trigger(report: IncidentReport) -> bool:
    """Return whether the diagnosis explains the impact, and not the failure that set it off."""
    return report.diagnosis is not None and report.diagnosis.is_trigger


def _has_late_node(report: IncidentReport) -> bool:
    """Return whether one node stayed out after a planned stop, until it was started manually."""
    idle = (claim for claim in report.impact if isinstance(claim, NoOutage))
    late = [away for claim in idle for away in claim.absences if away.is_planned and away.node in claim.started_by_hand]
    return len(late) == 1 and not report.incident.is_open


def _follows_change(report: IncidentReport) -> bool:
    """Return whether the finding follows from a change, a wrong setting, or a cause that the catalogue marks."""
    finding = report.headline.finding
    is_changed = is_caused_by_change(report)
    if is_changed and is_late_start(finding):
        return True
    if is_setting(finding):
        return False
    if is_changed and get_impact(finding.code).text and not finding.resources:
        return True
    is_fencing_effect = finding.code in load_graph().fencings and bool(finding.caused_by)
    if is_setting(report.root) and (is_fencing_effect or any(map(is_mismatch, report.findings))):
        return True
    kinds = (claim.kind for claim in report.select_graded("cause") if isinstance(claim, concluded.Concluded))
    return report.root.id == finding.id and any(get_entry(kind).in_headline for kind in kinds)


def _explains_events(report: IncidentReport, cause: AnyClaim) -> bool:
    """Return whether a cause explains the main failures, and is not one of them."""
    events = _list_events(report)
    first = events[0].finding
    if any(cause.finding == event.finding for event in events) or {*cause.evidence} & {*first.evidence[:1]}:
        return False
    if isinstance(cause, concluded.TookOverUnfenced) or _is_only_trigger(report):
        return False  # it explains the impact, and not the failure
    if isinstance(cause, concluded.EffectStands):
        return is_caused_by_change(report)
    return isinstance(cause, RuleStates | concluded.Conclusion) or first.code.startswith(load_graph().of_stack)


def _list_events(report: IncidentReport) -> list[Found]:
    """Return the first failure, and then the most severe finding."""
    first = report.first_failure
    if first is None:
        return [report.headline]
    if report.second_fault:
        is_fencing = report.headline.finding.code in load_graph().fencings  # a failed one says when it succeeded
        return [first, report.second_fault] if is_fencing else [first, report.second_fault, report.headline]
    if is_restated(first.finding, report.headline.finding):
        return [first if first.finding.code in load_graph().daemon_ends else report.headline]
    return [first, report.headline]


def has_stayed_out(node: NodeEndState, report: IncidentReport) -> bool:
    """Return whether a node has been out ever since an incident, and not since a later one."""
    left = node.state.since or (node.state.absence and node.state.absence.left)
    is_of_incident = bool(left and is_at_or_after(report.incident.ended, left - REACTION_S))
    if node.state.state == "broken pacemaker":
        is_of_incident = report.incident.is_open
    return is_of_incident and not (node.is_well or node.is_premature)


def is_fault_in_move(report: IncidentReport) -> bool:
    """Return whether a machine failed while its services were being stopped anyway: it did not take them down."""
    fault, rows = report.headline.finding, [claim.outage for claim in report.outages]
    if fault.code not in load_graph().of_machine or fault.at is None:
        return False
    return all(row.cause == "stopped" and is_between(fault.at, row.began, row.stopped) for row in rows)
