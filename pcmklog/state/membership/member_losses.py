"""Members that were lost as each survivor logged it, the partitions that these losses make, and planned stops."""

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import (
    LOCAL_LOSS_REPORTS_S,
    MEMBER_LIST_DELAY_S,
    MEMBERSHIP_LINES_S,
    ORDER_STEP_S,
    ORDERLY_LEAVE_S,
    SHUTDOWN_S,
)
from pcmklog.database.near import TimeIndex, has_time_between
from pcmklog.database.once import once_per_bundle
from pcmklog.database.rows import get_first_field, group_rows, make_row, sort_rows
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Event
from pcmklog.state.membership.heartbeat import find_ping_nodes
from pcmklog.state.membership.members import NAMELESS, map_member_names, map_node_ids, resolve_node_ids
from pcmklog.state.nodes.intervals import group_intervals, select_intervals
from pcmklog.state.nodes.returns import MEMBERSHIP_KINDS, STATE_KINDS, name_member, read_returns
from pcmklog.state.nodes.run_index import index_messaging_runs, index_starts, list_started_runs
from pcmklog.state.virtual_time import VIRTUAL_EPOCH, get_real_time, pair_with_times
from pcmklog.store import Query, Row, Store, once

PARTITION_SIDES_S = 20.0  # seconds between the two sides of one split
NEVER, FOREVER = float("-inf"), float("inf")
ONE_MEMBERSHIP_S = 0.5  # reported back so soon, a peer left and joined at once, as after a pause of the observer
ONE_LOST = ("plugin.member_lost", "heartbeat.node_dead", "clm.members_left")  # they have a line for each member
UNEXPECTED = ("totem.left_without_leave", "heartbeat.node_dead")  # other lines stand after a shutdown too
STOPS = Query(
    requires="life:stopping | life:stopped",
    sql="""
select node, stopping as ts from life where role = 'messaging' and stopping is not null
union all
select node, ended from life where role = 'messaging' and how = 'stopped' and ended is not null
union all
select p.node, p.ended from life p
where p.role = 'mcp' and p.how = 'stopped' and p.ended is not null
  and not exists (
    select 1 from life m
    where m.node = p.node and m.role = 'messaging' and m.how in ('killed', 'lost', 'exited')
      and m.ended between p.stopping - 5 and p.ended and (m.how <> 'lost' or m.ended < p.ended)
  )
""",
)

VICTIM_KINDS = ("fenced.victim", "fenced.fencing", "rgmanager.service_taken_over")
NO_PART, AT_START = "no longer part of the cluster", "post_join_delay"
MEMBER_FAILED = compile_lazily(r"failed there|resource failure")  # why a node is fenced that is still a member
# What says that a node was being shut down, or had been turned off on purpose.
PLANNED = (
    "node.shutdown_scheduled", "controller.peer_stop_requested", "node.gone_as_planned", "node.expected",
    "fencing.succeeded", "rgmanager.peer_stopping",
)  # fmt: skip


class MemberLoss(NamedTuple):
    """A membership in which `observer` missed `peer`, which had not announced that it would leave."""

    observer: str
    peer: str
    ts: float
    events: tuple[int, ...]
    back: float = FOREVER  # when the observer had the peer again; `ts` if it left and joined in one membership
    unexpected: bool = True  # unknown where only "is now lost" stands in a few lines
    is_reported: bool = False  # no line of Corosync shows it, only one of Pacemaker or Heartbeat


def list_unexpected_losses(store: Store) -> list[MemberLoss]:
    """Return the losses whose time and observer are known, and which a line calls unexpected."""
    return [
        loss
        for loss in list_member_losses(store)
        if loss.unexpected and loss.observer and get_real_time(loss.ts) is not None
    ]


