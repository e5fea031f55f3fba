"""Word the headline of an incident: its harm and, where it is known, its cause."""

from __future__ import annotations

from dataclasses import replace

from pcmklog.incidents.claims import AnyClaim, concluded
from pcmklog.incidents.claims.observed import Found, NodeEndState, NoPlace, ProgramLogged, RuleStates
from pcmklog.incidents.diagnosis.catalogue import fill_entry, get_entry
from pcmklog.incidents.downtime import REACTION_S, is_lasting
from pcmklog.incidents.end_states import has_left_service
from pcmklog.incidents.failures.reasons import classify_reason, extract_arguments
from pcmklog.incidents.grades import is_meaning_of_line
from pcmklog.incidents.impact import describe_effect, get_impact
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.lessons import find_reason_lesson
from pcmklog.incidents.open_failures import OF_ONE_RESOURCE
from pcmklog.incidents.outage_sentences import describe_harm
from pcmklog.incidents.sentences import capitalize_clause
from pcmklog.rules.advice.render import PLACEHOLDER
from pcmklog.rules.engine.causes import is_mismatch, is_setting, load_graph
from pcmklog.words import NOBODY, listing, natural

LISTS = ("nodes", "missing", "targets")  # the fields that a headline enumerates
CHANGES = (concluded.EffectStands, concluded.ParameterChanged)
GENERAL = (concluded.NodeUnavailable, RuleStates, NoPlace, Found)
"""The claims that say less than any other on the same cause, the least telling last."""


def name_main_cause(report: IncidentReport, subject: str = "") -> str:
    """Return the one cause of an incident as a clause to follow "because"; empty if there is none.

    The `subject` of its sentence is not named again.
    """
    causes = [claim for claim in report.select_graded("cause") if claim.role == "cause"]
    if sum(isinstance(claim, NoPlace) for claim in causes) > 1:  # none of them is the cause alone
        causes = [claim for claim in causes if not isinstance(claim, NoPlace)]
    if has_several_harms(report):
        return ""
    if any(isinstance(claim, concluded.ParameterChanged) for claim in causes):  # it led to what the agent said
        causes = [claim for claim in causes if not is_meaning_of_line(claim)]
    causes.sort(key=_rank_generality)
    causes = [
        replace(one, user="it") if isinstance(one, concluded.EffectStands) and one.user == subject else one
        for one in causes
    ]
    mismatches = [one for one in report.findings if is_mismatch(one) and report.root.id in one.caused_by]
    if mismatches and causes and isinstance(causes[0], Found):  # it says what matters of a difference in a file
        return describe_effect(mismatches[:1])
    return next(filter(None, map(name_cause, causes)), "")


def _rank_generality(claim: AnyClaim) -> int:
    if isinstance(claim, concluded.Concluded) and get_entry(claim.kind).get("is_link"):
        return 0
    return GENERAL.index(type(claim)) + 1 if isinstance(claim, GENERAL) else -1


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
    return describe_harm(report.outages, report.state, because) or _describe_fault_and_cause(report, because)


def _describe_fault_and_cause(report: IncidentReport, because: str) -> str:
    """Return the headline of an incident without a known downtime; empty if its finding says enough."""
    finding = report.headline.finding
    out = [one.name for one in report.state if isinstance(one, NodeEndState) and _has_stayed_out(one, report)]
    if len(out) == 1 and not report.outages and is_caused_by_change(report) and not finding.resources:
        return f"{out[0]} is out of the cluster because {because}."
    is_mismatched = any(map(is_mismatch, report.findings)) and is_setting(report.root)
    if not is_setting(finding) and (is_mismatched or _belongs_in_headline(report)):
        return f"{describe_effect([finding], is_opening=True)}, because {because}."
    return ""


def _has_stayed_out(node: NodeEndState, report: IncidentReport) -> bool:
    """Return whether a node has been out ever since an incident, and not since a later one."""
    left = node.state.since or (node.state.absence and node.state.absence.left)
    is_own = node.state.state == "broken pacemaker" or bool(
        left and left <= (report.incident.ended or 0.0) + REACTION_S
    )
    return is_own and not (node.is_well or node.is_premature)


def describe_for_customer(report: IncidentReport, title: str) -> str:
    """Return a headline with what a reader of nothing else would miss: an unexplained trigger, or the causes."""
    if report.locked_out or report.open_failures:
        return _describe_each_fault(report)
    if describe_harm_and_cause(report):
        return f"{_describe_occasion(report)} {title}".lstrip()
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
    because = (is_deeper or is_caused_by_change(report)) and name_main_cause(report)
    if because and not harm and (lasting := [one.outage.resource for one in report.outages if is_lasting(one.outage)]):
        title = f"{listing(lasting)} went down, and the logs show no recovery. {title}"
    elif (
        because and not harm and report.root.code in load_graph().pauses and report.root is not report.headline.finding
    ):
        return f"{capitalize_clause(because)}. {title}"
    return f"{title} The cause: {because}." if because else title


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
    if failures := name_open_failures(report):
        sentences.append(f"Separately, {failures}; the reason for that is not known.")
    return " ".join(sentences)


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
        f"{one.resources[0]} failed" if one.resources else describe_effect([one]) for one in report.open_failures
    )


