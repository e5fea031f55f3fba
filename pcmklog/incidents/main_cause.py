"""Choose the main cause of an incident, and decide whether that cause explains all of the impact."""

from dataclasses import replace

from pcmklog.incidents.catalogue import get_entry
from pcmklog.incidents.causes.grading.open_failures import OF_ONE_RESOURCE
from pcmklog.incidents.claims import AnyClaim, concluded
from pcmklog.incidents.claims.grades import is_meaning_of_line
from pcmklog.incidents.claims.observed import Found, NoPlace, RuleStates
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.report.narrative.clauses.causes import (
    name_cause,
)
from pcmklog.rules.engine.causes import is_mismatch

GENERAL = (concluded.NodeUnavailable, RuleStates, NoPlace, Found)
"""The claims that say less than any other on the same cause, the least telling last."""


def choose_main_cause(report: IncidentReport) -> AnyClaim | None:
    """Return the most telling claim on the cause of an incident; one that can be named in a clause comes first."""
    causes = [claim for claim in report.select_graded("cause") if claim.role == "cause" and claim.basis != "same time"]
    if any(isinstance(claim, concluded.ParameterChanged) for claim in causes):  # it led to what the agent said
        causes = [claim for claim in causes if not is_meaning_of_line(claim)]
    causes.sort(key=lambda claim: (is_one_barrier(report, claim), _rank_generality(claim)))
    mismatches = [one for one in report.findings if is_mismatch(one) and report.root.id in one.caused_by]
    if mismatches and causes and isinstance(causes[0], Found):  # it says what matters of a difference in a file
        return replace(causes[0], finding=mismatches[0])
    return next(filter(name_cause, causes), causes[0] if causes else None)


def is_one_barrier(report: IncidentReport, claim: AnyClaim) -> bool:
    """Return whether a claim is one of several that keep a service from running, so that it is no cause alone."""
    others = (one for one in report.cause if one.role == "cause" and one != claim)
    return isinstance(claim, NoPlace) and any(isinstance(one, NoPlace) for one in others)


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
