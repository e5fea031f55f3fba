"""Draw the rows of services, which show where each service ran and when it was down.

A *place* is a bar with the nodes on which a service ran, such as "On db1".  The bars of outages are painted over the
places.  A *band* is a period in which at least one of several services was down.

An outage has a `claim` if it belongs to the chart's incident.  In the chart of an incident, no other outage is red.
"""

from bisect import bisect_left
from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise
from math import inf
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.rows import coalesce
from pcmklog.incidents.claims.observed import ServiceDown
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.report.chart.content.lengths import abbreviate, abbreviate_outage, compress
from pcmklog.report.chart.content.rows import list_running
from pcmklog.report.chart.content.tracks import (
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
from pcmklog.state.resources.tables import FAULTS, MOVES, NO_WRITES, Outage, date_by_request
from pcmklog.store import Store
from pcmklog.timeline.phases.lookup import find_extent, list_nodes
from pcmklog.timeline.phases.model import Frame
from pcmklog.timeline.phases.outages import Downtime, Subject, find_downtime, identify, select_downtimes

MAX_LANES = 3  # further services share one
MAX_DETAILS = 20
MAX_PLACES = 2  # nodes that a label names


class ShownOutage(NamedTuple):
    """An outage in a chart.  The service is known to have been down `until` a time, and may still be down then."""

    downtime: Downtime
    until: float
    proof: Proof
    is_still_down: bool = False
    claim: ServiceDown | None = None  # if it belongs to the incident of the chart

    @property
    def began(self) -> float:
        """When the outage began, or else the earliest time at which it can have begun."""
        outage = self.downtime.outage
        return self.downtime.began if outage.earliest is None or has_exact_begin(outage) else outage.earliest


def list_incident_outages(case: IncidentContext) -> list[ShownOutage]:
    """Return the outages of an incident, with the same times as its text has."""
    return [_show_in_incident(case, find_downtime(case.store, claim.outage), claim) for claim in case.report.outages]


def _show_in_incident(case: IncidentContext, downtime: Downtime, claim: ServiceDown | None = None) -> ShownOutage:
    outage = downtime.outage
    # An outage that is only inferred has the line of the finding.
    proof = next(filter(None, (downtime.proof, *case.report.headline.evidence)), None)
    is_stopped = claim is None and outage.is_left_stopped and not (outage.is_partial or outage.unseen_on)
    if downtime.ended is not None:
        return ShownOutage(downtime, downtime.ended, proof, claim=claim)
    if is_stopped or case.is_still_down(outage):
        until = max(find_extent(case.store).until, outage.latest)
        return ShownOutage(downtime, until, proof, is_still_down=True, claim=claim)
    # The logs show neither a recovery nor that the service stayed down, so the bar ends at the last evidence.
    last_sign = max(filter(None, (outage.latest, outage.stopped, outage.requested, outage.fenced)))
    return ShownOutage(downtime, last_sign, proof, claim=claim)


def _select_outages(
    case: IncidentContext, claimed: Sequence[ShownOutage], resources: Sequence[str], frame: Frame
) -> list[ShownOutage]:
    """Return the outages of some resources: first those outside the incident, and then the `claimed` ones."""
    inside = [shown for shown in claimed if not {*resources}.isdisjoint(shown.downtime.outage.resources)]
    members = {identify(member) for shown in inside for member in shown.downtime.outage.members}
    downtimes = select_downtimes(case.store, resources, frame)
    outside = (downtime for downtime in downtimes if not members.issuperset(map(identify, downtime.outage.members)))
    return [*(_show_in_incident(case, downtime) for downtime in outside), *inside]


def build_service_lanes(
    case: IncidentContext, services: Sequence[Subject], bystanders: Sequence[Subject], frame: Frame
) -> list[LaneDraft]:
    """Return a lane for each service.  Services with the same history share a lane, as do those beyond the limit.

    `bystanders` are further services, which are only shown if there is room.
    """
    subjects, claimed = [*services, *bystanders][: MAX_LANES + MAX_DETAILS], list_incident_outages(case)
    tracks = (_build_track(case, subject, claimed, frame) for subject in subjects)
    groups = group_alike(track for track in tracks if track.periods)
    bystander_names = {subject.name for subject in bystanders}
    while len(groups) >= MAX_LANES and groups[-1][0].names[0] in bystander_names:
        groups.pop()
    merged = [merge_tracks(group, frame) for group in groups]
    for track in merged:
        track.remark = "Services" if track.names[1:] else "Service"
    if len(merged) > MAX_LANES + 1 or len(services) > len(subjects):
        merged[MAX_LANES:] = [_summarize(case, services, merged, frame)]
    return [LaneDraft("service", None, [track]) for track in merged]


def _summarize(case: IncidentContext, services: Sequence[Subject], tracks: list[Track], frame: Frame) -> Track:
    """Return the row for the services beyond the first tracks.  Only an outage of the incident is red."""
    named = {name for track in tracks[:MAX_LANES] for name in track.names}
    rest = [service for service in services if service.name not in named]
    resources = [name for service in rest for name in service.resources]
    outages = _select_outages(case, list_incident_outages(case), resources, frame)
    outside = (band._replace(kind="planned") for band in list_bands((row for row in outages if not row.claim), frame))
    periods = stack_periods(frame, outside, list_bands((row for row in outages if row.claim), frame))
    periods = [period._replace(labels=label("At least one was down", "Down")) for period in periods]
    title = f"{len(rest)} other service{'s' * (len(rest) > 1)}"
    return Track("service", [title], periods, details=tracks[MAX_LANES:])


def list_bands(outages: Iterable[ShownOutage], frame: Frame) -> list[Period]:
    """Return the periods in which any of some outages lasted."""
    bands: list[Period] = []
    for shown in sorted(outages, key=attrgetter("began")):
        began, ended = max(shown.began, frame.since), min(shown.until, frame.until)
        if began > ended:
            continue
        if bands and began <= bands[-1].ended:
            bands[-1] = bands[-1]._replace(ended=max(ended, bands[-1].ended))
        else:
            is_estimate = not has_exact_begin(shown.downtime.outage)
            bands.append(Period("fault", began, ended, (), shown.proof, is_estimate=is_estimate))
    return bands


def _build_track(case: IncidentContext, subject: Subject, claimed: Sequence[ShownOutage], frame: Frame) -> Track:
    outages = _select_outages(case, claimed, subject.resources, frame)
    running_twice = {
        strip_instance(name) for finding in case.select_findings([SECOND_COPY]) for name in finding.resources
    }
    places = list_places(case.store, subject, outages, frame)
    if not running_twice.isdisjoint(subject.resources):
        places = [*map(_mark_second_copy, places)]
    bars = (bar for shown in outages for bar in _draw_in_incident(shown, find_extent(case.store).until))
    periods = _mark_recoveries(stack_periods(frame, places, bars), outages)
    # If only one member of a group was down, the row has its name, as the entries do.
    names = {shown.downtime.outage.resource for shown in outages}
    return Track("service", name_all([*names] if len(names) == 1 else [subject.name]), [*periods], (subject.name,))


def list_places(store: Store, subject: Subject, outages: Iterable[ShownOutage], frame: Frame) -> list[Period]:
    """Return where a service ran around its outages.  For a promotable service, that is where it was promoted."""
    nodes = list_nodes(store)
    started = [run for node in nodes for run in list_running(store, node, subject.resources, frame)]
    promoted = [run for node in nodes for run in list_running(store, node, subject.promotable, frame, "promoted")]
    verb = "Running on" if subject.promotable else "On"
    places = stack_periods(frame, _combine_nodes(started, verb), _combine_nodes(promoted, "Promoted on"))
    return [*(place for shown in outages for place in _extend_places(places, shown)), *places]


def _extend_places(places: Sequence[Period], shown: ShownOutage) -> Iterator[Period]:
    """Yield the places before and after an outage, up to its entries.

    A service runs on for a moment after Pacemaker has requested its stop, and is back before the start is confirmed.
    """
    outage, _, up = shown.downtime
    spans = [*map(date_by_request, outage.members or [outage])]
    requested, confirmed = min(span.began for span in spans), max(coalesce(span.ended, inf) for span in spans)
    first_later = bisect_left(places, shown.began, key=attrgetter("began"))
    if first_later and min(requested, shown.began - SAME_MOMENT_S) <= (before := places[first_later - 1]).ended:
        yield before._replace(ended=shown.began)
    following = bisect_left(places, shown.until, key=attrgetter("began"))
    if up and following < len(places) and (after := places[following]).began <= confirmed:
        yield after._replace(began=up.ts, proof=up.proofs[0])


def _combine_nodes(periods: Sequence[Period], verb: str) -> Iterator[Period]:
    """Yield the nodes that run a service between any two changes."""
    waiting = sorted(periods, key=lambda period: -period.began)
    active: list[Period] = []
    for began, ended in pairwise(sorted({at for period in periods for at in (period.began, period.ended)})):
        while waiting and waiting[-1].began <= began:
            active.append(waiting.pop())
        if active := [period for period in active if period.ended > began]:
            nodes = [period.node or "" for period in active]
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


def _mark_recoveries(periods: Sequence[Period], outages: Iterable[ShownOutage]) -> Iterator[Period]:
    """Yield the periods, and label as "Recovered" those that follow an outage which the incident's fault caused."""
    of_fault = (shown for shown in outages if shown.claim and shown.claim.is_of_fault)
    ends = {shown.downtime.ended for shown in of_fault if shown.downtime.outage.is_end_seen}
    for period in periods:
        if period.kind == "state" and period.node and period.began in ends:
            yield period._replace(labels=[*label("Recovered on `<node>`", node=period.node), *period.labels[1:]])
        else:
            yield period


def _draw_in_incident(shown: ShownOutage, logs_end: float) -> Iterator[Period]:
    """Yield the bars of an outage in the chart of an incident, in which only that incident's outages are red."""
    outage = shown.downtime.outage
    if shown.claim is None and outage.reason in FAULTS:
        labels = label(f"{_name_loss(outage)}, but not in this incident", _name_loss(outage))
        yield Period("planned", shown.began, shown.until, labels, shown.proof, is_estimate=not has_exact_begin(outage))
    else:
        yield from draw_outage(shown, logs_end)


def draw_outage(shown: ShownOutage, logs_end: float) -> Iterator[Period]:
    """Yield the bars of an outage.  If its beginning lies in a range, that range has a bar of its own."""
    outage, began, proof = shown.downtime.outage, shown.began, shown.proof
    if shown.claim is None and outage.reason not in FAULTS:
        yield Period("planned", began, shown.until, _word_orderly_stop(shown), proof)
        return
    if outage.ended is None:  # the places from before the outage must not continue after it
        yield Period(None, began, inf)
    is_certain_afterwards = outage.ended is None or measure_outage(outage)[0] >= 1
    if not has_exact_begin(outage) and is_certain_afterwards and began < outage.latest < shown.until:
        yield Period("waiting", began, outage.latest, _word_range(shown), proof, is_fault=True, is_estimate=True)
        began = outage.latest
    is_estimate = not has_exact_begin(outage) and began != outage.latest
    yield Period("fault", began, shown.until, _word_outage(shown), proof, is_estimate=is_estimate)
    if outage.ended is None and not outage.is_removed:
        yield Period("silent", shown.until, logs_end, label("The logs do not show a recovery", "Unknown"), proof)


def _word_range(shown: ShownOutage) -> list[Prose]:
    if shown.downtime.was_cut_off:
        return label("Running, but possibly unreachable for clients", "Possibly unreachable")
    if shown.downtime.outage.cause == "paused":
        return label("Became unresponsive in this period", "Possibly unresponsive")
    return label("Went down in this period", "Possibly down")


def _name_loss(outage: Outage) -> str:
    if outage.cause == NO_WRITES:
        return "No writes"
    if outage.role == "promoted":
        return "Not promoted"
    return "Unresponsive" if outage.cause == "paused" else "Down"


def _word_outage(shown: ShownOutage) -> list[Prose]:
    outage = shown.downtime.outage
    may_have_run = shown.claim.may_have_run if shown.claim else shown.downtime.is_doubtful
    loss = "Possibly down" if may_have_run else _name_loss(outage)
    if outage.is_partial:
        loss = f"{loss} on `<node>`"
    texts = [loss]
    if outage.ended is not None and (length := abbreviate_outage(outage)):
        texts = [f"{loss} for {length}", length[0].upper() + length[1:], compress(length)]
    elif outage.ended is not None:
        texts = [f"{loss}, length unknown", loss]
    elif shown.is_still_down and (seconds := count_seconds(outage.latest, shown.until)) >= 1:
        least = f"at least {abbreviate(seconds)}"
        texts = [f"{loss} until the end of the logs, for {least}", f"{loss} for {least}", loss]
    elif shown.is_still_down:
        texts = [f"{loss} until the end of the logs", loss]
    elif shown.claim is None:  # the chart of a bundle continues this bar to the end of the logs
        texts = [f"{loss}, and the logs do not show a recovery", loss]
    return label(*texts, node=outage.source)


def _word_orderly_stop(shown: ShownOutage) -> list[Prose]:
    outage = shown.downtime.outage
    long, short = ("Orderly move", "Move") if outage.reason in MOVES else ("Orderly stop", "Stopped")
    if outage.is_removed:
        long, short = "Removed from the configuration", "Removed"
    if outage.ended is not None and (length := abbreviate_outage(outage)):
        return label(f"{long}, {length}", long, short)
    if outage.ended is None and not (outage.is_removed or shown.is_still_down):
        return label(f"{long}, and the logs do not show a recovery", long, short)
    return label(long, short)
