"""When the cluster was harmed, and when it was whole again.

The cluster has recovered when the nodes that it lost are back or left out on purpose, the services that a fault took
down run again, and the DC is idle.  Logs that show no harm show no recovery either.
"""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import pairwise
from math import inf
from operator import attrgetter
from typing import NamedTuple, TypeVar

from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, make_row
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.state.nodes.failed_starts import find_failed_start
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.places import find_places
from pcmklog.state.resources.stranded import find_stranded
from pcmklog.state.resources.tables import list_outages
from pcmklog.state.sequences.daemon_run import read_runs
from pcmklog.store import Query, Store, once

Item = TypeVar("Item")
REACTION_S = 5.0  # in which the DC begins to act on a change
UNSEEN_WORK_S = 30.0  # what the DC is taken to need where its log is missing
RELAPSE_S = 10.0  # a harm so soon after a recovery shows that it was none
MAX_REPEATS = 20  # a fault that comes back more often in one series is one fault: it never stayed away
ESSENTIAL_ROLES = ("messaging", "mcp", "controller")  # without one of these a node takes no part
DC_STATES = Query(
    requires="controller.state",
    sql="""
with said as (
  select id, ts, fields->>'to' as state from event
  where kind = 'controller.state' and ts is not null and (fields->>'to') in (
    'S_IDLE', 'S_ELECTION', 'S_INTEGRATION', 'S_POLICY_ENGINE', 'S_TRANSITION_ENGINE', 'S_NOT_DC')
), told as (  -- a node has joined a DC whose log is missing, if no DC logged any work around that time
  select id, ts, case state when 'S_IDLE' then 'idle' when 'S_NOT_DC' then 'unseen' else 'busy' end as activity
  from said
  qualify state <> 'S_NOT_DC' or not bool_or(state not in ('S_NOT_DC', 'S_ELECTION'))
    over (order by ts range between 5 preceding and 60 following)
)
select ts, activity from told
qualify activity is distinct from lag(activity) over (order by ts, id)
order by ts, id
""",
)


class Harm(NamedTuple):
    """A time in which something was wrong; `inf` is beyond the logs.

    `began` may be an estimate, and `noticed` is when it was certain.  From `handled` on the services do without what
    is missing.  A harm that `is_aftermath` counts only while the cluster has not recovered from another.
    """

    began: float
    noticed: float
    handled: float
    ended: float
    is_aftermath: bool = False

    @classmethod
    def at(cls, ts: float) -> Harm:
        """Return a harm of which only one moment is known."""
        return cls(ts, ts, ts, ts)


class Disruption(NamedTuple):
    """Harms without a recovery between them; `ended` is the end of the last, and `inf` is beyond the logs."""

    began: float
    ended: float
    recovered: float


class DcActivity(NamedTuple):
    """When a DC became idle, when one began to work, and from when its log is missing; all in order of time."""

    idle: Sequence[float] = ()
    busy: Sequence[float] = ()
    unseen: Sequence[float] = ()

    def is_idle(self, at: float) -> bool | None:
        """Return whether the DC had nothing to do at a time; None if the logs do not show it."""
        idle, busy = _find_last(self.idle, at), _find_last(self.busy, at)
        return None if max(idle, busy) <= _find_last(self.unseen, at) else idle >= busy

    def find_reaction_end(self, since: float) -> float:
        """Return until when an idle DC may still be about to act on a change: not once it has come to rest after it."""
        return min(since + REACTION_S, _find_next(self.idle, since))

    def find_rest(self, since: float) -> float:
        """Return when the DC had done all that a change at this time asked of it."""
        is_idle = self.is_idle(since + REACTION_S)
        if is_idle is None:
            return since + UNSEEN_WORK_S
        # The first rest counts: what wakes the DC after it is something new.
        first = _find_next(self.idle, since)
        if is_idle and first > since + REACTION_S:
            return since
        return min(first, _find_next(self.unseen, since) + UNSEEN_WORK_S)


class Disruptions:
    """The disruptions of one cluster, and the times of the `recoveries` that lasted."""

    def __init__(self, harms: Iterable[Harm] = (), dc: DcActivity | None = None) -> None:
        self._dc = dc or DcActivity()
        self._all: list[Disruption] = []
        counted = []
        for harm in sorted(harms):
            last = self._all[-1] if self._all else Disruption(-inf, -inf, -inf)
            # Of a single moment, only the DC can tell when it was over.
            is_unseen = harm.began == harm.ended and self._dc.is_idle(harm.ended + REACTION_S) is None
            if (harm.is_aftermath or is_unseen) and harm.began > last.recovered:
                continue
            counted.append(harm)
            began, ended = harm.began, harm.ended
            if harm.began <= last.recovered:
                began, ended = self._all.pop().began, max(ended, last.ended)
            self._all.append(Disruption(began, ended, self._dc.find_rest(ended)))
        self._unhandled = _merge_spans((harm.noticed, harm.handled + REACTION_S) for harm in counted)
        self._at_work = _merge_spans((harm.noticed, self._dc.find_reaction_end(harm.handled)) for harm in counted)
        self._open = sorted(harm.noticed for harm in counted if harm.ended == inf)
        followed = pairwise((*self._all, Disruption(inf, inf, inf)))
        self.recoveries = [one.recovered for one, later in followed if one.recovered < later.began - RELAPSE_S]

    def find(self, since: float, until: float) -> Disruption | None:
        """Return the last disruption that overlaps a time range."""
        place = bisect_right(self._all, until, key=attrgetter("began"))
        return self._all[place - 1] if place and self._all[place - 1].recovered >= since else None

    def is_calm(self, at: float) -> bool:
        """Return whether the DC is known to be idle and the services run, if perhaps with a node less."""
        return bool(self._dc.is_idle(at)) and not _is_within(self._at_work, at, at)

    def is_acute(self, since: float, until: float) -> bool:
        """Return whether, all through a time range, a service was down or the loss of a node not yet dealt with."""
        return _is_within(self._unhandled, since, until)

    def has_lasting_harm(self, since: float, until: float) -> bool:
        """Return whether a harm of this time range is still there when the logs end."""
        return _find_next(self._open, since) <= until

    def split_repeats(
        self, series: Sequence[Item], get_time: Callable[[Item], float | None], lasted_s: float = 0.0
    ) -> list[list[Item]]:
        """Split the repeats of one fault, in order of time, where the cluster had been whole again for `lasted_s`."""
        times = enumerate(pairwise(map(get_time, series)), 1)
        starts = [
            place
            for place, (before, at) in times
            if before is not None and at is not None and _find_next(self.recoveries, before) + lasted_s < at
        ]
        if len(starts) >= MAX_REPEATS:
            return [[*series]]
        return [[*series[start:end]] for start, end in pairwise((0, *starts, len(series)))]


