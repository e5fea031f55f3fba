"""Turn the remedy of a cause into a step, with the restart or cleanup that has to follow it."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from math import inf, nextafter
from typing import TYPE_CHECKING

from pcmklog.common.windows import RECENT_CHANGE_S
from pcmklog.incidents.catalogue import FENCE_DEVICE, Remedy, get_step
from pcmklog.incidents.causes.log_limits import SYSTEM_LOG
from pcmklog.incidents.causes.result import Diagnosis
from pcmklog.incidents.claims.concluded import NodeUnavailable
from pcmklog.incidents.claims.observed import ProgramLogged
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.incidents.failures.subjects import BLOCKING, describe_subject, is_operation
from pcmklog.incidents.impact.downtime import is_lasting
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.steps.action import (
    is_being_reset,
    is_doubted,
    is_restored,
    only_runs,
    render_step,
)
from pcmklog.incidents.steps.done import clears_failure, has_booted, is_supplied, list_cleanup_names
from pcmklog.incidents.trace import get_recorder
from pcmklog.model import AdviceStep, Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.parsers.software.facts import find_software
from pcmklog.rules.advice.guard import DATA_GUARD, continue_sentence
from pcmklog.rules.advice.next_step import find_first_safe_step, prefix_step
from pcmklog.rules.advice.plan import Action
from pcmklog.rules.advice.render import GOAL, parse_goal
from pcmklog.rules.advice.runbook import STARTS
from pcmklog.rules.engine import causes
from pcmklog.state.config.origins import find_origin
from pcmklog.state.disruptions import judge_restart
from pcmklog.state.host.actions.activities import read_effects, read_typed_commands
from pcmklog.state.nodes.run_index import has_pacemaker_started
from pcmklog.state.placement.history import find_input, load_cib, load_latest_cib
from pcmklog.state.resources.places import find_places, read_service_history
from pcmklog.store import Store
from pcmklog.words import NOBODY, listing

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Location

CLEANUP, CLEANUP_OF_NODE = "@goal failure-cleared", "@goal failure-cleared form=node"
FENCED = "Before the next stop or move,"
RESTORES_PATH = "[loses-data: missing-path]"
COROSYNC_FILES = "/etc/corosync/"
LOOKS_AT_MOUNT = frozenset(("list-mount-users", "list-loop-devices", "list-mount-tree"))
"""The commands that show something only on the node on which a file system is mounted."""
SHOW_FREE_SPACE = "show-free-space"


@dataclass
class _Draft:
    """The step for a remedy before it is rendered."""

    repair: str
    values: dict[str, str]
    restores: bool
    goals: list[str] = field(default_factory=list)
    clears_first: bool = False  # a leftover constraint has to be removed before the cleanup


def apply_remedy(store: Store, report: IncidentReport, remedy: Remedy) -> Iterator[Action]:
    """Yield a remedy as a step, with what has to follow it in the last known state.

    The resource of a failure may have failed again, and on other nodes.
    """
    finding = remedy.failure or report.root
    if remedy.failure and not remedy.is_specific and not only_runs(find_first_safe_step(finding.steps), SYSTEM_LOG):
        return  # the rule's advice says more
    draft = _Draft(remedy.step, dict(remedy.values), restores=remedy.restores and not is_restored(store, report))
    if remedy.failure:
        _adapt_to_failure(store, report, remedy, finding, draft)
    signs = *remedy.signs, *_list_error_signs(report, finding)
    if step := render_step(store, finding, _write_template(report, remedy, draft), draft.values, signs):
        nodes = remedy.values.get("node") or finding.node, *finding.nodes * bool(remedy.failure)
        offer = get_recorder(store, report.incident.id).find_offer(remedy)
        yield Action(
            protect_database_files(store, step, remedy, finding),
            nodes,
            draft.restores,
            guards_data=DATA_GUARD in signs and finding.operation == "start",
            fault=remedy.failure or remedy.lapse,
            origin=(*([offer.source] if offer else ()), *remedy.entries),
        )
    if remedy.failure:
        yield from advise_clearing(store, finding, is_first=draft.clears_first)


def _adapt_to_failure(store: Store, report: IncidentReport, remedy: Remedy, failure: Finding, draft: _Draft) -> None:
    """Adapt the step for a failure to what has happened since, and add the goal that brings back what failed."""
    blocked = _list_blocking_failures(report, failure)
    nodes = dict.fromkeys(one.node for one in (failure, *blocked) if one.node not in (None, NOBODY))
    draft.values = {"node": listing(nodes), **draft.values}
    path = draft.values.get("path", "")
    if RESTORES_PATH in draft.repair and is_supplied(read_effects(store), path, (failure, *blocked)):
        draft.repair = ""
    if _was_ended_by_fencing(store, failure):
        if draft.repair and remedy.restores:
            draft.repair = continue_sentence(FENCED, draft.repair)
        draft.restores = False
        draft.values |= _follow_mount(store, remedy, failure)
    elif is_operation(failure):
        if remedy.is_proven and (goals := [*advise_recovery(store, blocked)]):
            draft.goals, draft.restores = goals, True
            # If the service is up, the cleanup would move it while the constraint of a move is still there.
            draft.clears_first = CLEANUP_OF_NODE in goals or not any(map(is_lasting, report.incident.outages))
    elif failure.node and _needs_start(report, failure) and not _starts_node(draft.repair):
        draft.goals = [_choose_start(store, failure, path)]


def _list_blocking_failures(report: IncidentReport, failure: Finding) -> list[Finding]:
    """Return the failed starts and promotions of a failure's resource.  One finding may have several resources."""
    name = failure.resources[0] if is_operation(failure) else None
    own = (replace(one, resources=failure.resources) for one in report.findings if name in one.resources)
    return [one for one in own if one.operation in BLOCKING and one.node and one.severity != "warning"]


