"""Find the part of a user's pattern that would not finish on an ordinary line.

A search cannot be given a time limit, so each repeated group is tried beforehand on ever longer parts of a sentence.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from time import thread_time

SENTENCE = "the service could not open any of its files and will now wait for a while before it is to try that " * 2
MAX_SECONDS = 0.1  # of the CPU; a sound group takes microseconds, and a runaway one doubles its time with each word
PIECE = re.compile(
    r"\[\^?\]?(?:\\.|[^\]\\])*\]|\\.|(?P<open>\((?:\?>)?)|\)(?P<repeat>(?:[*+]|\{\d*,?\d*\})[?+]?)?", re.DOTALL
)


def find_runaway_group(pattern: str) -> str | None:
    r"""Return a repeated group that can divide plain words in too many ways; None if a valid pattern has none.

    >>> [find_runaway_group(one) for one in (r"(.* )+is gone", r"(?:\S+ )+is gone", r"lost (\w+ ?)+")]
    ['(.* )+', None, None]
    """
    flags = re.compile(pattern).flags | re.IGNORECASE
    return next((group for group in _list_repeated_groups(pattern) if _runs_away(group, flags)), None)


def _list_repeated_groups(pattern: str) -> Iterator[str]:
    """Yield the repeated groups, inner ones first, to which a search returns when what follows them fails."""
    opened: list[re.Match[str]] = []
    for piece in PIECE.finditer(pattern):
        if piece["open"]:
            opened.append(piece)
        elif piece[0].startswith(")") and opened:
            start, rest = opened.pop().start(), pattern[piece.end() :]
            is_atomic = bool(opened) and opened[-1][0] == "(?>" and rest.startswith(")")
            if piece["repeat"] and rest.strip(")") and not is_atomic:
                yield pattern[start : piece.end()]


def _runs_away(group: str, flags: int) -> bool:
    try:
        failing = re.compile(f"{group}(?!)", flags)
    except re.error:  # it refers to another group
        return False
    heads = (SENTENCE[:length] for length in range(len(SENTENCE)))
    return any(_is_slow(failing, head) and _is_slow(failing, head) for head in heads)  # twice, to rule out chance


def _is_slow(pattern: re.Pattern[str], text: str) -> bool:
    began = thread_time()
    pattern.match(text)
    return thread_time() - began > MAX_SECONDS
