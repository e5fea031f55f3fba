"""What a report is narrowed to: a time range, one incident or one service.  The rest is context."""

from collections.abc import Iterable, Mapping, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.database.rows import coalesce
from pcmklog.incidents.incident import Incident
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.engine.causes import is_about_bundle


class Window(NamedTuple):
    """The time range, which earlier findings are there as causes only, and what lies outside.

    It may be only about one `incident`, or about a `service` that has these `resources`.
    """

    since: float
    until: float
    causes: frozenset[str] = frozenset()
    outside: tuple[Finding, ...] = ()
    others: tuple[Incident, ...] = ()
    nearest: tuple[Incident, ...] = ()  # before and after a range that has none
    around: float | None = None
    incident: str | None = None
    service: str | None = None
    resources: frozenset[str] = frozenset()

    @property
    def incidents_outside(self) -> int:
        return len(self.others)

    def has(self, began: float | None, ended: float | None) -> bool:
        """Whether something was going on in the time range."""
        return began is not None and began <= self.until and max(began, ended or began) >= self.since

    def is_about(self, resources: Iterable[str]) -> bool:
        """Return whether something that is in no incident, and has these resources, is asked for."""
        is_own = not self.service or not self.resources.isdisjoint(map(strip_instance, resources))
        return is_own and not self.incident


def narrow_to_window(
    findings: Sequence[Finding], incidents: Sequence[Incident], window: Window
) -> tuple[list[Finding], list[Incident], Window]:
    """Return the incidents and findings of a window, with the earlier findings that caused them.

    An incident that is still open lies in every later range.  Those that only reach into the range come last, and
    the nearest to a time that was asked for comes first.
    """
    by_id = {finding.id: finding for finding in findings}
    own = [one for one in incidents if one.id == window.incident or window.is_about(_list_resources(one, by_id))]
    is_timeless = bool(window.incident) or (window.since, window.until) == (-inf, inf)
    told = [one for one in own if is_timeless or window.has(one.began, inf if one.is_open else one.ended)]
    told.sort(key=lambda one: (_measure_distance(one, window.around), not (one.is_open or window.has(one.began, None))))
    inside = {name for incident in told for name in incident.findings}
    inside |= {one.id for one in findings if window.has(one.at, one.until) and window.is_about(one.resources)}
    gaps = (one for one in findings if is_about_bundle(one))
    inside |= {one.id for one in gaps if one.at is None or window.has(one.at, one.until)}
    known, ids = find_with_causes(inside, by_id), {one.id for one in told}
    window = window._replace(
        causes=frozenset(known - inside),
        outside=tuple(finding for finding in findings if finding.id not in known),
        others=tuple(one for one in incidents if one.id not in ids),
        nearest=() if told else _select_nearest(own, window.since),
    )
    return [finding for finding in findings if finding.id in known], told, window


def _list_resources(incident: Incident, by_id: Mapping[str, Finding]) -> list[str]:
    failed = (resource for name in incident.findings if name in by_id for resource in by_id[name].resources)
    return [*(row.resource for row in incident.outages), *failed]


def _measure_distance(incident: Incident, at: float | None) -> float:
    """Return how far a time is from an incident; one whose service is still down lasts."""
    if at is None or incident.began is None:
        return 0.0
    is_down = any(row.ended is None for row in incident.outages)
    return max(incident.began - at, 0.0 if is_down else at - (incident.ended or incident.began), 0.0)


def _select_nearest(incidents: Sequence[Incident], at: float) -> tuple[Incident, ...]:
    dated = sorted((one for one in incidents if one.began is not None), key=lambda one: coalesce(one.began, at))
    place = sum(coalesce(one.began, at) < at for one in dated)
    return tuple(dated[max(place - 1, 0) : place + 1])


def find_with_causes(names: Iterable[str], by_id: Mapping[str, Finding]) -> set[str]:
    """Return these ids of findings, and those of all that led to them."""
    found: set[str] = set()
    open_ = [*names]
    while open_:
        name = open_.pop()
        if name in by_id and name not in found:
            found.add(name)
            open_ += by_id[name].caused_by
    return found
