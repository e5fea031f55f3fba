"""The lanes of services, which show where each ran and when it was down, and the bands of the outages."""

from bisect import bisect_left
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import pairwise
from math import inf
from operator import attrgetter

from pcmklog.database.rows import coalesce
from pcmklog.incidents.claims.observed import ServiceDown
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.report.chart.content.downtimes import Downtime, IncidentDowntimes
from pcmklog.report.chart.content.focus import Focus
from pcmklog.report.chart.content.history import find_extent
from pcmklog.report.chart.content.lengths import abbreviate, abbreviate_outage, compress
from pcmklog.report.chart.content.resources import Subject, list_running
from pcmklog.report.chart.content.tracks import (
    Frame,
    LaneDraft,
    Period,
    Proof,
    Track,
    group_alike,
    label,
    merge_tracks,
    name_all,
    stack_periods,
)
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.lengths import count_seconds, has_exact_begin, measure_outage
from pcmklog.report.narrative.outages import SECOND_COPY
from pcmklog.report.narrative.types import Prose
from pcmklog.state.resources.tables import FAULTS, MOVES, NO_WRITES, Outage, date_by_request, index_services
from pcmklog.store import Store

MAX_LANES = 3  # further services share one
MAX_DETAILS = 20
MAX_PLACES = 2  # nodes that a label names


def build_service_lanes(case: IncidentContext, focus: Focus) -> list[LaneDraft]:
    """Return a lane for each service.  Services with the same course share one, and so do those beyond the first."""
    services, bystanders, frame = focus.services, focus.bystanders, focus.frame
    subjects = [*services, *bystanders][: MAX_LANES + MAX_DETAILS]
    tracks = (_build_track(case, subject, focus.downtimes, frame) for subject in subjects)
    groups = group_alike(track for track in tracks if track.periods)
    bystander_names = {subject.name for subject in bystanders}
    while len(groups) >= MAX_LANES and groups[-1][0].names[0] in bystander_names:
        groups.pop()
    merged = [merge_tracks(group, frame) for group in groups]
    if len(merged) > MAX_LANES + 1 or len(services) > len(subjects):
        shown = {name for track in merged[:MAX_LANES] for name in track.names}
        rest = [service for service in services if service.name not in shown]
        merged[MAX_LANES:] = [_summarize(case, focus, rest, merged[MAX_LANES:])]
    for track in merged:
        track.remark = track.remark or ("Services" if track.names[1:] else "Service") * bool(track.names)
    return [LaneDraft("service", None, [track]) for track in merged]


def _summarize(case: IncidentContext, focus: Focus, services: Sequence[Subject], details: list[Track]) -> Track:
    """Return the row that shows when any of some services was down.  Only an outage of the incident is red."""
    frame = focus.frame
    downtimes = focus.downtimes.select((name for service in services for name in service.resources), frame)
    claims, labels = focus.downtimes.claims, label("At least one was down", "Down")
    others = list_bands(case, (downtime for downtime in downtimes if downtime not in claims), frame)
    own = list_bands(case, (downtime for downtime in downtimes if downtime in claims), frame)
    periods = stack_periods(frame, (band._replace(kind="planned") for band in others), own)
    periods = [period._replace(labels=labels) for period in periods]
    return Track("service", [f"{len(services)} other service{'s' * (len(services) > 1)}"], periods, details=details)


def list_bands(case: IncidentContext, downtimes: Iterable[Downtime], frame: Frame) -> list[Period]:
    """Return the periods in which any of some outages lasted."""
    bands: list[Period] = []
    for downtime in sorted(downtimes, key=lambda downtime: downtime.began):
        outage = downtime.outage
        began, ended = max(downtime.began, frame.since), min(_find_end(case, outage), frame.until)
        if began > ended:
            continue
        if bands and began <= bands[-1].ended:
            bands[-1] = bands[-1]._replace(ended=max(ended, bands[-1].ended))
        else:
            bands.append(
                Period("fault", began, ended, (), _cite(case, downtime), is_estimate=not has_exact_begin(outage))
            )
    return bands


def _cite(case: IncidentContext, downtime: Downtime) -> Proof:
    """Return the line of an outage.  One that is only inferred has that of the finding."""
    return next(filter(None, (downtime.proof, *case.report.headline.evidence)), None)


