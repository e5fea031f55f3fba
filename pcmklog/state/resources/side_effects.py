"""Restarts of resources that ran well and stayed on their node, only because an order ties them to another one."""

from collections.abc import Iterator, Sequence
from math import inf
from typing import TYPE_CHECKING, Literal, NamedTuple

from pcmklog.common.windows import ROUNDING_S, SLOW_OPERATION_S, SLOW_REACTION_S
from pcmklog.database.near import has_time_between
from pcmklog.database.rows import group_rows
from pcmklog.model import Line
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.state.resources.tables import NO_SERVICES, Run, index_services, list_runs
from pcmklog.state.resources.transitions import Move, Transition, list_transitions
from pcmklog.store import Store, once

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib, Order

MAX_EXAMINED = 20
"""For so many transitions with restarts, the latest, the CIB is read."""
REQUIRED = "required"  # as in "due to required db start"; pacemaker 2.0 to 3.0: lib/pengine, pe__action2reason


class SideEffect(NamedTuple):
    """The restart that a `plan` has because of what happened to `first` on other nodes, and the `run` that it ended.

    `resources` were restarted with it on that node, and `clones` are those around them that lack `interleave`.
    Without a CIB the `order` and its `line` are not known.
    """

    variant: Literal["not-interleaved", "moved", "other-instance"]
    plan: Move
    run: Run
    first: str
    resources: tuple[str, ...]
    order: Order | None = None
    line: Line | None = None
    clones: tuple[str, ...] = ()


def list_uninterleaved_orders(cib: Cib) -> list[Order]:
    """Return the mandatory orders that tie each instance of a clone to the start of all instances of another."""
    clones = {name: one for name, one in cib.resources.items() if one.kind == "clone"}
    return [
        order
        for order in cib.orders
        if order.is_mandatory
        and order.requires_all
        and order.first_action == order.then_action == "start"
        and {order.first[0], order.then} <= clones.keys()
        and not clones[order.then].meta.flag("interleave")
        and not clones[order.first[0]].meta.number("clone-min")
    ]


@once
def find_side_effects(store: Store) -> list[SideEffect]:
    """Return the restarts that were carried out, in order of time."""
    if not store.has("resource.restart_planned"):
        return []
    transitions = list_transitions(store)
    ends = [*(one.ts for one in transitions[1:]), inf]
    planned = [(one, end) for one, end in zip(transitions, ends, strict=False) if any(map(is_implied, one.moves))]
    found = (effect for one, end in planned[-MAX_EXAMINED:] for effect in _examine_transition(store, one, end))
    return list({effect.run: effect for effect in found}.values())


def is_implied(move: Move) -> bool:
    """Return whether a restart may follow from an order; old releases log no reason."""
    return move.action == "restart" and (not move.reason or move.reason.startswith(REQUIRED))


def _examine_transition(store: Store, transition: Transition, until: float) -> Iterator[SideEffect]:
    since, until = transition.ts - ROUNDING_S, min(until + ROUNDING_S, transition.ts + SLOW_OPERATION_S)
    services = {name for name, one in index_services(store).items() if one.form not in NO_SERVICES}
    ended = {
        (run.resource, run.node): run
        for run in list_runs(store)
        if run.role == "started" and run.ending in ("stopped", "recovery") and since <= (run.until or inf) <= until
    }
    chosen = (find_input(store, transition.ts + ROUNDING_S) or find_input(store)) if ended else None
    cib = load_cib(store, chosen.source) if chosen else None
    for node, plans in group_rows(filter(is_implied, transition.moves), "source").items():
        names = tuple(dict.fromkeys(strip_instance(plan.resource) for plan in plans))
        for plan in plans:
            name = strip_instance(plan.resource)
            if name not in services or (run := ended.get((name, node))) is None:
                continue
            if chosen and cib:
                effect = _blame_order(cib, transition, SideEffect("moved", plan, run, "", names))
                effect = (
                    effect._replace(line=Line(chosen.source, effect.order.line)) if effect and effect.order else None
                )
            else:
                effect = _blame_other_instance(transition, SideEffect("other-instance", plan, run, "", names))
            if effect and not (effect.variant == "moved" and _is_recovery(store, transition, run)):
                yield effect
                break


def _blame_order(cib: Cib, transition: Transition, restart: SideEffect) -> SideEffect | None:
    """Return a restart with the order whose first resource was only moved, or only changed on other nodes."""
    loose, node = list_uninterleaved_orders(cib), restart.run.node
    named = {*cib.units(strip_instance(_name_required(restart.plan)))}
    for order in (one for one in cib.orders if one.is_mandatory and restart.run.resource in cib.units(one.then)):
        units = {unit for name in order.first for unit in cib.units(name)}
        moves = [move for move in transition.moves if strip_instance(move.resource) in units]
        if not moves or (restart.plan.reason and named.isdisjoint(units)):
            continue
        found = restart._replace(first=order.first[0], order=order)
        if order in loose and not _touches_node(moves, node):
            restarted = (one.then for one in loose if not {*cib.units(one.then)}.isdisjoint(restart.resources))
            return found._replace(variant="not-interleaved", clones=tuple(dict.fromkeys((order.then, *restarted))))
        if restart.plan.reason and all(move.action == "move" for move in moves):
            return found
    return None


def _blame_other_instance(transition: Transition, restart: SideEffect) -> SideEffect | None:
    """Return the restart of a clone's instance for another clone, if nothing else was to happen on its node."""
    others = [move for move in transition.moves if not is_implied(move)]
    is_for_clone = restart.plan.resource != restart.run.resource and restart.plan.reason.endswith(" running")
    has_start = any(move.action == "start" and strip_instance(move.resource) != move.resource for move in others)
    if is_for_clone and has_start and not _touches_node(others, restart.run.node):
        return restart._replace(first=_name_required(restart.plan))
    return None


def _name_required(plan: Move) -> str:
    return next(iter(plan.reason.split()[1:]), "")


def _touches_node(moves: Sequence[Move], node: str) -> bool:
    return any(node in (move.source, move.target) for move in moves)


def _is_recovery(store: Store, transition: Transition, run: Run) -> bool:
    """Return whether a failure or the loss of a node explains a transition."""
    if run.ending != "stopped" or transition.fences or any(move.action == "recover" for move in transition.moves):
        return True
    return has_time_between(_list_failure_times(store), transition.ts - SLOW_REACTION_S, transition.ts + ROUNDING_S)


@once
def _list_failure_times(store: Store) -> list[float]:
    return sorted(run.until for run in list_runs(store) if run.until is not None and run.ending != "stopped")
