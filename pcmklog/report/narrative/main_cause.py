"""Name the main cause of an incident in the clause that follows "because" in its title."""

from collections.abc import Sequence
from math import inf

from pcmklog.incidents.claims import AnyClaim, concluded
from pcmklog.incidents.claims.observed import NoPlace
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.main_cause import has_several_harms, is_one_barrier
from pcmklog.parsers.cib.values import STARTED
from pcmklog.report.narrative.clauses.causes import name_cause
from pcmklog.state.placement.reasons import Reason
from pcmklog.words import listing, natural

CHANGES = (concluded.EffectStands, concluded.ParameterChanged)


def name_main_cause(report: IncidentReport) -> str:
    """Return the main cause as a clause to follow "because"; empty unless it explains all the harm."""
    if (cause := report.main_cause) is None or has_several_harms(report):
        return ""
    if is_one_barrier(report, cause):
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
