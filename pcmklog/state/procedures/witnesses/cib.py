"""The steps that the changes of the CIB show: holds such as a standby, resources, members, and a whole new CIB."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise
from math import inf
from typing import TYPE_CHECKING

from pcmklog.parsers.cib.values import parse_bool
from pcmklog.state.attributes.properties import list_changes
from pcmklog.state.config.changes import Change, ValueChange, read_changes
from pcmklog.state.config.properties import is_on
from pcmklog.state.config.updates import list_updates
from pcmklog.state.config.updates.edit import Edit
from pcmklog.state.config.updates.logged import CibUpdate
from pcmklog.state.config.values import RESOURCES
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.membership.members import map_member_names
from pcmklog.state.nodes.intervals import group_intervals
from pcmklog.state.placement.history import list_inputs, load_cib
from pcmklog.state.procedures.model import SETTLING_S, SLACK_S, WorkStep
from pcmklog.state.procedures.witnesses.commands import add_command, list_commands
from pcmklog.state.procedures.witnesses.nodes import date_first_start
from pcmklog.state.renames import list_renames
from pcmklog.state.resources.tables import NO_SERVICES, index_services, list_runs
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib

MAX_CHANGES = 200  # the latest are examined
MAX_RESTRUCTURINGS = 12  # each needs a CIB parsed
FIRST_CONFIGURATION_S = 600.0
MAINTENANCE = ("maintenance", "maintenance-mode")
HOLDS = (*MAINTENANCE, "standby", "is-managed", "target-role")
STARTUP_S = 120.0  # from the start of the first node to the first run of the scheduler

Switch = tuple[WorkStep, bool]
"""A hold, and whether it was set or ended."""


def load_cib_before(store: Store, at: float) -> Cib | None:
    """Return the CIB that was in force just before a time; the scheduler's inputs have only whole seconds."""
    earlier = (saved for saved in reversed(list_inputs(store)) if saved.is_exact and (saved.ts or inf) <= at - 1)
    return load_cib(store, saved.source) if (saved := next(earlier, None)) else None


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
    structure = [step for step in _list_restructurings(store, changes) if not _is_first_configuration(store, step)]
    holds = _join_switches([*_list_switches(store, changes), *_end_holds(structure)], renames)
    renamed = {name for step in renames for name in (step.old, step.new) if name}
    return [
        *holds,
        *renames,
        *_list_idle_ends(store, changes, holds),
        *(step for step in structure if step.subject not in renamed and not _is_part_of_creation(step, structure)),
        *_list_replacements(store, changes),
        *_list_single_changes(store, changes),
        *(
            step
            for stop in node_steps
            if stop.kind == "all-stopped"
            for step in _compare_across_stop(store, stop, node_steps)
        ),
    ]


def _is_part_of_creation(step: WorkStep, structure: Sequence[WorkStep]) -> bool:
    created = (other.ts for other in structure if (other.kind, other.subject) == ("created", step.subject))
    return step.kind == "regrouped" and any(0 <= step.ts - at <= SETTLING_S for at in created)


def _list_idle_ends(store: Store, changes: Sequence[Change], holds: Sequence[WorkStep]) -> Iterator[WorkStep]:
    """Yield the attempts to end a maintenance that was not set."""
    tries = [
        WorkStep(change.ts, "idle-end", change.proof)
        for change in changes
        if [(value.name in MAINTENANCE, value.is_added, parse_bool(value.new or "")) for value in change.values]
        == [(True, True, False)]
    ]
    commands = list_commands(store, "idle-end", -inf, inf)
    tries += (WorkStep(command.ts, "idle-end", command.proof, command=command) for command in commands)
    for step in tries[-MAX_RESTRUCTURINGS:]:
        own = (hold for hold in holds if hold.kind in ("maintenance", "unmanaged"))
        if not any(hold.ts <= step.ts <= (hold.until or inf) + STARTUP_S for hold in own):
            cib = load_cib_before(store, step.ts)
            if cib and not _has_maintenance(cib):
                yield step


def _has_maintenance(cib: Cib) -> bool:
    sets = *(node.attributes for node in cib.nodes.values()), *(resource.meta for resource in cib.resources.values())
    is_partly = any(values.flag("maintenance") or not values.flag("is-managed", default=True) for values in sets)
    return is_partly or cib.properties.flag("maintenance-mode")


