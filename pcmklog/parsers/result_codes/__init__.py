"""Decode the numbers in a log line: errno, OCF and exit statuses, signals, and the errors of Corosync and GnuTLS.

The same number means something else in each family, so one is decoded only on evidence: the words around it are a
context of `contexts.toml`, or it stands beside the text that its family prints for it.  The meanings are in
`families.toml`.  Both are loaded on first use.
"""

import re
from collections import Counter
from collections.abc import Iterator
from functools import cache
from typing import Any, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily, may_match
from pcmklog.words import fill_placeholders

MAX_LINE_CHARS = 4000  # the rest of a line is not read
NUMBER = r"(?P<number>-?\d{1,5})(?!\w|[.-]\d)"
RESULT = compile_lazily(rf"(?:\((?:rc=)?|(?P<apart>\| (?:\S+ )?rc=|\brc=(?=-))){NUMBER}")
"""A number that may be a result.  Its text is next to one in parentheses, and anywhere before one that is `apart`."""


class DecodedNumber(NamedTuple):
    """A number as it is written, with its family, its symbolic name and its meaning."""

    number: str
    family: str
    name: str
    meaning: str


class Code(NamedTuple):
    """A member of a family, with the texts that programs print for it."""

    family: str
    name: str
    meaning: str
    texts: tuple[str, ...]


class _Context(NamedTuple):
    patterns: tuple[re.Pattern[str], ...]
    program: str
    families: tuple[str, ...]
    offset: int
    needs_text: bool


def decode_numbers(text: str, program: str = "") -> list[DecodedNumber]:
    """Return the meanings of the numbers in a message of `program`, in their order and without repetitions.

    A number that may belong to several families is returned once for each.

    >>> [found.name for found in decode_numbers("Node update 13 failed: Timer expired (-62)")]
    ['ETIME']
    """
    decoded = (found for line in text.splitlines() for found in _decode_line(line[:MAX_LINE_CHARS].strip(), program))
    return list(dict.fromkeys(decoded))


def decode_bare_numbers(text: str) -> list[DecodedNumber]:
    """Return the numbers but 0 that have one meaning, if the text does not spell it out.

    >>> [one.name for one in decode_bare_numbers("cpg_join failed: 2 after Timer expired (-62)")]
    ['CS_ERR_LIBRARY']
    """
    decoded, folded = decode_numbers(text), text.lower()
    counts = Counter(one.number for one in decoded)
    return [
        one
        for one in decoded
        if counts[one.number] == 1 and int(one.number) and not any(word in folded for word in _list_spellings(one))
    ]


def _list_spellings(number: DecodedNumber) -> list[str]:
    rows = (row for table in _load_families().values() for row in table["codes"].values())
    return [word.lower() for row in rows if row[:2] == [number.name, number.meaning] for word in row if word]


def find_code(family: str, number: int | str) -> Code | None:
    """Return what a number means in a family of `families.toml`; None if it is not listed."""
    table = _load_families()[family]
    row = table["codes"].get(str(number).removeprefix("-" if table.get("any_sign") else ""))
    return Code(table["title"], row[0], row[1], tuple(row[2:])) if row else None


def _decode_line(line: str, program: str) -> Iterator[DecodedNumber]:
    by_position: dict[int, list[DecodedNumber]] = {}
    for context in _load_contexts():
        if not context.program or re.fullmatch(context.program, program):
            possible = (pattern for pattern in context.patterns if may_match(pattern.pattern, line))
            for match in (match for pattern in possible for match in pattern.finditer(line)):
                by_position.setdefault(match.start("number"), _decode_in_context(match["number"], context, line))
    for match in RESULT.finditer(line):
        by_position.setdefault(match.start("number"), _decode_by_text(match))
    for position in sorted(by_position):
        yield from by_position[position]


def _decode_in_context(number: str, context: _Context, line: str) -> list[DecodedNumber]:
    """Return the meanings in the context's families: those whose text is in the line, or else all that need none."""
    value = int(number) - context.offset
    codes = [code for family in context.families if (code := find_code(family, value))]
    printed = [code for code in codes if any(text in line for text in code.texts)]
    chosen = printed if printed or context.needs_text else codes
    shift = f" ({context.offset} {'-' if value < 0 else '+'} {abs(value)})" if context.offset else ""
    return [DecodedNumber(number, code.family + shift, code.name, code.meaning) for code in chosen]


def _decode_by_text(match: re.Match[str]) -> list[DecodedNumber]:
    """Return the meanings whose printed text stands beside the number."""
    number = match["number"]
    families = (name for name, table in _load_families().items() if table.get("by_text"))
    codes = (code for family in families if (code := find_code(family, number)))
    return [
        DecodedNumber(number, code.family, code.name, code.meaning)
        for code in codes
        if any(_is_beside(text, match) for text in code.texts)
    ]


def _is_beside(text: str, match: re.Match[str]) -> bool:
    before, after = match.string[: match.start()], match.string[match.end() :]
    if match["apart"]:
        return text in before
    if not after.startswith((")", ",")):
        return False
    return before.rstrip(" .").endswith(text) or after.lstrip("): ").startswith(text)


@cache
def _load_families() -> dict[str, Any]:
    return packaged.table("pcmklog.parsers.result_codes", "families.toml")


@cache
def _load_contexts() -> list[_Context]:
    return [
        _Context(
            tuple(compile_lazily(fill_placeholders(pattern, {"n": NUMBER})) for pattern in entry["patterns"]),
            entry.get("program", ""),
            tuple(entry["families"]),
            entry.get("offset", 0),
            entry.get("needs_text", False),
        )
        for entry in packaged.table("pcmklog.parsers.result_codes", "contexts.toml")["context"]
    ]
