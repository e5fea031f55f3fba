"""Find out from the history whether somebody has already taken a step."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from itertools import product
from math import inf
from operator import attrgetter

from pcmklog.model import Line
from pcmklog.state.history.change import Change, is_on
from pcmklog.state.history.changes import ChangeHistory
from pcmklog.state.host.activity import Activity
from pcmklog.state.host.commands.effects import list_effects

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
