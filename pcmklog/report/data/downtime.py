"""List each outage of a service once, with its incident or its planned work.  All totals are sums of these rows."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Literal, NamedTuple

from pcmklog.incidents.impact.stops import Stops
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.state.planned import Order
from pcmklog.state.resources.service_outages import merge_outages
from pcmklog.state.resources.tables import Outage

Occasion = Literal["unplanned", "planned", "other"]
"""Whether an outage belongs to an incident, to planned work, or to neither."""


class ServiceOutage(NamedTuple):
    """An outage of a service.  `order` is the command or change that led to an outage outside the incidents."""

    outage: Outage
    occasion: Occasion
    incident: str | None = None
    order: Order | None = None


def list_incident_outages(reports: Iterable[IncidentReport]) -> Iterator[ServiceOutage]:
    """Yield the outages that belong to incidents."""
    for report in reports:
        for claim in report.outages:
            yield ServiceOutage(claim.outage, "unplanned", report.incident.id)


def list_other_outages(stops: Stops) -> Iterator[ServiceOutage]:
    """Yield the outages of a cluster that belong to no incident."""
    orders = {row: stop.order for stop in (*stops.others, *stops.planned) for row in stop.outages}

    def merge(rows: Iterable[Outage], occasion: Occasion) -> Iterator[ServiceOutage]:
        for outage in merge_outages(rows):
            yield ServiceOutage(outage, occasion, order=orders.get(outage.members[0]))

    of_work = [row for work in stops.work for row in work.list_summed()]
    requested = [row for stop in stops.planned for row in stop.outages]
    planned = dict.fromkeys((*of_work, *requested))
    for is_over in (True, False):  # an outage that lasts would swallow the later ones of its group
        yield from merge((row for row in planned if bool(row.ended) == is_over), "planned")
    for rows in (*stops.older, *(stop.outages for stop in stops.others)):
        yield from merge((row for row in rows if row not in planned), "other")


def group_for_totals(rows: Iterable[ServiceOutage], occasion: Occasion) -> dict[str, Sequence[Outage]]:
    """Return the outages that the total of each service counts.  The loss of only some instances is not counted."""
    by_service: dict[str, list[Outage]] = {}
    for row in sorted(rows, key=lambda row: row.outage.began):
        if row.occasion == occasion and not row.outage.is_partial:
            by_service.setdefault(row.outage.service, []).append(row.outage)
    return {**by_service}