def _write_template(report: IncidentReport, remedy: Remedy, draft: _Draft) -> str:
    """Return a repair with the goals that follow it."""
    repair, goals = draft.repair, [*draft.goals]
    if remedy.about == FENCE_DEVICE and draft.restores and "fence device" in draft.values and not GOAL.search(repair):
        goals.append("@goal fencing-retried")
    if repair and remedy.look and is_being_reset(report, draft.values.get("place")):
        repair = f"{get_step('look-after-reset').format(look=remedy.look)}\n{continue_sentence('Otherwise,', repair)}"
    return "\n".join(filter(None, (repair, *goals)))


def _follow_mount(store: Store, remedy: Remedy, failure: Finding) -> dict[str, str]:
    """Return the node on which a mount can be examined, now that the node of its failed stop has been fenced."""
    if LOOKS_AT_MOUNT.isdisjoint(remedy.commands) or not failure.resources:
        return {}
    place = find_places(store).get(strip_instance(failure.resources[0]))
    return {"node": listing(place.nodes)} if place and place.state == "running" and place.nodes else {}


def _starts_node(template: str) -> bool:
    return any(parse_goal(line).name in STARTS for line in GOAL.findall(template))


def advise_clearing(store: Store, failure: Finding, *, is_first: bool) -> Iterator[Action]:
    """Yield the removal of the constraint that a move has left, if the failure followed that move."""
    if (left := _find_leftover(store, failure)) is None:
        return
    entry = "clear-move-first" if is_first else "clear-move"
    if step := render_step(store, failure, get_step(entry), {"constraint": left.id, "moved": left.resource}):
        yield Action(step, restores=is_first, origin=(entry,))


def _choose_start(store: Store, failure: Finding, path: str) -> str:
    """Return the goal that brings the node of a failure back after the repair of a file."""
    if path.startswith(COROSYNC_FILES) and has_pacemaker_started(store, failure.node or "", failure.at):
        return "@goal node-restarted"
    is_outdated = "/pacemaker.service" in path and failure.variant in ("file-limit", "task-limit")
    is_outdated = is_outdated and not has_pacemaker_started(store, failure.node or "", failure.until or failure.at)
    return "@goal pacemaker-restarted" if is_outdated else "@goal node-runs"


