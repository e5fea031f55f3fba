"""Separate the panes that a terminal showed side by side.

Nov 12 21:34:51 node1 corosync[1388]:   [TOTEM ] A proc│Nov 12 21:34:51 node2 corosync[1401]:   [TOTEM ] A processor
Nov 12 21:34:53 node1 corosync[1388]:   [QUORUM] Member│Online: [ node2 ]

A border stands at the same letter of nearly all lines, and a log or status output on both sides of it.
"""

import re
from collections import Counter
from collections.abc import Iterator, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers import status
from pcmklog.parsers.transform import Context

BORDERS = ("\u2502", "|")  # of tmux and screen, and where the terminal has no lines to draw
SAMPLED = 200  # lines
MIN_WIDTH = 30  # letters
RECORD = compile_lazily(
    r"\s*(?:<\d{1,3}>)?(?:[A-Z][a-z]{2} {1,2}\d{1,2} \d\d:\d\d:\d\d|\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d)\S{0,16}"
    r" \S+ \S+:? "
)


def detect(head: bytes) -> bool:
    """Return whether the first lines show terminal panes side by side."""
    return any(mark.encode() in head and _find_border(_decode_lines(head)[:-1], mark) > 0 for mark in BORDERS)


def apply(blocks: Iterator[bytes], _context: Context) -> Iterator[bytes]:
    """Yield the lines of one pane after those of the other."""
    lines = _decode_lines(b"".join(blocks))
    for mark in BORDERS:
        lines = _split_panes(lines, mark)
    yield "".join(text + "\n" for text in lines).encode("utf-8", "surrogateescape")


def _decode_lines(data: bytes) -> list[str]:
    return [text.rstrip("\r") for text in data.decode("utf-8", "surrogateescape").split("\n")]


def _split_panes(lines: Sequence[str], mark: str) -> list[str]:
    """Return the lines of the left pane, then those of the others."""
    border = _find_border(lines, mark)
    if not border:
        return [*lines]
    left = [text[:border].rstrip() for text in lines]
    return [*left, *_split_panes([text[border + 1 :].rstrip() for text in lines], mark)]


def _find_border(lines: Sequence[str], mark: str) -> int:
    """Return the column of the border between two panes; 0 if there is none."""
    shown = [text for text in lines if text.strip()][:SAMPLED]
    places = Counter(found.start() for text in shown for found in re.finditer(re.escape(mark), text))
    least = min(len(shown) * 4 / 5, len(shown) - 1)  # the terminal has a status line of its own
    borders = sorted(at for at, count in places.items() if at >= MIN_WIDTH and count >= max(2, least))
    return next((at for at in borders if _separates_panes(shown, mark, at)), 0)


def _separates_panes(lines: Sequence[str], mark: str, at: int) -> bool:
    """Return whether both sides are a log or status output, so that no table is cut."""
    sides = [text[:at] for text in lines], [text[at + 1 :] for text in lines]
    logs = [_is_log(side) for side in sides]
    if mark == BORDERS[0] and any(logs):
        return all(log or status.is_status("\n".join(side).encode()) for log, side in zip(logs, sides, strict=True))
    return all(logs)


def _is_log(lines: Sequence[str]) -> bool:
    full = [text for text in lines if text.strip(" |\u2502")]
    return sum(RECORD.match(text) is not None for text in full) * 4 > len(full) > 0