@once_per_bundle
def list_member_losses(store: Store) -> list[MemberLoss]:
    """Return every member that left without a stop, as each survivor saw it."""
    known = map_member_names(store)
    events = store.events(
        *MEMBERSHIP_KINDS, "totem.token_lost", "totem.left_without_leave", "corosync.stopped_by_admin",
        "plugin.member_lost", "heartbeat.node_dead",
    )  # fmt: skip
    per_node: dict[str, _Observer] = {}
    formed: dict[str, list[float]] = defaultdict(list)
    abrupt: dict[str, list[float]] = defaultdict(list)  # where a member left without a word, whoever it was
    for event, ts in pair_with_times(events):
        node = event.node or ""
        observer = per_node.setdefault(node, _Observer(node, known))
        if event.kind == "corosync.stopped_by_admin":
            observer.stopped |= dict.fromkeys(resolve_node_ids(event.fields.get("nodeid"), known), ts)
        else:
            observer.add_event(event, ts)
        if event.kind == "totem.left_without_leave" and "nodes" not in event.fields:
            abrupt[node].append(ts)
        elif event.kind not in ("totem.token_lost", "corosync.started", "quorum.members"):
            formed[node].append(ts)
    logged = (loss for observer in per_node.values() for loss in observer.losses)
    found = [_date_return(store, loss) for loss in logged if loss.peer not in find_ping_nodes(store)]
    times: dict[tuple[str, str], list[float]] = defaultdict(list)
    for loss in found:
        times[loss.observer, loss.peer].append(loss.ts)
    reported = [
        MemberLoss(gone.observer, gone.peer, gone.ts, tuple(gone.events), unexpected=gone.unexpected, is_reported=True)
        for gone in _list_reported_losses(store, known, formed, abrupt)
        if not has_time_between(
            times.get((gone.observer, gone.peer), ()), gone.ts - MEMBERSHIP_LINES_S, gone.ts + MEMBERSHIP_LINES_S
        )
        and not _never_joined(store, gone.observer, gone.peer, gone.ts)
        and not _stayed_member(store, gone.observer, gone.peer, gone.ts)
    ]
    found += [_date_return(store, loss, by_manager=True) for loss in reported]
    return sorted(found, key=lambda loss: (loss.ts, loss.observer, loss.peer))


def _date_return(store: Store, loss: MemberLoss, *, by_manager: bool = False) -> MemberLoss:
    """Return a loss with the time of the peer's return; it is `by_manager` if only a resource manager logged it."""
    if loss.back < FOREVER or get_real_time(loss.ts) is None:
        return loss
    join = read_returns(store)[loss.peer].find_join(loss.observer, loss.ts, loss.events[0], is_reported=by_manager)
    if join is None:
        return loss
    was_never_gone = join.event in loss.events or (by_manager and join.ts - loss.ts < ONE_MEMBERSHIP_S)
    return loss._replace(back=loss.ts if was_never_gone else max(join.ts, loss.ts + ORDER_STEP_S))


def _never_joined(store: Store, observer: str, peer: str, ts: float) -> bool:
    """Return whether the observer logged its members since its Corosync started, and the peer was never among them.

    A node that does not show up is fenced, and called unclean, in the same words as one that was lost.
    """
    run = next(index_messaging_runs(store).list_running(observer, ts), None)
    if run is None or run.began is None:
        return False
    lists = select_intervals(_member_lists(store)[observer], run.began, ts + ORDER_STEP_S)
    members = {name for interval in lists for name in interval.value.split(", ")}
    is_complete = bool(lists) and lists[0].since - run.began <= MEMBERSHIP_LINES_S
    return is_complete and peer not in members and members <= {row.name for row in store.table("node")}


def _stayed_member(store: Store, observer: str, peer: str, ts: float) -> bool:
    """Return whether Corosync on both nodes went on listing the other, so that only Pacemaker can have lost it."""
    run = next(index_messaging_runs(store).list_running(peer, ts), None)
    if run is None or run.last is None or run.last <= ts:  # the member lists may be missing from the logs
        return False
    for node, other in ((observer, peer), (peer, observer)):
        lists = select_intervals(_member_lists(store)[node], ts - MEMBERSHIP_LINES_S, ts + MEMBERSHIP_LINES_S)
        is_covered = bool(lists) and lists[-1].until >= ts + MEMBERSHIP_LINES_S
        if not (is_covered and all(other in members.value.split(", ") for members in lists)):
            return False
    return True


_member_lists = once(lambda store: group_intervals(store, "members"))


@once
def find_partitions(store: Store) -> list[list[MemberLoss]]:
    """Return the losses of each partition; mutual losses need no line that calls them unexpected."""
    stops = read_planned_stops(store)
    unsure = (loss for loss in (*list_member_losses(store), *_list_plugin_losses(store)) if not loss.unexpected)
    dated_ = [loss for loss in unsure if loss.observer and get_real_time(loss.ts) is not None]
    unplanned = [loss for loss in dated_ if not any(stops.was_stopping(node, loss.ts) for node in loss[:2])]
    return _group_mutual_losses(store, [*list_unexpected_losses(store), *unplanned])


