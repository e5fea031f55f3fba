"""Pair the start of each job of a systemd unit with its result."""

from collections.abc import Iterable, Iterator

from pcmklog.state.host.boots.units import UnitChange
from pcmklog.state.spans import OperationSpan, Outcome

TASKS = {"starting": "start", "started": "start", "finished": "start", "stopping": "stop", "stopped": "stop"}
RUN = "run"
"""The task of a unit that failed while no start or stop was under way."""


def pair_unit_changes(changes: Iterable[UnitChange]) -> Iterator[OperationSpan]:
    """Yield the starts, stops and failures of units.  A job whose result is not logged has no end."""
    begun: dict[tuple[str, str], UnitChange] = {}
    for change in changes:
        if change.action not in TASKS and change.action != "failed":
            continue
        first = begun.pop((change.node, change.name), None)
        is_begin = change.action in ("starting", "stopping")
        is_result = not is_begin and (first is None or TASKS.get(change.action) in (None, TASKS[first.action]))
        if first and not is_result:  # the job was replaced, or the node was reset
            yield _make_unfinished(first)
            first = None
        if is_begin:
            begun[change.node, change.name] = change
            continue
        task, began = TASKS.get((first or change).action, RUN), first.ts if first else None
        outcome: Outcome = "failed" if change.action == "failed" else "ok"
        yield OperationSpan("unit", change.name, task, change.node, began, change.ts, outcome, change.proof)
    yield from map(_make_unfinished, begun.values())


def _make_unfinished(begin: UnitChange) -> OperationSpan:
    return OperationSpan("unit", begin.name, TASKS[begin.action], begin.node, begin.ts, None, None, begin.proof)
