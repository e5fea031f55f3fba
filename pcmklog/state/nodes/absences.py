"""When nodes left the cluster, why, and when they booted and rejoined it: the table `absence`.

This is the one account of lost nodes.  Questions, fail-overs, outages and the state at the end select from it.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from itertools import count
from math import inf
from typing import Literal, NamedTuple

from pcmklog.common.windows import EARLY_BOOT_LINES_S, ORDERLY_LEAVE_S, QUICK_REBOOT_S, SAME_MOMENT_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, get_first_field, group_rows, make_row
from pcmklog.state.fencing.requests import read_effective_fencings, read_fencings
from pcmklog.state.membership.memberships import BATCH_ROWS
from pcmklog.state.nodes.departures import Departure, list_departures
from pcmklog.state.nodes.intervals import NO_VALUE, group_intervals
from pcmklog.state.nodes.misnamed import find_misnamed_run
from pcmklog.state.nodes.remote_hosts import find_remote_nodes
from pcmklog.state.nodes.returns import Returns, read_returns
from pcmklog.state.sequences.daemon_run import NO_START, DaemonRunRow, EndSign, read_runs
from pcmklog.store import Row, Store, once
from pcmklog.words import clock

AbsenceKind = Literal["shutdown", "lost", "fenced", "failed"]
REJECTED_S = 10.0  # after the result of its fencing, in which a node that rejoined too early stops again


class Absence(NamedTuple):
    """A time in which a node was no member: a row of the table `absence`, which `sql/state.sql` describes."""

    node: str
    kind: AbsenceKind
    left: float
    lost: float | None
    fenced: float | None
    booted: float | None
    rejoined: float | None
    observers: tuple[str, ...] = ()
    fencing: int | None = None

    @property
    def is_planned(self) -> bool:
        """Whether the node was shut down in order, and not fenced."""
        return self.kind == "shutdown"

    @property
    def noticed(self) -> float:
        """When the cluster gave the node up; its own last line may be much older."""
        if self.observers and self.lost is None:  # they saw it leave in order
            return self.left
        return min(filter(None, (self.lost, self.fenced)), default=self.left)


class _Leave(NamedTuple):
    """A sign that a node was no member any more: by its fencing, by a peer's log, or else by its own."""

    id: int
    node: str
    ts: float
    is_planned: bool = False
    fencing: int | None = None
    departure: Departure | None = None
    asked: float = -inf  # when that fencing was asked for
    started: float = -inf  # when the run of Corosync began whose end it is


def fill_absences(store: Store) -> None:
    """Fill the table `absence`."""
    leaves = group_rows(sorted(_list_leaves(store), key=lambda leave: leave.ts), "node")
    if leaves:
        joins, returns = TimeIndex(_list_joins(store)), read_returns(store)
        found = [absence for node, own in leaves.items() for absence in _follow_node(own, joins, returns[node])]
        found.sort(key=lambda absence: (absence.left, absence.node))
        for begin in range(0, len(found), BATCH_ROWS):
            store.add("absence", found[begin : begin + BATCH_ROWS])


@once
def read_absences(store: Store) -> tuple[Absence, ...]:
    """Return the rows of the table `absence`, in order of time."""
    return tuple(Absence._make(row._replace(observers=tuple(row.observers))) for row in store.table("absence"))


def list_loss_times(store: Store, node: str | None) -> list[float]:
    """Return when the peers of a node lost it without a shutdown, in order of time."""
    return [row.lost for row in read_absences(store) if row.node == node and row.lost is not None]


def select_departures(store: Store, absence: Absence) -> list[Departure]:
    """Return when each peer missed the node in this absence, in order of time."""
    return _group_departures(store).get((absence.node, absence.left), [])


@once
def _group_departures(store: Store) -> dict[tuple[str, float], list[Departure]]:
    found = defaultdict(list)
    for departure in list_departures(store):
        if absence := find_absence(store, departure.node, departure.ts):
            found[absence.node, absence.left].append(departure)
    return found


def list_absences(store: Store, nodes: Iterable[str], since: float, until: float) -> list[Absence]:
    """Return the absences of nodes that left or were fenced in a time range."""
    return [*dict.fromkeys(row.absence for row in _index_absences(store).between(nodes, since, until))]


@once
def _index_absences(store: Store) -> TimeIndex:
    absences = enumerate(read_absences(store))
    return TimeIndex(
        make_row(id=n, node=one.node, ts=ts, absence=one) for n, one in absences for ts in (one.left, one.fenced)
    )


def find_absence(store: Store, node: str, at: float | None) -> Absence | None:
    """Return the absence of a node that it was lost or fenced in at this time."""
    row = None if at is None else _index_absences(store).last(node, at)
    return row.absence if row else None


