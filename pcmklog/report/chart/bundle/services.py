"""The row of a service in the chart of a whole bundle: its outages, and where it ran between them."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from math import floor

from pcmklog.database.rows import group_rows
from pcmklog.report.chart.content.history import find_extent
from pcmklog.report.chart.content.lengths import abbreviate_outage, compress
from pcmklog.report.chart.content.resources import Subject
from pcmklog.report.chart.content.services import list_places
from pcmklog.report.chart.content.tracks import Frame, Period, label, stack_periods
from pcmklog.report.narrative.lengths import has_exact_begin, measure_outage
from pcmklog.report.narrative.types import Prose
from pcmklog.state.resources.service_outages import merge_outages
from pcmklog.state.resources.tables import FAULTS, MOVES, NO_SERVICES, NO_WRITES, Outage, index_services, list_outages
from pcmklog.store import Store
from pcmklog.timeline.entry import Entry, load_kinds

DOUBTFUL = "service-doubtful"


def list_services(store: Store) -> list[Subject]:
    """Return the services under the names that the timeline uses for them."""
    rows = [row for row in index_services(store).values() if row.form not in NO_SERVICES]
    services = [Subject(row.resource, (row.resource,)) for row in rows if not row.parent]
    for parent, members in group_rows((row for row in rows if row.parent), "parent").items():
        services.append(Subject(parent, tuple(row.resource for row in members)))
    return services


def draw_outages(store: Store, entries: Iterable[Entry], frame: Frame) -> dict[str, list[Period]]:
    """Return the bars of the outages that the timeline has, by service.

    An entry states when an outage began.  The state adds which end belongs to it, and whether the stop was orderly.
    The order of the timeline can move an entry within its second.
    """
    beginnings = {
        (entry.details.resource, entry.node, floor(entry.ts)): entry
        for entry in entries
        if load_kinds()[entry.kind].milestone == "down"
    }
    bars: dict[str, list[Period]] = defaultdict(list)
    outages = merge_outages(outage for outage in list_outages(store) if outage.form not in NO_SERVICES)
    for outage in sorted(outages, key=lambda outage: outage.began):
        if entry := beginnings.get((outage.resource, outage.source, floor(outage.began))):
            periods = _draw_outage(entry, outage, find_extent(store).until)
            bars[entry.details.service] += (one for one in periods if frame.overlaps(one.began, one.ended))
    return bars


def draw_places(store: Store, service: Subject, outages: Iterable[Period], frame: Frame) -> list[Period]:
    """Return where a service ran while it had no outage."""
    return stack_periods(frame, list_places(store, service, frame), (one._replace(kind=None) for one in outages))


def _draw_outage(entry: Entry, outage: Outage, logs_end: float) -> Iterator[Period]:
    ended = max(logs_end if outage.ended is None else outage.ended, entry.ts)
    period = Period("fault", entry.ts, ended, _word_outage(entry, outage), entry.proofs[0])
    if outage.reason not in FAULTS:
        yield period._replace(kind="planned", is_estimate=entry.bounds is not None)
    elif entry.kind == DOUBTFUL:
        yield period._replace(kind="waiting", is_fault=True, is_estimate=entry.bounds is not None)
    elif outage.earliest is not None and _has_uncertain_part(outage) and outage.earliest < outage.latest < ended:
        labels = label("Went down in this period", "Possibly down")
        yield Period("waiting", outage.earliest, outage.latest, labels, period.proof, is_fault=True, is_estimate=True)
        yield period._replace(began=outage.latest)
    else:
        yield period._replace(is_estimate=entry.bounds is not None)


def _has_uncertain_part(outage: Outage) -> bool:
    """Return whether an outage began within a range, and certainly lasted for a second or more after that range."""
    return not has_exact_begin(outage) and (outage.ended is None or measure_outage(outage)[0] >= 1)


def _name_outage(entry: Entry, outage: Outage) -> str:
    if outage.is_removed:
        return "Removed"
    if outage.reason not in FAULTS:
        return "Orderly move" if outage.reason in MOVES else "Orderly stop"
    if entry.kind == DOUBTFUL:
        return "Possibly down"
    if outage.cause == NO_WRITES:
        return "No writes"
    return "Not promoted" if outage.role == "promoted" else "Down"


def _word_outage(entry: Entry, outage: Outage) -> list[Prose]:
    name = _name_outage(entry, outage)
    if outage.ended is None:
        return label(name) if outage.is_removed else label(f"{name}, and the logs do not show a recovery", name)
    if length := abbreviate_outage(outage):
        return label(f"{name}, {length}", compress(length))
    return label(f"{name}, length unknown", name)
