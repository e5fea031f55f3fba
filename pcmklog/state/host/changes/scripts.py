"""Tell what a line for a shell runs and names, and whether it only reads."""

import posixpath
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import lru_cache
from itertools import dropwhile
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.changes.change import HostChange
from pcmklog.state.host.commands.effects import MAX_DEPTH, SHELLS, VARIABLE, list_script_effects
from pcmklog.state.host.commands.kinds import is_command_of_kind, list_paths
from pcmklog.state.host.commands.options import parse_call, split_script

KEYWORDS = frozenset(("if", "then", "elif", "else", "while", "until", "do", "!", "{", "time", "command"))
WRAPPERS = frozenset(("sudo", "env", "nohup", "exec", "nice", "ionice"))
SCRIPT_OPTION = compile_lazily(r"-[a-z]*c")
NO_FILES = ("/dev/null", "/dev/stdout", "/dev/stderr", "/dev/tty")
UNIT_NAME = compile_lazily(r"[\w@][\w@.:\\-]*")
LIKE_COMMAND = compile_lazily(r"^(?:/|(?:systemctl|service|pcs|crm) )| [-/]")
"""In the title of a resource that is its command, and not just a name for it."""
LIST_ITEM = compile_lazily(r"""'((?:\\.|[^'\\])*)'|"((?:\\.|[^"\\])*)\"""")
ESCAPE = compile_lazily(r"""\\(['"\\])""")


class Script(NamedTuple):
    """The first program of a command line that may change something, and what all such programs name."""

    program: str
    targets: tuple[str, ...]


def add_command(change: HostChange, command: str, folder: str = "") -> HostChange | None:
    """Return a change with its command and what that names; None if the command only reads.

    A change without an `action` gets the name of the program.
    """
    if (script := parse_script(command, folder)) is None:
        return None
    targets = tuple(dict.fromkeys((*script.targets, *change.targets)))
    return replace(change, action=change.action or script.program, targets=targets, command=command, folder=folder)


@lru_cache(4096)  # tools run the same commands again and again
def parse_script(text: str, folder: str = "") -> Script | None:
    """Return what a command line does that was run in a folder; None if it only reads.

    >>> parse_script("ls /etc | grep x"), parse_script("cd /etc; echo 1 >a.conf && sudo systemctl restart nginx")
    (None, Script(program='echo', targets=('/etc/a.conf', 'nginx')))
    """
    if not (changing := [*_list_changing(text, 0)]):
        return None
    effects = list_script_effects(Activity(0.0, None, "command", "", text, Line(0, 0), folder=folder))
    targets = [effect.target for effect in effects] + [name for words in changing for name in _list_named(words)]
    return Script(changing[0][0], tuple(dict.fromkeys(name for name in targets if name not in NO_FILES)))


def split_list(value: str) -> list[str]:
    """Return the items of a list or tuple as Python prints it; another value is a list of one."""
    if value.startswith(("[", "(")) and value.endswith(("]", ")")):
        return [ESCAPE.sub(r"\1", single or double) for single, double in LIST_ITEM.findall(value)]
    return [value] if value else []


def _list_changing(text: str, depth: int) -> Iterator[list[str]]:
    """Yield the words of the commands that write a file, or are not known to only read."""
    for typed, outputs in split_script(text):
        words = _unwrap(typed)
        writes = any(path not in NO_FILES for path in outputs)
        script = [*dropwhile(lambda word: not SCRIPT_OPTION.fullmatch(word), words)][1:]
        if script and words[0] in SHELLS and depth < MAX_DEPTH and not writes:
            yield from _list_changing(script[0] if " " in script[0] else " ".join(script), depth + 1)
        elif writes or (words and not is_command_of_kind(" ".join(words) + " ", "only_reads", "only_looks")):
            yield words or [":"]


def _unwrap(words: Sequence[str]) -> list[str]:
    """Return a command without the variables, keywords and wrappers before it, and without its program's folder."""
    for _ in range(MAX_DEPTH):
        words = [*dropwhile(lambda word: word in KEYWORDS or VARIABLE.match(word), words)]
        if not words or (program := posixpath.basename(words[0])) not in WRAPPERS:
            break
        words = parse_call(program, words[1:]).operands
    return [posixpath.basename(words[0]) or words[0], *words[1:]] if words else []


def _list_named(words: Sequence[str]) -> list[str]:
    paths = list_paths(" ".join(word for word in words if " " not in word))
    if words[0] not in ("systemctl", "service"):
        return paths
    operands = parse_call(words[0], words[1:]).operands
    units = operands[1:] if words[0] == "systemctl" else operands[:1]
    return [*paths, *(unit.removesuffix(".service") for unit in units if UNIT_NAME.fullmatch(unit))]
