"""Word the headline of an incident: its harm and, where it is known, its cause."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from pcmklog.database.rows import group_rows
from pcmklog.incidents.claims import AnyClaim, concluded
from pcmklog.incidents.claims.observed import Found, NodeEndState, NoOutage, NoPlace, RuleStates
from pcmklog.incidents.diagnosis.catalogue import get_entry
from pcmklog.incidents.downtime import MOMENT_S, REACTION_S, is_lasting
from pcmklog.incidents.end_states import has_left_service
from pcmklog.incidents.first_failure import is_restated
from pcmklog.incidents.impact import describe_effect, get_impact
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.main_cause import (
    CHANGES,
    is_caused_by_change,
    list_node_barriers,
    list_separate_changes,
    name_cause,
    name_main_cause,
)
from pcmklog.incidents.outage_sentences import describe_harm
from pcmklog.incidents.sentences import capitalize_clause, introduce_claim
from pcmklog.model import Finding
from pcmklog.rules.engine.causes import is_late_start, is_mismatch, is_service_end, is_setting, load_graph
from pcmklog.words import clock, full_stop, listing, natural

UNMANAGED_ENDS = {"died-unmanaged": "ended", "stopped-unmanaged": "was stopped"}


def describe_harm_and_cause(report: IncidentReport) -> str:
    """Return `web is down because ...`; empty unless both are known.  A lack of quorum is a harm by itself."""
    if report.headline.finding.code in load_graph().of_data:  # its cause is not that of the downtime
        because = name_main_cause(report)
        return because and f"{describe_effect([report.headline.finding], is_opening=True)}, because {because}."
    down = {one.outage.resource for one in report.outages}
    if not (because := name_main_cause(report, down.pop() if len(down) == 1 else "")):
        return ""
    finding, is_trigger = report.headline.finding, report.diagnosis and report.diagnosis.is_trigger
    if finding.code in load_graph().halting and not (report.outages or is_trigger or finding.names_end):
        return f"{describe_effect([finding, *report.headline.also_on])} because {because}."
    if _is_fault_in_move(report) and (harm := describe_harm(report.outages, report.state)):
        return f"{harm} During the stop, {describe_effect([finding])} because {because}."
    return describe_harm(report.main_outages, report.state, because) or _describe_fault_and_cause(report, because)


def list_headline_events(report: IncidentReport) -> list[Found]:
    """Return the findings that make a headline without "because": the first failure, and then the gravest."""
    first = report.first_failure
    if first and report.second_fault:
        is_told = report.headline.finding.code in load_graph().fencings  # a failed one says when it succeeded
        return [first, report.second_fault, *[report.headline] * (not is_told)]
    if first and is_restated(first.finding, report.headline.finding):
        return [first if first.finding.code in load_graph().daemon_ends else report.headline]
    return [first, report.headline] if first else [report.headline]


def describe_events_and_harm(report: IncidentReport) -> str:
    """Return a headline that opens with the first failure if one led to the gravest finding, and else with the harm."""
    events = [introduce_claim(claim).text for claim in list_headline_events(report)]
    harm, series = describe_harm(report.outages, report.state), _describe_series(report.series)
    sentences = (events[0], series, *events[1:], harm) if report.first_failure else (harm, *events, series)
    return " ".join(filter(None, (*sentences, _name_outer_cause(report))))


def _name_outer_cause(report: IncidentReport) -> str:
    """Return the cause of a failure of the stack as a sentence, unless the events of the headline are that cause."""
    events, cause = [claim.finding for claim in list_headline_events(report)], report.main_cause
    if (
        cause is None
        or not name_main_cause(report)
        or cause.finding in events
        or not events[0].code.startswith(load_graph().of_stack)
    ):
        return ""
    if isinstance(cause, concluded.TookOverUnfenced) or (report.diagnosis and report.diagnosis.is_trigger):
        return ""  # it explains the harm, and not the failure
    is_repeat = isinstance(cause, concluded.EffectStands) or {*cause.evidence} & {*events[0].evidence[:1]}
    return "" if is_repeat else f"The cause: {name_cause(cause)}."


def _describe_series(kills: Sequence[Finding]) -> str:
    if not kills:
        return ""
    by_node = (f"{listing(kill.daemon for kill in own)} on {node}" for node, own in group_rows(kills, "node").items())
    return f"Killed from {clock(kills[0].at)} to {clock(kills[-1].at)}: {'; '.join(by_node)}."


def _describe_fault_and_cause(report: IncidentReport, because: str) -> str:
    """Return the headline of an incident without a known downtime; empty if its finding says enough."""
    finding = report.headline.finding
    out = [one.name for one in report.state if isinstance(one, NodeEndState) and _has_stayed_out(one, report)]
    if len(out) == 1 and not report.outages and is_caused_by_change(report) and not finding.resources:
        return f"{out[0]} is out of the cluster because {because}."
    if is_late_start(finding) and is_caused_by_change(report):
        return f"{finding.node} ran without Pacemaker until {clock(finding.until)} because {because}."
    is_mismatched = any(map(is_mismatch, report.findings)) and is_setting(report.root)
    is_mismatched |= finding.code in load_graph().fencings and is_setting(report.root) and bool(finding.caused_by)
    if not is_setting(finding) and (is_mismatched or _belongs_in_headline(report)):
        return f"{describe_effect([finding], is_opening=True)}, because {because}."
    return ""


def _has_stayed_out(node: NodeEndState, report: IncidentReport) -> bool:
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
    return report.root.id == report.headline.finding.id and any(get_entry(kind).get("in_headline") for kind in kinds)


def _is_fault_in_move(report: IncidentReport) -> bool:
    """Return whether a machine failed while its services were being stopped anyway: it did not take them down."""
    fault, rows = report.headline.finding, [claim.outage for claim in report.outages]
    if fault.code not in load_graph().of_machine or fault.at is None:
        return False
    return all(row.cause == "stopped" and row.began <= fault.at <= (row.stopped or 0.0) for row in rows)


def describe_for_customer(report: IncidentReport, title: str) -> str:
    """Return a headline with what a reader of nothing else would miss: an unexplained trigger, or the causes."""
    if report.locked_out or report.open_failures:
        return f"{_describe_each_fault(report)} {_describe_fencings(report)}".strip()
    if whole := _describe_fencing_first(report) or _describe_absence(report):
        return f"{whole} {_describe_open_failures(report)}".strip()
    if describe_harm_and_cause(report):
        is_told = not describe_harm(report.main_outages, report.state) and not report.incident.is_open
        fencings = "" if is_told else _describe_fencings(report)
        return " ".join(filter(None, (_describe_occasion(report), title, fencings, _describe_open_failures(report))))
    clauses = [
        *dict.fromkeys(_describe_change(report, one) for one in list_separate_changes(report) if name_cause(one))
    ]
    harm = describe_harm(report.outages, report.state)
    if len(clauses) > 1:
        return f"{harm or title} There were separate causes. {' '.join(clauses)}"
    if harm and (barriers := list_node_barriers(report)) and not name_main_cause(report):
        closed = f"no node was left to run on: {'; '.join(one.text for one in barriers)}"
        return f"{_describe_occasion(report)} {describe_harm(report.outages, report.state, closed)}".lstrip()
    is_deeper = any(
        isinstance(one, RuleStates | concluded.Conclusion) and not isinstance(one, CHANGES)
        for one in report.select_graded("cause")
    )
    is_deeper |= any(isinstance(one, NodeEndState) and one.has_failed for one in report.state) and not harm
    because = (is_deeper or is_caused_by_change(report)) and name_main_cause(report)
    return _add_cause(report, title, because) if because else _describe_late_notice(report, harm) or title


def _describe_fencing_first(report: IncidentReport) -> str:
    """Return a fault in the shutdown of a node: it explains the fencing, while the services had to move anyway."""
    fencing, because = report.headline.finding, name_main_cause(report)
    is_of_stop = report.root.code in load_graph().of_stops and fencing.code in load_graph().fencings
    if not (is_of_stop and because and fencing.caused_by and _describe_fencings(report)):
        return ""
    return f"{fencing.node} was fenced because {because}. {describe_harm(report.main_outages, report.state)}".strip()


def _describe_absence(report: IncidentReport) -> str:
    """Return that a node stayed out after a planned stop, until somebody started it."""
    idle = (one for one in report.impact if isinstance(one, NoOutage))
    own = [away for one in idle for away in one.absences if away.is_planned and away.node in one.started_by_hand]
    if len(own) != 1 or report.incident.is_open or not (because := name_main_cause(report)):
        return ""
    return f"{own[0].node} stayed out of the cluster until it was started by hand, because {because}."


def _describe_late_notice(report: IncidentReport, harm: str) -> str:
    """Return an outage with the later time at which a monitor found it."""
    found = report.headline.finding
    is_late = all((found.at or 0.0) - one.outage.latest > MOMENT_S for one in report.outages)
    if not (harm and is_late and found.quote and is_service_end(found)):
        return ""
    return full_stop(f"{harm} The cluster noticed the failure on {found.node} at {clock(found.at)}: {found.quote}")


def _add_cause(report: IncidentReport, title: str, because: str) -> str:
    """Return a headline with its cause; one that is only a finding stands behind what matters more."""
    if not describe_harm(report.outages, report.state):
        if lasting := [one.outage.resource for one in report.outages if is_lasting(one.outage)]:
            return f"{listing(lasting)} went down, and the logs show no recovery. {title} The cause: {because}."
        if report.root.code in load_graph().pauses and report.root is not report.headline.finding:
            paused = listing(one.outage.resource for one in report.outages if one.outage.cause == "paused")
            is_brief = (
                paused and not report.incident.absences and all(one.outage.cause == "paused" for one in report.outages)
            )
            effect = (
                f"{paused} may have been unreachable in that time. No node left the cluster." if is_brief else title
            )
            return f"{capitalize_clause(because)}. {effect}"
        out = [one.name for one in report.state if isinstance(one, NodeEndState) and one.has_failed]
        if out == [report.headline.node] and report.incident.is_open:
            return f"{out[0]} is out of the cluster because {because}."
    return f"{title} The cause: {because}."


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
    return (
        f"{listing(stopped)} {'were' if stopped[1:] else 'was'} taken out of service." if stopped and is_barred else ""
    )


def _describe_each_fault(report: IncidentReport) -> str:
    """Return what each change did to its resource, and which failures are left without a cause."""
    changes = (
        one
        for one in (*report.cause, *report.nearby)
        if isinstance(one, concluded.EffectStands) and one.role == "cause"
    )
    sentences = [_describe_change(report, one) for one in changes]
    harm = "" if report.locked_out else describe_harm(report.outages, report.state)
    if get_impact(report.headline.finding.code).blocks_recovery:
        sentences.insert(0, f"{describe_effect([report.headline.finding], is_opening=True)}.")
    return " ".join((harm, *sentences, _describe_open_failures(report))).strip()


def _describe_open_failures(report: IncidentReport) -> str:
    failures = name_open_failures(report)
    return failures and f"Also, {failures}; that may be a separate fault."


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
