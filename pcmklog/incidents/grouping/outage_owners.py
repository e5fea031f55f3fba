"""Decide which incident each outage belongs to: at most one, and none that was over when the outage began."""

from bisect import bisect_left, bisect_right
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from math import inf
from operator import attrgetter
from types import MappingProxyType
from typing import NamedTuple

from pcmklog.common.windows import ELECTION_S, REACTION_S, SAME_MOMENT_S, SLOW_REACTION_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, group_rows, make_row
from pcmklog.model import GRAVE, DatedFinding, Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.engine.causes import is_aside, load_graph
from pcmklog.state.nodes.away import list_nodes_away
from pcmklog.state.nodes.intervals import get_value_at, group_intervals
from pcmklog.state.nodes.roster import map_last_states
from pcmklog.state.resources.places import find_places
from pcmklog.state.resources.tables import MOVES, NO_WRITES, Outage, date_by_request
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.failed_starts import find_failed_start
from pcmklog.store import Store

OUTAGE_LEAD_S = 10.0  # before an incident, in which a service that goes down belongs to the incident
ROLES = 2  # started and promoted: so many outages of a resource can be under way at once
CLEAN = ("stopped", "removed")


class Owner(NamedTuple):
    """The dated faults of an incident, their time range, and when it was `over`.

    One that is `confined` to some resources takes the outages of no others.
    """

    faults: Sequence[DatedFinding]
    began: float
    ended: float
    over: float
    confined: frozenset[str] = frozenset()

    def may_own(self, outage: Outage) -> bool:
        return outage.latest <= self.over and (not self.confined or outage.resource in self.confined)


Claims = Iterator[tuple[Outage, int]]
"""Outages, each with the place of an owner."""


def assign_outages(
    outages: Sequence[Outage],
    owners: Sequence[Owner],
    shut_down: Sequence[Outage] = (),
    barred: Sequence[Outage] = (),
    connections: Sequence[Outage] = (),
    stranded: Mapping[Outage, Collection[str]] = MappingProxyType({}),
) -> list[tuple[Outage, ...]]:
    """Return the outages of each owner.  All are in order of time; see `select_shut_down` and `list_barred`.

    The strongest claim wins, and the rest of a group goes with the member that was claimed.  A fault is compared with
    the times of Pacemaker's operations, because these are what it caused or disturbed.  The outages of the
    `connections` to remote nodes only show whose fault kept the services of these nodes down.  For `stranded`, see
    `map_stranded`.
    """
    faults = (one for owner in owners for one in owner.faults)
    deleted = {name for one in faults if one.variant.startswith("deleted") for name in one.resources}
    originals = {date_by_request(row): row for row in (*outages, *shut_down, *barred)}
    relevant = (date_by_request(row) for row in outages if row.cause != "removed" or row.resource in deleted)
    shut_down, barred = [*map(date_by_request, shut_down)], [*map(date_by_request, barred)]
    book = _Assignment(sorted(relevant, key=attrgetter("began")), owners)
    book.grant(book.claim_by_time("node lost", "no quorum", "paused"))
    book.grant(book.claim_failed())
    book.grant(book.claim_named())
    book.grant(book.claim_groups())
    book.grant(book.claim_by_time("failed", "recovery", NO_WRITES))
    book.grant(book.claim_disturbed())
    book.grant(book.claim_halted(shut_down))
    book.grant(book.claim_kept_down(shut_down))
    book.grant(book.claim_stranded(stranded))
    book.grant(book.claim_remote(map(date_by_request, connections)))
    book.grant(book.claim_split())
    book.grant(book.claim_groups())
    book.grant_barred(barred)
    found: list[list[Outage]] = [[] for _ in owners]
    granted = ((originals[row], place) for row, place in book.granted.items())
    for row, place in sorted(granted, key=lambda one: (one[0].began, one[0].resource, one[0].role)):
        found[place].append(row)
    return [*map(tuple, found)]


