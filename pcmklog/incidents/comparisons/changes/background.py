"""Gather the events that count as changes although they seldom share an object with a failure.

These are the administration of the cluster itself, and the logins, jobs, unit failures and actions of the hypervisor
around the symptoms.
"""

from collections.abc import Collection, Iterable, Iterator
from math import inf

from pcmklog.common.windows import OUTPUT_DELAY_S, RECENT_CHANGE_S
from pcmklog.incidents.comparisons.busy_times import find_occasion
from pcmklog.incidents.comparisons.changes.candidates import Candidate, describe_job, list_cluster_words
from pcmklog.incidents.comparisons.changes.needs import Relations
from pcmklog.incidents.comparisons.changes.subsystems import list_subsystems
from pcmklog.incidents.comparisons.changes.value import Act, RankedChange
from pcmklog.incidents.comparisons.changes.weights import HARMLESS, MINOR, UNKNOWN_EFFECT, USUAL
from pcmklog.incidents.comparisons.focus import Focus
from pcmklog.incidents.comparisons.lead import UnitsChanged
from pcmklog.incidents.comparisons.objects import NamedObject, list_objects
from pcmklog.state.config.changes import read_changes
from pcmklog.state.host.actions.activities import read_activities, read_administration
from pcmklog.state.host.actions.job_effects import list_unit_commands
from pcmklog.state.host.actions.jobs import JobRun, read_job_runs
from pcmklog.state.host.boots.units import UnitChange, read_last_unit_changes, read_unit_changes
from pcmklog.state.host.changes.gather import read_host_changes, read_sessions
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.store import Store

JOB_TO_SYMPTOM_S = 60.0  # before a symptom, in which a job has to run or a unit to fail
UNENDED_JOB_S = 240.0  # for which a job counts as running if its end is not logged
SAME_STEP_S = 3.0  # within which units share an entry
MANY_EDITS = 4  # of one change of the CIB, which then sets services up and names nearly everything
MAX_COMMANDS = 8  # that are quoted of failed units


def list_background(store: Store, focus: Focus, relations: Relations, known: Collection[Candidate]) -> list[Candidate]:
    """Return further changes up to the end of a focus.  They include all changes of the CIB, whether `known` or not."""
    stopped = {(one.change.node, one.change.act) for one in known}
    steps = read_unit_changes(store, None, focus.onset - RECENT_CHANGE_S, focus.until)
    further_steps = (step for step in steps if not _is_known_stop(step, stopped))
    found = [
        *_list_cib_changes(store),
        *_list_cluster_commands(store),
        *_list_host_events(store, focus),
        *_list_jobs(store, focus),
        *(_describe_units(store, focus, relations, *group) for group in group_unit_changes(further_steps)),
        *_list_left_stopped(store, focus, relations),
    ]
    return [one for one in found if one.change.at is None or one.change.at <= focus.until]


def _is_known_stop(step: UnitChange, known: Collection[tuple[str | None, Act]]) -> bool:
    return step.action in ("stopping", "stopped") and (step.node, ("stopped", step.name)) in known


def _list_cib_changes(store: Store) -> Iterator[Candidate]:
    for update in read_changes(store):
        if not update.by_hand:
            continue
        change = RankedChange(at=update.ts, node=update.node, act=(update.edits,), proof=update.proof)
        words = list_cluster_words(" ".join((update.command, *update.owners, *update.list_terms())))
        if update.created or max(len(update.edits), len(update.owners)) > MANY_EDITS:
            weight = HARMLESS
        else:
            weight = MINOR if update.is_of_agent else USUAL
        yield Candidate(change, update, words, weight)


def _list_cluster_commands(store: Store) -> Iterator[Candidate]:
    """Yield the commands that stop or start the cluster software."""
    for activity in read_administration(store):
        if activity.kind == "command" and is_command_of_kind(activity.subject, "stops_cluster", "starts_cluster"):
            change = RankedChange(at=activity.ts, node=activity.node, act=(activity.text,), proof=activity.proof)
            weight = USUAL if is_command_of_kind(activity.subject, "stops_cluster") else MINOR
            yield Candidate(change, activity, list_cluster_words(activity.subject), weight)


def _list_host_events(store: Store, focus: Focus) -> Iterator[Candidate]:
    """Yield the logins, the denials and the actions of the hypervisor.  A login counts more while it is open."""
    since = focus.onset - RECENT_CHANGE_S
    listed = {change.proof for change in read_host_changes(store)}
    for session in read_sessions(store, since, focus.until):
        listed.add(session.proof)
        if session.ts is None or (session.until or session.ts) < since:
            continue
        is_open = session.ts <= focus.onset <= (session.until or session.ts + RECENT_CHANGE_S) + JOB_TO_SYMPTOM_S
        act = (f"login {session.user} {session.origin}",)
        change = RankedChange(at=session.ts, node=session.node, act=act, proof=session.proof)
        yield Candidate(change, session, (), MINOR if is_open else HARMLESS)
    for activity in read_activities(store, since, focus.until):
        if activity.kind in ("command", "package", "boot") or activity.proof in listed:
            continue
        change = RankedChange(at=activity.ts, node=activity.node, act=(activity.text,), proof=activity.proof)
        if activity.kind == "login":
            yield Candidate(change, activity, (), HARMLESS)
        else:
            yield Candidate(change, activity, list_objects(activity.text))


