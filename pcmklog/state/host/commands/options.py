"""Split a command into words, and tell its options from its operands as getopt(3) does, by `options.toml`."""

import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from typing import NamedTuple

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.table_keys import read_records

LOGGED_WORD = compile_lazily(r"""(?:'((?:\\.|[^'\\])*)'|"([^"]*)")(?!\S)|(\S+)""")
LOGGED_ESCAPE = compile_lazily(r"\\(['\\])|#(0[0-3][0-7]|040)")
SUBSTITUTION = r"\$\((?:[^()]|\([^()]*\))*\)|`[^`]*`"
PART = compile_lazily(rf"""{SUBSTITUTION}|'[^']*'|"(?:\\.|[^"\\])*"|\\.""")
TOKEN = compile_lazily(
    r"(?P<redirection>[\d&]?(?:>[>&|]?|<[<&]{0,2}))|(?P<separator>[;&|()\n])|#.*"
    rf"""|(?P<word>(?:{SUBSTITUTION}|'[^']*'|"(?:\\.|[^"\\])*"|\\.|[^\s;&|()<>])+)"""
)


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


class ShellCommand(NamedTuple):
    """The words of one command, and the files to which its output is redirected."""

    words: list[str]
    outputs: list[str]


def split_logged(text: str) -> list[str]:
    r"""Return the arguments of a command as sudoers(5) describes its log; before 1.9.13 that has no quotes.

    >>> split_logged(r"mv '/srv/Al\'s data' /srv/old#040data /srv/it's")
    ['mv', "/srv/Al's data", '/srv/old data', "/srv/it's"]
    """
    return [decode_logged("".join(groups)) for groups in LOGGED_WORD.findall(text)]


def decode_logged(word: str) -> str:
    """Return an argument or a folder without the escapes of sudo."""
    return LOGGED_ESCAPE.sub(lambda found: found[1] or chr(int(found[2], 8)), word)


def split_script(text: str) -> Iterator[ShellCommand]:
    """Yield the commands of a line for a shell; what the shell would expand stays as it was typed.

    >>> [tuple(command) for command in split_script("mv a a.$(date +%F) 2>&1; echo ';' >b")]
    [(['mv', 'a', 'a.$(date +%F)'], []), (['echo', ';'], ['b'])]
    """
    command, redirection = ShellCommand([], []), ""
    for token in TOKEN.finditer(text):
        if token["separator"]:
            yield command
            command = ShellCommand([], [])
        elif token["word"] and not redirection:
            command.words.append(PART.sub(_unquote_part, token["word"]))
        elif token["word"] and redirection.endswith((">", ">|")):
            command.outputs.append(PART.sub(_unquote_part, token["word"]))
        redirection = token["redirection"] or ""
    yield command


def _unquote_part(found: re.Match[str]) -> str:
    return found[0] if found[0][0] in "$`" else shlex.split(found[0])[0]
