"""Services that systemd started or stopped although the cluster, which manages them, had not asked for it."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from pcmklog.database.near import index_by_time
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.resources.resource_units import index_unit_steps, map_units
from pcmklog.store import Row, Store

REQUEST_S = 30.0  # from the cluster's request to systemd's line
NOTICED_S = 300.0  # from a stop to the monitor that finds it
BOOT_S = 120.0  # from the kernel's first line to a unit that is started at boot
LONGEST_BOOT_S = 600.0
LOOK_BACK_S = 7 * 86400.0  # a service that runs twice is found only by the next probe
MANAGED = "Cluster Controlled "  # how Pacemaker describes a unit that it starts
REQUESTS = """
select event as id, ts, node, resource, task from resource_operation
where stage = 'request' or kind = 'executor.operation'
"""
BOOTS = """
select id, node, ts, kind, fields->>'duration' as duration from event
where kind = 'kernel.booted' or kind = 'system.booted' and coalesce(pid, 1) = 1
"""
TOTAL = re.compile(r"(?:(\d+)min )?(\d+(?:\.\d+)?)(m?s)\.?$")  # `2.1s (kernel) + 1min 3s (userspace) = 1min 5.1s`
_requests, _boots = index_by_time(REQUESTS), index_by_time(BOOTS)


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
    for resource, node, steps in _list_steps(store, resources, nodes, at - LOOK_BACK_S, at):
        is_running = steps[-1].kind in ("unit.starting", "unit.started")
        start = steps[-2] if len(steps) > 1 and steps[-2].kind == "unit.starting" else steps[-1]
        if not is_running or start.description.startswith(MANAGED) or _was_requested(store, resource, "start", start):
            continue
        boots = _boots(store).between([node], start.ts - BOOT_S, at + LONGEST_BOOT_S)
        spans = [*map(_span_boot, [row for row in boots if row.duration] or boots)]  # systemd's own are exact
        if not any(start.ts < _span_boot(row)[0] <= at for row in boots):
            at_boot = any(began <= start.ts <= ended for began, ended in spans)
            return OutsideAction(resource, start.unit, node, start.ts, start.id, at_boot)
    return None


def find_outside_stop(store: Store, resources: Iterable[str], node: str, at: float) -> OutsideAction | None:
    """Return a stop outside the cluster of one of the resources, shortly before a monitor failed."""
    for resource, _, steps in _list_steps(store, resources, [node], at - NOTICED_S, at):
        # The cluster's own stop follows the failure at once, and may carry the same second.
        earlier = [row for row in steps if row.ts + row.ts.is_integer() <= at]
        last = next((row for row in reversed(earlier) if row.kind in ("unit.stopping", "unit.started")), None)
        if last and last.kind == "unit.stopping" and not _was_requested(store, resource, "stop", last):
            return OutsideAction(resource, last.unit, node, last.ts, last.id)
    return None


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
    requests = _requests(store).between([step.node], step.ts - REQUEST_S, step.ts + step.ts.is_integer() * 0.999)
    return any((row.resource, row.task) == (resource, task) for row in requests)


def _span_boot(row: Row) -> tuple[float, float]:
    """Return from when to when units were started by the boot that a line tells of."""
    if total := TOTAL.search(row.duration or ""):
        seconds = 60 * int(total[1] or 0) + float(total[2]) / (1000 if total[3] == "ms" else 1)
        return row.ts - seconds - 1, row.ts
    return row.ts, row.ts + BOOT_S
