"""What the logged commands did to which path, unit, package, account or link, by `effects.toml`.

A log has a command and not its result, so an effect is what the command does if it succeeds.
"""

from __future__ import annotations

import posixpath
import re
import shlex
from collections.abc import Iterable, Iterator, Mapping, Sequence
from fnmatch import fnmatchcase
from functools import cache
from itertools import groupby, pairwise, takewhile
from typing import Any, NamedTuple

from pcmklog import packaged
from pcmklog.state.host.activities import Activity, read_administration
from pcmklog.store import Store, once

ON_NAMES = ("masked", "unmasked", "uninstalled", "installed", "account-", "link-")
"""How the kinds of effects begin whose target is no path."""
SHELLS = frozenset({"sh", "bash", "dash", "ksh", "zsh", "su"})
SEPARATORS = frozenset({";", "&&", "||", "|", "&"})
REDIRECTIONS = frozenset({">", ">>"})
SSH_VALUED = ("-i", "-l", "-o", "-p", "-F", "-J")
RECURSIVE = re.compile(r"(?:^| )(?:-[a-zA-Z]*R|--recursive)")
SYMBOLIC_MODE = re.compile(r"-[rwx]+")  # looks like an option
SUBSCRIPTS = {"last": slice(-1, None), "but first": slice(1, None), "but last": slice(-1)}
PIPED_REMOVAL = re.compile(r"(\bfind [^|;&]*)\| *xargs(?: -\S+)* (?:\S*/)?rm\b[^|;&]*")
TEMPORARY = ("/tmp", "/var/tmp")  # noqa: S108 - systemd: tmpfiles.d/tmp.conf
MAX_DEPTH = 4  # of commands inside of commands
MAX_COMMAND_CHARS = 2000


class Effect(NamedTuple):
    """What an activity did to a `target` on a node; `detail` is the new mode, owner or place."""

    kind: str
    target: str
    node: str | None
    activity: Activity
    detail: str = ""
    is_recursive: bool = False

    @property
    def ts(self) -> float:
        return self.activity.ts


@once
def read_effects(store: Store) -> list[Effect]:
    """Return the effects of all commands and changes of packages, in order of time."""
    return [effect for activity in read_administration(store) for effect in list_effects(activity)]


def list_effects(activity: Activity) -> list[Effect]:
    """Return what an activity did, also through a shell or through ssh."""
    if activity.kind == "package":
        return [
            Effect("uninstalled" if activity.is_removal else "installed", activity.subject, activity.node, activity)
        ]
    if len(activity.subject) > MAX_COMMAND_CHARS:
        return []
    return [*_read_script(activity.subject, _Place(activity, activity.node, activity.folder))]


def list_script_effects(activity: Activity) -> list[Effect]:
    """Return what an activity did whose subject is a line for a shell, as that of a job is."""
    place = _Place(activity, activity.node, activity.folder, depth=1)
    return [*_read_script(activity.subject, place)] if len(activity.subject) <= MAX_COMMAND_CHARS else []


def list_commands(activity: Activity) -> list[Effect]:
    """Return each program that a command line ran, as an effect `ran` whose detail is that command alone."""
    if activity.kind != "command" or len(activity.subject) > MAX_COMMAND_CHARS:
        return []
    place = _Place(activity, activity.node, activity.folder, lists_commands=True)
    return [one for one in _read_script(activity.subject, place) if one.kind == "ran"]


def is_undone(effect: Effect, later: Iterable[Effect], *, has_booted: bool) -> bool:
    """Return whether a boot, or one of the effects of later commands, has ended an effect."""
    kinds = _load_table()["undone_by"].get(effect.kind, ())
    if has_booted and ("boot" in kinds or effect.target.startswith(("/run/", "/var/run/"))):
        return True
    return any(one.kind in kinds and one.activity is not effect.activity and _undoes(one, effect) for one in later)


def is_within(path: str, folder: str) -> bool:
    """Return whether a path is a folder or lies in it; the folder may have the wildcards of a shell.

    >>> is_within("/srv/a/b", "/srv/a"), is_within("/srv/ab", "/srv/a"), is_within("/srv/a/b", "/srv/*")
    (True, False, True)
    """
    parts, wanted = path.rstrip("/").split("/"), folder.rstrip("/").split("/")
    return len(parts) >= len(wanted) and all(map(fnmatchcase, parts, wanted))


def _undoes(later: Effect, effect: Effect) -> bool:
    if effect.kind in ("removed", "moved"):  # whatever is put there needs the folder, and a copied folder may have it
        is_copied = later.kind == "written" and is_within(effect.target, later.target)
        return is_copied or is_within(later.target, effect.target)
    is_wide = later.is_recursive or later.kind in ("removed", "mounted")
    return later.target == effect.target or (is_wide and is_within(effect.target, later.target))


class _Place(NamedTuple):
    """Where a part of a command runs, and inside of how many others."""

    activity: Activity
    node: str | None
    folder: str
    depth: int = 0
    lists_commands: bool = False

    def resolve(self, path: str) -> str:
        """Return a path as an absolute one; empty if that is not known."""
        is_known = (path.startswith("/") or self.folder) and not re.search(r"^$|^~|[$`]|^[^/]*:", path)
        return posixpath.normpath(posixpath.join(self.folder, path)) if is_known else ""


