"""Keep a user's pattern from hanging on an ordinary line.

`re` has no time limit, so each repeated group is tried beforehand on ever longer parts of a sentence.  A pattern that
runs away is searched with the library `regex`, which has one.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from time import thread_time
from typing import cast

from pcmklog.model import PcmklogError

SENTENCE = "the service could not open any of its files and will now wait for a while before it is to try that " * 2
MAX_SECONDS = 0.1  # of the CPU; a sound group takes microseconds, and a runaway one doubles its time with each word
MAX_SEARCH_S = 2.0
PIECE = re.compile(
    r"\[\^?\]?(?:\\.|[^\]\\])*\]|\\.|(?P<open>\((?:\?>)?)|\)(?P<repeat>(?:[*+]|\{\d*,?\d*\})[?+]?)?", re.DOTALL
)
_runaway: dict[str, str] = {}  # the file and key of each such pattern


def guard_pattern(pattern: str, where: str) -> None:
    """Give a pattern a time limit in `search_guarded` if it needs one; `where` names its file and key."""
    if find_runaway_group(pattern):
        _runaway[pattern] = where


def search_guarded(pattern: re.Pattern[str], text: str) -> re.Match[str] | None:
    """Search a text; raise PcmklogError if a guarded pattern does not finish."""
    if pattern.pattern not in _runaway:
        return pattern.search(text)
    import regex  # noqa: PLC0415 - few users have such a pattern

    try:
        flags = regex.IGNORECASE if pattern.flags & re.IGNORECASE else 0
        return cast("re.Match[str] | None", regex.search(pattern.pattern, text, flags, timeout=MAX_SEARCH_S))
    except TimeoutError:
        raise PcmklogError(
            f"{_runaway[pattern.pattern]} does not finish on a line, because {find_runaway_group(pattern.pattern)} can "
            "divide the same words in too many ways; use one repetition, such as .+"
        ) from None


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
