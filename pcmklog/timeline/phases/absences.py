"""The times in which a node was no member, from the entries about its end, loss, fencing, boot and return."""

from collections.abc import Iterable, Iterator
from math import inf
from operator import itemgetter
from typing import NamedTuple

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce
from pcmklog.state.config.cluster_windows import find_loss_detection_s
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.state.nodes.node_losses import find_node_losses
from pcmklog.store import Row, Store, once
from pcmklog.timeline.entry import Entry, Proof
from pcmklog.timeline.phases.fencing import SUCCESSES
from pcmklog.timeline.phases.lookup import find_extent, find_near_entry, list_entries, list_nodes
from pcmklog.timeline.phases.model import Frame, Phase, SpanIndex

DEPARTURES, RETURNS = ("node-left", "node-lost"), ("node-joined", "node-rejoined")
SUDDEN_ENDS = ("host-down", "host-silent")
CRASHES = ("daemon-killed", "daemon-exited", "daemon-vanished", "daemon-failed")
MESSAGING_DAEMONS = ("corosync", "aisexec", "openais", "heartbeat")


class Leave(NamedTuple):
    """An absence with the entry of its `departure`, if a peer logged that, and with the times of its entries."""

    absence: Absence
    departure: Entry | None
    began: float
    ended: float  # infinite if the node did not return


def select_leaves(store: Store, node: str, frame: Frame) -> list[Leave]:
    """Return the absences of a node that reach into a time range."""
    return _index_leaves(store).select(node, frame)


def has_lost_node(store: Store, frame: Frame) -> bool:
    """Return whether any node was absent in a time range without having shut down in an orderly way."""
    leaves = (leave for node in list_nodes(store) for leave in select_leaves(store, node, frame))
    return any(not leave.absence.is_planned for leave in leaves)


@once
def index_token_losses(store: Store) -> TimeIndex:
    """Return the token timeouts by node."""
    return TimeIndex(store.events("totem.token_lost"))


@once
def index_states(store: Store) -> SpanIndex[Row]:
    """Return the rows of the table `state` by node and aspect."""
    return SpanIndex(store.table("state"), lambda row: ((row.node, row.aspect), row.since, row.until))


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


def list_absence_phases(store: Store, leave: Leave) -> Iterator[Phase]:
    """Yield an absence, and then its parts after a fencing operation and after a boot."""
    absence, departure, began, ended = leave
    proof = departure.proofs[0] if departure else _cite_last_view(store, absence)
    whole = Phase("offline", began, min(ended, find_extent(store).until), proof, absence.node)
    if absence.is_planned:
        yield whole
        return
    yield whole._replace(kind="absent")
    for entry in list_entries(store, (*SUCCESSES, "booted"), absence.node, Frame(min(absence.left, began), ended)):
        part = whole._replace(began=max(entry.ts, began), proof=entry.proofs[0])
        if entry.kind == "booted":
            yield part._replace(kind="not-rejoined-yet" if ended < inf else "not-rejoined")
        else:
            yield part._replace(kind=entry.kind, name="" if entry.details.peer == entry.node else entry.details.peer)


def _cite_last_view(store: Store, absence: Absence) -> int | None:
    """Return the line with which the membership of a node ended according to its own log."""
    states = index_states(store).select((absence.node, "members"), Frame(absence.left, absence.left))
    return next((state.proof for state in reversed(states) if state.proof is not None), None)


def list_after_sudden_ends(store: Store, node: str, memberships: Iterable[Frame]) -> Iterator[Phase]:
    """Yield the rest of each membership in which a node went down."""
    for membership in memberships:
        for entry in list_entries(store, SUDDEN_ENDS, node, membership)[:1]:
            is_estimate = entry.bounds is not None
            yield Phase("silent-member", entry.ts, membership.until, entry.proofs[0], node, is_estimate=is_estimate)


def find_unresponsive(store: Store, leave: Leave) -> Phase | None:
    """Return the time for which the peers still listed a node that had stopped answering."""
    absence, lost = leave.absence, leave.departure
    if lost is None or lost.kind != "node-lost" or leave.began < lost.ts:  # it left, or it was fenced first
        return None
    before = Frame(max(absence.left - SAME_MOMENT_S, lost.ts - find_loss_detection_s(store)), lost.ts)
    signs = _list_signs_of_silence(store, absence, before, lost.proofs[0])
    began, proof = min(signs, key=itemgetter(0), default=(lost.ts, None))
    return Phase("unresponsive", began, lost.ts, proof, absence.node) if began < lost.ts else None


def _list_signs_of_silence(store: Store, absence: Absence, before: Frame, loss: Proof) -> list[tuple[float, Proof]]:
    """Return the times and lines of the best evidence that a node stopped answering shortly `before` its `loss`."""
    entries = list_entries(store, (*SUDDEN_ENDS, *CRASHES), absence.node, before)
    if ends := [entry for entry in entries if entry.kind in SUDDEN_ENDS or entry.details.program in MESSAGING_DAEMONS]:
        return [(entry.ts, entry.proofs[0]) for entry in ends]
    if resets := _index_resets(store).select(absence.node, before):
        return [(at, loss) for _, at in resets]
    timeouts = index_token_losses(store).between(absence.observers, max(absence.left, before.since), before.until)
    return [(row.ts, row.id) for row in timeouts[-len(absence.observers) :]]


@once
def _index_resets(store: Store) -> SpanIndex[tuple[str, float]]:
    """Return the last lines of the nodes that fencing reset.  With SBD, that happens long before the result."""
    losses = (loss for loss in find_node_losses(store) if loss.onset and loss.onset.sign == "fencing")
    resets = [(loss.node, loss.last_line) for loss in losses if loss.last_line is not None]
    return SpanIndex(resets, lambda reset: (reset[0], reset[1], reset[1]))
