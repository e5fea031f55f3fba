"""Where resources ran when the logs begin, and in which role.

A primary may run for months without a line.  The CIB on which the cluster first acted shows where it was.
"""

from collections.abc import Collection, Iterator, Sequence
from math import inf

from pcmklog.common.times import is_between
from pcmklog.common.windows import ROUNDING_S
from pcmklog.state.placement.history import find_input, list_inputs, load_placement
from pcmklog.state.resources.operations import CHANGING_TASKS, ResourceOperation, Sighting
from pcmklog.store import Store


def list_first_roles(store: Store, operations: Sequence[ResourceOperation]) -> Iterator[Sighting]:
    """Yield the roles at the first line of the logs, of the instances whose own start or probe is not logged."""
    newest, began = find_input(store), min(filter(None, (row.first_ts for row in store.table("node"))), default=None)
    placement = load_placement(store, newest.source) if newest and newest.has_status and began else None
    if placement is None or began is None:
        return
    for name in (name for name, state in placement.resources.items() if state.is_promotable):
        own = [row for row in operations if row.resource == name]
        acted = next((row.ts for row in own if row.task in CHANGING_TASKS), inf)
        inputs = [one for one in list_inputs(store) if one.is_exact and is_between(one.ts, began, acted + ROUNDING_S)]
        found = {row.node for row in own if row.ts < acted and row.task == "probe"}
        first = load_placement(store, inputs[0].source) if inputs else placement if acted == inf else None
        if state := first.resources.get(name) if first else None:
            yield from (Sighting(began, node, name) for node in state.running_on if node not in found)
            yield from (Sighting(began, node, name, "promoted") for node in state.promoted_on if node not in found)


def list_taken_over(store: Store, node: str, lost: float, started: Collection[str]) -> list[str]:
    """Return which of the resources that were `started` right after the loss of a node had run on that.

    No line says so if the node was fenced first.  A CIB from before the logs need not show the last move.
    """
    saved = find_input(store, lost) if started else None
    if saved is None or (placement := load_placement(store, saved.source)) is None:
        return []
    is_old = all((saved.ts or inf) < (row.first_ts or inf) for row in store.table("node"))
    single = (
        name for name in started if name in placement.cib.resources and not placement.cib.resources[name].is_cloned
    )
    return [
        name
        for name in single
        if is_old or (name in placement.resources and node in placement.resources[name].running_on)
    ]
