"""Compile regular expressions on first use: one takes 0.2 to 2 ms, and most bundles need few of a parser's."""

from __future__ import annotations

import re
from functools import cached_property
from typing import Any, AnyStr, cast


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
