"""Add up the scores of the resources, and find the nodes that the scheduler can choose for each.

The other modules of this package only rule nodes out.  This one chooses among the remaining nodes, by location scores,
stickiness and colocations.  Where Pacemaker breaks a tie by the load of the nodes, every outcome is kept.
Source: pacemaker 2.1.5 lib/pacemaker/pcmk_sched_primitive.c (assign_best_node, apply_this_with) and
pcmk_sched_colocation.c (pcmk__add_colocated_node_scores).
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import pairwise, product
from math import prod
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.parsers.cib.values import INFINITY, PROMOTED, STARTED, parse_score
from pcmklog.state.placement.propagation import FIRST, LAST, has_influence, pair_units

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib
    from pcmklog.state.placement.explain import Placement

MAX_COMBINATIONS = 64
"""If the primaries of a resource have more combinations of outcomes, every open node counts as possible."""

Nodes = frozenset[str]
Outcomes = frozenset[Nodes]
"""The possible results for one role of a resource.  Each result is a set of nodes, which is empty if it cannot run."""
Scores = dict[str, int]
NOWHERE: Nodes = frozenset()


class Slot(NamedTuple):
    """A primitive or bundle in one role.  A promotable clone has a second slot for its promoted instances."""

    unit: str
    role: str = STARTED


class Link(NamedTuple):
    """A colocation between two slots."""

    dependent: Slot
    primary: Slot
    score: int
    has_influence: bool = True


class Assignment:
    """The possible `outcomes` for all slots.

    `current` has the nodes on which each slot is active.  `closed` has further nodes that a resource cannot use.
    """

    def __init__(
        self, placement: Placement, current: Mapping[Slot, Nodes], closed: Mapping[str, Collection[str]]
    ) -> None:
        self._placement, self._cib, self._current = placement, placement.cib, current
        self.scores = {slot: self._open_scores(slot, closed.get(slot.unit, ())) for slot in list_slots(placement)}
        self._add_location_scores()
        self._primaries: dict[Slot, list[Link]] = defaultdict(list)
        self._dependents: dict[Slot, list[Link]] = defaultdict(list)
        for link in _list_links(self._cib):
            if link.dependent in self.scores and link.primary in self.scores:
                self._primaries[link.dependent].append(link)
                self._dependents[link.primary].append(link)
        self.outcomes: dict[Slot, Outcomes] = {}
        for slot in self._list_primaries_first():
            self.outcomes[slot] = self._assign(slot)

    def _open_scores(self, slot: Slot, closed: Collection[str]) -> Scores:
        """Return the stickiness and the promotion score of a slot on each node that it may use."""
        resource = self._cib.resources[slot.unit]
        stickiness = parse_score(resource.meta.text("resource-stickiness"), int(resource.is_cloned))
        scores: Scores = {}
        for node in self._placement.open_nodes(*slot):
            if node in closed:
                continue
            score = 0
            if slot.role == PROMOTED:
                score = parse_score(self._cib.nodes[node].attributes.text(f"master-{slot.unit}"))
            if node in self._current.get(slot, NOWHERE):
                score = _add(score, max(stickiness, 0))
            scores[node] = score
        return scores

    def _add_location_scores(self) -> None:
        """The scores of a group count once, for its first member."""
        for location in self._cib.locations:
            roles = [PROMOTED] if location.role == PROMOTED else [STARTED, PROMOTED]
            for unit, role in product(self._cib.units(location.resource)[:1], roles):
                scores = self.scores.get(Slot(unit, role), {})
                for node in scores.keys() & location.scores.keys():
                    scores[node] = _add(scores[node], location.scores[node])

    def _list_primaries_first(self) -> Iterator[Slot]:
        """Yield each slot after those that it is colocated with.  A loop is broken where the search meets it."""
        seen: set[Slot] = set()
        waiting = [(slot, False) for slot in reversed(self.scores)]
        while waiting:
            slot, is_ready = waiting.pop()
            if is_ready:
                yield slot
            elif slot not in seen:
                seen.add(slot)
                waiting.append((slot, True))
                waiting += ((link.primary, False) for link in self._primaries[slot])

    def _assign(self, slot: Slot) -> Outcomes:
        state, current = self._placement.resources[slot.unit], self._current.get(slot, NOWHERE)
        held = current.intersection(state.held_on)
        if not state.is_managed or (held and held == current and not self._cib.resources[slot.unit].is_cloned):
            return frozenset([current])
        links = [link for link in self._primaries[slot] if link.primary in self.outcomes]
        choices = [self.outcomes[link.primary] for link in links]
        if prod(map(len, choices)) > MAX_COMBINATIONS:
            return frozenset([current, *(frozenset([node]) for node in self.scores[slot])])
        outcomes: set[Nodes] = set()
        for places in product(*choices):
            scores = self._follow_primaries(slot, links, places)
            outcomes.update(nodes | held for nodes in self._choose(slot, scores))
        return frozenset(outcomes)

    def _follow_primaries(self, slot: Slot, links: Sequence[Link], places: Sequence[Nodes]) -> Scores:
        """Return the scores of a slot if its primaries are on some nodes."""
        scores = self.scores[slot]
        for link, nodes in zip(links, places, strict=True):
            if link.score >= INFINITY:
                scores = {node: score for node, score in scores.items() if node in nodes}
                continue
            changed = {node: _add(score, link.score) if node in nodes else score for node, score in scores.items()}
            if link.score <= -INFINITY or _has_usable(changed):  # an optional colocation never stops a resource
                scores = changed
        return scores

    def _choose(self, slot: Slot, scores: Scores) -> list[Nodes]:
        """Return the nodes that a slot can get.  With a positive score, the current node wins a tie."""
        current, count = self._current.get(slot, NOWHERE), self._count_instances(slot)
        if len(scores) > count:
            scores = self._consider_dependents(slot, scores)
        usable = [node for node, score in scores.items() if score >= 0]
        usable.sort(key=lambda node: (-scores[node], node not in current))
        if count != 1 or not usable:
            return [frozenset(usable[:count])]
        best = usable[0]
        if best in current and (scores[best] > 0 or self._cib.resources[slot.unit].is_cloned):
            return [frozenset([best])]
        return [frozenset([node]) for node in usable if scores[node] == scores[best]]

    def _count_instances(self, slot: Slot) -> int:
        """Return on how many nodes a slot is meant to be active."""
        resource, size = self._cib.resources[slot.unit], len(self._cib.nodes)
        if slot.role == PROMOTED:
            return resource.meta.number("promoted-max", resource.meta.number("master-max", 1))
        if resource.is_cloned or resource.kind == "bundle":
            return resource.meta.number("clone-max", size)
        return 1

    def _consider_dependents(self, slot: Slot, scores: Scores) -> Scores:
        """Add the preferences of the resources that are colocated with a slot, unless they leave it no node."""
        seen, waiting = set[Link](), [(link, 1) for link in self._dependents[slot]]
        while waiting:
            link, sign = waiting.pop()
            is_ignored = not link.has_influence and bool(self._current.get(link.primary))
            if is_ignored or link in seen or link.dependent == slot:
                continue
            seen.add(link)
            factor, wishes = sign * link.score / INFINITY, self.scores[link.dependent]
            changed = {node: _add(own, _weigh(wishes.get(node, -INFINITY), factor)) for node, own in scores.items()}
            if wishes and _has_usable(changed):
                scores = changed
                waiting += ((further, -1 if factor < 0 else 1) for further in self._dependents[link.dependent])
        return scores


def list_slots(placement: Placement) -> Iterator[Slot]:
    """Yield the slots of all primitives and bundles."""
    for name, state in placement.resources.items():
        yield Slot(name)
        if state.is_promotable:
            yield Slot(name, PROMOTED)


def _list_links(cib: Cib) -> Iterator[Link]:
    """Yield the colocations in groups and constraints.  A promoted instance is colocated with its own clone."""
    for resource in cib.resources.values():
        if resource.kind == "group" and resource.meta.flag("collocated", default=True):
            for (previous, member), role in product(pairwise(cib.units(resource.id)), (STARTED, PROMOTED)):
                is_critical = cib.resources[member].meta.flag("critical", default=True)
                yield Link(Slot(member, role), Slot(previous, role), INFINITY, is_critical)
        yield Link(Slot(resource.id, PROMOTED), Slot(resource.id), INFINITY, has_influence=False)
    for colocation in cib.colocations:
        if colocation.score == 0 or colocation.node_attribute not in ("", "#uname"):
            continue
        end = LAST if colocation.score >= INFINITY else FIRST
        for unit, primary, role, primary_role in pair_units(cib, colocation, end):
            yield Link(Slot(unit, role), Slot(primary, primary_role), colocation.score, has_influence(cib, colocation))


def _has_usable(scores: Scores) -> bool:
    return any(score >= 0 for score in scores.values())


def _add(score: int, other: int) -> int:
    """Add two scores as Pacemaker does: -INFINITY outweighs INFINITY, which outweighs every finite score."""
    if min(score, other) <= -INFINITY:
        return -INFINITY
    if max(score, other) >= INFINITY:
        return INFINITY
    return max(-INFINITY, min(INFINITY, score + other))


def _weigh(score: int, factor: float) -> int:
    """Return what the score of a dependent resource adds to that of its primary.  It is never rounded to zero."""
    if score == 0 or (score < 0 and factor < 0):
        return 0
    return round(score * factor) or (1 if factor > 0 else -1)
