"""Choose the main cause of an incident, and name it in a clause."""

from collections.abc import Sequence
from dataclasses import replace
from math import inf

from pcmklog.incidents.causes.catalogue import expand_entry, fill_entry, get_entry
from pcmklog.incidents.causes.grades import is_meaning_of_line
from pcmklog.incidents.causes.lessons import find_reason_lesson
from pcmklog.incidents.causes.open_failures import OF_ONE_RESOURCE
from pcmklog.incidents.claims import AnyClaim, concluded
from pcmklog.incidents.claims.observed import Found, NoPlace, ProgramLogged, RuleStates
from pcmklog.incidents.failures.reasons import classify_reason, extract_arguments
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.wording.conclusions import name_concluded
from pcmklog.incidents.wording.impact import describe_effect, get_impact, locate_findings
from pcmklog.parsers.cib.values import STARTED
from pcmklog.rules.engine.causes import is_mismatch
from pcmklog.state.host.boots.unit_names import describe_unit
from pcmklog.state.placement.reasons import Reason
from pcmklog.words import NOBODY, PLACEHOLDER, fill_placeholders, listing, natural

LISTS = ("nodes", "missing")  # the fields that a headline enumerates
CHANGES = (concluded.EffectStands, concluded.ParameterChanged)
GENERAL = (concluded.NodeUnavailable, RuleStates, NoPlace, Found)
"""The claims that say less than any other on the same cause, the least telling last."""


def choose_main_cause(report: IncidentReport) -> AnyClaim | None:
    """Return the most telling claim on the cause of an incident; one that can be named in a clause comes first."""
    causes = [claim for claim in report.select_graded("cause") if claim.role == "cause" and claim.basis != "same time"]
    if any(isinstance(claim, concluded.ParameterChanged) for claim in causes):  # it led to what the agent said
        causes = [claim for claim in causes if not is_meaning_of_line(claim)]
    causes.sort(key=lambda claim: (_is_one_barrier(report, claim), _rank_generality(claim)))
    mismatches = [one for one in report.findings if is_mismatch(one) and report.root.id in one.caused_by]
    if mismatches and causes and isinstance(causes[0], Found):  # it says what matters of a difference in a file
        return replace(causes[0], finding=mismatches[0])
    return next(filter(name_cause, causes), causes[0] if causes else None)


def _is_one_barrier(report: IncidentReport, claim: AnyClaim) -> bool:
    """Return whether a claim is one of several that keep a service from running, so that it is no cause alone."""
    others = (one for one in report.cause if one.role == "cause" and one != claim)
    return isinstance(claim, NoPlace) and any(isinstance(one, NoPlace) for one in others)


def name_main_cause(report: IncidentReport) -> str:
    """Return the main cause as a clause to follow "because"; empty unless it explains all the harm."""
    if (cause := report.main_cause) is None or has_several_harms(report):
        return ""
    if _is_one_barrier(report, cause):
        return _add_shutdowns(report, _name_barriers(_list_node_barriers(report)))
    if concluded.is_misstep(cause) and any(fault.operation == "start" for fault in report.findings):
        changes = (claim for claim in report.select_graded("cause") if isinstance(claim, CHANGES))
        return ", and ".join(filter(None, map(name_cause, (cause, *changes))))
    if (barred := _find_leftover_count(report, cause)) and name_cause(cause):
        return f"a fail count of {barred} was left from when {name_cause(cause)}"
    triggers = (claim.reason for claim in report.trigger if isinstance(claim, NoPlace))
    later = [reason.node for reason in triggers if reason.kind == "standby" and reason.node]
    if later and isinstance(cause, NoPlace) and cause.reason.kind == "standby":  # the first alone took nothing down
        return f"{name_cause(cause)} and {listing(later)} {'were' if later[1:] else 'was'} then put in standby mode too"
    return name_cause(cause)