def add_timeout_outages(
    assigned: Sequence[tuple[Outage, ...]], owners: Sequence[Owner], timeouts: Mapping[Outage, int]
) -> list[tuple[Outage, ...]]:
    """Give each outage that has no owner yet to the fault that cites its timeout; see `map_timeout_outages`."""
    if not timeouts:
        return [*assigned]
    taken = {row for rows in assigned for row in rows}
    places = {event: place for place, owner in enumerate(owners) for one in owner.faults for event in one.evidence}
    found = [[*rows] for rows in assigned]
    for row, event in timeouts.items():
        if row not in taken and event in places:
            found[places[event]].append(row)
    return [tuple(sorted(rows, key=attrgetter("began", "resource", "role"))) for rows in found]


def add_colocation_stops(
    assigned: Sequence[tuple[Outage, ...]], owners: Sequence[Owner], primaries: Mapping[Outage, str]
) -> list[tuple[Outage, ...]]:
    """Give each outage that has no owner yet to a fault of its primary at that time; see `map_colocation_stops`."""
    if not primaries:
        return [*assigned]
    taken = {row for rows in assigned for row in rows}
    faults = TimeIndex(
        make_row(id=place, node=strip_instance(name), ts=fault.at)
        for place, owner in enumerate(owners)
        for fault in owner.faults
        if fault.severity in GRAVE
        for name in fault.resources
    )
    found = [[*rows] for rows in assigned]
    for row, primary in primaries.items():
        requested = date_by_request(row).began
        if row not in taken and (fault := faults.first(primary, requested - REACTION_S, requested + SAME_MOMENT_S)):
            found[fault.id].append(row)
    return [tuple(sorted(rows, key=attrgetter("began", "resource", "role"))) for rows in found]


