"""The services of the cluster as a key of the report: when each was down, and where it runs at the end of the logs."""

from collections.abc import Sequence
from operator import attrgetter

from pcmklog.common.times import unknown_first
from pcmklog.database.rows import group_rows
from pcmklog.incidents.findings.evidence import build_evidence_row
from pcmklog.incidents.impact.downtime import measure_downtime
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import Section
from pcmklog.report.data.types import PeriodRow
from pcmklog.report.narrative.lengths import spell_outage
from pcmklog.state.config.properties import list_maintenance_times
from pcmklog.state.resources.activities import Wait
from pcmklog.state.resources.places import Place, find_places
from pcmklog.state.resources.tables import (
    NO_SERVICES,
    Outage,
    Run,
    Service,
    index_services,
    list_outages,
    list_runs,
    sum_known_downtime,
)
from pcmklog.state.resources.waits import split_outages, sum_by_kind
from pcmklog.store import Store
from pcmklog.words import format_iso

MAX_SERVICES = 500  # those that were down longest stand first


def list_services(store: Store, reports: Sequence[IncidentReport] = ()) -> list[Section]:
    """Return the report key `services`, starting with those that were down longest.

    `reports` are the incidents of this cluster.  An outage that belongs to one of them is taken from its report.
    """
    own = _list_outage_records(store, reports)
    waits, outages = split_outages(store, own), group_rows(own, "resource")
    runs = group_rows(sorted(list_runs(store), key=lambda run: unknown_first(run.since)), "resource")
    found = (row for row in index_services(store).values() if row.form not in NO_SERVICES)
    rows = sorted(found, key=lambda row: (-sum_known_downtime(outages[row.resource]), row.resource))[:MAX_SERVICES]
    proofs = store.evidences([row.event or -1 for row in rows], most=1)
    return [
        {
            "resource": row.resource,
            "form": row.form,
            "parent": row.parent,
            **_describe_place(row, find_places(store)[row.resource]),
            "downtime_s": round(sum_known_downtime(outages[row.resource]), 3),
            "outages": [serialize_outage(outage, waits[outage]) for outage in outages[row.resource]],
            "runs": [_describe_run(run) for run in runs[row.resource]],
            "evidence": [build_evidence_row(line) for line in lines[:1]],
        }
        for row, lines in zip(rows, proofs, strict=True)
    ]


def _list_outage_records(store: Store, reports: Sequence[IncidentReport]) -> list[Outage]:
    identify = attrgetter("resource", "role", "cause", "began_event", "ended")  # what a cause does not narrow
    of_incidents = {identify(outage): outage for report in reports for outage in report.resource_outages}
    records = (of_incidents.get(identify(row), row) for row in list_outages(store) if row.form not in NO_SERVICES)
    return sorted(records, key=attrgetter("began", "role"))


def _describe_place(service: Service, place: Place) -> Section:
    """Return where a service runs in the end; the time is that of the logs, and missing where a later CIB differs."""
    is_unseen = service.nodes is None and place.state == "unknown"
    return {
        "may_run": place.may_run,
        "nodes": None if is_unseen else [*place.nodes],
        "promoted": [*place.promoted] if place.promoted or service.promoted is not None else None,
        "since": format_iso(service.since if service.agrees_with(place.nodes) else None),
    }


def _describe_run(run: Run) -> Section:
    return {
        "node": run.node,
        "role": run.role,
        "since": format_iso(run.since),
        "until": format_iso(run.until),
        "ending": run.ending,
    }


def list_incident_outages(report: IncidentReport) -> list[Section]:
    """Return the outages of an incident: those of its resources, then those of whole groups, with their `members`."""
    waits, groups = report.waits, (claim.outage for claim in report.outages if len(claim.outage.resources) > 1)
    return [
        *(serialize_outage(row, waits.get(row, ())) for row in report.resource_outages),
        *(serialize_outage(row, waits.get(row, ())) | {"members": [*row.resources]} for row in groups),
    ]


def serialize_outage(row: Outage, waits: Sequence[Wait]) -> Section:
    """Convert an outage to its dictionary in the report."""
    length, totals = measure_downtime([row]), sum_by_kind(waits, is_coarse=row.is_coarse)
    return {
        "resource": row.resource,
        "role": row.role,
        "cause": row.cause,
        "reason": row.reason,
        "down": format_iso(row.began),
        "down_earliest": format_iso(row.earliest),
        "down_latest": format_iso(row.latest),
        "down_basis": row.basis,
        "down_sign": row.sign,
        "up": format_iso(row.ended),
        "seconds": None if row.seconds is None else round(row.seconds, 3),
        "min_s": length and length.least,
        "max_s": length and length.most,
        "unseen_on": row.unseen_on.split(),
        "from": row.source,
        "to": row.target,
        "start_requested": format_iso(row.requested),
        "starting_on": row.starting_on,
        "parts": [{"name": kind, "seconds": seconds} for kind, seconds in totals.items()],
        "length": spell_outage(row) or "an unknown time",
    }


def list_unobserved(store: Store) -> list[PeriodRow]:
    """Return the times in maintenance mode, in which no monitor ran."""
    return [{"since": format_iso(since), "until": format_iso(until)} for since, until in list_maintenance_times(store)]
