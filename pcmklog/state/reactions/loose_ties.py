"""Find the resources that did not follow another one, or did not wait for it, because an option loosens their tie."""

from collections.abc import Iterator, Sequence
from itertools import pairwise

from pcmklog.database.rows import group_rows
from pcmklog.parsers.cib.model import Order
from pcmklog.parsers.cib.values import INFINITY
from pcmklog.state.placement.explain import Placement
from pcmklog.state.reactions.model import Decision, Reaction, Setting
from pcmklog.state.reactions.settings import CibSettings

STOPPING = frozenset({"stop", "move", "recover", "restart", "redefine"})
STARTING = frozenset({"start", "move", "recover", "restart", "redefine"})


class LooseTies:
    """The groups and constraints of one input, beside the actions that the scheduler `planned` from it."""

    def __init__(self, placement: Placement, settings: CibSettings, planned: Sequence[Reaction]) -> None:
        self.placement, self.cib, self.settings = placement, placement.cib, settings
        self.planned = group_rows(planned, "resource")

    def list_decisions(self) -> Iterator[Decision]:
        """Yield a decision for each such pair."""
        for order in self.cib.orders:
            yield from self._judge_order(order)
        yield from self._list_left_behind()
        yield from self._list_unordered_sets()
        for group in (each for each in self.cib.resources.values() if each.kind == "group"):
            for first, then in pairwise(group.children):
                yield from self._judge_members(first, then)

    def _find_action(self, name: str, kinds: frozenset[str]) -> Reaction | None:
        actions = (action for unit in self.cib.units(name) for action in self.planned.get(unit, ()))
        return next((action for action in actions if action.kind in kinds), None)

    def _list_places(self, name: str) -> set[str]:
        """Return where a resource is to run after the plan."""
        units = [unit for unit in self.cib.units(name) if unit in self.placement.resources]
        actions = [action for unit in units for action in self.planned.get(unit, ())]
        left = {action.node for action in actions if action.kind in ("stop", "move")}
        running = {node for unit in units for node in self.placement.resources[unit].running_on}
        return running - left | {action.target for action in actions if action.kind in STARTING}

    def _judge_pair(self, first: str, then: str) -> tuple[str, Reaction] | None:
        """Return whether `then` runs on while `first` stops, or starts although `first` is not to run."""
        stop, start = self._find_action(first, STOPPING), self._find_action(then, STARTING)
        if stop and not self._find_action(then, STOPPING | STARTING) and self._list_places(then):
            return "runs-on", stop._replace(resource=then, other=first)
        if start and not self._list_places(first):
            return "starts-without", start._replace(resource=then, other=first)
        return None

    def _judge_order(self, order: Order) -> Iterator[Decision]:
        first = min(
            order.first, key=lambda name: bool(self._list_places(name)) + (not self._find_action(name, STOPPING))
        )
        constraint = self.settings.read_constraint(order.id, "after", order.then, first)
        is_loose = not (order.is_mandatory and order.is_symmetrical and order.requires_all)
        if constraint is None or not (is_loose and constraint.options):
            return
        starts = [self._find_action(name, STARTING) for name in (first, order.then)]
        if dict(constraint.options).get("kind", "").lower() == "serialize":
            if starts[0] and starts[1]:
                yield Decision(starts[1]._replace(resource=order.then, other=first), "one-at-a-time", (constraint,))
        elif found := self._judge_pair(first, order.then):
            yield Decision(found[1], found[0], (constraint,))
        elif not order.is_symmetrical and order.first_action == "start" and self._find_action(first, STOPPING):
            stop = self._find_action(order.then, STOPPING)
            yield from [Decision(stop._replace(other=first), "stops-at-once", (constraint,))] if stop else ()

    def _list_left_behind(self) -> Iterator[Decision]:
        """Yield the resources that end up apart from what they are colocated with, or beside what they avoid."""
        for each in self.cib.colocations:
            action = self._find_action(each.primary, STOPPING) or self._find_action(each.resource, STARTING)
            own, other = (self._list_places(name) if action else set() for name in (each.resource, each.primary))
            is_loose = abs(each.score) < INFINITY or each.node_attribute != "#uname"
            if not (action and own and is_loose) or own.isdisjoint(other) != (each.score >= 0):
                continue
            relation, entry = ("with", "runs-apart") if each.score >= 0 else ("apart", "runs-together")
            if constraint := self.settings.read_constraint(each.id, relation, each.resource, each.primary):
                yield Decision(action._replace(resource=each.resource, other=each.primary), entry, (constraint,))

    def _list_unordered_sets(self) -> Iterator[Decision]:
        """Yield the members of a set with sequential=false, which are not tied to each other."""
        for element in self.cib.root.find_all("configuration", "constraints"):
            for own in element.children:
                for members in (each for each in own.find_all("resource_set") if each.get("sequential")):
                    names = [reference.id for reference in members.children if reference.id in self.cib.resources]
                    constraint = self.settings.read_constraint(own.id, "set", "", "")
                    if constraint and "sequential" in dict(constraint.options):
                        for first, then in pairwise(names):
                            yield from self._judge_untied(first, then, constraint, is_order=own.tag == "rsc_order")

    def _judge_members(self, first: str, then: str) -> Iterator[Decision]:
        for name in ("ordered", "collocated"):
            setting = self.settings.read_meta(then, name, "group")
            if setting and not setting.is_default:
                yield from self._judge_untied(first, then, setting, is_order=name == "ordered")

    def _judge_untied(self, first: str, then: str, setting: Setting, *, is_order: bool) -> Iterator[Decision]:
        starts = [self._find_action(name, STARTING) for name in (first, then)]
        if found := self._judge_pair(first, then):
            yield Decision(found[1], found[0], (setting,))
        elif is_order and starts[0] and starts[1]:
            yield Decision(starts[1]._replace(resource=then, other=first), "starts-at-once", (setting,))
        elif not is_order and (start := starts[1] or starts[0]):
            own = self._list_places(then)
            if own and own.isdisjoint(self._list_places(first)):
                yield Decision(start._replace(resource=then, other=first), "runs-apart", (setting,))