def _list_jobs(store: Store, focus: Focus) -> Iterator[Candidate]:
    """Yield the jobs of all nodes that ran at a symptom or in the minute before."""
    runs: dict[tuple[str, str], JobRun] = {}
    for run in read_job_runs(store, focus.onset - RECENT_CHANGE_S, focus.last_symptom):
        ended = run.ended or run.began + UNENDED_JOB_S
        if any(
            run.began - OUTPUT_DELAY_S <= moment.at and moment.began <= ended + JOB_TO_SYMPTOM_S
            for moment in focus.moments
        ):
            key = run.node, run.name
            if run.began <= focus.onset or key not in runs:
                runs[key] = run
    return (describe_job(store, run)._replace(needs_link=False) for run in runs.values())


def _describe_units(
    store: Store, focus: Focus, relations: Relations, first: UnitChange, units: UnitsChanged
) -> Candidate:
    """Return what happened to some units.  A mere effect of the incident has no objects, so it gets no link."""
    if units.action == "failed":
        is_just_before = 0 < focus.moments[0].began - first.ts <= JOB_TO_SYMPTOM_S
        is_effect = not is_just_before or bool(relations.find(" ".join(units.names)))
    else:
        is_effect = _is_orderly(store, focus, first)
    if is_effect:
        return _make_unit_candidate(first, units)._replace(objects=(), weight=MINOR)
    candidate = _make_unit_candidate(first, units)
    if units.action != "failed":
        return candidate
    # The commands of another service's unit may be half done.
    lines = [line for unit in units.names for line in list_unit_commands(store, first.node, unit)][:MAX_COMMANDS]
    commands = "\n".join(line.text for line in lines)
    objects = (*candidate.objects, *list_objects(commands), *list_subsystems(commands))
    return candidate._replace(record=units._replace(commands=tuple(lines)), objects=objects)


def _make_unit_candidate(first: UnitChange, units: UnitsChanged) -> Candidate:
    act = (" ".join((units.action, *units.names)),)
    objects = tuple(NamedObject("unit", name.removesuffix(".service")) for name in units.names)
    change = RankedChange(at=first.ts, node=first.node, act=act, proof=first.proof)
    return Candidate(change, units, objects, UNKNOWN_EFFECT)


def _is_orderly(store: Store, focus: Focus, step: UnitChange) -> bool:
    """Return whether a unit stopped with its node or resource, and not just before an operation failed there."""
    failed = (subject for subject in focus.subjects if subject.finding.node == step.node)
    is_in_failure = any(subject.began - SAME_STEP_S <= step.ts < subject.until - OUTPUT_DELAY_S for subject in failed)
    return bool(find_occasion(store, step.node, step.ts)) and not is_in_failure


def _list_left_stopped(store: Store, focus: Focus, relations: Relations) -> Iterator[Candidate]:
    """Yield the units that were stopped at any time, and not started again although Pacemaker was."""
    resources = relations.cib.resources.values() if relations.cib else ()
    managed = {resource.agent_type.removesuffix(".service") for resource in resources}
    last = read_last_unit_changes(store, focus.onset)
    starts = {node: step.ts for (node, name), step in last.items() if step.action == "started" and "acemaker" in name}
    for (node, name), step in last.items():
        is_own = name.removesuffix(".service") in managed or step.is_controlled
        if step.action == "stopped" and step.ts < starts.get(node, -inf) and not (is_own or step.is_base_system):
            yield _make_unit_candidate(step, UnitsChanged((name,), "left stopped"))._replace(weight=USUAL)


def group_unit_changes(changes: Iterable[UnitChange]) -> Iterator[tuple[UnitChange, UnitsChanged]]:
    """Yield the stops, failures and reloads of units, each with its first line; of the base system only failures."""
    steps: list[UnitChange] = []
    stopping: dict[tuple[str, str], int] = {}
    for change in changes:
        key = change.node, change.name
        if change.action == "stopped" and (place := stopping.pop(key, None)) is not None:
            steps[place] = steps[place]._replace(action="stopped")
        elif change.action == "failed" or (
            change.action in ("stopping", "stopped", "reloading") and not change.is_base_system
        ):
            stopping |= {key: len(steps)} if change.action == "stopping" else {}
            steps.append(change)
    groups: list[list[UnitChange]] = []
    latest: dict[tuple[str, str], list[UnitChange]] = {}
    for step in steps:
        if (key := (step.node, step.action)) not in latest or step.ts - latest[key][0].ts > SAME_STEP_S:
            latest[key] = []
            groups.append(latest[key])
        latest[key].append(step)
    for group in groups:
        first, names = group[0], tuple(dict.fromkeys(step.name for step in group))
        yield first, UnitsChanged(names, first.action)
