"""Write the headline of an incident for every view: its harm and cause, or else its first failure and harm."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from pcmklog.database.rows import group_rows
from pcmklog.incidents.claims import AnyClaim, concluded
from pcmklog.incidents.claims.observed import Found, NodeEndState, NoOutage, NoPlace, RuleStates
from pcmklog.incidents.diagnosis.catalogue import get_entry
from pcmklog.incidents.downtime import is_lasting
from pcmklog.incidents.end_states import has_left_service
from pcmklog.incidents.first_failure import is_restated
from pcmklog.incidents.impact import describe_effect, get_impact
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.main_cause import (
    is_caused_by_change,
    list_separate_changes,
    name_cause,
    name_main_cause,
)
from pcmklog.incidents.outage_sentences import describe_harm
from pcmklog.incidents.sentences import introduce_claim
from pcmklog.model import Finding
from pcmklog.rules.engine.causes import is_late_start, is_mismatch, is_setting, load_graph
from pcmklog.state.resources.service_outages import REACTION_S
from pcmklog.words import clock, join_in_order, listing, natural

UNMANAGED_ENDS = {"died-unmanaged": "ended", "stopped-unmanaged": "was stopped"}


class Headline(NamedTuple):
    """A headline, and the findings that it states in their own words: none if it is made from the cause.

    A post-mortem puts sentences `before` and `after` it, on what other views have in the rows below.
    """

    text: str
    events: Sequence[Found] = ()
    before: str = ""
    after: str = ""

    @property
    def paragraph(self) -> str:
        """All of it, for a reader of nothing else."""
        return _join(self.before, self.text, self.after)


def write_headline(report: IncidentReport) -> Headline:
    """Return the headline in the first form that fits."""
    with report.bind_day():
        because = name_main_cause(report)
        headline = _explain_changes(report) or _explain_harm(report, because) or _state_events(report, because)
        if failures := name_open_failures(report):
            return headline._replace(after=_join(headline.after, f"Also, {failures}; that may be a separate fault."))
        return headline


def _join(*sentences: str) -> str:
    return " ".join(filter(None, sentences))


def _explain_changes(report: IncidentReport) -> Headline | None:
    """Return what each change did to its resource, where no one cause explains an outage."""
    harm, changes = describe_harm(report.outages, report.state), list_separate_changes(report)
    if is_partial := bool(report.locked_out or report.open_failures):
        changes = [one for one in (*report.cause, *report.nearby) if isinstance(one, concluded.EffectStands)]
    sentences = dict.fromkeys(
        _describe_change(report, one) for one in changes if one.role == "cause" and name_cause(one)
    )
    if len(sentences) > 1 and not is_partial:
        opening = Headline(harm) if harm else _state_events(report, "")
        return opening._replace(text=_join(opening.text, "There were separate causes.", *sentences))
    if not (sentences and is_partial):
        return None
    fault = report.headline.finding
    blockage = f"{describe_effect([fault], is_opening=True)}." if get_impact(fault.code).blocks_recovery else ""
    return Headline(_join("" if report.locked_out else harm, blockage, *sentences), after=_describe_fencings(report))


def _explain_harm(report: IncidentReport, because: str) -> Headline | None:
    """Return `web is down because ...`, if both are known."""
    cause, is_awaited = report.main_cause, any(isinstance(claim, concluded.WaitsForAll) for claim in report.worse)
    if not because or (is_awaited and isinstance(cause, Found) and report.first_failure):  # its title says more
        return None
    fault, fencings = report.headline.finding, _describe_fencings(report)
    harm = describe_harm(report.main_outages, report.state)
    if concluded.is_divergence(cause):
        return Headline(_join(f"{cause.get_value('harm')} on {cause.node} because {because}.", fencings, harm))
    if (
        report.root.code in load_graph().of_stops
        and fault.code in load_graph().fencings
        and fault.caused_by
        and fencings
    ):
        return Headline(_join(f"{fault.node} was fenced because {because}.", harm))  # the services had to move anyway
    idle = (one for one in report.impact if isinstance(one, NoOutage))
    late = [away for one in idle for away in one.absences if away.is_planned and away.node in one.started_by_hand]
    if len(late) == 1 and not report.incident.is_open:
        return Headline(f"{late[0].node} stayed out of the cluster until it was started by hand, because {because}.")
    if text := _explain_outage(report, because) or _explain_fault(report, because):
        return Headline(text, (), _describe_occasion(report), fencings if harm or report.incident.is_open else "")
    return None


def _explain_outage(report: IncidentReport, because: str) -> str:
    """Return what was down, and why.  A risk to data and a lack of quorum are harms by themselves."""
    finding, is_trigger = report.headline.finding, report.diagnosis and report.diagnosis.is_trigger
    if finding.code in load_graph().of_data:  # its cause is not that of the downtime
        return f"{describe_effect([finding], is_opening=True)}, because {because}."
    if finding.code in load_graph().halting and not (report.outages or is_trigger or finding.names_end):
        return f"{describe_effect([finding, *report.headline.also_on])} because {because}."
    if is_fault_in_move(report) and (harm := describe_harm(report.outages, report.state)):
        return f"{harm} During the stop, {describe_effect([finding])} because {because}."
    if len(down := {one.outage.resource for one in report.outages}) == 1:
        because = name_main_cause(report, down.pop())
    return describe_harm(report.main_outages, report.state, because)


def _explain_fault(report: IncidentReport, because: str) -> str:
    """Return the headline of an incident without a known downtime; empty if its finding says enough."""
    finding = report.headline.finding
    out = [one.name for one in report.state if isinstance(one, NodeEndState) and has_stayed_out(one, report)]
    if len(out) == 1 and not report.outages and is_caused_by_change(report) and not finding.resources:
        return f"{out[0]} is out of the cluster because {because}."
    if is_late_start(finding) and is_caused_by_change(report):
        return f"{finding.node} ran without Pacemaker until {clock(finding.until)} because {because}."
    is_mismatched = any(map(is_mismatch, report.findings)) and is_setting(report.root)
    is_mismatched |= finding.code in load_graph().fencings and is_setting(report.root) and bool(finding.caused_by)
    if not is_setting(finding) and (is_mismatched or _belongs_in_headline(report)):
        return f"{describe_effect([finding], is_opening=True)}, because {because}."
    return ""


def _state_events(report: IncidentReport, because: str) -> Headline:
    """Return the first failure, the gravest and the harm, and then the cause if that says more."""
    events = _list_events(report)
    first, *later = (introduce_claim(claim).text for claim in events)
    harm, series = describe_harm(report.outages, report.state), _describe_series(report.series)
    text = _join(first, series, *later, harm) if report.first_failure else _join(harm, first, series)
    cause = f"The cause: {because}." if because and explains_events(report, events) else ""
    if harm or not because:
        return Headline(_join(text, cause), events)
    return Headline(_join(text, cause), events, _describe_lasting_harm(report), _describe_pause(report))


def explains_events(report: IncidentReport, events: Sequence[Found]) -> bool:
    """Return whether the main cause explains the events of a headline, and does not just repeat them."""
    cause, first = report.main_cause, events[0].finding
    if (
        cause is None
        or any(cause.finding == one.finding for one in events)
        or {*cause.evidence} & {*first.evidence[:1]}
    ):
        return False
    if isinstance(cause, concluded.TookOverUnfenced) or (report.diagnosis and report.diagnosis.is_trigger):
        return False  # it explains the harm, and not the failure
    if isinstance(cause, concluded.EffectStands):
        return is_caused_by_change(report)
    return isinstance(cause, RuleStates | concluded.Conclusion) or first.code.startswith(load_graph().of_stack)


def _describe_lasting_harm(report: IncidentReport) -> str:
    """Return what the logs leave down or out, where they show no downtime."""
    if lasting := [one.outage.resource for one in report.outages if is_lasting(one.outage)]:
        return f"{listing(lasting)} went down, and the logs show no recovery."
    out = [one.name for one in report.state if isinstance(one, NodeEndState) and one.has_failed]
    return f"{out[0]} is out of the cluster." if out == [report.headline.node] and report.incident.is_open else ""


def _describe_pause(report: IncidentReport) -> str:
    if report.incident.absences or {one.outage.cause for one in report.outages} != {"paused"}:
        return ""
    paused = listing(one.outage.resource for one in report.outages)
    return f"{paused} may have been unreachable in that time. No node left the cluster."


def _list_events(report: IncidentReport) -> list[Found]:
    """Return the findings that make a headline without "because": the first failure, and then the gravest."""
    first = report.first_failure
    if first and report.second_fault:
        is_told = report.headline.finding.code in load_graph().fencings  # a failed one says when it succeeded
        return [first, report.second_fault] if is_told else [first, report.second_fault, report.headline]
    if first and is_restated(first.finding, report.headline.finding):
        return [first if first.finding.code in load_graph().daemon_ends else report.headline]
    return [first, report.headline] if first else [report.headline]


def _describe_series(kills: Sequence[Finding]) -> str:
    if not kills:
        return ""
    groups = group_rows(kills, "node")
    by_node = (f"{join_in_order(kill.daemon for kill in own)} on {node}" for node, own in groups.items())
    return f"Killed from {clock(kills[0].at)} to {clock(kills[-1].at)}: {'; '.join(by_node)}."


def has_stayed_out(node: NodeEndState, report: IncidentReport) -> bool:
    """Return whether a node has been out ever since an incident, and not since a later one."""
    left = node.state.since or (node.state.absence and node.state.absence.left)
    is_own = bool(left and left <= (report.incident.ended or 0.0) + REACTION_S)
    is_own = report.incident.is_open if node.state.state == "broken pacemaker" else is_own
    return is_own and not (node.is_well or node.is_premature)


def _belongs_in_headline(report: IncidentReport) -> bool:
    """Return whether the cause is named even without an outage: a change, or one that the catalogue marks."""
    finding = report.headline.finding
    if is_caused_by_change(report) and get_impact(finding.code).text and not finding.resources:
        return True
    kinds = (claim.kind for claim in report.select_graded("cause") if isinstance(claim, concluded.Concluded))
    return report.root.id == report.headline.finding.id and any(get_entry(kind).in_headline for kind in kinds)


def is_fault_in_move(report: IncidentReport) -> bool:
    """Return whether a machine failed while its services were being stopped anyway: it did not take them down."""
    fault, rows = report.headline.finding, [claim.outage for claim in report.outages]
    if fault.code not in load_graph().of_machine or fault.at is None:
        return False
    return all(row.cause == "stopped" and row.began <= fault.at <= (row.stopped or 0.0) for row in rows)


def _describe_fencings(report: IncidentReport) -> str:
    nodes = sorted({one.node for one in report.incident.absences if one.fenced}, key=natural)
    return f"{listing(nodes)} {'were' if nodes[1:] else 'was'} fenced." if nodes else ""


def _describe_occasion(report: IncidentReport) -> str:
    """Return what took a service down that the cause then kept from coming back."""
    if (trigger := report.open_trigger) and get_impact(trigger.finding.code).text:
        return f"{describe_effect([trigger.finding], is_opening=True)}."
    if verb := UNMANAGED_ENDS.get(report.root.variant):
        return f"{listing(report.root.resources)} {verb} on {report.root.node}, and the cluster did not restart it."
    nodes = (one for one in report.state if isinstance(one, NodeEndState) and not one.has_failed)
    stopped = [one.name for one in nodes if has_left_service(one.state, report.incident)]
    is_barred = any(isinstance(one, NoPlace) for one in report.select_graded("cause"))
    verb = "were" if stopped[1:] else "was"
    return f"{listing(stopped)} {verb} taken out of service." if stopped and is_barred else ""


def _describe_change(report: IncidentReport, change: AnyClaim) -> str:
    """Return what one of several changes did, with the fencing if it is the one that led there."""
    if isinstance(change, concluded.ParameterChanged):
        value, because = change.value, name_cause(change)
        what = f"The {value.operation} of {value.owner}" if value.operation else value.owner
        is_of_node = value.operation == "stop"
    elif isinstance(change, concluded.EffectStands):
        what, because = change.user, name_cause(replace(change, user="it"))
        is_of_node = what.lower() == "corosync"
    else:
        return ""
    if what == report.locked_out:
        return f"The cluster could not log in to {what}, and treated it as failed, because {because}."
    fault = report.headline.finding
    is_fenced = is_of_node and fault.code in load_graph().fencings and bool(fault.caused_by)
    return f"{what} failed because {because}{f'; then {describe_effect([fault])}' if is_fenced else ''}."


def name_open_failures(report: IncidentReport) -> str:
    """Return the failures that the cause does not explain, as a clause."""
    return listing(
        f"{one.resources[0]} failed on {one.node} at {clock(one.at)}" if one.resources else describe_effect([one])
        for one in (*report.open_failures, *report.relapses)
    )
