"""The entries about what people and their tools did: commands, tasks, changes of the CIB and of packages."""

from collections.abc import Iterable, Iterator, Sequence

from pcmklog.model import Line
from pcmklog.state.config.changes import Change, read_changes
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.changes.as_activities import TOOLS
from pcmklog.state.host.changes.gather import read_host_changes
from pcmklog.state.procedures.model import WorkStep
from pcmklog.state.procedures.witnesses.holds import list_switches
from pcmklog.store import Store
from pcmklog.timeline.commands import list_linked_activities
from pcmklog.timeline.entry import MAX_CHANGES, Details, Entry, Proof
from pcmklog.words import version_key

SWITCH_NAMES = ("standby", "maintenance", "maintenance-mode", "is-managed")


def list_administration_entries(store: Store) -> Iterator[Entry]:
    """Yield the entries about administration.  An effect of a command that has an entry is routine."""
    activities = list_linked_activities(store)
    yield from _list_activities(store, activities)
    changes = read_changes(store)
    shown = {activity.subject for activity in activities}
    switches = [*_list_switches(store, changes, shown)]
    yield from _support_switches(switches, changes)
    switched = {entry.proofs[0] for entry in switches}
    for change in changes:
        is_only_switch = all(change.get_proof(difference.element_id) in switched for difference in change.differences)
        if change.by_hand and not is_only_switch:
            details = Details(user=change.user, changes=change.edits)
            is_routine = change.is_of_agent or _has_command(change, shown)
            entry = Entry(change.ts, "cib-changed", change.node, _cite_edits(change), details, is_routine)
            yield entry.add_support(*_cite_values(change), change.origin_proof)


def _cite_edits(change: Change) -> tuple[Proof, ...]:
    """Return the first line that differs, and the line of each edit that the entry's sentence lists."""
    lines = {difference.text: change.get_proof(difference.element_id) for difference in reversed(change.differences)}
    return tuple(dict.fromkeys((change.proof, *(lines[edit] for edit in change.edits[:MAX_CHANGES]))))


def _cite_values(change: Change) -> list[Line]:
    """Return the lines with the names and values of the edits that the entry's sentence lists."""
    lines = {difference.text: difference.proofs for difference in reversed(change.differences)}
    return [line for edit in change.edits[:MAX_CHANGES] for line in lines[edit]]


def _support_switches(switches: Iterable[Entry], changes: Sequence[Change]) -> Iterator[Entry]:
    """Yield each switch with the line of its value, because it may cite the tag that opens a set of attributes."""
    lines: dict[tuple[float, str], tuple[Line, ...]] = {}
    for change in changes:
        for difference in change.differences:
            if difference.attribute.endswith(SWITCH_NAMES):
                _, owner, *_ = difference.terms
                lines[change.ts, owner] = difference.proofs[:1]
    for entry in switches:
        yield entry.add_support(*lines.get((entry.ts, entry.node or entry.details.resource), ()))


def _list_activities(store: Store, activities: Sequence[Activity]) -> Iterator[Entry]:
    tasks = {change.proof: change for change in read_host_changes(store)} if activities else {}
    for activity in activities:
        if activity.kind == "package":
            kind = "package-changed"
            details = Details(
                package=activity.subject,
                operation=_choose_verb(activity),
                old=activity.old_version,
                new=activity.new_version,
            )
        elif (task := tasks.get(activity.proof)) and (activity.tool in TOOLS or activity.is_equivalent):
            kind = "task"
            logged = task.command or task.arguments
            details = Details(program=TOOLS.get(task.tool, task.tool), module=task.action, command=logged)
        elif activity.is_equivalent:  # nobody ran this command
            continue
        else:
            kind = "command"
            is_named = not activity.is_anonymous and activity.user not in ("somebody", "pcsd")
            details = Details(user=activity.user if is_named else "", command=activity.subject)
        yield Entry(activity.ts, kind, activity.node, (activity.proof,), details)


def _choose_verb(package: Activity) -> str:
    """Return what happened to a package.  dpkg does not say whether the new version is higher."""
    (old_epoch, _, old), (new_epoch, _, new) = package.old_version.rpartition(":"), package.new_version.rpartition(":")
    if package.verb == "changed" and old_epoch == new_epoch and version_key(new) != version_key(old):
        return "upgraded" if version_key(new) > version_key(old) else "downgraded"
    return package.verb


def _has_command(change: Change, shown: set[str]) -> bool:
    """Return whether the command that made a change has its own entry, which lacks the folder of the program."""
    program, space, arguments = change.command.partition(" ")
    return f"{program.rpartition('/')[2]}{space}{arguments}" in shown


def _list_switches(store: Store, changes: Sequence[Change], shown: set[str]) -> Iterator[Entry]:
    """Yield the beginnings and ends of standby mode and maintenance mode, and of the management of a resource."""
    typed = [change for change in changes if _has_command(change, shown)]
    typed_proofs: set[Proof] = {change.get_proof(value.element_id) for change in typed for value in change.values}
    typed_seconds = {round(change.ts) for change in typed}
    states: dict[tuple[str, str, str], bool] = {}
    for step, is_set in sorted(list_switches(store, changes), key=lambda switch: switch[0].ts):
        key = (step.kind, step.node, step.subject)
        if step.kind == "disabled" or states.get(key) == is_set:
            continue
        states[key] = is_set
        is_typed = step.proof in typed_proofs or not typed_seconds.isdisjoint(
            range(round(step.ts) - 1, round(step.ts) + 2)
        )
        yield _make_switch(step, is_set=is_set)._replace(is_routine=is_typed)


def _make_switch(step: WorkStep, *, is_set: bool) -> Entry:
    if step.kind == "standby":
        kind, details = "standby-began" if is_set else "standby-ended", Details()
    elif step.kind == "maintenance" or step.node:
        kind, details = "maintenance-began" if is_set else "maintenance-ended", Details(peer=step.node)
    else:
        kind, details = "resource-unmanaged" if is_set else "resource-managed", Details(resource=step.subject)
    return Entry(step.ts, kind, step.node or None, (step.proof,), details)
