"""Name the running services that a command can stop, move or restart by editing the CIB.

Every command that edits the CIB passes through here, whether it is in a repair, a runbook, or the advice of a user's
rule.  state/placement/edit_effects.py makes the prediction.
"""

from collections.abc import Collection, Iterator, Sequence
from typing import TYPE_CHECKING

from pcmklog.common import packaged
from pcmklog.parsers.cib.edits import apply_edits
from pcmklog.parsers.software.facts import find_software
from pcmklog.rules.advice.edits import CLEAR_MOVES, SET_COROSYNC, UNKNOWN_EDIT, Edit, EditCautions, describe_without_cib
from pcmklog.rules.advice.final_state import FinalState, read_cib_state, read_final_state
from pcmklog.rules.advice.guard import load_cautions
from pcmklog.rules.advice.interruptions import map_hosts
from pcmklog.rules.advice.resource_cautions import Reach, describe_obstacles, describe_reach, make_plain
from pcmklog.state.placement.consequences import name_service
from pcmklog.state.placement.edit_effects import Effects, predict_effects
from pcmklog.state.placement.history import explain_cib
from pcmklog.state.placement.unmodelled import list_unmodelled
from pcmklog.store import Store, once
from pcmklog.words import fill_placeholders, list_first, listing

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib
    from pcmklog.state.placement.explain import Placement

MAX_NAMED = 12
CLONE_LIMITS = ("clone-max", "clone-node-max", "promoted-max", "master-max")
MIN_FORECASTS, MAX_FORECAST_CELLS = 8, 40_000
"""So many edits are always forecast, and beyond that until resources times nodes add up to so many."""
UNMODELLED = ("utilization", "attribute-colocations")
"""The kinds of unmodelled.py that assignment.py does not model either."""


class Forecaster:
    """Forecasts edits on the state at the end of the logs."""

    def __init__(self, state: FinalState) -> None:
        self.state = state
        self._effects: dict[tuple[tuple[Edit, ...], tuple[Edit, ...]], Effects] = {}

    def predict(self, edits: tuple[Edit, ...], earlier: tuple[Edit, ...] = ()) -> Effects:
        """Return the effects of some edits.  The reader may or may not have made the `earlier` edits of the advice."""
        if (edits, earlier) not in self._effects:
            effects = self._predict(edits, earlier)
            if earlier:
                effects = Effects(*(one | other for one, other in zip(effects, self.predict(edits), strict=True)))
            self._effects[edits, earlier] = effects
        return self._effects[edits, earlier]

    def describe(self, edits: tuple[Edit, ...], earlier: tuple[Edit, ...], announced: str | None) -> EditCautions:
        """Return the cautions for some edits.  A runbook passes the services that its own cautions have `announced`."""
        if (placement := self.state.placement) is None:
            return describe_without_cib(edits)
        cib, effects = placement.cib, self.predict(edits, earlier)
        known = {unit for service in (announced or "").split() for unit in cib.units(service)}
        known |= _list_idle_supports(cib, effects.moves | effects.restarts, map_hosts(placement, self.state))
        interruptions = [*_describe_interruptions(cib, effects, known)]
        if announced is not None:
            return EditCautions(tuple(interruptions))
        if effects.starts or effects.interrupted:
            interruptions += self._describe_unmodelled(placement, effects)
        reach = Reach(effects.starts | effects.interrupted - effects.stops, effects.interrupted)
        precautions = [*describe_obstacles(reach, self.state), *describe_reach(reach, self.state)]
        if effects.retries:
            precautions.insert(0, _fill(load_cautions()["edit"]["retries"], sorted(effects.retries)))
        return EditCautions(tuple(interruptions), tuple(precautions), bool(effects.retries))

    def _predict(self, edits: tuple[Edit, ...], earlier: tuple[Edit, ...]) -> Effects:
        placement = self.state.placement
        if placement is None:
            return Effects()
        hosts = map_hosts(placement, self.state)
        cells = len(placement.cib.resources) * len(placement.cib.nodes)
        is_over_limit = len(self._effects) >= MIN_FORECASTS and len(self._effects) * cells > MAX_FORECAST_CELLS
        if is_over_limit or any(map(_is_vague, edits)):
            return self._assume_worst(placement, edits, hosts)
        before = _apply(placement.cib, [edit for edit in earlier if not _is_vague(edit)])
        after = _apply(before, edits) if before else None
        if before is None or after is None:  # the CIB lacks what the command names
            return Effects()
        old = placement if before is placement.cib else explain_cib(before)
        released = _list_released(self.state, placement.cib, edits)
        effects = predict_effects(self._drop_lost(old), self._drop_lost(explain_cib(after)), hosts, released)
        return effects._replace(undecided=effects.undecided | _list_awaited(placement.cib, edits, hosts, effects))

    def _drop_lost(self, placement: Placement) -> Placement:
        """Return a placement without the nodes that have left the cluster since its CIB was saved."""
        online = (name for name, node in placement.nodes.items() if node.is_online)
        lost = [
            name for name in online if self.state.nodes.get(name, "member") not in ("member", "separated", "unknown")
        ]
        return placement.without(lost) if lost else placement

    def _assume_worst(self, placement: Placement, edits: Sequence[Edit], running: Collection[str]) -> Effects:
        """Return that every resource may start or move which is tied to the edited one, or else any resource."""
        subjects = (edit.arguments[0] for edit in edits if edit.arguments)
        scope = frozenset(name for subject in subjects for name in self.state.list_tied(subject))
        scope = scope or frozenset(placement.resources)
        return Effects(starts=scope.difference(running), undecided=scope.intersection(running))

    def _describe_unmodelled(self, placement: Placement, effects: Effects) -> Iterator[str]:
        others = {
            name_service(placement.cib, name) for name in map_hosts(placement, self.state).keys() - effects.interrupted
        }
        if kinds := [kind for kind in list_unmodelled(placement.cib, others) if kind in UNMODELLED]:
            words = load_cautions()["unmodelled"]
            constructs = listing(words["construct"][kind] for kind in kinds)
            yield fill_placeholders(words["others" if effects.interrupted else "alone"], {"constructs": constructs})


