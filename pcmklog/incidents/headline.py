"""Word the headline of an incident: its harm and, where it is known, its cause."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from pcmklog.database.rows import group_rows
from pcmklog.incidents.claims import AnyClaim, concluded
from pcmklog.incidents.claims.observed import Found, NodeEndState, NoPlace, ProgramLogged, RuleStates
from pcmklog.incidents.conclusions import name_concluded
from pcmklog.incidents.diagnosis.catalogue import fill_entry, get_entry
from pcmklog.incidents.downtime import REACTION_S
from pcmklog.incidents.failures.reasons import classify_reason, extract_arguments
from pcmklog.incidents.first_failure import is_restated
from pcmklog.incidents.grades import is_meaning_of_line
from pcmklog.incidents.impact import describe_effect, get_impact
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.lessons import find_reason_lesson
from pcmklog.incidents.open_failures import OF_ONE_RESOURCE
from pcmklog.incidents.outage_sentences import describe_harm
from pcmklog.incidents.sentences import introduce_claim
from pcmklog.model import Finding
from pcmklog.parsers.cib.values import STARTED
from pcmklog.rules.advice.render import PLACEHOLDER
from pcmklog.rules.engine.causes import is_late_start, is_mismatch, is_setting, load_graph
from pcmklog.state.placement.reasons import Reason
from pcmklog.words import NOBODY, clock, listing, natural

LISTS = ("nodes", "missing")  # the fields that a headline enumerates
CHANGES = (concluded.EffectStands, concluded.ParameterChanged)
GENERAL = (concluded.NodeUnavailable, RuleStates, NoPlace, Found)
"""The claims that say less than any other on the same cause, the least telling last."""


def choose_main_cause(report: IncidentReport) -> AnyClaim | None:
    """Return the one claim that a headline can give as the cause of an incident, if there is one."""
    causes = [claim for claim in report.select_graded("cause") if claim.role == "cause"]
    if sum(isinstance(claim, NoPlace) for claim in causes) > 1:  # none of them is the cause alone
        causes = [claim for claim in causes if not isinstance(claim, NoPlace)]
    if has_several_harms(report):
        return None
    if any(isinstance(claim, concluded.ParameterChanged) for claim in causes):  # it led to what the agent said
        causes = [claim for claim in causes if not is_meaning_of_line(claim)]
    causes.sort(key=_rank_generality)
    mismatches = [one for one in report.findings if is_mismatch(one) and report.root.id in one.caused_by]
    if mismatches and causes and isinstance(causes[0], Found):  # it says what matters of a difference in a file
        return replace(causes[0], finding=mismatches[0])
    return next(filter(name_cause, causes), None)


def name_main_cause(report: IncidentReport, subject: str = "") -> str:
    """Return the cause of an incident as a clause to follow "because"; empty if there is none.

    The `subject` of its sentence is not named again.
    """
    if (cause := report.main_cause) is None:
        return "" if has_several_harms(report) else _name_common_barrier(list_node_barriers(report))
    if isinstance(cause, concluded.EffectStands) and cause.user == subject:
        cause = replace(cause, user="it")
    return name_cause(cause)


def list_node_barriers(report: IncidentReport) -> list[Reason]:
    """Return what kept a service from several nodes, if there is one reason for each."""
    reasons = [one.reason for one in report.select_graded("cause") if isinstance(one, NoPlace) and not one.reason.after]
    return reasons if len({one.node for one in reasons if one.node}) >= max(2, len(reasons)) else []


def _name_common_barrier(reasons: Sequence[Reason]) -> str:
    kinds, nodes = {one.kind for one in reasons}, listing(sorted((one.node or "" for one in reasons), key=natural))
    if kinds == {"health"}:
        return f"node-health-strategy treats {nodes} as unhealthy"
    if kinds == {"standby"} and not any(one.subject for one in reasons):
        return f"{nodes} are in standby"
    if kinds == {"ban"} and all(one.role == STARTED for one in reasons):
        return f"location constraints forbid a start on {nodes}"
    return ""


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
    if cause is None or cause.finding in events or not events[0].code.startswith(load_graph().of_stack):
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
    if report.open_failures or (report.diagnosis and report.diagnosis.explained_apart):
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
        return name_concluded(claim)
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
    if isinstance(claim, concluded.EffectStands) and "because" in get_entry(special := f"{entry}-{claim.user.lower()}"):
        entry = special
    needed = PLACEHOLDER.findall(get_entry(entry).get("because", ""))
    return fill_entry(entry, "because", fields) if fields.keys() >= {*needed} and NOBODY not in fields.values() else ""


def _name_reason(claim: ProgramLogged) -> str:
    """Return the class of an error in words, with the path that it is about."""
    reason = found.name if (found := classify_reason(claim.quote)) else None
    path = extract_arguments(claim.quote).get("path")
    of_path = find_reason_lesson(reason, "of_path").replace("<path>", path) if path else ""
    clause = of_path or find_reason_lesson(reason, "cause")
    return clause and clause + f" on {claim.node}" * (claim.node not in (None, NOBODY))
