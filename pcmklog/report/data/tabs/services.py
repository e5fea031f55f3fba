"""The services for the tab Services: the state of each at the end of the logs, its outages and its entries."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from math import inf

from pcmklog.database.rows import coalesce
from pcmklog.incidents.claims.observed import ServiceEndState
from pcmklog.incidents.end_states import find_final_places
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.report.data.tabs.events import ClusterEvent, make_selection
from pcmklog.report.data.tabs.types import ServiceOutage, ServiceTab
from pcmklog.report.narrative.lengths import has_exact_begin, spell_outage, spell_total
from pcmklog.report.narrative.prose import compose, join_sentences, say
from pcmklog.report.narrative.types import Prose
from pcmklog.state.resources.places import Place
from pcmklog.state.resources.service_outages import merge_outages
from pcmklog.state.resources.tables import FAULTS, NO_SERVICES, Outage, index_services, list_outages
from pcmklog.store import Store
from pcmklog.words import format_iso, natural, times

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
    store: Store,
    events: Sequence[ClusterEvent],
    reports: Sequence[IncidentReport],
    period: tuple[float, float],
    cluster: str | None,
) -> list[ServiceTab]:
    """Return the services of one cluster, with their outages in a period."""
    owners = _map_owners(store)
    members: dict[str, list[str]] = defaultdict(list)
    for resource in sorted(owners, key=natural):
        members[owners[resource]].append(resource)
    outages, entries = _group_outages(store, owners, period), _group_events(store, owners, events)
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
                "has_fault": any(outage.reason in FAULTS for outage in outages[name]),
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


def _group_outages(store: Store, owners: Mapping[str, str], period: tuple[float, float]) -> dict[str, list[Outage]]:
    since, until = period
    merged = merge_outages(outage for outage in list_outages(store) if outage.form not in NO_SERVICES)
    grouped: dict[str, list[Outage]] = defaultdict(list)
    for outage in sorted(merged, key=lambda outage: outage.began):
        if outage.began <= until and coalesce(outage.ended, inf) >= since:
            grouped[owners[outage.resources[0]]].append(outage)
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


def _describe_total(outages: Sequence[Outage]) -> Prose:
    faults = [outage for outage in outages if outage.reason in FAULTS]
    others = [outage for outage in outages if outage.reason not in FAULTS]
    return join_sentences([_count(faults, "Down <times> after a fault"), _count(others, "Stopped or moved <times>")])


def _count(outages: Sequence[Outage], template: str) -> Prose:
    if not outages:
        return []
    if total := spell_total(outages):
        template += ", for <total> in total" if outages[1:] else ", for <total>"
    return say(template, times=times(len(outages)), total=total)


def _describe_outage(outage: Outage) -> ServiceOutage:
    return {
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
