"""Explain what happened: moves, restarts and stops that the scheduler planned, and fencing."""

from collections import defaultdict, deque
from collections.abc import Collection, Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple

from pcmklog.common.times import are_near, is_after, is_at_or_after, require_time, unknown_first
from pcmklog.incidents.impact.decisions import select_decisions
from pcmklog.parsers.cib.values import INFINITY, PROMOTED, STARTED
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.query.transitions.select import Plan, find_transitions
from pcmklog.query.why.chains import Chains, Json, format_time, list_failures
from pcmklog.report.data.postmortem.reactions import write_settings
from pcmklog.report.narrative.clauses.decisions import describe_decision
from pcmklog.report.transitions import TRIGGERS
from pcmklog.state.placement.explain import Placement
from pcmklog.state.placement.history import SCHEDULER_INPUT, find_input, list_inputs, load_placement
from pcmklog.state.placement.propagation import Dependency, list_dependencies
from pcmklog.state.placement.reasons import Reason
from pcmklog.state.placement.roots import list_node_reasons
from pcmklog.state.reactions.history import add_origins, list_plan_decisions
from pcmklog.state.resources.transitions import Move, Transition, list_transitions
from pcmklog.store import Row, Store
from pcmklog.words import join_in_order, shown_in

MAX_EVENTS = 5
MAX_COMPARED = 30  # scheduler inputs that are searched for a move where no log tells of one
MAX_LOGGED = 6
MAX_FOLLOWED = 50  # resources around one that moves, in search of the cause
REPLANNED_S = 60.0  # within which the same action is taken to be planned again, not anew
ACTIONS = frozenset({"stop", "move", "recover", "restart", "demote"})
PLANNED, COMPARED = "Pacemaker planned to", "The next scheduler input shows that Pacemaker decided to"
NO_INPUT = "The bundle lacks the scheduler input of this transition, so only the log shows why."
BY_SCORES = "pcmklog found no ban from the node, so scores decided, such as preferences, stickiness or an even spread."
NO_CAUSE = "The CIB shows no failure. A changed parameter or a request can also restart a resource."


class Departure(NamedTuple):
    """The moves of one transition that concern the subject, and the input that it was calculated from."""

    ts: float
    moves: list[Move]
    source: int | None
    plan: Plan | None = None
    transition: Transition | None = None


def explain_past(answer: Json, store: Store, units: Collection[str] | None, node: str | None, until: float) -> None:
    """Add the last events up to a time: of some primitives, of a node, or without both of everything."""
    planned = _list_plans(store)
    departures = _list_departures(store, planned, units, node, until)
    if not planned and units:
        departures = [*_compare_inputs(store, units, until)]
    fencings = [row for row in store.table("fencing") if units is None or node] if store.has("fencing") else []
    fencings = [row for row in fencings if node in (None, row.target) and not is_after(_get_start(row), until)]
    if node:  # what left a node must not push its fencing out of the list
        departures = departures[max(len(departures) + min(len(fencings), MAX_EVENTS) - MAX_EVENTS, 0) :]
    times = [(_get_start(row), row) for row in fencings] + [(each.ts, each) for each in departures]
    times.sort(key=lambda pair: unknown_first(pair[0]))
    answer["events"] = [
        _explain_departure(store, each) if isinstance(each, Departure) else _explain_fencing(store, each, planned)
        for _, each in times[-MAX_EVENTS:]
    ]
    if len(times) > MAX_EVENTS:
        answer["notes"].append(
            f"These are the last {MAX_EVENTS} of {len(times)} decisions. To see earlier ones, add --at TIME."
        )


def _get_start(fencing: Row) -> float | None:
    start: float | None = fencing.wanted or fencing.tried or fencing.ended
    return start


def _list_plans(store: Store) -> list[Plan]:
    return find_transitions(store, (), "") if any(each.number is not None for each in list_transitions(store)) else []


def _list_departures(
    store: Store, planned: Sequence[Plan], units: Collection[str] | None, node: str | None, until: float
) -> list[Departure]:
    by_time = {(plan.node, plan.ts): plan for plan in planned}
    last_planned: dict[tuple[str, str | None], float] = {}
    found = []
    for transition in list_transitions(store, until=until):
        plan, moves = by_time.get((transition.scheduler, transition.ts)), []
        for move in transition.moves:
            name = strip_instance(move.resource)
            if move.action in ACTIONS and (node == move.source if node else units is None or name in units):
                key = f"{move.action} {name}", move.source
                moves += [move._replace(resource=name)] if move.ts - last_planned.get(key, 0) > REPLANNED_S else []
                last_planned[key] = move.ts
        if moves:
            found.append(Departure(transition.ts, moves, plan.source if plan else None, plan, transition))
    return found