@once
def find_disruptions(store: Store) -> Disruptions:
    """Return the disruptions that the state of a cluster shows."""
    states = store.rows(DC_STATES)
    dc = DcActivity(*([row.ts for row in states if row.activity == name] for name in DcActivity._fields))
    shutdowns = TimeIndex(
        make_row(id=row.id, node="", ts=row.began, target=row.node)
        for row in store.table("sequence")
        if (row.kind, row.outcome) == ("shutdown", "complete")
    )
    harms = [*_list_service_harms(store)]
    harms += (_end_if_left_out(harm, node, shutdowns, dc) for node, harm in _list_node_harms(store))
    return Disruptions(harms, dc)


def _list_service_harms(store: Store) -> Iterator[Harm]:
    """Yield the failed operations, and the outages that nobody asked for."""
    yield from (Harm.at(failure.ts) for failure in find_failures(store) if failure.ts is not None)
    stranded = {row for one in find_stranded(store) for row in one.outages}
    for row in list_outages(store):
        if row.cause in ("stopped", "removed") and row not in stranded:
            continue
        ended = row.latest if row.is_removed else row.ended
        if ended is None:  # it may run on a node whose logs are missing
            place = find_places(store).get(row.resource)
            ended = inf if place and place.state in ("down", "unpromoted") else row.latest
        began = row.began if row.cause == "failed" else row.latest
        yield Harm(began, row.latest, ended, ended, is_aftermath=row.cause == "recovery")


def _list_node_harms(store: Store) -> Iterator[tuple[str, Harm]]:
    """Yield the times in which a node was lost or lacked a daemon, and the moments at which one joined again."""
    absences = read_absences(store)
    for one in absences:
        if not one.is_planned:
            noticed = min(filter(None, (one.lost, one.fenced)), default=one.left)
            yield one.node, Harm(noticed, noticed, _find_handling(one), coalesce(one.rejoined, inf))
        elif one.rejoined is not None:
            yield one.node, Harm.at(one.rejoined)
        elif failure := find_failed_start(store, one.node, one.left):
            yield one.node, Harm(failure.at, failure.at, failure.at, inf)
    gone = TimeIndex(make_row(id=0, node=one.node, ts=_find_handling(one)) for one in absences)
    runs = read_runs(store)
    starts = TimeIndex(make_row(id=run.id, node=f"{run.node} {run.role}", ts=run.began) for run in runs)
    for run in runs:
        if run.how not in ("killed", "exited", "failed") or run.ended is None:
            continue
        later = starts.first(f"{run.node} {run.role}", run.ended)
        if later and later.id == run.id:  # it ended as it began
            later = starts.after(later.node, run.ended)
        ends = [row.ts for row in (later, gone.first(run.node, run.ended)) if row]
        ended = min(ends, default=inf) if run.role in ESSENTIAL_ROLES else run.ended
        yield run.node, Harm(run.ended, run.ended, run.ended, ended)


def _find_handling(absence: Absence) -> float:
    """Return when the others knew that a node was gone, and had fenced it if they did."""
    return max(filter(None, (absence.left, absence.lost, absence.fenced)))


def _end_if_left_out(harm: Harm, node: str, shutdowns: TimeIndex, dc: DcActivity) -> Harm:
    """End the harm of a node where somebody went on to stop another one: it was left out on purpose."""
    later = (row for row in shutdowns.between([""], harm.handled, harm.ended) if row.target != node)
    shutdown = next(later, None)
    rest = _find_last(dc.idle, shutdown.ts) if shutdown else -inf
    return harm._replace(ended=rest) if rest >= harm.handled else harm


def _merge_spans(spans: Iterable[tuple[float, float]]) -> list[tuple[float, float]]:
    merged: list[tuple[float, float]] = []
    for since, until in sorted(spans):
        if merged and since <= merged[-1][1]:
            merged[-1] = merged[-1][0], max(until, merged[-1][1])
        else:
            merged.append((since, until))
    return merged


def _is_within(spans: Sequence[tuple[float, float]], since: float, until: float) -> bool:
    """Return whether one of some sorted, separate spans holds a time range."""
    place = bisect_right(spans, (since, inf))
    return bool(place) and spans[place - 1][1] >= until


def _find_last(times: Sequence[float], until: float) -> float:
    place = bisect_right(times, until)
    return times[place - 1] if place else -inf


def _find_next(times: Sequence[float], since: float) -> float:
    place = bisect_left(times, since)
    return times[place] if place < len(times) else inf
