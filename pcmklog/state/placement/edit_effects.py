"""Predict what the scheduler does to the running resources after an edit of the CIB.

The assignment of the resources before the edit is compared with that after it.  A resource that keeps its node still
restarts if it gets new parameters, has a failure that may now be recovered, or is ordered after one that is affected.
Source: pacemaker 2.1.5 lib/pacemaker/pcmk_sched_ordering.c and pcmk_sched_clone.c.
"""

from collections.abc import Collection, Mapping, Sequence
from itertools import pairwise
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.parsers.cib.values import INFINITY, PROMOTED, STARTED
from pcmklog.state.placement.assignment import NOWHERE, Assignment, Nodes, Slot, list_slots
from pcmklog.state.placement.needs import collect_reachable

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib
    from pcmklog.state.placement.explain import Placement

FAILURE_REASONS = ("on-fail", "fail-count", "hard-error", "fatal-error")


class Effects(NamedTuple):
    """The primitives and bundles that an edit may affect.

    `retries` are those `starts` that a failure has kept down, and whose failure is still recorded.  The other fields
    have running resources, each in only one field.
    """

    starts: frozenset[str] = frozenset()
    retries: frozenset[str] = frozenset()
    stops: frozenset[str] = frozenset()  # no node is left for them
    displaced: frozenset[str] = frozenset()  # whether a node is left depends on a tie
    reduced: frozenset[str] = frozenset()  # clones that lose an instance or the promoted role
    moves: frozenset[str] = frozenset()
    restarts: frozenset[str] = frozenset()
    undecided: frozenset[str] = frozenset()  # the edit can reach them, but its effect is not known

    @property
    def interrupted(self) -> frozenset[str]:
        """All running resources that may be interrupted."""
        return self.stops | self.displaced | self.reduced | self.moves | self.restarts | self.undecided


def predict_effects(
    before: Placement, after: Placement, hosts: Mapping[str, set[str]], released: Collection[str] = ()
) -> Effects:
    """Return the effects of an edit.

    `hosts` has the nodes on which each resource works, or on which it is promoted.  The edit frees the `released`
    resources from a constraint that is newer than the CIB, so `before` does not show what holds them in place.
    """
    return _Prediction(before, after, hosts, released).run()


