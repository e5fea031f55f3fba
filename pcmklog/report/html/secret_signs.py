"""Give the page the names and commands that announce a password, so that it can check a draft of notes.

The page cannot mask a draft as pcmklog would, because it must not contain the secrets of the bundle.
"""

from typing import TypedDict

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.secret_names import NAMES, WORDS
from pcmklog.report.privacy.secrets.commands import PROGRAMS
from pcmklog.report.privacy.secrets.patterns import HIDDEN

FLAGS = compile_lazily(r"^\(\?[im]+\)")
CASE_SENSITIVE = "(?-i:"
POSSESSIVE = compile_lazily(r"(\\.|\[(?:\\.|[^\]\\])*\])|([*+?}])\+")
"""A possessive quantifier; escapes and character classes are matched too, so that they stay as they are."""
PYTHON_GROUP = compile_lazily(r"\(\?(?:P<\w+>|>|-i:)")


class CommandSign(TypedDict):
    """Patterns in JavaScript's syntax for a command, and for what precedes the password in that command."""

    program: str
    before: str
    flags: str


class SecretSigns(TypedDict):
    """What assets/export-check.js looks for, and the text that replaces a masked value."""

    names: str
    commands: list[CommandSign]
    mask: str


def list_secret_signs() -> SecretSigns:
    """Return the patterns by which pcmklog itself finds passwords, as far as a browser can use them."""
    commands: list[CommandSign] = []
    for program, place in PROGRAMS:
        if program:
            flags = "" if CASE_SENSITIVE in place.head else "i"
            commands.append({"program": _translate(program), "before": _translate(place.head), "flags": flags})
    return {"names": _translate(f"{NAMES}|{WORDS}"), "commands": commands, "mask": HIDDEN}


def _translate(pattern: str) -> str:
    """Turn the groups and quantifiers that JavaScript lacks into plain ones, which match at least as much."""
    return PYTHON_GROUP.sub("(?:", POSSESSIVE.sub(r"\1\2", FLAGS.sub("", pattern)))
