"""Decide whether a change was repaired, and whether a step was taken.

A log has a command and not its result, so a command shows an intent.  It counts as a repair only if its effect is seen,
which is that what failed has worked again on that node, or if it is the exact inverse.  That has to hold on each node.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Iterable
from math import inf
from operator import attrgetter
from typing import Literal, NamedTuple

from pcmklog.model import Line
from pcmklog.parsers.cib.values import parse_duration_ms
from pcmklog.state.config.values import HIDDEN
from pcmklog.state.history.change import ANY, Change, is_on
from pcmklog.state.history.changes import ChangeHistory, End, takes_rules_back
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.commands.copies import list_copies
from pcmklog.state.host.commands.effects import is_opposite, list_commands, list_script_effects
from pcmklog.state.host.commands.kinds import is_command_of_kind

OF_METADATA = ("created", "mode", "owner", "opened")
"""The effects that bring back no content."""
CLEARED_BITS, SET_BITS = (re.compile(rf"([ugoa]*){sign}([rwx]+)") for sign in ("-", r"\+"))
get_effect = attrgetter("kind", "target", "detail", "old", "new")

Worked = Callable[[str | None, float], float]
"""Gives the first time after a given one at which what failed worked on a node; inf if the logs show none."""


class Repair(NamedTuple):
    """What became of a change, `at` which time and `by` which other.

    stands     nothing shows its end
    gone       it was taken back, or a boot ended it
    tried      a later command may have repaired it, and nothing shows that it has
    outlived   what failed has worked again, and no log has a repair
    """

    state: Literal["stands", "gone", "tried", "outlived"] = "stands"
    at: float = inf
    by: Change | None = None


def judge_repair(change: Change, end: End, history: ChangeHistory, worked: Worked) -> Repair:
    """Return what became of a change with this end, and of the like ones on other nodes; the least repaired counts."""
    own = _judge_on_node(change, end, history, worked)
    twins = (_judge_on_node(one, history.find_end(one), history, worked) for one in history.list_twins(change))
    is_left = own.state in ("gone", "outlived") and any(one.state in ("stands", "tried") for one in twins)
    return Repair() if is_left else own


def _judge_on_node(change: Change, end: End, history: ChangeHistory, worked: Worked) -> Repair:
    if end.by is None:
        success = worked(change.node, -inf)
        return Repair("gone", end.at) if end.at < inf else Repair("outlived" if success < inf else "stands", success)
    later = [end.by, *(one for one in history.list_undos(change) if one.ts > end.by.ts)]
    if inverse := next((one for one in later if is_inverse(one, change)), None):
        return Repair("gone", end.at if inverse is end.by else inverse.ts, inverse)
    success = min(worked(change.node, end.at), worked(end.by.node, end.at))
    last = [one for one in later if one.ts <= success][-1:] or [end.by]
    return Repair("gone" if success < inf else "tried", end.at if last[0] is end.by else last[0].ts, last[0])


def is_inverse(later: Change, change: Change) -> bool:
    """Return whether a command that ends a change brings back just what was before it."""
    if change.kind == "operation":
        return parse_duration_ms(later.new) >= parse_duration_ms(change.old)
    if change.value or change.kind == "written":
        return restores(later, change)
    if change.kind == "filtered":
        return takes_rules_back(later, change)
    is_whole = later.target == change.target and later.is_recursive >= change.is_recursive
    return is_whole and _has_opposite_arguments(later, change)


def _has_opposite_arguments(later: Change, change: Change) -> bool:
    if change.kind == "moved":
        places = change.detail, posixpath.join(change.detail, posixpath.basename(change.target))
        sources = (source for source, _ in list_copies(later.call) if later.call.program == "mv")
        return any(posixpath.normpath(posixpath.join(later.activity.folder, one)) in places for one in sources)
    if (change.kind, later.kind) == ("mode", "opened"):
        cleared, given = CLEARED_BITS.fullmatch(change.detail), SET_BITS.fullmatch(later.detail)
        return bool(cleared and given and given[1] in (cleared[1], "a") and {*cleared[2]} <= {*given[2]})
    return is_opposite(later.kind, change.kind)


def restores(later: Change, first: Change) -> bool:
    """Return whether a change that ends another brings back the value or the text before that."""
    if first.value:
        return first.value.is_added if not later.new else later.new == first.old != HIDDEN
    if first.kind != "written":
        return False
    if later.kind == "removed":  # only a file that overrides another has a former state without it
        return later.target.startswith("/etc/systemd/") or ".d/" in later.target
    return ANY not in (first.new, later.old) and later.new in (first.old, "")


def is_attempt(later: Change, change: Change) -> bool:
    """Return whether a later command may well leave a change as it is, as a `chown` does a deleted file."""
    return later.kind in OF_METADATA and later.kind != change.kind and not is_inverse(later, change)


def find_done(commands: Iterable[tuple[str, str]], since: float, history: ChangeHistory) -> list[Change]:
    """Return the changes after a time that did all that some commands would do, each on its node; else none.

    A command whose effect is not known has to be logged itself.  A change counts only while it is in force.
    """
    done, later = [], history.list_between(since, inf)[::-1]
    for command, node in commands:
        if is_command_of_kind(f"{command} ", "only_reads", "only_looks") and ">" not in command:
            continue
        act = Activity(since, node, "command", "", command, Line(0, 0), tool="shell")
        wanted = list_script_effects(act) or [
            one._replace(new=" ".join(one.call.arguments)) for one in list_commands(act)
        ]
        if not wanted:
            return []
        for change in wanted:
            last = next((one for one in later if is_on(one, node) and get_effect(one) == get_effect(change)), None)
            if last is None or history.find_end(last).at < inf:
                return []
            done.append(last)
    return done
