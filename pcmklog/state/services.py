"""Which service was down from when to when, where it ran before and after, and where it runs at the end of the logs.

Results of operations say where a copy of a resource runs; the loss of a node ends all copies on it.  A service is down
while no copy runs anywhere.  Before its first result and behind the end of the logs nothing is known, and nothing said.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from math import inf
from typing import NamedTuple

from pcmklog.database.near import Near
from pcmklog.database.rows import coalesce, hole, record
from pcmklog.store import Query, Row, Store

# Of a node that logged no results (its logs are not in the bundle) the DC says what it was told.
RESULTS = r"""
with told as (
  select id, ts, kind, node as observer, coalesce(fields->>'node', node) as node, fields->>'op_key' as op_key,
    fields->>'rsc' as rsc, fields->>'task' as task, coalesce(fields->>'rc', '') as rc,
    lower(coalesce(fields->>'result', '')) as result
  from event
  where kind in (
    'resource.ok', 'resource.not_running', 'resource.failed', 'resource.timed_out', 'resource.result',
    'transition.action_confirmed', 'resource.unexpected_result', 'resource.execution_requested', 'resource.action_sent'
  ) and ts is not null
), own as (
  select distinct node from told
  where kind in ('resource.ok', 'resource.not_running', 'resource.failed', 'resource.timed_out', 'resource.result')
)
select id, ts, kind, node, rc, result,
  coalesce(rsc, regexp_extract(op_key, '^(.+?)_(migrate_to|migrate_from|[a-z-]+)_\d+$', 1)) as rsc,
  case when op_key like '%!_monitor!_0' escape '!' then 'probe'
    else coalesce(task, regexp_extract(op_key, '_(migrate_to|migrate_from|[a-z-]+)_\d+$', 1)) end as task
from told
where node is not null
  and not (kind in ('transition.action_confirmed', 'resource.unexpected_result') and node in (select node from own))
order by ts, id
"""
FORMS = """
select fields->>'device' as name, 'fencing' as form from event where kind = 'fencing.device_added'
union select i.value, 'fencing' from setting i join setting c
  on c.source = i.source and c.path = replace(i.path, '.id', '.class') and c.value = 'stonith'
  where i.file = 'cib.xml' and i.path like 'primitive[%].id'
union select fields->>'node', 'connection' from event where kind in ('controller.remote_lost', 'remote.announced')
union select split_part(fields->>'rsc', ':', 1), 'clone' from event
  where kind like 'resource.%!_planned' escape '!' and contains(fields->>'rsc', ':')
"""
PARENTS = Query(
    requires="setting:cib.xml",
    sql="""
select i.value as name, w.value as parent, regexp_extract(w.path, '[a-z]+$') as wrapper
from setting i join setting w on w.source = i.source and split_part(w.path, '.', 1) = split_part(i.path, '.', 1)
where i.file = 'cib.xml' and i.path like 'primitive[%].id'
  and regexp_matches(w.path, '\\]\\.(group|clone|master|bundle)$')
