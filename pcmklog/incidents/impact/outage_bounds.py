"""Narrow down the begin of an outage by the changes that caused it."""

from collections.abc import Iterable, Sequence
from math import floor, inf

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.rows import coalesce
from pcmklog.incidents.claims.concluded import EffectStands
from pcmklog.state.resources.service_outages import merge_outages, was_cut_off
from pcmklog.state.resources.tables import Outage
from pcmklog.timeline.entry import Bounds, Entry, load_kinds
from pcmklog.timeline.services import date_beginning

UNIT_END_DELAY_S = 15.0  # from the kill or stop of a process to the line about the end of its unit
CUT_OFF_S = 120.0  # from the loss of an interface to the cluster's answer
ENDINGS = ("killed", "stopped")
NETWORK_PARTS, ADDRESS_PARTS = ("carrier", "interface"), ("carrier", "address")


def bound_by_changes(outage: Outage, changes: Sequence[EffectStands], stops: Iterable[float] = ()) -> Outage:
    """Return an outage as the causes of its incident bound it; `stops` are further commands that ended its process.

    An address is gone at once.  A process may serve on while it ends, and so may its workers.
    """
    earliest = coalesce(outage.earliest, -inf)
    is_spared = bool(changes) and all(one.spares_clients for one in changes)
    if is_spared and outage.sign in ("operation", "fencing") and outage.earliest is not None:
        # The estimate is the middle of the range in which the node was reset.
        return outage._replace(earliest=max(earliest, 2 * outage.began - outage.latest))
    acts = [(one.at, one) for one in changes if one.node == outage.source and one.at and one.at <= outage.latest]
    own = [(at, one) for at, one in acts if one.user == outage.resource]
    lost = [at for at, one in acts if outage.resource in one.cut_off and outage.latest - at <= CUT_OFF_S]
    lost += (at for at, one in own if one.part in ADDRESS_PARTS and outage.sign == "monitor" and at >= earliest - 1)
    if lost:
        return _begin_at(outage, min(lost))._replace(latest=min(lost), basis="assumed", sign="monitor")
    ended = (*stops, *(at for at, one in own if one.effect in ENDINGS))
    if outage.cause == "failed" and (
        early := [at for at in ended if SAME_MOMENT_S < earliest - at <= UNIT_END_DELAY_S]
    ):
        return _begin_at(outage, max(early))
    caused = min((at for at, one in acts if one.user == outage.resource or one.part in NETWORK_PARTS), default=-inf)
    if outage.sign == "monitor" and -inf < earliest < caused:
        return _begin_at(outage, caused)
    cut = min((one.at for one in changes if one.at and one.part in ("traffic", "interface")), default=-inf)
    return outage._replace(earliest=cut) if was_cut_off(outage) and earliest < cut <= outage.began else outage


def date_entries(entries: Sequence[Entry], outages: Iterable[Outage], bounded: Iterable[Outage]) -> list[Entry]:
    """Return the entries of an incident, in which its outages begin when its causes say that they did.

    The timeline knows no causes.  `outages` are those of the incident's resources, and `bounded` are the outages of its
    services after `bound_by_changes`.
    """
    by_end = {(outage.service, outage.ended): outage for outage in bounded}
    changed = {}
    for outage in merge_outages(outages):
        new = by_end.get((outage.service, outage.ended), outage)
        if (new.began, new.earliest, new.latest) != (outage.began, outage.earliest, outage.latest):
            changed[outage.service, outage.began] = new

    def redate(entry: Entry) -> Entry:
        new = changed.get((entry.details.service, entry.ts))
        if new is None or load_kinds()[entry.kind].milestone != "down":
            return entry
        if was_cut_off(new):
            return date_beginning(entry, new)
        details = entry.details._replace(seconds=None)
        return entry._replace(ts=new.began, bounds=Bounds(new.earliest, new.latest), details=details)

    return sorted(map(redate, entries), key=lambda entry: floor(entry.ts)) if changed else [*entries]


def _begin_at(outage: Outage, at: float) -> Outage:
    return outage._replace(earliest=at, began=at, seconds=outage.ended and outage.ended - at)
