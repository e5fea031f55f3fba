"""Decide in which order a report presents its incidents.  The order changes no ID, because stored notes use IDs."""

from collections.abc import Sequence
from itertools import filterfalse

from pcmklog.incidents.grouping.incidents import FATAL, put_fault_before_shutdown
from pcmklog.incidents.grouping.joins import STANDING
from pcmklog.incidents.incident import Incident
from pcmklog.model import GRAVE, Finding
from pcmklog.state.resources.service_outages import merge_outages

SEVERE_S = 30.0
"""A severe fault ranks like an outage of at least this many seconds, even if no service was down."""


def order_by_impact(incidents: Sequence[Incident], findings: Sequence[Finding]) -> list[Incident]:
    """Return incidents in the order of the report: those that continue, and then the others by their impact.

    `incidents` are in the order of their IDs, which already has the most urgent of the continuing ones first.
    """
    bans = {finding.id for finding in findings if finding.variant == STANDING}
    fatal_starts = {finding.id for finding in findings if finding.variant == FATAL}

    def continues(incident: Incident) -> bool:
        if incident.is_open or not bans.isdisjoint(incident.findings):
            return True
        may_be_down = incident.headline in fatal_starts or any(outage.ended is None for outage in incident.outages)
        return may_be_down and not incident.recovery.fact.is_yes

    others = sorted(filterfalse(continues, incidents), key=_measure_impact, reverse=True)
    return put_fault_before_shutdown([*filter(continues, incidents), *others], findings)


def _measure_impact(incident: Incident) -> tuple[float, float]:
    """Return the seconds by which an incident ranks, and the downtime of all its services together."""
    outages = merge_outages(outage for outage in incident.outages if not outage.is_partial)
    downtime = sum(outage.seconds or 0.0 for outage in outages)
    is_impact_unknown = incident.severity in GRAVE and not (incident.outages or incident.recovery.fact.is_yes)
    is_severe = incident.severity == "critical" or any(absence.fenced for absence in incident.absences)
    return max(downtime, SEVERE_S) if is_severe or is_impact_unknown else downtime, downtime
