"""The entries about hosts that reset themselves, or ended without a shutdown and without an entry for their fencing."""

from collections.abc import Iterator
from math import inf

from pcmklog.common.windows import BURST_GAP_S, SAME_MOMENT_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import add_columns, coalesce
from pcmklog.model import Event
from pcmklog.state.config.cluster_windows import find_fencing_result_s
from pcmklog.state.disruptions import split_episodes
from pcmklog.state.episodes import group_episodes
from pcmklog.state.fencing.episodes import find_crossing_request
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.host.boots.boot_history import read_boot_history
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.nodes.node_losses import NodeLoss, find_node_losses
from pcmklog.state.onset import Onset
from pcmklog.store import Store, once
from pcmklog.timeline.entry import Bounds, Details, Entry, Proof

MAX_PROOFS = 8
RESETTERS = {
    "sbd.rebooting": "sbd",
    "sbd.reset_requested": "sbd",
    "sbd.parent_dead": "sbd",
    "sbd.message_received": "sbd",
    "qdisk.rebooting": "qdiskd",
    "ocfs.reset": "OCFS2",
}
ANNOUNCEMENTS = ("fencing.own_required", "fencing.self", "ocfs.heartbeat_failed")
SBD_RESETS = ("reset", "off", "crashdump")  # the commands in a node's slot that end the node


@once
def list_sudden_ends(store: Store) -> list[Entry]:
    """Return an entry for each time that a node went down or fell silent by itself."""
    boots = TimeIndex(add_columns(boot, id=boot.events[0]) for boot in read_boot_history(store))
    fencings = TimeIndex(add_columns(row, node=row.target, ts=row.ended) for row in read_fencings(store) if row.is_done)
    entries = []
    for loss in find_node_losses(store):
        onset = loss.onset
        if onset is None or find_host_shutdown(store, loss.node, onset.ts):
            continue
        if onset.sign in ("last line", "fencing"):
            entry = None if _is_ended_by_fencing(store, loss.node, onset, fencings) else _make_end(store, loss, onset)
        else:
            entry = _make_silence(store, loss, onset, boots, fencings)
        if entry is not None and entry.proofs:
            entries.append(_cite_next_boot(_add_crossing_request(store, entry), boots))
    return entries


def _cite_next_boot(entry: Entry, boots: TimeIndex) -> Entry:
    """Return an end whose last line is the node's next boot, if the logs have one.  No shutdown precedes that boot."""
    boot = boots.after(entry.node or "", entry.ts - SAME_MOMENT_S)
    if boot is None:
        return entry
    return entry._replace(proofs=(*(proof for proof in entry.proofs if proof != boot.id), boot.id))


def _add_crossing_request(store: Store, entry: Entry) -> Entry:
    """Return the end of a node with the peer that was fencing it, if the two nodes were fencing each other."""
    if entry.kind != "host-down" or entry.node is None:
        return entry
    earliest, latest = entry.bounds or (entry.ts, entry.ts)
    request = find_crossing_request(store, entry.node, coalesce(earliest, entry.ts), latest)
    if request is None or request.origin is None:
        return entry
    return entry._replace(proofs=(*entry.proofs, request.wanted_event), details=Details(peer=request.origin))


def _is_ended_by_fencing(store: Store, node: str, onset: Onset, fencings: TimeIndex) -> bool:
    """Return whether a logged fencing operation explains an end.  After a fencing race, one result may be missing."""
    earliest = coalesce(onset.earliest, onset.ts)
    if onset.sign == "fencing":
        return fencings.has(node, earliest, onset.latest + find_fencing_result_s(store))
    return onset.basis != "seen" and fencings.has(node, earliest, onset.latest)


def _make_end(store: Store, loss: NodeLoss, onset: Onset) -> Entry:
    earliest = onset.earliest
    if earliest is not None and loss.last_line is not None:  # a node that was only cut off still logged
        earliest = min(max(earliest, loss.last_line), onset.ts)
    bounds = None if onset.basis == "seen" else Bounds(earliest, onset.latest)
    return Entry(
        onset.ts, "host-down", loss.node, _cite_end(store, loss, onset), bounds=bounds, is_inferred=bounds is not None
    )


