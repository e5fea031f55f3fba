"""What schedulers planned, transition by transition."""

from bisect import bisect_left, bisect_right
from collections.abc import Sequence
from dataclasses import dataclass, field
from math import inf
from typing import NamedTuple

from pcmklog.store import Query, Row, Store, once

PLANNED = Query(
    requires="resource.* | node.shutdown_scheduled | fencing.* | transition.calculated",
    sql="""
select id, ts, source, line, node as scheduler, kind, fields->>'rsc' as resource, fields->>'where' as place,
  coalesce(fields->>'node', fields->>'target') as about, fields->>'transition' as number, fields->>'reason' as reason,
  regexp_extract(text, '\\bpe-(?:input|warn|error)-\\d+') as saved
from event
where kind in (
    'resource.start_planned', 'resource.stop_planned', 'resource.move_planned', 'resource.recover_planned',
    'resource.restart_planned', 'resource.promote_planned', 'resource.demote_planned', 'node.shutdown_scheduled',
    'fencing.planned', 'fencing.scheduled', 'transition.calculated'
  ) and ts between ? and ? and node is not null
order by scheduler, ts, id
""",
)
ROLES = frozenset(["Started", "Stopped", "Master", "Slave", "Promoted", "Unpromoted", "blocked", "unmanaged", "FAILED"])


class LogPosition(NamedTuple):
    """The time and the address of a line.  The address orders the lines of a log that has only whole seconds."""

    ts: float
    source: int
    line: int


class Move(NamedTuple):
    """A planned action on one resource: what, from where, to where, and the scheduler's reason if it gave one."""

    resource: str
    action: str
    source: str | None
    target: str | None
    ts: float
    event: int
    reason: str = ""
    is_blocked: bool = False  # the scheduler only says what it would do if it could


@dataclass
class Transition:
    """What one scheduler planned at one moment.  The `last_line` has the number of the transition."""

    scheduler: str
    first_line: LogPosition
    last_line: LogPosition
    number: str | None = None
    ts: float = 0.0
    event: int | None = None
    saved: str = ""  # the name of its input
    moves: list[Move] = field(default_factory=list)
    stops: set[str] = field(default_factory=set)
    fences: set[str] = field(default_factory=set)
    events: list[int] = field(default_factory=list)

    def concerns(self, node: str) -> bool:
        """Return whether it plans anything because of this node."""
        return node in self.stops or node in self.fences or any(move.source == node for move in self.moves)


def list_transitions(store: Store, since: float = -inf, until: float = inf) -> list[Transition]:
    """Return the transitions in order of time, each with the actions that its scheduler logged before its number."""
    return [*_read_all(store)] if (since, until) == (-inf, inf) else _read_transitions(store, since, until)


@once
def _read_all(store: Store) -> list[Transition]:
    return _read_transitions(store, -inf, inf)


def _read_transitions(store: Store, since: float, until: float) -> list[Transition]:
    found: list[Transition] = []
    current: dict[str, Transition] = {}
    for row in store.cached_rows("event", PLANNED, since, until):
        position = LogPosition(row.ts, row.source, row.line)
        now = current.setdefault(row.scheduler, Transition(row.scheduler, position, position))
        now.last_line = position
        if row.kind == "transition.calculated":
            now.number, now.ts, now.event, now.saved = row.number, row.ts, row.id, row.saved or ""
            found.append(current.pop(row.scheduler))
            continue
        now.events.append(row.id)
        if row.kind == "node.shutdown_scheduled":
            now.stops.add(row.about)
        elif row.kind.startswith("fencing."):
            now.fences.add(row.about)
        elif row.resource:
            reason = row.reason or ""
            is_blocked = reason.endswith("(blocked)") or (row.place or "").endswith("- blocked")
            now.moves.append(parse_move(row)._replace(reason=reason, is_blocked=is_blocked))
    return sorted(found, key=lambda transition: transition.ts)


def count_earlier(positions: Sequence[LogPosition], line: LogPosition, *, is_reaction: bool) -> int:
    """Return how many of the sorted `positions` precede a line.

    Lines of the same time in different files have no order.  A line that `is_reaction` then follows all positions of
    that time, and any other line precedes only the last of them.

    >>> plans = [LogPosition(5.0, 1, 10), LogPosition(5.0, 1, 20)]
    >>> [count_earlier(plans, LogPosition(5.0, source, 15), is_reaction=True) for source in (1, 2)]
    [1, 2]
    """
    first = bisect_left(positions, line.ts, key=lambda position: position.ts)
    stop = bisect_right(positions, line.ts, key=lambda position: position.ts)
    if first < stop and positions[first].source == line.source:
        return bisect_left(positions, line, first, stop)
    return stop if is_reaction else max(first, stop - 1)


def parse_move(row: Row) -> Move:
    """Parse the nodes of a planned action: `( alpha -> beta )`, `(Started alpha)`, `(Slave -> Master alpha)`."""
    action = row.kind.removeprefix("resource.").removesuffix("_planned")
    left, arrow, right = (row.place or "").partition("->")
    names = [[word for word in side.split() if word.strip("()") not in ROLES] for side in (left, right)]
    if arrow and names[0] and names[1]:
        return Move(row.resource, action, names[0][0], names[1][0], row.ts, row.id)
    only = next((word for side in names for word in side), None)
    source = only if action in ("stop", "demote", "recover", "restart") else None
    return Move(row.resource, action, source, None if action in ("stop", "demote") else only, row.ts, row.id)
