"""Find many literals in one pass over a text, with hyperscan.

Hyperscan is imported on first use, so that a wheel can be built without it.
"""

# ruff: noqa: PLC0415

import os
import re
from collections.abc import Iterable, Sequence
from itertools import pairwise
from threading import Lock
from typing import Any, NamedTuple

Match = tuple[int, int, int]
"""The number of a literal, and the offsets of its start and end."""
MAX_LITERALS = 4000  # in one database, because the time to compile it grows with their square
MAX_PREFIX_BYTES = 200  # hyperscan refuses very long literals


class Automaton(NamedTuple):
    """Hyperscan's databases for the beginnings of literals, and the rest of each literal."""

    databases: list[Any]
    rests: list[bytes]


def compile_automaton(
    literals: Sequence[bytes], caseless: Sequence[bytes] = (), beginnings: Sequence[bytes] = ()
) -> Automaton:
    """Compile literals.  Those in `caseless` must be short, match in any case, and are numbered after the others.

    `beginnings` has the part of each literal for which hyperscan searches.  It changes only the speed.
    """
    import hyperscan

    prefixes = [beginning[:MAX_PREFIX_BYTES] for beginning in beginnings or literals]
    words = [*prefixes, *caseless]
    if not all(words):
        raise ValueError("A literal is empty.")
    flags = [0] * len(prefixes) + [hyperscan.HS_FLAG_CASELESS] * len(caseless)
    has_nul = any(b"\0" in word for word in words)
    if has_nul:  # it would end a C string, so the words become regular expressions
        words = [b"".join(b"\\x%02x" % byte for byte in word) for word in words]
    numbers = [*range(len(words))]
    databases = []
    for first in range(0, len(words), MAX_LITERALS):
        part = slice(first, first + MAX_LITERALS)
        database = hyperscan.Database(mode=hyperscan.HS_MODE_BLOCK)
        database.compile(expressions=words[part], ids=numbers[part], flags=flags[part], literal=not has_nul)
        databases.append(database)
    return Automaton(databases, [*map(bytes.removeprefix, literals, prefixes, strict=False), *[b""] * len(caseless)])


def compile_expression(expression: bytes) -> Automaton:
    """Compile one regular expression that matches in any case."""
    import hyperscan

    database = hyperscan.Database(mode=hyperscan.HS_MODE_BLOCK)
    database.compile(expressions=[expression], ids=[0], flags=[hyperscan.HS_FLAG_CASELESS])
    return Automaton([database], [b""])


def compile_prefilter(patterns: Sequence[re.Pattern[bytes]]) -> Automaton:
    """Compile a filter that reports, once for each pattern, that the pattern may match."""
    import hyperscan

    # Hyperscan lacks possessive repeats, and a greedy one matches at least the same texts.
    expressions = [pattern.pattern.replace(b"}+", b"}") for pattern in patterns]
    common = hyperscan.HS_FLAG_PREFILTER | hyperscan.HS_FLAG_SINGLEMATCH | hyperscan.HS_FLAG_MULTILINE
    flags = [common | hyperscan.HS_FLAG_CASELESS if pattern.flags & re.IGNORECASE else common for pattern in patterns]
    database = hyperscan.Database(mode=hyperscan.HS_MODE_BLOCK)
    database.compile(expressions=expressions, ids=[*range(len(patterns))], flags=flags)
    return Automaton([database], [b""] * len(patterns))


def name_engine() -> tuple[str, str]:
    """Return the version of hyperscan and the architecture, on which a serialized automaton depends."""
    import hyperscan

    return hyperscan.__version__, os.uname().machine  # type: ignore[attr-defined]


def serialize_automaton(automaton: Automaton) -> tuple[list[bytes], list[bytes]]:
    """Return an automaton as plain values."""
    import hyperscan

    return [*map(hyperscan.dumpb, automaton.databases)], automaton.rests


def restore_automaton(serialized: list[bytes], rests: list[bytes]) -> Automaton | None:
    """Return a serialized automaton, or None if it was compiled for another processor."""
    import hyperscan

    try:
        databases = [hyperscan.loadb(data, hyperscan.HS_MODE_BLOCK) for data in serialized]
        for database in databases:
            database.scratch = hyperscan.Scratch(database)
    except hyperscan.error:
        return None
    return Automaton(databases, rests)


class Searcher:
    """Runs an automaton.  Several threads may share it."""

    def __init__(self, automaton: Automaton) -> None:
        self._automaton = automaton
        self._lock = Lock()  # a database has scratch space for one scan

    def find_ends(self, text: bytes) -> tuple[list[int], list[int]]:
        """Return the literal's number and the end offset of every occurrence, in no particular order."""
        numbers: list[int] = []
        ends: list[int] = []
        databases, rests = self._automaton

        def add_hit(number: int, _start: int, end: int, _flags: int, _context: object) -> None:
            if rest := rests[number]:
                if not text.startswith(rest, end):
                    return
                end += len(rest)
            numbers.append(number)
            ends.append(end)

        with self._lock:
            for database in databases:
                database.scan(text, match_event_handler=add_hit)
        return numbers, ends


class BytesFinder:
    """Finds literals in bytes."""

    def __init__(self, literals: Iterable[bytes]) -> None:
        self._literals = [*literals]
        self._searcher = Searcher(compile_automaton(self._literals))

    def find_all(self, text: bytes) -> list[Match]:
        """Return all matches, including those that overlap, in the order of their ends and the longer one first."""
        numbers, ends = self._searcher.find_ends(text)
        starts = [end - len(self._literals[number]) for number, end in zip(numbers, ends, strict=True)]
        return [(number, start, end) for end, start, number in sorted(zip(ends, starts, numbers, strict=True))]

    def find_leftmost(self, text: bytes) -> list[Match]:
        """Return matches that do not overlap.  The one that starts first is preferred, and then the first literal."""
        matches, position = [], 0
        for number, start, end in sorted(self.find_all(text), key=lambda match: (match[1], match[0])):
            if start >= position:
                matches.append((number, start, end))
                position = end
        return matches


class TextFinder:
    """Finds literals in text.  Its offsets count characters."""

    def __init__(self, literals: Iterable[str]) -> None:
        self._finder = BytesFinder(map(str.encode, literals))

    def find_all(self, text: str) -> list[Match]:
        """Return all matches, including those that overlap, in the order of their ends and the longer one first."""
        data = text.encode()
        matches = self._finder.find_all(data)
        if text.isascii():
            return matches
        characters = {0: 0}  # before an offset in bytes
        for before, offset in pairwise(sorted({0, *(offset for match in matches for offset in match[1:])})):
            characters[offset] = characters[before] + len(data[before:offset].decode())
        return [(number, characters[start], characters[end]) for number, start, end in matches]
