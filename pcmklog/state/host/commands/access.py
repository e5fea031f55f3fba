"""Decide whether a command took a path from a service: by its owner and mode, or by deleting some files."""

import posixpath
import re
from collections.abc import Collection, Iterable
from fnmatch import fnmatchcase
from itertools import pairwise

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.history.change import Change, is_within

READ_WRITE, SEARCH = 0o6, 0o1

SOCKET = compile_lazily(r"\.sock(?:et)?$|/\.s\.[^/]*\d$")
NAME_TESTS = ("-name", "-iname", "-path", "-ipath", "-wholename")
EXCLUSIONS = ("-x", "-X", "--protect")


def denies_access(effects: Iterable[Change], accounts: Collection[str], *, is_folder: bool = False) -> bool | None:
    """Return whether the effects of one command on one path shut a service out; None if they leave that open.

    A service whose `accounts` are not known is taken not to run as root, whom no mode denies.  A folder is entered
    by its execute bit, and a recursive command is taken to be for one.
    """
    details = {effect.kind: effect for effect in effects}
    owner, group = _split_owner(details["owner"]) if "owner" in details else ("", "")
    mode = details["mode"].detail if "mode" in details else ""
    is_foreign = owner == "root" or bool(owner and accounts and owner not in accounts and not owner.isdigit())
    if not re.fullmatch(r"[0-7]{3,5}", mode):
        return True if is_foreign and not mode else None
    needs_search = is_folder or details["mode"].is_recursive
    of_owner, of_group, of_others = (
        bits & READ_WRITE if bits & SEARCH or not needs_search else 0 for bits in map(int, mode[-3:])
    )
    if owner in accounts:
        possible = {of_owner}
    elif is_foreign:
        possible = {of_group} if group in accounts else {of_others} if group == "root" else {of_group, of_others}
    else:
        possible = {of_owner, of_group, of_others}
    return False if possible == {READ_WRITE} else True if possible == {0} else None


def is_owners_only(effect: Change) -> bool:
    """Return whether a mode lets nobody but the owner read a file, and nobody run it."""
    return effect.detail.lstrip("0") in ("600", "400")


def _split_owner(effect: Change) -> tuple[str, str]:
    owner, _, group = effect.detail.partition(":")
    return ("", group or owner) if effect.call.program == "chgrp" else (owner, group)


def may_sweep(effect: Change, path: str) -> bool:
    """Return whether a path passes the tests of a `swept` effect by its name; its age and size are not known."""
    if path == effect.target or not is_within(path, effect.target):
        return False
    program, words = effect.call.program, [*effect.call.arguments]
    if program != "find":  # the cleaners leave sockets that are in use
        spared = (value for option, value in effect.call.options if option in EXCLUSIONS)
        takes_all = effect.call.has("-a", "--all")
        return not any(is_within(path, one) for one in spared) and (takes_all or not SOCKET.search(path))
    wanted: list[bool] = []
    for at, (test, value) in enumerate(pairwise(words)):
        is_negated = words[at - 1] in ("!", "-not") or words[at + 2 : at + 3] == ["-prune"]
        if test in NAME_TESTS and is_negated and (_matches(test, value, path) or is_within(path, value)):
            return False
        if test in NAME_TESTS and not is_negated:
            wanted.append(_matches(test, value, path))
        if test == "-type" and not is_negated and (value == "d" or (value == "f" and SOCKET.search(path))):
            return False
        if test == "-maxdepth" and value == "1" and not fnmatchcase(posixpath.dirname(path), effect.target):
            return False
    return any(wanted) or not wanted


def _matches(test: str, pattern: str, path: str) -> bool:
    name = posixpath.basename(path) if test in ("-name", "-iname") else path
    return fnmatchcase(name.lower(), pattern.lower()) if test.startswith("-i") else fnmatchcase(name, pattern)
