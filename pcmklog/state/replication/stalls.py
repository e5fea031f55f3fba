"""The times in which a primary ran, and could not store its data or waited for a secondary that was gone."""

from collections.abc import Iterator, Sequence
from itertools import pairwise
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import BURST_GAP_S, DATABASE_MONITOR_S
from pcmklog.database.rows import coalesce
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.onset import Onset
from pcmklog.state.replication.copy_sign import CopySign
from pcmklog.state.replication.signs import FOLLOWING, index_signs
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.tables import Run, list_runs
from pcmklog.store import Store

VARIANT = "cannot-write"  # of the findings
STALLED_WRITES_S = 3.0  # for which writes fail or wait, before that is an outage


class Stall(NamedTuple):
    """A series of lines with which a `primary` could not write, and the one with which it could again."""

    primary: Run
    first: CopySign
    last: CopySign
    end: CopySign | None = None


class WriteGap(NamedTuple):
    """A time in which the primary on `node` completed no writes; `until` is None if that lasts."""

    node: str
    onset: Onset
    until: float | None


def list_stalls(store: Store) -> list[Stall]:
    """Return those that the cluster did not notice."""
    stalls = (
        stall
        for name, signs in index_signs(store).items()
        for run in list_runs(store)
        if (run.resource, run.role) == (name, "promoted")
        for stall in _find_stalls(run, signs)
    )
    return [one for one in stalls if not _was_noticed(store, one)]


def find_first_error(store: Store, resource: str, node: str | None, since: float, until: float) -> float:
    """Return when a copy first could not store its data in a time range, unless it could again; else infinity."""
    own = [one for one in index_signs(store).get(resource, ()) if one.node == node and since <= one.ts <= until]
    mended = max((one.ts for one in own if one.shows == "writing"), default=-inf)
    return min((one.ts for one in own if one.shows == "stuck" and one.ts > mended), default=inf)


def list_write_gaps(
    runs: Sequence[Run], signs: Sequence[CopySign], end: float, *, logs_recovery: bool
) -> Iterator[WriteGap]:
    """Yield the gaps of one database, whose logs `end` at a time.

    One that `logs_recovery` refuses all writes from its first error on.  Of another, only repeated errors show that.
    """
    for primary in (run for run in runs if run.role == "promoted"):
        for stall in _find_stalls(primary, signs):
            if not logs_recovery:
                yield from _list_steady_errors(stall, signs, end)
                continue
            since, until = stall.first.ts, _find_end(stall, end, BURST_GAP_S)
            if coalesce(until, end) - since >= STALLED_WRITES_S:
                yield _make_gap(primary, since, since, until)
        yield from _list_waits(primary, [run for run in runs if run.node != primary.node], signs)
        yield from _list_last_wait(primary, signs)


def _find_stalls(primary: Run, signs: Sequence[CopySign]) -> list[Stall]:
    stalls: list[Stall] = []
    for sign in (one for one in signs if one.node == primary.node and primary.covers(one.ts)):
        is_open = bool(stalls) and stalls[-1].end is None and sign.ts - stalls[-1].last.ts <= BURST_GAP_S
        if sign.shows == "stuck":
            stalls.append(stalls.pop()._replace(last=sign) if is_open else Stall(primary, sign, sign))
        elif sign.shows == "writing" and is_open:
            stalls[-1] = stalls[-1]._replace(end=sign)
    return stalls


def _list_steady_errors(stall: Stall, signs: Sequence[CopySign], end: float) -> Iterator[WriteGap]:
    """Yield the times in which errors came without a pause in which other writes may have succeeded.

    Single errors before such a series bound its beginning.
    """
    own = (one.ts for one in signs if (one.shows, one.node) == ("stuck", stall.primary.node))
    times = [ts for ts in own if stall.first.ts <= ts <= stall.last.ts]
    earliest = since = stall.first.ts
    for ts, following in pairwise((*times, inf)):
        if following - ts <= STALLED_WRITES_S:
            continue
        if ts - since >= STALLED_WRITES_S:
            until = _find_end(stall, end, STALLED_WRITES_S) if following == inf else ts
            yield _make_gap(stall.primary, earliest, since, until)
            earliest = following
        since = following


def _make_gap(primary: Run, earliest: float, since: float, until: float | None) -> WriteGap:
    return WriteGap(primary.node, Onset(since, earliest, since, "write error", None, is_coarse=since % 1 == 0), until)


def _find_end(stall: Stall, end: float, repeat_s: float) -> float | None:
    """Return until when a stall lasted: to the end of its primary or the logs, if no further error was due by then."""
    if stall.end:
        return stall.end.ts
    return stall.primary.until if coalesce(stall.primary.until, end) - stall.last.ts <= repeat_s else stall.last.ts


def _list_waits(primary: Run, others: Sequence[Run], signs: Sequence[CopySign]) -> Iterator[WriteGap]:
    """Yield the times from the loss of a secondary until its primary went on alone.  A loss is logged late."""
    floor = primary.first_seen
    for release in (one for one in signs if (one.shows, one.node) == ("released", primary.node)):
        if not primary.covers(release.ts):
            continue
        near = [
            one
            for one in signs
            if not one.is_stated and max(floor, release.ts - DATABASE_MONITOR_S) < one.ts <= release.ts
        ]
        since = max([floor, release.ts - DATABASE_MONITOR_S, *(one.ts for one in near if one.shows in FOLLOWING)])
        own = [run for run in others if run.first_seen < release.ts and since < coalesce(run.until, inf)]
        ends = {run.until: run.ending for run in own if run.until is not None and run.until <= release.ts}
        losses = [one for one in near if one.ts > since and one.shows in ("behind", "timeout")]
        began, floor = min([release.ts, *ends, *(one.ts for one in losses)]), release.ts + STALLED_WRITES_S
        is_felt = release.ts - began >= STALLED_WRITES_S or any(one.shows == "timeout" for one in losses)
        if own and is_felt and "stopped" not in ends.values():
            yield _make_wait(primary, began, release.ts)


def _list_last_wait(primary: Run, signs: Sequence[CopySign]) -> Iterator[WriteGap]:
    """Yield the wait for a synchronous secondary that the primary had not given up when it went down."""
    if primary.until is None or primary.ending not in ("failed", "node lost"):
        return
    own = [one for one in signs if primary.covers(one.ts)]
    last = next((one for one in reversed(own) if one.shows in (*FOLLOWING, "released", "unconfirmed")), None)
    began = next((one.ts for one in own if last and one.shows == "timeout" and one.ts > last.ts), inf)
    if last and last.shows == "sync" and STALLED_WRITES_S <= primary.until - began <= DATABASE_MONITOR_S:
        yield _make_wait(primary, began, primary.until)


def _make_wait(primary: Run, since: float, until: float) -> WriteGap:
    return WriteGap(primary.node, Onset(since, None, since, "secondary lost", None, is_coarse=since % 1 == 0), until)


def _was_noticed(store: Store, stall: Stall) -> bool:
    place = stall.primary.resource, stall.primary.node
    times = (one.ts for one in find_failures(store) if (strip_instance(one.rsc), one.node) == place)
    return any(0 <= ts - stall.first.ts <= DATABASE_MONITOR_S for ts in times if ts is not None)
