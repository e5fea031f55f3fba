"""Gather what people, tools, package managers, systemd and scheduled jobs changed, each with its objects."""

import posixpath
from bisect import bisect_right
from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from typing import Literal, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import unknown_first
from pcmklog.common.windows import RECENT_ACTIVITY_S, RECENT_CHANGE_S
from pcmklog.database.once import once
from pcmklog.incidents.comparisons.busy_times import find_occasion
from pcmklog.incidents.comparisons.changes.subsystems import is_listed_as, list_subsystems
from pcmklog.incidents.comparisons.changes.value import RankedChange
from pcmklog.incidents.comparisons.changes.weights import MINOR, UNKNOWN_EFFECT, USUAL, weigh_command
from pcmklog.incidents.comparisons.lead import FileWritten, UnitsChanged
from pcmklog.incidents.comparisons.objects import (
    LETTERS,
    NamedObject,
    ObjectKind,
    is_general,
    list_objects,
    load_lead_pattern,
)
from pcmklog.incidents.failures.footprints import load_footprints
from pcmklog.state.config.changes import Change as CibChange
from pcmklog.state.config.changes import read_changes
from pcmklog.state.history.change import ANY, Change
from pcmklog.state.host.actions.activities import Activity, read_administration
from pcmklog.state.host.actions.job_effects import list_job_lines, list_last_runs, list_unit_commands
from pcmklog.state.host.actions.jobs import JobRun, read_job_runs
from pcmklog.state.host.boots.unit_jobs import find_phase
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.host.changes import HostChange, read_host_changes
from pcmklog.state.host.changes.scripts import parse_script
from pcmklog.state.host.collected.written_files import list_written_files
from pcmklog.state.host.commands.effects import list_effects
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.logged import changes_cluster
from pcmklog.state.host.peers.peer_files import list_etc_files
from pcmklog.store import Store
from pcmklog.words import natural

PACKAGE_RUN_S = 900.0  # from a package manager's command to the change of a package
COMMAND_TO_FILE_S = 10.0  # from a command to its effect on a file or unit
MAX_RUNS = 2  # of a unit or job that counts as new workload
WORKLOAD = NamedObject("subsystem", "the workload")
CLUSTER_TOOL = compile_lazily(r"^(?:pcs|crm|crm_\w+|cibadmin) ")
PACKAGE_MANAGER = compile_lazily(r"(?:^|[\s/])(?:apt|apt-get|aptitude|dpkg|dnf|yum|zypper|rpm|unattended-upgrades?)\s")
ACCOUNT_TOOL = compile_lazily(
    r"(?:^|[\s/])(?:usermod|groupmod|gpasswd|passwd|chage|chsh|deluser|faillock|setquota|edquota) ([^;&|]*)"
)
ACCOUNT_NAME = compile_lazily(r"(?<![^\s,])[a-z_][\w.-]*(?![^\s,])")
LIMITED_ACCOUNT = compile_lazily(r"([a-z_][\w.-]*)\s+(?:soft|hard|-)\s+[a-z]+\s+\w")  # a line of limits.conf
UNIT_FILE = compile_lazily(r"/systemd/system/(?:[^/]+\.(?:wants|requires)/)?([^/]+)\.(?:service|socket|mount|timer)\b")
CLUSTER_WORD = compile_lazily(r"[#\w][\w.:-]*")
MAX_OWN_FILES = 20  # that have the name of a package
READ_KINDS = ("path", "file", "key")
VERBS: dict[str, Literal["started", "stopped"]] = {
    "starting": "started", "started": "started", "stopping": "stopped", "stopped": "stopped",
}  # fmt: skip
KIND_BY_EFFECT: dict[str, ObjectKind] = {
    **dict.fromkeys(("installed", "uninstalled"), "package"),
    **dict.fromkeys(("stopped", "masked", "unmasked", "enabled", "disabled", "reloaded"), "unit"),
    **dict.fromkeys(("account-added", "account-locked", "account-removed", "account-renumbered", "password"), "user"),
}


Record = Activity | HostChange | CibChange | JobRun | UnitsChanged | FileWritten


