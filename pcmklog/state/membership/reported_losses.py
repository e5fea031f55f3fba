"""Lost members as Pacemaker and other resource managers report them, for logs that lack the lines of Corosync."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import LOCAL_LOSS_REPORTS_S, MEMBERSHIP_LINES_S
from pcmklog.database.near import TimeIndex, has_time_between
from pcmklog.database.rows import get_first_field, make_row, sort_rows
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.state.nodes.returns import STATE_KINDS
from pcmklog.state.virtual_time import VIRTUAL_EPOCH
from pcmklog.store import Row, Store

VICTIM_KINDS = ("fenced.victim", "fenced.fencing", "rgmanager.service_taken_over")
NO_PART, AT_START = "no longer part of the cluster", "post_join_delay"
MEMBER_FAILED = compile_lazily(r"failed there|resource failure")  # why a node is fenced that is still a member
# What says that a node was being shut down, or had been turned off on purpose.
PLANNED = (
    "node.shutdown_scheduled", "controller.peer_stop_requested", "node.gone_as_planned", "node.expected",
    "fencing.succeeded", "rgmanager.peer_stopping",
)  # fmt: skip


@dataclass
class ReportedLoss:
    """A report that `observer` lost `peer`; it is `unexpected` if a line says so."""

    observer: str
    peer: str
    ts: float
    events: list[int]
    unexpected: bool


def list_reported_losses(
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
