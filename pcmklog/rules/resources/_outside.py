"""Services that systemd started or stopped although the cluster, which manages them, had not asked for it."""

from __future__ import annotations

import re
from bisect import bisect_left
from collections.abc import Iterable, Iterator, Mapping
from math import inf
from typing import NamedTuple

from pcmklog.database.near import Near, near
from pcmklog.store import Query, Row, Store, once

REQUEST_S = 30.0  # from the cluster's request to systemd's line
NOTICED_S = 300.0  # from a stop to the monitor that finds it
BOOT_S = 120.0  # from the kernel's first line to a unit that is started at boot
LONGEST_BOOT_S = 600.0
LOOK_BACK_S = 7 * 86400.0  # a service that runs twice is found only by the next probe
MANAGED = "Cluster Controlled "  # how Pacemaker describes a unit that it starts
UNITS_OF_AGENTS = {
    "apache": ("apache2", "httpd"),
    "mysql": ("mysql", "mysqld", "mariadb"),
    "nginx": ("nginx",),
    "pgsql": ("postgresql",),
    "pgsqlms": ("postgresql",),
    "redis": ("redis", "redis-server"),
}
"""OCF agents that start a program themselves, and the units that start the same one."""
AGENTS = """
select i.value as resource, c.value as class, t.value as agent from setting i
  join setting c on c.source = i.source and c.path = replace(i.path, '.id', '.class')
  join setting t on t.source = i.source and t.path = replace(i.path, '.id', '.type')
where i.file in ('cib.xml', 'scheduler input') and i.path like 'primitive[%].id'
union select name, split_part(action, ':', 1), split_part(action, ':', -1) from snapshot_fact
where subject = 'resource' and contains(action, ':')
"""
UNIT_STEPS = Query(
    requires="unit.starting | unit.started | unit.stopping | unit.failed",
    sql="""
select id, node, ts, kind, text, fields->>'unit' as unit, coalesce(fields->>'description', '') as description from event
where kind in ('unit.starting', 'unit.started', 'unit.stopping', 'unit.stopped', 'unit.deactivated', 'unit.failed')
  and list_contains(?, fields->>'unit') and ts is not null and node is not null
""",
)
REQUESTS = """
select id, ts, coalesce(fields->>'node', node) as node,
  coalesce(fields->>'op_key', (fields->>'rsc') || '_' || coalesce(fields->>'task', fields->>'action') || '_') as key
from event where kind in ('resource.execution_requested', 'resource.action_sent', 'executor.operation')
"""
BOOTS = """
select id, node, ts, kind, fields->>'duration' as duration from event
where kind = 'kernel.booted' or kind = 'system.booted' and coalesce(pid, 1) = 1
"""
TOTAL = re.compile(r"(?:(\d+)min )?(\d+(?:\.\d+)?)(m?s)\.?$")  # `2.1s (kernel) + 1min 3s (userspace) = 1min 5.1s`
_requests, _boots = near(REQUESTS), near(BOOTS)


class Outside(NamedTuple):
    """A start or stop of a resource's unit that was not the cluster's."""

    resource: str
    unit: str
    node: str
    ts: float
    event: int
    at_boot: bool = False


class Death(NamedTuple):
    """The failure of a resource's unit that was running; `restarted` is its next start on any node."""

    resource: str
    unit: str
    node: str
    ts: float
    event: int
    text: str
    restarted: float | None


def list_deaths(store: Store) -> list[Death]:
    """Return, by time, the failures of units that were neither being started nor being stopped."""
    nodes = [node.name for node in store.table("node")]
    by_unit: dict[str, list[Row]] = {}
    for row in sorted(_load_steps(store).between(nodes, -inf, inf), key=lambda row: (row.ts, row.id)):
        by_unit.setdefault(row.unit, []).append(row)
    deaths = []
    for resource, units in _map_units(store).items():
        for steps in (by_unit[unit] for unit in units if unit in by_unit):
            starts = [row.ts for row in steps if row.kind == "unit.started"]
            last: dict[str, str] = {}
            for row in steps:
                if row.kind == "unit.failed" and last.get(row.node, "unit.started") == "unit.started":
                    restarted = next(iter(starts[(place := bisect_left(starts, row.ts)) : place + 1]), None)
                    deaths.append(Death(resource, row.unit, row.node, row.ts, row.id, row.text.rstrip("."), restarted))
                last[row.node] = row.kind
    return sorted(deaths, key=lambda death: death.ts)


def find_outside_start(store: Store, resources: Iterable[str], nodes: Iterable[str], at: float) -> Outside | None:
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
            return Outside(resource, start.unit, node, start.ts, start.id, at_boot)
    return None


def find_outside_stop(store: Store, resources: Iterable[str], node: str, at: float) -> Outside | None:
    """Return a stop outside the cluster of one of the resources, shortly before a monitor failed."""
    for resource, _, steps in _list_steps(store, resources, [node], at - NOTICED_S, at):
        # The cluster's own stop follows the failure at once, and may carry the same second.
        earlier = [row for row in steps if row.ts + row.ts.is_integer() <= at]
        last = next((row for row in reversed(earlier) if row.kind in ("unit.stopping", "unit.started")), None)
        if last and last.kind == "unit.stopping" and not _was_requested(store, resource, "stop", last):
            return Outside(resource, last.unit, node, last.ts, last.id)
    return None


def _list_steps(
    store: Store, resources: Iterable[str], nodes: Iterable[str], since: float, until: float
) -> Iterator[tuple[str, str, list[Row]]]:
    """Yield what systemd logged of each resource's unit on each node."""
    if not store.has("unit.starting", "unit.started", "unit.stopping"):
        return
    for resource in (name.partition(":")[0] for name in resources):
        for node in nodes:
            units = _map_units(store).get(resource, ())
            if steps := [row for row in _load_steps(store).between([node], since, until) if row.unit in units]:
                yield resource, node, steps


@once
def _map_units(store: Store) -> Mapping[str, tuple[str, ...]]:
    """Return the units that run each resource's program."""
    units: dict[str, tuple[str, ...]] = {}
    for resource, kind, agent in sorted(store.rows(AGENTS)):
        names = (agent,) if kind in ("systemd", "service", "lsb") else UNITS_OF_AGENTS.get(agent, ())
        units[resource] = tuple(f"{name.removesuffix('.service')}.service" for name in names)
    return units


@once
def _load_steps(store: Store) -> Near:
    units = sorted({unit for names in _map_units(store).values() for unit in names})
    return Near(store.rows(UNIT_STEPS, units) if units else ())


def _was_requested(store: Store, resource: str, task: str, step: Row) -> bool:
    requests = _requests(store).between([step.node], step.ts - REQUEST_S, step.ts + step.ts.is_integer() * 0.999)
    return any((row.key or "").startswith(f"{resource}_{task}_") for row in requests)


def _span_boot(row: Row) -> tuple[float, float]:
    """Return from when to when units were started by the boot that a line tells of."""
    if total := TOTAL.search(row.duration or ""):
        seconds = 60 * int(total[1] or 0) + float(total[2]) / (1000 if total[3] == "ms" else 1)
        return row.ts - seconds - 1, row.ts
    return row.ts, row.ts + BOOT_S