def _compare_inputs(store: Store, units: Collection[str], until: float) -> Iterator[Departure]:
    """Yield the last time that one of the units left a node, as two successive scheduler inputs show it."""
    inputs = [each for each in list_inputs(store) if each.kind == SCHEDULER_INPUT and each.ts and each.ts <= until]
    for later, earlier in pairwise(reversed(inputs[-MAX_COMPARED:])):
        after, before = load_placement(store, later.source), load_placement(store, earlier.source)
        moves = [*_compare_states(before, after, units, require_time(earlier.ts))] if before and after else []
        if moves:
            yield Departure(require_time(earlier.ts), moves, earlier.source)
            return


def _compare_states(before: Placement, after: Placement, units: Collection[str], ts: float) -> Iterator[Move]:
    for unit in units:
        old, new = before.resources.get(unit), after.resources.get(unit)
        if old and new:
            target = next((node for node in new.running_on if node not in old.running_on), None)
            for node in old.running_on:
                if node not in new.running_on:
                    yield Move(unit, "move" if target else "stop", node, target, ts, 0)
                elif node in old.promoted_on and node not in new.promoted_on:
                    yield Move(unit, "demote", node, None, ts, 0)


def _describe_moves(moves: Sequence[Move]) -> str:
    names: dict[tuple[str, str], dict[str, None]] = {}
    for move in moves:
        place = (
            f" from {move.source} to {move.target}" if move.target not in (None, move.source) else f" on {move.source}"
        )
        names.setdefault((move.action, place if move.source else ""), {})[move.resource] = None
    return ", and to ".join(f"{action} {join_in_order(each)}{place}" for (action, place), each in names.items())


def _make_event(store: Store, ts: float | None, kind: str, summary: str, plan: Plan | None) -> Json:
    # A trigger is a sentence of pcmklog's timeline, so it must not be quoted as a log message.
    logged = [step.text for step in plan.why if step.kind not in TRIGGERS] if plan else []
    return {
        "time": format_time(ts, store.zone),
        "kind": kind,
        "summary": summary,
        "transition": plan.name if plan else None,
        "chain": [],
        "logged": logged[:MAX_LOGGED],
        "decisions": [],
        "note": None,
        "names": [],
    }


def _explain_departure(store: Store, departure: Departure) -> Json:
    moves = departure.moves
    summary = f"{PLANNED if departure.plan else COMPARED} {_describe_moves(moves)}."
    event = _make_event(store, departure.ts, moves[0].action, summary, departure.plan)
    names = (name for move in moves for name in (move.resource, move.source, move.target) if name)
    event["names"] = [*dict.fromkeys(names)]
    placement = None if departure.source is None else load_placement(store, departure.source)
    if placement is None:
        return event | {"note": NO_INPUT}
    causes = _Causes(placement, departure.transition.moves if departure.transition else moves)
    reasons = [reason for move in moves for reason in causes.find(move)]
    event["chain"] = Chains(placement, store, departure.ts, store.zone).build(reasons, with_lifts=False)
    event["decisions"] = _write_decisions(store, departure.transition, {move.resource for move in moves})
    if not (reasons or event["decisions"]):
        event["note"] = NO_CAUSE if moves[0].action in ("restart", "recover") else BY_SCORES
    return event


def _write_decisions(
    store: Store, transition: Transition | None, resources: Collection[str], node: str = ""
) -> list[Json]:
    """Return the settings that decided what a transition does with some resources, or the fencing of a node."""
    found = list_plan_decisions(store, transition) if transition else []
    own = (each for each in found if each.reaction.resource in resources and node in ("", each.reaction.node))
    with shown_in(store.zone):
        return [
            {"text": describe_decision(told.decision, told.resources), "settings": write_settings(told.decision)}
            for told in select_decisions([add_origins(store, each) for each in own])
        ]


