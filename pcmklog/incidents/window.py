"""A time range of an analysis: the incidents and findings in it are the report, the rest is context."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.incidents.grouping import Incident
from pcmklog.model import Finding


class Window(NamedTuple):
    """The time range, which earlier findings are there as causes only, and what lies outside."""

    since: float
    until: float
    causes: frozenset[str] = frozenset()
    outside: tuple[Finding, ...] = ()
    incidents_outside: int = 0

    def has(self, began: float | None, ended: float | None) -> bool:
        """Whether something was going on in the time range."""
        return began is not None and began <= self.until and max(began, ended or began) >= self.since


def narrow_to_window(
    findings: Sequence[Finding], incidents: Sequence[Incident], since: float, until: float
) -> tuple[list[Finding], list[Incident], Window]:
    """Return the incidents and findings of a time range, with the earlier findings that caused them.

    An incident that is still open lies in every later range.  Those that only reach into the range come last.
    """
    window = Window(since, until)
    told = [one for one in incidents if window.has(one.began, inf if one.is_open else one.ended)]
    told.sort(key=lambda one: not (one.is_open or window.has(one.began, None)))
    inside = {name for incident in told for name in incident.findings}
    inside |= {finding.id for finding in findings if window.has(finding.at, finding.until)}
    known = find_with_causes(inside, {finding.id: finding for finding in findings})
    window = Window(
        since,
        until,
        frozenset(known - inside),
        tuple(finding for finding in findings if finding.id not in known),
        len(incidents) - len(told),
    )
    return [finding for finding in findings if finding.id in known], told, window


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
