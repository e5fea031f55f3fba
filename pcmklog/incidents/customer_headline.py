"""Word the headline of a post-mortem, which may be all that a customer reads."""

from __future__ import annotations

from dataclasses import replace

from pcmklog.incidents.claims import AnyClaim, concluded
from pcmklog.incidents.claims.observed import NodeEndState, NoPlace, RuleStates
from pcmklog.incidents.downtime import is_lasting
from pcmklog.incidents.end_states import has_left_service
from pcmklog.incidents.headline import (
    CHANGES,
    describe_harm_and_cause,
    is_caused_by_change,
    list_separate_changes,
    name_cause,
    name_main_cause,
)
from pcmklog.incidents.impact import describe_effect, get_impact
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.outage_sentences import describe_harm
from pcmklog.incidents.sentences import capitalize_clause
from pcmklog.rules.engine.causes import load_graph
from pcmklog.words import clock, listing, natural


def describe_for_customer(report: IncidentReport, title: str) -> str:
    """Return a headline with what a reader of nothing else would miss: an unexplained trigger, or the causes."""
    if report.locked_out or report.open_failures:
        return _describe_each_fault(report)
    if describe_harm_and_cause(report):
        return f"{_describe_occasion(report)} {title} {_describe_open_failures(report)}".strip()
    clauses = [
        *dict.fromkeys(_describe_change(report, one) for one in list_separate_changes(report) if name_cause(one))
    ]
    harm = describe_harm(report.outages, report.state)
    if len(clauses) > 1:
        return f"{harm or title} There were separate causes. {' '.join(clauses)}"
    if harm and (barriers := _name_barriers(report)):
        return f"{_describe_occasion(report)} {harm} No node was left to run on: {barriers}.".lstrip()
    is_deeper = any(
        isinstance(one, RuleStates | concluded.Conclusion) and not isinstance(one, CHANGES)
        for one in report.select_graded("cause")
    )
    is_deeper |= any(isinstance(one, NodeEndState) and one.has_failed for one in report.state) and not harm
    because = (is_deeper or is_caused_by_change(report)) and name_main_cause(report)
    return _add_cause(report, title, because) if because else title


def _add_cause(report: IncidentReport, title: str, because: str) -> str:
    """Return a headline with its cause; one that is only a finding stands behind what matters more."""
    if not describe_harm(report.outages, report.state):
        if lasting := [one.outage.resource for one in report.outages if is_lasting(one.outage)]:
            return f"{listing(lasting)} went down, and the logs show no recovery. {title} The cause: {because}."
        if report.root.code in load_graph().pauses and report.root is not report.headline.finding:
            return f"{capitalize_clause(because)}. {title}"
        out = [one.name for one in report.state if isinstance(one, NodeEndState) and one.has_failed]
        if out == [report.headline.node] and report.incident.is_open:
            return f"{out[0]} is out of the cluster because {because}. {title}"
    return f"{title} The cause: {because}."


def _name_barriers(report: IncidentReport) -> str:
    """Return what kept a service from each of several nodes, if nothing else is the cause."""
    reasons = [one.reason for one in report.select_graded("cause") if isinstance(one, NoPlace) and not one.reason.after]
    nodes = sorted({one.node for one in reasons if one.node}, key=natural)
    if len(nodes) < max(2, len(reasons)) or name_main_cause(report):
        return ""
    if all(one.kind == "health" for one in reasons):
        attributes = listing(sorted({name for one in reasons for name in one.attributes}))
        return f"node-health-strategy bars {listing(nodes)} because of the value of {attributes}"
    return "; ".join(one.text for one in reasons)


def _describe_occasion(report: IncidentReport) -> str:
    """Return what took a service down that the cause then kept from coming back."""
    if (trigger := report.open_trigger) and get_impact(trigger.finding.code).text:
        return f"{describe_effect([trigger.finding], is_opening=True)}."
    nodes = (one for one in report.state if isinstance(one, NodeEndState) and not one.has_failed)
    stopped = [one.name for one in nodes if has_left_service(one.state, report.incident)]
    is_barred = any(isinstance(one, NoPlace) for one in report.select_graded("cause"))
    return f"Pacemaker was stopped on {listing(stopped)}." if stopped and is_barred else ""


def _describe_each_fault(report: IncidentReport) -> str:
    """Return what each change did to its resource, and which failures are left without a cause."""
    changes = (
        one
        for one in (*report.cause, *report.nearby)
        if isinstance(one, concluded.EffectStands) and one.role == "cause"
    )
    sentences = [_describe_change(report, one) for one in changes]
    harm = "" if report.locked_out else describe_harm(report.outages, report.state)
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
