"""The outages of the services in words, for the drawn timeline."""

from __future__ import annotations

from pcmklog.report import facts
from pcmklog.report.facts import Report, Row
from pcmklog.state.resources.tables import FAULTS

CAUSES = {
    "failed": "it failed",
    "node lost": "its node was lost",
    "stopped": "stopped or moved on request",
    "removed": "removed from the configuration",
    "paused": "its node was paused",
    "no writes": "its primary could not complete writes",
    "no quorum": "its node had no quorum",
    "recovery": "stopped during a recovery",
}
CLEAN_CAUSES = ("stopped", "removed")
CLEAN_STOPS = {
    "failure": "an operation of its service failed",
    "fencing": "its node was fenced",
    "move": "moved to another node",
    "failback": "moved back to a node that had rejoined",
}
"""The words for an outage that began with a clean stop, by its reason."""


def is_orderly(outage: Row) -> bool:
    """Return whether neither a failure nor a fencing is the reason of an outage.  Older reports have no reason."""
    if "reason" in outage:
        return outage["reason"] not in FAULTS
    return outage.get("cause") in CLEAN_CAUSES


def list_failed_services(report: Report) -> list[Row]:
    """Return the services that had an unplanned outage, starting with those that are still down."""
    found = [row for row in facts.get_rows(report, "services") if list_unplanned_outages(row)]
    return sorted(found, key=lambda row: all(outage.get("up") for outage in list_unplanned_outages(row)))


def list_unplanned_outages(service: Row) -> list[Row]:
    """Return the outages of a service that a failure or a fencing caused."""
    return [row for row in facts.get_rows(service, "outages") if not is_orderly(row) and row.get("down")]


def describe_outage(outage: Row) -> str:
    """Describe an outage: `for 4.3 s, from 07:00:07 to 07:00:11 (its node was lost)`."""
    why = CAUSES.get(str(outage.get("cause")), str(outage.get("cause") or ""))
    if outage.get("cause") == "stopped":
        why = CLEAN_STOPS.get(str(outage.get("reason")), why)
    why = "if its whole node was paused" if outage.get("down_sign") == "silence" else why
    because = f" ({why})" if why else ""
    what = "not promoted, " if outage.get("role") == "promoted" and outage.get("cause") != "no writes" else ""
    end = "" if outage["up"] or outage.get("cause") == "no writes" else "; no later start in this log"
    return f"{what}{outage['length']}{end}{because}"
