"""Name the main cause of an incident in the clause that follows "because" in its title.

Usually that is one claim, which `name_cause` describes.  This module handles the causes that are incomplete alone.
A "barrier" is a reason why a service cannot run on a node (a `NoPlace` claim), such as standby mode or a ban.  If
each node has a barrier, the clause has to mention all of them.
"""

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
    """Return the main cause as a clause to follow "because"; empty unless it explains all failures."""
    if (cause := report.main_cause) is None or has_several_harms(report):
        return ""
    if is_one_barrier(report, cause):
        return _add_shutdowns(report, _name_barriers(_list_node_barriers(report)))
    # After a mistake in planned work, a change of the host or of a parameter can be a second cause of a failed start.
    if concluded.is_misstep(cause) and any(fault.operation == "start" for fault in report.findings):
        changes = (claim for claim in report.select_graded("cause") if isinstance(claim, CHANGES))
        return ", and ".join(filter(None, map(name_cause, (cause, *changes))))
    if (barred := _find_leftover_count(report, cause)) and name_cause(cause):
        return f"a fail count of {barred} was left from when {name_cause(cause)}"
    # The first node in standby mode took nothing down, so the nodes that followed belong to the cause.
    is_standby = isinstance(cause, NoPlace) and cause.reason.kind == "standby"
    if is_standby and (later := _list_later_standby_nodes(report)):
        verb = "were" if len(later) > 1 else "was"
        return f"{name_cause(cause)} and {listing(later)} {verb} then put in standby mode too"
    return name_cause(cause)


def _list_later_standby_nodes(report: IncidentReport) -> list[str]:
    triggers = (claim.reason for claim in report.trigger if isinstance(claim, NoPlace))
    return [reason.node for reason in triggers if reason.kind == "standby" and reason.node]


def _find_leftover_count(report: IncidentReport, cause: AnyClaim) -> str:
    """Return the resource whose fail count kept it down, if the cause was repaired before the incident began."""
    repaired = cause.repair.at if cause.repair else None
    if repaired is None or repaired >= (report.incident.began or -inf):
        return ""
    reasons = (claim.reason for claim in report.select_graded("cause") if isinstance(claim, NoPlace))
    return next((reason.resource for reason in reasons if reason.kind == "fail-count"), "")


def _list_node_barriers(report: IncidentReport) -> list[Reason]:
    """Return the barriers if there are at least two and each concerns a different node, or else nothing."""
    all_reasons = (claim.reason for claim in report.select_graded("cause") if isinstance(claim, NoPlace))
    reasons = [reason for reason in all_reasons if not reason.after]  # the others only follow from another resource
    nodes = {reason.node for reason in reasons if reason.node}
    return reasons if len(nodes) > 1 and len(nodes) == len(reasons) else []


def _name_barriers(reasons: Sequence[Reason]) -> str:
    """Return one clause for barriers of the same kind, such as `a and b are in standby`, or else a list of them."""
    if not reasons:
        return ""
    kinds = {reason.kind for reason in reasons}
    nodes = listing(sorted((reason.node or "" for reason in reasons), key=natural))
    if kinds == {"health"}:
        return f"node-health-strategy treats {nodes} as unhealthy"
    if kinds == {"standby"} and not any(reason.subject for reason in reasons):
        return f"{nodes} are in standby"
    if kinds == {"ban"} and all(reason.role == STARTED for reason in reasons):
        return f"location constraints forbid a start on {nodes}"
    if kinds == {"rule"} and len({reason.subject for reason in reasons}) == 1:
        return f"a rule of location constraint {reasons[0].subject} excludes {nodes}"
    return f"no node was left to run on: {'; '.join(reason.text for reason in reasons)}"


def _add_shutdowns(report: IncidentReport, barriers: str) -> str:
    """Add the nodes that ran the services until a planned shutdown: `c was shut down, and a and b are in standby`."""
    hosts = {row.source for row in report.incident.outages if row.cause == "stopped"}
    hosts -= {reason.node for reason in _list_node_barriers(report)}
    stopped = sorted({away.node for away in report.incident.absences if away.is_planned and away.node in hosts})
    if not (barriers and stopped):
        return barriers
    return f"{listing(stopped)} {'were' if len(stopped) > 1 else 'was'} shut down, and {barriers}"
