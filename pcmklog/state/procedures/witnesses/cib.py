"""The steps that the changes of the CIB show: holds such as a standby, resources, members, and a whole new CIB."""

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.common.times import is_between
from pcmklog.common.windows import JOIN_S, SAME_MOMENT_S
from pcmklog.parsers.cib.values import parse_bool
from pcmklog.state.config.changes import Change, read_changes
from pcmklog.state.config.edit_wording import SETS
from pcmklog.state.config.updates.edit import Edit
from pcmklog.state.config.values import RESOURCES
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.logged import FOLDER
from pcmklog.state.procedures.model import STEP_REACTION_S, WorkStep
from pcmklog.state.procedures.witnesses.cib_history import (
    is_first_configuration,
    load_cib_before,
    map_updates,
    name_node,
)
from pcmklog.state.procedures.witnesses.commands import add_command, list_commands
from pcmklog.state.procedures.witnesses.holds import HOLDS, list_holds
from pcmklog.state.renames import list_renames
from pcmklog.store import Store

MAX_CHANGES = 200  # the latest are examined
MAX_RESTRUCTURINGS = 12  # each needs a CIB parsed


def list_cib_steps(store: Store, node_steps: Sequence[WorkStep]) -> list[WorkStep]:
    """Return the steps of the CIB; what the nodes did tells when a new one can have been put on their disks."""
    nodes = {node.name for node in store.table("node")}  # the CIB that a joining node is sent has such a tool
    changes = [change for change in read_changes(store) if change.by_hand and change.tool not in nodes][-MAX_CHANGES:]
    renames = [
        WorkStep(rename.at, "renamed", rename.lines[0], subject=rename.new, old=rename.old, new=rename.new)
        if rename.kind == "resource"
        else WorkStep(rename.at, "node-renamed", rename.lines[0], rename.new, old=rename.old)
        for rename in list_renames(store)
    ]
    structure = [step for step in _list_restructurings(store, changes) if not is_first_configuration(store, step)]
    renamed = {name for step in renames for name in (step.old, step.new) if name}
    return [
        *list_holds(store, changes, structure, renames),
        *renames,
        *(step for step in structure if step.subject not in renamed and not _is_part_of_creation(step, structure)),
        *_list_replacements(store, changes),
        *_list_single_changes(store, changes),
        *_list_watchdog_changes(store, node_steps),
        *(
            step
            for stop in node_steps
            if stop.kind == "all-stopped"
            for step in _compare_across_stop(store, stop, node_steps)
        ),
    ]


def _is_part_of_creation(step: WorkStep, structure: Sequence[WorkStep]) -> bool:
    created = (other.ts for other in structure if (other.kind, other.subject) == ("created", step.subject))
    return step.kind == "regrouped" and any(0 <= step.ts - at <= STEP_REACTION_S for at in created)


def _list_restructurings(store: Store, changes: Sequence[Change]) -> Iterator[WorkStep]:
    """Yield the resources that were created, deleted or put elsewhere, and the nodes that were removed."""
    updates = map_updates(store)
    edited = ((change, [*filter(_is_structural, updates[change.ts, change.version].edits)]) for change in changes)
    for change, edits in [pair for pair in edited if pair[1]][-MAX_RESTRUCTURINGS:]:
        step = WorkStep(change.ts, "", change.proof)
        for edit in (edit for edit in edits if edit.tag == "node"):
            yield step._replace(kind="node-removed", node=name_node(store, edit.id, change.ts))
        added = {edit.id: _list_primitives(edit) for edit in edits if edit.how == "added"}
        removed = {edit.id: {edit.id} for edit in edits if edit.how == "removed" and edit.tag != "node"}
        if added and removed and (cib := load_cib_before(store, change.ts)):
            removed = {name: {name, *cib.units(name)} for name in removed}
        moved = set().union(*added.values()) & set().union(*removed.values())
        yield from (step._replace(kind="regrouped", subject=name) for name in sorted(moved))
        for kind, own in (("created", added), ("deleted", removed)):
            yield from (step._replace(kind=kind, subject=name) for name in own if moved.isdisjoint(own[name]))


def _is_structural(edit: Edit) -> bool:
    return (edit.how, edit.tag) == ("removed", "node") or (edit.how in ("added", "removed") and edit.tag in RESOURCES)


