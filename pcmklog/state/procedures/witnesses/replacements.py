"""The steps that give the cluster a whole new CIB: while it runs, or on the disks of its stopped nodes."""

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.common.windows import JOIN_S, SAME_MOMENT_S
from pcmklog.state.config.changes import Change
from pcmklog.state.config.edit_wording import SETS
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.logged import FOLDER
from pcmklog.state.procedures.model import WorkStep
from pcmklog.state.procedures.witnesses.cib_history import is_first_configuration, map_updates
from pcmklog.state.procedures.witnesses.commands import add_command, list_commands
from pcmklog.state.procedures.witnesses.holds import HOLDS
from pcmklog.store import Store


def list_replacements(store: Store, changes: Sequence[Change]) -> Iterator[WorkStep]:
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


def compare_across_stop(store: Store, stop: WorkStep, node_steps: Sequence[WorkStep]) -> Iterator[WorkStep]:
    """Yield that the cluster came back from a full stop without its CIB, or with a saved one."""
    if stop.until is None or stop.until == inf:
        return
    events = store.events("cib.emptied", "cib.digest_wrong")
    signs = [event for event in events if stop.until <= (event.ts or inf) + SAME_MOMENT_S <= stop.until + JOIN_S]
    emptied = [event for event in signs if event.kind == "cib.emptied"]
    for kind, lines in (("set-up", emptied), ("restored", signs)):
        commands = list_commands(store, kind, stop.ts - JOIN_S, stop.until)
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
