"""The periods in which a node was no member, from the entries about its end, loss, fencing, boot and return."""

from collections.abc import Iterator, Sequence
from math import inf
from operator import itemgetter
from typing import NamedTuple

from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce
from pcmklog.report.chart.content.entries import SAME_EVENT_S, find_near_entry, list_entries
from pcmklog.report.chart.content.fencing import SUCCESSES
from pcmklog.report.chart.content.history import SpanIndex, find_extent
from pcmklog.report.chart.content.lengths import abbreviate
from pcmklog.report.chart.content.tracks import Frame, Period, Proof, label
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.state.nodes.node_losses import find_node_losses
from pcmklog.store import Store, once
from pcmklog.timeline.entry import Entry

DEPARTURES, RETURNS = ("node-left", "node-lost"), ("node-joined", "node-rejoined")
SUDDEN_ENDS = ("host-down", "host-silent")
CRASHES = ("daemon-killed", "daemon-exited", "daemon-vanished", "daemon-failed")
MESSAGING_DAEMONS = ("corosync", "aisexec", "openais", "heartbeat")
CONSENSUS_S = 120.0  # from a token timeout to the new membership, at most


class Leave(NamedTuple):
    """An absence with the entry of its `departure`, if a peer logged that, and with the times of its entries."""

    absence: Absence
    departure: Entry | None
    began: float
    ended: float  # infinite if the node did not return


def select_leaves(store: Store, node: str, frame: Frame) -> list[Leave]:
    """Return the absences of a node that reach into a time range."""
    return _index_leaves(store).select(node, frame)


@once
def index_token_losses(store: Store) -> TimeIndex:
    """Return the token timeouts by node."""
    return TimeIndex(store.events("totem.token_lost"))


@once
def _index_leaves(store: Store) -> SpanIndex[Leave]:
    leaves = (_date_absence(store, absence) for absence in read_absences(store))
    return SpanIndex(leaves, lambda leave: (leave.absence.node, min(leave.absence.left, leave.began), leave.ended))


def _date_absence(store: Store, absence: Absence) -> Leave:
    """Return an absence from the entry of its departure or fencing, whichever is first, to that of its return."""
    node, ended = absence.node, coalesce(absence.rejoined, inf)
    if absence.rejoined is not None and (back := find_near_entry(store, RETURNS, node, absence.rejoined)):
        ended = back.ts
    departure = find_near_entry(store, DEPARTURES, node, coalesce(absence.lost, absence.left))
    if departure is None:
        departure = next(iter(list_entries(store, DEPARTURES, node, Frame(absence.left, ended))), None)
    entries = [departure] if departure else []
    if absence.fenced is not None and (fenced := find_near_entry(store, SUCCESSES, node, absence.fenced)):
        entries.append(fenced)
    # A node that stopped last has no entry for leaving, because no peer saw it.
    began = min((entry.ts for entry in entries), default=absence.left if absence.is_planned else absence.noticed)
    return Leave(absence, departure, min(began, ended), ended)


def draw_leave(store: Store, leave: Leave, own_line: Proof) -> Iterator[Period]:
    """Yield the phases of an absence, of which each covers the earlier ones.  The node's `own_line` shows its end."""
    absence, departure, began, ended = leave
    proof = departure.proofs[0] if departure else own_line
    period = Period("waiting", began, min(ended, find_extent(store).until), (), proof, absence.node, is_fault=True)
    if absence.is_planned:
        yield period._replace(kind="planned", labels=label("Offline after a shutdown", "Offline"), is_fault=False)
        return
    yield period._replace(labels=label("Out of the cluster", "Out"))
    for entry in list_entries(store, (*SUCCESSES, "booted"), absence.node, Frame(min(absence.left, began), ended)):
        phase = period._replace(began=max(entry.ts, began), proof=entry.proofs[0])
        if entry.kind == "booted":
            yield phase._replace(labels=label("Not rejoined yet" if ended < inf else "Not rejoined"), is_fault=False)
        else:
            yield phase._replace(labels=label(*_word_fencing(entry), peer=entry.details.peer))


def _word_fencing(entry: Entry) -> tuple[str, ...]:
    if entry.kind == "fencing-confirmed":
        return ("Confirmed as fenced",)
    if entry.details.peer in ("", entry.node):
        return ("Fenced",)
    return "Fenced by `<peer>`", "Fenced"


def list_after_sudden_ends(store: Store, node: str, members: Sequence[Period]) -> Iterator[Period]:
    """Yield the rest of each membership in which a node went down."""
    for member in members:
        for entry in list_entries(store, SUDDEN_ENDS, node, Frame(member.began, member.ended))[:1]:
            labels = label("Not responding")
            period = Period("waiting", entry.ts, member.ended, labels, entry.proofs[0], node, is_fault=True)
            yield period._replace(is_estimate=entry.bounds is not None)


def list_unresponsive(store: Store, leave: Leave) -> Iterator[Period]:
    """Yield the time for which the peers still listed a node that had stopped answering, unless it was fenced first."""
    absence, lost = leave.absence, leave.departure
    if lost is None or lost.kind != "node-lost" or leave.began < lost.ts:
        return
    before = Frame(max(absence.left - SAME_EVENT_S, lost.ts - CONSENSUS_S), lost.ts)
    ends = list_entries(store, (*SUDDEN_ENDS, *CRASHES), absence.node, before)
    signs = [(entry.ts, entry.proofs[0]) for entry in ends if _ends_messaging(entry)]
    signs = signs or [(at, lost.proofs[0]) for _, at in _index_resets(store).select(absence.node, before)]
    timeouts = index_token_losses(store).between(absence.observers, max(absence.left, before.since), before.until)
    signs = signs or [(row.ts, row.id) for row in timeouts[-len(absence.observers) :]]
    if signs and (first := min(signs, key=itemgetter(0)))[0] < lost.ts:
        texts = f"Not responding, removed after {abbreviate(lost.ts - first[0])}", "Not responding"
        yield Period("waiting", first[0], lost.ts, label(*texts), first[1], absence.node, is_fault=True)


@once
def _index_resets(store: Store) -> SpanIndex[tuple[str, float]]:
    """Return the last lines of the nodes that fencing reset.  With SBD, that happens long before the result."""
    losses = (loss for loss in find_node_losses(store) if loss.onset and loss.onset.sign == "fencing")
    resets = [(loss.node, loss.last_line) for loss in losses if loss.last_line is not None]
    return SpanIndex(resets, lambda reset: (reset[0], reset[1], reset[1]))


def _ends_messaging(entry: Entry) -> bool:
    return entry.kind in SUDDEN_ENDS or entry.details.program in MESSAGING_DAEMONS
