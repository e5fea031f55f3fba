"""Split a logged command, or a line for a shell, into words."""

import re
import shlex
from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily

LOGGED_WORD = compile_lazily(r"""(?:'((?:\\.|[^'\\])*)'|"([^"]*)")(?!\S)|(\S+)""")
LOGGED_ESCAPE = compile_lazily(r"\\(['\\])|#(0[0-3][0-7]|040)")
SUBSTITUTION = r"\$\((?:[^()]|\([^()]*\))*\)|`[^`]*`"
PART = compile_lazily(rf"""{SUBSTITUTION}|'[^']*'|"(?:\\.|[^"\\])*"|\\.""")
TOKEN = compile_lazily(
    r"(?P<redirection>[\d&]?(?:>[>&|]?|<[<&]{0,2}))|(?P<separator>[;&|()\n])|#.*"
    rf"""|(?P<word>(?:{SUBSTITUTION}|'[^']*'|"(?:\\.|[^"\\])*"|\\.|[^\s;&|()<>])+)"""
)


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