def list_separate_changes(report: IncidentReport) -> list[AnyClaim]:
    """Return the changes among the causes, if no one cause explains all."""
    causes = report.select_graded("cause") if has_several_harms(report) else ()
    return [one for one in causes if isinstance(one, CHANGES) and one.role == "cause"]


def is_caused_by_change(report: IncidentReport) -> bool:
    """Return whether a change is the cause, and says more than its effect; that a process was killed does not."""
    causes = report.select_graded("cause")
    return any(isinstance(claim, concluded.EffectStands) and claim.effect != "killed" for claim in causes)


def _belongs_in_headline(report: IncidentReport) -> bool:
    """Return whether the cause is named even without an outage: a change, or one that the catalogue marks."""
    finding = report.headline.finding
    if is_caused_by_change(report) and get_impact(finding.code).text and not finding.resources:
        return True
    kinds = (claim.kind for claim in report.select_graded("cause") if isinstance(claim, concluded.Concluded))
    return report.root.id == report.headline.finding.id and any(get_entry(kind).get("in_headline") for kind in kinds)


def has_several_harms(report: IncidentReport) -> bool:
    """Return whether no one cause explains all: changes hit several things, or one service beside a lost node."""
    if report.open_failures:
        return True
    causes = [claim for claim in report.select_graded("cause") if claim.role == "cause"]
    users = {claim.user.lower() for claim in causes if isinstance(claim, concluded.EffectStands)}
    if users:
        users |= {claim.value.owner.lower() for claim in causes if isinstance(claim, concluded.ParameterChanged)}
    failed = {name.lower() for one in report.outages if one.outage.cause == "failed" for name in one.outage.resources}
    if any(isinstance(claim, concluded.EffectStands) and claim.part in OF_ONE_RESOURCE for claim in causes):
        users |= {name.lower() for name in report.root.resources if report.root.operation == "monitor"}
    return len(users) > 1 or bool(users & failed and any(one.outage.cause == "node lost" for one in report.outages))


def _is_fault_in_move(report: IncidentReport) -> bool:
    """Return whether a machine failed while its services were being stopped anyway: it did not take them down."""
    fault, rows = report.headline.finding, [claim.outage for claim in report.outages]
    if fault.code not in load_graph().of_machine or fault.at is None:
        return False
    return all(row.cause == "stopped" and row.began <= fault.at <= (row.stopped or 0.0) for row in rows)


def name_cause(claim: AnyClaim) -> str:
    """Return a cause as a short clause to follow "because"; empty if there is none for its kind."""
    match claim:
        case ProgramLogged():
            return _name_reason(claim)
        case RuleStates():
            return claim.because
        case concluded.KnownProblem() if claim.match.problem.packages:
            return claim.match.problem.title
        case NoPlace():
            return claim.reason.text
        case Found():
            return get_impact(claim.finding.code).text and describe_effect([claim.finding])
        case _:
            return _name_conclusion(claim)


def _name_conclusion(claim: AnyClaim) -> str:
    if isinstance(claim, concluded.Concluded):
        return fill_entry(claim.kind, "because", dict(claim.values))
    if isinstance(claim, concluded.FileDiffers) and claim.node:
        return f"{claim.path} on {claim.node} {'lacks a' if claim.is_missing else 'has a wrong'} line"
    if isinstance(claim, concluded.NodeUnavailable):
        return f"the cluster was not running on {claim.node}"
    if isinstance(claim, concluded.ParameterChanged):
        name = f"{claim.value.operation} {claim.value.name}".strip()
        return fill_entry(claim.value.kind, "because", {"target": claim.value.owner, "detail": name})
    fields = {name: listing(value) if name in LISTS else str(value) for name, value in vars(claim).items() if value}
    if isinstance(claim, concluded.EffectStands) and claim.nodes[1:]:
        fields["node"] = fields["nodes"]
    entry = claim.effect if isinstance(claim, concluded.EffectStands) else type(claim).__name__
    needed = PLACEHOLDER.findall(get_entry(entry).get("because", ""))
    return fill_entry(entry, "because", fields) if fields.keys() >= {*needed} and NOBODY not in fields.values() else ""


def _name_reason(claim: ProgramLogged) -> str:
    """Return the class of an error in words, with the path that it is about."""
    reason = found.name if (found := classify_reason(claim.quote)) else None
    path = extract_arguments(claim.quote).get("path")
    of_path = find_reason_lesson(reason, "of_path").replace("<path>", path) if path else ""
    clause = of_path or find_reason_lesson(reason, "cause")
    return clause and clause + f" on {claim.node}" * (claim.node not in (None, NOBODY))
