"""Assign outages to incidents, and merge them into the downtime that a client felt."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Iterator, Sequence
from math import inf
from operator import attrgetter
from typing import NamedTuple

from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import add_columns, coalesce, group_rows, make_row
from pcmklog.model import GRAVE, Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.resources.places import find_places
from pcmklog.state.resources.tables import NO_SERVICES, Outage, group_by_service
from pcmklog.store import Row, Store

OUTAGES = "select * from outage where form not in ('fencing', 'connection') order by began, resource, role"
BEFORE_S, AFTER_S = 10.0, 120.0  # before and after an incident, in which a service that goes down belongs to it
REACTION_S = 3.0  # from a finding to the stop that it leads to
ROLES = 2  # started and promoted: so many outages of a resource can be under way at once
MOMENT_S = 2.0  # what is shorter has one time, and bounds that are closer are not told
WAITING_S = 5.0  # the cluster plans a start in less

Span = tuple[float | None, float | None]


class Part(NamedTuple):
    """A phase of an outage: detection, stop, fencing, waiting, failed start, waiting for a node, or restart."""

    name: str
    seconds: float


def assign_outages(
    outages: Sequence[Row], groups: Sequence[Sequence[Finding]], spans: Sequence[Span]
) -> list[tuple[Row, ...]]:
    """Return the outages of each incident, given its findings and its time range.

    An outage that a fault began belongs to the incident that hit its node or resource at that moment, or else to the
    latest that had begun.  Any outage, also one that began with a clean stop, belongs to an incident whose findings
    name its resource, and so do those of the rest of its group.  An incident without any gets those in whose stop the
    machine had a fault.
    """
    deleted = {name for group in groups for one in group if one.variant.startswith("deleted") for name in one.resources}
    outages = [row for row in outages if row.cause != "removed" or row.resource in deleted]
    found: list[dict[Row, None]] = [{} for _ in groups]
    dated = sorted((begin, at, coalesce(end, begin)) for at, (begin, end) in enumerate(spans) if begin is not None)
    starts = [begin - BEFORE_S for begin, _, _ in dated]
    faults = _index_faults([groups[at] for _, at, _ in dated])
    for row in (one for one in outages if one.cause not in ("stopped", "removed")):
        noticed = coalesce(row.noticed, row.latest)
        hits = faults.between([row.source, row.resource], noticed - REACTION_S, noticed + MOMENT_S)
        place = max((hit.id for hit in hits), default=bisect_right(starts, noticed) - 1)
        if place >= 0 and row.began <= dated[place][2] + AFTER_S:
            found[dated[place][1]][row] = None
    by_resource, by_group = group_rows(outages, "resource"), group_rows(outages, "parent")
    members = {group: {row.resource for row in rows} for group, rows in by_group.items()}
    timed = {row for own in found for row in own}
    for own, findings in zip(found, groups, strict=True):
        for finding in (one for one in findings if one.at is not None and one.severity != "info"):
            since, until = finding.at or 0.0, (finding.until or finding.at or 0.0) + REACTION_S
            names = {member for name in finding.resources for member in members.get(name, [strip_instance(name)])}
            named = (row for name in sorted(names) for row in _select(by_resource[name], since, until, earlier=ROLES))
            own.update((row, None) for row in named if row not in timed and _is_about(finding, row))
            # A group is stopped from its last member, so the turn of the named one may come later.
            later = (row for name in sorted(names) for row in _select(by_resource[name], until, until + AFTER_S)[:1])
            for row in later:
                sooner = _select(by_group[row.parent], since, until) if row.parent and row not in timed else ()
                own.update((row, None) for other in sooner if other not in timed and _overlap(row, other))
        own.update(dict.fromkeys(() if own else _list_disturbed_stops(outages, findings)))
        for row in [row for row in own if row.parent]:
            near = _select(by_group[row.parent], row.began - AFTER_S, coalesce(row.stopped, row.latest) + AFTER_S)
            own.update((other, None) for other in near if other.cause == "stopped" and _overlap(row, other))
    return [tuple(sorted(own, key=lambda row: (row.began, row.resource, row.role))) for own in found]


def _list_disturbed_stops(outages: Sequence[Row], findings: Iterable[Finding]) -> Iterator[Row]:
    """Yield the outages of the moves whose stop was under way on a machine when that had a fault."""
    for fault in findings:
        if fault.at is not None and fault.severity in GRAVE and fault.code in load_graph().of_machine:
            for row in _select(outages, fault.at - AFTER_S, fault.at):
                is_move = row.cause == "stopped" and coalesce(row.ended, inf) <= fault.at + AFTER_S
                if is_move and row.source == fault.node and fault.at <= coalesce(row.stopped, -inf):
                    yield row


def select_shut_down(store: Store, outages: Sequence[Row]) -> list[Row]:
    """Return the outages that began with the shutdown of a node, unless a node without logs may have ended them."""
    if not (stopped := [row for row in outages if row.cause == "stopped" and not (row.is_partial or row.is_removed)]):
        return []
    lacks_logs = not all(node.has_logs for node in store.table("node"))
    unknown = {name for name, place in find_places(store).items() if place.may_run} if lacks_logs else ()
    sequences = (row for row in store.table("sequence") if row.kind == "shutdown" and row.began and row.ended)
    shutdowns = group_rows(sequences, "node")
    return [
        row
        for row in stopped
        if row.resource not in unknown and any(down.began <= row.began <= down.ended for down in shutdowns[row.source])
    ]


def _index_faults(groups: Sequence[Sequence[Finding]]) -> TimeIndex:
    """Index when a fault hit a node or resource; the id is the place of its group."""
    return TimeIndex(
        make_row(id=place, node=name, ts=finding.at)
        for place, group in enumerate(groups)
        for finding in group
        if finding.severity != "info"
        for name in filter(None, (finding.node, *map(strip_instance, finding.resources)))
    )


def list_down_meanwhile(outages: Iterable[Outage], since: float | None, until: float | None) -> tuple[str, ...]:
    """Return the services that were down at some time in a range, for whatever reason."""
    if since is None or until is None:
        return ()
    rows = (row for row in outages if row.form not in NO_SERVICES and row.cause != "removed" and row.began <= until)
    near = (row for row in rows if coalesce(row.ended, row.latest if row.is_removed else inf) >= since)
    return tuple(dict.fromkeys(row.parent or row.resource for row in near))


def _select(outages: Sequence[Row], since: float, until: float, earlier: int = 0) -> Sequence[Row]:
    """Return the outages that began in a time range, and so many `earlier` ones; all are in order of time."""
    first, last = (
        search(outages, at, key=attrgetter("began")) for search, at in ((bisect_left, since), (bisect_right, until))
    )
    return outages[max(0, first - earlier) : last]


def _is_about(finding: Finding, outage: Row) -> bool:
    """Return whether a finding that names a resource is about this outage, which had begun by then."""
    at = finding.at or 0.0
    # A probe may fail for a resource that was stopped on purpose long ago.
    return bool(
        at - MOMENT_S <= coalesce(outage.ended, inf) and (not finding.operation or outage.began >= at - AFTER_S)
    )


def _overlap(one: Row, other: Row) -> bool:
    return bool(other.began <= coalesce(one.ended, inf) and one.began <= coalesce(other.ended, inf))


def is_lasting(outage: Row) -> bool:
    """Return whether a service is known to be still down when the logs end."""
    return outage.ended is None and not (outage.is_removed or outage.is_partial)


def merge_outages(outages: Iterable[Row]) -> list[Row]:
    """Return one row for each time that a service was down: a group is back when all its members are.

    The rows have the columns of `outage`, and the names of the `resources`.  Open ones are first, then long ones.
    """
    merged = map(_merge, group_by_service(outages))
    return sorted(merged, key=lambda row: (row.ended is not None, -(row.seconds or 0.0), row.began))


def _merge(rows: Sequence[Row]) -> Row:
    first, last = rows[0], max(rows, key=lambda row: coalesce(row.ended, inf))
    resources = tuple(dict.fromkeys(row.resource for row in rows))
    is_coarse = first.is_coarse or last.is_coarse
    seconds = None if last.ended is None else last.ended - first.began
    firsts = {row.resource: row for row in reversed(rows)}.values()  # later stops follow a failed start
    requested = min(filter(None, (row.requested for row in rows)), default=None)
    before_start = (row for row in firsts if row.began <= coalesce(requested, inf) + REACTION_S)
    stops = [row.stopped for row in before_start if row.stopped is not None and row.source == first.source]
    if any(map(_is_stop_unfinished, firsts)):
        stops = [row.noticed for row in firsts if row.cause == "node lost" and row.noticed][:1]  # the loss ended a stop
    waiting = max(rows, key=lambda row: coalesce(row.stalled, -inf))
    whole = first._replace(
        resource=first.parent if len(resources) > 1 else first.resource,
        role="started" if any(row.role == "started" and not row.is_partial for row in rows) else first.role,
        cause=next((row.cause for row in rows if row.cause not in ("stopped", "recovery")), first.cause),
        latest=min(row.latest for row in rows),
        ended=last.ended,
        target=last.target,
        seconds=float(round(seconds)) if is_coarse and seconds is not None else seconds,
        stopped=max(stops, default=None),
        fenced=next((row.fenced for row in rows if row.fenced is not None), None),
        requested=requested,
        stalled=waiting.stalled,
        resumed=waiting.resumed,
        is_removed=last.is_removed,
        is_coarse=is_coarse,
        is_end_seen=last.is_end_seen,
    )
    return add_columns(whole, resources=resources)


def _is_stop_unfinished(outage: Row) -> bool:
    """Return whether an outage began with a stop that had no result when its node was fenced."""
    is_stop = outage.sign == "operation" and outage.cause != "failed"
    return bool(is_stop and outage.stopped is None and outage.fenced is not None)


def split_into_parts(outage: Row) -> list[Part]:
    """Return the consecutive phases of an outage, as far as the logs show them."""
    if _is_stop_unfinished(outage):
        return []  # nothing tells where the stop ended and the fencing began
    idle_since = max(filter(None, (outage.began, outage.noticed, outage.stopped, outage.fenced)))
    has_waited = outage.requested is not None and outage.requested - idle_since >= WAITING_S
    has_stalled = outage.stalled is not None and outage.resumed - max(outage.stalled, idle_since) >= WAITING_S
    marks = (
        ("detection", outage.noticed),
        ("stop", outage.stopped),
        ("fencing", outage.fenced),
        ("waiting", outage.requested if has_waited else None),
        ("failed start", outage.stalled if has_stalled else None),
        ("waiting for a node", outage.resumed if has_stalled else None),
        ("restart", outage.ended if outage.is_end_seen else None),
    )
    parts, since = [], outage.began
    for name, mark in marks:
        if mark is not None and (until := min(mark, coalesce(outage.ended, inf))) > since:
            # Rounding the marks, not their differences, lets the parts add up.
            digits = 0 if outage.is_coarse else 3
            seconds = round(round(until - outage.began, digits) - round(since - outage.began, digits), 3)
            parts += [Part(name, seconds)] if seconds else []
            since = until
    return parts