def _find_end(case: IncidentContext, outage: Outage) -> float:
    """Return when an outage ended, or else until when the service is known to have been down."""
    if outage.ended is not None:
        return outage.ended
    if case.is_still_down(outage):
        return max(find_extent(case.store).until, outage.latest)
    return max(filter(None, (outage.latest, outage.stopped, outage.requested, outage.fenced)))


def _build_track(case: IncidentContext, subject: Subject, known: IncidentDowntimes, frame: Frame) -> Track:
    downtimes = known.select(subject.resources, frame)
    own = {downtime: known.claims[downtime] for downtime in downtimes if downtime in known.claims}
    doubled = {strip_instance(name) for one in case.select_findings([SECOND_COPY]) for name in one.resources}
    places = list_places(case.store, subject, frame)
    if not doubled.isdisjoint(subject.resources):
        places = map(_mark_second_copy, places)
    periods = stack_periods(
        frame,
        _extend_places(stack_periods(frame, places), downtimes),
        (_draw_other(case, downtime) for downtime in downtimes if downtime not in own),
        (period for downtime, claim in own.items() for period in _draw_outage(case, downtime, claim)),
    )
    name = _name_row(subject, downtimes)
    return Track("service", name_all([name]), [*_mark_recoveries(periods, own)], (subject.name,))


def _name_row(subject: Subject, downtimes: Sequence[Downtime]) -> str:
    """Return the name of a service, or that of the only member that was down, as the entries do."""
    names = {downtime.outage.resource for downtime in downtimes}
    return names.pop() if len(names) == 1 else subject.name


def _extend_places(places: Sequence[Period], downtimes: Sequence[Downtime]) -> Iterator[Period]:
    """Yield where a service ran, up to the entries of its outages.

    A service runs on for a moment after Pacemaker has requested its stop, and is back before the start is confirmed.
    """
    for downtime in downtimes:
        outage = downtime.outage
        spans = [*map(date_by_request, outage.members)]
        requested, confirmed = min(span.began for span in spans), max(coalesce(span.ended, inf) for span in spans)
        first_later = bisect_left(places, downtime.began, key=attrgetter("began"))
        if first_later and requested <= (before := places[first_later - 1]).ended:
            yield before._replace(ended=downtime.began)
        following = bisect_left(places, coalesce(outage.ended, inf), key=attrgetter("began"))
        if downtime.up and following < len(places) and (after := places[following]).began <= confirmed:
            yield after._replace(began=downtime.up.ts, proof=downtime.up.proofs[0])
    yield from places


def list_places(store: Store, subject: Subject, frame: Frame) -> Iterator[Period]:
    """Yield where a service ran.  For a promotable one, that is where it was promoted."""
    services = index_services(store)
    promotable = [name for name in subject.resources if name in services and services[name].form == "promotable"]
    nodes = [row.name for row in store.table("node")]
    started = [one for node in nodes for one in list_running(store, node, subject.resources, frame)]
    yield from _combine_nodes(started, "Running on" if promotable else "On")
    promoted = [one for node in nodes for one in list_running(store, node, promotable, frame, "promoted")]
    yield from _combine_nodes(promoted, "Promoted on")


def _combine_nodes(periods: Sequence[Period], verb: str) -> Iterator[Period]:
    """Yield the nodes that run a service between any two changes."""
    waiting = sorted(periods, key=lambda one: -one.began)
    active: list[Period] = []
    for began, ended in pairwise(sorted({at for one in periods for at in (one.began, one.ended)})):
        while waiting and waiting[-1].began <= began:
            active.append(waiting.pop())
        if active := [one for one in active if one.ended > began]:
            nodes = [one.node or "" for one in active]
            template = f"{verb} `<nodes>`" if len(nodes) <= MAX_PLACES else f"{verb} {len(nodes)} nodes"
            node = nodes[0] if len(nodes) == 1 else None
            labels = label(template, *(["`<nodes>`"] if node else []), nodes=nodes)
            yield Period("state", began, ended, labels, active[-1].proof, node)


