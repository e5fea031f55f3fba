"""Find out from the history whether somebody has already taken a step."""

import re
from collections.abc import Collection, Sequence

from pcmklog.model import AdviceStep
from pcmklog.state.history.change import Change
from pcmklog.state.history.changes import ChangeHistory
from pcmklog.state.history.repairs import find_done
from pcmklog.state.host.commands.kinds import is_command_of_kind


def find_step_done(
    step: AdviceStep, own: Sequence[str], everyone: Sequence[str], since: float, history: ChangeHistory
) -> list[Change]:
    """Return the changes that did each changing command of a step on each of its nodes; else none.

    A command that names no node is for the `own` nodes of the step.
    """
    commands: list[tuple[str, str]] = []
    for line, on, named in step.changes:
        nodes = everyone if on == "each" else re.split(", | and ", named) if named else own
        if on not in ("each", "node", "any") or not nodes:
            return []
        commands += ((line, node) for node in (nodes[:1] if on == "any" else nodes))
    return find_done(commands, since, history)


def clears_failure(command: str, names: Collection[str]) -> bool:
    """Return whether a command is a cleanup that is not limited to other resources or nodes than those named.

    >>> [clears_failure(one, {"db", "n1"}) for one in ("crm_resource --cleanup", "pcs resource cleanup db node=n2")]
    [True, False]
    """
    command = re.sub(r"^timeout \S+ ", "", command)
    words = (word.rpartition("=")[2] for word in command.split()[1:])
    limits = {word for word in words if not word.startswith("-")} - {"resource", "cleanup", "refresh"}
    return is_command_of_kind(command, "clears_failures") and limits <= {*names}
