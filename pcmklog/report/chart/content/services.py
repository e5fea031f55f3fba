"""The lanes of services, which show where each ran and when it was down, and the bands of the outages."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise

from pcmklog.incidents.claims.observed import ServiceDown
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.report.chart.content.history import find_extent
from pcmklog.report.chart.content.lengths import abbreviate, abbreviate_outage, compress
from pcmklog.report.chart.content.resources import Subject, index_outages, list_running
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
from pcmklog.state.resources.service_outages import merge_outages
from pcmklog.state.resources.tables import FAULTS, MOVES, NO_WRITES, Outage, index_services
from pcmklog.store import Store

MAX_LANES = 3  # further services share one
MAX_DETAILS = 20
MAX_PLACES = 2  # nodes that a label names


def build_service_lanes(case: IncidentContext, subjects: Sequence[Subject], frame: Frame) -> list[LaneDraft]:
    """Return a lane for each service.  Services with the same course share one, and so do those beyond the first."""
    tracks = [_build_track(case, subject, frame) for subject in subjects[: MAX_LANES + MAX_DETAILS]]
    merged = [merge_tracks(group, frame) for group in group_alike(track for track in tracks if track.periods)]
    if not case.report.outages:
        del merged[MAX_LANES - 1 :]
    elif len(merged) > MAX_LANES + 1 or len(subjects) > len(tracks):
        shown = {name for track in merged[:MAX_LANES] for name in track.names}
        merged[MAX_LANES:] = [
            _summarize(case, [one for one in subjects if one.name not in shown], merged[MAX_LANES:], frame)
        ]
    for track in merged:
        track.remark = track.remark or ("Services" if track.names[1:] else "Service") * bool(track.names)
    return [LaneDraft("service", None, [track]) for track in merged]


def _summarize(case: IncidentContext, services: Sequence[Subject], details: list[Track], frame: Frame) -> Track:
    outages = (claim.outage for claim in _select_claims(case, (name for one in services for name in one.resources)))
    labels = label("At least one was down", "Down")
    periods = [band._replace(labels=labels) for band in list_bands(case, outages, frame)]
    return Track("service", [f"{len(services)} other service{'s' * (len(services) > 1)}"], periods, details=details)


def _select_claims(case: IncidentContext, resources: Iterable[str]) -> list[ServiceDown]:
    names = set(resources)
    return [claim for claim in case.report.outages if not names.isdisjoint(claim.outage.resources)]


def list_bands(case: IncidentContext, outages: Iterable[Outage], frame: Frame) -> list[Period]:
    """Return the periods in which any of some outages lasted."""
    bands: list[Period] = []
    for outage in sorted(outages, key=find_begin):
        began, ended = max(find_begin(outage), frame.since), min(_find_end(case, outage), frame.until)
        if began > ended:
            continue
        if bands and began <= bands[-1].ended:
            bands[-1] = bands[-1]._replace(ended=max(ended, bands[-1].ended))
        else:
            bands.append(
                Period("fault", began, ended, (), _cite(case, outage), is_estimate=not has_exact_begin(outage))
            )
    return bands


def _cite(case: IncidentContext, outage: Outage) -> Proof:
    """Return the line of an outage.  One that is only inferred has that of the finding."""
    return next(filter(None, (outage.began_event, outage.ended_event, *case.report.headline.evidence)), None)


def find_begin(outage: Outage) -> float:
    """Return when an outage began, or else the earliest time at which it can have begun."""
    return outage.began if outage.earliest is None or has_exact_begin(outage) else outage.earliest


def _find_end(case: IncidentContext, outage: Outage) -> float:
    """Return when an outage ended, or else until when the service is known to have been down."""
    if outage.ended is not None:
        return outage.ended
    if case.is_still_down(outage):
        return max(find_extent(case.store).until, outage.latest)
    return max(filter(None, (outage.latest, outage.stopped, outage.requested, outage.fenced)))


def _build_track(case: IncidentContext, subject: Subject, frame: Frame) -> Track:
    claims = _select_claims(case, subject.resources)
    own = {(one.resource, one.role, one.began_event) for one in case.report.resource_outages}
    rows = (one for name in subject.resources for one in index_outages(case.store).select(name, frame))
    others = merge_outages(one for one in rows if (one.resource, one.role, one.began_event) not in own)
    doubled = {strip_instance(name) for one in case.select_findings([SECOND_COPY]) for name in one.resources}
    places = list_places(case.store, subject, frame)
    if not doubled.isdisjoint(subject.resources):
        places = map(_mark_second_copy, places)
    periods = stack_periods(
        frame,
        places,
        (_draw_other(case, outage) for outage in others),
        (period for claim in claims for period in _draw_outage(case, claim)),
    )
    return Track("service", name_all([subject.name]), [*_mark_recoveries(periods, claims)], (subject.name,))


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


def _mark_recoveries(periods: Sequence[Period], claims: Sequence[ServiceDown]) -> Iterator[Period]:
    """Yield the periods, with a word on those that follow an outage."""
    ends = {claim.outage.ended for claim in claims if claim.is_of_fault and claim.outage.is_end_seen}
    for period in periods:
        is_recovery = period.kind == "state" and period.node and period.began in ends
        recovered = label("Recovered on `<node>`", node=period.node or "") if is_recovery else []
        yield period._replace(labels=[*recovered, *period.labels[bool(recovered) :]])


def _name_loss(outage: Outage) -> str:
    if outage.cause == NO_WRITES:
        return "No writes"
    return "Not promoted" if outage.role == "promoted" else "Down"


def _draw_outage(case: IncidentContext, claim: ServiceDown) -> Iterator[Period]:
    """Yield an outage of the incident.  If its beginning lies in a range, that range has a bar of its own."""
    outage = claim.outage
    began, ended = find_begin(outage), _find_end(case, outage)
    if outage.ended is None:
        yield Period(None, began, float("inf"))
    is_range = not has_exact_begin(outage) and (outage.ended is None or measure_outage(outage)[0] >= 1)
    if is_range and began < outage.latest < ended:
        labels = label("Went down in this period", "Possibly down")
        yield Period("waiting", began, outage.latest, labels, _cite(case, outage), is_fault=True, is_estimate=True)
        began = outage.latest
    is_estimate = not has_exact_begin(outage) and began != outage.latest
    yield Period("fault", began, ended, _word_outage(case, claim), _cite(case, outage), is_estimate=is_estimate)
    if outage.ended is None and not outage.is_removed:
        labels = label("The logs do not show a recovery", "Unknown")
        yield Period("silent", ended, find_extent(case.store).until, labels, _cite(case, outage))


def _word_outage(case: IncidentContext, claim: ServiceDown) -> list[Prose]:
    outage = claim.outage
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


def _draw_other(case: IncidentContext, outage: Outage) -> Period:
    """Return an outage that belongs to no incident, or to another one."""
    began, length = find_begin(outage), abbreviate_outage(outage) if outage.ended is not None else ""
    is_stopped = outage.ended is None and outage.is_left_stopped and not (outage.is_partial or outage.unseen_on)
    ended = find_extent(case.store).until if is_stopped else _find_end(case, outage)
    if outage.reason in FAULTS:
        labels = label(f"{_name_loss(outage)}, but not in this incident", _name_loss(outage))
        return Period("planned", began, ended, labels, _cite(case, outage), is_estimate=not has_exact_begin(outage))
    long, short = ("Orderly move", "Move") if outage.reason in MOVES else ("Orderly stop", "Stopped")
    if outage.is_removed:
        long, short = "Removed from the configuration", "Removed"
    return Period(
        "planned", began, ended, label(*[f"{long}, {length}"] * bool(length), long, short), _cite(case, outage)
    )