def _list_error_signs(report: IncidentReport, finding: Finding) -> Iterator[str]:
    """Yield the classes of what a failure said, and of the errors that the diagnosis ties to it."""
    tied = (report.diagnosis or Diagnosis()).select("cause")
    quotes = finding.quote, *(claim.quote for claim in tied if isinstance(claim, ProgramLogged))
    return (f"error:{reason.name}" for reason in map(classify_reason, filter(None, quotes)) if reason)


def _needs_start(report: IncidentReport, failure: Finding) -> bool:
    """Return whether a node is out; one that left on purpose counts if it was missed afterwards."""
    missed = (claim.node for claim in report.cause if isinstance(claim, NodeUnavailable) and claim.away.is_lasting)
    own = [claim.is_well and not is_doubted(claim) for claim in report.state if claim.name == failure.node]
    may_be_out = bool(own) or not (failure.code.startswith(causes.load_graph().beside_stack) or failure.node == NOBODY)
    return failure.node in missed or (may_be_out and not (any(own) or report.incident.recovery.fact.is_yes))


def _find_leftover(store: Store, failure: Finding) -> Location | None:
    """Return the constraint of a move or ban that came shortly before a failed operation and is still there."""
    newest = find_input(store) if is_operation(failure) else None
    if newest is None or failure.at is None or (cib := load_cib(store, newest.source)) is None:
        return None
    from pcmklog.rules.checks.resources import list_leftovers  # noqa: PLC0415 - only a bundle with a CIB needs it

    for left in (one for one in list_leftovers(cib) if strip_instance(failure.resources[0]) in cib.units(one.resource)):
        change = find_origin(store, [left.id], failure.at)
        if change and change.ts >= failure.at - RECENT_CHANGE_S:
            return left
    return None


def _was_ended_by_fencing(store: Store, finding: Finding) -> bool:
    """Return whether the node of a failed stop was fenced afterwards, so that nothing is left to look at there."""
    fenced = (row.ended for row in store.table("fencing") if row.target == finding.node and row.outcome == "succeeded")
    return finding.operation == "stop" and any(at and finding.at and at >= finding.at for at in fenced)


def advise_recovery(store: Store, blocked: Sequence[Finding]) -> Iterator[str]:
    """Yield the goal that brings a resource back after failed starts, unless it has run on their nodes since."""
    if not blocked:
        return
    resource = strip_instance(blocked[0].resources[0])

    def has_run(failure: Finding, node: str | None) -> bool:
        if (failed := failure.until or failure.at) is None:  # no start is known to be later
            return False
        span = nextafter(failed, inf), inf
        return judge_restart(read_service_history(store), resource, span, failure.operation, node).fact.is_yes

    names = list_cleanup_names(store, resource)

    def is_cleared(failure: Finding) -> bool:
        later = read_typed_commands(store, failure.until or failure.at or inf, inf, None) if failure.at else ()
        return any(clears_failure(one.subject, {*names, failure.node or ""}) for one in later)

    # A node forgets its failures when it reboots.
    remembered = (one for one in blocked if not has_booted(store, one.node, one.until or one.at or inf))
    if left := [one for one in remembered if not (has_run(one, one.node) or (has_run(one, None) and is_cleared(one)))]:
        yield CLEANUP_OF_NODE if len({one.node for one in blocked}) == 1 and has_run(left[-1], None) else CLEANUP


# ---------------------------------------------------------------------- freeing disk space
# Warn against deleting the files of a database in a step that frees disk space.


def protect_database_files(store: Store, step: AdviceStep, remedy: Remedy, failure: Finding) -> AdviceStep:
    """Return a step that frees space behind the warning of the database that failed, or else of each one in the CIB."""
    if SHOW_FREE_SPACE not in step.commands or step.effect == "reads":
        return step
    subject = describe_subject(store, failure)
    warning = subject.software.full_disk if subject else ""
    warning = warning or find_software(remedy.values.get("program", "")).full_disk or _join_configured_warnings(store)
    return prefix_step(warning, step) if warning else step


def _join_configured_warnings(store: Store) -> str:
    cib = load_latest_cib(store)
    warnings = (resource.software.full_disk for resource in cib.resources.values()) if cib else ()
    return " ".join(dict.fromkeys(filter(None, warnings)))