class Candidate(NamedTuple):
    """A change with the `record` from which it was read, and the objects that it touches.

    One that `needs_link` is too common to be listed for being recent.
    """

    change: RankedChange
    record: Record
    objects: tuple[NamedObject, ...]
    weight: float = USUAL
    needs_link: bool = False
    effects: tuple[Change, ...] = ()

    @property
    def is_deferred(self) -> bool:
        """Whether it stored a setting that takes effect only at a later reload or scheduled run."""
        return any(effect.kind == "written" and is_listed_as("deferred", effect.target) for effect in self.effects)

    @property
    def is_of_cib(self) -> bool:
        """Whether it is an update of the CIB."""
        return isinstance(self.record, CibChange)

    @property
    def is_cluster_wide(self) -> bool:
        """Whether it acts on all nodes, wherever it was made."""
        return self.is_of_cib or any(one.kind == "cluster word" for one in self.objects)


def list_candidates(store: Store, nodes: Sequence[str], until: float) -> list[Candidate]:
    """Return the changes of all nodes up to a time, and the recent jobs and unit changes of some nodes."""
    lasting = [one for one in _list_lasting(store) if one.change.at is None or one.change.at <= until]
    implied = [*_list_files(store, until), *(one for node in nodes for one in _list_units(store, node, until))]
    dated = sorted((one for one in lasting if one.change.at is not None), key=_get_time)
    jobs = [job for node in nodes for job in _list_jobs(store, node, until)]
    return [*lasting, *(one for one in implied if not _follows_from(one, dated)), *jobs]


def list_later_candidates(store: Store, since: float, until: float) -> list[Candidate]:
    """Return the commands, tasks and changes of packages and of the CIB in a time range."""
    return [one for one in _list_lasting(store) if one.change.at is not None and since < one.change.at <= until]


def _get_time(candidate: Candidate) -> float:
    return unknown_first(candidate.change.at)


def _follows_from(effect: Candidate, dated: Sequence[Candidate]) -> bool:
    """Return whether a logged change that mentions a file or unit came just before the change of that file or unit."""
    at, name = _get_time(effect), effect.objects[0].name
    near = dated[
        bisect_right(dated, at - COMMAND_TO_FILE_S, key=_get_time) : bisect_right(dated, at + 2, key=_get_time)
    ]
    return any(one.change.node == effect.change.node and name in {own.name for own in one.objects} for one in near)