def _read_script(text: str, place: _Place) -> Iterator[Effect]:
    """Yield the effects of a command line; only inside of a shell do `;` and `>` mean something."""
    text = PIPED_REMOVAL.sub(r"\1 -delete ", text)
    lexer = shlex.shlex(text, posix=True, punctuation_chars=place.depth > 0)
    lexer.whitespace_split, lexer.commenters = True, ""
    try:
        words = [*lexer]
    except ValueError:  # sudo before 1.9.13 logs the arguments without quotes
        words = text.split()
    if not place.depth:
        yield from _read_command(words, place)
        return
    for command in ([*group] for is_between, group in groupby(words, SEPARATORS.__contains__) if not is_between):
        if command[0] == "cd":
            place = place._replace(folder=place.resolve(command[-1]) if command[1:] else "")
        cut = next((at for at, word in enumerate(command) if word[:1] in "<>" and word), len(command))
        yield from _read_command(command[: cut - (command[cut - 1] == "2" and cut < len(command))], place)
        files = (place.resolve(name) for sign, name in pairwise(command) if sign in REDIRECTIONS)
        yield from (Effect("written", one, place.node, place.activity) for one in files if one not in ("", "/dev/null"))


def _read_command(words: Sequence[str], place: _Place) -> Iterator[Effect]:
    if not words or place.depth > MAX_DEPTH:
        return
    program, arguments, table = posixpath.basename(words[0]), words[1:], _load_table()
    inner = place._replace(depth=place.depth + 1)
    if program in SHELLS:
        if at := next((at for at, word in enumerate(arguments, 1) if re.fullmatch(r"-[a-z]*c", word)), None):
            yield from _read_script(" ".join(arguments[at:]), inner)
    elif program == "ssh":
        if rest := _skip_options(arguments, SSH_VALUED):
            yield from _read_script(" ".join(rest[1:]), inner._replace(node=rest[0].rpartition("@")[2], folder=""))
    elif program in table["wrappers"]:
        yield from _read_command(_skip_options(arguments, table["wrappers"][program]), inner)
    elif place.lists_commands:
        yield Effect("ran", program, place.node, place.activity, shlex.join((program, *arguments)))
    else:
        yield from _apply_entries(program, arguments, place)


def _apply_entries(program: str, arguments: Sequence[str], place: _Place) -> Iterator[Effect]:
    for entry in _index_entries().get(program, ()):
        if re.search(entry.get("when", ""), " ".join(arguments)):
            yield from _apply_entry(entry, program, arguments, place) if "effect" in entry else ()
            if not entry.get("also"):
                return


def _skip_options(words: Sequence[str], valued: Sequence[str]) -> Sequence[str]:
    """Return the words from the first that is no option and no variable."""
    at = 0
    while at < len(words) and re.match(r"-|\w+=", words[at]):
        at += 2 if words[at] in valued else 1
    return words[at:]


def _apply_entry(entry: Mapping[str, Any], program: str, arguments: Sequence[str], place: _Place) -> Iterator[Effect]:
    kind, text, valued = entry["effect"], " ".join(arguments), entry.get("valued", ())
    free = (word for before, word in zip(("", *arguments), arguments, strict=False) if before not in valued)
    has_mode = entry["programs"] == ["chmod"]
    operands = [word for word in free if not word.startswith("-") or (has_mode and SYMBOLIC_MODE.fullmatch(word))]
    if entry.get("targets") == "leading":
        operands = [*takewhile(lambda word: not word.startswith(("-", "!", "(")), arguments)]
    elif entry.get("targets") == "temporary":
        operands = [*TEMPORARY]
    if not operands and "target" not in entry:
        return
    for target in _select_targets(entry, operands, text):
        which = entry.get("detail")
        detail = shlex.join((program, *arguments)) if which == "command" else _select_detail(which, operands, text)
        if kind == "moved":
            detail = place.resolve(_name_copy(target, detail)) or detail
        if name := target.removesuffix(".service") if kind.startswith(ON_NAMES) else place.resolve(target):
            yield Effect(kind, name, place.node, place.activity, detail, RECURSIVE.search(text) is not None)


def _select_targets(entry: Mapping[str, Any], operands: Sequence[str], text: str) -> Sequence[str]:
    if "target" in entry:
        return [found[1] + entry.get("suffix", "")] if (found := re.search(entry["target"], text)) else []
    if entry.get("targets") == "copy":
        return [_name_copy(source, operands[-1]) for source in operands[:-1]]
    return operands[SUBSCRIPTS.get(entry.get("targets", ""), slice(None))]


def _select_detail(which: str | None, operands: Sequence[str], text: str) -> str:
    if which in ("first", "last"):
        return operands[0 if which == "first" else -1]
    return found[1] if which and (found := re.search(which, text)) else ""


def _name_copy(source: str, destination: str) -> str:
    return destination + posixpath.basename(source) if destination.endswith("/") else destination


@cache
def _index_entries() -> Mapping[str, list[Mapping[str, Any]]]:
    entries: dict[str, list[Mapping[str, Any]]] = {}
    for entry in _load_table()["command"]:
        for program in entry["programs"]:
            entries.setdefault(program, []).append(entry)
    return entries


@cache
def _load_table() -> Mapping[str, Any]:
    return packaged.table("pcmklog.state.host.commands", "effects.toml")
