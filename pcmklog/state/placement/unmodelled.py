"""Find the constructs of a CIB whose effect on running services disturbances.py cannot forecast."""

from collections.abc import Collection, Iterator
from typing import TYPE_CHECKING

from pcmklog.parsers.cib.values import INFINITY, PROMOTED, parse_bool
from pcmklog.state.placement.consequences import name_service
from pcmklog.state.placement.disturbances import list_tested_attributes

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib, Colocation, Resource

FIXED_ATTRIBUTES = frozenset(("#uname", "#id", "#kind", "#cluster-name", "#site-name"))
"""Node attributes that are known while a node is offline, and do not change when it joins."""


def list_unmodelled(cib: Cib, services: Collection[str]) -> list[str]:
    """Return the kinds of constructs that can move or restart one of some services in an unknown way."""
    if not services:
        return []
    found = [*_list_strategies(cib), *_list_constraints(cib, services), *_list_clone_preferences(cib, services)]
    for resource in cib.resources.values():
        if name_service(cib, resource.id) in services:
            found += _list_settings(cib, resource)
    return [*dict.fromkeys(found)]


def _list_strategies(cib: Cib) -> Iterator[str]:
    if cib.properties.text("placement-strategy", "default") != "default":
        yield "utilization"
    if cib.properties.text("node-health-strategy", "none") != "none":
        yield "node-health"
    if cib.root.find_all("configuration", "rsc_defaults", "meta_attributes", "rule"):
        yield "option-rules"


def _list_constraints(cib: Cib, services: Collection[str]) -> Iterator[str]:
    for location in cib.locations:
        depends_on_state = bool(location.unknown) or not FIXED_ATTRIBUTES.issuperset(list_tested_attributes(location))
        if depends_on_state and name_service(cib, location.resource) in services:
            yield "location-rules"
    for colocation in cib.colocations:
        if any(name_service(cib, name) in services for name in (colocation.resource, colocation.primary)):
            yield from _describe_colocation(cib, colocation)


def _list_clone_preferences(cib: Cib, services: Collection[str]) -> Iterator[str]:
    """Pacemaker 2.1.5 can shuffle the running instances of a clone that prefers some nodes to others."""
    for location in cib.locations:
        resource = cib.resources.get(location.resource)
        if resource is None or not resource.is_cloned or location.role == PROMOTED:
            continue
        is_preference = any(score != 0 and score > -INFINITY for score in location.scores.values())
        if is_preference and name_service(cib, resource.id) in services:
            yield "clone-preferences"


def _describe_colocation(cib: Cib, colocation: Colocation) -> Iterator[str]:
    element, dependent = cib.elements.get(colocation.id), cib.resources.get(colocation.resource)
    is_critical = dependent is None or dependent.meta.flag("critical", default=True)
    has_influence = parse_bool(element.get("influence") if element else "", default=is_critical)
    if 0 < abs(colocation.score) < INFINITY or not has_influence:
        yield "optional-colocations"
    elif colocation.score < 0:
        yield "anti-colocations"
    if colocation.node_attribute not in ("", "#uname"):
        yield "attribute-colocations"


def _list_settings(cib: Cib, resource: Resource) -> Iterator[str]:
    element = cib.elements.get(resource.id)
    if element and element.find_all("meta_attributes", "rule"):
        yield "option-rules"
    if resource.is_connection or resource.meta.text("remote-node"):
        yield "remote-nodes"
    if resource.kind == "group" and not resource.meta.flag("collocated", default=True):
        yield "loose-groups"
    if resource.kind in ("clone", "bundle"):
        size = sum(node.kind == "cluster" for node in cib.nodes.values())
        has_one_per_node = resource.meta.number("clone-max", size) >= size and not resource.is_unique
        if not has_one_per_node or resource.meta.flag("ordered") or resource.meta.number("clone-min"):
            yield "clone-options"