def _list_plugin_losses(store: Store) -> Iterator[MemberLoss]:
    """Yield the members that the Pacemaker plugin of an excerpt lists as lost, without a line about the token."""
    reported = {event for loss in list_member_losses(store) for event in loss.events}
    for event, ts in pair_with_times(store.events("plugin.member_lost") if is_excerpt(store) else ()):
        observer, peer = event.node or "", event.fields.get("node", "")
        if event.id not in reported and peer != observer and peer not in NAMELESS:
            yield _date_return(store, MemberLoss(observer, peer, ts, (event.id,), unexpected=False))


class _Observer:
    """Follows the memberships of one node."""

    def __init__(self, node: str, known: dict[str, str]) -> None:
        self.node = node
        self.known = known
        self.losses: list[MemberLoss] = []
        self.token = NEVER
        self.stopped: dict[str, float] = {}  # when a peer was shut down, as Corosync on both nodes logs it
        self.members: set[str] = set()
        self.formed: tuple[float, int, set[str]] = (NEVER, 0, set())
        self.listing = ""  # the list of openais that its next lines belong to

    def add_event(self, event: Event, ts: float) -> None:
        """Take the next event of the node into account."""
        fields, left = event.fields, set[str]()
        if event.kind == "corosync.started":
            self.members, self.token = set(), NEVER
        elif event.kind == "totem.token_lost":
            self.token = ts
        elif event.kind == "totem.membership_formed":
            self.formed = (ts, event.id, resolve_node_ids(fields.get("joined"), self.known))
            left = resolve_node_ids(fields.get("left"), self.known)
            if not left and self.losses and self.token <= self.losses[-1].ts and self.losses[-1].peer in self.formed[2]:
                self.token = NEVER  # the member that it cost is back; who leaves now may do so in order
        elif event.kind == "totem.left_without_leave":
            left = resolve_node_ids(fields.get("nodes"), self.known)
        elif event.kind == "quorum.members":
            now = resolve_node_ids(fields.get("members"), self.known)
            left, self.members = self.members - now, now
        elif event.kind.startswith("clm.members_"):
            self.listing = event.kind
        elif (self.listing if event.kind == "clm.member" else event.kind) in ONE_LOST:
            left = {name_member(event, self.known)} - NAMELESS
        if event.kind in UNEXPECTED or ts - self.token <= MEMBERSHIP_LINES_S:
            self._record_loss(left, event, ts)

    def _record_loss(self, peers: set[str], event: Event, ts: float) -> None:
        near = ts - self.formed[0] < MEMBER_LIST_DELAY_S
        formed, joined = ((self.formed[1],), self.formed[2]) if near else ((), set())
        for peer in sorted(peers - {self.node}):
            if ts - self.stopped.get(peer, NEVER) <= ORDERLY_LEAVE_S:
                continue
            at = self._find_recent_loss(peer, ts)
            if at is None:
                events = tuple(dict.fromkeys((event.id, *formed)))
                back, is_reported = ts if peer in joined else FOREVER, event.kind.startswith("heartbeat.")
                self.losses.append(MemberLoss(self.node, peer, ts, events, back, is_reported=is_reported))
            else:
                loss = self.losses[at]
                self.losses[at] = loss._replace(events=tuple(dict.fromkeys((*loss.events, event.id))))

    def _find_recent_loss(self, peer: str, ts: float) -> int | None:
        """Return the index of the loss that another line of the same membership reported."""
        found = None
        for place in range(len(self.losses) - 1, -1, -1):
            if ts - self.losses[place].ts >= MEMBER_LIST_DELAY_S:
                break
            if self.losses[place].peer == peer:
                found = place
        return found


def _find_end(store: Store, loss: MemberLoss) -> float:
    """Return until when an observer ran on without the peer: the peer came back, or the observer was restarted."""
    restart = read_returns(store)[loss.observer].find_first(["corosync"], loss.ts + ORDER_STEP_S, loss.back)
    return restart.ts if restart else loss.back


def _group_mutual_losses(store: Store, found: list[MemberLoss]) -> list[list[MemberLoss]]:
    """Group by partition the losses that are mutual, both sides having run apart for a while."""
    lasting = sorted((loss for loss in found if loss.back > loss.ts), key=_get_time)
    seen: dict[tuple[str, str], list[MemberLoss]] = group_rows(lasting, "observer", "peer")
    groups: list[list[MemberLoss]] = []
    for loss in lasting:
        mutual = any(
            max(other.ts, loss.ts) < min(_find_end(store, other), _find_end(store, loss))
            for other in select_losses(
                seen.get((loss.peer, loss.observer), ()), loss.ts - MEMBERSHIP_LINES_S, loss.ts + MEMBERSHIP_LINES_S
            )
        )
        if mutual and groups and loss.ts - groups[-1][-1].ts <= PARTITION_SIDES_S:
            groups[-1].append(loss)
        elif mutual:
            groups.append([loss])
    for group in groups:
        group.extend(_find_one_sided_losses(group, lasting, seen.keys()))
    return groups


