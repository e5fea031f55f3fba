"""List the objects on which a failed operation or daemon depends, each with the reason why it matters."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence

from pcmklog.incidents.failures import footprints
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.incidents.leads.objects import NamedObject, ObjectKind, find_stem, is_general, list_objects
from pcmklog.incidents.leads.relations import list_needed
from pcmklog.incidents.since_success import surroundings
from pcmklog.incidents.since_success.success import FENCING
from pcmklog.incidents.since_success.value import Failed, Link, LinkKind
from pcmklog.parsers.cib.model import Cib, Resource
from pcmklog.parsers.software.facts import list_port_units
from pcmklog.state.placement.reasons import Reason
from pcmklog.store import Store

MAX_DEPENDENCIES = 12
LINK_BY_PART: dict[str, LinkKind] = {
    "agent": "agent", "parameter": "parameter", "data": "parameter", "interface": "parameter", "unit": "unit",
    "unit file": "unit", "configured": "configured",
}  # fmt: skip
KIND_BY_PART: dict[str, ObjectKind] = {
    "package": "package",
    "unit": "unit",
    "account": "user",
    "interface": "interface",
}
SECRET = re.compile(r"(?i)pass|secret|token|key$")


def link_text(kind: LinkKind, text: str, owner: str = "") -> list[Link]:
    """Return a link for each object in an error or another text."""
    return [Link(kind, found, owner) for found in list_objects(text)]


def link_error(message: str) -> list[Link]:
    """Return the objects in an error.  A port that is in use also brings the units that usually listen on it."""
    links = link_text("error", message)
    reason = classify_reason(message)
    if reason is None or reason.name != "address in use":
        return links
    ports = [one.name for one in list_objects(message) if one.kind == "port"]
    holders = (Link("port", NamedObject("unit", unit), source=port) for port in ports for unit in list_port_units(port))
    return [*links, *holders]


def merge_links(of_errors: Iterable[Link], standing: Sequence[Link]) -> list[Link]:
    """Return both lists, except that the software's own name in an error counts only as that software."""
    names = (link.needed for link in standing if link.kind in ("unit", "software"))
    own = {find_stem(one.name) for one in names if one and one.kind in ("unit", "package")}
    telling = (
        link for link in of_errors if link.needed and find_stem(link.needed.name.removesuffix(".service")) not in own
    )
    return [*telling, *standing]


def list_needs(store: Store, failed: Failed, cib: Cib | None) -> list[Link]:
    """Return the objects of what failed, and then those of the resources on which it depends."""
    if failed.kind != "operation":
        return [*_link_daemon(store, failed)]
    resources = list_failed_resources(failed, cib)
    links = [link for resource in resources for link in _link_resource(store, resource, failed.node)]
    names = [resource.id for resource in resources] or [failed.resource]
    links += (Link("software", NamedObject("resource", name), name) for name in names)
    units = {link.needed.name for link in links if link.needed and (link.kind, link.needed.kind) == ("unit", "unit")}
    if units and failed.operation == "monitor":
        links += surroundings.link_companions(store, failed, units)
    links += surroundings.link_accounts(store, failed)
    for resource in list_dependencies(failed, cib):
        own = (link for link in _link_resource(store, resource, failed.node) if link.kind != "agent")
        links += (link._replace(kind="dependency") for link in own)
        links.append(Link("dependency", NamedObject("resource", resource.id), resource.id))
    return links


def list_failed_resources(failed: Failed, cib: Cib | None) -> list[Resource]:
    """Return the failed resource, or all fence devices after a failed fencing operation."""
    if cib is None or failed.kind != "operation":
        return []
    if failed.operation == FENCING:
        return [one for one in cib.resources.values() if one.agent.startswith("stonith:")]
    return [cib.resources[failed.resource]] if failed.resource in cib.resources else []


def list_dependencies(failed: Failed, cib: Cib | None) -> list[Resource]:
    """Return the resources that the failed resource starts after, or runs with."""
    if cib is None or failed.resource not in cib.resources:
        return []
    names = list_needed(cib, [failed.resource])[:MAX_DEPENDENCIES]
    return [cib.resources[name] for name in names if name in cib.resources]


def _link_daemon(store: Store, failed: Failed) -> Iterator[Link]:
    daemons = footprints.load_footprints()["daemon"]
    for unit in dict.fromkeys((failed.resource, "corosync")):  # every other daemon needs Corosync
        title = daemons[unit]["title"]
        needs = [*footprints.list_daemon_needs(store, unit, failed.node)]
        links = [_link_need(need, title) for need in needs]
        unit_files = [need.name for need in needs if need.part == "unit file"]
        yield from surroundings.link_files(store, failed.node, unit_files, title)
        libraries = (name for name in daemons[unit].get("libraries", "").split("|") if name.isidentifier())
        links += (Link("software", NamedObject("library", f"lib{name}"), title) for name in libraries)
        yield from (link if unit == failed.resource else link._replace(kind="dependency") for link in links)
    for row in store.settings("corosync.conf", "nodelist.%addr", failed.node):
        found = (one for one in list_objects(row.value) if one.kind == "address")
        yield from (Link("configured", one, "Corosync", "corosync.conf") for one in found)


def _link_resource(store: Store, resource: Resource, node: str) -> Iterator[Link]:
    needs = [*footprints.list_resource_needs(store, resource, node)]
    for need in needs:
        link = _link_need(need, resource.id)
        is_agent_package = need.part == "package" and "agents" in need.name
        yield link._replace(kind="agent") if is_agent_package else link
    yield from _link_parameters(resource)
    software = resource.software
    yield from (Link("software", NamedObject("unit", unit), resource.id) for unit in software.units)
    yield from (Link("software", NamedObject("port", port), resource.id) for port in software.ports)
    yield from (Link("software", NamedObject("name", tool), resource.id) for tool in software.tools)
    accounts = (footprints.find_account(resource), *software.usual_accounts)
    yield from (Link("software", NamedObject("user", name), resource.id) for name in accounts if name)
    places = [need.name for need in needs if need.part in ("parameter", "unit file", "own")]
    configuration = [*footprints.fill_paths(resource, software.configuration)]
    yield from (Link("software", NamedObject("path", path), resource.id) for path in configuration)
    yield from surroundings.link_files(store, node, [*places, *configuration], resource.id)


def _link_need(need: footprints.Need, owner: str) -> Link:
    kind = "path" if need.name.startswith("/") else KIND_BY_PART.get(need.part, "name")
    link_kind = LINK_BY_PART.get(need.part, "software")
    if link_kind == "parameter" and not need.source:
        link_kind = "software"
    return Link(link_kind, NamedObject(kind, need.name), owner, need.source)


def _link_parameters(resource: Resource) -> Iterator[Link]:
    for name in resource.parameters:
        value = resource.parameters.text(name)
        if SECRET.search(name) or name.startswith("pcmk_") or is_general(value):
            continue
        found = list_objects(f"{name}={value}" if name.endswith("port") else value)
        yield from (Link("parameter", one, resource.id, name) for one in found)


def link_placement(reasons: Iterable[Reason]) -> Iterator[Link]:
    """Yield the tickets, attributes, options and constraints that kept a resource from running."""
    for reason in reasons:
        names = (reason.subject, *reason.attributes, *reason.ids, "" if reason.subject else reason.kind)
        specific = (name for name in names if name and name not in (reason.resource, reason.node))
        yield from (Link("placement", NamedObject("cluster word", name), reason.resource) for name in specific)
