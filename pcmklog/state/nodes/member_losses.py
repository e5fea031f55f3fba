"""What the rules of the membership share: members that were lost, and ordered shutdowns."""

from __future__ import annotations

import re
from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import NamedTuple

from pcmklog.database.near import Near, within
from pcmklog.database.rows import hole
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Event
from pcmklog.state.nodes.departures import departures
from pcmklog.state.nodes.heartbeat import ping_nodes
from pcmklog.state.nodes.intervals import during, spells
from pcmklog.state.nodes.members import NAMELESS, listed, names
from pcmklog.state.nodes.process_index import messaging
from pcmklog.state.undated import dated, moment
from pcmklog.store import Query, Row, Store, once

ECHO = 30.0  # seconds from the loss of the token to the membership without the lost member
SAME = 2.0  # seconds in which the lines of one membership stand
LEAVE = 5.0  # seconds from the shutdown of a member to the membership without it
SIDES = 20.0  # seconds between the two sides of one split
NEVER, FOREVER = float("-inf"), float("inf")
LATER = 0.001  # seconds from a loss to a return that was logged in the same second
ORDERED = 120.0  # seconds before its leave in which a node's stop may have begun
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
      and m.ended between p.stopping - 5 and p.ended
  )
""",
)


LISTED = r"""
select a.value as address, n.value as name from setting a join setting n on n.source = a.source
  and n.path = regexp_replace(a.path, '\.ring\d+_addr$', '.name')
