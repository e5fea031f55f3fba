"""Typed rows of the tables `service`, `outage` and `resource_run`; `services.sql` describes their fields."""

from __future__ import annotations

from collections.abc import Iterable
from math import inf
from typing import Literal, NamedTuple

from pcmklog.state.onset import Sign
from pcmklog.store import Store, once

NO_SERVICES = ("fencing", "connection")
"""The forms of the resources that serve only the cluster itself."""
NO_WRITES = "no writes"
IN_PLACE = ("paused", NO_WRITES)
"""The causes of the outages during which a resource kept its node and its role."""


class Service(NamedTuple):
    """A resource with all its instances, and where its logged operations leave it."""

    resource: str
    form: str
    parent: str | None
    nodes: list[str] | None
    promoted: list[str] | None
    since: float | None
    event: int | None
    downtime: float

    def agrees_with(self, nodes: Iterable[str]) -> bool:
        """Return whether the logs leave it on just these nodes."""
        return {*(self.nodes or ())} == {*nodes}


class Outage(NamedTuple):
    """A time in which no instance of a resource ran, or none was promoted."""

    resource: str
    form: str
    role: str
    cause: str
    began: float
    ended: float | None
    seconds: float | None
    source: str
    target: str | None
    began_event: int | None
    ended_event: int | None
    parent: str | None
    earliest: float | None
    latest: float
    basis: Literal["seen", "assumed"]
    sign: Sign
    noticed: float | None
    stopped: float | None
    requested: float | None
    fenced: float | None
    is_coarse: bool
    is_end_seen: bool
    is_removed: bool
    is_partial: bool
    stalled: float | None = None
    resumed: float | None = None
    unseen_on: str = ""

    def covers(self, ts: float) -> bool:
        """Return whether the resource was down at a time."""
        return self.began <= ts and (self.ended is None or ts < self.ended)


class Run(NamedTuple):
    """A time in which an instance of a resource had a role on a node."""

    resource: str
    role: str
    node: str
    since: float | None
    until: float | None
    ending: str | None
    since_event: int | None
    until_event: int | None
    first_seen: float
    stopped: float | None = None
    stopped_event: int | None = None

    def covers(self, ts: float = inf) -> bool:
        """Return whether the instance is known to have had the role at a time."""
        return self.first_seen <= ts and (self.until is None or ts < self.until)


@once
def index_services(store: Store) -> dict[str, Service]:
    """Return the resources whose operations are logged, by name."""
    return {row.resource: Service._make(row) for row in store.table("service")}


@once
def list_outages(store: Store) -> list[Outage]:
    """Return the outages of all resources in order of time."""
    return [*map(Outage._make, store.table("outage"))]


def date_by_request(store: Store, outage: Outage) -> Outage:
    """Return an outage as if it began with the request for its stop: its reason is to be sought at that time."""
    if outage.sign != "slow stop" or outage.began_event is None:
        return outage
    return outage._replace(began=_load_stop_requests(store)[outage.began_event] or outage.began)


@once
def _load_stop_requests(store: Store) -> dict[int, float | None]:
    numbers = [
        row.began_event for row in list_outages(store) if row.sign == "slow stop" and row.began_event is not None
    ]
    return {number: event.ts for number, event in store.known(numbers).items()}


def group_by_service(outages: Iterable[Outage]) -> list[list[Outage]]:
    """Return the outages of each time that a service was down, in order of time; a group is one service."""
    groups: list[list[Outage]] = []
    latest: dict[str, tuple[float, list[Outage]]] = {}
    for row in sorted(outages, key=lambda row: row.began):
        service = row.parent or row.resource
        until, rows = latest.get(service, (-inf, []))
        if row.began > until:
            groups.append(rows := [])
        rows.append(row)
        latest[service] = max(until, inf if row.ended is None else row.ended), rows
    return groups


@once
def list_runs(store: Store) -> list[Run]:
    """Return the runs of all resources in order of time."""
    return sorted(map(Run._make, store.table("resource_run")), key=lambda run: (run.first_seen, run.since_event or 0))
