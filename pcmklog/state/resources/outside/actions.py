"""Services that systemd started or stopped although the cluster, which manages them, had not asked for it."""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from pcmklog.common.windows import BOOT_S, LONGEST_BOOT_S, LONGEST_SEARCH_S, MONITOR_DELAY_S
from pcmklog.database.near import index_by_time
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.host.boots.unit_names import CONTROLLED
from pcmklog.state.resources.outside.units import index_unit_steps, map_units
from pcmklog.store import Row, Store

REQUEST_TO_UNIT_S = 30.0  # from the cluster's request to systemd's line
REQUESTS = """
select event as id, ts, node, resource, task from resource_operation
where stage = 'request' or kind = 'executor.operation'
"""
_requests = index_by_time(REQUESTS)


class OutsideAction(NamedTuple):
    """A start or stop of a resource's systemd unit that the cluster did not ask for."""

    resource: str
    unit: str
    node: str
    ts: float
    event: int
    at_boot: bool = False


def find_outside_start(store: Store, resources: Iterable[str], nodes: Iterable[str], at: float) -> OutsideAction | None:
    """Return a start outside the cluster of one of the resources, whose unit still ran at a time."""
    for resource, node, steps in _list_steps(store, resources, nodes, at - LONGEST_SEARCH_S, at):
        is_running = steps[-1].kind in ("unit.starting", "unit.started")
        start = steps[-2] if len(steps) > 1 and steps[-2].kind == "unit.starting" else steps[-1]
        if not is_running or CONTROLLED.search(start.text) or _was_requested(store, resource, "start", start):
            continue
        boots = list_boot_spans(store, node, start.ts - BOOT_S, at + LONGEST_BOOT_S)
        if not any(start.ts < one.began <= at for one in boots):
            at_boot = any(one.began <= start.ts <= one.ended for one in [one for one in boots if one.is_exact] or boots)
            return OutsideAction(resource, start.unit, node, start.ts, start.id, at_boot)
    return None


def find_outside_stop(store: Store, resources: Iterable[str], node: str, at: float) -> OutsideAction | None:
    """Return a stop outside the cluster of one of the resources, shortly before a monitor failed."""
    for resource, _, steps in _list_steps(store, resources, [node], at - MONITOR_DELAY_S, at):
        # The cluster's own stop follows the failure at once, and may carry the same second.
        earlier = [row for row in steps if row.ts + row.ts.is_integer() <= at]
        last = next((row for row in reversed(earlier) if row.kind in ("unit.stopping", "unit.started")), None)
        if last and last.kind == "unit.stopping" and not _was_requested(store, resource, "stop", last):
            return OutsideAction(resource, last.unit, node, last.ts, last.id)
    return None


def was_managed_before(store: Store, resource: str, ts: float) -> bool:
    """Return whether the logs have an operation of a resource before a time, on any node."""
    return store.one("select 1 from resource_operation where resource = ? and ts < ? limit 1", resource, ts) is not None


def _list_steps(
    store: Store, resources: Iterable[str], nodes: Iterable[str], since: float, until: float
) -> Iterator[tuple[str, str, list[Row]]]:
    """Yield what systemd logged of each resource's unit on each node."""
    if not store.has("unit.starting", "unit.started", "unit.stopping"):
        return
    for resource in (strip_instance(name) for name in resources):
        for node in nodes:
            units = map_units(store).get(resource, ())
            if steps := [row for row in index_unit_steps(store).between([node], since, until) if row.unit in units]:
                yield resource, node, steps


def _was_requested(store: Store, resource: str, task: str, step: Row) -> bool:
    requests = _requests(store).between(
        [step.node], step.ts - REQUEST_TO_UNIT_S, step.ts + step.ts.is_integer() * 0.999
    )
    return any((row.resource, row.task) == (resource, task) for row in requests)
