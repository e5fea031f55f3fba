"""Read a regular expression in the syntax of RE2, and find the parts that every match must contain.

Only plain syntax is understood.  Anything else ends a part, which makes the result less selective but never wrong.
"""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report.privacy.secrets.patterns import HIDDEN

MAX_GROUPS = 100  # each level of nesting takes a few frames of the stack
TOKEN = compile_lazily(
    r"(?P<flags>\(\?[imsU-]*\))|(?P<open>\((?:\?P?<\w+>|\?[imsU-]*:|(?!\?)))|(?P<close>\))|(?P<bar>\|)"
    r"|(?P<repeat>[?*+]|\{(?:0|[1-9][0-9]{0,3})(?:,(?:0|[1-9][0-9]{0,3})?)?\})\??"
    r"|(?P<unknown>\\Q|\(\?)|(?P<set>\[\^?\]?(?:\[:\^?[a-z]+:\]|\\.|[^\]\\])*\])"
    r"|(?P<escape>\\(?:[pPx]\{[^}]*\}|[pP].|x..|[0-7]{1,3}|.))|(?P<character>.)",
    re.DOTALL,
)
PLAIN_SET = compile_lazily(r"\[(?:[A-Za-z0-9]-[A-Za-z0-9]|[\w ,.:=/]|\\[dw.])+\]", re.ASCII)
BLANK = r"[\x09\x0b-\x0d\x1c-\x20\x80-\xff]"  # the server also accepts the blanks of Unicode
NAMED_SETS = {r"\d": "[0-9]", r"\w": "[0-9a-z_]", r"\s": BLANK}
NON_ASCII = r"[\x80-\xff]{1,4}"  # in any case and in any encoding
ANY_CHARACTER = r"(?:[^\n]|[\x80-\xff]{2,4})"
ASCII_TWINS = {"\u017f": "s", "\u212a": "k"}  # the long s and the Kelvin sign
LITERAL_WEIGHT, SET_WEIGHT, MAX_WEIGHED_REPEATS = 2, 1, 4


class Atom(NamedTuple):
    """A character or a set of characters, as an expression for bytes that ignores case.

    `weight` estimates how rare a match is.  `literal` is the character, unless the atom is a set or is repeated.
    """

    expression: str
    weight: int
    literal: str = ""


Run = Sequence[Atom]
"""Atoms that follow each other.  No atom can match a bracket of the mark that replaces a secret."""


class Alternatives(NamedTuple):
    """A group.  A match contains all parts of at least one branch."""

    branches: list[list[Run | Alternatives]]


DOT = Atom(ANY_CHARACTER, 0)
Item = Atom | Alternatives | None
"""None stands for anything that is not understood."""


def parse_pattern(pattern: str) -> Alternatives:
    """Return the parts that the matches of a pattern contain.

    >>> ["".join(atom.literal for atom in run) for run in parse_pattern("stop(ped)? .*web").branches[0]]
    ['stop', ' ', 'web']
    """
    tokens = [token for token in TOKEN.finditer(pattern) if token.lastgroup != "flags"]
    kinds = [token.lastgroup for token in tokens]
    if "unknown" in kinds or kinds.count("open") > MAX_GROUPS:
        return Alternatives([[]])
    return _parse_group(iter(tokens))


def make_literal(character: str) -> Atom:
    """Return the atom that matches one character."""
    character = ASCII_TWINS.get(character, character)
    if not character.isascii():
        return Atom(NON_ASCII, 2 * LITERAL_WEIGHT, character)
    return Atom(character if character.isalnum() else f"\\x{ord(character):02x}", LITERAL_WEIGHT, character)


def _parse_group(tokens: Iterator[re.Match[str]]) -> Alternatives:
    """Read up to the end of a group whose opening was read."""
    branches: list[list[Item]] = [[]]
    for token in tokens:
        items = branches[-1]
        match token.lastgroup:
            case "close":
                break
            case "bar":
                branches.append([])
            case "open":
                items.append(_parse_group(tokens))
            case "repeat":
                items.append(_repeat_item(items.pop() if items else None, token["repeat"]))
            case "set":
                items.append(_parse_set(token[0]))
            case "escape":
                items.append(_parse_escape(token[0]))
            case _:
                items.append(DOT if token[0] == "." else _parse_character(token[0], special="^${"))
    return Alternatives([_join_runs(items) for items in branches])


def _parse_character(character: str, special: str = "") -> Atom | None:
    if character in (*special, "\n", HIDDEN[0], HIDDEN[-1]):
        return None
    return make_literal(character)


def _parse_escape(escape: str) -> Atom | None:
    if escape in NAMED_SETS:
        return Atom(NAMED_SETS[escape], SET_WEIGHT)
    return None if escape[1].isalnum() else _parse_character(escape[1])


def _parse_set(written: str) -> Atom | None:
    with suppress(re.error):  # a range may be reversed
        if PLAIN_SET.fullmatch(written) and not re.search(written, HIDDEN[0] + HIDDEN[-1]):
            return Atom(written, SET_WEIGHT)
    return None


def _repeat_item(item: Item, repeat: str) -> Item:
    least = int(repeat[1:-1].partition(",")[0]) if repeat.startswith("{") else int(repeat == "+")
    if isinstance(item, Alternatives):
        return item if least else None
    if item is None or item is DOT:
        return None
    return Atom(f"(?:{item.expression}){repeat}", item.weight * min(least, MAX_WEIGHED_REPEATS))


def _join_runs(items: Sequence[Item]) -> list[Run | Alternatives]:
    parts: list[Run | Alternatives] = []
    run: list[Atom] = []
    for before, item, after in zip([None, *items], [*items, None], [*items[1:], None, None], strict=False):
        if isinstance(item, Atom) and (item is not DOT or _is_outside_mark(before, after)):
            run.append(item)
            continue
        if run:
            parts.append(run)
            run = []
        if isinstance(item, Alternatives):
            parts.append(item)
    return parts


def _is_outside_mark(before: Item, after: Item) -> bool:
    """Return whether the neighbours of a dot show that it is no bracket of the mark, as in `10.0.0.7`."""
    if not (isinstance(before, Atom) and isinstance(after, Atom)):
        return False
    return before.literal.lower() not in ("", HIDDEN[-2]) and after.literal.lower() not in ("", HIDDEN[1])
