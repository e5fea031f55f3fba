"""Turn the actions that a scheduler planned into reactions."""

from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.reactions.model import Reaction
from pcmklog.state.resources.side_effects import is_implied
from pcmklog.state.resources.transitions import Move, Transition


def make_reaction(move: Move) -> Reaction:
    """Return a planned action.  One that goes to another node is a `move`; a restart for new parameters, `redefine`."""
    kind = "redefine" if move.action == "restart" and not is_implied(move) else move.action
    kind = "move" if move.source and move.target and move.source != move.target else kind
    return Reaction(
        kind, move.ts, move.source or "", strip_instance(move.resource), move.target or "", proof=move.event
    )


def list_planned(transition: Transition) -> list[Reaction]:
    """Return the fencings and actions of a transition."""
    fencings = (Reaction("fence", transition.ts, node, proof=transition.event) for node in sorted(transition.fences))
    return [*fencings, *map(make_reaction, transition.moves)]
