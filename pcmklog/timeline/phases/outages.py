"""The outages of services, each with the entries with which it begins and ends."""

from collections.abc import Iterable
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import ROUNDING_S
from pcmklog.database.rows import coalesce, group_rows
from pcmklog.state.resources.service_outages import merge_outages, was_cut_off
from pcmklog.state.resources.tables import NO_SERVICES, Outage, index_services, list_outages
from pcmklog.store import Store, once
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry, Proof, load_kinds
from pcmklog.timeline.phases.model import Frame, SpanIndex


class Subject(NamedTuple):
    """A resource, or a group with its members."""

    name: str
    resources: tuple[str, ...]
    promotable: tuple[str, ...] = ()
    counted_as: str = ""  # the name that its entries and totals use, which for a group of one member is the group's


class Downtime(NamedTuple):
    """An outage of a service.  An entry is None if the outage is not over, or if no line shows that end of it."""

    outage: Outage
    down: Entry | None
    up: Entry | None

    @property
    def began(self) -> float:
        """When the outage began, which can be an estimate."""
        return self.down.ts if self.down else self.outage.began

    @property
    def ended(self) -> float | None:
        """When the outage ended, if the logs show that."""
        return max(self.up.ts, self.began) if self.up else self.outage.ended

    @property
    def proof(self) -> Proof | None:
        """The line of its first entry."""
        entry = self.down or self.up
        return entry.proofs[0] if entry else None

    @property
    def is_doubtful(self) -> bool:
        """Whether the service may have kept running."""
        return self.down is not None and self.down.kind == "service-doubtful"

    @property
    def was_cut_off(self) -> bool:
        """Whether the service at first kept running on a node that had lost contact with the others."""
        return was_cut_off(self.outage)


@once
def map_services(store: Store) -> dict[str, Subject]:
    """Return the service of each resource: its group, or else itself."""
    rows = [row for row in index_services(store).values() if row.form not in NO_SERVICES]
    siblings = group_rows(rows, "parent")
    services = {}
    for row in rows:
        members = siblings[row.parent] if row.parent else [row]
        name = row.parent if row.parent and len(members) > 1 else row.resource
        promotable = tuple(member.resource for member in members if member.form == "promotable")
        services[row.resource] = Subject(
            name, tuple(member.resource for member in members), promotable, row.parent or row.resource
        )
    return services


def is_outage_entry(entry: Entry) -> bool:
    """Return whether an entry begins or ends an outage."""
    return load_kinds()[entry.kind].milestone in ("down", "up")


def select_downtimes(store: Store, resources: Iterable[str], frame: Frame) -> list[Downtime]:
    """Return the outages of the services of some resources that reach into a time range, in order of time."""
    index = _index_downtimes(store)
    found = dict.fromkeys(downtime for resource in resources for _, downtime in index.select(resource, frame))
    return sorted(found, key=lambda downtime: downtime.began)


def find_downtime(store: Store, outage: Outage) -> Downtime:
    """Return an outage of an incident with its entries.  The incident's cause may have dated it differently."""
    first = outage.members[0] if outage.members else outage
    for downtime in select_downtimes(store, [first.resource], Frame(first.began, coalesce(first.ended, inf))):
        if identify(first) in map(identify, downtime.outage.members):
            known, down, up = downtime
            if down and known.began != outage.began:
                down = down._replace(ts=outage.began)
            return Downtime(outage, down, up if known.ended == outage.ended else None)
    return Downtime(outage, None, None)


def identify(outage: Outage) -> tuple[str, str, int | None, int | None]:
    """Return what identifies the outage of a resource, even after a diagnosis has dated it more exactly."""
    return outage.resource, outage.role, outage.began_event, outage.ended_event


@once
def _index_downtimes(store: Store) -> SpanIndex[tuple[str, Downtime]]:
    """Return the outages of the services by each resource that was down."""
    entries = SpanIndex(
        filter(is_outage_entry, read_timeline(store)),
        lambda entry: ((entry.details.service, load_kinds()[entry.kind].milestone), entry.ts, entry.ts),
    )
    pairs = []
    for outage in merge_outages(outage for outage in list_outages(store) if outage.form not in NO_SERVICES):
        down = _find_entry(entries, (outage.service, "down"), outage.began, outage.began_proof)
        up = _find_entry(entries, (outage.service, "up"), outage.ended, outage.ended_proof)
        pairs += [(resource, Downtime(outage, down, up)) for resource in outage.resources]
    return SpanIndex(pairs, _locate_downtime)


def _locate_downtime(pair: tuple[str, Downtime]) -> tuple[str, float, float]:
    resource, downtime = pair
    return resource, coalesce(downtime.outage.earliest, downtime.began), coalesce(downtime.ended, inf)


def _find_entry(entries: SpanIndex[Entry], key: tuple[str, str], at: float | None, proof: Proof | None) -> Entry | None:
    if at is None:
        return None
    # To keep the order of its file, the timeline can move an entry to a later time within its whole second.
    near = entries.select(key, Frame(at, at + ROUNDING_S))
    return min(near, key=lambda entry: (proof not in entry.proofs, entry.ts), default=None)
