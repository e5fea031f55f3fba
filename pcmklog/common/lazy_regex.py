"""Compile regular expressions on first use, because each takes 0.2 to 2 ms and most bundles need few of them.

Every constant expression of the package uses `compile_lazily`.  `re.compile` is for those that are built at run time.
"""

import re
from collections.abc import Iterable, Iterator
from functools import cache, cached_property
from typing import Any, AnyStr, cast

UNUSUAL_SYNTAX = re.compile(r"\(\?(?:#|[a-z]*x)|\\[xuUN0-9]")  # comments, and escapes of more than one character
CLASS_OR_ESCAPE = re.compile(r"\[\^?\]?(?:\\.|[^\]\\])*\]|\\.", re.DOTALL)
VERBOSE_PIECE = re.compile(rf"\\( )|({CLASS_OR_ESCAPE.pattern})|[ \t\n\r\f\v]", re.DOTALL)
OPTIONAL = r"(?:[?*]|\{[0-9,]*\})"
TOKEN = re.compile(
    rf"(?P<text>(?:[a-zA-Z0-9_ :=,'/-](?!{OPTIONAL}))+)|(?P<group>\((?:\?[:=]|\?P<\w+>|(?!\?)))|(?P<other_group>\()"
    rf"|(?P<optional_end>\){OPTIONAL})|(?P<end>\))|(?P<bar>\|)|{OPTIONAL}"
)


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


def compile_lazily[AnyStr: (bytes, str)](pattern: AnyStr, flags: int = 0) -> re.Pattern[AnyStr]:
    r"""Return what `re.compile` would, but compile it when it is first used.

    >>> compile_lazily(r"\d+").findall("1 of 20")
    ['1', '20']
    """
    return cast("re.Pattern[AnyStr]", LazyPattern(pattern, flags))


def may_match(expression: str, text: str) -> bool:
    """Return False if a text lacks the words of an expression, in any case; it must not be meant for `re.VERBOSE`.

    For tables whose expressions are each tried on a few lines: this costs a fraction of compiling them.

    >>> may_match("disk (?:is )?full|ENOSPC", "Disk full"), may_match("disk (?:is )?full|ENOSPC", "no route")
    (True, False)
    """
    return not text.isascii() or any(map(text.lower().__contains__, list_anchors(expression)))


class WordIndex:
    """Asks `may_match` of many expressions at once.

    >>> WordIndex(["no route", "disk (?:is )?full|ENOSPC"]).list_possible("Disk full")
    [1]
    """

    def __init__(self, expressions: Iterable[str]) -> None:
        self._places: dict[str, list[int]] = {}
        for place, expression in enumerate(expressions):
            for anchor in list_anchors(expression):
                self._places.setdefault(anchor, []).append(place)

    def list_possible(self, text: str) -> list[int]:
        """Return the places of the expressions that may match a text, in order."""
        anchors = filter(text.lower().__contains__, self._places) if text.isascii() else self._places
        return sorted({place for anchor in anchors for place in self._places[anchor]})


@cache
def list_anchors(expression: str) -> list[str]:
    """Return texts in lower case of which each match of an expression has one; they are as long as possible.

    >>> list_anchors("(?:bad|wrong) (?:owner|mode)|too open")
    ['owner', 'mode', 'too open']
    """
    if expression.startswith("(?x)") and "#" not in expression:
        expression = VERBOSE_PIECE.sub(r"\1\2", expression.removeprefix("(?x)"))
    if UNUSUAL_SYNTAX.search(expression):
        return [""]
    return _read_group(TOKEN.finditer(CLASS_OR_ESCAPE.sub(".", expression)))


def _read_group(tokens: Iterator[re.Match[str]]) -> list[str]:
    """Return the anchors of a group whose opening was read."""
    anchors, best = [], [""]
    for token in tokens:
        match token.lastgroup:
            case "text" | "group":
                found = [token[0].lower()] if token["text"] else _read_group(tokens)
                best = found if min(map(len, found)) > min(map(len, best)) else best
            case "other_group":
                _read_group(tokens)
            case "bar":
                anchors += best
                best = [""]
            case "optional_end":
                return [""]
            case "end":
                break
    return anchors + best
