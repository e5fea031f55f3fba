"""Services that the cluster interrupted only to move them back to a node that had just rejoined."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.state.config.changes import read_changes
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.state.resources.tables import Outage, date_by_request, group_by_service, list_outages
from pcmklog.store import Store

MIN_OUTAGE_S = 10.0  # a shorter move hurts less than a warning about it
JOIN_S = 60.0  # from the return of a node to the move
CHANGE_S = 5.0  # from a change of the configuration to the move that it asks for


class Failback(NamedTuple):
    """The outages of one service, and the absence of the node to which it went back."""

    outages: tuple[Outage, ...]
    absence: Absence


def find_failbacks(store: Store) -> Iterator[Failback]:
    """Yield the long moves to a returned node that nobody asked for, from a node that stayed in the cluster."""
    returned = [one for one in read_absences(store) if one.rejoined is not None]
    outages = [row for row in list_outages(store) if row.form == "primitive"] if returned else []
    for rows in group_by_service(outages):
        first, ended = date_by_request(store, rows[0]), max(row.ended or 0.0 for row in rows)
        is_move = all(
            row.cause == "stopped" and row.is_end_seen and row.target not in (None, row.source) for row in rows
        )
        near = (
            one for one in returned if one.node == first.target and -1 <= first.began - (one.rejoined or 0) <= JOIN_S
        )
        absence = next(near, None) if is_move and ended - first.began >= MIN_OUTAGE_S else None
        if absence and _has_left(outages, first, absence) and not was_asked_for(store, first, ended):
            yield Failback(tuple(rows), absence)


def _has_left(outages: list[Outage], move: Outage, absence: Absence) -> bool:
    """Return whether the previous outage of a resource took it off the node that is back."""
    earlier = [row for row in outages if row.resource == move.resource and row.began < move.began]
    return bool(earlier) and (earlier[-1].source, earlier[-1].target) == (absence.node, move.source)


def was_asked_for(store: Store, move: Outage, ended: float) -> bool:
    """Return whether a change by hand came with a move, or its node left the cluster."""
    move = date_by_request(store, move)
    nodes = {node.name for node in store.table("node")}  # the CIB that a joining node is sent looks like their change
    changes = (one for one in read_changes(store) if one.by_hand and one.tool not in nodes)
    leaves = (one for one in read_absences(store) if one.node == move.source)
    is_changed = any(move.began - CHANGE_S <= one.ts <= move.began + 1 for one in changes)
    return is_changed or any(move.began - 1 <= one.left <= ended + JOIN_S for one in leaves)