def _follow_node(leaves: Sequence[_Leave], joins: TimeIndex, returns: Returns) -> Iterator[Absence]:
    """Yield the absences of one node: each lasts from a sign that it left to the next join."""
    node, own = leaves[0].node, TimeIndex(leaves)
    fencings = TimeIndex(leave for leave in leaves if leave.fencing is not None)
    first: _Leave | None = leaves[0]
    joined = -inf
    while first is not None:
        left = first.ts
        join = _find_lasting_join(node, left, joins, own, fencings)
        until = join.ts if join else inf
        fencing = _find_fencing(node, left, until, fencings)
        fenced, number = (fencing.ts, fencing.fencing) if fencing else (None, None)
        end = max(until, coalesce(fenced, until))
        is_orderly = _has_left_in_order(own.between([node], left, left + ORDERLY_LEAVE_S), left)
        departures = [leave.departure for leave in own.between([node], left, end) if leave.departure]
        # A Corosync that dies takes Pacemaker along, whose stop then looks like a shutdown.
        is_own = first.fencing is None and first.departure is None
        lost = next((one.ts for one in departures if not one.is_planned or (is_own and not first.is_planned)), None)
        since = max(joined, left - (0.0 if is_own or is_orderly else QUICK_REBOOT_S))
        boot, joined = returns.find_boot(since, until + EARLY_BOOT_LINES_S, fenced), until
        kind = _judge_kind(lost, fenced, is_orderly=is_orderly)
        observers = tuple(dict.fromkeys(one.observer for one in departures))
        yield Absence(
            node, kind, left, lost, fenced, boot and boot.date_boot(left), join and join.ts, observers, number
        )
        first = own.after(node, end) if join else None


def _has_left_in_order(leaves: Iterable[Row], left: float) -> bool:
    """Return whether all signs of a departure are planned.  The failure of the next start is no such sign."""
    return all(leave.is_planned for leave in leaves if leave.started <= left)


def _judge_kind(lost: float | None, fenced: float | None, *, is_orderly: bool) -> AbsenceKind:
    if is_orderly:
        return "shutdown" if fenced is None else "fenced"
    if lost is not None and lost <= coalesce(fenced, inf):
        return "lost"
    return "failed" if fenced is None else "fenced"


def _find_fencing(node: str, since: float, joined: float, fencings: TimeIndex) -> Row | None:
    """Return the first fencing from a time on that was asked for before a join; its result may come after that."""
    fencing = fencings.first(node, since, joined + REJECTED_S)
    return fencing if fencing and fencing.asked <= joined + SAME_MOMENT_S else None


def _find_lasting_join(node: str, left: float, joins: TimeIndex, leaves: TimeIndex, fencings: TimeIndex) -> Row | None:
    """Return the first join after a time, unless the news of the node's own fencing made it leave again."""
    join = joins.after(node, left)
    while join and (fencing := _find_fencing(node, join.ts, join.ts, fencings)):
        after = leaves.between([node], join.ts, fencing.ts + REJECTED_S)
        if not (ends := [row.ts for row in after if row.fencing is None]):
            break
        join = joins.after(node, ends[-1])
    return join


def _list_leaves(store: Store) -> Iterator[_Leave]:
    """Yield the signs that a node was no member any more."""
    numbers = count()
    for row in read_effective_fencings(store):
        # The news of its fencing, too, makes a node leave: it may have rejoined meanwhile.
        for ts in dict.fromkeys((row.ended, row.notified)) if row.ended else ():
            if ts is not None:
                asked = coalesce(row.tried and row.wanted, -inf)
                yield _Leave(next(numbers), row.target, ts, fencing=row.id, asked=asked)
    yield from (_Leave(next(numbers), boot.node, boot.last) for boot in store.table("boot") if boot.last is not None)
    for run in read_runs(store):
        has_left = _was_member(run) and run.how not in ("running", *NO_START)
        if has_left and (end := coalesce(run.ended, run.last)) is not None:
            yield _Leave(
                next(numbers), run.node, end, is_planned=run.how == "stopped", started=coalesce(run.began, -inf)
            )
    for one in list_departures(store):
        yield _Leave(next(numbers), one.node, one.ts, one.is_planned, departure=one)


def _was_member(run: DaemonRunRow) -> bool:
    """Return whether a run is that of a Corosync which did not fail or abort before it was ready."""
    has_given_up = run.how == "failed" or run.end_sign == EndSign.ABORT
    return run.role == "messaging" and (not has_given_up or run.ready is not None or run.began is None)