def _list_switches(store: Store, changes: Sequence[Change]) -> Iterator[Switch]:
    for setting in list_changes(store, "maintenance-mode"):
        if setting.ts > -inf:
            yield WorkStep(setting.ts, "maintenance", setting.proof), is_on(setting)
    in_standby = set()
    for change in changes:
        for value in change.values:
            if switch := _read_switch(store, change, value):
                in_standby.add(switch[0].node)
                yield switch
    for node, intervals in group_intervals(store, "standby").items():  # one until the next boot is in no change
        for interval in () if node in in_standby else intervals:
            if interval.proof is not None and interval.value in ("yes", "no"):
                yield WorkStep(interval.since, "standby", interval.proof, node), interval.value == "yes"


def _read_switch(store: Store, change: Change, value: ValueChange) -> Switch | None:
    step, new = WorkStep(change.ts, "", change.get_proof(value.element_id)), value.new or ""
    if value.kind == "node attribute" and (name := value.name.rpartition("-")[2]) in ("standby", "maintenance"):
        node = _name_node(store, value.owner, change.ts)
        kind, subject = ("standby", "") if name == "standby" else ("unmanaged", node)
        return step._replace(kind=kind, node=node, subject=subject), parse_bool(new)
    if value.kind != "meta":
        return None
    if value.name == "target-role":
        return step._replace(kind="disabled", subject=value.owner), new.lower() == "stopped"
    if value.name in ("maintenance", "is-managed"):
        is_set = parse_bool(new) if value.name == "maintenance" else not parse_bool(new, default=True)
        usual = "false" if value.name == "maintenance" else "true"
        return step._replace(kind="unmanaged", subject=value.owner, setting=value.name, old=usual), is_set
    return None


def _name_node(store: Store, key: str, at: float) -> str:
    """Return the name of a node whose id a change has."""
    if not key.isdecimal():
        return key
    known = map_member_names(store).get(key, "")
    cib = None if known else load_cib_before(store, at)
    return known or next((node.name for node in (cib.nodes.values() if cib else ()) if node.id == key), key)


def _end_holds(structure: Iterable[WorkStep]) -> Iterator[Switch]:
    """Return that the holds of what was deleted went with it."""
    holds = {"deleted": ("disabled", "unmanaged"), "node-removed": ("standby",)}
    return ((step._replace(kind=kind), False) for step in structure for kind in holds.get(step.kind, ()))


def _join_switches(switches: Iterable[Switch], renames: Sequence[WorkStep]) -> list[WorkStep]:
    """Return each hold with its end."""
    held: dict[tuple[str, str, str], WorkStep] = {}
    over = []
    for step, is_set in sorted(switches, key=lambda switch: switch[0].ts):
        key = step.kind, step.node, step.subject
        if is_set:
            held.setdefault(key, step._replace(until=inf))
        elif hold := held.pop(key, None):
            end = next((other.ts for other in renames if other.old == step.subject and other.ts >= step.ts), step.ts)
            over.append(hold._replace(until=end, end_proof=step.proof))
    return [*over, *held.values()]


def _map_updates(store: Store) -> dict[tuple[float, str], CibUpdate]:
    return {(update.ts, update.version): update for update in list_updates(store)}


def _list_restructurings(store: Store, changes: Sequence[Change]) -> Iterator[WorkStep]:
    """Yield the resources that were created, deleted or put elsewhere, and the nodes that were removed."""
    updates = _map_updates(store)
    edited = ((change, [*filter(_is_structural, updates[change.ts, change.version].edits)]) for change in changes)
    for change, edits in [pair for pair in edited if pair[1]][-MAX_RESTRUCTURINGS:]:
        step = WorkStep(change.ts, "", change.proof)
        for edit in (edit for edit in edits if edit.tag == "node"):
            yield step._replace(kind="node-removed", node=_name_node(store, edit.id, change.ts))
        added = {edit.id: _list_primitives(edit) for edit in edits if edit.how == "added"}
        removed = {edit.id: {edit.id} for edit in edits if edit.how == "removed" and edit.tag != "node"}
        if added and removed and (cib := load_cib_before(store, change.ts)):
            removed = {name: {name, *cib.units(name)} for name in removed}
        moved = set().union(*added.values()) & set().union(*removed.values())
        yield from (step._replace(kind="regrouped", subject=name) for name in sorted(moved))
        for kind, own in (("created", added), ("deleted", removed)):
            yield from (step._replace(kind=kind, subject=name) for name in own if moved.isdisjoint(own[name]))


