"""Give each regular expression of a user's files a time limit.

`re` has none, and no trial shows on which line a pattern will run away.  So these are searched with the library
`regex`.  Code that takes a pattern from a table to which users can add compiles it with `compile_pattern`.
"""

import re
from collections.abc import Callable, Sequence
from functools import lru_cache
from typing import cast

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import PcmklogError

PATTERN_TIMEOUT_S = 2.0  # that a user's regular expression may take on one line
# A brace that begins no count is text to `re`; `regex` would read {e} as a fuzzy match.
BRACE = compile_lazily(r"(\\N\{|\\.|\{\d*,?\d*\})|\{", re.DOTALL)
_origins: dict[str, str] = {}  # the file and key of each user's pattern
_given_up: set[str] = set()


def limit_pattern(pattern: str, origin: str) -> None:
    """Record a user's pattern; `origin` names its file and key."""
    if pattern:
        _origins[pattern] = origin


def forget_patterns() -> None:
    """Begin anew, before other files are loaded."""
    _origins.clear()
    _given_up.clear()


def join_patterns(patterns: Sequence[str]) -> str:
    """Return a pattern that matches what any of these does, and has the limit if one of them has."""
    joined = "|".join(dict.fromkeys(patterns))
    if origins := [_origins[pattern] for pattern in patterns if pattern in _origins]:
        limit_pattern(joined, " or ".join(dict.fromkeys(origins)))
    return joined


def compile_pattern(pattern: str, flags: int = 0, *, template: str = "") -> re.Pattern[str]:
    """Return a pattern for `search` and `fullmatch`, limited if it or the `template` of it is a user's."""
    return _compile(pattern, flags, _origins.get(template or pattern))


@lru_cache(4096)  # the tables have more expressions than the cache of `re` holds
def _compile(pattern: str, flags: int, origin: str | None) -> re.Pattern[str]:
    if origin is None:
        return compile_lazily(pattern, flags)
    return cast("re.Pattern[str]", _LimitedPattern(pattern, flags, origin))


class _LimitedPattern:
    """Raises PcmklogError when a search takes too long, and matches nothing from then on."""

    def __init__(self, pattern: str, flags: int, origin: str) -> None:
        import regex  # noqa: PLC0415 - most runs have no files of the user

        self.pattern, self._origin = pattern, origin
        escaped = BRACE.sub(lambda found: found[1] or r"\{", pattern)
        self._compiled = regex.compile(escaped, regex.IGNORECASE if flags & re.IGNORECASE else 0)

    def search(self, text: str) -> object:
        return self._run(self._compiled.search, text)

    def fullmatch(self, text: str) -> object:
        return self._run(self._compiled.fullmatch, text)

    def _run(self, method: Callable[..., object], text: str) -> object:
        if self.pattern in _given_up:
            return None
        try:
            return method(text, timeout=PATTERN_TIMEOUT_S)
        except TimeoutError:
            _given_up.add(self.pattern)
            raise PcmklogError(
                f"{self._origin} does not finish on a line within {PATTERN_TIMEOUT_S:g} s; "
                "in place of a repeated group, use one repetition such as .+"
            ) from None
