"""What may use the limit up, or keep the mount busy?  A unit that was started before, and ran on, is a clue.

For a limit it has to be new; for a mount, its description has to name a path on it.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable

from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.observed import ConsumerStarted, MountUserRan
from pcmklog.incidents.diagnosis.footprints import list_absolute_paths
from pcmklog.incidents.diagnosis.moves.commands import DAY_S
from pcmklog.incidents.diagnosis.moves.owners.units import is_of_cluster
from pcmklog.incidents.diagnosis.questions import Case, Link, WhyFailed
from pcmklog.incidents.diagnosis.reasons import LIMITS, classify_reason, extract_arguments
from pcmklog.incidents.diagnosis.remedies import make_remedy
from pcmklog.state.host.boots.unit_jobs import find_phase
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.host.commands.effects import is_within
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
    foreign = _select_foreign(case, question, select_running(changes, first))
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


def find_mount_users(case: Case, question: WhyFailed) -> Link | None:
    """Return the units that ran on the node of a busy mount, and name it in their description."""
    finding, message = question.subject.finding, question.lines[0].line.message if question.has_cause else ""
    reason, path = classify_reason(message), extract_arguments(message).get("path")
    if reason is None or reason.name != "busy" or not path or finding.at is None:
        return None
    boots = (row.ts for row in case.store.table("boot") if row.node == finding.node and row.ts <= finding.at)
    changes = read_unit_changes(case.store, finding.node, max([finding.at - DAY_S, *boots]), finding.at)
    running = select_running(changes, finding.at, begins=("starting", "started"))  # a one-shot unit is never started
    naming = (one for one in running if any(is_within(own, path) for own in list_absolute_paths([one.description])))
    units = _select_foreign(case, question, naming)[-MAX_UNITS:]
    claims = (
        MountUserRan(role="clue", name=one.name, path=path, **cite("inferred", one.proof, one.ts, one.node))
        for one in units
    )
    values = {"path": path, "node": finding.node or ""}
    remedies = (make_remedy("free-mount", one.name, values | {"unit": one.name}) for one in units)
    return Link(tuple(claims), remedies=tuple(remedies))


def _select_foreign(case: Case, question: WhyFailed, units: Iterable[UnitChange]) -> list[UnitChange]:
    """Return the units that belong neither to the system nor to the cluster."""
    managed = {unit for names in map_units(case.store).values() for unit in names}
    return [
        one for one in units if not (one.is_base_system or one.unit in managed or is_of_cluster(one, question.subject))
    ]


def select_running(
    changes: Iterable[UnitChange], before: float, begins: Collection[str] = ("started",)
) -> list[UnitChange]:
    """Return the starts of services before a time that nothing has ended by the last of the changes."""
    running: dict[tuple[str, str], UnitChange] = {}
    for one in changes:
        if one.action in begins and one.ts <= before and (not one.unit or one.unit.endswith(".service")):
            running[one.node, one.name] = one
        elif one.action in ("stopped", "finished", "failed", "deactivated"):
            running.pop((one.node, one.name), None)
    return [*running.values()]