def _mark_second_copy(period: Period) -> Period:
    """Return a period in red if a service that may run only once ran on several nodes in it."""
    if period.node is not None:
        return period
    labels = [*label("<place> at the same time", place=period.labels[0]), *period.labels, *label("Running twice")]
    return period._replace(kind="waiting", labels=labels, is_fault=True)


def _mark_recoveries(periods: Sequence[Period], claims: Mapping[Downtime, ServiceDown]) -> Iterator[Period]:
    """Yield the periods, with a word on those that follow an outage."""
    outages = (downtime.outage for downtime, claim in claims.items() if claim.is_of_fault)
    ends = {outage.ended for outage in outages if outage.is_end_seen}
    for period in periods:
        is_recovery = period.kind == "state" and period.node and period.began in ends
        recovered = label("Recovered on `<node>`", node=period.node or "") if is_recovery else []
        yield period._replace(labels=[*recovered, *period.labels[bool(recovered) :]])


def _name_loss(outage: Outage) -> str:
    if outage.cause == NO_WRITES:
        return "No writes"
    if outage.cause == "paused" and outage.role != "promoted":
        return "Unresponsive"
    return "Not promoted" if outage.role == "promoted" else "Down"


def _draw_outage(case: IncidentContext, downtime: Downtime, claim: ServiceDown) -> Iterator[Period]:
    """Yield an outage of the incident.  If its beginning lies in a range, that range has a bar of its own."""
    outage, proof = downtime.outage, _cite(case, downtime)
    began, ended = downtime.began, _find_end(case, outage)
    if outage.ended is None:
        yield Period(None, began, float("inf"))
    is_range = not has_exact_begin(outage) and (outage.ended is None or measure_outage(outage)[0] >= 1)
    if is_range and began < outage.latest < ended:
        labels = label("Went down in this period", "Possibly down")
        if outage.cause == "paused":
            labels = label("Became unresponsive in this period", "Possibly unresponsive")
        yield Period("waiting", began, outage.latest, labels, proof, is_fault=True, is_estimate=True)
        began = outage.latest
    is_estimate = not has_exact_begin(outage) and began != outage.latest
    yield Period("fault", began, ended, _word_outage(case, outage, claim), proof, is_estimate=is_estimate)
    if outage.ended is None and not outage.is_removed:
        labels = label("The logs do not show a recovery", "Unknown")
        yield Period("silent", ended, find_extent(case.store).until, labels, proof)


def _word_outage(case: IncidentContext, outage: Outage, claim: ServiceDown) -> list[Prose]:
    loss = "Possibly down" if claim.may_have_run else _name_loss(outage)
    if outage.is_partial:
        loss = f"{loss} on `<node>`"
    if outage.ended is None:
        if not case.is_still_down(outage):
            return label(loss, node=outage.source)
        lasting = f"{loss} until the end of the logs"
        seconds = count_seconds(outage.latest, case.logs_end) if case.logs_end else 0
        if seconds < 1:
            return label(lasting, loss, node=outage.source)
        least = f"at least {abbreviate(seconds)}"
        return label(f"{lasting}, for {least}", f"{loss} for {least}", loss, node=outage.source)
    if length := abbreviate_outage(outage):
        compact = compress(length)
        return label(f"{loss} for {length}", length[0].upper() + length[1:], compact, node=outage.source)
    return label(f"{loss}, length unknown", loss, node=outage.source)


def _draw_other(case: IncidentContext, downtime: Downtime) -> Period:
    """Return an outage that belongs to no incident, or to another one."""
    outage, proof = downtime.outage, _cite(case, downtime)
    began, length = downtime.began, abbreviate_outage(outage) if outage.ended is not None else ""
    is_stopped = outage.ended is None and outage.is_left_stopped and not (outage.is_partial or outage.unseen_on)
    ended = find_extent(case.store).until if is_stopped else _find_end(case, outage)
    if outage.reason in FAULTS:
        labels = label(f"{_name_loss(outage)}, but not in this incident", _name_loss(outage))
        return Period("planned", began, ended, labels, proof, is_estimate=not has_exact_begin(outage))
    long, short = ("Orderly move", "Move") if outage.reason in MOVES else ("Orderly stop", "Stopped")
    if outage.is_removed:
        long, short = "Removed from the configuration", "Removed"
    return Period("planned", began, ended, label(*[f"{long}, {length}"] * bool(length), long, short), proof)