def load_forecaster(cluster: Store | Placement) -> Forecaster:
    """Return the forecaster for a bundle, or for a single CIB file."""
    return _load_for_bundle(cluster) if isinstance(cluster, Store) else Forecaster(read_cib_state(cluster))


@once
def _load_for_bundle(store: Store) -> Forecaster:
    return Forecaster(read_final_state(store))


def _is_vague(edit: Edit) -> bool:
    """Return whether the effect of an edit depends on something that only the reader knows."""
    if edit.verb == UNKNOWN_EDIT:
        return True
    is_limit = edit.verb == "set-meta" and edit.arguments[1] in CLONE_LIMITS
    return not edit.is_known and (is_limit or edit.verb in ("set-attribute", "set-capacity"))


def _apply(cib: Cib, edits: Sequence[Edit]) -> Cib | None:
    """Return the edited CIB.  Pacemaker clears the failures of a resource whose parameters have changed."""
    steps = [(edit.verb, *edit.arguments) for edit in edits if edit.verb != SET_COROSYNC]
    steps += (("clear-failures", edit.arguments[0]) for edit in edits if edit.verb == "set-parameter")
    return apply_edits(cib, steps)


def _list_released(state: FinalState, cib: Cib, edits: Sequence[Edit]) -> set[str]:
    """Return the resources that are tied to one whose move or ban is newer than the CIB."""
    moved = {location.resource for location in cib.locations if location.id.startswith("cli-")}
    cleared = {edit.arguments[0] for edit in edits if edit.verb == CLEAR_MOVES}
    return {name for resource in cleared - moved for name in state.list_tied(resource)}


def _list_idle_supports(cib: Cib, moving: Collection[str], running: Collection[str]) -> set[str]:
    """Return the addresses and file systems of the groups in which no program runs.  Their move interrupts nothing."""
    idle: set[str] = set()
    for service in {name_service(cib, name) for name in moving}:
        members = cib.units(service)
        programs = [name for name in members if not find_software(cib.resources[name].agent_type).is_infrastructure]
        if programs and not any(name in running for name in programs):
            idle.update(name for name in members if name in moving)
    return idle


def _list_awaited(cib: Cib, edits: Sequence[Edit], running: Collection[str], effects: Effects) -> set[str]:
    """Return the resources of a service that stays down when its move is cleared.

    The reader clears the move when the service runs again, and the node on which it then runs is not known yet.
    """
    services = ({*cib.units(edit.arguments[0])} for edit in edits if edit.verb == CLEAR_MOVES)
    return {
        name for units in services if units.difference(running, effects.starts) for name in units
    } - effects.interrupted


def _describe_interruptions(cib: Cib, effects: Effects, known: Collection[str]) -> Iterator[str]:
    """Yield a caution for each kind of interruption.  A resource appears only under the most severe kind."""
    words, general = load_cautions()["interruption"], packaged.table("pcmklog.rules.advice", "hazards.toml")
    moving = general["announcement"]["moves"] if effects.moves.difference(known) else words["restarts"]
    named = set(known)
    for sentence, units in (
        (words["stops"], effects.stops),
        (general["announcement"]["stops"], effects.displaced),
        (words["reduced"], effects.reduced),
        (moving, effects.moves | effects.restarts),
        (words["undecided"], effects.undecided),
    ):
        if units - named:
            yield _fill(sentence, _name_services(cib, units - named))
        named |= units


def _name_services(cib: Cib, units: frozenset[str]) -> list[str]:
    """Return a group or clone by its own name if all its members are affected, and otherwise those members."""
    services = {name: name_service(cib, name) for name in units}
    return sorted({service if units.issuperset(cib.units(service)) else name for name, service in services.items()})


def _fill(sentence: str, names: Sequence[str]) -> str:
    return fill_placeholders(sentence, {"names": make_plain(list_first(names, MAX_NAMED))})
