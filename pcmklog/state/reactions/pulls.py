"""Name the settings for which a resource that may stay on its node is moved, restarted or stopped all the same."""

from collections.abc import Iterator, Sequence
from functools import cached_property

from pcmklog.database.rows import group_rows
from pcmklog.parsers.cib.values import INFINITY, PROMOTED, STARTED, UNPROMOTED, parse_int, parse_score
from pcmklog.state.placement.explain import Placement
from pcmklog.state.placement.propagation import Dependency, list_dependencies
from pcmklog.state.reactions.barriers import HEALTH_SCORES, MAX_DEPTH, change_option, list_priorities, remove_constraint
from pcmklog.state.reactions.model import Decision, Factor, OptionValue, Reaction
from pcmklog.state.reactions.settings import CibSettings

LIMITS = (("few-primaries", "promoted-max", "promoted-node-max"), ("few-places", "clone-max", "clone-node-max"))
INTERRUPTING = frozenset({"start", "stop", "move", "recover", "restart", "redefine", "promote", "demote"})
"""The actions of a resource that restart or stop what is ordered after it."""


class Pulls:
    """The ties and scores of one placement, for which the scheduler `planned` these actions."""

    def __init__(self, placement: Placement, settings: CibSettings, planned: Sequence[Reaction]) -> None:
        self.placement, self.cib, self.settings = placement, placement.cib, settings
        self.planned = group_rows(planned, "resource")

    @cached_property
    def _dependencies(self) -> list[Dependency]:
        return list_dependencies(self.cib)

    @cached_property
    def _by_dependent(self) -> dict[str, list[Dependency]]:
        return group_rows(self._dependencies, "resource")

    def _list_actions(self, dependency: Dependency) -> list[Reaction]:
        actions = (action for name in dependency.primaries for action in self.planned.get(name, ()))
        return [action for action in actions if action.kind in INTERRUPTING]

    def list_orders(self, resource: str, node: str, depth: int = 0) -> list[Factor]:
        """Return the orders and groups that pass the action of another resource on to one."""
        found = []
        for each in self._by_dependent.get(resource, ()):
            actions = self._list_actions(each) if each.kind != "colocation" and not each.spares_active else []
            if each.kind == "group":
                actions = [action for action in actions if node in (action.node, action.target)]
            elif each.primary_role != PROMOTED:
                actions = [action for action in actions if action.kind not in ("promote", "demote")]
            if not actions:
                continue
            if each.kind == "order":
                found += self._blame_order(each, actions, node)
            elif actions[0].kind == "restart" and depth < MAX_DEPTH and (own := self._follow(each, node, depth)):
                found += own
            else:
                found += change_option(self.settings.read_meta(resource, "ordered", "group"), "false")
        return [*dict.fromkeys(found)]

    def _follow(self, member: Dependency, node: str, depth: int) -> list[Factor]:
        return self.list_orders(member.primaries[0], node, depth + 1)

    def _blame_order(self, order: Dependency, actions: Sequence[Reaction], node: str) -> list[Factor]:
        first = order.primaries[0]
        own, other = (self.settings.read_meta(name, "interleave", "clone") for name in (order.resource, first))
        constraint = remove_constraint(self.settings, order.ids[0], "after", order.resource, first)
        if own and other and not any(node in (action.node, action.target) for action in actions):
            context = (setting for factor in constraint for setting in factor.settings)
            return [] if own.equals("true") else change_option(own, "true", *context)
        return constraint

    def list_unmet_orders(self, resource: str) -> list[Factor]:
        """Return the one-way orders that let a resource run on, but turn its restart into a stop."""
        orders = (each for each in self._by_dependent.get(resource, ()) if each.kind == "order" and each.spares_active)
        unmet = (each for each in orders if not any(self._list_places(n, each.primary_role) for n in each.primaries))
        return [
            factor
            for order in unmet
            for factor in remove_constraint(self.settings, order.ids[0], "after", resource, order.primaries[0])
        ]

    def list_limits(self, reaction: Reaction) -> list[Factor]:
        """Return the limit on the instances of a clone that its running or promoted ones exceed."""
        is_unique, is_demoted = self.cib.resources[reaction.resource].is_unique, reaction.kind == "demote"
        limit = self.settings.read_meta(reaction.resource, "promoted-max" if is_demoted else "clone-max", "clone")
        instances = self.placement.status.instances.get(reaction.resource, ())
        active = [each.node for each in instances if each.is_active and (each.role == PROMOTED or not is_demoted)]
        if limit and limit.value.isdecimal() and len(active) > int(limit.value[:9]):
            return change_option(limit, str(len(active)))
        limit = self.settings.read_meta(reaction.resource, "clone-node-max", "clone")
        if limit and is_unique and limit.value.isdecimal() and active.count(reaction.node) > int(limit.value[:9]):
            return change_option(limit, str(len(active)))
        return []

    def list_shortages(self) -> Iterator[Decision]:
        """Yield the clones of the plan that are left too few nodes for their instances, or for their primaries."""
        for name, actions in self.planned.items():
            is_clone = name in self.placement.resources and self.cib.resources[name].is_cloned
            places = len(self.placement.open_nodes(name)) if is_clone else 0
            for entry, most, per_node in LIMITS if places else ():
                total, each = (self.settings.read_meta(name, option, "clone") for option in (most, per_node))
                if total and each and 0 < places * parse_int(each.value) < parse_int(total.value):
                    yield Decision(actions[0], entry, (each,))

    def list_evictions(self, stop: Reaction) -> list[Factor]:
        """Return what makes a resource give way to another one: an anti-colocation, or the capacity of the nodes."""
        if ties := [*self._list_followed([stop.resource], stop)]:
            return ties
        return self.list_lacks(stop.resource)

    def list_lacks(self, resource: str) -> list[Factor]:
        """Return what can leave a resource unplaced although no reason bars it: sums of capacity, or of health."""
        strategy, health = map(self.settings.read_property, ("placement-strategy", "node-health-strategy"))
        units = (self.cib.resources[name] for name in self._list_units_around(resource))
        if not strategy.is_default and any(unit.utilization for unit in units):
            return change_option(strategy, "default", *list_priorities(self.settings, resource))
        is_negative = health.equals("progressive") and self.cib.properties.number("node-health-base") < 0
        return change_option(health, "none", *map(self.settings.read_property, HEALTH_SCORES)) if is_negative else []

    def list_promotion_ties(self, demote: Reaction) -> list[Factor]:
        """Return the constraints that draw the promoted role to the node where it is promoted instead."""
        promotion = next((each for each in self.planned[demote.resource] if each.kind == "promote"), None)
        move = demote._replace(target=promotion.target if promotion else "")
        units = [demote.resource]
        ties = *self._list_followed(units, move, PROMOTED), *self._list_demoting_ties(demote)
        return [*dict.fromkeys((*ties, *self._list_preferences(units, move, PROMOTED)))]

    def _list_demoting_ties(self, demote: Reaction) -> Iterator[Factor]:
        """Yield the colocations that want the unpromoted role on the node."""
        for each in self.cib.colocations:
            if each.role == UNPROMOTED and each.score > 0 and demote.resource in self.cib.units(each.resource):
                places = (self._list_places(name, each.primary_role) for name in self.cib.units(each.primary))
                if any(demote.node in nodes for nodes in places):
                    yield from remove_constraint(self.settings, each.id, "with", each.resource, each.primary)

    def list_attractions(self, move: Reaction) -> list[Factor]:
        """Return what made the target of a move the better node: constraints, and too little stickiness."""
        top = [*self.cib.ancestors(self.cib.resources[move.resource])][-1]
        units = self.cib.units(top.id)
        ties = [*self._list_followed(units, move), *self._list_followers(units, move)]
        if top.kind == "group" and self._joins_its_group(units, move):
            return [*dict.fromkeys(ties)]  # the group draws the member, whatever its own scores are
        found = [*dict.fromkeys((*ties, *self._list_preferences(units, move), *self._list_health(move)))]
        stickiness = self.settings.read_meta(move.resource, "resource-stickiness")
        if stickiness is None or stickiness.equals(str(INFINITY)):
            return found
        stickiness = stickiness if stickiness.is_set else stickiness._replace(owner=top.id)
        strategy = None if found else self.settings.read_property("placement-strategy")
        if strategy and strategy.is_default and parse_score(stickiness.value) > 1:
            return []  # an even spread does not outweigh it, so something unknown did
        # No stickiness outweighs a mandatory tie; but without any, nothing would keep the resource in its place.
        is_forced = any(map(_is_mandatory, found)) and parse_score(stickiness.value) > 0
        return found if is_forced else [*found, *change_option(stickiness, str(INFINITY), strategy)]

    def _joins_its_group(self, members: Sequence[str], move: Reaction) -> bool:
        """Return whether another member of the group is already running on the target of a move."""
        others = (self.placement.resources.get(name) for name in members if name != move.resource)
        return any(other and move.target in other.running_on for other in others)

    def _list_health(self, move: Reaction) -> list[Factor]:
        """Return the health strategy, if the nodes of a move differ in their health."""
        strategy = self.settings.read_property("node-health-strategy")
        here, there = (
            {name: each.value for name, each in self.cib.nodes[node].attributes.items() if name.startswith("#health")}
            for node in (move.node, move.target)
        )
        scores = map(self.settings.read_property, HEALTH_SCORES)
        return [] if strategy.is_default or here == there else change_option(strategy, "none", *scores)

    def list_strong_preferences(self, move: Reaction) -> list[Factor]:
        """Return the preferences for the target of a move that outweigh the stickiness."""
        units = self._list_units_around(move.resource)
        stickiness = self.cib.resources[move.resource].meta.text("resource-stickiness")
        return [*self._list_preferences(units, move, margin=parse_score(stickiness) * len(units))]

    def _list_units_around(self, resource: str) -> tuple[str, ...]:
        return self.cib.units([*self.cib.ancestors(self.cib.resources[resource])][-1].id)

    def _list_preferences(
        self, units: Sequence[str], move: Reaction, role: str = STARTED, margin: int = 0
    ) -> Iterator[Factor]:
        for each in self.cib.locations:
            here, there = each.scores.get(move.node, 0), each.scores.get(move.target, 0)
            if (
                there > here + margin
                and here > -INFINITY
                and each.role == role
                and not {*units}.isdisjoint(self.cib.units(each.resource))
            ):
                relation, node = ("prefers", move.target) if there > 0 else ("avoids", move.node)
                yield from remove_constraint(self.settings, each.id, relation, each.resource, node)

    def _list_followed(self, units: Sequence[str], move: Reaction, role: str = STARTED) -> Iterator[Factor]:
        """Yield the colocations with what goes to the target, or with what comes to the node."""
        for each in self.cib.colocations:
            if (each.role == PROMOTED) != (role == PROMOTED) or {*units}.isdisjoint(self.cib.units(each.resource)):
                continue
            actions = [action for name in self.cib.units(each.primary) for action in self.planned.get(name, ())]
            places = {
                node for name in self.cib.units(each.primary) for node in self._list_places(name, each.primary_role)
            }
            if each.score > 0 and move.node not in places and (actions or move.target in places):
                yield from remove_constraint(self.settings, each.id, "with", each.resource, each.primary)
            elif each.score < 0 and move.node in places:
                yield from remove_constraint(self.settings, each.id, "apart", each.resource, each.primary)

    def _list_places(self, resource: str, role: str) -> set[str]:
        """Return where a resource has a role after the plan."""
        state, actions = self.placement.resources.get(resource), self.planned.get(resource, ())
        if role == PROMOTED:
            lost = {action.node for action in actions if action.kind in ("demote", "stop", "move")}
            return {*(state.promoted_on if state else ())} - lost | {a.target for a in actions if a.kind == "promote"}
        lost = {action.node for action in actions if action.kind in ("stop", "move")}
        gained = {action.target for action in actions if action.kind in ("start", "move")}
        return {*(state.running_on if state else ())} - lost | gained

    def _list_followers(self, units: Sequence[str], move: Reaction) -> Iterator[Factor]:
        """Yield the influence of what has to run with the resource, and cannot run on its node."""
        for each in self._dependencies:
            is_follower = each.kind != "order" and each.attribute and each.influence and each.primaries[0] in units
            reasons = self.placement.reasons(each.resource) if is_follower else ()
            own = [reason for reason in reasons if reason.node == move.node and reason.role == STARTED]
            if any(not reason.after for reason in own) and self.placement.open_nodes(each.resource):
                constraint = self.settings.read_constraint(each.ids[0], "with", each.resource, each.primaries[0])
                if constraint and "influence" in dict(constraint.options):
                    yield Factor((constraint,), ("modify", constraint.element, "influence", "false"))
                    continue
                threshold = self.settings.read_meta(each.resource, "migration-threshold")
                count = self.placement.status.fail_counts.get(each.resource, {}).get(move.node)
                is_counted = any(reason.kind == "fail-count" for reason in own) and count and count.count < INFINITY
                critical = self.settings.read_meta(each.resource, "critical")
                yield from change_option(critical, "false", constraint, threshold if is_counted else None)


def _is_mandatory(factor: Factor) -> bool:
    setting = factor.settings[0]
    if isinstance(setting, OptionValue):
        return setting.scope != "cluster"  # health gives scores
    return {"score", "score-attribute"}.isdisjoint(dict(setting.options))
