"""The effects of colocations: what follows a promotion, which order fits that, and what is left too few nodes."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from functools import cache, partial
from itertools import pairwise
from typing import TYPE_CHECKING, Literal

from pcmklog.parsers.cib.values import INFINITY, PROMOTED
from pcmklog.state.placement.needs import Graph, collect_reachable, map_primaries, share_primary

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib, Colocation

PromotionOrder = Literal["order-address-of-primary", "order-after-promotion", "order-before-promotion"]
"""The names of commands, and of the advice that has them."""


def choose_promotion_order(cib: Cib, user: str, provider: str) -> PromotionOrder | None:
    """Return the order for a resource and what it uses, if an order of their starts would be wrong."""
    if follows_promotion(cib, provider, user):
        is_address = cib.resources[provider].software.provides == "address"
        return "order-address-of-primary" if is_address else "order-before-promotion"
    if follows_promotion(cib, user, provider):
        return "order-after-promotion"
    for colocation in cib.colocations:
        if colocation.role == PROMOTED and colocation.score > 0 and user in cib.units(colocation.resource):
            primaries = map_primaries(cib)
            is_followed = any(provider in collect_reachable(primaries, name) for name in cib.units(colocation.primary))
            if is_followed and not cib.resources[provider].is_cloned:
                return "order-before-promotion"
    return None


def follows_promotion(cib: Cib, resource: str, promotable: str) -> bool:
    """Return whether colocations, also optional ones, place a resource with the promoted instance of another."""
    if not cib.resources[promotable].is_promotable:
        return False
    return resource in map_promotion_followers(cib, min_score=1).get(promotable, ())


def map_promotion_followers(cib: Cib, min_score: int = INFINITY) -> Graph:
    """Return for each promotable primitive those that are placed with its promoted instance, also through others."""
    colocations = _list_start_colocations(cib, min_score)
    followers = _map_followers(cib, colocations)
    found: dict[str, set[str]] = {}
    for colocation in colocations:
        if colocation.primary_role == PROMOTED:
            for primary in cib.units(colocation.primary):
                found.setdefault(primary, set()).update(_collect_all(followers, cib.units(colocation.resource)))
    return found


def list_confined_clones(cib: Cib) -> list[str]:
    """Return the cloned primitives that clone-max, or a colocation with a single instance, limits to one node."""
    primitives = [resource for resource in cib.resources.values() if resource.kind == "primitive"]
    colocations = [tie for tie in _list_start_colocations(cib, INFINITY) if tie.node_attribute == "#uname"]
    single = [
        resource.id for resource in primitives if not resource.is_cloned or resource.meta.number("clone-max") == 1
    ]
    for colocation in colocations:
        primary = cib.resources.get(colocation.primary)
        if primary and colocation.primary_role == PROMOTED and primary.meta.number("promoted-max") <= 1:
            single += cib.units(colocation.resource)
    confined = _collect_all(_map_followers(cib, colocations), single)
    return [resource.id for resource in primitives if resource.is_cloned and resource.id in confined]


def list_untied_primaries(cib: Cib) -> Iterator[tuple[str, str, str]]:
    """Yield each resource that has to run with two others which may be on different nodes, and these two.

    A clone is no such primary, but its promoted instance is.
    """
    cloned = {name for name, resource in cib.resources.items() if resource.is_cloned or resource.kind == "bundle"}
    colocations = [
        tie
        for tie in _list_start_colocations(cib, INFINITY)
        if tie.node_attribute == "#uname" and (tie.primary not in cloned or tie.primary_role == PROMOTED)
    ]
    colocations += (
        tie for tie in cib.colocations if tie.score >= INFINITY and tie.role == tie.primary_role == PROMOTED
    )
    primaries = map_primaries(replace(cib, colocations=colocations))
    are_tied = cache(partial(share_primary, primaries))
    for name, own in primaries.items():
        yield from ((name, *pair) for pair in pairwise(sorted(own)) if not are_tied(*pair))


def _list_start_colocations(cib: Cib, min_score: int) -> list[Colocation]:
    """Return the colocations that decide where a resource runs, and not only where it is promoted."""
    return [tie for tie in cib.colocations if tie.score >= min_score and tie.role != PROMOTED]


def _map_followers(cib: Cib, colocations: list[Colocation]) -> Graph:
    followers: dict[str, set[str]] = {}
    for name, primaries in map_primaries(replace(cib, colocations=colocations)).items():
        for primary in primaries:
            followers.setdefault(primary, set()).add(name)
    return followers


def _collect_all(graph: Graph, names: Iterable[str]) -> set[str]:
    found: set[str] = set()
    for name in names:
        if name not in found:
            found |= collect_reachable(graph, name)
    return found
