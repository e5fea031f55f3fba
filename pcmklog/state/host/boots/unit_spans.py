"""Pair the start of each job of a systemd unit with its result."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from pcmklog.state.host.boots.units import UnitChange
from pcmklog.state.spans import OperationSpan, Outcome

TASKS = {"starting": "start", "started": "start", "finished": "start", "stopping": "stop", "stopped": "stop"}
RUN = "run"
"""The task of a unit that failed while no start or stop was under way."""


def pair_unit_changes(changes: Iterable[UnitChange]) -> Iterator[OperationSpan]:
    """Yield the starts, stops and failures in the order of their results, and then the jobs that have no result."""
    begun: dict[tuple[str, str], UnitChange] = {}
    for change in changes:
        if change.action in ("starting", "stopping"):
            begun[change.node, change.name] = change
        elif change.action in ("started", "finished", "stopped", "failed"):
            first = begun.pop((change.node, change.name), None)
            task, began = TASKS.get((first or change).action, RUN), first.ts if first else None
            outcome: Outcome = "failed" if change.action == "failed" else "ok"
            yield OperationSpan("unit", change.name, task, change.node, began, change.ts, outcome, change.proof)
    for change in begun.values():
        yield OperationSpan("unit", change.name, TASKS[change.action], change.node, change.ts, None, None, change.proof)
