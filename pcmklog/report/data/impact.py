"""The keys `impact` and `present`: what the incidents did to services, and the state that services and nodes end in."""

from collections.abc import Callable, Iterator, Mapping, Sequence

from pcmklog.incidents.claims.observed import NodeEndState, ServiceEndState
from pcmklog.incidents.findings.evidence import build_evidence_row
from pcmklog.incidents.impact.end_states import sort_end_states
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import Evidence, Section
from pcmklog.report.data.postmortem.types import Entry, make_entry
from pcmklog.report.data.services import serialize_outage
from pcmklog.report.narrative.clauses.claims import describe_claim
from pcmklog.report.narrative.clauses.outages import MAX_NODES, describe_time_spent
from pcmklog.report.narrative.end_states import describe_end_states
from pcmklog.state.resources.activities import Wait
from pcmklog.state.resources.left_down import DownService, Fate
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Store
from pcmklog.words import format_iso, list_first, natural

MAX_ROWS = 500
MAX_WAITS = 100  # of one outage, the longest
MAX_LISTED = 8
SENTENCES: Mapping[Fate, str] = {
    "down": "{names} {was} still down at the end of these logs.",
    "unpromoted": "{names} had no promoted instance at the end of these logs.",
    "stopped": "{names} {was} stopped cleanly, and not started again in these logs.",
    "removed": "{names} {was} stopped and removed from the configuration.",
    "unseen": "{names} stopped, and these logs show no later start.",
}


def describe_impact(store: Store, reports: Sequence[IncidentReport], left_down: Sequence[str]) -> Section:
    """Return the report keys `impact` and `present`: the outages, and the final state of services and nodes."""
    states = sort_end_states(dict.fromkeys(state for report in reports for state in report.state))
    return {
        "impact": _list_impact(store, reports),
        "present": {
            "at": format_iso(find_coverage(store).find_end()),
            "services": [_describe_service(one) for one in states if isinstance(one, ServiceEndState)][:MAX_ROWS],
            "nodes": [_describe_node(one) for one in states if isinstance(one, NodeEndState)],
            "left_down": [*left_down[:MAX_ROWS]],
            "sentences": describe_end_states(states),
        },
    }


def _list_impact(store: Store, reports: Sequence[IncidentReport]) -> list[Section]:
    """Return the outages of all incidents, the open and the longest first."""
    rows: list[tuple[Section, list[Wait], IncidentReport]] = []
    for report in reports:
        for claim in report.outages:
            row, waits = claim.outage, report.waits.get(claim.outage, [])
            names = {"incident": report.incident.id, "service": row.resource, "resources": [*row.resources]}
            with report.bind_day():
                words = {"text": describe_claim(claim), "parts_text": describe_time_spent(row, waits)}
            rows.append((names | serialize_outage(row, waits) | words, waits, report))
    rows.sort(key=lambda found: (found[0]["up"] is not None, -(found[0]["seconds"] or 0.0)))
    del rows[MAX_ROWS:]
    # The events of one of several clusters are in its own store, which only its reports can read.
    events = [*{wait.event for _, own, report in rows if not report.cluster for wait in own if wait.event is not None}]
    lines = {event: own[0] for event, own in zip(events, store.evidences(events, most=1), strict=True) if own}
    return [
        entry | {"waits": build_wait_rows(own, report.read_line if report.cluster else lines.get)}
        for entry, own, report in rows
    ]


def _describe_service(claim: ServiceEndState) -> Section:
    return {
        "service": claim.name,
        "resources": [*claim.resources],
        "state": claim.place.state,
        "nodes": [*claim.place.nodes],
        "promoted": [*claim.place.promoted],
        "well": claim.is_well,
        "incidents": [*claim.incidents],
        "text": describe_claim(claim),
    }


def _describe_node(claim: NodeEndState) -> Section:
    absence = claim.state.absence
    return {
        "node": claim.name,
        "state": "no pacemaker" if claim.state.state == "broken pacemaker" else claim.state.state,
        "booted": format_iso(absence and absence.booted),
        "rejoined": format_iso(absence and absence.rejoined),
        "well": claim.is_well,
        "incidents": [*claim.incidents],
        "text": describe_claim(claim),
    }


def build_wait_rows(waits: Sequence[Wait], read_line: Callable[[int], Evidence | None]) -> list[Section]:
    """Return the key `waits` of an outage, in order of time."""
    longest = sorted(waits, key=lambda wait: -wait.seconds)[:MAX_WAITS]
    rows: list[Section] = []
    for wait in sorted(longest, key=lambda wait: wait.began):
        line = None if wait.event is None else read_line(wait.event)
        rows.append(
            {
                "name": wait.kind,
                "seconds": round(wait.seconds, 3),
                "since": format_iso(wait.began),
                "until": format_iso(wait.ended),
                "subject": wait.subject or None,
                "operation": wait.task or None,
                "node": wait.node or None,
                "evidence": [build_evidence_row(line)] if line else [],
            }
        )
    return rows


# ---------------------------------------------------------------------- services that stay down
# The sentences on services that are down in the end, with which every view of a report opens.


def describe_down_services(services: Sequence[DownService], reports: Sequence[IncidentReport]) -> Iterator[Entry]:
    """Yield a sentence for each fate, without the services that the first incident opens with."""
    claims = (claim for report in reports[:1] for claim in report.main_outages if not claim.is_earlier)
    first = [claim.outage for claim in claims if claim.outage.ended is None]
    told = (
        {name for row in first for name in row.resources}
        if len({row.resource for row in first}) <= MAX_NODES
        else set()
    )
    harmed = {row.resource for report in reports for row in report.incident.outages if row.ended is None}
    by_fate: dict[Fate, list[str]] = {fate: [] for fate in SENTENCES}
    for name, resources, fate in services:
        if told.isdisjoint(resources):
            by_fate["down" if fate == "stopped" and harmed.intersection(resources) else fate].append(name)
    for fate, names in by_fate.items():
        if names:
            listed = list_first(sorted(names, key=natural), MAX_LISTED)
            yield make_entry(SENTENCES[fate].format(names=listed, was="were" if names[1:] else "was"))