where a.path like 'nodelist.node[%].ring%!_addr' escape '!'
"""


@once
def member_names(store: Store) -> dict[str, str]:
    """The name of each node id and address; the one id without a name is that of the one node without an id."""
    known = {address: name for address, name in sorted(_addresses(store)) if address} | names(store)
    left = [event for event in store.events("totem.membership_formed") if hole(event, "left")]
    for gone, named in _gone(store, left):  # the only id and the only name that are left over belong together
        ids, names_left = gone - set(known), named - set(known.values())
        if len(ids) == len(names_left) == 1:
            known[ids.pop()] = names_left.pop()
    lists = [event for event in store.events("quorum.members", "quorum.sync_members") if hole(event, "members")]
    for event in lists:
        if hole(event, "count") == "1" and event.node:
            known.setdefault(event.fields["members"].strip(), event.node)
    said = {event.fields["members"] for event in lists} | {event.fields["left"] for event in left}
    nameless = {word for members in said for word in _words(members)} - set(known)
    others = {row.name for row in store.table("node")} - set(known.values())
    # Whoever logs that an id left has another one.
    others -= {event.node for event in left if nameless & set(_words(event.fields["left"]))}
    if len(nameless) == len(others) == 1:
        known[nameless.pop()] = others.pop()
    return known


def _words(members: str | None) -> list[str]:
    return (members or "").replace(",", " ").split()


class Loss(NamedTuple):
    """That `observer` found a membership without `peer`, which had not said goodbye."""

    observer: str
    peer: str
    ts: float
    events: tuple[int, ...]
    back: float  # when the observer had the peer again; infinite if never
    unexpected: bool = True  # unknown where only "is now lost" stands in a few lines


def losses(store: Store) -> list[Loss]:
    """The losses whose time and observer are known, and of which a line says that they were not expected."""
    return [loss for loss in all_losses(store) if loss.unexpected and loss.observer and moment(loss.ts) is not None]


@once
def all_losses(store: Store) -> list[Loss]:
    """Every member that went without a stop, as each survivor saw it."""
    known = member_names(store)
    events = store.events(
        "totem.token_lost", "totem.left_without_leave", "totem.membership_formed", "quorum.members",
        "corosync.stopped_by_admin",
        "plugin.member_lost", "plugin.member_new", "corosync.started",
        "clm.members_left", "clm.members_joined", "clm.member", "heartbeat.node_dead", "heartbeat.node_up",
    )  # fmt: skip
    per_node: dict[str, Observer] = {}
    formed: dict[str, list[float]] = defaultdict(list)
    abrupt: dict[str, list[float]] = defaultdict(list)  # where a member left without a word, whoever it was
    for event, ts in dated(events):
        node = event.node or ""
        observer = per_node.setdefault(node, Observer(node, known))
        if event.kind == "corosync.stopped_by_admin":
            observer.stopped |= dict.fromkeys(listed(event.fields.get("nodeid"), known), ts)
        else:
            observer.see(event, ts)
        if event.kind == "totem.left_without_leave" and "nodes" not in event.fields:
            abrupt[node].append(ts)
        elif event.kind not in ("totem.token_lost", "corosync.started", "quorum.members"):
            formed[node].append(ts)
    found = [loss for observer in per_node.values() for loss in observer.losses if loss.peer not in ping_nodes(store)]
    times: dict[tuple[str, str], list[float]] = defaultdict(list)
    for loss in found:
        times[loss.observer, loss.peer].append(loss.ts)
    found += [
        Loss(gone.observer, gone.peer, gone.ts, tuple(gone.events), gone.back, gone.unexpected)
        for gone in departures(store, known, formed, abrupt)
        if not within(times.get((gone.observer, gone.peer), ()), gone.ts - ECHO, gone.ts + ECHO)
        and not _never_joined(store, gone.observer, gone.peer, gone.ts)
    ]
    return sorted(found, key=lambda loss: (loss.ts, loss.observer, loss.peer))


def _never_joined(store: Store, observer: str, peer: str, ts: float) -> bool:
    """Return whether the observer logged its members since its Corosync started, and the peer was never among them.

    A node that does not show up is fenced, and called unclean, in the same words as one that was lost.
    """
    life = next(messaging(store).running(observer, ts), None)
    if life is None or life.began is None:
        return False
    lists = during(_member_lists(store)[observer], life.began, ts + LATER)
    members = {name for spell in lists for name in spell.value.split(", ")}
    is_complete = bool(lists) and lists[0].since - life.began <= ECHO
    return is_complete and peer not in members and members <= {row.name for row in store.table("node")}


_member_lists = once(lambda store: spells(store, "members"))


@once
def partitions(store: Store) -> list[list[Loss]]:
    """Return the splits; nodes that lost each other need no line which says that the loss was unexpected."""
    stops = Stops(store, member_names(store))
    unsure = (loss for loss in (*all_losses(store), *_plugin_losses(store)) if not loss.unexpected)
    dated_ = [loss for loss in unsure if loss.observer and moment(loss.ts) is not None]
    unplanned = [loss for loss in dated_ if not any(stops.ordered(node, loss.ts) for node in loss[:2])]
    return splits([*losses(store), *unplanned])


def _plugin_losses(store: Store) -> Iterator[Loss]:
    """Yield the members that the Pacemaker plugin of an excerpt lists as lost, without a line about the token."""
    told = {event for loss in all_losses(store) for event in loss.events}
    events = store.events("plugin.member_lost", "plugin.member_new") if is_excerpt(store) else ()
    back: dict[tuple[str, str], float] = {}
    for event, ts in reversed([*dated(events)]):
        observer, peer = event.node or "", event.fields.get("node", "")
        if event.kind == "plugin.member_new":
            back[observer, peer] = ts
        elif event.id not in told and peer != observer and peer not in NAMELESS:
            yield Loss(observer, peer, ts, (event.id,), back.get((observer, peer), FOREVER), unexpected=False)


class Observer:
    """Follows the memberships of one node."""

    def __init__(self, node: str, known: dict[str, str]) -> None:
        self.node = node
        self.known = known
        self.losses: list[Loss] = []
        self.away: dict[str, list[int]] = {}  # the places of those whose peer is not back, by the peer
        self.token = NEVER
        self.stopped: dict[str, float] = {}  # when a peer was shut down, as Corosync on both nodes logs it
        self.members: set[str] = set()
        self.formed: tuple[float, int, set[str]] = (NEVER, 0, set())
        self.listing = ""  # the list of openais that its next lines belong to

    def see(self, event: Event, ts: float) -> None:
        """Takes the next event of the node into account."""
        fields = event.fields
        if event.kind == "corosync.started":
            self.members, self.token = set(), NEVER
            self._back({*self.away}, ts)
        elif event.kind == "totem.token_lost":
            self.token = ts
        elif event.kind == "totem.membership_formed":
            joined = listed(fields.get("joined"), self.known)
            self.formed = (ts, event.id, joined)
            if ts - self.token <= ECHO:
                self._gone(listed(fields.get("left"), self.known), event, ts)
            self._back(joined, ts, event.id)
        elif event.kind == "totem.left_without_leave":
            self._gone(listed(fields.get("nodes"), self.known), event, ts)
        elif event.kind == "quorum.members":
            now = listed(fields.get("members"), self.known)
            if ts - self.token <= ECHO:
                self._gone(self.members - now, event, ts)
            self._back(now - self.members, ts)
            self.members = now
        elif event.kind.startswith("clm."):
            self._clm(event, ts)
        elif event.kind.startswith("heartbeat."):
            peers = {fields.get("node", "")}
            self._gone(peers, event, ts) if event.kind == "heartbeat.node_dead" else self._back(peers, ts)
        else:
            self._plugin(event, ts)

    def _plugin(self, event: Event, ts: float) -> None:
        """Members as the Pacemaker plugin lists them, one a line."""
        name = event.fields.get("node", "")
        name = self.known.get(event.fields.get("nodeid", ""), name) if name in NAMELESS else name
        if event.kind == "plugin.member_new":
            self._back({name}, ts)
        elif ts - self.token <= ECHO and name not in NAMELESS:
            self._gone({name}, event, ts)

    def _clm(self, event: Event, ts: float) -> None:
        """Members by their addresses, one a line, below the words that say what became of them."""
        if event.kind != "clm.member":
            self.listing = event.kind
            return
        address = event.fields.get("address", "")
        peers = {self.known.get(address, address)}
        if self.listing == "clm.members_joined":
            self._back(peers, ts)
        elif self.listing == "clm.members_left" and ts - self.token <= ECHO:
            self._gone(peers, event, ts)

    def _gone(self, peers: set[str], event: Event, ts: float) -> None:
        near = ts - self.formed[0] < SAME
        formed, joined = ((self.formed[1],), self.formed[2]) if near else ((), set())
        for peer in sorted(peers - {self.node}):
            if ts - self.stopped.get(peer, NEVER) <= LEAVE:
                continue
            at = self._just_lost(peer, ts)
            if at is None:
                if peer not in joined:
                    self.away.setdefault(peer, []).append(len(self.losses))
                events = tuple(dict.fromkeys((event.id, *formed)))
                self.losses.append(Loss(self.node, peer, ts, events, ts if peer in joined else FOREVER))
            else:
                loss = self.losses[at]
                self.losses[at] = loss._replace(events=tuple(dict.fromkeys((*loss.events, event.id))))

    def _just_lost(self, peer: str, ts: float) -> int | None:
        """The place of the loss that another line of the same membership told."""
        found = None
        for place in range(len(self.losses) - 1, -1, -1):
            if ts - self.losses[place].ts >= SAME:
                break
            if self.losses[place].peer == peer:
                found = place
        return found

    def _back(self, peers: set[str], ts: float, ring: int = 0) -> None:
        """Notes who is a member again; a node that the ring of its loss has as joined was never gone."""
        for place in (place for peer in peers for place in self.away.pop(peer, ())):
            loss = self.losses[place]
            self.losses[place] = loss._replace(back=ts if ring in loss.events else max(ts, loss.ts + LATER))


def splits(found: list[Loss]) -> list[list[Loss]]:
    """The losses that are mutual, both sides having lived on apart for a while, by split."""
    lasting = sorted((loss for loss in found if loss.back > loss.ts), key=_ts)
    seen: dict[tuple[str, str], list[Loss]] = defaultdict(list)
    for loss in lasting:
        seen[loss.observer, loss.peer].append(loss)
    groups: list[list[Loss]] = []
    for loss in lasting:
        mutual = any(
            max(other.ts, loss.ts) < min(other.back, loss.back)
            for other in lost_between(seen.get((loss.peer, loss.observer), ()), loss.ts - ECHO, loss.ts + ECHO)
        )
        if mutual and groups and loss.ts - groups[-1][-1].ts <= SIDES:
            groups[-1].append(loss)
        elif mutual:
            groups.append([loss])
    for group in groups:
        group.extend(_taken_along(group, lasting, seen.keys()))
    return groups


def _ts(loss: Loss) -> float:
    return loss.ts


def lost_between(found: Sequence[Loss], low: float, high: float) -> Sequence[Loss]:
    """Those from one time to another, of losses in the order of time."""
    return found[bisect_left(found, low, key=_ts) : bisect_right(found, high, key=_ts)]


def _taken_along(group: Sequence[Loss], lasting: Sequence[Loss], missed: Collection[tuple[str, str]]) -> list[Loss]:
    """What a side lost in the same moment while the other did not: members without logs that stood over there."""
    across = {loss.observer: {one.peer for one in group if one.observer == loss.observer} for loss in group}
    return [
        loss
        for loss in lost_between(lasting, group[0].ts - SAME, group[-1].ts + SAME)
        if loss not in group
        and any(one.observer == loss.observer and abs(one.ts - loss.ts) <= SAME for one in group)
        and not any((other, loss.peer) in missed for other in across[loss.observer])
    ]


class Stops:
    """When nodes were stopped in order, by their own words and those of others."""

    def __init__(self, store: Store, known: dict[str, str]) -> None:
        self.times: dict[str, list[float]] = defaultdict(list)
        for row in store.rows(STOPS):
            self.times[row.node].append(row.ts)
        for event in store.events("corosync.stopped_by_admin"):
            if event.ts is not None:
                nodeid = event.fields.get("nodeid", "")
                other = nodeid and event.node in known.values()  # who logs it has another id
                self.times[known.get(nodeid, f"node {nodeid}" if other else event.node or "")].append(event.ts)
        for event in store.events("heartbeat.peer_stopping"):
            if event.ts is not None:
                self.times[event.fields.get("node", "")].append(event.ts)
        for times in self.times.values():
            times.sort()

    def ordered(self, node: str, ts: float, before: float = ORDERED, after: float = 3.0) -> bool:
        """Whether the node was being stopped, or had just been, at this time."""
        return within(self.times.get(node, ()), ts - before, ts + after)

    def around(self, ts: float, before: float, after: float = 3.0) -> list[str]:
        """The nodes that were being stopped at this time, or had just been."""
        return sorted(node for node in self.times if node and self.ordered(node, ts, before, after))


def _addresses(store: Store) -> Iterator[tuple[str, str]]:
    """Addresses with the names of their nodes."""
    yield from ((address, node.name) for node in store.table("node") for address in node.addresses or ())
    yield from store.rows(LISTED)
    for event in store.events("node.updated"):
        if (name := hole(event, "node")) and name not in NAMELESS:
            yield from ((address, name) for address in re.findall(r"ip\(([^)]+)", hole(event, "addresses") or ""))


def _gone(store: Store, rings: Iterable[Row]) -> Iterator[tuple[set[str], set[str]]]:
    """Corosync names the ids of members that left, Pacemaker at once their names."""
    lost = (event for event in store.events("node.state", "node.status") if hole(event, "state") in ("lost", "offline"))
    told = Near([*lost, *store.events("dc.left", "node.unclean", "fencing.scheduled")])
    # Proxmox HA looks every ten seconds.
    missed = Near(event for event in store.events("ha.node_state") if hole(event, "to") == "unknown")
    for ring in rings:
        if ring.ts is not None and all(map(str.isdigit, ids := ring.fields["left"].split())):
            near = told.between([ring.node], ring.ts - 1, ring.ts + 3)
            near += missed.between([ring.node], ring.ts, ring.ts + 15)
            yield {*ids}, {name for event in near if (name := hole(event, "node", "target")) is not None}
