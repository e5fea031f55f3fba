"""Find the services that the last plan of the logs takes down, where no line shows what became of it."""

from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.fencing.agents import is_fence_device
from pcmklog.state.resources.operations import select_operations
from pcmklog.state.resources.transitions import Move, list_transitions
from pcmklog.store import Store, once

RESULTS = "ts >= ? and result is not null and stage <> 'record' and task in ('start', 'stop', 'promote', 'demote')"
WAYS_BACK = {"demote": ("promote",), "stop": ("start", "move", "recover", "restart")}


@once
def list_open_stops(store: Store) -> tuple[Move, ...]:
    """Return the demotions and then the stops for which the plan has no replacement, and the logs no result."""
    moves = [move for last in list_transitions(store)[-1:] for move in last.moves]
    planned = {(strip_instance(move.resource), move.action) for move in moves}
    stops = [
        move._replace(resource=name)
        for action, ways_back in WAYS_BACK.items()
        for move in moves
        if move.action == action and move.source and not is_fence_device(store, name := strip_instance(move.resource))
        if action == "demote" or name == move.resource  # other instances of a clone may run on
        if planned.isdisjoint((name, way) for way in ways_back)
    ]
    if not stops:
        return ()
    results = select_operations(store, RESULTS, moves[0].ts)
    done, events = {strip_instance(row.name) for row in results}, store.known([move.event for move in stops])
    return tuple(move for move in stops if move.resource not in done and "blocked" not in events[move.event].text)
