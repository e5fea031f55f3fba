"""The services for the tab Services: the state of each at the end of the logs, its outages and its entries."""

from collections import defaultdict
from collections.abc import Mapping, Sequence

from pcmklog.incidents.claims.observed import ServiceEndState
from pcmklog.incidents.impact.end_states import find_final_places
from pcmklog.incidents.impact.stops import (
    Occasion,
    ServiceOutage,
    Stops,
    group_for_totals,
    list_incident_outages,
    list_other_outages,
)
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.report.data.tabs.events import ClusterEvent, make_selection
from pcmklog.report.data.tabs.types import OutageTabRow, ServiceTab
from pcmklog.report.narrative.lengths import has_exact_begin, spell_outage, spell_total
from pcmklog.report.narrative.prose import compose, join_sentences, say
from pcmklog.report.narrative.types import Prose
from pcmklog.state.resources.places import Place
from pcmklog.state.resources.tables import NO_SERVICES, Outage, index_services, list_outages
from pcmklog.store import Store
from pcmklog.words import format_iso, natural, times

OCCASIONS: dict[Occasion, str] = {
    "unplanned": "in incidents",
    "planned": "during planned work",
    "other": "outside incidents and planned work",
}
REASONS = {
    "failure": "A failure",
    "fencing": "A node was fenced",
    "move": "A move to another node",
    "failback": "A move back to a node that had rejoined",
    "stop": "A clean stop",
}
CAUSES = {
    "node lost": "Its node was lost",
    "paused": "Its node was paused",
    "no writes": "Its primary could not complete writes",
    "no quorum": "Its node had no quorum",
    "removed": "It was removed from the configuration",
}
"""These causes of an outage say more than its reason."""
FATES = {
    "down": "not running",
    "unpromoted": "without a promoted instance",
    "stopped": "stopped cleanly",
    "removed": "removed from the configuration",
}


def list_service_tabs(
    stops: Stops, events: Sequence[ClusterEvent], reports: Sequence[IncidentReport], cluster: str | None
) -> list[ServiceTab]:
    """Return the services of one cluster, with the outages of its incidents and of its other `stops`."""
    store = stops.store
    owners = _map_owners(store)
    members: dict[str, list[str]] = defaultdict(list)
    for resource in sorted(owners, key=natural):
        members[owners[resource]].append(resource)
    outages = _group_outages([*list_incident_outages(reports), *list_other_outages(stops)], owners)
    entries = _group_events(store, owners, events)
    states = _describe_resources(store, reports, owners)
    tabs: list[ServiceTab] = []
    for name, resources in members.items():
        tabs.append(
            {
                "name": name,
                "cluster": cluster,
                "resources": resources,
                "state": _describe_state({resource: states[resource][0] for resource in resources}),
                "is_down": any(states[resource][1] for resource in resources),
                "has_fault": any(row.occasion == "unplanned" for row in outages[name]),
                "total": _describe_total(outages[name]),
                "outages": [*map(_describe_outage, outages[name])],
                "events": make_selection(entries[name]),
            }
        )
    return tabs


def _map_owners(store: Store) -> dict[str, str]:
    """Return the service of each resource.  As in its outages, a cloned resource has its own name unless in a group."""
    groups = {outage.parent for outage in list_outages(store)}
    owners = {}
    for name, row in index_services(store).items():
        if row.form not in NO_SERVICES:
            is_in_group = row.form == "primitive" or row.parent in groups
            owners[name] = row.parent if row.parent and is_in_group else name
    return owners


def _group_outages(rows: Sequence[ServiceOutage], owners: Mapping[str, str]) -> dict[str, list[ServiceOutage]]:
    grouped: dict[str, list[ServiceOutage]] = defaultdict(list)
    for row in sorted(rows, key=lambda row: row.outage.began):
        if owner := owners.get(row.outage.resources[0]):
            grouped[owner].append(row)
    return grouped


def _group_events(
    store: Store, owners: Mapping[str, str], events: Sequence[ClusterEvent]
) -> dict[str, list[ClusterEvent]]:
    grouped: dict[str, list[ClusterEvent]] = defaultdict(list)
    wrappers = {row.parent: owners[name] for name, row in index_services(store).items() if name in owners}
    for event in events:
        if name := event.entry.details.service or event.entry.details.resource:
            grouped[owners.get(name) or wrappers.get(name, name)].append(event)
    return grouped