order by i.source, w.path
""",
)
REPLICA = re.compile(r"(?P<bundle>.+)-(?:docker|podman|rkt)-\d+")
PROMOTED = {"promoted", "master"}
NEITHER = {"cancelled", "pending", "done", "not installed"}
STARTS = {"start", "migrate_from"}
MOVE_SECONDS = 120  # a start that follows a stop so soon belongs to the same move or restart


class Moment(NamedTuple):
    """When something happened, and the event that says so."""

    ts: float
    event: int


@dataclass
class Role:
    """Where copies of a service have one role, and since when none has."""

    name: str
    nodes: dict[str, Moment] = field(default_factory=dict)
    known: bool = False
    down: tuple[Moment, str | None, str] | None = None  # since when, where the last one was, why
    changed: Moment | None = None


@dataclass
class Service:
    """One resource, all its copies together."""

    name: str
    form: str = "primitive"
    running: Role = field(default_factory=lambda: Role("started"))
    promoted: Role = field(default_factory=lambda: Role("promoted"))
    stopping: dict[str, Moment] = field(default_factory=dict)  # when its stop on a node began
    failed: dict[str, Moment] = field(default_factory=dict)  # ... and an operation that made the cluster stop it
    outages: list[dict[str, object]] = field(default_factory=list)

    def up(self, role: Role, node: str, at: Moment) -> None:
        """A copy has the role there."""
        if role.down is not None:
            self._outage(role, node, at)
            role.down = None
        if node not in role.nodes:
            role.nodes[node] = role.changed = at
        role.known = True

    def off(self, role: Role, node: str, at: Moment, cause: str) -> None:
        """No copy has the role there any more, or it should and could not get it."""
        had = role.nodes.pop(node, None)
        if (had is not None or not role.known) and not role.nodes and role.down is None:
            role.down = at, node, cause
        if had is not None or not role.known:
            role.changed = at
        role.known = True

    def _outage(self, role: Role, target: str | None, at: Moment | None) -> None:
        if role.down is None:
            return
        began, source, cause = role.down
        self.outages.append({
            "resource": self.name, "form": self.form, "role": role.name, "cause": cause, "began": began.ts,
            "ended": at.ts if at else None, "seconds": max(0.0, at.ts - began.ts) if at else None,
            "source": source, "target": target, "began_event": began.event, "ended_event": at.event if at else None,
        })  # fmt: skip

    def close(self) -> None:
        """What is still down at the end of the logs; a copy that is not promoted counts only where others are there."""
        for role in (self.running, self.promoted):
            if role is self.running or self.running.nodes:
                self._outage(role, None, None)


def note_services(store: Store) -> None:
    """Fills `service` and `outage`."""
    services: dict[str, Service] = {}
    lost = _lost(store)
    at = 0
    for row in store.rows(RESULTS):
        while at < len(lost) and lost[at].ts < row.ts:
            _lose(services, lost[at])
            at += 1
        if row.rsc and row.task:
            name = _name(row.rsc)
            _apply(services.setdefault(name, Service(name)), row)
    for row in lost[at:]:
        _lose(services, row)
    _write(store, services)


def _name(rsc: str) -> str:
    """The copies of a clone are one service, and so are the containers of a bundle."""
    replica = REPLICA.fullmatch(rsc)
    return replica["bundle"] if replica else rsc.split(":", maxsplit=1)[0]


def _lose(services: dict[str, Service], row: Row) -> None:
    at = Moment(row.ts, row.event)
    for service in services.values():
        for role in (service.promoted, service.running):
            if row.node in role.nodes:
                service.off(role, row.node, at, "node lost")


def _apply(service: Service, row: Row) -> None:
    """What one result, or the request for a stop, says of where the service runs."""
    at = Moment(row.ts, row.id)
    if row.kind in ("resource.execution_requested", "resource.action_sent"):
        if row.task in ("stop", "demote") and row.node in service.running.nodes:
            service.stopping.setdefault(row.node, at)
        return
    result = _result(row)
    if result == "neither":
        return
    match row.task:
        case "start" | "migrate_from" | "promote":
            _started(service, row, at, ok=result == "ok")
        case "stop" | "demote":
            _stopped(service, row, at, ok=result in ("ok", "off"))
        case "monitor" | "probe":
            _watched(service, row, at, result)


def _result(row: Row) -> str:
    """Sorts a result into ok, promoted, off, failed, late and neither."""
    word = row.result.split(" (")[0]
    if row.kind == "resource.ok" or word == "ok" or row.rc == "0":
        return "ok"
    if row.kind == "resource.not_running" or word == "not running" or row.rc == "7":
        return "off"
    if word in PROMOTED or row.rc == "8":
        return "promoted"
    if row.kind == "resource.timed_out" or word.startswith("timed out"):
        return "late"
    return "neither" if word in NEITHER else "failed"


def _started(service: Service, row: Row, at: Moment, *, ok: bool) -> None:
    role = service.promoted if row.task == "promote" else service.running
    if ok:
        service.failed.pop(row.node, None)
        service.stopping.pop(row.node, None)
        service.up(role, row.node, at)
    elif not role.nodes and not (role is service.promoted and not role.known):
        service.off(role, row.node, at, "failed")
        if role.down is not None:
            began, source, cause = role.down
            if cause == "stopped" and at.ts - began.ts <= MOVE_SECONDS:  # a planned move that became an outage
                role.down = began, source, "failed"


def _stopped(service: Service, row: Row, at: Moment, *, ok: bool) -> None:
    """The service is down since its stop began, or since it failed."""
    failed = service.failed.get(row.node)
    began = min(failed or at, service.stopping.get(row.node, at), at)
    cause = "stopped" if ok and failed is None else "failed"
    if service.promoted.known:
        service.off(service.promoted, row.node, began, cause)
    if row.task == "stop":
        service.off(service.running, row.node, began, cause)
        service.failed.pop(row.node, None)
        service.stopping.pop(row.node, None)


def _watched(service: Service, row: Row, at: Moment, result: str) -> None:
    """A probe that finds nothing is no failure; a monitor that was late leaves open whether the service was down."""
    if result in ("ok", "promoted"):
        service.failed.pop(row.node, None)
        service.up(service.running, row.node, at)
        if result == "promoted":
            service.up(service.promoted, row.node, at)
    elif row.task == "monitor" and result == "late":
        service.failed.setdefault(row.node, at)
    elif row.node in service.running.nodes or row.task == "monitor":
        service.failed.setdefault(row.node, at)
        for role in (service.promoted, service.running):
            if role.known or role is service.running:
                service.off(role, row.node, at, "failed")


def _write(store: Store, services: dict[str, Service]) -> None:
    parents = {row.name: row for row in store.rows(PARENTS)}
    forms = {row.name: row.form for row in store.rows(FORMS)}
    known = [service for service in services.values() if service.running.known]
    for service in known:
        wrapper = parents[service.name].wrapper if service.name in parents else ""
        copies = wrapper in ("clone", "master", "bundle") or len(service.running.nodes) > 1
        service.form = (
            "promotable" if service.promoted.known else forms.get(service.name, "clone" if copies else "primitive")
        )
        service.close()
    rows = [_service(service, parents[service.name].parent if service.name in parents else None) for service in known]
    _insert(store, "service", rows)
    _insert(store, "outage", sorted(
        ({**row, "form": service.form} for service in known for row in service.outages),
        key=lambda row: (row["began"], row["resource"]),
    ))  # fmt: skip


def _service(service: Service, parent: str | None) -> dict[str, object]:
    changed = max(filter(None, (service.running.changed, service.promoted.changed)), default=None)
    return {
        "resource": service.name, "form": service.form, "parent": parent, "nodes": sorted(service.running.nodes),
        "promoted": sorted(service.promoted.nodes) if service.promoted.known else None,
        "since": changed.ts if changed else None, "event": changed.event if changed else None,
        "downtime": sum(_seconds(service)),
    }  # fmt: skip


def _seconds(service: Service) -> Iterator[float]:
    for row in service.outages:
        if row["role"] == "started" and isinstance(row["seconds"], float):
            yield row["seconds"]


def _insert(store: Store, table: str, rows: list[dict[str, object]]) -> None:
    if rows:
        store.insert(table, {name: [row[name] for row in rows] for name in rows[0]})


def _lost(store: Store) -> list[Row]:
    """When nodes ceased to run their resources; one that was lost and whose daemons worked on, when it was fenced."""
    left = [(row.node, row.ts, row.event, coalesce(row.back, inf)) for row in store.table("departure") if row.heeded]
    left += [(hole(e, "node"), e.ts, e.id, inf) for e in store.events("controller.remote_lost") if e.ts is not None]
    minders = (life for life in store.table("life") if life.role in ("controller", "executor", "remote"))
    lives = Near(record(id=life.id, node=life.node, ts=life.last, began=life.began or 0.0) for life in minders)
    found = [
        (node, ts, event)
        for node, ts, event, back in left
        if not any(life.began <= ts and ts + 2 < life.ts < back for life in lives.between([node], ts, back))
    ]
    fenced = (row for row in store.table("fencing") if row.outcome in ("succeeded", "confirmed"))
    found += [(row.target, row.ended, row.events[0]) for row in fenced]
    # The last line of a node that came up again is when it went down, if its peers missed it soon after.
    missed = Near(record(id=event, node=node, ts=ts) for node, ts, event, _ in left)
    for boot in store.table("boot"):
        if boot.last is not None and not missed.has(boot.node, boot.last + 15, boot.ts + 60):
            found.append((boot.node, boot.last, boot.last_event))
    rows = [record(node=node, ts=ts, event=event) for node, ts, event in found if ts is not None]
    return sorted(rows, key=lambda row: (row.ts, coalesce(row.event, inf)))
