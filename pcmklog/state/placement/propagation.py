"""Pass reasons on along groups, colocations, orders and remote connections until nothing changes."""

from collections import Counter, defaultdict, deque
from collections.abc import Iterator
from itertools import pairwise
from typing import NamedTuple

from pcmklog.parsers.cib.model import Cib, Colocation, Order, Resource
from pcmklog.parsers.cib.values import INFINITY, PROMOTED, STARTED, UNPROMOTED, parse_bool, parse_int
from pcmklog.state.placement.reasons import Reason, Strikes
from pcmklog.state.placement.status import Status, is_managed
from pcmklog.words import listing

FIRST, LAST = slice(1), slice(-1, None)
ROLES_OF_ACTIONS = {"start": STARTED, "promote": PROMOTED}


class Dependency(NamedTuple):
    """`resource` needs one of `primaries`; `text` says so, up to the relative clause about the primary.

    With an `attribute` it needs it on a node that has the same value of that node attribute, else on any `minimum`
    nodes.  One that `spares_active` only keeps the resource from starting.  Without `influence` the primary
    does not move for its sake.
    """

    kind: str
    resource: str
    primaries: tuple[str, ...]
    ids: tuple[str, ...]
    text: str
    role: str = STARTED
    primary_role: str = STARTED
    attribute: str = ""
    minimum: int = 1
    spares_active: bool = False
    influence: bool = True


def list_dependencies(cib: Cib) -> list[Dependency]:
    """Return all mandatory dependencies between primitives and bundles."""
    found = [each for resource in cib.resources.values() for each in _depend_on_members(cib, resource)]
    for resource in (*cib.resources.values(), *cib.implicit.values()):
        if resource.container and cib.units(resource.id) == (resource.id,):
            text = f"{resource.id} needs its container {resource.container}"
            found += [
                Dependency("order", resource.id, (unit,), (unit,), text) for unit in cib.units(resource.container)[-1:]
            ]
    found += [each for colocation in cib.colocations for each in _depend_by_colocation(cib, colocation)]
    return found + [each for order in cib.orders for each in _depend_by_order(cib, order)]


def _get_resource(cib: Cib, name: str) -> Resource:
    return cib.resources.get(name) or cib.implicit[name]


def _is_chained(resource: Resource) -> bool:
    """Return whether each member of a group depends on the one before it."""
    return resource.meta.flag("collocated", default=True) or resource.meta.flag("ordered", default=True)


def _depend_on_members(cib: Cib, group: Resource) -> Iterator[Dependency]:
    if group.kind != "group" or not _is_chained(group):
        return
    attribute = "#uname" if group.meta.flag("collocated", default=True) else ""
    members = cib.units(group.id)
    for previous, member in pairwise(members):
        text = f"group {group.id} starts {member} only after {previous}"
        for role in (STARTED, PROMOTED) if group.is_promotable else (STARTED,):
            influence = cib.resources[member].meta.flag("critical", default=True)
            yield Dependency(
                "group", member, (previous,), (group.id,), text, role, role, attribute, influence=influence
            )


def _select_units(cib: Cib, name: str, end: slice) -> tuple[str, ...]:
    """Return the first or last member of a group, which stands for the others, or else all units of a resource."""
    units = cib.units(name)
    parent = cib.resources.get(_get_resource(cib, units[0]).parent) if units else None
    if parent is None or not _is_chained(parent):
        return units
    if end == FIRST:  # what a group depends on passes by members that the cluster leaves alone
        units = tuple(unit for unit in units if is_managed(cib, _get_resource(cib, unit))) or units
    return units[end]


def _name_role(name: str, role: str) -> str:
    return f"the promoted {name}" if role == PROMOTED else name


def pair_units(cib: Cib, colocation: Colocation, primary_end: slice) -> Iterator[tuple[str, str, str, str]]:
    """Yield dependent, primary and their roles, unless the colocation is about a role that one of them cannot have."""
    if colocation.role == UNPROMOTED:
        return
    role, primary_role = (each if each == PROMOTED else STARTED for each in (colocation.role, colocation.primary_role))
    for unit in _select_units(cib, colocation.resource, FIRST):
        for primary in _select_units(cib, colocation.primary, primary_end):
            roles = ((unit, role), (primary, primary_role))
            if unit != primary and all(r == STARTED or _get_resource(cib, name).is_promotable for name, r in roles):
                yield unit, primary, role, primary_role


def has_influence(cib: Cib, colocation: Colocation) -> bool:
    """Return whether a running primary takes the preferences of the dependent resource into account."""
    is_critical = _get_resource(cib, colocation.resource).meta.flag("critical", default=True)
    return parse_bool(cib.elements[colocation.id].get("influence") if colocation.id else "", default=is_critical)


