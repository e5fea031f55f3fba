"""Decide whether the main cause of an incident explains its most severe finding, so that a title may say "because"."""

from pcmklog.common.times import is_at_or_after, is_between
from pcmklog.incidents.catalogue import get_entry
from pcmklog.incidents.causes.grading.first_failure import is_restated
from pcmklog.incidents.claims import AnyClaim, concluded
from pcmklog.incidents.claims.observed import Found, NodeEndState, NoOutage, RuleStates
from pcmklog.incidents.findings.effects import get_impact
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.main_cause import is_caused_by_change
from pcmklog.rules.engine.causes import is_late_start, is_mismatch, is_setting, load_graph
from pcmklog.state.resources.service_outages import REACTION_S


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
    is_own = bool(left and is_at_or_after(report.incident.ended, left - REACTION_S))
    is_own = report.incident.is_open if node.state.state == "broken pacemaker" else is_own
    return is_own and not (node.is_well or node.is_premature)


def is_fault_in_move(report: IncidentReport) -> bool:
    """Return whether a machine failed while its services were being stopped anyway: it did not take them down."""
    fault, rows = report.headline.finding, [claim.outage for claim in report.outages]
    if fault.code not in load_graph().of_machine or fault.at is None:
        return False
    return all(row.cause == "stopped" and is_between(fault.at, row.began, row.stopped) for row in rows)
