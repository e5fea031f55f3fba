"""Select files by an expression for their path, without trying it on each: a sosreport has tens of thousands."""

import re
from bisect import bisect_right
from collections.abc import Iterator, Sequence
from itertools import accumulate
from typing import Any

from pcmklog.common.lazy_regex import list_anchors


class PathIndex:
    """The paths of the rows of `source` as one text, in which the words of an expression are searched first."""

    def __init__(self, rows: Sequence[Any]) -> None:
        paths = [row.path.lower() for row in rows]
        self._rows, self._text = rows, "".join(paths)
        self._ends = [*accumulate(map(len, paths))]
        # Outside ASCII, `re.IGNORECASE` and `str.lower` do not agree.
        self._unusual = [place for place, row in enumerate(rows) if not row.path.isascii()]

    def select(self, path: re.Pattern[str]) -> list[Any]:
        """Return the rows in whose path an expression is found, in their order; `(?x)` must stand in its text."""
        places = {*self._unusual}.union(*map(self._find_word, list_anchors(path.pattern)))
        return [row for place in sorted(places) if path.search((row := self._rows[place]).path)]

    def _find_word(self, word: str) -> Iterator[int]:
        begin = 0
        while 0 <= (at := self._text.find(word, begin)) < len(self._text):
            yield (place := bisect_right(self._ends, at))
            begin = self._ends[place]