def _list_joins(store: Store) -> Iterator[Row]:
    """Yield the signs that a node had become a member."""
    signs = [(row.node, row.back) for row in list_departures(store)]
    views = group_intervals(store, "members")
    for observer, own in views.items():
        signs += _list_new_members(own)
        # A node that starts alone is a cluster once it has quorum.
        if len(store.table("node")) == 1 or all(", " not in view.value for view in own[-1:]):
            signs += [(observer, at) for at in _list_quorate_times(store, observer)[:1]]
        signs += [(observer, at) for at in _list_starts_before_first_peer(store, observer, own)]
    for node, own in group_intervals(store, "dc").items():  # where the lines of Corosync are missing
        signs += [(node, interval.since) for interval in own if node not in views and interval.value not in NO_VALUE]
    signs += _list_reported_members(store, views)
    return (make_row(id=number, node=node, ts=ts) for number, (node, ts) in enumerate(signs) if ts is not None)


def _list_new_members(views: Sequence[Row]) -> list[tuple[str, float]]:
    """Return each node with the time when it appeared in an observer's membership of several nodes."""
    found: list[tuple[str, float]] = []
    before: set[str] = set()
    for view in views:
        now = set() if view.value in NO_VALUE else set(view.value.split(", "))
        if len(now) > 1:
            found += [(node, view.since) for node in now - (before if len(before) > 1 else set())]
        before = now
    return found


def _list_quorate_times(store: Store, node: str) -> list[float]:
    """Return when a node gained quorum after its last Corosync start, unless it was separated from the cluster."""
    restarts = [run.began for run in read_runs(store) if (run.node, run.role) == (node, "messaging")]
    last = max(filter(None, restarts), default=inf)
    quorate = (one for one in group_intervals(store, "quorum")[node] if one.value == "yes" and one.since >= last)
    return [one.since for one in quorate if not _is_apart(store, node, one.since)]


def _list_reported_members(store: Store, with_views: Collection[str]) -> list[tuple[str, float | None]]:
    """Return the peers that Pacemaker reported as members, with the times, where no membership view can show them.

    That is the case if the reporting node has no views, and for a remote node, which is no member of Corosync.
    """
    remote_nodes = find_remote_nodes(store)
    return [
        (get_first_field(event, "node"), event.ts)
        for event in store.events("node.state", "node.status")
        if (event.node not in with_views or get_first_field(event, "node") in remote_nodes)
        and get_first_field(event, "state") == "member"
        and get_first_field(event, "node") != event.node
    ]


def _list_starts_before_first_peer(store: Store, node: str, views: Sequence[Row]) -> list[float]:
    """Return when a node got quorum alone in the runs that it stopped before it ever had a peer, as in a setup."""
    first_peer = min((view.since for view in views if ", " in view.value), default=inf)
    runs = [run for run in read_runs(store) if (run.node, run.role, run.how) == (node, "messaging", "stopped")]
    spans = [(run.began, run.ended) for run in runs if run.began and run.ended and run.ended < first_peer]
    quorate = [state.since for state in group_intervals(store, "quorum")[node] if state.value == "yes"] if spans else []
    starts = (at for at in quorate if any(began <= at <= ended for began, ended in spans))
    return [at for at in starts if not _is_apart(store, node, at)]


def _is_apart(store: Store, node: str, at: float) -> bool:
    """Return whether a lone node that got quorum formed a separate cluster, so that it has not rejoined."""
    return find_misnamed_run(store, node, at) is not None or _has_rival(store, node, at)


def _has_rival(store: Store, node: str, at: float) -> bool:
    """Return whether a peer had quorum already when a lone node got it, and has carried on without being fenced."""
    fenced = {row.target for row in read_fencings(store) if row.is_done and coalesce(row.ended, inf) >= at}
    others = (own for peer, own in group_intervals(store, "quorum").items() if peer != node and peer not in fenced)
    last = (state for own in others for state in [state for state in own if state.value != "unknown"][-1:])
    return any(state.value == "yes" and state.since < at < state.until for state in last)


def describe_return(absence: Absence) -> str:
    """Return `booted at 07:00:21 and rejoined at 07:00:40`; nothing if the logs show neither."""
    booted = "" if absence.booted is None else f"booted at {clock(absence.booted)}"
    if absence.rejoined is None and coalesce(absence.booted, inf) < coalesce(absence.fenced, -inf):
        # The node may have been a member until it heard of that fencing
        return f"{booted}, before the fencing was confirmed, and is out of the cluster when these logs end"
    if absence.rejoined is None:
        return booted and f"{booted} and has not rejoined the cluster in these logs"
    return f"{booted and f'{booted} and '}rejoined the cluster at {clock(absence.rejoined)}"
