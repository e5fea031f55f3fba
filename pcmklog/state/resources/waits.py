"""Say where the time of an outage went.

The times of the outage itself give its phases.  A long phase keeps its name only while the service's own operations
ran; the rest is named by what the cluster did then.  A transition ends only when none of its actions is pending, so
the operation of an unrelated resource can hold up a recovery.
"""

from collections.abc import Iterable, Iterator, Sequence
from itertools import zip_longest
from math import inf

from pcmklog.common.windows import NOTABLE_WAIT_S, REACTION_S
from pcmklog.database.rows import coalesce, group_rows
from pcmklog.state.resources.activities import Activities, Track, Wait, WaitKind, index_activities
from pcmklog.state.resources.tables import IN_PLACE
from pcmklog.store import Row, Store

WAIT_HANDOVER_S = 2.0  # from the end of one activity to the start of what waited for it
HANDOVER_SKEW_S = 0.5  # by which the clocks of two nodes may put these in the wrong order
MAX_CHAIN, MAX_PARALLEL = 50, 20  # operations of other resources that are followed back, and compared at each step
HOLDUPS: tuple[WaitKind, ...] = ("delay", "fencing", "election")  # of those at the same time, the first counts
WITHIN_FENCING: tuple[WaitKind, ...] = ("detection", "delay")


def is_stop_unfinished(outage: Row) -> bool:
    """Return whether an outage began with a stop that had no result when its node was fenced."""
    is_stop = outage.sign == "operation" and outage.cause != "failed"
    return bool(is_stop and outage.stopped is None and outage.fenced is not None)


def split_outages(store: Store, outages: Iterable[Row]) -> dict[Row, list[Wait]]:
    """Return the waits of each outage."""
    return {row: split_outage(row, index_activities(store)) for row in dict.fromkeys(outages)}


def split_outage(outage: Row, activities: Activities) -> list[Wait]:
    """Return the consecutive waits of an outage of a resource or group, as far as the logs show them."""
    if is_stop_unfinished(outage) or outage.cause in IN_PLACE:
        return []
    waits: list[Wait] = []
    for phase in _list_phases(outage):
        *pieces, last = _split_phase(phase, outage, activities) or [phase]
        for piece in (*pieces, last._replace(ended=phase.ended)):
            since = waits[-1].ended if waits else outage.began  # a handover counts for what follows it
            if waits and (waits[-1].kind, waits[-1].subject, waits[-1].task) == (piece.kind, piece.subject, piece.task):
                since = waits.pop().began
            if piece.ended > since:
                waits.append(piece._replace(began=since))
    return waits


def _list_phases(outage: Row) -> Iterator[Wait]:
    idle_since = max(filter(None, (outage.began, outage.noticed, outage.stopped, outage.fenced)))
    has_waited = outage.requested is not None and outage.requested - idle_since >= REACTION_S
    has_stalled = outage.stalled is not None and outage.resumed - max(outage.stalled, idle_since) >= REACTION_S
    marks: Sequence[tuple[WaitKind, float | None, str, int | None]] = (
        ("detection", outage.noticed, outage.resource, outage.began_event),
        ("stop", outage.stopped, outage.resource, None),
        ("fencing", outage.fenced, outage.source, None),
        ("unexplained", outage.requested if has_waited else None, "", None),
        ("failed start", outage.stalled if has_stalled else None, outage.resource, None),
        ("waiting for a node", outage.resumed if has_stalled else None, outage.target or "", None),
        ("restart", outage.ended if outage.is_end_seen else None, outage.resource, outage.ended_event),
    )
    since = outage.began
    for kind, mark, subject, event in marks:
        if mark is not None and (until := min(mark, coalesce(outage.ended, inf))) > since:
            yield Wait(kind, since, until, subject, event=event)
            since = until