def _depend_by_colocation(cib: Cib, each: Colocation) -> Iterator[Dependency]:
    for unit, primary, role, primary_role in pair_units(cib, each, LAST) if each.score >= INFINITY else ():
        text = f"constraint {each.id} colocates {_name_role(each.resource, role)} with "
        text += _name_role(each.primary, primary_role)
        yield Dependency(
            "colocation", unit, (primary,), (each.id,), text, role, primary_role, each.node_attribute,
            influence=has_influence(cib, each),
        )  # fmt: skip


def _depend_by_order(cib: Cib, order: Order) -> Iterator[Dependency]:
    role, first_role = ROLES_OF_ACTIONS.get(order.then_action), ROLES_OF_ACTIONS.get(order.first_action)
    if not order.is_mandatory or role is None or first_role is None:
        return
    first, then = _get_resource(cib, order.first[0]), _get_resource(cib, order.then)
    if (first_role == PROMOTED and not first.is_promotable) or (role == PROMOTED and not then.is_promotable):
        return
    text = f"ordering constraint {order.id} {order.then_action}s {order.then} only after "
    text += _name_role(" or ".join(order.first), first_role)
    lasts = [_select_units(cib, name, LAST) for name in order.first]
    choices = [tuple(unit for units in lasts for unit in units)] if len(lasts) > 1 else [(unit,) for unit in lasts[0]]
    is_interleaved = first.kind == then.kind == "clone" and then.meta.flag("interleave") and order.requires_all
    minimum = max(first.meta.number("clone-min"), 1) if first.kind == "clone" and len(lasts) == 1 else 1
    attribute = "#uname" if is_interleaved and not first.meta.number("clone-min") and first_role == STARTED else ""
    for unit in _select_units(cib, order.then, FIRST):
        for primaries in filter(None, choices):
            yield Dependency(
                "order", unit, primaries, (order.id,), text, role, first_role, attribute, minimum,
                spares_active=not order.is_symmetrical,
            )  # fmt: skip


def propagate(cib: Cib, status: Status, strikes: Strikes, dependencies: list[Dependency]) -> None:
    """Add the reasons that follow from those in `strikes`."""
    _Propagation(cib, status, strikes, dependencies).run()


