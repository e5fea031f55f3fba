"""What resources provide for each other, and how groups and constraints tie them together."""

from collections.abc import Iterator, Mapping
from itertools import pairwise
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib, Resource

KINDS = {"address": "address", "mount": "path"}
"""What an error calls the thing that an agent provides."""
Graph = Mapping[str, set[str]]


def list_provided(resource: Resource) -> Iterator[tuple[str, str]]:
    """Yield the kind and the value of the address or folder that a resource provides."""
    if (kind := KINDS.get(resource.software.provides)) and (value := resource.provided.rstrip("/")):
        yield kind, value


def is_ordered_after(cib: Cib, resource: str, first: str) -> bool:
    """Return whether a group or any order, also an optional one, lets a resource start only after another."""
    return first in collect_reachable(map_predecessors(cib), resource)


def are_colocated(cib: Cib, resource: str, other: str) -> bool:
    """Return whether groups or colocations, also optional ones, keep two resources together."""
    return share_primary(map_primaries(cib), resource, other)


def map_predecessors(cib: Cib) -> Graph:
    """Return for each primitive those that a group or an order puts directly before it."""
    earlier = _map_group_members(cib, "ordered")
    for order in cib.orders:
        for unit in cib.units(order.then):
            earlier.setdefault(unit, set()).update(one for name in order.first for one in cib.units(name))
    return earlier


def map_successors(cib: Cib) -> Graph:
    """Return for each primitive those that a group or an order puts directly after it."""
    later: dict[str, set[str]] = {}
    for name, earlier in map_predecessors(cib).items():
        for first in earlier:
            later.setdefault(first, set()).add(name)
    return later


def map_primaries(cib: Cib) -> Graph:
    """Return for each primitive those that a group or a colocation places it with directly."""
    primaries = _map_group_members(cib, "collocated")
    for colocation in (one for one in cib.colocations if one.score > 0):
        for unit in cib.units(colocation.resource):
            primaries.setdefault(unit, set()).update(cib.units(colocation.primary))
    return primaries


def map_tied(cib: Cib) -> dict[str, frozenset[str]]:
    """Return for each primitive itself and all that groups, orders and colocations connect it with."""
    sets = [{*cib.units(name)} for name in cib.resources]
    sets += ({name, *earlier} for name, earlier in map_predecessors(cib).items())
    sets += ({*cib.units(one.resource), *cib.units(one.primary)} for one in cib.colocations)
    graph: dict[str, set[str]] = {}
    for names in filter(None, sets):
        graph.setdefault(first := min(names), set()).update(names)
        for name in names:
            graph.setdefault(name, set()).add(first)
    tied: dict[str, frozenset[str]] = {}
    for name in (name for name in graph if name not in tied):
        together = frozenset(collect_reachable(graph, name))
        tied |= dict.fromkeys(together, together)
    return tied


def _map_group_members(cib: Cib, unless_false: str) -> dict[str, set[str]]:
    groups = (
        one for one in cib.resources.values() if one.kind == "group" and one.meta.flag(unless_false, default=True)
    )
    return {child: {before} for group in groups for before, child in pairwise(group.children)}


def share_primary(primaries: Graph, resource: str, other: str) -> bool:
    """Return whether one of two resources follows the other, or both follow a third."""
    return not collect_reachable(primaries, resource).isdisjoint(collect_reachable(primaries, other))


def collect_reachable(graph: Graph, resource: str) -> set[str]:
    """Return a resource and all that can be reached from it."""
    waiting, seen = [resource], {resource}
    while waiting:
        new = graph.get(waiting.pop(), set()) - seen
        seen |= new
        waiting += new
    return seen