class _Causes:
    """Finds in the input of a transition why it takes a resource from a node."""

    def __init__(self, placement: Placement, moves: Sequence[Move]) -> None:
        self.placement = placement
        self.moves = {strip_instance(move.resource): move for move in moves if move.action in ACTIONS}
        self.explained: set[str] = set()
        self.primaries: dict[str, list[Dependency]] = defaultdict(list)
        self.dependents: dict[str, list[Dependency]] = defaultdict(list)
        for each in list_dependencies(placement.cib):
            self.primaries[each.resource].append(each)
            if each.attribute and each.kind != "order" and each.influence:
                self.dependents[each.primaries[0]].append(each)

    def find(self, move: Move) -> list[Reason]:
        """Return the cause of a move, or the cause of the nearest one that it follows from, and the links between."""
        queue: deque[tuple[str, Move, tuple[Reason, ...]]] = deque([(move.resource, move, ())])
        seen = {move.resource}
        while queue and len(seen) < MAX_FOLLOWED:
            unit, own, links = queue.popleft()
            if unit not in self.placement.resources:
                continue
            if reasons := self._find_own(unit, own):
                self.explained.add(move.resource)
                return [*reasons, *links]
            for other, link in self._list_links(unit, own):
                if other in self.explained:  # its cause is in the chain already
                    self.explained.add(move.resource)
                    return [link, *links]
                if other not in seen:
                    seen.add(other)
                    queue.append((other, self.moves.get(other, own), (link, *links)))
        return []

    def _list_links(self, unit: str, move: Move) -> Iterator[tuple[str, Reason]]:
        """Yield what can take a resource along: what it depends on, and what it moves to stay with."""
        for each in self.primaries.get(unit, ()):
            if each.primaries[0] in self.moves:
                yield each.primaries[0], Reason(each.kind, unit, None, each.ids, each.text, after=each.primaries)
        for each in self.dependents.get(unit, ()) if move.action == "move" else ():
            text = f"{unit} moves to stay with {each.resource}: {each.text}"
            yield each.resource, Reason(each.kind, unit, None, each.ids, text, after=(each.resource,))

    def _find_own(self, unit: str, move: Move) -> list[Reason]:
        placement, role = self.placement, PROMOTED if move.action == "demote" else STARTED
        barred = placement.chain(unit, role, move.source) if move.source in placement.nodes else ()
        failures = [each for each in list_failures(placement, unit) if all(each.failure != b.failure for b in barred)]
        if barred or failures:
            return [*failures, *barred]
        return [
            Reason(
                "preference",
                unit,
                move.target,
                (each.id,),
                f"the constraint {each.id} puts {each.resource} on {move.target}",
            )
            for each in placement.cib.locations
            if each.scores.get(move.target or "") == INFINITY and unit in placement.cib.units(each.resource)
        ]


def _find_fencing_input(store: Store, target: str, ts: float | None, plan: Plan | None) -> Placement | None:
    """Return the input in which a node is unclean: that of the plan, or else the one of that moment."""
    if ts is None:
        return None
    nearest = find_input(store, ts + 1)
    source = nearest.source if nearest and is_at_or_after(nearest.ts, ts - REPLANNED_S) else None
    source = plan.source if plan and plan.source is not None else source
    placement = None if source is None else load_placement(store, source)
    node = placement.nodes.get(target) if placement else None
    return placement if node and (node.unclean_because or node.is_guest_lost) else None


def _explain_fencing(store: Store, row: Row, planned: Sequence[Plan]) -> Json:
    ts = _get_start(row)
    fence = "fence", row.target
    near = (plan for plan in planned if are_near(plan.ts, ts, REPLANNED_S))
    plan = next((plan for plan in near if any((each.verb, each.subject) == fence for each in plan.actions)), None)
    asked = (
        f", asked for by {row.client or 'a client'} on {row.origin}" if row.origin and not (plan or row.reason) else ""
    )
    summary = f"Fencing of {row.target}{f' ({row.action})' if row.action else ''}{asked}: {row.outcome}."
    event = _make_event(store, ts, "fence", summary, plan)
    event["names"] = [row.target]
    event["logged"] = event["logged"] or [text for text in (row.reason, row.said) if text]
    placement = _find_fencing_input(store, row.target, ts, plan)
    if placement is None:
        return event | {"note": NO_INPUT if plan or row.reason else "No scheduler in these logs planned it."}
    failed = [unit for unit, state in placement.resources.items() if row.target in state.failed_on]
    reasons = [each for unit in failed for each in list_failures(placement, unit) if each.node == row.target]
    reasons += [
        each for each in list_node_reasons(placement.cib, placement.status, row.target) if each.kind == "unclean"
    ]
    transition = next((each for each in list_transitions(store) if plan and each.ts == plan.ts), None)
    chain = Chains(placement, store, ts, store.zone).build(reasons, with_lifts=False)
    return event | {"chain": chain, "decisions": _write_decisions(store, transition, [""], row.target)}
