"""The downtime of an incident as a client felt it, and the return of its nodes, as rows and in words."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Iterator, Sequence
from math import inf
from operator import attrgetter
from typing import NamedTuple

from pcmklog.database.rows import coalesce, extended, grouped
from pcmklog.model import Finding
from pcmklog.state.nodes.presence import Absence, describe_return
from pcmklog.store import Row
from pcmklog.words import clock, duration, listing, natural

OUTAGES = "select * from outage where form not in ('fencing', 'connection') order by began, resource, role"
BEFORE_S, AFTER_S = 10.0, 120.0  # before and after an incident, in which a service that goes down belongs to it
REACTION_S = 3.0  # from a finding to the stop that it leads to
ROLES = 2  # started and promoted: so many outages of a resource can be under way at once
MAX_SENTENCES = 4
MAX_MEMBERS = 4  # of a group, that are named
MOMENT_S = 2.0  # what is shorter has one time, and bounds that are closer are not told
WAITING_S = 5.0  # the cluster plans a start in less
SHORTEST_S = 0.1
OCCASIONS = {"no response": "stopped responding", "fencing": "was fenced"}

Span = tuple[float | None, float | None]


class Part(NamedTuple):
    """A phase of an outage: detection, stop, fencing, waiting or restart."""

    name: str
    seconds: float


def assign_outages(
    outages: Sequence[Row], groups: Sequence[Sequence[Finding]], spans: Sequence[Span]
) -> list[tuple[Row, ...]]:
    """Return the outages of each incident, given its findings and its time range.

    An outage that a fault began belongs to the latest incident that had begun.  Any outage, also one that began with
    a clean stop, belongs to an incident whose findings name its resource, and so do those of the rest of its group.
    """
    outages = [row for row in outages if row.cause != "removed"]
    found: list[dict[Row, None]] = [{} for _ in groups]
    dated = sorted((begin, at, coalesce(end, begin)) for at, (begin, end) in enumerate(spans) if begin is not None)
    starts = [begin - BEFORE_S for begin, _, _ in dated]
    for row in outages:
        noticed = coalesce(row.noticed, row.latest)
        place = bisect_right(starts, noticed) - 1
        if row.cause != "stopped" and place >= 0 and row.began <= dated[place][2] + AFTER_S:
            found[dated[place][1]][row] = None
    by_resource, by_group = grouped(outages, "resource"), grouped(outages, "parent")
    members = {group: {row.resource for row in rows} for group, rows in by_group.items()}
    timed = {row for own in found for row in own}
    for own, findings in zip(found, groups, strict=True):
        for finding in (one for one in findings if one.at is not None and one.severity != "info"):
            since, until = finding.at or 0.0, (finding.until or finding.at or 0.0) + REACTION_S
            names = {member for name in finding.resources for member in members.get(name, [name.split(":")[0]])}
            named = (row for name in sorted(names) for row in _select(by_resource[name], since, until, earlier=ROLES))
            own.update((row, None) for row in named if row not in timed and _is_about(finding, row))
        for row in [row for row in own if row.parent]:
            near = _select(by_group[row.parent], row.began - AFTER_S, coalesce(row.stopped, row.latest) + AFTER_S)
            own.update((other, None) for other in near if other.cause == "stopped" and _overlap(row, other))
    return [tuple(sorted(own, key=lambda row: (row.began, row.resource, row.role))) for own in found]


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


def merge_outages(outages: Iterable[Row]) -> list[Row]:
    """Return one row for each time that a service was down: a group is back when all its members are.

    The rows have the columns of `outage`, and the names of the `resources`.  Open ones are first, then long ones.
    """
    merged: list[list[Row]] = []
    latest: dict[str, tuple[float, list[Row]]] = {}
    for row in sorted(outages, key=lambda row: row.began):
        service = row.parent or row.resource
        until, rows = latest.get(service, (-inf, []))
        if row.began > until:
            merged.append(rows := [])
        rows.append(row)
        latest[service] = max(until, coalesce(row.ended, inf)), rows
    return sorted(map(_merge, merged), key=lambda row: (row.ended is not None, -(row.seconds or 0.0), row.began))


def _merge(rows: Sequence[Row]) -> Row:
    first, last = rows[0], max(rows, key=lambda row: coalesce(row.ended, inf))
    resources = tuple(dict.fromkeys(row.resource for row in rows))
    is_coarse = first.is_coarse or last.is_coarse
    seconds = None if last.ended is None else last.ended - first.began
    firsts = {row.resource: row for row in reversed(rows)}.values()  # later stops follow a failed start
    stops = [row.stopped for row in firsts if row.stopped is not None and row.source == first.source]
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
        requested=min(filter(None, (row.requested for row in rows)), default=None),
        is_removed=last.is_removed,
        is_coarse=is_coarse,
        is_end_seen=last.is_end_seen,
    )
    return extended(whole, resources=resources)


def split_into_parts(outage: Row) -> list[Part]:
    """Return the consecutive phases of an outage, as far as the logs show them."""
    idle_since = max(filter(None, (outage.began, outage.noticed, outage.stopped, outage.fenced)))
    has_waited = outage.requested is not None and outage.requested - idle_since >= WAITING_S
    marks = (
        ("detection", outage.noticed),
        ("stop", outage.stopped),
        ("fencing", outage.fenced),
        ("waiting", outage.requested if has_waited else None),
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


# ---------------------------------------------------------------------- in words


def describe_outages(outages: Iterable[Row]) -> Iterator[str]:
    """Yield a sentence for each service that was down; those of which the same is said share one."""
    alike: dict[str, list[Row]] = {}
    for row in merge_outages(outages):
        alike.setdefault(f"{row.is_partial} {row.role} {describe_length(row)} {row.target}", []).append(row)
    groups = [*alike.values()]
    yield from (describe_outage(*rows) for rows in groups[:MAX_SENTENCES])
    if more := sum(map(len, groups[MAX_SENTENCES:])):
        yield f"There {'was 1 more outage' if more == 1 else f'were {more} more outages'} of services."


def describe_outage(*rows: Row) -> str:
    """Return the sentence for a row of `merge_outages`, or for several that differ only in their names."""
    row, is_one = rows[0], len(rows) == 1
    names = listing(map(name_service, rows))
    verb = (
        ("was" if is_one else "were")
        if row.ended is not None or row.is_removed
        else ("has been" if is_one else "have been")
    )
    what = "without a promoted instance" if row.role == "promoted" else "unavailable"
    if row.is_partial:
        what = f"down on {row.source}"
    if row.is_removed:
        outcomes = ["later removed from the configuration"]
    elif row.ended is None:
        outcomes = [f"no later {'promotion' if row.role == 'promoted' else 'start'} in this log"]
    else:
        outcomes = [] if row.is_partial and row.target == row.source else [f"recovered on {row.target}"]
    outcomes += ["other instances may have been running"] if row.is_partial else []
    return f"{names} {verb} {what} {describe_length(row)}; {'; '.join(outcomes)}."


def name_service(outage: Row) -> str:
    """Return the name of a resource, or of a group with the members that were down."""
    if len(outage.resources) == 1:
        return str(outage.resource)
    members = (
        ", ".join(outage.resources) if len(outage.resources) <= MAX_MEMBERS else f"{len(outage.resources)} resources"
    )
    return f"{outage.resource} ({members})"


def describe_length(outage: Row) -> str:
    """Return for how long and when, no more precisely than it is known: `for 12 s, from 07:00:07 to 07:00:19`."""
    if outage.ended is None:
        return f"{'from' if outage.is_removed else 'since'} {_describe_begin(outage)}"
    begin, end = _describe_begin(outage), clock(outage.ended)
    span = f"from {begin}{',' if ', ' in begin else ''} to {end}"
    if not outage.is_end_seen:
        return f"{span} at the latest"
    if outage.earliest is not None and outage.latest - outage.earliest <= MOMENT_S:
        length = _format(outage.seconds, is_rough=outage.is_coarse or outage.basis != "seen")
        return f"for {length} at {clock(outage.began)}" if outage.seconds < MOMENT_S else f"for {length}, {span}"
    return _describe_range(outage, span)


def _describe_range(outage: Row, span: str) -> str:
    """Return the length of an outage whose begin is known only within bounds."""
    shortest, end = _format_whole(outage.ended - outage.latest), clock(outage.ended)
    is_brief = outage.ended - outage.latest < 1
    if outage.earliest is None:
        return f"for an unknown time, until {end}" if is_brief else f"for at least {shortest}, {span}"
    longest = _format_whole(outage.ended - outage.earliest)
    if outage.sign == "no response":
        return f"for about {longest}, {span} ({'under 1 s' if is_brief else shortest} if only Corosync hung)"
    lower = shortest.removesuffix(" s") if "min" not in longest else shortest
    length = f"up to {longest}" if is_brief else f"{lower} to {longest}"
    return f"for {length}, until {end} (it went down between {clock(outage.earliest)} and {clock(outage.latest)})"


def _describe_begin(outage: Row) -> str:
    if outage.earliest is None:
        return f"{clock(outage.latest)} or earlier"
    if outage.sign != "no response" and outage.latest - outage.earliest > MOMENT_S:
        return f"some time between {clock(outage.earliest)} and {clock(outage.latest)}"
    occasion = f", when {outage.source} {OCCASIONS[outage.sign]}" if outage.sign in OCCASIONS else ""
    return f"{'' if outage.basis == 'seen' else 'about '}{clock(outage.began)}{occasion}"


def describe_parts(outage: Row) -> str:
    """Return `Detection 22 s, fencing 0.8 s, restart 3.4 s.`; nothing where there is only one part."""
    parts = [part for part in split_into_parts(outage) if part.seconds >= SHORTEST_S]
    if len(parts) < 2 or sum(part.seconds for part in parts) < MOMENT_S or outage.earliest is None:
        return ""
    words = [
        f"{part.name} {_format_whole(part.seconds) if outage.is_coarse else duration(part.seconds)}" for part in parts
    ]
    if outage.basis != "seen":
        words[0] = f"{parts[0].name} about {_format_whole(max(parts[0].seconds, 1))}"
    return f"{', '.join(words).capitalize()}."


def _format(seconds: float, *, is_rough: bool) -> str:
    if is_rough:
        return "about a second or less" if round(seconds) <= 1 else f"about {_format_whole(seconds)}"
    return duration(seconds) if seconds >= SHORTEST_S else f"less than {duration(SHORTEST_S)}"


def _format_whole(seconds: float) -> str:
    return f"{round(seconds)} s" if seconds < 10 else duration(seconds)


def describe_returns(absences: Iterable[Absence]) -> Iterator[str]:
    """Yield when nodes booted and rejoined; those of which the same is said share a sentence."""
    alike: dict[str, list[str]] = {}
    for absence in sorted(absences, key=lambda absence: (absence.left, natural(absence.node))):
        if words := describe_return(absence):
            alike.setdefault(words, []).append(absence.node)
    for words, nodes in alike.items():
        yield f"{listing(nodes)} {words if len(nodes) == 1 else words.replace(' has ', ' have ')}."