def _find_leftover_count(report: IncidentReport, cause: AnyClaim) -> str:
    """Return the resource whose fail count did the harm, if the cause was repaired before the incident began."""
    repaired = cause.repair.at if cause.repair else None
    if repaired is None or repaired >= (report.incident.began or -inf):
        return ""
    reasons = (claim.reason for claim in report.select_graded("cause") if isinstance(claim, NoPlace))
    return next((reason.resource for reason in reasons if reason.kind == "fail-count"), "")


def _list_node_barriers(report: IncidentReport) -> list[Reason]:
    """Return what kept a service from several nodes, if there is one reason for each."""
    reasons = [one.reason for one in report.select_graded("cause") if isinstance(one, NoPlace) and not one.reason.after]
    return reasons if len({one.node for one in reasons if one.node}) >= max(2, len(reasons)) else []


def _name_barriers(reasons: Sequence[Reason]) -> str:
    kinds, nodes = {one.kind for one in reasons}, listing(sorted((one.node or "" for one in reasons), key=natural))
    if kinds == {"health"}:
        return f"node-health-strategy treats {nodes} as unhealthy"
    if kinds == {"standby"} and not any(one.subject for one in reasons):
        return f"{nodes} are in standby"
    if kinds == {"ban"} and all(one.role == STARTED for one in reasons):
        return f"location constraints forbid a start on {nodes}"
    if kinds == {"rule"} and len({one.subject for one in reasons}) == 1:
        return f"a rule of location constraint {reasons[0].subject} excludes {nodes}"
    return f"no node was left to run on: {'; '.join(one.text for one in reasons)}" if reasons else ""


def _add_shutdowns(report: IncidentReport, barriers: str) -> str:
    """Return the barriers together with the nodes whose orderly shutdown took the last place from the services."""
    hosts = {row.source for row in report.incident.outages if row.cause == "stopped"}
    hosts -= {reason.node for reason in _list_node_barriers(report)}
    stopped = sorted({away.node for away in report.incident.absences if away.is_planned and away.node in hosts})
    if not (barriers and stopped):
        return barriers
    return f"{listing(stopped)} {'were' if stopped[1:] else 'was'} shut down, and {barriers}"


def _rank_generality(claim: AnyClaim) -> int:
    if isinstance(claim, concluded.Concluded) and get_entry(claim.kind).is_link:
        return 0
    return GENERAL.index(type(claim)) + 1 if isinstance(claim, GENERAL) else -1


def is_caused_by_change(report: IncidentReport) -> bool:
    """Return whether a change is the cause, and says more than its effect; that a process was killed does not."""
    causes = report.select_graded("cause")
    return any(isinstance(claim, concluded.EffectStands) and claim.effect != "killed" for claim in causes)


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
            return _name_finding(claim)
        case _:
            return _name_conclusion(claim)


def _name_finding(claim: Found) -> str:
    if {"setting", "working node"} <= (extra := claim.finding.extra).keys():
        return f"corosync.conf differs between {claim.node} and {extra['working node']} ({extra['setting']})"
    earlier = f", as it had {locate_findings(claim.earlier)}" if claim.earlier else ""
    return get_impact(claim.finding.code).text and describe_effect([claim.finding]) + earlier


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
    if isinstance(claim, concluded.UnitOutOfOrder | concluded.StartHeldUp):
        fields["unit"] = describe_unit(claim.unit)
    entry = concluded.name_entry(claim)
    if isinstance(claim, concluded.EffectStands) and get_entry(special := f"{entry}-{claim.user.lower()}").because:
        entry = special
    needed = PLACEHOLDER.findall(expand_entry(entry, "because", fields))
    return fill_entry(entry, "because", fields) if fields.keys() >= {*needed} and NOBODY not in fields.values() else ""


def _name_reason(claim: ProgramLogged) -> str:
    """Return the class of an error in words, with the path that it is about."""
    reason = found.name if (found := classify_reason(claim.quote)) else None
    path = extract_arguments(claim.quote).get("path")
    of_path = fill_placeholders(find_reason_lesson(reason, "of_path"), {"path": path}) if path else ""
    clause = of_path or (found.cause if found else "") or find_reason_lesson(reason, "cause")
    return clause and clause + f" on {claim.node}" * (claim.node not in (None, NOBODY))
