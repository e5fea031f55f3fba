"""Forecast which running services move or restart once a node or a resource becomes available.

The forecast knows stickiness, location scores, groups, mandatory colocations, orders and `interleave`.
unmodelled.py finds the constructs of a CIB that it does not know.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import cached_property
from typing import TYPE_CHECKING

from pcmklog.parsers.cib.values import INFINITY, PROMOTED
from pcmklog.state.attributes.setters import is_maintained
from pcmklog.state.placement.consequences import is_serving, name_service
from pcmklog.state.placement.needs import Graph, collect_reachable, map_primaries, map_tied

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib, Location, Resource


class Disturbances:
    """The effects on the resources that run on `hosts`; with a `resource`, only on those that are tied to it.

    All results name services, which are the outermost groups, clones and bundles.
    """

    def __init__(self, cib: Cib, hosts: Mapping[str, set[str]], resource: str = "") -> None:
        self._cib, self._hosts = cib, hosts
        self._units = {*cib.units(resource)} & cib.resources.keys()
        self._scope: Collection[str] = map_tied(cib)[min(self._units)] if self._units else cib.resources.keys()

    @cached_property
    def running(self) -> set[str]:
        """The services that can be interrupted."""
        return self._name_running(self._scope)

    def map_moves(self, nodes: Collection[str]) -> dict[str, set[str]]:
        """Return the services that may move to one of some nodes, each with those nodes."""
        moves: dict[str, set[str]] = {}
        for services in {self._companions[service] for service in self.running}:
            if targets := self._find_better_nodes(services, nodes):
                moves |= dict.fromkeys(services & self.running, targets)
        return moves

    def list_rebalanced(self, nodes: Collection[str]) -> set[str]:
        """Return the services without stickiness that may move between some nodes when the load changes."""
        candidates = self.map_moves(nodes)
        return {service for service in candidates if not self._sum_stickiness(self._companions[service])}

    def list_replaced(self) -> set[str]:
        """Return the services that are colocated with a stopped resource, and are placed again when that starts."""
        cib, found = self._cib, set[str]()
        for name, primaries in map_primaries(cib).items():
            for pair in ({name, primary} for primary in primaries):
                is_waiting = any(unit not in self._hosts for unit in pair)
                is_group = len({name_service(cib, unit) for unit in pair}) == 1
                if is_waiting and not (self._units and is_group):
                    found.update(unit for unit in pair if unit in cib.resources and not cib.resources[unit].is_cloned)
        companions = (self._companions[service] for service in self._name_running(found))
        return self.running.intersection(service for together in companions for service in together)

    def list_restarts(self, moving: Collection[str]) -> set[str]:
        """Return the services that restart because a clone gets a new instance, or because the `moving` ones move."""
        cib, later = self._cib, dict[str, set[str]]()
        restarting = set()
        for order in (order for order in cib.orders if order.is_mandatory and order.then in cib.resources):
            service, then = name_service(cib, order.then), cib.resources[order.then]
            for name in order.first:
                later.setdefault(name_service(cib, name), set()).add(service)
            waits_for_all = then.kind in ("clone", "bundle") and not then.meta.flag("interleave")
            if waits_for_all and any(self._gains_instance(unit) for name in order.first for unit in cib.units(name)):
                restarting.add(service)
        for colocation in (colocation for colocation in cib.colocations if colocation.score >= INFINITY):
            if (primary := name_service(cib, colocation.primary)) in moving:  # a clone has to follow too
                later.setdefault(primary, set()).add(name_service(cib, colocation.resource))
        later[""] = {*restarting, *moving} & self.running  # a common root lets one search cover all of them
        return (collect_reachable(later, "") & self.running).difference(moving)

    def map_reset_attributes(self, node: str) -> dict[str, set[str]]:
        """Return the services on a node whose place depends on its transient attributes, each with those attributes."""
        cib, found = self._cib, dict[str, set[str]]()
        status = cib.nodes[node].status if node in cib.nodes else None
        pairs = status.find_all("transient_attributes", "instance_attributes", "nvpair") if status else ()
        transient = {pair.get("name") for pair in pairs}
        local = [name for name, hosts in self._hosts.items() if node in hosts]
        for name in (name for name in local if cib.resources[name].is_promotable):
            found.setdefault(name_service(cib, name), set()).add(f"master-{name}")
        services = self._name_running(local)
        for location in (location for location in cib.locations if name_service(cib, location.resource) in services):
            tested = {
                name for name in list_tested_attributes(location) if name in transient or is_maintained(cib, name)
            }
            if tested:
                found.setdefault(name_service(cib, location.resource), set()).update(tested)
        reset: dict[str, set[str]] = {}
        for service in found.keys() & self.running:
            for companion in self._companions[service] & self.running:
                reset.setdefault(companion, set()).update(found[service])
        return reset

    def _name_running(self, units: Iterable[str]) -> set[str]:
        services = {name_service(self._cib, name) for name in units if name in self._hosts and name in self._scope}
        return {service for service in services if is_serving(self._cib, service, self._hosts)}

    def _gains_instance(self, unit: str) -> bool:
        is_cloned = unit in self._cib.resources and self._cib.resources[unit].is_cloned
        return is_cloned and (not self._units or unit in self._units)

    @cached_property
    def _companions(self) -> Mapping[str, frozenset[str]]:
        """For each running service, itself and the services that mandatory colocations keep on the same node."""
        graph = _map_mandatory_colocations(self._cib)
        companions: dict[str, frozenset[str]] = {}
        for service in self.running:
            if service not in companions:
                together = frozenset(collect_reachable(graph, service))
                companions |= dict.fromkeys(together, together)
        return companions

    @cached_property
    def _scores(self) -> Counter[tuple[str, str]]:
        """What the location constraints give each service on each node."""
        scores: Counter[tuple[str, str]] = Counter()
        for location in self._cib.locations:
            service = name_service(self._cib, location.resource)
            scores.update({(service, node): score for node, score in location.scores.items()})
        return scores

    @cached_property
    def _repulsion(self) -> Counter[str]:
        """How strongly optional colocations push each service away from a resource on its own node."""
        cib, repulsion = self._cib, Counter[str]()
        for colocation in (colocation for colocation in cib.colocations if -INFINITY < colocation.score < 0):
            if self._collect_hosts(colocation.resource) & self._collect_hosts(colocation.primary):
                repulsion[name_service(cib, colocation.resource)] -= colocation.score
        return repulsion

    def _collect_hosts(self, resource: str) -> set[str]:
        return {host for unit in self._cib.units(resource) for host in self._hosts.get(unit, ())}

    def _list_movable(self, services: Collection[str]) -> list[Resource]:
        """Return the running resources of some services that are bound to one node, or whose promoted role is."""
        cib = self._cib
        active = (cib.resources[unit] for service in services for unit in cib.units(service) if unit in self._hosts)
        return [resource for resource in active if resource.is_promotable or not resource.is_cloned]

    def _sum_stickiness(self, services: Collection[str]) -> int:
        movable = self._list_movable(services)
        return sum(resource.meta.number("resource-stickiness", int(resource.is_cloned)) for resource in movable)

    def _find_better_nodes(self, services: Collection[str], nodes: Collection[str]) -> set[str]:
        """Return the nodes that score at least as high as the current one; Pacemaker breaks a tie by the load."""
        hosts = {host for resource in self._list_movable(services) for host in self._hosts[resource.id]}
        if not hosts:
            return set()
        stickiness = self._sum_stickiness(services)
        repulsion = sum(self._repulsion[service] for service in services)

        def score_node(node: str) -> int:
            return sum(self._scores[service, node] for service in services)

        staying = min(INFINITY, max(map(score_node, hosts)) + stickiness - repulsion)
        allowed = (node for node in nodes if node not in hosts and self._is_allowed(services, node))
        return {node for node in allowed if score_node(node) >= staying}

    def _is_allowed(self, services: Collection[str], node: str) -> bool:
        is_opt_in = not self._cib.properties.flag("symmetric-cluster", default=True)
        if is_opt_in and any((service, node) not in self._scores for service in services):
            return False
        return all(self._scores[service, node] > -INFINITY for service in services)


def list_tested_attributes(location: Location) -> Iterator[str]:
    """Yield the node attributes that the rule of a location constraint tests or takes its score from."""
    for element in location.rule.walk() if location.rule else ():
        if name := element.get("attribute") or element.get("score-attribute"):
            yield name


def _map_mandatory_colocations(cib: Cib) -> Graph:
    """Link the services that must share a node.  Of a clone, only the promoted instance is bound to one node."""
    graph: dict[str, set[str]] = {}
    for colocation in (colocation for colocation in cib.colocations if colocation.score >= INFINITY):
        sides = (colocation.resource, colocation.role), (colocation.primary, colocation.primary_role)
        if all(
            name in cib.resources and (role == PROMOTED or not cib.resources[name].is_cloned) for name, role in sides
        ):
            dependent, primary = (name_service(cib, name) for name, _ in sides)
            graph.setdefault(dependent, set()).add(primary)
            graph.setdefault(primary, set()).add(dependent)
    return graph
