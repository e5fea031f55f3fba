"""Typed rows of the tables `service`, `outage` and `resource_run`; `services.sql` describes their fields."""

from collections.abc import Iterable, Sequence
from math import inf
from operator import attrgetter
from typing import Literal, NamedTuple

from pcmklog.common.windows import GROUP_STOP_S
from pcmklog.database.rows import coalesce
from pcmklog.model import Line
from pcmklog.state.onset import Sign
from pcmklog.store import Store, once

NO_SERVICES = ("fencing", "connection")
"""The forms of the resources that serve only the cluster itself."""
NO_WRITES = "no writes"
IN_PLACE = ("paused", NO_WRITES)
"""The causes of the outages during which a resource kept its node and its role."""
OutageReason = Literal["failure", "fencing", "move", "failback", "stop"]
"""Why a service was down.  `outage_reasons.py` decides it."""
FAULTS = ("failure", "fencing")
MOVES = ("failback", "move")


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
    """A time in which no instance of a resource ran, or none was promoted.

    The outage of a whole service is the same record, with the outages of its resources as `members`.
    """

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
    reason: OutageReason = "failure"
    starting_on: str | None = None
    stop_requested: float | None = None
    confirmed: float | None = None
    began_log: int | None = None
    began_line: int | None = None
    ended_log: int | None = None
    ended_line: int | None = None
    members: tuple[Outage, ...] = ()  # not in the table

    @property
    def began_proof(self) -> int | Line | None:
        """The line that dates the beginning, or else the event with which the cluster caused or noticed it."""
        if self.began_log is None or self.began_line is None:
            return self.began_event
        return Line(self.began_log, self.began_line)

    @property
    def ended_proof(self) -> int | Line | None:
        """The line that dates the end, or else the event with which the cluster confirmed it."""
        if self.ended_log is None or self.ended_line is None:
            return self.ended_event
        return Line(self.ended_log, self.ended_line)

    @property
    def service(self) -> str:
        """The name under which its downtime is counted: that of its group, or else its own."""
        return self.parent or self.resource

    @property
    def resources(self) -> tuple[str, ...]:
        """The resources that were down."""
        return tuple(dict.fromkeys(member.resource for member in self.members or (self,)))

    @property
    def destination(self) -> str | None:
        """The node on which it came back, or on which it is being started."""
        return self.target or self.starting_on

    @property
    def is_left_stopped(self) -> bool:
        """Whether it was stopped cleanly, and the cluster has not tried to start it since."""
        is_clean = self.cause == "stopped" and self.reason == "stop"
        return is_clean and self.ended is None and self.requested is None and self.starting_on is None

    def covers(self, ts: float) -> bool:
        """Return whether the resource was down at a time, or was being stopped or started for this outage."""
        until = coalesce(self.confirmed, self.ended)
        return coalesce(self.stop_requested, self.began) <= ts and (until is None or ts < until)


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
    return [Outage(*row) for row in store.table("outage")]


def date_by_request(outage: Outage) -> Outage:
    """Return an outage from Pacemaker's request for the stop to its confirmation of the start.

    Use these times to reason about what Pacemaker did.  Reports state the times of the outage itself.
    """
    if outage.stop_requested is None and outage.confirmed is None:
        return outage
    began, latest = coalesce(outage.stop_requested, outage.began), coalesce(outage.stop_requested, outage.latest)
    earliest = None if outage.earliest is None else min(outage.earliest, began)
    return outage._replace(
        began=began, earliest=earliest, latest=latest, ended=coalesce(outage.confirmed, outage.ended)
    )


def choose_reason(members: Iterable[Outage]) -> OutageReason:
    """Return the reason of a service whose resources were down together: the first fault, or else a move."""
    reasons = [member.reason for member in sorted(members, key=attrgetter("began"))]
    for wanted in (FAULTS, ("failback",), ("move",)):
        if matching := [reason for reason in reasons if reason in wanted]:
            return matching[0]
    return "stop"


def sum_known_downtime(outages: Iterable[Outage]) -> float:
    """Return for how many seconds a resource lacked its highest role, as far as the logs show both ends."""
    own = (row for row in outages if row.role == ("promoted" if row.form == "promotable" else "started"))
    return sum((row.seconds or 0.0 for row in own if row.is_end_seen and row.sign != "silence"), 0.0)


def group_by_service(outages: Iterable[Outage]) -> list[list[Outage]]:
    """Return the outages of each time that a service was down, in order of time; a group is one service."""
    groups: list[list[Outage]] = []
    latest: dict[str, tuple[float, list[Outage]]] = {}
    for row in sorted(outages, key=lambda row: row.began):
        until, rows = latest.get(row.service, (-inf, []))
        if row.began > until or _is_later_failure(row, rows):
            until, rows = -inf, []
            groups.append(rows)
        rows.append(row)
        latest[row.service] = max(until, inf if row.ended is None else row.ended), rows
    return groups


def _is_later_failure(outage: Outage, earlier: Sequence[Outage]) -> bool:
    """Return whether a resource failed while its group was complete, except for members that were left stopped."""
    if outage.reason not in FAULTS or not any(row.is_left_stopped for row in earlier):
        return False
    ends = (coalesce(row.stopped, row.began) if row.is_left_stopped else coalesce(row.ended, inf) for row in earlier)
    last_end: float = max(ends)
    return outage.began > last_end + GROUP_STOP_S


@once
def list_runs(store: Store) -> list[Run]:
    """Return the runs of all resources in order of time."""
    return sorted(map(Run._make, store.table("resource_run")), key=lambda run: (run.first_seen, run.since_event or 0))
