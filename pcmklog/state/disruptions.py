"""When the cluster was harmed, and when it was whole again.

The cluster has recovered when the nodes that it lost are back or left out on purpose, the services that a fault took
down run again, and the DC is idle.  Logs that show no harm show no recovery either.  A harm that nobody mends
becomes the normal state, beside which later ones come and go.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from itertools import pairwise, zip_longest
from math import inf
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common.spans import merge_spans
from pcmklog.common.times import keep_dated_events
from pcmklog.common.windows import REACTION_S, SAME_MOMENT_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, group_rows, make_row, sort_rows
from pcmklog.model import DatedEvent, Event, Line
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.dc_activity import DcActivity, find_last, find_next, read_dc_activity
from pcmklog.state.episodes import group_episodes
from pcmklog.state.fact import UNKNOWN, Fact
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.state.nodes.run_index import list_started_runs
from pcmklog.state.recoveries import Mending, read_mendings
from pcmklog.state.resources.blocked import find_blockages
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.places import ServiceHistory, find_places
from pcmklog.state.resources.stranded import find_stranded
from pcmklog.state.resources.tables import NO_SERVICES, NO_WRITES, Outage, date_by_request, list_outages
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import MCP, EndSign, read_runs
from pcmklog.state.sequences.failed_starts import find_failed_start
from pcmklog.state.sequences.units import name_service
from pcmklog.store import Store, once

RELAPSE_S = 10.0  # a harm so soon after a recovery shows that it was none
STABLE_CLUSTER_S = 20.0  # a fault that comes back sooner after the cluster has recovered is the same fault
STANDING_ABSENCE_S = 1800.0  # a fault that the cluster handled this long ago is the normal state
STANDING_OUTAGE_S = 86400.0  # an outage that the cluster has not handled for this long is the normal state
MAX_REPEATS = 20  # a fault that comes back more often in one series is one fault: it never stayed away
ESSENTIAL_ROLES = ("messaging", "mcp", "controller")  # without one of these a node takes no part


class Harm(NamedTuple):
    """A time in which something was wrong; `inf` is beyond the logs.

    `began` may be an estimate, and `noticed` is when it was certain.  From `handled` on the services do without what
    is missing.  A harm that `is_aftermath` counts only while the cluster has not recovered from another.  It befell a
    `resource` or a `node`, and `end_event` shows its end.
    """

    began: float
    noticed: float
    handled: float
    ended: float
    is_aftermath: bool = False
    resource: str = ""
    node: str = ""
    end_event: int | None = None

    @classmethod
    def at(cls, ts: float) -> Harm:
        """Return a harm of which only one moment is known."""
        return cls(ts, ts, ts, ts)

    @property
    def standing_since(self) -> float:
        """From when on it is the normal state, if it lasts so long."""
        return min(self.handled + STANDING_ABSENCE_S, self.noticed + STANDING_OUTAGE_S)


class Recovery(NamedTuple):
    """Whether the cluster recovered from a fault, and when, if the logs show that; a resource did on a `node`."""

    fact: Fact = UNKNOWN
    at: float | None = None
    node: str = ""


class Disruption(NamedTuple):
    """Harms without a recovery between them; `ended` is the end of the last, and `inf` is beyond the logs."""

    began: float
    ended: float
    recovered: float


class Disruptions:
    """The disruptions of one cluster, and the times of the `recoveries` that lasted."""

    def __init__(
        self,
        harms: Iterable[Harm] = (),
        dc: DcActivity | None = None,
        mendings: Mapping[int, Mending] | None = None,
        logs_end: float = inf,
    ) -> None:
        self._dc, self._mendings, self._logs_end = dc or DcActivity(), mendings or {}, logs_end
        self._mended: dict[int | Line, float] = {one.event: one.ts for one in self._mendings.values()}
        self._all: list[Disruption] = []
        counted, standing = [], -inf
        for harm in sorted(harms, key=attrgetter("began", "noticed", "ended", "is_aftermath")):
            is_normal = not self._all or standing < harm.began < self._all[-1].ended
            last = Disruption(-inf, -inf, -inf) if is_normal else self._all[-1]
            # Of a single moment, only the DC can tell when it was over.
            is_unseen = harm.began == harm.ended and self._dc.is_idle(harm.ended + REACTION_S) is None
            if (harm.is_aftermath or is_unseen) and harm.began > last.recovered:
                continue
            counted.append(harm)
            began, ended, standing = harm.began, harm.ended, max(standing, harm.standing_since)
            if harm.began <= last.recovered:
                began, ended = self._all.pop().began, max(ended, last.ended)
            self._all.append(Disruption(began, ended, self._dc.find_rest(ended)))
        self._unhandled = merge_spans((harm.noticed, harm.handled + REACTION_S) for harm in counted)
        self._at_work = merge_spans((harm.noticed, self._dc.find_reaction_end(harm.handled)) for harm in counted)
        self._harms = counted
        self._open = [harm for harm in counted if harm.ended == inf]
        followed = pairwise((*self._all, Disruption(inf, inf, inf)))
        self.recoveries = [one.recovered for one, later in followed if one.recovered < later.began - RELAPSE_S]

    def find(self, since: float, until: float) -> Disruption | None:
        """Return the last disruption that overlaps a time range."""
        place = bisect_right(self._all, until, key=attrgetter("began"))
        return self._all[place - 1] if place and self._all[place - 1].recovered >= since else None

    def is_calm(self, at: float) -> bool:
        """Return whether the DC is known to be idle and the services run, if perhaps with a node less."""
        return bool(self._dc.is_idle(at)) and not _is_within(self._at_work, at, at)

    def is_still_harmed(self, since: float, at: float) -> bool:
        """Return whether the harm of one time had not ended at a later one, nor become the normal state."""
        disruption = self.find(at, at)
        is_acute = _is_within(self._unhandled, since + SAME_MOMENT_S, at)
        if disruption is None or at - since > (STANDING_OUTAGE_S if is_acute else STANDING_ABSENCE_S):
            return False
        return disruption.began <= since + SAME_MOMENT_S and at <= disruption.ended

    def was_mended(self, since: float, until: float, *, by: float) -> bool:
        """Return whether the cluster was harmed for a while in a time range, and had recovered `by` a later time."""
        disruption = self.find(since, until)
        return disruption is not None and disruption.began < disruption.ended and disruption.recovered + RELAPSE_S < by

    def find_loss(self, node: str, since: float, until: float) -> float | None:
        """Return when a lasting harm of a node was first noticed in a time range."""
        own = (one for one in self._select(since, until + SAME_MOMENT_S) if one.node == node and one.ended > one.began)
        return next((one.noticed for one in own), None)

    def find_mending(self, faults: Sequence[Event]) -> tuple[Mending, float] | None:
        """Return the last end of some logged faults and the seconds of the longest, if each has ended."""
        ends = [
            (end, end.ts - fault.ts) for fault in keep_dated_events(faults) if (end := self._mendings.get(fault.id))
        ]
        if not ends or len(ends) < len(faults):
            return None
        return max(end for end, _ in ends), max(seconds for _, seconds in ends)

    def date_mending(self, evidence: Iterable[int | Line]) -> float | None:
        """Return when a fault was over, if its evidence has a line that ended it."""
        return max((self._mended[line] for line in evidence if line in self._mended), default=None)

    def find_recovery(self, at: float, is_own: Callable[[Harm], bool] | None = None) -> Recovery:
        """Return the recovery from the harms of a time, or from those of them that a fault has as its own."""
        last = self._find_last_harm(at, is_own)
        if last is None or (rest := self._dc.find_rest(last.ended)) == inf:
            return Recovery()
        return Recovery(Fact.yes(last.end_event), max(at, rest))

    def _find_last_harm(self, at: float, is_own: Callable[[Harm], bool] | None) -> Harm | None:
        disruption = self.find(at - SAME_MOMENT_S, at + SAME_MOMENT_S)
        harms = self._select(disruption.began, disruption.ended) if disruption else ()
        return max(filter(is_own, harms), key=attrgetter("ended"), default=None)

    def judge_recovery(
        self,
        since: float,
        last: float,
        until: float,
        ends: Sequence[float | None],
        is_own: Callable[[Harm], bool] | None,
    ) -> Recovery:
        """Return whether the cluster recovered from the faults from `since` to `last`, whose harms came by `until`.

        `ends` are when all that they took away was back: `inf` if it is not, None if that is unknown.
        """
        if inf in ends or any(since - SAME_MOMENT_S <= harm.noticed <= until for harm in filter(is_own, self._open)):
            return Recovery(Fact.no())
        if None in ends:
            return Recovery()
        recovery = self.find_recovery(last, is_own)
        if recovery.at is not None and recovery.at > self._logs_end and (harm := self._find_last_harm(last, is_own)):
            # Without the DC's log, the time of its rest is an estimate.  The logs show only when the harm ended.
            logged = max(last, harm.ended, *filter(None, ends))
            return recovery._replace(at=min(logged, recovery.at))
        if recovery.at is not None or not ends:
            return recovery
        end = max(filter(None, ends))
        return Recovery(Fact.yes(), end if end >= last else None)

    def _select(self, since: float, until: float) -> Sequence[Harm]:
        first = bisect_left(self._harms, since, key=attrgetter("began"))
        return self._harms[first : bisect_right(self._harms, until, key=attrgetter("began"))]

    def split_repeats[Item](
        self, series: Sequence[Item], get_time: Callable[[Item], float | None], lasted_s: float = 0.0
    ) -> list[list[Item]]:
        """Split the repeats of one fault, in order of time, where the cluster had been whole again for `lasted_s`."""
        times = enumerate(pairwise(map(get_time, series)), 1)
        starts = [
            place
            for place, (before, at) in times
            if before is not None and at is not None and find_next(self.recoveries, before) + lasted_s < at
        ]
        if len(starts) >= MAX_REPEATS:
            return [[*series]]
        return [[*series[start:end]] for start, end in pairwise((0, *starts, len(series)))]


def judge_restart(
    services: ServiceHistory, name: str, span: tuple[float, float], task: str = "start", node: str | None = None
) -> Recovery:
    """Return whether a resource was started or promoted again in a time range, on one node or on any."""
    since, until = span
    for row in services.list_successes(name, task):
        if since <= row.ts < until and node in (None, row.node):
            return Recovery(Fact.yes(row.event), row.ts, row.node)
    state = services.is_running(name, until, "promoted" if task == "promote" else "started")
    return Recovery(state if state.is_no else UNKNOWN)


@once
def find_disruptions(store: Store) -> Disruptions:
    """Return the disruptions that the state of a cluster shows."""
    dc = read_dc_activity(store)
    shutdowns = TimeIndex(
        make_row(id=row.id, node="", ts=row.began, target=row.node)
        for row in store.table("sequence")
        if (row.kind, row.outcome) == ("shutdown", "complete")
    )
    harms = [*_list_service_harms(store)]
    failed_starts = (*_list_failed_startups(store), *_list_refused_starts(store))
    for node, harm in (*_list_node_harms(store), *_list_daemon_harms(store), *failed_starts):
        harms.append(_end_if_left_out(harm._replace(node=node), shutdowns, dc))
    return Disruptions(harms, dc, read_mendings(store), coalesce(find_coverage(store).find_end(), inf))


def split_episodes(store: Store, events: Iterable[Event], gap: float) -> Iterator[tuple[str, list[DatedEvent]]]:
    """Yield what `group_episodes` does, with a new episode wherever the cluster had recovered."""
    for node, series in group_episodes(events, gap):
        for episode in find_disruptions(store).split_repeats(series, attrgetter("ts"), STABLE_CLUSTER_S):
            yield node, episode


def _list_service_harms(store: Store) -> Iterator[Harm]:
    """Yield the failed operations, and the outages that nobody asked for."""
    for failure in find_failures(store):
        if failure.ts is not None:
            yield Harm.at(failure.ts)._replace(resource=strip_instance(failure.rsc))
    for one in find_blockages(store):
        if one.intent == "fault" and one.at is not None and one.until is not None:
            yield Harm(one.at, one.at, one.until, one.until, resource=one.resources[0])
    stranded = {row for one in find_stranded(store) for row in one.outages}
    for outage in list_outages(store):
        row = date_by_request(outage)
        if row.cause in ("stopped", "removed") and outage not in stranded:
            continue
        if row.cause == NO_WRITES:
            yield _describe_write_gap(store, row)
            continue
        ended = row.latest if row.is_removed else row.ended
        if ended is None:  # it may run on a node whose logs are missing
            place = find_places(store).get(row.resource)
            ended = inf if place and place.state in ("down", "unpromoted") else row.latest
        # A fence device is checked so seldom that the estimate would reach back to unrelated harms.
        began = row.began if row.cause == "failed" and row.form not in NO_SERVICES else row.latest
        yield Harm(began, row.latest, ended, ended, row.cause == "recovery", row.resource, end_event=row.ended_event)


def _describe_write_gap(store: Store, row: Outage) -> Harm:
    """Return the harm of a primary that completed no writes; it lasts while the secondary stays behind."""
    from pcmklog.state.replication.lags import list_lags  # noqa: PLC0415 - only a database needs it

    handled = coalesce(row.ended, inf)
    lags = (one for one in list_lags(store) if one.resource == row.resource and one.since <= handled + SAME_MOMENT_S)
    ended = max([handled, *(coalesce(one.until, inf) for one in lags)])
    return Harm(row.began, row.began, handled, ended, resource=row.resource)


def _list_node_harms(store: Store) -> Iterator[tuple[str, Harm]]:
    """Yield the times in which a node was lost, and the moments at which one joined again."""
    for one in read_absences(store):
        if not one.is_planned:
            yield one.node, Harm(one.noticed, one.noticed, _find_handling(one), coalesce(one.rejoined, inf))
        elif one.rejoined is not None:
            yield one.node, Harm.at(one.rejoined)
        elif failure := find_failed_start(store, one.node, one.left):
            yield one.node, Harm(failure.at, failure.at, failure.at, inf)


def _list_daemon_harms(store: Store) -> Iterator[tuple[str, Harm]]:
    """Yield the times in which a node lacked a daemon.  Of a next run whose start is not logged, no delay is known."""
    gone = TimeIndex(
        make_row(id=0, node=one.node, ts=_find_handling(one), rejoined=one.rejoined) for one in read_absences(store)
    )
    fatal = TimeIndex(store.events("child.fatal"))
    for runs in group_rows(read_runs(store), "node", "role").values():
        for run, later in zip_longest(runs, runs[1:]):
            if run.ended is None or run.end_sign == EndSign.FATAL_FAILURE:  # then the end of pacemakerd is the harm
                continue
            left = gone.first(run.node, run.ended)
            # Such a pacemakerd shuts down in order, and only systemd logs its exit status.
            has_given_up = run.role == MCP and fatal.has(run.node, coalesce(run.began, -inf), run.ended)
            has_stayed = left is None or left.ts > run.ended + SAME_MOMENT_S  # or else its absence is what counts
            if run.how not in ("killed", "exited", "failed") and not (has_given_up and has_stayed):
                continue
            again = coalesce(later.began, later.ready, run.ended) if later else inf
            ended = min(again, left.ts if left else inf) if run.role in ESSENTIAL_ROLES else run.ended
            if has_given_up and has_stayed and left and left.rejoined is None:
                ended = again  # Stopping Corosync afterwards does not repair the node.
            yield run.node, Harm(run.ended, run.ended, run.ended, max(ended, run.ended))


def _list_failed_startups(store: Store) -> Iterator[tuple[str, Harm]]:
    """Yield the times from a startup that failed to the one that then succeeded."""
    succeeded: dict[str, float] = {}
    startups = (row for row in store.table("sequence") if row.kind == "startup" and row.began is not None)
    for row in reversed(sort_rows(startups, "began", "id")):
        if row.outcome == "complete":
            succeeded[row.node] = coalesce(row.ended, row.began)
        elif row.outcome != "cut off" and row.node in succeeded:
            yield row.node, Harm(row.began, row.began, row.began, succeeded[row.node])


def _list_refused_starts(store: Store) -> Iterator[tuple[str, Harm]]:
    """Yield the times from a start of Pacemaker that systemd reports as failed to the next start of its daemon."""
    runs = TimeIndex(make_row(id=run.id, node=run.node, ts=run.began) for run in list_started_runs(store, "mcp"))
    for event in store.events("unit.start_failed"):
        if event.node is None or event.ts is None or name_service(event) != "Pacemaker":
            continue
        if started := runs.first(event.node, event.ts, inf):
            yield event.node, Harm(event.ts, event.ts, event.ts, started.ts)


def _find_handling(absence: Absence) -> float:
    """Return when the others knew that a node was gone, and had fenced it if they did."""
    return max(filter(None, (absence.left, absence.lost, absence.fenced)))


def _end_if_left_out(harm: Harm, shutdowns: TimeIndex, dc: DcActivity) -> Harm:
    """End the harm of a node where somebody went on to stop another one: it was left out on purpose."""
    later = (row for row in shutdowns.between([""], harm.handled, harm.ended) if row.target != harm.node)
    shutdown = next(later, None)
    rest = find_last(dc.idle, shutdown.ts) if shutdown else -inf
    return harm._replace(ended=rest) if rest >= harm.handled else harm


def _is_within(spans: Sequence[tuple[float, float]], since: float, until: float) -> bool:
    """Return whether one of some sorted, separate spans holds a time range."""
    place = bisect_right(spans, (since, inf))
    return bool(place) and spans[place - 1][1] >= until
