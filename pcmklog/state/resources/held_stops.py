"""The stops of resources that are still open: they failed and nothing ended that, or they still run."""

from math import inf
from typing import NamedTuple

from pcmklog.common.windows import ROUNDING_S
from pcmklog.database.rows import group_rows
from pcmklog.model import Line
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.fencing.episodes import list_fencing_episodes
from pcmklog.state.fencing.requests import ATTEMPT_KINDS
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.operations import ResourceOperation, select_operations
from pcmklog.store import Store, once


class HeldStop(NamedTuple):
    """A stop that has not succeeded, with the time of its failure or of its begin."""

    resource: str
    node: str | None
    ts: float | None
    proof: int | Line


def find_failed_stop(store: Store, node: str | None, since: float = -inf, until: float = inf) -> HeldStop | None:
    """Return a failed stop that is logged in a time range, and after which it was not stopped nor its node fenced.

    It may have failed long before: the scheduler repeats it with each plan, until it is cleaned up.
    """
    for one in (one for one in find_failures(store) if one.task == "stop" and node in (None, one.node)):
        at, name = one.ts or -inf, strip_instance(one.rsc)
        rows = [row for row in _index_stops(store).get(one.node, ()) if row.resource == name and row.ts <= until]
        is_logged = since - ROUNDING_S <= at or any(
            row.stage == "record" and row.ts >= since - ROUNDING_S for row in rows
        )
        is_stopped = any(row.ok and row.stage == "result" and row.ts > at for row in rows)
        if at <= until + ROUNDING_S and is_logged and not is_stopped and not is_fenced(store, one.node, at, until):
            return HeldStop(one.rsc, one.node, one.ts, one.events[0])
    return None


def is_given_up(store: Store, node: str, since: float) -> bool:
    """Return whether the scheduler has blocked a resource whose stop failed on a node since a time."""
    lines = store.events("resource.unrecoverable")
    held = find_failed_stop(store, node, since) if lines else None
    return held is not None and any(line.fields.get("rsc") == held.resource for line in lines)


def find_running_stop(store: Store, node: str, since: float, until: float) -> HeldStop | None:
    """Return the first stop that began in a time range and has no result in it."""
    running: dict[str, HeldStop] = {}
    for row in (row for row in _index_stops(store).get(node, ()) if since - ROUNDING_S <= row.ts <= until):
        if row.stage == "request" and row.observer == node:  # the log with the request would have the result
            running.setdefault(row.resource, HeldStop(row.resource, node, row.ts, row.event))
        elif row.stage not in ("request", "output"):
            running.pop(row.resource, None)
    return next(iter(running.values()), None)


def is_fenced(store: Store, node: str | None, since: float, until: float) -> bool:
    """Return whether a fencing of the node succeeded in a time range or just after it, or began and did not fail."""
    return any(
        (one.successes or (one.select_lines(ATTEMPT_KINDS) and not one.failures))
        and (one.began is None or since - ROUNDING_S <= one.began <= until + ROUNDING_S)
        for one in list_fencing_episodes(store)
        if one.target == node
    )


@once
def _index_stops(store: Store) -> dict[str, list[ResourceOperation]]:
    return group_rows(select_operations(store, "task = 'stop'"), "node")
