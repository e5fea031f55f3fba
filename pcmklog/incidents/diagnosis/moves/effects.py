"""What did an earlier command leave behind?  Find a standing effect in the footprint of what failed.

An effect stands until a later command or a boot undoes it, and is cleared by a good start after it.  The
commands of scheduled jobs count too, but only if an error fits them or they break what a monitor needs.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from math import inf
from typing import NamedTuple

from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import AgentNotRun, EffectStands
from pcmklog.incidents.diagnosis import footprints
from pcmklog.incidents.diagnosis.citations import cite_activity
from pcmklog.incidents.diagnosis.footprints import Mount, Need
from pcmklog.incidents.diagnosis.moves.commands import DAY_S
from pcmklog.incidents.diagnosis.moves.jobs import find_last_good_monitor
from pcmklog.incidents.diagnosis.questions import SLACK_S, Case, Link, WhyFailed, WhyFound
from pcmklog.incidents.diagnosis.ranking import ERROR_LEVELS
from pcmklog.incidents.diagnosis.reasons import classify_reason
from pcmklog.incidents.diagnosis.remedies import Remedy, get_step, make_remedy
from pcmklog.incidents.diagnosis.subjects import AFTER_S, Subject
from pcmklog.incidents.diagnosis.suspects import Strength, Suspect, list_suspects
from pcmklog.incidents.diagnosis.undo.edits import advise_revert
from pcmklog.incidents.diagnosis.undo.effects import Damage, advise_undo
from pcmklog.incidents.diagnosis.undo.guard import Undo, make_undo
from pcmklog.model import Event, Finding
from pcmklog.parsers import daemons
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.host.commands.effects import ON_SHARED_FILES, Effect, is_on, is_undone, is_within, read_effects
from pcmklog.state.host.job_effects import JobEffect, list_job_effects, list_last_runs
from pcmklog.state.nodes.units import identify_unit
from pcmklog.state.resources.tables import list_runs
from pcmklog.store import Store
from pcmklog.words import listing

OLDEST_S = 90 * DAY_S
SAME_ATTEMPT_S = 10.0  # from a start that is reported as good to the exit that still belongs to it
MAX_EFFECTS = 500  # the latest before a failure
DENIED_USER = re.compile(r"not (?:writ|read)able by (?:user )?([a-z_][\w-]*)$")
PLAIN_PATH = re.compile(r"[\w./-]+")
FAILED_STARTS = ("unit.start_failed", "unit.dependency_failed", "corosync.config_error", "corosync.start_failed")


class Failure(NamedTuple):
    """What failed, by the name `user`, with its errors and the effects that may bear on it.

    It `has_reason` if it has said why it failed.  An effect from `silent_since` on may be the cause without an error
    that fits it.  It `worked` until that time, if that is known; `jobs` has those of the effects that jobs had.
    It runs as `account`, if that is known, and `mounts` are the file systems of the cluster.
    """

    finding: Finding
    user: str
    errors: Sequence[str]
    effects: Sequence[Effect]
    has_reason: bool
    silent_since: float
    worked: float | None = None
    jobs: Mapping[Effect, JobEffect] = {}
    account: str = ""
    mounts: Sequence[Mount] = ()


def find_unexecuted_agent(case: Case, question: WhyFailed) -> Link | None:
    """Return the file of the agent, if the executor could not run it."""
    subject, finding = question.subject, question.subject.finding
    event = _find_execution_error(case.store, subject)
    cib = case.load_cib(finding.at) if event else None
    resource = cib.resources.get(strip_instance(finding.resources[0])) if cib else None
    if not (event and resource and (path := footprints.find_agent_file(resource))):
        return None
    error = event.fields.get("reason", "")
    support = cite("logged", event.id, event.ts, event.node)
    claim = AgentNotRun(role="cause", resource=resource.id, path=path, error=error, **support)
    undo = Undo("undo-not-executable", "invert-not-executable") if "denied" in error else Undo("restore-agent")
    nodes = (
        other.node
        for other in case.store.events(event.kind)
        if other.fields.get("reason") == error and other.fields.get("what", "").startswith(f"{resource.id}_")
    )
    place = listing(sorted({*filter(None, nodes)})) or "the node"
    return Link((claim,), remedies=(make_undo(undo, finding, {"path": path, "place": place}),))


def _find_execution_error(store: Store, subject: Subject) -> Event | None:
    if not subject.is_operation:
        return None
    prefix = f"{strip_instance(subject.finding.resources[0])}_"
    events = store.events("executor.action_failed", node=subject.finding.node)
    inside = (one for one in events if subject.began <= (one.ts or 0.0) <= subject.until)
    return next((one for one in inside if one.fields.get("what", "").startswith(prefix)), None)


def find_effect_on_resource(case: Case, question: WhyFailed) -> Link | None:
    """Return the command whose effect made an operation fail."""
    store, subject, finding = case.store, question.subject, question.subject.finding
    if not subject.is_operation or finding.at is None:
        return None
    worked = find_last_good_monitor(case, question)
    since = finding.at - DAY_S if worked is None else worked
    runs = list_last_runs(store, finding.node, since, finding.at) if question.has_cause or worked else ()
    jobs = {one.effect: one for run in runs for one in list_job_effects(store, run)}
    if not (jobs or read_effects(store)):
        return None
    name, cib = strip_instance(finding.resources[0]), case.load_cib(finding.at)
    managed = footprints.list_mounts(cib) if cib else []
    mounts = [mount for mount in managed if mount.resource != name]
    starts = [run for run in list_runs(store) if run.resource == name and (run.since or -inf) < subject.began]
    effects = [one for one in read_effects(store) if _reaches_node(store, one, finding.node, mounts)]
    effects = sorted((*effects, *(one for one in jobs if is_on(one, finding.node))), key=lambda one: one.ts)
    standing = [
        one
        for one in _list_standing(store, effects, finding.node, subject.until - AFTER_S + SLACK_S)
        if not any(run.node in (finding.node, one.node) and (run.since or -inf) > one.ts for run in starts)
    ]
    if not standing:
        return None
    unexecuted = _find_execution_error(store, subject)
    errors = [*(one.line.message for one in question.lines), finding.quote, unexecuted.text if unexecuted else ""]
    needs = (
        [*footprints.list_resource_needs(store, cib.resources[name], finding.node)]
        if cib and name in cib.resources
        else []
    )
    needs += (Need("error", path) for path in footprints.list_absolute_paths(errors))
    needs += [*footprints.list_storage_needs(needs, mounts)]
    has_reason = question.has_cause and classify_reason(errors[0]) is not None
    # A monitor has succeeded until shortly before, and what has never run may have any other fault.
    silent_since = subject.since if finding.operation == "monitor" else finding.at - OLDEST_S if starts else inf
    has_reason |= bool(unexecuted)
    account = footprints.find_account(cib.resources[name]) if cib and name in cib.resources else ""
    failure = Failure(finding, name, errors, effects, has_reason, silent_since, worked, jobs, account, managed)
    runtime = [*footprints.list_runtime_needs(cib.resources[name])] if worked and cib and name in cib.resources else []
    scheduled = list_suspects((one for one in standing if one in jobs), [*needs, *runtime], errors)
    suspects = list_suspects((one for one in standing if one not in jobs), needs, errors)
    suspects += (one for one in scheduled if one.strength > (Strength.TOUCHES if worked else Strength.BREAKS))
    suspects.sort(key=lambda one: -one.strength)
    return _conclude(store, failure, suspects, may_guess=not question.has_cause)


def find_effect_on_daemon(case: Case, question: WhyFound) -> Link | None:
    """Return the command whose effect made a daemon of the cluster fail."""
    store, finding = case.store, question.finding
    if finding.resources or finding.severity == "info" or not finding.node or finding.at is None:
        return None
    events = [*store.known({one for one in finding.evidence if isinstance(one, int)}).values()]
    events = [one for one in events if one.node == finding.node]
    is_start = any(one.kind in FAILED_STARTS for one in events)
    if not (unit := name_failed_unit(finding, events)):
        return None
    effects = [one for one in read_effects(store) if is_on(one, finding.node)]
    if not (standing := _list_standing(store, effects, finding.node, finding.at + SLACK_S)):
        return None
    table = footprints.load_footprints()["daemon"][unit]
    started = find_last_start(store, unit, finding.node, standing[0].ts, finding.at)
    errors = [one.text for one in events if not one.kind.startswith("unit.")]
    needs = [*footprints.list_daemon_needs(store, unit, finding.node)]
    needs += (Need("error", path) for path in footprints.list_absolute_paths(errors))
    has_reason = any(one.level in ERROR_LEVELS and not one.kind.startswith("unit.") for one in events)
    failure = Failure(finding, table["title"], errors, effects, has_reason, -inf if is_start else inf)
    suspects = list_suspects((one for one in standing if one.ts > started), needs, errors)
    return _conclude(store, failure, suspects, may_guess=is_start)


def name_failed_unit(finding: Finding, events: Sequence[Event]) -> str | None:
    """Return the daemon that failed, by its unit; that of a failed dependency, and not the one that waited for it."""
    failed = [
        one
        for one in events
        if one.kind.startswith("unit.") and one.kind not in ("unit.dependency_failed", "unit.job_failed")
    ]
    units = (one.fields.get("unit", "").removesuffix(".service") for one in failed)
    writers = (one.daemon for one in events if one.level in ERROR_LEVELS or one.kind in FAILED_STARTS)
    programs = (name for one in (finding.daemon, *writers) if one for name in (one, daemons.get_family(one)))
    return next((name for name in (*units, *programs) if name in footprints.load_footprints()["daemon"]), None)


def find_last_start(store: Store, unit: str, node: str, since: float, until: float) -> float:
    """Return when a daemon last came up, before the attempt that failed at `until`."""
    kinds = footprints.load_footprints()["daemon"][unit].get("started", ())
    times = [one.ts or -inf for one in store.events(*kinds, node=node)] if kinds else []
    changes = (one for one in read_unit_changes(store, node, since, until) if one.action == "started")
    wanted = identify_unit(f"{unit}.service")
    times += (
        one.ts for one in changes if one.unit == f"{unit}.service" or (wanted and identify_unit(one.name) == wanted)
    )
    return max((ts for ts in times if ts < until - SAME_ATTEMPT_S), default=-inf)


def _reaches_node(store: Store, effect: Effect, node: str | None, mounts: Iterable[Mount]) -> bool:
    """Return whether an effect is on a node, or on shared files: those of a file system that its node had mounted."""
    mount = next((one for one in mounts if is_within(effect.target, one.directory)), None)
    if mount is None or effect.kind not in ON_SHARED_FILES:
        return is_on(effect, node)
    runs = (run for run in list_runs(store) if run.resource == mount.resource and is_on(effect, run.node))
    return any((run.since or -inf) <= effect.ts <= (run.until or inf) for run in runs)


def _list_standing(store: Store, effects: Sequence[Effect], node: str | None, at: float) -> list[Effect]:
    earlier = [one for one in effects if at - OLDEST_S <= one.ts <= at][-MAX_EFFECTS:]
    booted = max((row.ts for row in store.table("boot") if row.node == node and row.ts <= at), default=-inf)
    return [
        one for place, one in enumerate(earlier, 1) if not is_undone(one, earlier[place:], has_booted=booted > one.ts)
    ]


def _conclude(store: Store, failure: Failure, suspects: Sequence[Suspect], *, may_guess: bool) -> Link | None:
    """Return the best suspect: as the cause if an error fits it, or if it alone breaks what has worked before."""
    if not suspects:
        return None
    best, effect = suspects[0], suspects[0].effect
    rivals = {one.effect.target for one in suspects if one.strength is best.strength and one.need != best.need}
    is_in_time = effect.ts >= failure.silent_since
    is_alone = is_in_time and not (rivals or failure.has_reason)
    is_cause = best.strength is Strength.FITS or (best.strength is Strength.BREAKS and is_alone)
    is_near = is_in_time and effect.ts >= (failure.finding.at or 0.0) - DAY_S
    if is_cause and effect.kind == "swept":  # which files it took is not known, so the time has to fit as well
        is_cause = failure.worked is not None and (effect.activity.until or effect.ts) >= failure.worked
    elif not is_cause and (failure.has_reason or not may_guess or not (is_near or best.strength is Strength.BREAKS)):
        return None
    claim = EffectStands(
        role="cause" if is_cause else "candidate",
        effect=effect.kind,
        target=effect.target,
        detail="" if effect.kind == "swept" else effect.detail,
        user=failure.user,
        part=best.need.part,
        need=best.need.name,
        source=best.need.source,
        **cite("inferred", effect.activity.proof, effect.ts, effect.node),
    )
    command = cite_activity(effect.activity, "cause" if is_cause else "before", "inferred")
    alike = (one.effect for one in suspects if (one.effect.activity, one.effect.kind) == (effect.activity, effect.kind))
    targets = sorted({one.target for one in alike})
    remedies = _advise(store, failure, best, targets, is_cause=is_cause) if best.strength > Strength.TOUCHES else ()
    return Link((command, claim), remedies=(*remedies,))


def _advise(
    store: Store, failure: Failure, suspect: Suspect, targets: Sequence[str], *, is_cause: bool
) -> Iterator[Remedy]:
    """Yield the inverse of an effect, unless that has been done, or the program itself says what to correct.

    `targets` are all paths in the footprint to which its command did the same.
    """
    effect, need = suspect.effect, suspect.need
    if effect in failure.jobs or effect.kind == "swept":
        yield from _advise_sparing(store, failure, suspect) if is_cause else ()
        return
    later = (one for one in failure.effects if one.ts > effect.ts)
    has_booted = any(row.node == failure.finding.node and row.ts > effect.ts for row in store.table("boot"))
    if is_undone(effect, later, has_booted=has_booted):
        return
    if effect.kind == "written" and (is_cause or failure.has_reason):
        yield from advise_revert(store, failure.finding, effect, failure.errors, has_reason=failure.has_reason)
        return
    if not is_cause:
        yield make_remedy("check-effect", failure.finding, {"target": effect.target, "user": failure.user})
        return
    account = next((found[1] for found in map(DENIED_USER.search, failure.errors) if found), failure.account)
    yield advise_undo(store, failure.finding, Damage(effect, need, failure.user, targets, account, failure.mounts))


def _advise_sparing(store: Store, failure: Failure, suspect: Suspect) -> Iterator[Remedy]:
    """Yield how to keep a job or a cleaner from doing it again, and the inverse unless the service is back there."""
    effect, finding, job = suspect.effect, failure.finding, failure.jobs.get(suspect.effect)
    path = suspect.need.name if effect.kind == "swept" or "*" in effect.target else effect.target
    what = f'the command "{effect.activity.subject}"'
    if job:
        what = f"the job in {job.file}" if job.file else f'the job "{job.job}"'
    values = {"target": path, "job": what}
    remedy = make_remedy("spare-in-job" if job else "spare-in-command", finding, values)
    steps = [remedy.step]
    if effect.detail.startswith("find ") and PLAIN_PATH.fullmatch(path):
        steps.append(get_step("spare-in-find"))
    own = (run for run in list_runs(store) if (run.resource, run.node) == (failure.user, finding.node))
    is_back = any((run.since or -inf) > (finding.at or inf) for run in own)
    if not is_back and suspect.need.part != "runtime" and effect.kind in ("swept", "removed", "mode", "owner"):
        undo = advise_undo(store, finding, Damage(effect, suspect.need, failure.user, mounts=failure.mounts))
        steps.append(undo.step)
        remedy = replace(remedy, values={**undo.values, **remedy.values})
    yield replace(remedy, step="\n".join(steps), restores=not is_back)
