"""Decide in which order a report presents its incidents.  The order changes no ID, because stored notes use IDs."""

from collections.abc import Sequence

from pcmklog.incidents.grouping import Incident, put_fault_before_shutdown
from pcmklog.incidents.joins import STANDING
from pcmklog.model import Finding
from pcmklog.state.resources.service_outages import merge_outages

SEVERE_S = 30.0
"""A fencing or a critical fault ranks like an outage of at least this many seconds, even if no service was down."""


def order_by_impact(incidents: Sequence[Incident], findings: Sequence[Finding]) -> list[Incident]:
    """Return incidents in the order of the report: of those that are over, the one with the greatest impact first.

    `incidents` are in the order of their IDs.  An incident that is not known to be over keeps its place.
    """
    bans = {finding.id for finding in findings if finding.variant == STANDING}

    def is_over(incident: Incident) -> bool:
        return incident.recovery.fact.is_yes and bans.isdisjoint(incident.findings)

    by_impact = iter(sorted(filter(is_over, incidents), key=_measure_impact, reverse=True))
    ordered = [next(by_impact) if is_over(incident) else incident for incident in incidents]
    return put_fault_before_shutdown(ordered, findings)


def _measure_impact(incident: Incident) -> tuple[float, float]:
    """Return the seconds by which an incident ranks, and the downtime of all its services together."""
    outages = merge_outages(outage for outage in incident.outages if not outage.is_partial)
    downtime = sum(outage.seconds or 0.0 for outage in outages)
    is_severe = incident.severity == "critical" or any(absence.fenced for absence in incident.absences)
    return max(downtime, SEVERE_S) if is_severe else downtime, downtime
