"""Pair the entries with which the outage of a service begins and ends."""

from collections.abc import Iterable
from math import inf
from typing import NamedTuple

from pcmklog.database.rows import coalesce
from pcmklog.incidents.claims.observed import ServiceDown
from pcmklog.report.chart.content.history import SpanIndex
from pcmklog.report.chart.content.tracks import Frame
from pcmklog.report.narrative.lengths import has_exact_begin
from pcmklog.state.resources.service_outages import merge_outages
from pcmklog.state.resources.tables import NO_SERVICES, Outage, list_outages
from pcmklog.store import Store, once
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry, Proof, load_kinds

SAME_SECOND_S = 1.0  # by which the timeline moves an entry with a whole-second timestamp to keep the order of its file


class Downtime(NamedTuple):
    """An outage of a service.  The `outage` says why the service was down, and has the times and nodes of the entries.

    An entry is None if the outage is not over, or if no line shows that end of it.
    """

    outage: Outage
    down: Entry | None
    up: Entry | None

    @property
    def began(self) -> float:
        """When the outage began, or else the earliest time at which it can have begun."""
        outage = self.outage
        return outage.began if outage.earliest is None or has_exact_begin(outage) else outage.earliest

    @property
    def proof(self) -> Proof | None:
        """The line of its first entry."""
        entry = self.down or self.up
        return entry.proofs[0] if entry else None


def is_outage_entry(entry: Entry) -> bool:
    """Return whether an entry begins or ends an outage."""
    return load_kinds()[entry.kind].milestone in ("down", "up")


class IncidentDowntimes:
    """The outages of all services as the entries of one incident date them, which its cause can make more exact."""

    def __init__(self, store: Store, entries: Iterable[Entry], claims: Iterable[ServiceDown]) -> None:
        self._index = _index_downtimes(store)
        self._entries = {(entry.kind, entry.details.service, entry.proofs): entry for entry in entries}
        self.claims: dict[Downtime, ServiceDown] = {}
        """The outages that belong to the incident, each with what the incident says about it."""
        for claim in claims:
            if downtime := self._find(claim.outage):
                self.claims.setdefault(downtime, claim)

    def select(self, resources: Iterable[str], frame: Frame) -> list[Downtime]:
        """Return the outages of the services of some resources that reach into a time range."""
        found = {downtime: None for resource in resources for _, downtime in self._index.select(resource, frame)}
        return sorted(map(self._redate, found), key=lambda downtime: downtime.began)

    def _redate(self, downtime: Downtime) -> Downtime:
        outage, down, up = downtime
        if down is None:
            return downtime
        down = self._entries.get((down.kind, down.details.service, down.proofs), down)
        return Downtime(_date_by_entries(outage, down, up), down, up)

    def _find(self, outage: Outage) -> Downtime | None:
        """Return the outage of a whole service to which the outage of some of its resources belongs."""
        first = outage.members[0] if outage.members else outage
        span = Frame(first.began - SAME_SECOND_S, coalesce(first.ended, inf))
        for downtime in self.select([first.resource], span):
            if any(_identify(member) == _identify(first) for member in downtime.outage.members):
                return downtime
        return None


def _identify(outage: Outage) -> tuple[str, str, int | None, int | None]:
    """Return what identifies the outage of a resource, which a diagnosis can date more exactly."""
    return outage.resource, outage.role, outage.began_event, outage.ended_event


@once
def _index_downtimes(store: Store) -> SpanIndex[tuple[str, Downtime]]:
    """Return the outages of the services by each resource that was down."""
    entries = SpanIndex(
        filter(is_outage_entry, read_timeline(store)),
        lambda entry: ((entry.details.service, load_kinds()[entry.kind].milestone), entry.ts, entry.ts),
    )
    downtimes = []
    for outage in merge_outages(outage for outage in list_outages(store) if outage.form not in NO_SERVICES):
        service = outage.parent or outage.resource
        down = _find_entry(entries, (service, "down"), outage.began, outage.began_proof)
        up = _find_entry(entries, (service, "up"), outage.ended, outage.ended_proof)
        downtimes.append(Downtime(_date_by_entries(outage, down, up), down, up))
    return SpanIndex(
        ((resource, downtime) for downtime in downtimes for resource in downtime.outage.resources),
        lambda pair: (pair[0], pair[1].began, coalesce(pair[1].outage.ended, inf)),
    )


def _find_entry(entries: SpanIndex[Entry], key: tuple[str, str], at: float | None, proof: Proof | None) -> Entry | None:
    if at is None:
        return None
    near = entries.select(key, Frame(at, at + SAME_SECOND_S))
    return min(near, key=lambda entry: (proof not in entry.proofs, entry.ts), default=None)


def _date_by_entries(outage: Outage, down: Entry | None, up: Entry | None) -> Outage:
    if down:
        earliest, latest = down.bounds or (down.ts, down.ts)
        outage = outage._replace(began=down.ts, earliest=earliest, latest=latest, source=down.node or outage.source)
    if down and down.bounds:
        outage = outage._replace(basis="assumed")
    if up:
        outage = outage._replace(ended=max(up.ts, outage.began), target=up.node)
    return outage
