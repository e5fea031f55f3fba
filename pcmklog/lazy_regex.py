"""Compile regular expressions on first use: one takes 0.2 to 2 ms, and most bundles need few of a parser's."""

from __future__ import annotations

import re
from functools import cache, cached_property
from typing import Any, AnyStr, cast

UNUSUAL_SYNTAX = re.compile(r"\(\?(?:#|[a-z]*x)|\\[xuUN0-9]")  # comments, and escapes of more than one character
CLASS_OR_ESCAPE = re.compile(r"\[\^?\]?(?:\\.|[^\]\\])*\]|\\.", re.DOTALL)
INNER_GROUP = re.compile(r"\([^()]*\)")
REPEATED = re.compile(r".(?:[?*]|\{[0-9,]*\})", re.DOTALL)
PLAIN_TEXT = re.compile(r"[a-zA-Z0-9_ :=,'/-]+")


class LazyPattern:
    """Has the methods and attributes of the compiled expression; the functions of `re` do not accept it."""

    def __init__(self, pattern: str | bytes, flags: int) -> None:
        self.pattern, self._flags = pattern, flags

    @cached_property
    def compiled(self) -> re.Pattern[Any]:
        """The real expression."""
        return re.compile(self.pattern, self._flags)

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):  # `copy` and `pickle` ask before the object has its fields
            raise AttributeError(name)
        value = getattr(self.compiled, name)
        setattr(self, name, value)
        return value


def compile_lazily(pattern: AnyStr, flags: int = 0) -> re.Pattern[AnyStr]:
    r"""Return what `re.compile` would, but compile it when it is first used.

    >>> compile_lazily(r"\d+").findall("1 of 20")
    ['1', '20']
    """
    return cast("re.Pattern[AnyStr]", LazyPattern(pattern, flags))


def may_match(expression: str, text: str) -> bool:
    """Return False if a text lacks the words of an expression, in any case; it must not be meant for `re.VERBOSE`.

    For tables whose expressions are each tried on a few lines: this costs a tenth of compiling them.

    >>> may_match("disk (?:is )?full|ENOSPC", "Disk full"), may_match("disk (?:is )?full|ENOSPC", "no route")
    (True, False)
    """
    return not text.isascii() or any(map(text.lower().__contains__, _list_anchors(expression)))


@cache
def _list_anchors(expression: str) -> list[str]:
    """Return for each alternative of an expression the longest text that all its matches have, in lower case."""
    if UNUSUAL_SYNTAX.search(expression):
        return [""]
    outline, groups = CLASS_OR_ESCAPE.sub(".", expression), 1
    while groups:
        outline, groups = INNER_GROUP.subn(".", outline)
    alternatives = REPEATED.sub(".", outline).split("|")
    return [max(PLAIN_TEXT.findall(alternative), key=len, default="").lower() for alternative in alternatives]
