"""What the cluster was busy with over time: the things that a service can wait for."""

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Iterator, Sequence
from operator import attrgetter
from typing import Literal, NamedTuple

from pcmklog.common.windows import NOTIFICATION_S
from pcmklog.database.rows import group_rows
from pcmklog.parsers.cib.values import parse_duration_ms
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.resources.operation_spans import list_operation_spans
from pcmklog.store import Query, Store, once

WaitKind = Literal[
    "detection", "stop", "failed start", "restart",
    "fencing", "election", "delay", "operation", "waiting for a node", "idle", "unexplained",
]  # fmt: skip
CONTROLLER_WAITS = Query(
    requires="controller.state | controller.timer",
    sql="""
with states as (
  select id, node, ts as began, fields->>'to' as state, lead(ts) over own as ended,
    lead(fields->>'from') over own as next_from, lead(fields->>'to') over own as next_to
  from event where kind = 'controller.state' and ts is not null and node is not null
  window own as (partition by node order by ts, id)
), waits as (
  select 'idle' as kind, began, ended, node, id from states where state = 'S_IDLE' and next_from = state
  union all  -- a syslog can lack the step from S_PENDING to S_ELECTION
  select 'election', began, ended, node, id from states
  where state in ('S_PENDING', 'S_ELECTION') and 'S_ELECTION' in (next_from, next_to)
  union all
  select 'delay', ts - try_cast(fields->>'ms' as double) / 1000, ts, node, id from event
  where kind = 'controller.timer' and (fields->>'name') = 'New Transition Timer'
)
from waits w
where ended - began >= 1
  and exists (from outage o where o.began < w.ended and w.began < greatest(o.ended, o.requested, o.fenced, o.stopped))
order by began, id
""",
)


class Wait(NamedTuple):
    """A time that went into one thing, with the `event` that shows it.

    The `subject` is the resource of an operation, which also has a `task`, or else the node that was waited for.
    `node` is where it happened.
    """

    kind: WaitKind
    began: float
    ended: float
    subject: str = ""
    task: str = ""
    node: str = ""
    event: int | None = None

    @property
    def seconds(self) -> float:
        return self.ended - self.began


class Track:
    """Waits one after the other; where two overlap, the earlier one counts."""

    def __init__(self, waits: Iterable[Wait] = ()) -> None:
        self._waits: list[Wait] = []
        for wait in sorted(waits, key=attrgetter("began", "ended")):
            if not self._waits:
                self._waits.append(wait)
            elif wait.ended > (taken := self._waits[-1].ended):
                self._waits.append(wait._replace(began=max(wait.began, taken)))

    def clip(self, since: float, until: float) -> list[Wait]:
        """Return what lies in a time range.  A wait without a length counts at the end of the range."""
        first = bisect_right(self._waits, since, key=attrgetter("ended"))
        last = bisect_right(self._waits, until, key=attrgetter("began"))
        inside = (wait for wait in self._waits[first:last] if wait.began < until or not wait.seconds)
        return [wait._replace(began=max(wait.began, since), ended=min(wait.ended, until)) for wait in inside]


class Activities:
    """The operations, fencings, elections, delays, idle times and absences of a cluster, indexed by time."""

    def __init__(self, waits: Sequence[Wait] = ()) -> None:
        self._operations = sorted((wait for wait in waits if wait.kind == "operation"), key=attrgetter("ended"))
        self._tracks = {key: Track(own) for key, own in group_rows(waits, "kind", "subject").items()}
        self._tracks |= {(kind, None): Track(own) for kind, own in group_rows(waits, "kind").items()}

    def get_track(self, kind: WaitKind, subject: str | None = None) -> Track:
        """Return the waits of a kind: all, or those for one subject."""
        return self._tracks.get((kind, subject)) or Track()

    def list_ending(self, since: float, until: float, most: int) -> Sequence[Wait]:
        """Return the last operations that ended in a time range."""
        first = bisect_left(self._operations, since, key=attrgetter("ended"))
        last = bisect_right(self._operations, until, key=attrgetter("ended"))
        return self._operations[max(first, last - most) : last]


@once
def index_activities(store: Store) -> Activities:
    """Return what the logs show the cluster doing."""
    waits = [*_list_operations(store), *_list_fencings(store)]
    states = store.rows(CONTROLLER_WAITS)
    waits += (Wait(row.kind, row.began, row.ended, node=row.node or "", event=row.id) for row in states)
    waits += (
        Wait("waiting for a node", away.noticed, away.rejoined, away.node)
        for away in read_absences(store)
        if away.rejoined and away.rejoined > away.noticed
    )
    return Activities(waits)


def _list_operations(store: Store) -> Iterator[Wait]:
    """Yield each operation that has a result; without a request it has no length."""
    for span in list_operation_spans(store):
        if span.task != "monitor" and span.ended is not None:
            event = span.proof if isinstance(span.proof, int) else None
            yield Wait("operation", span.first, span.ended, span.name, span.task, span.node, event)


def _list_fencings(store: Store) -> Iterator[Wait]:
    """Yield each attempt until the cluster knew its result, and the delays and timeouts in it."""
    attempts = []
    for row in read_fencings(store):
        if times := [*filter(None, (row.wanted, row.tried, row.ended, row.notified))]:
            proof = next(iter(row.events), None)
            attempts.append(Wait("fencing", min(times), max(times), row.target, node=row.executor or "", event=proof))
        # If the target was still a member, the fencer holds back the device's result until Corosync has timed out.
        if row.ended and row.notified and row.notified - row.ended > NOTIFICATION_S:
            yield Wait("detection", row.ended, row.notified, row.target)
    yield from attempts
    track = Track(attempts)
    for event in store.events("fencing.delayed"):
        if event.ts is not None and (ms := parse_duration_ms(event.fields.get("delay", ""))):
            for attempt in track.clip(event.ts, event.ts + ms / 1000):
                if event.fields.get("target", attempt.subject) == attempt.subject:
                    yield attempt._replace(kind="delay", node=event.node or "", event=event.id)