def _make_silence(store: Store, loss: NodeLoss, onset: Onset, boots: TimeIndex, fencings: TimeIndex) -> Entry | None:
    """Return the entry of a node whose log has nothing between the loss of the token and its next boot.

    If the node was fenced before that boot, the logs do not show whether it was off or only hung.
    """
    if onset.sign not in ("no response", "noticed") or loss.silent_by is None or loss.last_line is None:
        return None
    boot = boots.after(loss.node, loss.last_line)
    if boot is None or loss.last_line > loss.silent_by + SAME_MOMENT_S:
        return None
    earliest = max(coalesce(onset.earliest, -inf), loss.last_line)
    bounds = Bounds(earliest, max(earliest, min(loss.silent_by, boot.ts)))
    kind = "host-silent" if fencings.has(loss.node, earliest, boot.ts) else "host-down"
    proofs = tuple(reversed(_cite_end(store, loss, onset))) or (boot.id,)
    return Entry(min(onset.ts, bounds.latest), kind, loss.node, proofs, bounds=bounds, is_inferred=True)


def _cite_end(store: Store, loss: NodeLoss, onset: Onset) -> tuple[Proof, ...]:
    """Return the last line of a node, and the line with which a peer missed it."""
    proofs: list[Proof] = []
    if loss.last_line is not None:
        lines = read_lines(store, loss.node, loss.last_line - 1, loss.last_line + 0.001)
        proofs += [line.proof for line in lines if line.node == loss.node][-1:]
    if onset.event is not None:
        proofs.append(onset.event)
    return tuple(proofs)


def list_self_resets(store: Store) -> Iterator[Entry]:
    """Yield one entry for all messages about each reset."""
    yield from _list_panics(store)
    for node, events in group_episodes(_list_signs_of_self_fencing(store), BURST_GAP_S):
        first, proofs = events[0], tuple(event.id for event in events[:MAX_PROOFS])
        if first.ts is None:
            continue
        if first.kind in RESETTERS:
            yield Entry(first.ts, "self-reset", node, proofs, Details(program=RESETTERS[first.kind]))
        else:
            yield Entry(first.ts, "self-reset-due", node, proofs)


def _list_signs_of_self_fencing(store: Store) -> Iterator[Event]:
    for event in store.events(*RESETTERS, *ANNOUNCEMENTS):
        if event.kind == "fencing.self":  # A peer logs it, and has only been waiting until it says this.
            if event.text.startswith("Self-fencing"):
                yield event._replace(node=event.fields.get("target"))
        elif event.kind != "sbd.message_received" or event.fields.get("command", "").lower().startswith(SBD_RESETS):
            yield event


def _list_panics(store: Store) -> Iterator[Entry]:
    """Yield the resets by Pacemaker and Heartbeat."""
    messages = store.events("pacemakerd.panicked", "pacemakerd.panic_failed", "heartbeat.rebooting")
    for node, events in split_episodes(store, messages, BURST_GAP_S):
        first = events[0]
        if first.ts is None or not any(map(_announces_reset, events)):
            continue
        entry = Entry(first.ts, "self-reset", node, tuple(event.id for event in events[:MAX_PROOFS]))
        if failed := next(filter(None, (event.fields.get("child") for event in events)), None):
            yield entry._replace(kind="fail-fast", details=Details(program=failed))
        else:
            program = "Heartbeat" if first.kind == "heartbeat.rebooting" else "Pacemaker"
            operation = "stop" if any("STOP failure" in event.text for event in events) else ""
            yield entry._replace(details=Details(program=program, operation=operation))


def _announces_reset(event: Event) -> bool:
    return event.kind != "pacemakerd.panic_failed" and not event.text.startswith("Shutting down instead")