def _get_time(loss: MemberLoss) -> float:
    return loss.ts


def select_losses(found: Sequence[MemberLoss], low: float, high: float) -> Sequence[MemberLoss]:
    """Return the losses in a time range; they must be in order of time."""
    return found[bisect_left(found, low, key=_get_time) : bisect_right(found, high, key=_get_time)]


def _find_one_sided_losses(
    group: Sequence[MemberLoss], lasting: Sequence[MemberLoss], missed: Collection[tuple[str, str]]
) -> list[MemberLoss]:
    """Return what only one side lost at the same time: members without logs on the other side."""
    across = {loss.observer: {one.peer for one in group if one.observer == loss.observer} for loss in group}
    return [
        loss
        for loss in select_losses(lasting, group[0].ts - MEMBER_LIST_DELAY_S, group[-1].ts + MEMBER_LIST_DELAY_S)
        if loss not in group
        and any(one.observer == loss.observer and abs(one.ts - loss.ts) <= MEMBER_LIST_DELAY_S for one in group)
        and not any((other, loss.peer) in missed for other in across[loss.observer])
    ]


def is_completed_shutdown(event: Event) -> bool:
    """Return whether the DC saw a peer leave as planned; the other lines of this kind say that it had no such plan."""
    return event.kind == "controller.peer_stopped" and "do_shutdown of " in event.text


class PlannedStops:
    """When nodes were stopped on purpose, by their own logs and those of their peers."""

    def __init__(self, store: Store) -> None:
        known = map_node_ids(store)
        self.times: dict[str, list[float]] = defaultdict(list)
        for row in store.rows(STOPS):
            self.times[row.node].append(row.ts)
        for event in store.events("corosync.stopped_by_admin"):
            if event.ts is not None:
                nodeid = event.fields.get("nodeid", "")
                # An unknown ID is that of the node which logs the line, unless that node is known to have another ID.
                is_of_peer = nodeid and event.node in known.values()
                self.times[known.get(nodeid, f"node {nodeid}" if is_of_peer else event.node or "")].append(event.ts)
        for event in store.events("heartbeat.peer_stopping"):
            if event.ts is not None:
                self.times[event.fields.get("node", "")].append(event.ts)
        for times in self.times.values():
            times.sort()
        self._starts = index_starts(list_started_runs(store, "messaging"))

    def was_stopping(self, node: str, ts: float, before: float = SHUTDOWN_S, after: float = 3.0) -> bool:
        """Return whether the node was being stopped at this time, or had just been and has not run for long since."""
        restart = self._starts.last(node, ts - MEMBERSHIP_LINES_S)
        since = max(ts - before, restart.ts + ORDER_STEP_S) if restart else ts - before
        return has_time_between(self.times.get(node, ()), since, ts + after)

    def list_stopping(self, ts: float, before: float, after: float = 3.0) -> list[str]:
        """Return the nodes that were being stopped at this time, or had just been."""
        return sorted(node for node in self.times if node and self.was_stopping(node, ts, before, after))


@once
def read_planned_stops(store: Store) -> PlannedStops:
    """Return when the nodes were stopped on purpose."""
    return PlannedStops(store)


@dataclass
class ReportedLoss:
    """A report that `observer` lost `peer`; it is `unexpected` if a line says so."""

    observer: str
    peer: str
    ts: float
    events: list[int]
    unexpected: bool


