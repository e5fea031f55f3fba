"""What may use the limit up?  A unit that was started shortly before the first failure, and ran on, is a clue."""

from __future__ import annotations

from collections.abc import Iterable

from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.observed import ConsumerStarted
from pcmklog.incidents.diagnosis.moves.owners.units import is_of_cluster
from pcmklog.incidents.diagnosis.questions import Case, Link, WhyFailed
from pcmklog.incidents.diagnosis.reasons import LIMITS, classify_reason
from pcmklog.incidents.diagnosis.remedies import make_remedy
from pcmklog.state.host.boots.unit_jobs import find_phase
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.resources.outside.units import map_units

BEFORE_S = 600.0  # from the start of a unit to the first failure
SERIES_S = 3600.0  # within which an earlier failure of the resource counts as the first
MAX_UNITS = 2  # where more were started, none stands out


def find_consumers(case: Case, question: WhyFailed) -> Link | None:
    """Return the units that may have used up a limit: on the node, or on any if the limit is one on clients."""
    finding = question.subject.finding
    reason = classify_reason(question.lines[0].line.message) if question.has_cause else None
    if reason is None or reason.name != LIMITS or finding.at is None:
        return None
    key = finding.code, finding.node, finding.resources
    times = (one.at for one in case.by_id.values() if one.at and (one.code, one.node, one.resources) == key)
    first = min((at for at in times if at >= finding.at - SERIES_S), default=finding.at)
    changes = read_unit_changes(case.store, None if reason.is_shared else finding.node, first - BEFORE_S, finding.at)
    managed = {unit for names in map_units(case.store).values() for unit in names}
    foreign = [
        one
        for one in select_running(changes, first)
        if not (one.is_base_system or one.unit in managed or is_of_cluster(one, question.subject))
    ]
    units = [one for one in foreign if find_phase(case.store, one.node, one.ts) is None]
    if not 0 < len(units) <= MAX_UNITS:
        return None
    claims = (
        ConsumerStarted(
            role="clue",
            name=one.name,
            seconds=first - one.ts,
            **cite("same time", one.proof, one.ts, one.node),
        )
        for one in units
    )
    remedies = (make_remedy("curb-consumer", one.name, {"unit": one.name, "node": one.node}) for one in units)
    return Link(tuple(claims), remedies=tuple(remedies))


def select_running(changes: Iterable[UnitChange], before: float) -> list[UnitChange]:
    """Return the starts of services before a time that nothing has ended by the last of the changes."""
    running: dict[tuple[str, str], UnitChange] = {}
    for one in changes:
        if one.action == "started" and one.ts <= before and (not one.unit or one.unit.endswith(".service")):
            running[one.node, one.name] = one
        elif one.action in ("stopped", "finished", "failed", "deactivated"):
            running.pop((one.node, one.name), None)
    return [*running.values()]