class _Propagation:
    def __init__(self, cib: Cib, status: Status, strikes: Strikes, dependencies: list[Dependency]) -> None:
        self.cib, self.status, self.strikes = cib, status, strikes
        self.dependencies = dependencies
        self.dependents: dict[str, list[Dependency]] = defaultdict(list)
        for dependency in dependencies:
            for primary in dependency.primaries:
                self.dependents[primary].append(dependency)
        self.queue = deque(status.resources)
        self.queued = set(self.queue)
        self.settled: set[Dependency | str] = set()  # dependencies and remote nodes that have nothing more to give

    def run(self) -> None:
        self._drain()
        # The rest depends on where other resources are and may stay, so all that drives those away comes first.
        for dependency in self.dependencies:
            if not dependency.influence and dependency.attribute == "#uname":
                self._apply_without_influence(dependency)
                self._drain()
        if self.cib.properties.text("placement-strategy", "default") != "default":
            self._apply_used_capacity()
            self._drain()
        for colocation in self.cib.colocations:
            if colocation.score <= -INFINITY:
                self._apply_anti_colocation(colocation)
                self._drain()

    def _drain(self) -> None:
        while self.queue:
            name = self.queue.popleft()
            self.queued.discard(name)
            for dependency in self.dependents.get(name, ()):
                if dependency not in self.settled:
                    self._apply(dependency)
            if name in self.strikes.nodes and name not in self.settled and _get_resource(self.cib, name).is_connection:
                self._apply_connection(name)

    def _add(self, reason: Reason, spared: tuple[str, ...] = ()) -> None:
        before = len(self.strikes.reasons[reason.resource])
        self.strikes.add(reason, spared)
        if len(self.strikes.reasons[reason.resource]) > before and reason.resource not in self.queued:
            self.queued.add(reason.resource)
            self.queue.append(reason.resource)

    def _apply(self, each: Dependency) -> None:
        possible = set().union(*(self.strikes.open_nodes(primary, each.primary_role) for primary in each.primaries))
        state = self.status.resources[each.resource]
        # What runs behind a failed resource that the cluster may not recover is not stopped either.
        spares = each.spares_active or any(self.status.resources[name].held_on for name in each.primaries)
        spared = (state.promoted_on if each.role == PROMOTED else state.running_on) if spares else ()
        verb = "be promoted" if each.primary_role == PROMOTED else "run"

        def strike(node: str | None, clause: str) -> None:
            text = f"{each.text}, {clause}"
            reason = Reason(
                each.kind, each.resource, node, each.ids, text, each.role, each.primaries, each.primary_role
            )
            self._add(reason, spared)

        if len(possible) < each.minimum:
            self.settled.add(each)
            if possible:
                strike(None, f"which can {verb} on fewer nodes than its clone-min={each.minimum}")
            elif not self._has_same_reasons(each):
                strike(None, f"which cannot {verb}")
        elif each.attribute:
            own = self.strikes.open_nodes(each.resource, each.role)
            values = {self._get_value(node, each.attribute) for node in possible} if own - possible else set()
            for node in sorted(own - possible):
                if (value := self._get_value(node, each.attribute)) not in values:
                    place = (
                        f"on {node}" if each.attribute == "#uname" else f"where {each.attribute} is {value or 'unset'}"
                    )
                    strike(node, f"which cannot {verb} {place}")

    def _get_value(self, node: str, attribute: str) -> str:
        return self.cib.nodes[node].attributes.text(attribute).lower()

    def _has_same_reasons(self, each: Dependency) -> bool:
        """Return whether the dependent is already stopped by the very facts that stop its primary."""
        if self.strikes.open_nodes(each.resource, each.role):
            return False
        own = {reason.identity for reason in self.strikes.select(each.resource, each.role)}
        theirs = (self.strikes.select_decisive(primary, each.primary_role) for primary in each.primaries)
        return all(reason.identity in own for reasons in theirs for reason in reasons)

    def _apply_connection(self, node: str) -> None:
        """Strike out a remote or guest node whose connection cannot run."""
        if self.strikes.open_nodes(node):
            return
        self.settled.add(node)
        kind, how = ("shutdown", "must shut down") if self.status.nodes[node].is_online else ("offline", "is offline")
        text = f"{node} {how} because its connection resource cannot run"
        for name in self.status.resources:
            if node in self.strikes.open_nodes(name):
                self._add(Reason(kind, name, node, (), text, after=(node,)))

    def _apply_without_influence(self, each: Dependency) -> None:
        """Limit a resource to where its primary runs, if that will not move to make room for it."""
        (primary,) = each.primaries
        staying = self.strikes.open_nodes(primary).intersection(self.status.resources[primary].running_on)
        own = self.strikes.open_nodes(each.resource, each.role)
        if staying and not staying & own and not _get_resource(self.cib, primary).is_cloned:
            text = f"{each.text}, which stays on {listing(sorted(staying))} (critical or influence is false)"
            for node in sorted(own):
                self._add(Reason(each.kind, each.resource, node, each.ids, text, each.role))

    def _apply_used_capacity(self) -> None:
        """Strike out for stopped resources the nodes that are filled by those of the same or a higher priority."""
        used: dict[tuple[str, str], Counter[int]] = defaultdict(Counter)  # by node and measure, then by priority
        resources = [(_get_resource(self.cib, name), state) for name, state in self.status.resources.items()]
        for resource, state in resources:
            for node in self.strikes.open_nodes(resource.id).intersection(state.running_on):
                for name, need in resource.utilization.items():
                    used[node, name][resource.meta.number("priority")] += parse_int(need.value)
        for resource, state in resources:
            own = resource.meta.number("priority")
            for name, need in () if state.running_on else resource.utilization.items():
                for node in sorted(self.strikes.open_nodes(resource.id)):
                    capacity = self.cib.nodes[node].utilization
                    left = capacity.number(name) - sum(n for priority, n in used[node, name].items() if priority >= own)
                    if parse_int(need.value) > left:
                        text = f"{resource.id} needs {name}={need.value}, and the resources on {node} leave only {left}"
                        self._add(Reason("utilization", resource.id, node, (need.id, *capacity.ids(name)), text))

    def _apply_anti_colocation(self, each: Colocation) -> None:
        if each.primary_role == UNPROMOTED:
            return
        for unit, primary, role, primary_role in pair_units(self.cib, each, FIRST):
            taken = self._find_taken_nodes(primary, primary_role)
            state = self.status.resources[unit]
            if len(self.strikes.open_nodes(primary, primary_role)) > len(taken):  # it may yet give way
                taken -= set(state.promoted_on if role == PROMOTED else state.running_on)
            values = {self._get_value(node, each.node_attribute) for node in taken}
            for node in sorted(self.strikes.open_nodes(unit, role)):
                if self._get_value(node, each.node_attribute) in values:
                    text = f"constraint {each.id} keeps {_name_role(each.resource, role)} away from "
                    text += f"{_name_role(each.primary, primary_role)}, which is placed on {node}"
                    self._add(Reason("anti-colocation", unit, node, (each.id,), text, role, subject=each.id))

    def _find_taken_nodes(self, name: str, role: str) -> set[str]:
        """Return the nodes on which a resource is and may stay, or to which it has to go."""
        resource, state = _get_resource(self.cib, name), self.status.resources[name]
        possible = self.strikes.open_nodes(name, role)
        count = resource.meta.number("clone-max", len(self.strikes.nodes)) if resource.is_cloned else 1
        if len(possible) <= (resource.meta.number("promoted-max", 1) if role == PROMOTED else count):
            return set(possible)
        return possible.intersection(state.promoted_on if role == PROMOTED else state.running_on)
