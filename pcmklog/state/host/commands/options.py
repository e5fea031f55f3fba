"""Tell the options of a command from its operands, as getopt(3) does, by `options.toml`."""

import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from typing import NamedTuple

from pcmklog.common import packaged
from pcmklog.common.table_keys import read_records


class Call(NamedTuple):
    """A program with its `arguments`, and these as `operands` and `options`: pairs of a name and its value, if any.

    An option has the first of its names in the table.
    """

    program: str = ""
    arguments: tuple[str, ...] = ()
    options: tuple[tuple[str, str], ...] = ()
    operands: tuple[str, ...] = ()

    @property
    def text(self) -> str:
        """The command, quoted for a shell."""
        return shlex.join((self.program, *self.arguments))

    @property
    def is_inert(self) -> bool:
        """Whether it leaves the running system as it is."""
        return self.has("--help", "--version", *_get_syntax(self.program).inert)

    def has(self, *names: str) -> bool:
        """Return whether one of these options was given."""
        return any(name in names for name, _ in self.options)

    def list_values(self, wanted: str) -> list[str]:
        """Return the values of an option, in their order."""
        return [value for name, value in self.options if name == wanted]

    def get_value(self, wanted: str) -> str:
        """Return the last value of an option; empty if it was not given."""
        return "".join(self.list_values(wanted)[-1:])


class _Syntax(NamedTuple):
    """An entry of the table, which describes the fields."""

    programs: Sequence[str] = ()
    flags: Sequence[str] = ()
    valued: Sequence[str] = ()
    attached: Sequence[str] = ()
    inert: Sequence[str] = ()
    operand: str = "-"
    is_bundled: bool = True
    runs_rest: bool = False


def parse_call(program: str, arguments: Sequence[str]) -> Call:
    """Return the options and operands of a command.

    >>> parse_call("mv", ["-vt/srv", "a", "--suffix", "~", "--", "-b"])[2:]
    ((('-v', ''), ('-t', '/srv'), ('-S', '~')), ('a', '-b'))
    """
    syntax, rest = _get_syntax(program), iter(arguments)
    options: list[tuple[str, str]] = []
    operands: list[str] = []
    for word in rest:
        if word == "--":
            operands += rest
        elif not word.startswith("-") or re.fullmatch(syntax.operand, word):
            operands += (word, *rest) if syntax.runs_rest else (word,)
        else:
            options += _read_options(syntax, word, rest)
    return Call(program, tuple(arguments), tuple(options), tuple(operands))


def _read_options(syntax: _Syntax, word: str, rest: Iterator[str]) -> Iterator[tuple[str, str]]:
    """Yield the options in a word; the last of them may take its value from the `rest`."""
    is_whole = word.startswith("--") or not syntax.is_bundled
    given = [word.partition("=")] if is_whole else ((f"-{word[at]}", "", word[at + 1 :]) for at in range(1, len(word)))
    for name, sign, value in given:
        if known := _find_name(syntax.valued, name):
            yield known, value if sign or value else next(rest, "")
            return
        if known := _find_name(syntax.attached, name):
            yield known, value
            return
        yield _find_name(syntax.flags, name) or name, value if sign else ""


def _find_name(options: Sequence[str], name: str) -> str:
    return next((names[0] for names in map(str.split, options) if name in names), "")


def _get_syntax(program: str) -> _Syntax:
    return _load_syntaxes().get(program, _Syntax())


@cache
def _load_syntaxes() -> Mapping[str, _Syntax]:
    table = packaged.table("pcmklog.state.host.commands", "options.toml")
    syntaxes = read_records(_Syntax, table, "syntax", "options.toml")
    return {program: syntax for syntax in syntaxes for program in syntax.programs}
