"""What schedulers planned, transition by transition."""

from dataclasses import dataclass, field
from math import inf
from typing import NamedTuple

from pcmklog.store import Query, Row, Store, once

PLANNED = Query(
    requires="resource.* | node.shutdown_scheduled | fencing.* | transition.calculated",
    sql="""
select id, ts, node as scheduler, kind, fields->>'rsc' as resource, fields->>'where' as place,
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


class Move(NamedTuple):
    """A planned action on one resource: what, from where, to where, and the scheduler's reason if it gave one."""

    resource: str
    action: str
    source: str | None
    target: str | None
    ts: float
    event: int
    reason: str = ""


@dataclass
class Transition:
    """What one scheduler planned at one moment."""

    scheduler: str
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
        now = current.setdefault(row.scheduler, Transition(row.scheduler))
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
            now.moves.append(parse_move(row)._replace(reason=row.reason or ""))
    return sorted(found, key=lambda transition: transition.ts)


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
