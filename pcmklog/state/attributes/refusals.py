"""The values that logged commands were to set.  If sudo refuses one, or it fails, the attribute keeps its old value."""

from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.attributes.witnesses import CLUSTER, Assignment
from pcmklog.state.host.commands.logged import Command, read_commands, read_refused_commands
from pcmklog.store import Store, once

SETTER = compile_lazily(r"(?:^|/)(?:crm_attribute|attrd_updater) ")
NAME = compile_lazily(r" (?:-n|--name)[ =]+(\S+)")
VALUE = compile_lazily(r" (?:-v|-U|--update)[ =]+(\S+)")
NODE = compile_lazily(r" (?:-N|--node)[ =]+(\S+)")


class RefusedWrite(NamedTuple):
    """A value that was not set, the command for it, and sudo's reason."""

    wanted: Assignment
    command: Command
    reason: str


def parse_assignment(command: Command) -> Assignment | None:
    """Return the value that a command is to set; None if it sets none."""
    name, value, node = (pattern.search(command.text) for pattern in (NAME, VALUE, NODE))
    if not (name and value and SETTER.search(command.text)):
        return None
    own = command.node or CLUSTER if "attrd_updater" in command.text else CLUSTER
    return Assignment(command.ts, name[1], node[1] if node else own, value[1], command.proof)


@once
def list_permitted_writes(store: Store) -> list[tuple[Assignment, Command]]:
    """Return the writes that sudo allowed, in order of time; whether they worked is not logged."""
    parsed = ((parse_assignment(command), command) for command in read_commands(store) if command.logged_by != "tool")
    return [(wanted, command) for wanted, command in parsed if wanted]


@once
def list_refused_writes(store: Store) -> list[RefusedWrite]:
    """Return the refused writes in order of time."""
    refused = ((parse_assignment(command), command, reason) for command, reason in read_refused_commands(store))
    return [RefusedWrite(wanted, command, reason) for wanted, command, reason in refused if wanted]
