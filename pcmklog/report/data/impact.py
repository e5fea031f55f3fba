"""The keys `impact` and `present`: what the incidents did to services, and the state that services and nodes end in."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from pcmklog.database.rows import grouped
from pcmklog.incidents.clusters import Cluster
from pcmklog.incidents.downtime import describe_outage, describe_parts, merge_outages
from pcmklog.incidents.grouping import Incident
from pcmklog.model import Finding, Section
from pcmklog.report.data.services import outage
from pcmklog.state.nodes.presence import NodeState, describe_return, find_node_states
from pcmklog.state.resources.places import Place, find_end_of_logs, find_places, find_requested_stops
from pcmklog.store import Store
from pcmklog.words import clock, format_iso, listing, natural

MAX_ROWS = 500
WORST_FIRST = ("down", "unpromoted", "unknown", "stopped", "removed", "running")
PLURALS = {"runs": "run", "is": "are", "has": "have", "was": "were", "its": "their"}


def describe_impact(
    store: Store, incidents: Sequence[Incident], findings: Sequence[Finding], clusters: Sequence[Cluster] = ()
) -> Section:
    """Return both keys; `clusters` are those of a bundle that has several."""
    by_id = {finding.id: finding for finding in findings}
    services: list[Section] = []
    nodes: list[Section] = []
    for own, ids in [(one.store, {finding.id for finding in one.findings}) for one in clusters] or [(store, {*by_id})]:
        if known := [incident for incident in incidents if incident.root in ids]:
            services += _list_services(own, known, by_id)
            nodes += _list_nodes(own, known)
    services.sort(key=lambda row: (WORST_FIRST.index(row["state"]), natural(row["service"])))
    nodes.sort(key=lambda row: (row["well"], natural(row["node"])))
    return {
        "impact": _list_impact(incidents),
        "present": {
            "at": format_iso(find_end_of_logs(store)),
            "services": services[:MAX_ROWS],
            "nodes": nodes,
            "sentences": [*_summarize(services, "service"), *_summarize(nodes, "node")],
        },
    }


def _list_impact(incidents: Sequence[Incident]) -> list[Section]:
    """Return the outages of all incidents; one that several of them have is listed with the gravest."""
    rows: dict[tuple[str, float], Section] = {}
    for incident in incidents:
        for row in merge_outages(incident.outages):
            told = {"incident": incident.id, "service": row.resource, "resources": [*row.resources], **outage(row)}
            words = {"text": describe_outage(row), "parts_text": describe_parts(row)}
            rows.setdefault((row.resource, row.began), told | words)
    return sorted(rows.values(), key=lambda row: (row["up"] is not None, -(row["seconds"] or 0.0)))[:MAX_ROWS]


def _list_services(store: Store, incidents: Sequence[Incident], by_id: Mapping[str, Finding]) -> Iterator[Section]:
    """Yield the state of the resources that were down or failed; members of a group in one state share a row."""
    services = {row.resource: row for row in store.table("service")}
    affected: dict[str, dict[str, None]] = {}
    for incident in incidents:
        failed = (name.partition(":")[0] for one in incident.findings for name in by_id[one].resources)
        for name in (*(row.resource for row in incident.outages), *failed):
            if name in services and services[name].form not in ("fencing", "connection"):
                affected.setdefault(name, {})[incident.id] = None
    faults = {(row.resource, row.began) for one in incidents for row in one.outages}
    requested = {name for name, row in find_requested_stops(store).items() if (name, row.began) not in faults}
    places = find_places(store) | {name: Place("stopped") for name in requested}
    alike: dict[tuple[str, Place], list[str]] = {}
    for name in affected:
        alike.setdefault((services[name].parent or name, places[name]), []).append(name)
    members = grouped(services.values(), "parent")
    for (parent, place), names in alike.items():
        is_whole = len(names) > 1 and all(
            row.resource in names or row.nodes == [*place.nodes] for row in members[parent]
        )
        for name, resources in [(parent, names)] if is_whole else [(name, [name]) for name in names]:
            yield {
                "service": name,
                "resources": resources,
                "state": place.state,
                "nodes": [*place.nodes],
                "promoted": [*place.promoted],
                "well": place.state in ("running", "stopped", "removed"),
                "incidents": [*dict.fromkeys(one for resource in resources for one in affected[resource])],
                "text": f"{name} {_describe_place(place)}.",
            }


def _describe_place(place: Place) -> str:
    if not place.nodes:
        words = {
            "down": "is not running",
            "stopped": "was stopped on request",
            "removed": "was removed from the configuration",
        }
        return words.get(place.state, "has no later start in these logs")
    promoted = f", promoted on {listing(place.promoted)}" if place.promoted else ""
    role = ", with no instance promoted" if place.state == "unpromoted" else promoted
    source = f", according to {place.tool} at {clock(place.taken)}" if place.tool else ""
    return f"runs on {listing(place.nodes)}{role}{source}"


def _list_nodes(store: Store, incidents: Sequence[Incident]) -> Iterator[Section]:
    """Yield the state of the nodes that were absent during an incident, or whose Pacemaker has been down since one."""
    for node, state in find_node_states(store).items():
        own = [
            incident.id
            for incident in incidents
            if any(absence.node == node for absence in incident.absences)
            or (state.state == "no pacemaker" and node in incident.nodes and incident.covers(state.since))
        ]
        if own and state.state != "unknown":
            absence = state.absence
            yield {
                "node": node,
                "state": state.state,
                "booted": format_iso(absence and absence.booted),
                "rejoined": format_iso(absence and absence.rejoined),
                "well": state.state == "member" or bool(absence and absence.is_planned and absence.rejoined is None),
                "incidents": own,
                "text": f"{node} {_describe_node(state)}.",
            }


def _describe_node(state: NodeState) -> str:
    absence = state.absence
    if state.state == "no pacemaker" or absence is None:
        return f"has had no Pacemaker running since {clock(state.since)}"
    return {
        "member": "is a member again",
        "booted": describe_return(absence),
        "separated": "is running but has not rejoined the other nodes",
        "stopped": f"stopped its cluster software at {clock(state.since)}",
        "no corosync": f"has had no Corosync running since {clock(state.since)}",
        "down": "has not rejoined the cluster in these logs",
    }[state.state]


def _summarize(rows: Sequence[Section], key: str) -> Iterator[str]:
    """Yield the texts of the rows; those that differ only in the name share a sentence."""
    alike: dict[str, list[Section]] = {}
    for row in rows:
        alike.setdefault(row["text"].removeprefix(f"{row[key]} "), []).append(row)
    for words, same in alike.items():
        plural = " ".join(PLURALS.get(word, word) for word in words.replace(" a member ", " members ").split(" "))
        yield f"{listing(row[key] for row in same)} {words if len(same) == 1 else plural}"
