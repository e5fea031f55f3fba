"""What may use the limit up, keep the mount busy, or hold the port?  A unit that was started before, and ran on.

For a limit it has to be new; for a mount, its description has to name a path on it; a port has to be its usual one.
"""

import re
from collections.abc import Collection, Iterable, Iterator
from math import inf

from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.claims.observed import observe
from pcmklog.incidents.diagnosis.catalogue import make_remedy
from pcmklog.incidents.diagnosis.failure import Failure
from pcmklog.incidents.diagnosis.judge import Condition, judge_condition
from pcmklog.incidents.diagnosis.moves.commands import DAY_S
from pcmklog.incidents.diagnosis.reach import Strength
from pcmklog.incidents.diagnosis.rulings import NOTED, Suspect
from pcmklog.incidents.diagnosis.suspects.owners.units import is_foreign
from pcmklog.incidents.failures.footprints import list_absolute_paths
from pcmklog.incidents.failures.reasons import LIMITS, classify_reason, extract_arguments
from pcmklog.parsers.software.facts import list_port_units
from pcmklog.state.history.change import is_within
from pcmklog.state.host.boots.unit_jobs import find_phase
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes

BEFORE_S = 600.0  # from the start of a unit to the first failure
SERIES_S = 3600.0  # within which an earlier failure of the resource counts as the first
MAX_UNITS = 2  # where more were started, none stands out


def list_consumers(failure: Failure) -> Iterator[Suspect]:
    """Yield the units that may have used up a limit, name a busy mount, or usually have the port of an error."""
    if failure.reason == LIMITS:
        yield from _list_new_units(failure)
    elif failure.reason == "busy" and (path := extract_arguments(failure.errors[0]).get("path")):
        yield from _list_mount_users(failure, path)
    elif failure.reason == "address in use":
        yield from _list_port_users(failure)


def _list_new_units(failure: Failure) -> Iterator[Suspect]:
    """They count on the node of the failure, or on any if the limit is one on clients."""
    store, finding, reason = failure.store, failure.finding, classify_reason(failure.errors[0])
    key = finding.code, finding.node, finding.resources
    times = (one.at for one in failure.case.by_id.values() if one.at and (one.code, one.node, one.resources) == key)
    first = min((at for at in times if at >= failure.at - SERIES_S), default=failure.at)
    changes = read_unit_changes(
        store, None if reason and reason.is_shared else failure.node, first - BEFORE_S, failure.at
    )
    foreign = _select_foreign(failure, select_running(changes, first))
    units = [unit for unit in foreign if find_phase(store, unit.node, unit.ts) is None]
    for unit in units if len(units) <= MAX_UNITS else ():
        support = cite("same time", unit.proof, unit.ts, unit.node)
        claim = observe("ConsumerStarted", support, name=unit.name, seconds=f"{first - unit.ts:.0f}")
        yield Suspect(NOTED, [claim], [make_remedy("curb-consumer", unit.name, {"unit": unit.name, "node": unit.node})])


def _list_mount_users(failure: Failure, path: str) -> Iterator[Suspect]:
    changes = _read_since_boot(failure, failure.at - DAY_S)
    running = select_running(changes, failure.at, begins=("starting", "started"))  # a one-shot unit is never started
    naming = (one for one in running if any(is_within(own, path) for own in list_absolute_paths([one.description])))
    for unit in _select_foreign(failure, naming)[-MAX_UNITS:]:
        claim = observe("MountUserRan", cite("inferred", unit.proof, unit.ts, unit.node), name=unit.name, path=path)
        values = {"path": path, "node": unit.node, "holder": unit.name}
        yield Suspect(NOTED, [claim], [make_remedy("free-mount", unit.name, values)])


def _list_port_users(failure: Failure) -> Iterator[Suspect]:
    """A unit counts if the service has not started beside it."""
    started = max(failure.list_starts(failure.node), default=-inf)
    units = _select_foreign(failure, select_running(_read_since_boot(failure, started), failure.at))
    ports = failure.error.list_values("port")
    holders = [
        (unit, port) for unit in units for port in ports if re.split("[@.]", unit.unit)[0] in list_port_units(port)
    ]
    for unit, port in holders[:MAX_UNITS]:
        values = {"unit": unit.unit, "node": unit.node, "port": port}
        claim = Concluded(
            kind="port-taken-by-unit", values=(*values.items(),), **cite("inferred", unit.proof, unit.ts, unit.node)
        )
        fix = [make_remedy("port-taken-by-unit", failure.finding, values)]
        holder = Condition(Strength.FITS, [unit.node], unit.ts, is_named=True, rivals=len(holders) - 1)
        yield Suspect(judge_condition(holder, failure.outline), [claim], fix=fix, gives_way=True)


def _read_since_boot(failure: Failure, since: float) -> list[UnitChange]:
    boots = (row.ts for row in failure.store.table("boot") if row.node == failure.node and row.ts <= failure.at)
    return read_unit_changes(failure.store, failure.node, max([since, *boots]), failure.at)


def _select_foreign(failure: Failure, units: Iterable[UnitChange]) -> list[UnitChange]:
    return [unit for unit in units if is_foreign(failure.store, unit, failure.subject)]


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