class _Assignment:
    def __init__(self, outages: Sequence[Outage], owners: Sequence[Owner]) -> None:
        self.granted: dict[Outage, int] = {}
        self._outages, self._owners = outages, owners
        self._by_resource, self._by_group = group_rows(outages, "resource"), group_rows(outages, "parent")
        self._faults = [(fault, place) for place, owner in enumerate(owners) for fault in owner.faults]
        self._harmful = [place for place, owner in enumerate(owners) if not all(map(is_aside, owner.faults))]
        self._hits = TimeIndex(
            make_row(id=place, node=name, ts=fault.at)
            for place in self._harmful
            for fault in owners[place].faults
            for name in filter(None, (fault.node, *map(strip_instance, fault.resources)))
        )

    def grant(self, claims: Claims) -> None:
        for row, place in claims:
            if self._owners[place].may_own(row):
                self.granted.setdefault(row, place)

    def grant_barred(self, barred: Sequence[Outage]) -> None:
        """Give an outage to the failure that had taken its other node away, although that seemed to be over."""
        for row in barred:
            for hit in self._hits.between([row.resource], row.began - SLOW_REACTION_S, row.began)[-1:]:
                self.granted.setdefault(row, hit.id)

    def claim_failed(self) -> Claims:
        """Claim an outage for the fault of its resource with which the cluster noticed it."""
        for row in (row for row in self._outages if row.cause not in CLEAN):
            yield from ((row, place) for place in self._list_hits(row, row.resource))

    def claim_by_time(self, *causes: str) -> Claims:
        """Claim an outage for what hit its node then, else for the latest incident, else for the first during it."""
        general = [place for place in self._harmful if not self._owners[place].confined]
        for row in (row for row in self._outages if row.cause in causes):
            noticed = coalesce(row.noticed, row.latest)
            cut = bisect_right(general, noticed + OUTAGE_LEAD_S, key=lambda place: self._owners[place].began)
            until = min(coalesce(row.ended, inf), noticed + SLOW_REACTION_S) + OUTAGE_LEAD_S
            for place in (*self._list_hits(row, row.source), *general[max(0, cut - 1) : cut + 1]):
                if self._owners[place].began <= until and row.began <= self._owners[place].ended + SLOW_REACTION_S:
                    yield row, place

    def claim_named(self) -> Claims:
        """Claim the outages of the resources that a fault names, also those that began with a clean stop."""
        members = {group: {row.resource for row in rows} for group, rows in self._by_group.items()}
        for fault, place in self._faults:
            since, until = fault.at, (fault.until or fault.at) + REACTION_S
            names = {member for name in fault.resources for member in members.get(name, [strip_instance(name)])}
            for name in sorted(names):
                under_way = _select(self._by_resource[name], since, until, earlier=ROLES)
                yield from ((row, place) for row in under_way if _is_about(fault, row))
                # What needs a resource is stopped first.
                for row in _select(self._by_resource[name], until, until + SLOW_REACTION_S)[:1]:
                    near = _select(self._outages, since, until)
                    sooner = (one for one in near if one.resource in names or (row.parent and one.parent == row.parent))
                    if row.began <= until or any(other.cause in CLEAN and _overlap(row, other) for other in sooner):
                        yield row, place

    def claim_groups(self) -> Claims:
        """Claim the outages that the other members of a group had together with one that is granted."""
        for row, place in [one for one in self.granted.items() if one[0].parent]:
            until = min(
                coalesce(row.ended, coalesce(row.stopped, row.latest) + SLOW_REACTION_S), self._owners[place].over
            )
            near = _select(self._by_group[row.parent], row.began - SLOW_REACTION_S, until)
            yield from ((other, place) for other in near if _overlap(row, other))

    def claim_disturbed(self) -> Claims:
        """Claim the moves that a fault of their node interrupted, or kept waiting."""
        for fault, place in self._faults:
            if fault.at is None or fault.severity not in GRAVE:
                continue
            for row in _select(self._outages, fault.at - SLOW_REACTION_S, fault.at):
                ended = coalesce(row.ended, inf)
                is_move = row.cause == "stopped" and row.source == fault.node and ended <= fault.at + SLOW_REACTION_S
                is_in_stop = fault.code in load_graph().of_machine and fault.at <= coalesce(row.stopped, -inf)
                has_waited = fault.code in load_graph().with_fencing and fault.at <= ended and _has_waited(row)
                if is_move and (is_in_stop or has_waited):
                    yield row, place

    def claim_remote(self, connections: Iterable[Outage]) -> Claims:
        """Claim what went down with a remote node, and still waited for it when its connection failed to start."""
        by_node = group_rows(self._outages, "source")
        # Without the configuration, a connection cannot be told from a service.
        links = [*self.granted.items()]
        for link in connections:
            failures = self._hits.between([link.resource], link.began, coalesce(link.ended, inf))
            links += [(link, hit.id) for hit in failures[:1]]
        for link, place in (pair for pair in links if pair[0].cause == "failed"):
            for row in _select(by_node[link.resource], link.began - SLOW_REACTION_S, link.began):
                if coalesce(row.ended, inf) >= coalesce(link.ended, inf):
                    yield row, place

    def claim_split(self) -> Claims:
        """Claim the moves at a split."""
        for fault, place in self._faults:
            if fault.code in load_graph().splits and fault.at:
                yield from ((row, place) for row in _select(self._outages, fault.at, fault.at + SAME_MOMENT_S))

    def claim_halted(self, shut_down: Sequence[Outage]) -> Claims:
        """Claim the outages of an earlier shutdown that a lack of quorum kept from ending."""
        served = {*self.granted.values()}
        for place, owner in enumerate(self._owners):
            for since, until in () if place in served else list_halts(owner.faults)[:1]:
                yield from ((row, place) for row in shut_down if row.began <= since <= until <= (row.ended or inf))

    def claim_kept_down(self, shut_down: Sequence[Outage]) -> Claims:
        """Claim the outages of an earlier shutdown that went on because Pacemaker gave up at its next start."""
        for fault, place in self._faults:
            if fault.at is not None and fault.code in load_graph().fatal_stops:
                yield from (
                    (row, place) for row in shut_down if row.covers(fault.at) and row.covers(fault.at + ELECTION_S)
                )

    def claim_stranded(self, stranded: Mapping[Outage, Collection[str]]) -> Claims:
        """Claim the outages of a shutdown or standby for the latest fault of a node that should have taken over."""
        faults = [(fault, place) for fault, place in reversed(self._faults) if fault.severity in GRAVE]
        for row, nodes in stranded.items():
            for fault, place in faults:
                is_earlier = coalesce(fault.at, inf) <= coalesce(row.stopped, row.began)
                if fault.node in nodes and is_earlier and not fault.resources:
                    yield date_by_request(row), place

    def _list_hits(self, outage: Outage, name: str) -> list[int]:
        """Return the owners with a fault of a node or resource when an outage was noticed, the latest first."""
        noticed = coalesce(outage.noticed, outage.latest)
        return sorted({hit.id for hit in self._hits.between([name], noticed - REACTION_S, noticed + SAME_MOMENT_S)})[
            ::-1
        ]