@once
def _list_lasting(store: Store) -> list[Candidate]:
    activities = read_administration(store)
    by_tools = {change.proof: change for change in read_host_changes(store)}
    packages, managers = _list_packages(activities)
    commands = [one for one in activities if one.kind == "command" and one.proof not in managers]
    found = [_describe_command(one) for one in commands if one.proof not in by_tools]
    found += (_describe_host_change(one) for one in by_tools.values() if one.proof not in managers)
    logged = {(one.change.node, one.objects[0].name, _get_time(one) // PACKAGE_RUN_S) for one in packages}
    others = (one for one in found if one and not _repeats_package_log(one, logged))
    return [*(_add_own_files(store, one) for one in packages), *others, *_list_cib_changes(store)]


def _repeats_package_log(command: Candidate, logged: Collection[tuple[str | None, str, float]]) -> bool:
    """Return whether the package log has all that a command did, although with a slightly earlier time."""
    period = (_get_time(command) - COMMAND_TO_FILE_S) // PACKAGE_RUN_S, _get_time(command) // PACKAGE_RUN_S
    return bool(command.effects) and all(
        KIND_BY_EFFECT.get(effect.kind) == "package"
        and any((effect.node, effect.target, one) in logged for one in period)
        for effect in command.effects
    )


@once
def _index_etc_files(store: Store) -> dict[tuple[str | None, str], list[str]]:
    """Return the collected files under /etc by their node and each word of their name."""
    index: dict[tuple[str | None, str], list[str]] = {}
    for path, row in list_etc_files(store):
        for word in LETTERS.findall(posixpath.basename(path).rpartition(".")[0]):
            index.setdefault((row.node, word), []).append(path)
    return index


def _add_own_files(store: Store, package: Candidate) -> Candidate:
    """Add the collected files that are named after a package, because no log shows which files it brought."""
    word = package.objects[0].name.partition("-")[0]
    paths = [] if is_general(word) else _index_etc_files(store).get((package.change.node, word), [])
    classes = (one for path in paths[:MAX_OWN_FILES] for one in list_subsystems(path) if one.kind == "subsystem")
    return package._replace(objects=tuple(dict.fromkeys((*package.objects, *classes))))


def _list_packages(activities: Sequence[Activity]) -> tuple[list[Candidate], set[object]]:
    """Return the package changes, and the proofs of the commands that they replace."""
    packages: list[Candidate] = []
    replaced: set[object] = set()
    runs: dict[str | None, list[Activity]] = {}
    for activity in activities:
        recent = [one for one in runs.get(activity.node, ()) if activity.ts - one.ts <= PACKAGE_RUN_S]
        if activity.kind == "command" and PACKAGE_MANAGER.search(activity.subject):
            runs[activity.node] = [*(one for one in recent if activity.ts - one.ts <= COMMAND_TO_FILE_S), activity]
        elif activity.kind == "package":
            replaced.update(one.proof for one in recent)
            packages.append(_describe_package(activity))
    return packages, replaced


def _describe_package(activity: Activity) -> Candidate:
    old, new = activity.old_version, activity.new_version
    verb = activity.verb
    if verb == "changed":
        verb = "reinstalled" if old == new else "upgraded" if natural(old) < natural(new) else "downgraded"
    change = RankedChange(
        at=activity.ts, node=activity.node, act=(verb, activity.subject, old, new), proof=activity.proof
    )
    classes = list_subsystems(f"package {verb} {activity.subject}")
    return Candidate(change, activity, (NamedObject("package", activity.subject), *classes))


def _describe_command(activity: Activity) -> Candidate | None:
    change = RankedChange(at=activity.ts, node=activity.node, act=(activity.subject,), proof=activity.proof)
    if activity.is_equivalent and (effects := list_effects(activity)):  # a package manager replaced a file
        change = replace(change, act=(effects[0].target,))
    return _read_command(change, activity, activity)


def _describe_host_change(host: HostChange) -> Candidate | None:
    act = (host.command,) if host.command else (host.action, host.targets, host.arguments)
    change = RankedChange(at=host.ts, node=host.node, act=act, proof=host.proof)
    if line := host.command or host.equivalent:  # an equivalent command only serves to classify the task
        ts = host.latest if host.ts is None else host.ts
        activity = Activity(ts, host.node, "command", "", line, host.proof, folder=host.folder)
        return _read_command(change, host, activity._replace(tool=host.tool, is_undated=host.ts is None))
    text = " ".join((*host.targets, host.detail))
    names = (NamedObject("name", target) for target in host.targets if not target.startswith("/"))
    classes = list_subsystems(f"module {host.action} {text}")
    return Candidate(change, host, (*list_objects(text), *names, *classes), UNKNOWN_EFFECT)


def _read_command(change: RankedChange, record: Record, activity: Activity) -> Candidate | None:
    """Return a command with its objects; None if it only reads, or if another entry has what it did."""
    command = activity.subject.strip()
    script = parse_script(command, activity.folder)
    if script is None or load_lead_pattern("runs_module").search(command):
        return None
    if is_command_of_kind(command, "stops_cluster", "starts_cluster", "clears_unit_failure"):
        return None
    if changes_cluster(command) or CLUSTER_TOOL.match(command):  # only the names of the cluster can match these words
        return Candidate(change, record, list_cluster_words(command), weigh_command(command, ()), needs_link=True)
    if is_command_of_kind(command, "reboots"):
        return Candidate(change, record, (), USUAL)
    effects = tuple(list_effects(activity))
    objects = [*list_objects(command)]
    if effects:
        is_copy = all(effect.kind in ("written", "created", "filled") for effect in effects)  # it only reads its source
        objects = [*_list_affected(effects), *(one for one in objects if not (is_copy and one.kind in READ_KINDS))]
    else:
        objects += (_name_target(target, "unit") for target in script.targets)
        objects += list_objects(posixpath.basename(command.split()[0]))
    objects += _list_accounts(command)
    objects += list_subsystems("\n".join((command, *(f"effect:{one.kind} {one.target}" for one in effects))))
    weight = weigh_command(command, effects)
    if weight == UNKNOWN_EFFECT and any(one.kind == "subsystem" for one in objects):
        weight = USUAL  # its class shows what it affects
    return Candidate(change, record, tuple(dict.fromkeys(objects)), weight, effects=effects)


def list_cluster_words(text: str) -> tuple[NamedObject, ...]:
    """Return the arguments of a cluster tool, or the terms of a change of the CIB, as objects."""
    return tuple(NamedObject("cluster word", word) for word in CLUSTER_WORD.findall(text))


def _list_accounts(command: str) -> list[NamedObject]:
    """Return the users and groups whose properties or limits a command changes."""
    names = [name for arguments in ACCOUNT_TOOL.findall(command) for name in ACCOUNT_NAME.findall(arguments)]
    names += LIMITED_ACCOUNT.findall(command)
    return [NamedObject("user", name) for name in names if not is_general(name)]


def _list_affected(effects: Sequence[Change]) -> Iterator[NamedObject]:
    for effect in effects:
        if effect.target != ANY:
            yield _name_target(effect.target, KIND_BY_EFFECT.get(effect.kind, "name"))
        yield from (NamedObject("unit", unit) for unit in UNIT_FILE.findall(effect.target))
        for text in (effect.detail, effect.old, effect.new):
            yield from list_objects(text)


def _name_target(target: str, kind: ObjectKind) -> NamedObject:
    if target.startswith("/"):
        return NamedObject("path", posixpath.normpath(target))
    typed = (one for one in list_objects(target) if one.kind in ("interface", "subnet", "address", "key"))
    return next(typed, NamedObject(kind, target))


def _list_cib_changes(store: Store) -> Iterator[Candidate]:
    """Yield the changes of parameters and operations; placement and the state of nodes are the diagnosis's concern."""
    for update in read_changes(store):
        values = [one for one in update.values if one.kind in ("parameter", "operation")]
        if not update.by_hand or update.program or not values:
            continue
        change = RankedChange(at=update.ts, node=update.node, act=(update.edits,), proof=update.proof)
        owners = dict.fromkeys(NamedObject("resource", one.owner) for one in values)
        is_minor = all(one.kind == "operation" or one.owner in update.created for one in values)
        yield Candidate(change, update, tuple(owners), MINOR if is_minor else USUAL, needs_link=True)


def _list_files(store: Store, until: float) -> Iterator[Candidate]:
    for file in list_written_files(store):
        if file.ts <= until:
            change = RankedChange(
                at=file.ts, node=file.node, act=(file.path,), proof=file.proof, is_only_file_time=True
            )
            objects = NamedObject("path", file.path), *list_subsystems(file.path)
            yield Candidate(change, FileWritten(file.path), objects, UNKNOWN_EFFECT, needs_link=True)


def _list_units(store: Store, node: str, until: float) -> Iterator[Candidate]:
    """Yield the last start and stop of each unit, unless it was part of a boot, a shutdown or a cluster operation."""
    steps = [step for step in read_unit_changes(store, node, until - RECENT_ACTIVITY_S, until) if step.action in VERBS]
    runs = Counter((step.name, step.action) for step in steps)
    for step in {(step.name, VERBS[step.action]): step for step in steps}.values():
        name, verb = step.name.removesuffix(".service"), VERBS[step.action]
        if step.is_base_system or name in load_footprints()["daemon"] or _is_orderly(store, step):
            continue
        change = RankedChange(at=step.ts, node=node, act=(verb, step.name), proof=step.proof)
        commands = " ".join(line.text for line in list_unit_commands(store, node, step.unit))
        objects = NamedObject("unit", name), *_list_specific(f"{step.description} {commands}")
        record = UnitsChanged((step.name,), "stopping" if step.action == "stopping" else verb)
        if verb == "stopped":
            yield Candidate(change, record, objects, UNKNOWN_EFFECT)
        else:
            workload = _list_workload(runs[step.name, step.action], until - step.ts)
            yield Candidate(change, record, (*objects, *workload), MINOR, needs_link=True)


def _is_orderly(store: Store, step: UnitChange) -> bool:
    is_managed = step.is_controlled
    return is_managed or bool(find_occasion(store, step.node, step.ts) or find_phase(store, step.node, step.ts))


def _list_jobs(store: Store, node: str, until: float) -> Iterator[Candidate]:
    """Yield the last run of each scheduled job."""
    runs = Counter(run.name for run in read_job_runs(store, until - RECENT_ACTIVITY_S, until) if run.node == node)
    for run in list_last_runs(store, node, until - RECENT_ACTIVITY_S, until):
        if run.kind != "oneshot" and run.began <= until:
            job = describe_job(store, run)
            yield job._replace(objects=(*job.objects, *_list_workload(runs[run.name], until - run.began)))


def describe_job(store: Store, run: JobRun) -> Candidate:
    """Return the run of a job, with the objects of its command and of its collected script."""
    lines = [line for _, line in list_job_lines(store, run) if parse_script(line)]
    objects = dict.fromkeys(one for line in lines for one in _list_specific(line))
    change = RankedChange(at=run.began, node=run.node, act=(run.name,), proof=run.proof)
    return Candidate(change, run, tuple(objects), UNKNOWN_EFFECT, needs_link=True)


def _list_specific(text: str) -> list[NamedObject]:
    return [one for one in list_objects(text) if one.kind != "word"]


def _list_workload(runs: int, age_s: float) -> list[NamedObject]:
    return [WORKLOAD] if runs <= MAX_RUNS and age_s <= RECENT_CHANGE_S else []