def _split_phase(phase: Wait, outage: Row, activities: Activities) -> list[Wait]:
    """Return the pieces of a phase, without the handovers between them; none if it stays as it is."""
    is_cut_short = phase.kind == "stop" and outage.cause == "node lost"  # such a stop has no result
    if phase.kind in ("detection", "waiting for a node") or is_cut_short:
        return []
    span = phase.began, phase.ended
    if phase.kind == "fencing":  # it lasts from the first attempt on
        attempts = activities.get_track("fencing", outage.source).clip(*span)
        own = Track(last._replace(began=attempts[0].began, ended=phase.ended) for last in attempts[-1:])
        tracks = [activities.get_track(kind, outage.source) for kind in WITHIN_FENCING]
        tracks += [own, _select_own(phase, outage, activities)]
    else:
        own = _select_own(phase, outage, activities)
        tracks = [own]
    if phase.seconds < REACTION_S:
        return [phase._replace(node=last.node, event=last.event) for last in own.clip(*span)[-1:]]
    pieces: list[Wait] = []
    filled = [*_fill(*span, [*tracks, *map(activities.get_track, ("detection", *HOLDUPS))])]
    for piece, following in zip_longest(filled, filled[1:]):
        if piece.kind == "unexplained":
            pieces += _explain_gap(piece, following.node if following else outage.target or "", activities)
        else:
            pieces.append(piece)
    return pieces


def _select_own(phase: Wait, outage: Row, activities: Activities) -> Track:
    """Return the service's own operations in a phase, under the name of that."""
    found = []
    for name in getattr(outage, "resources", [outage.resource]):
        for wait in activities.get_track("operation", name).clip(phase.began, phase.ended):
            kind = phase.kind
            if kind in ("fencing", "unexplained"):
                kind = "stop" if wait.task in ("stop", "demote") else "restart"
            found.append(wait._replace(kind=kind))
    return Track(found)


def _fill(since: float, until: float, tracks: Sequence[Track]) -> Iterator[Wait]:
    """Yield what the first track has in a time range, and in its gaps what the next ones have."""
    if not tracks:
        if until - since > WAIT_HANDOVER_S:
            yield Wait("unexplained", since, until)
        return
    for wait in tracks[0].clip(since, until):
        if wait.began - since > WAIT_HANDOVER_S:
            yield from _fill(since, wait.began, tracks[1:])
        yield wait
        since = wait.ended
    yield from _fill(since, until, tracks[1:])


def _explain_gap(gap: Wait, node: str, activities: Activities) -> list[Wait]:
    """Return the operations at whose end the recovery went on, and before them the times in which nothing ran.

    An operation that merely ran meanwhile was not waited for, nor any absent node but the `node` on which it went on.
    """
    chain: list[Wait] = []
    until = gap.ended
    while until - gap.began > WAIT_HANDOVER_S and len(chain) < MAX_CHAIN:
        ending = activities.list_ending(until - WAIT_HANDOVER_S, until + HANDOVER_SKEW_S, MAX_PARALLEL)
        first = min(ending, key=lambda wait: wait.began, default=None)
        if first is None or first.began >= until:
            break
        chain.append(first._replace(began=max(first.began, gap.began), ended=min(first.ended, until)))
        until = chain[-1].began
    if until - gap.began <= WAIT_HANDOVER_S:
        return chain[::-1]
    absences = activities.get_track("waiting for a node", node).clip(gap.began, until + WAIT_HANDOVER_S)
    rests = activities.get_track("idle"), Track(away for away in absences if away.ended <= until)
    return [*_fill(gap.began, until, rests), *reversed(chain)]


def sum_by_kind(waits: Sequence[Wait], *, is_coarse: bool = False) -> dict[WaitKind, float]:
    """Return the seconds of each kind.  Rounding the ends of the waits, not their lengths, lets them add up."""
    totals: dict[WaitKind, float] = {}
    for wait in waits:
        since, until = (round(at - waits[0].began, 0 if is_coarse else 3) for at in (wait.began, wait.ended))
        if until > since:
            totals[wait.kind] = round(totals.get(wait.kind, 0.0) + until - since, 3)
    return totals


def select_main_waits(outage: Row, waits: Iterable[Wait]) -> list[Wait]:
    """Return the waits for the one thing that took most of an outage, if that is not the service itself."""
    foreign = (wait for wait in waits if wait.kind in (*HOLDUPS, "operation"))
    for same in group_rows(foreign, "kind", "subject", "task").values():
        if sum(wait.seconds for wait in same) > max(NOTABLE_WAIT_S, coalesce(outage.seconds, inf) / 2):
            return same
    return []