def _describe_resources(
    store: Store, reports: Sequence[IncidentReport], owners: Mapping[str, str]
) -> dict[str, tuple[Prose, bool]]:
    """Return the words for the final state of each resource, and whether a fault keeps the resource down."""
    places = find_final_places(store, [report.incident for report in reports])
    states = (state for report in reports for state in report.state if isinstance(state, ServiceEndState))
    claims = {resource: claim for claim in states for resource in claim.resources}
    unfinished = {outage.resource: outage for outage in list_outages(store) if outage.ended is None}
    return {
        name: (
            _describe_place(places[name], claims.get(name), unfinished.get(name)),
            places[name].state in ("down", "unpromoted"),
        )
        for name in owners
    }


def _describe_place(place: Place, claim: ServiceEndState | None, unfinished: Outage | None) -> Prose:
    if claim and claim.may_run_on:
        return compose("blocked and possibly still running on `<node>`", node=claim.may_run_on)
    if place.nodes:
        template = "running on `<nodes>`"
        if place.promoted:
            template += " and promoted on `<promoted>`"
        elif place.state == "unpromoted":
            template += " without a promoted instance"
        second = claim.second_copy_on if claim else ""
        if second:
            template += ", and possibly also on `<second>`"
        return compose(template, nodes=place.nodes, promoted=place.promoted, second=second)
    if unfinished and unfinished.starting_on:
        return compose("being started on `<node>`, with no result in the logs", node=unfinished.starting_on)
    if place.state in FATES:
        return [FATES[place.state]]
    return ["not seen to start again in the logs" if unfinished else "in a state that the logs do not show"]


def _describe_state(states: Mapping[str, Prose]) -> Prose:
    """Return the state of a service.  If its resources differ, each state has a sentence of its own."""
    alike: dict[str, list[str]] = defaultdict(list)
    for resource, state in states.items():
        alike[repr(state)].append(resource)
    if len(alike) == 1:
        return say("<state>", state=next(iter(states.values())))
    return join_sentences(
        say("`<names>` <was> <state>", names=names, was="were" if names[1:] else "was", state=states[names[0]])
        for names in alike.values()
    )


def _describe_total(rows: Sequence[ServiceOutage]) -> Prose:
    """Return the totals of a service, which are those of the list of incidents."""
    sentences = []
    for occasion, words in OCCASIONS.items():
        outages = [outage for own in group_for_totals(rows, occasion).values() for outage in own]
        if not outages:
            continue
        template = f"Down <times> {words}"
        if total := spell_total(outages):
            template += ", for <total> in total" if outages[1:] else ", for <total>"
        sentences.append(say(template, times=times(len(outages)), total=total))
    if partial := sum(row.outage.is_partial for row in rows):
        sentences.append(say("Some instances were down <times>", times=times(partial)))
    return join_sentences(sentences)


def _describe_outage(row: ServiceOutage) -> OutageTabRow:
    outage = row.outage
    return {
        "incident": row.incident,
        "resource": outage.resource,
        "down": format_iso(outage.began) or "",
        "up": format_iso(outage.ended),
        "is_estimate": not has_exact_begin(outage),
        "duration": _describe_duration(outage),
        "reason": _describe_reason(outage),
        "source": outage.source,
        "target": outage.target,
    }


def _describe_duration(outage: Outage) -> str:
    if outage.ended is not None:
        return spell_outage(outage) or "not known"
    return "until it was removed" if outage.is_removed else "no recovery logged"


def _describe_reason(outage: Outage) -> str:
    if outage.sign == "silence":
        return "Its node logged nothing, and may have been paused."
    sentences = [CAUSES.get(outage.cause, REASONS[outage.reason])]
    if outage.role == "promoted" and outage.cause != "no writes":
        sentences.append("No instance was promoted")
    elif outage.is_partial:
        sentences.append("Other instances may have run")
    return " ".join(f"{sentence}." for sentence in sentences)
