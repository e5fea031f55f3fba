"""Members that were lost as Pacemaker tells it: where the lines of Corosync are missing."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from pcmklog.database.near import Near, within
from pcmklog.database.rows import hole, ordered, record
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.state.undated import UNDATED
from pcmklog.store import Row, Store

STATES = ("node.state", "node.status", "rgmanager.member_state")
VICTIMS = ("fenced.victim", "fenced.fencing", "rgmanager.service_taken_over")
NO_PART, AT_START = "no longer part of the cluster", "post_join_delay"
FAILED = re.compile(r"failed there|resource failure")  # why a node is fenced that is still a member
AROUND = 30.0  # seconds in which Corosync's own lines of a loss stand
AT_ONCE = 3.0  # seconds in which the daemons of one node tell of one loss
ONE_MEMBERSHIP_S = 0.5  # back so soon, a peer left and joined in one membership, as after a pause of the observer
FOREVER = float("inf")
# What says that a node was being shut down, or had been turned off on purpose.
PLANNED = """
select distinct coalesce(fields->>'node', fields->>'target', fields->>'nodeid', '') as peer from event
where kind in ('node.shutdown_scheduled', 'controller.peer_stop_requested', 'node.gone_as_planned', 'node.expected',
  'fencing.succeeded', 'rgmanager.peer_stopping')
"""


@dataclass
class Departure:
    """That `observer` no longer had `peer` among the members; `unexpected` if a line says so."""

    observer: str
    peer: str
    ts: float
    events: list[int]
    unexpected: bool
    back: float = FOREVER


def departures(
    store: Store,
    known: Mapping[str, str],
    formed: Mapping[str, Sequence[float]],
    abrupt: Mapping[str, Sequence[float]],
) -> Iterator[Departure]:
    """The losses that Pacemaker tells where Corosync does not; `formed` are the times at which it did, by node.

    At the times of `abrupt` Corosync said that a member left without a word, and not which.

    Where somebody chose a few lines, one that names the lost node is enough if none says that it was shut down.
    """
    chosen = is_excerpt(store)
    planned = {known.get(row.peer, row.peer) for row in store.rows(PLANNED)} if chosen else set()
    planned |= _disconnected(store) if chosen else set()
    nameless = any(peer.isdigit() for peer in planned)  # whoever that is: it may be the one that is gone
    for gone in _moments(ordered(_told(store), "ts", "id"), known):
        told = within(formed.get(gone.observer, ()), gone.ts - AROUND, gone.ts + AROUND)
        gone.unexpected |= within(abrupt.get(gone.observer, ()), gone.ts - AT_ONCE, gone.ts + AT_ONCE)
        unplanned = chosen and not told and not nameless and gone.peer not in planned
        if unplanned or (gone.unexpected and (chosen or not told)):
            yield gone


def _disconnected(store: Store) -> set[str]:
    """The resources that were stopped and had not failed: a remote or guest node has the name of its connection."""
    stopped = {hole(event, "rsc") for event in store.events("resource.ok") if hole(event, "task") == "stop"}
    return stopped - {hole(event, "rsc") for event in store.events("resource.failed", "resource.timed_out")}


def _moments(rows: Iterable[Row], known: Mapping[str, str]) -> list[Departure]:
    """What the daemons of one node wrote of one loss, together."""
    found: list[Departure] = []
    latest: dict[tuple[str, str], Departure] = {}
    for number, row in enumerate(rows):
        ts = UNDATED + number * 0.01 if row.ts is None else row.ts
        peer = known.get(row.peer, row.peer)
        last = latest.get((row.observer, peer))
        if row.back:
            if last is not None:
                was_never_gone = row.ts is not None and ts - last.ts < ONE_MEMBERSHIP_S
                last.back = min(last.back, last.ts if was_never_gone else ts)
        elif last is not None and ts - last.ts <= AT_ONCE:
            last.events.append(row.id)
            last.unexpected |= row.unexpected
        elif peer and peer != row.observer:
            latest[row.observer, peer] = Departure(row.observer, peer, ts, [row.id], row.unexpected)
            found.append(latest[row.observer, peer])
    return found


def _told(store: Store) -> Iterator[Row]:
    """What nodes say of a peer that left or is back.

    What counts as unexpected is written neither after a shutdown in order, nor if only Pacemaker went; that the DC left
    the cluster is written after both.
    """
    absent = [e._replace(node=hole(e, "target")) for e in store.events("fencing.scheduled") if NO_PART in e.text]
    scheduled, missed = {event.node for event in absent}, Near(absent)
    present = {hole(event, "target") for event in store.events("fencing.scheduled") if FAILED.search(event.text)}
    never_came = any(AT_START in event.text for event in store.events("fenced.victim"))  # such a node is fenced as well
    # Proxmox HA waits a minute before it fences a node that it misses.
    changes = Near(event._replace(node=hole(event, "node")) for event in store.events("ha.node_state"))
    for event in store.events(*STATES, *VICTIMS, "dc.left", "cpg.left", "node.unclean"):
        kind, state, peer = event.kind, hole(event, "state"), hole(event, "node", "target") or ""
        other_state = kind in STATES and state not in ("lost", "member", "DOWN", "UP")
        if other_state or AT_START in event.text or (kind == "fenced.fencing" and never_came):
            continue
        unexpected = (
            kind in VICTIMS
            or (state == "lost" and event.ts is not None and missed.has(peer, event.ts, event.ts + AT_ONCE))
            or (kind == "cpg.left" and "cluster exit" in (hole(event, "reason") or ""))
            or (kind == "node.unclean" and (NO_PART in event.text or peer in scheduled))
        )
        if kind == "node.unclean" and peer in present and not unexpected:
            continue
        seen = changes.last(peer, event.ts) if kind == "fenced.fencing" and event.ts is not None else None
        lines = [seen, event] if seen and hole(seen, "to") == "unknown" else [event]
        back = state in ("member", "UP")
        for line in lines:
            yield record(
                id=line.id, ts=lines[0].ts, observer=event.node or "", peer=peer, back=back, unexpected=unexpected
            )