def _list_primitives(edit: Edit) -> set[str]:
    return {part.id for part in (edit, *edit.inside) if part.tag == "primitive"}


def _list_single_changes(store: Store, changes: Sequence[Change]) -> Iterator[WorkStep]:
    for change in changes:
        for value in (value for value in change.values if value.name.endswith(("pcmk_host_list", "pcmk_host_map"))):
            yield WorkStep(change.ts, "fence-list", change.proof, subject=value.owner)
    for event in store.events("cib.upgraded"):
        if event.ts is not None and "node" in event.fields:
            yield WorkStep(event.ts, "schema", event.id)


def _list_watchdog_changes(store: Store, node_steps: Sequence[WorkStep]) -> Iterator[WorkStep]:
    """Yield that the first DC after a stop of all nodes found sbd new or gone."""
    starts = [step.last_seen for step in node_steps if step.kind == "all-stopped"]
    for change in read_changes(store) if starts else ():
        for value in (value for value in change.values if value.name == "have-watchdog" and value.old and value.new):
            kind = "sbd-enabled" if parse_bool(value.new or "") else "sbd-disabled"
            yield from (WorkStep(at, kind, change.proof) for at in starts if 0 <= change.ts - at <= JOIN_S)


def _list_replacements(store: Store, changes: Sequence[Change]) -> Iterator[WorkStep]:
    """Yield the replacements of the whole configuration; one that takes earlier changes back is a restore.

    pcs replaces it for small changes too, so without its command only a restore of more than one value counts.
    """
    updates = map_updates(store)
    used: set[Activity] = set()
    for previous, change in zip((None, *changes), changes, strict=False):
        step = add_command(store, WorkStep(change.ts, "replaced", change.proof))
        is_other = change.command and not is_command_of_kind(FOLDER.sub("", change.command), "replaces_cib")
        is_asked = step.command and step.command not in used and not is_other
        used.update(filter(None, [step.command]))
        update = updates[change.ts, change.version]
        is_broad = len(change.differences) > 1 or any(
            edit.how == "removed" and edit.tag in SETS for edit in update.edits
        )
        is_whole = is_asked or (not change.command and update.is_replacement and is_broad)
        if is_whole and previous and _takes_back(change, previous):
            yield step._replace(kind="restored", command=step.command if is_asked else None)
        elif is_asked and not is_first_configuration(store, step):
            yield step


def _takes_back(change: Change, previous: Change) -> bool:
    """Return whether a change undoes a setting of the one before it, other than a standby or the like."""
    values = {value.element_id: value.new for value in change.values}
    settings = [value for value in previous.values if not value.name.endswith(HOLDS) and value.kind != "operation"]
    return any(values.get(value.element_id, "") == value.old for value in settings)


def _has_reboot(stop: WorkStep, node_steps: Sequence[WorkStep]) -> bool:
    return any(step.kind == "reboot" and stop.covers(step.ts) for step in node_steps)


def _compare_across_stop(store: Store, stop: WorkStep, node_steps: Sequence[WorkStep]) -> Iterator[WorkStep]:
    """Yield that the cluster came back from a full stop without its CIB, or with a saved one."""
    if stop.until is None or stop.until == inf:
        return
    events, earliest = store.events("cib.emptied", "cib.digest_wrong"), stop.until - SAME_MOMENT_S
    signs = [event for event in events if is_between(event.ts, earliest, earliest + JOIN_S)]
    emptied = [event for event in signs if event.kind == "cib.emptied"]
    for kind, lines in (("set-up", emptied), ("restored", signs)):
        commands = list_commands(store, kind, stop.ts - JOIN_S, stop.until)
        if commands and (lines or kind == "restored"):
            yield WorkStep(stop.until, kind, lines[0].id if lines else commands[0].proof, command=commands[0])
            return
    # Without a command: a node that was not rebooted does not lose its CIB, or the digest of that, by accident.
    stopped = {step.node for step in node_steps if step.kind == "stop" and step.covers(stop.ts)}
    if not _has_reboot(stop, node_steps):
        unsigned = [event for event in signs if event.text.startswith("No on-disk digest")]
        for kind, lines in (("set-up", emptied), ("restored", unsigned)):
            if {event.node for event in lines} >= stopped:
                yield WorkStep(stop.until, kind, lines[0].id)
                return