def _is_first_configuration(store: Store, step: WorkStep) -> bool:
    """Return whether resources were created in a cluster that had just started, and had not run a service yet."""
    if step.kind not in ("created", "replaced") or step.ts - date_first_start(store) > FIRST_CONFIGURATION_S:
        return False
    services = {name for name, service in index_services(store).items() if service.form not in NO_SERVICES}
    return not any(run.resource in services and run.first_seen < step.ts - SLACK_S for run in list_runs(store))


def _is_structural(edit: Edit) -> bool:
    return (edit.how, edit.tag) == ("removed", "node") or (edit.how in ("added", "removed") and edit.tag in RESOURCES)


def _list_primitives(edit: Edit) -> set[str]:
    return {part.id for part in (edit, *edit.inside) if part.tag == "primitive"}


def _list_replacements(store: Store, changes: Sequence[Change]) -> Iterator[WorkStep]:
    """Yield the replacements of the whole configuration; one that takes earlier changes back is a restore.

    pcs replaces it for small changes too, so without its command only a restore counts.
    """
    updates = _map_updates(store)
    used: set[Activity] = set()
    for previous, change in pairwise((None, *changes)):
        step = add_command(store, WorkStep(change.ts, "replaced", change.proof))
        is_asked = (
            step.command
            and step.command not in used
            and change.command.endswith(step.command.subject if change.command else "")
        )
        used.update(filter(None, [step.command]))
        update = updates[change.ts, change.version]
        is_whole = is_asked or (not change.command and update.is_replacement)
        if is_whole and previous and _takes_back(update, change, previous):
            yield step._replace(kind="restored", command=step.command if is_asked else None)
        elif is_asked and not _is_first_configuration(store, step):
            yield step


def _takes_back(update: CibUpdate, change: Change, previous: Change) -> bool:
    """Return whether a change undoes a setting of the one before it, other than a standby or the like."""
    values = {value.element_id: value.new for value in change.values}
    settings = [value for value in previous.values if not value.name.endswith(HOLDS) and value.kind != "operation"]
    removed = {edit.id for edit in update.edits if edit.how == "removed" and edit.tag.endswith("_attributes")}
    is_reset = any(values.get(value.element_id, "") == value.old for value in settings)
    return is_reset or bool(settings and removed.intersection(previous.ids))


def _list_single_changes(store: Store, changes: Sequence[Change]) -> Iterator[WorkStep]:
    for change in changes:
        for value in (value for value in change.values if value.name.endswith(("pcmk_host_list", "pcmk_host_map"))):
            yield WorkStep(change.ts, "fence-list", change.proof, subject=value.owner)
    for change in read_changes(store):
        for value in (value for value in change.values if value.name == "have-watchdog" and value.old and value.new):
            yield WorkStep(change.ts, "sbd-enabled" if value.new == "true" else "sbd-disabled", change.proof)
    for event in store.events("cib.upgraded"):
        if event.ts is not None and "node" in event.fields:
            yield WorkStep(event.ts, "schema", event.id)


def _compare_across_stop(store: Store, stop: WorkStep, node_steps: Sequence[WorkStep]) -> Iterator[WorkStep]:
    """Yield that the cluster came back from a full stop without its CIB, or with a saved one."""
    if stop.until is None or stop.until == inf:
        return
    events = store.events("cib.emptied", "cib.digest_wrong")
    signs = [event for event in events if stop.until <= (event.ts or inf) + SLACK_S <= stop.until + STARTUP_S]
    emptied = [event for event in signs if event.kind == "cib.emptied"]
    for kind, lines in (("set-up", emptied), ("restored", signs)):
        commands = list_commands(store, kind, stop.ts - STARTUP_S, stop.until)
        if commands and (lines or kind == "restored"):
            yield WorkStep(stop.until, kind, lines[0].id if lines else commands[0].proof, command=commands[0])
            return
    # Without a command: a node that was not rebooted does not lose its CIB, or the digest of that, by accident.
    stopped = {step.node for step in node_steps if step.kind == "stop" and step.covers(stop.ts)}
    if not any(step.kind == "reboot" and stop.covers(step.ts) for step in node_steps):
        unsigned = [event for event in signs if event.text.startswith("No on-disk digest")]
        for kind, lines in (("set-up", emptied), ("restored", unsigned)):
            if {event.node for event in lines} >= stopped:
                yield WorkStep(stop.until, kind, lines[0].id)
                return
