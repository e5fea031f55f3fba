"""Find the logged command that asked for a step."""

import re
from bisect import bisect_left, bisect_right
from operator import attrgetter

from pcmklog.common.windows import COMMAND_EFFECT_S, SAME_MOMENT_S
from pcmklog.state.config.changes import WORD
from pcmklog.state.host.actions.activities import Activity, read_administration
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.procedures.model import WorkStep, load_step_kinds
from pcmklog.store import Store

CLUSTER_WIDE_COMMAND_S = 600.0  # that a command takes which works on all nodes
LOCAL_KINDS = ("stop", "reboot", "standby", "by-hand")  # whose commands are for the own node, or one that they name


def list_commands(store: Store, kind: str, since: float, until: float) -> list[Activity]:
    """Return the commands of a time range that ask for a kind of step, in order of time."""
    entry, every = load_step_kinds()[kind], read_administration(store)
    first, last = bisect_left(every, since, key=attrgetter("ts")), bisect_right(every, until, key=attrgetter("ts"))
    return [
        command
        for command in every[first:last]
        if command.kind == "command"
        and (
            ("command" in entry and re.search(entry["command"], command.subject))
            or ("command_kinds" in entry and is_command_of_kind(command.subject, *entry["command_kinds"]))
        )
    ]


def add_command(store: Store, step: WorkStep) -> WorkStep:
    """Return a step with the last command that asked for it; that of a person counts before what it made pcsd run."""
    if step.command:
        return step
    earlier = list_commands(store, step.kind, step.ts - CLUSTER_WIDE_COMMAND_S, step.ts + SAME_MOMENT_S)
    own = [
        typed for typed in earlier if step.ts <= (typed.until or typed.ts) + COMMAND_EFFECT_S and _is_for(typed, step)
    ]
    return step._replace(
        command=max(own, key=lambda typed: (typed.ts <= step.ts, typed.user != "pcsd", typed.ts), default=None)
    )


def _is_for(command: Activity, step: WorkStep) -> bool:
    if step.kind not in (*LOCAL_KINDS, "fence", "fence-failed"):
        return True
    is_local = step.kind in LOCAL_KINDS and command.node == step.node
    return is_local or not {step.node, "--all"}.isdisjoint(WORD.findall(command.subject))
