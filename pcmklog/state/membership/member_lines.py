"""The lines in which a node says of a particular peer that it has joined or left."""

from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.common.windows import MEMBERSHIP_LINES_S
from pcmklog.database.near import TimeIndex
from pcmklog.model import Event
from pcmklog.state.membership.members import map_member_names, resolve_node_ids
from pcmklog.state.nodes.returns import name_member
from pcmklog.store import Store, once

RING = "totem.membership_formed"
STATE_KINDS = ("node.state", "node.status")
JOIN_KINDS = ("plugin.member_new", "heartbeat.node_up", "remote.announced")
DEPARTURE_KINDS = ("plugin.member_lost", "heartbeat.node_dead", "controller.remote_lost")


class MemberLine(NamedTuple):
    """The event with the ID `id`, which `observer` logged about `node`."""

    id: int
    node: str
    ts: float
    observer: str
    is_of_pacemaker: bool


class MemberLines(NamedTuple):
    """The lines about joins and about departures, by the node that they are about."""

    joins: TimeIndex
    departures: TimeIndex


def find_member_line(lines: TimeIndex, node: str, since: float, until: float) -> MemberLine | None:
    """Return the line for the first change in a time range, preferably that of the messaging layer.

    Pacemaker's daemons also call a node lost when only its Pacemaker has stopped.
    """
    first = lines.first(node, since, until)
    near = lines.between([node], first.ts, min(first.ts + MEMBERSHIP_LINES_S, until)) if first else ()
    found: MemberLine | None = next((line for line in near if not line.is_of_pacemaker), first)
    return found


@once
def read_member_lines(store: Store) -> MemberLines:
    """Return the lines of the messaging layer and of Pacemaker."""
    known = map_member_names(store)
    joins: list[MemberLine] = []
    departures: list[MemberLine] = []
    for event in store.events(RING, *STATE_KINDS, *JOIN_KINDS, *DEPARTURE_KINDS):
        for node, has_joined in _list_named_members(event, known):
            if event.ts is not None and event.node and node != event.node:
                line = MemberLine(event.id, node, event.ts, event.node, event.kind in STATE_KINDS)
                (joins if has_joined else departures).append(line)
    return MemberLines(TimeIndex(joins), TimeIndex(departures))


def _list_named_members(event: Event, known: dict[str, str]) -> Iterator[tuple[str, bool]]:
    """Yield each node that a line names, and whether it has joined."""
    if event.kind == RING:
        yield from ((node, True) for node in resolve_node_ids(event.fields.get("joined"), known))
        yield from ((node, False) for node in resolve_node_ids(event.fields.get("left"), known))
    elif event.kind not in STATE_KINDS:
        yield name_member(event, known), event.kind in JOIN_KINDS
    elif (state := event.fields.get("state")) in ("member", "lost"):
        yield name_member(event, known), state == "member"
