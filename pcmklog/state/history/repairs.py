"""Decide whether a change was repaired, and whether a step was taken.

A log has a command and not its result, so a command shows an intent.  It counts as a repair only if its effect is seen,
which is that what failed has worked again on that node, or if it is the exact inverse.  That has to hold on each node.
"""

import posixpath
from collections.abc import Callable, Iterable
from itertools import takewhile
from math import inf
from operator import attrgetter
from typing import Literal, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line
from pcmklog.parsers.cib.values import parse_duration_ms
from pcmklog.state.config.values import HIDDEN
from pcmklog.state.history.change import ANY, Change, is_on
from pcmklog.state.history.changes import ChangeHistory, End, takes_rules_back
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.commands.copies import list_copies
from pcmklog.state.host.commands.effects import is_opposite, list_commands, list_script_effects
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.substitutions import DELETION, split_sed

OF_METADATA = ("created", "mode", "owner", "opened")
"""The effects that bring back no content."""
COPIERS = ("cp", "install", "ln", "mv", "rsync", "scp")
CLEARED_BITS, SET_BITS = (compile_lazily(rf"([ugoa]*){sign}([rwx]+)") for sign in ("-", r"\+"))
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
    inverses = (undo for undo in later if is_inverse(undo, change))
    if change.kind == "written":
        inverses = (undo for undo in inverses if undo.kind != "removed" or not _has_overwritten(change, history))
    if inverse := next(inverses, None):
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
    if later.kind == "removed":
        return later.target == first.target and _may_add_override(first)
    if ANY in (first.old, first.new, later.old):
        return False
    return later.new == first.old if later.new else _removes_addition(later, first)


def _may_add_override(change: Change) -> bool:
    """Return whether a command wrote a whole file where the files that override others are, and so may have made it."""
    act, call = change.activity, change.call
    is_redirected = not call.program and ">" in act.subject
    is_whole = is_redirected or call.program in COPIERS or (call.program == "tee" and not call.has("-a", "--append"))
    is_override = change.target.startswith("/etc/systemd/") or ".d/" in change.target
    return is_override and is_whole and change.old == ANY and not act.is_equivalent


def _removes_addition(later: Change, first: Change) -> bool:
    """Return whether an edit takes out just the line or the text that an earlier one added."""
    if first.activity.is_equivalent:  # a tool may have replaced a line with it
        return False
    if later.call.program == "sed" and DELETION.fullmatch(split_sed(later.call)[0]):
        return not first.old
    return first.new.replace(later.old, "", 1) == first.old


def _has_overwritten(change: Change, history: ChangeHistory) -> bool:
    """Return whether an earlier command shows that the file which a change wrote was there before."""
    acts = history.undated if change.activity.is_undated else history.list_between(-inf, change.ts)
    earlier = (act for act in takewhile(lambda act: act.activity != change.activity, acts) if is_on(act, change.node))
    uses = [act for act in earlier if change.target in (act.target, *act.call.operands)]
    return bool(uses) and uses[-1].kind != "removed"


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
