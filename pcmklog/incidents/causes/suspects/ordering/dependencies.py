"""Explain a failure by a dependency between systemd units: one that is enforced, is missing, or delays Corosync.

The diagnosis asks `WhoRanUnit` when a resource's unit was started or stopped outside the cluster (see `boots.py`,
`suspects/recovery.py` and `causes/moves/`).  The question is about a stop if it `has_ended`, and otherwise a start.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from math import ceil, inf

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import COMMAND_EFFECT_S, LONGEST_BOOT_S, MINUTE_S, ROUNDING_S
from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.rulings import PROVEN, Suspect
from pcmklog.incidents.causes.questions import Case, WhoRanUnit
from pcmklog.incidents.causes.suspects.ordering.faults import look_up_name_first
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded, StartHeldUp
from pcmklog.incidents.failures.footprints import load_footprints
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.host.actions.activities import read_activities
from pcmklog.state.host.boots.dependencies import Dependency, list_start_dependencies, list_stop_dependencies
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.host.boots.unit_jobs import UnitJob, find_phase, select_jobs
from pcmklog.state.host.boots.unit_names import describe_unit
from pcmklog.state.host.boots.unit_order import COROSYNC
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.peers.peer_files import read_etc_files
from pcmklog.state.resources.outside.units import map_units
from pcmklog.store import Store

UNIT = "/etc/systemd/system/pacemaker.service"
DEPENDENCY = compile_lazily(r"(?:After|Requires|Wants|BindsTo) ?=.*\bcorosync\.service")
MIN_UNIT_WAIT_S = 10.0  # for which a unit had been starting when the fencing was planned


def list_enforced_dependencies(asked: tuple[Case, WhoRanUnit]) -> Iterator[Suspect]:
    """Yield the other unit whose stop or start systemd passed on to the unit of a resource."""
    case, question = asked
    unit = f"{question.unit}.service"
    resource = next((name for name, units in map_units(case.store).items() if unit in units), None)
    if question.node is None or resource is None or question.unit in _list_commanded_units(case, question):
        return
    for dependency in _list_declared(case.store, question, question.node):
        yield _suspect_dependency(case, question, resource, dependency)


def _list_declared(store: Store, question: WhoRanUnit, node: str) -> list[Dependency]:
    """Return the other units whose dependency is declared. Two jobs can also follow each other by chance."""
    phase = find_phase(store, node, question.at)
    if phase and phase.kind == "shutdown":
        return []
    find = list_stop_dependencies if question.has_ended else list_start_dependencies
    return [other for other in find(store, node, f"{question.unit}.service", question.at) if other.directive]


def _list_commanded_units(case: Case, question: WhoRanUnit) -> Sequence[str]:
    """Return the words of the commands that started or stopped a unit on the node just before."""
    activities = read_activities(case.store, question.at - COMMAND_EFFECT_S, question.at + ROUNDING_S)
    on_node = (act for act in activities if act.node == question.node)
    commands = (act.subject for act in on_node if is_command_of_kind(act.subject, "starts_or_stops_unit"))
    return [word.removesuffix(".service") for command in commands for word in command.split()]


def _name_service(dependency: Dependency) -> str:
    return dependency.step.unit.removesuffix(".service")


def _suspect_dependency(case: Case, question: WhoRanUnit, resource: str, dependency: Dependency) -> Suspect:
    step, unit = dependency.step, f"{question.unit}.service"
    entry = "stopped-with-unit" if question.has_ended else "started-by-unit"
    values = {"unit": unit, "other": step.name, "resource": resource, "directive": dependency.directive}
    support = cite("inferred", step.proof, min(step.ts, question.at), step.node)
    claim = Concluded(
        kind=entry, values=(*values.items(), ("has_failed", "yes" if dependency.has_failed else "")), **support
    )
    claim = replace(claim, evidence=(step.proof, *filter(None, [dependency.line])))
    findings = (finding for finding in case.findings if finding.extra.get("unit") == question.unit)
    remedy = make_remedy(entry, next(findings, resource), values | {"node": step.node, "name": step.name})
    further = [WhoRanUnit(_name_service(dependency), step.node, question.at, question.has_ended)] if step.unit else []
    return Suspect(PROVEN, [claim], [remedy], questions=further)


# ---------------------------------------------------------------------- a missing dependency
# A local pacemaker.service hides the packaged one, and with it the dependency on Corosync (systemd.unit(5)).


def list_replaced_unit(failure: Failure) -> Iterator[Suspect]:
    """Yield a local `pacemaker.service` without that dependency, if Corosync was missing or stopped too early."""
    store, node, finding, codes = failure.store, failure.node, failure.finding, load_footprints()["harms"]
    if not node:
        return
    started_without_corosync = finding.code in codes["corosync boot"]
    # This finding has a quote only if Corosync shut itself down and logged why.  Then systemd did not stop it.
    lost_corosync = finding.code in codes["corosync run"] and not finding.quote
    stopped_in_wrong_order = lost_corosync and find_host_shutdown(store, node, failure.at)
    if not (started_without_corosync or stopped_in_wrong_order):
        return
    files = read_etc_files(store, node, lambda path: path == UNIT or path.startswith(f"{UNIT}.d/"))
    section = next((line for line in files.get(UNIT, ()) if line.text == "[Unit]"), None)
    if section is None or any(DEPENDENCY.match(line.text) for lines in files.values() for line in lines):
        return
    changes = read_change_history(store).list_between(-inf, inf)
    writes = [change for change in changes if (change.kind, change.node, change.target) == ("written", node, UNIT)]
    if any(change.ts > failure.at for change in writes):  # the file was changed after the failure
        return
    values = {"path": UNIT, "place": node}
    claim = Concluded(kind="unit-replaced", values=(*values.items(),), **cite("inferred", section.proof, None, node))
    remedy = replace(make_remedy("unit-replaced", UNIT, values), restores=False)
    yield Suspect(
        PROVEN,
        [claim],
        [remedy],
        commands=[change.activity for change in writes[-1:] if change.activity.kind != "file"],
    )


# ---------------------------------------------------------------------- a delayed start of Corosync
# Why was a node late, and fenced at the startup of its peers?  Find the unit for which its Corosync waited.


def select_holder(changes: Sequence[UnitChange], at: float) -> UnitJob | None:
    """Return the unit for which Corosync was waiting at a time, if exactly one unit qualifies.

    The unit had been starting for at least `MIN_UNIT_WAIT_S`, and systemd started Corosync as soon as it had finished.
    For example, a mount is the result for 10:01:00 if it was starting from 10:00:05 until 10:01:35, and systemd began
    to start Corosync at 10:01:35.
    """
    latest = {change.name: change for change in changes if change.ts <= at}.values()  # each unit's state at that time
    # A unit that began to start before Corosync's last change did not hold Corosync up.
    corosync_changed = max((change.ts for change in latest if change.unit == COROSYNC), default=-inf)
    starting = (change for change in latest if change.action == "starting")
    pending = [change for change in starting if corosync_changed < change.ts <= at - MIN_UNIT_WAIT_S]
    jobs = select_jobs([*pending, *(change for change in changes if change.ts > at)], "boot")
    corosync_start = min((job.began for job in jobs if job.key == COROSYNC), default=inf)
    holders = [job for job in jobs if job.began < at and 0 <= corosync_start - job.done <= ROUNDING_S]
    return holders[0] if len(holders) == 1 else None


def list_slow_units(failure: Failure) -> Iterator[Suspect]:
    """Yield the unit that kept Corosync from starting on a node that was fenced as unseen.

    The fencing cuts that boot short, so the unit usually finishes only in the next boot.  For example, a mount begins
    at 10:00:05, and the node is fenced at 10:01:00.  In the next boot, the mount runs from 10:02:00 to 10:03:30, and
    Corosync follows at once.  The reported delay is the 90 seconds of the attempt that finished.
    """
    store, finding = failure.store, failure.finding
    cited = (row for row in read_fencings(store) if row.is_startup and set(row.events) & set(finding.evidence))
    fencing = next(cited, None)
    if fencing is None or (at := fencing.wanted) is None:
        return
    node = fencing.target
    changes = read_unit_changes(store, node, at - LONGEST_BOOT_S, at + LONGEST_BOOT_S, with_mounts=True)
    if (job := select_holder(changes, at)) is None:
        return
    began = max(
        change.ts
        for change in changes
        if change.action == "starting" and change.name == job.key and change.ts <= job.done
    )
    name, seconds = job.step.name, job.done - began
    claim = StartHeldUp(unit=name, seconds=seconds, **cite("inferred", job.step.proof, job.began, node))
    deadtime = f"{(ceil(seconds / MINUTE_S) + 1) * MINUTE_S}s"  # whole minutes, with one minute to spare
    values = {"node": node, "name": describe_unit(name), "unit": job.step.unit, "value": deadtime}
    yield Suspect(PROVEN, [claim], [look_up_name_first(make_remedy("free-corosync-start", node, values))])
