"""The services of the cluster in words: where each runs at the end of the logs, and when it was down."""

from __future__ import annotations

from pcmklog.report import facts, wording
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


def list_unaffected_services(report: Report) -> list[Row]:
    """Return the services that had no unplanned outage."""
    return [row for row in facts.get_rows(report, "services") if not list_unplanned_outages(row)]


def list_unplanned_outages(service: Row) -> list[Row]:
    """Return the outages of a service that a failure or a fencing caused."""
    return [row for row in facts.get_rows(service, "outages") if not is_orderly(row) and row.get("down")]


def describe_placement(service: Row) -> str:
    """Describe where a service runs at the end of the logs."""
    nodes, promoted = service.get("nodes"), service.get("promoted")
    if nodes is None:
        return "not in these logs"
    told = facts.join_names(str(name) for name in nodes) or _nowhere(service)
    if promoted:
        return f"{told}; promoted on {facts.join_names(str(name) for name in promoted)}"
    return f"{told}; promoted nowhere" if promoted is not None and nodes else told


def _nowhere(service: Row) -> str:
    """Say why the logs leave it on no node: it was stopped on request, or no later start is in them."""
    last = next(reversed(facts.get_rows(service, "outages")), {})
    if last.get("starting_on"):
        return f"its start on {last['starting_on']} has no result in these logs"
    is_clean_stop = last.get("cause") == "stopped" and is_orderly(last) and not last.get("start_requested")
    if is_clean_stop and last.get("down") and not last.get("up"):
        return f"stopped on request at {wording.format_timestamp(last['down']).split('.')[0]}"
    if last.get("cause") == "removed" and not last.get("up"):
        return CAUSES["removed"]
    if service.get("may_run") and (not last or last.get("up")):
        return "not in these logs"
    return "no later start in these logs" if service.get("may_run") else "nowhere"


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
