"""Tell whether a command that deletes some of the files in a folder may have taken a certain one."""

import posixpath
from fnmatch import fnmatchcase
from itertools import pairwise

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.history.change import Change, is_within

SOCKET = compile_lazily(r"\.sock(?:et)?$|/\.s\.[^/]*\d$")
NAME_TESTS = ("-name", "-iname", "-path", "-ipath", "-wholename")
EXCLUSIONS = ("-x", "-X", "--protect")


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
