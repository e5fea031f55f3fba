"""Find out from the history whether somebody has already taken a step."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from itertools import product
from math import inf
from operator import attrgetter

from pcmklog.model import Line
from pcmklog.state.history.change import Change, is_on
from pcmklog.state.history.changes import ChangeHistory
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.commands.effects import list_effects
from pcmklog.state.host.commands.kinds import is_command_of_kind

get_effect = attrgetter("kind", "target", "detail", "old", "new")


def find_done(commands: Sequence[str], nodes: Collection[str], since: float, history: ChangeHistory) -> list[Change]:
    """Return the changes after a time that did on some nodes all that the commands would do; else none.

    A change counts only while it is the last of its thing.
    """
    wanted = [one for text in commands for one in list_effects(Activity(since, None, "command", "", text, Line(0, 0)))]
    later = history.list_between(since, inf)[::-1] if wanted else ()
    done = []
    for node, change in product(nodes, wanted):
        last = next((one for one in later if is_on(one, node) and get_effect(one) == get_effect(change)), None)
        if last is None or history.find_end(last).at < inf:
            return []
        done.append(last)
    return done


def clears_failure(command: str, names: Collection[str]) -> bool:
    """Return whether a command is a cleanup that is not limited to other resources or nodes than those named.

    >>> [clears_failure(one, {"db", "n1"}) for one in ("crm_resource --cleanup", "pcs resource cleanup db node=n2")]
    [True, False]
    """
    command = re.sub(r"^timeout \S+ ", "", command)
    words = (word.rpartition("=")[2] for word in command.split()[1:])
    limits = {word for word in words if not word.startswith("-")} - {"resource", "cleanup", "refresh"}
    return is_command_of_kind(command, "clears_failures") and limits <= {*names}