def list_halts(findings: Iterable[Finding]) -> list[tuple[float, float]]:
    """Return the time ranges in which a lack of quorum kept every service down."""
    halts = (one for one in findings if one.code in load_graph().halting and one.severity in GRAVE)
    return [(halt.at, halt.until) for halt in halts if halt.at is not None and halt.until is not None]


def select_shut_down(store: Store, outages: Sequence[Outage]) -> list[Outage]:
    """Return the outages that began with the shutdown of a node, unless a node without logs may have ended them."""
    if not (stopped := [row for row in outages if row.cause == "stopped" and not (row.is_partial or row.is_removed)]):
        return []
    since = min(row.began for row in stopped)
    lacks_logs = any(find_coverage(store).is_logged(node.name, since, inf).is_no for node in store.table("node"))
    unknown = {name for name, place in find_places(store).items() if place.may_run} if lacks_logs else ()
    sequences = (row for row in store.table("sequence") if row.kind == "shutdown" and row.began and row.ended)
    shutdowns = group_rows(sequences, "node")
    return [
        row
        for row in stopped
        if row.resource not in unknown and any(down.began <= row.began <= down.ended for down in shutdowns[row.source])
    ]


def select_by_standby(store: Store, outages: Sequence[Outage]) -> list[Outage]:
    """Return the outages that began with a clean stop on a node in standby mode."""
    stopped = (row for row in outages if row.cause == "stopped" and not (row.is_partial or row.is_removed))
    return [row for row in stopped if get_value_at(group_intervals(store, "standby")[row.source], row.began) == "yes"]


def map_stranded(store: Store, evicted: Sequence[Outage]) -> dict[Outage, set[str]]:
    """Return the outages of a shutdown or standby while all other nodes were out of service, each with those nodes.

    An outage that never ended is left out, because somebody may have shut down the whole cluster for good.
    """
    stranded = {}
    for row in (row for row in evicted if row.ended is not None and row.reason not in MOVES):
        at = coalesce(row.stopped, row.began)
        others = map_last_states(store).keys() - {row.source}
        away = {away.node for away in list_nodes_away(store, at)}
        if all(node in away or find_failed_start(store, node, until=at) for node in others):
            stranded[row] = others
    return stranded


def _select(outages: Sequence[Outage], since: float, until: float, earlier: int = 0) -> Sequence[Outage]:
    """Return the outages that began in a time range, and so many `earlier` ones; all are in order of time."""
    first = bisect_left(outages, since, key=attrgetter("began"))
    return outages[max(0, first - earlier) : bisect_right(outages, until, key=attrgetter("began"))]


def _is_about(finding: DatedFinding, outage: Outage) -> bool:
    """Return whether a finding that names a resource is about this outage, which had begun by then."""
    at = finding.at
    # A probe may fail for a resource that was stopped on purpose long ago; a start may take long to fail.
    is_recent = outage.began >= at - SLOW_REACTION_S or (outage.requested or inf) - outage.began <= SLOW_REACTION_S
    return bool(at - SAME_MOMENT_S <= coalesce(outage.ended, inf) and (not finding.operation or is_recent))


def _has_waited(outage: Outage) -> bool:
    return outage.requested is not None and outage.requested - (outage.stopped or outage.began) >= REACTION_S


def _overlap(one: Outage, other: Outage) -> bool:
    return bool(other.began <= coalesce(one.ended, inf) and one.began <= coalesce(other.ended, inf))
