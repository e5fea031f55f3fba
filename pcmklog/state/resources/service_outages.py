"""Merge the outages of resources into those of their services, as a client feels them."""

from collections.abc import Iterable, Sequence
from math import inf

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.rows import coalesce
from pcmklog.state.renames import list_renames
from pcmklog.state.resources.tables import Outage, choose_reason, group_by_service
from pcmklog.state.resources.waits import is_stop_unfinished
from pcmklog.store import Store

STOP_OVERLAP_S = 3.0
"""A member's stop can begin this long after the first start was requested, if one transition has both actions.

This is not the DC's reaction time. A stop that begins later is the reaction to a start that failed.
"""


def merge_outages(outages: Iterable[Outage]) -> list[Outage]:
    """Return one outage for each time that a service was down: a group is back when all its members are.

    Each has the outages of its resources as `members`.  Open ones are first, then long ones.
    """
    merged = map(_merge, group_by_service(outages))
    return sorted(merged, key=lambda row: (row.ended is not None, -(row.seconds or 0.0), row.began))


def name_outage(store: Store, outage: Outage) -> str:
    """Return the name of what went down.

    An outage continues under the name of a replacement.  If that replacement was created only after the outage had
    begun, the name is that of the group, or else that of the replaced resource.
    """
    for rename in list_renames(store):
        if (rename.kind, rename.new) == ("resource", outage.resource) and rename.at > outage.began:
            return outage.parent or rename.old
    return outage.resource


def _merge(rows: Sequence[Outage]) -> Outage:
    first, last = rows[0], max(rows, key=lambda row: coalesce(row.ended, inf))
    resources = tuple(dict.fromkeys(row.resource for row in rows))
    is_coarse = first.is_coarse or last.is_coarse
    seconds = None if last.ended is None else last.ended - first.began
    requested = min(filter(None, (row.requested for row in rows)), default=None)
    stopped = _find_last_stop(rows, requested)
    waiting = max(rows, key=lambda row: coalesce(row.stalled, -inf))
    return first._replace(
        resource=first.parent if first.parent and len(resources) > 1 else first.resource,
        role="started" if _is_wholly_stopped(rows) else first.role,
        cause=next((row.cause for row in rows if row.cause not in ("stopped", "recovery")), first.cause),
        earliest=first.earliest and min(coalesce(row.earliest, inf) for row in rows),
        latest=min(row.latest for row in rows),
        ended=last.ended,
        ended_event=last.ended_event,
        ended_log=last.ended_log,
        ended_line=last.ended_line,
        confirmed=last.confirmed,
        target=last.target,
        seconds=float(round(seconds)) if is_coarse and seconds is not None else seconds,
        stopped=stopped,
        fenced=next((row.fenced for row in rows if row.fenced is not None), None),
        requested=requested,
        stalled=waiting.stalled,
        resumed=waiting.resumed,
        is_removed=last.is_removed,
        is_coarse=is_coarse,
        is_end_seen=last.is_end_seen,
        unseen_on=max((row.unseen_on for row in rows if row.ended == last.ended), key=len),
        reason=choose_reason(rows),
        starting_on=next((row.starting_on for row in rows if row.starting_on), None),
        members=tuple(rows),
    )


def _find_last_stop(rows: Sequence[Outage], requested: float | None) -> float | None:
    """Return when the last resource had stopped before the start that was requested at `requested`."""
    firsts = {row.resource: row for row in reversed(rows)}.values()  # later stops follow a failed start
    before_start = (row for row in firsts if row.began <= coalesce(requested, inf) + STOP_OVERLAP_S)
    stops = [row.stopped for row in before_start if row.stopped is not None and row.source == rows[0].source]
    if any(map(is_stop_unfinished, firsts)):
        stops = [row.noticed for row in firsts if row.cause == "node lost" and row.noticed][:1]  # the loss ended a stop
    return max(stops, default=None)


def _is_wholly_stopped(rows: Sequence[Outage]) -> bool:
    """Return whether any resource had no running instance, and did not merely lack a promoted instance."""
    return any(row.role == "started" and not row.is_partial for row in rows)


def was_cut_off(outage: Outage) -> bool:
    """Return whether a service ran on, on a node that had lost its peers, until it was stopped or the node fenced."""
    is_dated = outage.latest - outage.began <= SAME_MOMENT_S < outage.began - coalesce(outage.earliest, inf)
    return bool(outage.sign in ("operation", "fencing") and is_dated)