class _Prediction:
    def __init__(
        self, before: Placement, after: Placement, hosts: Mapping[str, set[str]], released: Collection[str]
    ) -> None:
        self._before, self._after, self._cib, self._released = before, after, after.cib, released
        known = (name for name in after.resources if name in before.resources)
        self._units = {name for name in known if not self._cib.resources[name].is_fence_device}
        self._hosts = {name: nodes for name, nodes in hosts.items() if nodes and name in after.resources}
        self._found_dead = set(filter(self._is_found_dead, self._units))
        self._current = self._map_current(after)
        self._old = Assignment(before, self._map_current(before), {})
        self._new = Assignment(after, self._current, {name: self._list_exhausted(name) for name in self._found_dead})

    def run(self) -> Effects:
        """Return the effects.  Of a resource's two roles, that with the more severe effect counts."""
        slots = [slot for slot in list_slots(self._after) if slot.unit in self._units]
        starts = {slot.unit for slot in slots if self._may_start(slot)}
        kinds = self._map_effects(self._list_leaving(slots, has_starts=bool(starts)), starts)
        fields = {kind: frozenset(name for name in kinds if kinds[name] == kind) for kind in {*kinds.values()}}
        return Effects(frozenset(starts), frozenset(filter(self._was_held_by_failure, starts)), **fields)

    def _list_leaving(self, slots: Sequence[Slot], *, has_starts: bool) -> list[Slot]:
        """Return the slots that may lose a node.  Each of them changes the load, which can decide a tie for others."""
        leaving = [slot for slot in slots if self._may_leave(slot, is_load_changed=has_starts)]
        if leaving or self._after.resources.keys() != self._before.resources.keys() or self._starts_fence_device():
            return [slot for slot in slots if self._may_leave(slot, is_load_changed=True)]
        return leaving

    def _map_effects(self, leaving: Sequence[Slot], starts: set[str]) -> dict[str, str]:
        """Return the field of `Effects` for each running resource that may be interrupted."""
        kinds: dict[str, str] = {}
        for slot in leaving:
            kinds.setdefault(slot.unit, self._classify(slot))
        reduced = {name for name, kind in kinds.items() if kind == "reduced"}
        thinned = reduced.difference(slot.unit for slot in leaving if slot.role == PROMOTED)
        recovered = {name for name in self._units if self._is_recovered(name)}
        for name in self._find_restarts({*kinds, *recovered}, starts, thinned - recovered):
            kinds.setdefault(name, "restarts")
        for name in self._find_restarts(self._find_undecided(), set(), set()):
            kinds.setdefault(name, "undecided")
        return kinds

    # ------------------------------------------------------------------ the state before the scheduler reacts

    def _map_current(self, placement: Placement) -> dict[Slot, Nodes]:
        """Return where each slot is active.  A failed resource keeps its stickiness until it is stopped."""
        current: dict[Slot, Nodes] = {}
        for name, state in placement.resources.items():
            hosts = frozenset(self._hosts.get(name, ()))
            if hosts and state.is_promotable:
                current[Slot(name)] = hosts.union(state.running_on)
                current[Slot(name, PROMOTED)] = hosts if state.promoted_on else NOWHERE
            elif hosts:
                current[Slot(name)] = hosts
            elif state.failed_on or name in self._found_dead:
                current[Slot(name)] = frozenset(state.running_on)
        return current

    def _is_found_dead(self, name: str) -> bool:
        """Return whether a changed monitor runs on a resource that is down, although the CIB has it running."""
        if name in self._hosts or not self._after.resources[name].running_on:
            return False
        old, new = (
            {op for op in placement.cib.resources[name].operations if op.interval_ms and op.enabled}
            for placement in (self._before, self._after)
        )
        return bool(new - old)

    def _list_exhausted(self, name: str) -> list[str]:
        """Return the nodes on which one more failure of a resource reaches its migration threshold."""
        threshold = self._cib.resources[name].meta.number("migration-threshold")
        counts = {node: failures.count for node, failures in self._after.status.fail_counts.get(name, {}).items()}
        return [node for node in self._after.resources[name].running_on if 0 < threshold <= counts.get(node, 0) + 1]

    def _is_free(self, name: str) -> bool:
        """Return whether a resource is running, and the cluster may stop it."""
        state = self._after.resources[name]
        return name in self._hosts and state.is_managed and not self._hosts[name] <= {*state.held_on}

    # ------------------------------------------------------------------ what starts and what leaves its node

    def _is_reassigned(self, slot: Slot) -> bool:
        return slot.unit in self._released or self._old.outcomes.get(slot) != self._new.outcomes[slot]

    def _is_rescored(self, slot: Slot) -> bool:
        return self._old.scores.get(slot) != self._new.scores[slot]

    def _starts_fence_device(self) -> bool:
        return any(self._is_reassigned(Slot(name)) for name in self._after.resources.keys() - self._units)

    def _may_start(self, slot: Slot) -> bool:
        """Return whether the edit lets a resource start, or a clone gain an instance or the promoted role."""
        old, new = self._before.resources[slot.unit], self._after.resources[slot.unit]
        is_cloned = self._cib.resources[slot.unit].is_cloned
        if not new.is_managed or (new.held_on and not is_cloned):
            return False
        if slot.unit in self._hosts:
            count = len(self._current.get(slot, NOWHERE))
            return self._is_reassigned(slot) and any(len(nodes) > count for nodes in self._new.outcomes[slot])
        is_unblocked = (old.is_managed, old.held_on, old.failed_on) != (new.is_managed, new.held_on, new.failed_on)
        is_affected = is_unblocked or slot.unit in self._found_dead or self._is_reassigned(slot)
        return is_affected and any(self._new.outcomes[slot])

    def _may_leave(self, slot: Slot, *, is_load_changed: bool) -> bool:
        """Return whether a running slot may lose a node.  What the scheduler would do anyway does not count."""
        outcomes, current = self._new.outcomes[slot], self._current.get(slot, NOWHERE)
        if not self._is_free(slot.unit) or all(current <= nodes for nodes in outcomes):
            return False
        is_tied = len(outcomes) > 1
        if is_tied and is_load_changed:
            return True
        is_changed = self._is_reassigned(slot) or self._is_rescored(slot)
        is_on_many_nodes = slot.role == STARTED and self._cib.resources[slot.unit].is_cloned
        if is_changed and is_on_many_nodes and slot.unit not in self._released:
            kept_before = current.intersection(self._old.scores[slot])
            return any(kept_before - nodes for nodes in outcomes)
        return is_changed

    def _classify(self, slot: Slot) -> str:
        """Return the field of `Effects` for a slot that may lose a node."""
        outcomes = self._new.outcomes[slot]
        if slot.role == STARTED and NOWHERE in outcomes:
            return "displaced" if any(outcomes) else "stops"
        return "reduced" if min(map(len, outcomes)) < len(self._current[slot]) else "moves"

    def _was_held_by_failure(self, name: str) -> bool:
        old, new = (_list_failure_barriers(placement, name) for placement in (self._before, self._after))
        return bool(self._after.resources[name].failures) and bool(old - new)

    # ------------------------------------------------------------------ what restarts

    def _is_recovered(self, name: str) -> bool:
        """Return whether a running resource restarts for new parameters, or for a failure that now counts."""
        if not self._is_free(name):
            return False
        old, new = self._before.resources[name], self._after.resources[name]
        pending = {*old.failed_on}.difference(old.held_on)
        has_new_failure = bool({*new.failed_on}.difference(new.held_on, pending))
        return has_new_failure or _read_parameters(self._before.cib, name) != _read_parameters(self._cib, name)

    def _find_undecided(self) -> set[str]:
        """Return the resources whose place depends on the order in which Pacemaker assigns a clone's instances.

        That order matters if a clone prefers some nodes, gets a new dependent, or has certain negative colocations.
        """
        cib, found = self._cib, set[str]()
        touched = {slot.unit for slot in self._new.scores if self._is_reassigned(slot) or self._is_rescored(slot)}
        known = {colocation._replace(line=0) for colocation in self._before.cib.colocations}
        for colocation in cib.colocations:
            dependents, primaries = cib.units(colocation.resource), cib.units(colocation.primary)
            units = self._units.intersection((*dependents, *primaries))
            clones = {name for name in units if cib.resources[name].is_cloned}
            if colocation._replace(line=0) not in known:
                found |= clones.intersection(primaries)
                touched |= units
            is_optional = colocation.score > -INFINITY
            is_promotable = any(cib.resources[name].is_promotable for name in clones)
            repels_clone = bool(clones) and colocation.score < 0 and (is_optional or is_promotable)
            if repels_clone and not touched.isdisjoint(units):
                found |= units
        found.update(name for name in touched & self._units if self._may_shuffle(name))
        return set(filter(self._is_free, found))

    def _may_shuffle(self, name: str) -> bool:
        """Return whether Pacemaker 2.1.5 may move a clone's running instance to a node that scores higher."""
        if not self._cib.resources[name].is_cloned or not self._is_free(name):
            return False
        scores, current = self._new.scores[Slot(name)], self._current[Slot(name)]
        occupied = [score for node, score in scores.items() if node in current]
        if not occupied:
            return False
        old_scores = self._old.scores[Slot(name)]
        if any(old_scores.get(node) != scores[node] for node in current & scores.keys()):
            return max(scores.values()) > min(occupied)
        return any(score > min(occupied) for node, score in scores.items() if node not in current)

    def _find_restarts(self, interrupted: set[str], starts: set[str], thinned: set[str]) -> set[str]:
        """Return the running resources that a group or a mandatory order puts after one that starts or stops.

        The `thinned` clones only lose some instances, which affects no resource that is not itself a clone.
        """
        cib, later = self._cib, self._map_implicit_orders()
        growing = starts.intersection(self._hosts)
        sources = interrupted | (starts - growing)
        for order in cib.orders:
            if not (order.is_mandatory and order.is_symmetrical and order.then in cib.resources):
                continue
            firsts = [unit for name in order.first for unit in cib.units(name)]
            then_resource = cib.resources[order.then]
            for first in firsts:
                if then_resource.is_cloned or first not in thinned:
                    later.setdefault(first, set()).update(cib.units(order.then))
            waits_for_all = then_resource.is_cloned and not then_resource.meta.flag("interleave")
            if waits_for_all and not growing.isdisjoint(firsts):
                sources.update(cib.units(order.then))
        later[""] = sources  # a common root lets one search cover all of them
        return set(filter(self._is_free, collect_reachable(later, "") & self._units))

    def _map_implicit_orders(self) -> dict[str, set[str]]:
        """Return what follows each resource in its group, or runs on the remote or guest node that it provides."""
        later: dict[str, set[str]] = {}
        for resource in self._cib.resources.values():
            if resource.kind == "group" and resource.meta.flag("ordered", default=True):
                for first, then in pairwise(self._cib.units(resource.id)):
                    later.setdefault(first, set()).add(then)
            if node := resource.id if resource.is_connection else resource.meta.text("remote-node"):
                guests = (name for name, nodes in self._hosts.items() if node in nodes)
                later.setdefault(resource.id, set()).update(guests)
        return later


def _read_parameters(cib: Cib, name: str) -> dict[str, str]:
    return {key: pair.value for key, pair in cib.resources[name].parameters.items()}


def _list_failure_barriers(placement: Placement, name: str) -> set[tuple[str, str | None]]:
    """Return how its own failures keep a resource from being started."""
    state = placement.resources[name]
    barriers = {(reason.kind, reason.node) for reason in placement.reasons(name) if reason.kind in FAILURE_REASONS}
    blocked = {*state.held_on}.intersection(state.failed_on) if state.is_managed else set()
    return barriers | {("blocked", node) for node in blocked}