def _list_reported_losses(
    store: Store,
    known: Mapping[str, str],
    formed: Mapping[str, Sequence[float]],
    abrupt: Mapping[str, Sequence[float]],
) -> Iterator[ReportedLoss]:
    """Yield the losses that Pacemaker reports and Corosync does not; `formed` has the times of its memberships.

    At the times of `abrupt` Corosync said that a member left without a word, and not which.

    Where somebody chose a few lines, one that names the lost node is enough if none says that it was shut down.
    """
    chosen = is_excerpt(store)
    peers = (get_first_field(event, "node", "target", "nodeid") or "" for event in store.events(*PLANNED))
    planned = {known.get(peer, peer) for peer in peers} if chosen else set()
    planned |= _find_disconnected(store) if chosen else set()
    nameless = any(peer.isdigit() for peer in planned)  # whoever that is: it may be the one that is gone
    for gone in _merge_reports(sort_rows(_list_reports(store), "ts", "id"), known):
        is_in_corosync_log = has_time_between(
            formed.get(gone.observer, ()), gone.ts - MEMBERSHIP_LINES_S, gone.ts + MEMBERSHIP_LINES_S
        )
        gone.unexpected |= has_time_between(
            abrupt.get(gone.observer, ()), gone.ts - LOCAL_LOSS_REPORTS_S, gone.ts + LOCAL_LOSS_REPORTS_S
        )
        unplanned = chosen and not is_in_corosync_log and not nameless and gone.peer not in planned
        if unplanned or (gone.unexpected and (chosen or not is_in_corosync_log)):
            yield gone


def _find_disconnected(store: Store) -> set[str]:
    """Return the resources that stopped without a failure: a remote node is named after its connection."""
    stopped = {
        get_first_field(event, "rsc")
        for event in store.events("resource.ok")
        if get_first_field(event, "task") == "stop"
    }
    return stopped - {get_first_field(event, "rsc") for event in store.events("resource.failed", "resource.timed_out")}


def _merge_reports(rows: Iterable[Row], known: Mapping[str, str]) -> list[ReportedLoss]:
    """Merge what the daemons of one node logged about one loss."""
    found: list[ReportedLoss] = []
    latest: dict[tuple[str, str], ReportedLoss] = {}
    for number, row in enumerate(rows):
        ts = VIRTUAL_EPOCH + number * 0.01 if row.ts is None else row.ts
        peer = known.get(row.peer, row.peer)
        last = latest.get((row.observer, peer))
        if last is not None and ts - last.ts <= LOCAL_LOSS_REPORTS_S:
            last.events.append(row.id)
            last.unexpected |= row.unexpected
        elif peer and peer != row.observer:
            latest[row.observer, peer] = ReportedLoss(row.observer, peer, ts, [row.id], row.unexpected)
            found.append(latest[row.observer, peer])
    return found


def _list_reports(store: Store) -> Iterator[Row]:
    """Yield what nodes logged about a peer that left.

    What counts as unexpected is written neither after a shutdown in order, nor if only Pacemaker went; that the DC left
    the cluster is written after both.
    """
    absent = [
        e._replace(node=get_first_field(e, "target")) for e in store.events("fencing.scheduled") if NO_PART in e.text
    ]
    scheduled, missed = {event.node for event in absent}, TimeIndex(absent)
    present = {
        get_first_field(event, "target")
        for event in store.events("fencing.scheduled")
        if MEMBER_FAILED.search(event.text)
    }
    never_came = any(AT_START in event.text for event in store.events("fenced.victim"))  # such a node is fenced as well
    # Proxmox HA waits a minute before it fences a node that it misses.
    changes = TimeIndex(event._replace(node=get_first_field(event, "node")) for event in store.events("ha.node_state"))
    for event in store.events(*STATE_KINDS, *VICTIM_KINDS, "dc.left", "cpg.left", "node.unclean"):
        kind, state, peer = event.kind, get_first_field(event, "state"), get_first_field(event, "node", "target") or ""
        other_state = kind in STATE_KINDS and state not in ("lost", "DOWN")
        if other_state or AT_START in event.text or (kind == "fenced.fencing" and never_came):
            continue
        is_missed = event.ts is None or missed.has(
            peer, event.ts - LOCAL_LOSS_REPORTS_S, event.ts + LOCAL_LOSS_REPORTS_S
        )
        unexpected = (
            kind in VICTIM_KINDS
            or (
                state == "lost" and event.ts is not None and missed.has(peer, event.ts, event.ts + LOCAL_LOSS_REPORTS_S)
            )
            or (kind == "cpg.left" and "cluster exit" in (get_first_field(event, "reason") or ""))
            or (kind == "node.unclean" and (NO_PART in event.text or (peer in scheduled and is_missed)))
        )
        if kind == "node.unclean" and peer in present and not unexpected:
            continue
        seen = changes.last(peer, event.ts) if kind == "fenced.fencing" and event.ts is not None else None
        lines = [seen, event] if seen and get_first_field(seen, "to") == "unknown" else [event]
        for line in lines:
            yield make_row(id=line.id, ts=lines[0].ts, observer=event.node or "", peer=peer, unexpected=unexpected)
