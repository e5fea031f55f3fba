"""Estimate the width of a text without knowing the reader's fonts.  An estimate errs on the wide side."""

import re
from functools import lru_cache
from typing import NamedTuple

from pcmklog.report.blocks.model import Piece, Text

WIDTHS = {
    0.28: "'ijl",
    0.32: " ,.I",
    0.36: "/:;\\f|",
    0.40: "()[]t",
    0.45: "!r-",
    0.52: '"*J`',
    0.56: "?L_csz",
    0.60: "kvxy",
    0.64: "$0123456789FTabdeghnopqu{}",
    0.72: "EKPSYABVXZ",
    0.80: "CHNRU&DGOQ",
    0.90: "#+<=>^w~M",
}
"""Characters by their width in em, in the widest of the usual system fonts."""
CHARACTER_WIDTHS = {character: width for width, characters in WIDTHS.items() for character in characters}
OTHER_WIDTH, CODE_WIDTH = 1.05, 0.605
CODE_SCALE = 0.95  # names are a little smaller than the text around them
BOLD_SCALE = 1.16
SLACK = 1.03  # a browser can round the width of each character
WRAP_RESERVE = 2  # em, for the punctuation after a name at the end of a line
ELLIPSIS = "…"
MAX_CHARACTERS = 200  # no more of a text fits into a chart


class Font(NamedTuple):
    """The size in pixels and the weight of a text.  assets/chart.css has the same values."""

    size: float
    is_bold: bool = False


LABEL, FAULT_LABEL, SMALL = Font(11.5), Font(11.5, is_bold=True), Font(11)
ROW_NAME, LANE_NAME = Font(12.5), Font(13, is_bold=True)


def is_code(piece: Piece) -> bool:
    """Return whether a piece is set in the monospaced font."""
    return piece.kind in ("name", "command")


def measure_text(text: Text, font: Font) -> float:
    """Return the width of a text in pixels."""
    return sum(_measure_piece(piece.text, is_code(piece), font.is_bold) for piece in text) * font.size * SLACK


@lru_cache(maxsize=4096)
def _measure_piece(words: str, is_monospaced: bool, is_bold: bool) -> float:  # noqa: FBT001 - the key of the cache
    if is_monospaced:
        return CODE_SCALE * sum(CODE_WIDTH if one.isascii() or one == ELLIPSIS else OTHER_WIDTH for one in words)
    return (BOLD_SCALE if is_bold else 1) * sum(CHARACTER_WIDTHS.get(one, OTHER_WIDTH) for one in words)


def shorten_text(text: Text, font: Font, room: float) -> Text:
    """Return a text that fits, without its end if necessary.  `names.py` shortens the names of rows."""
    if measure_text(text, font) <= room:
        return text
    for count in range(min(sum(len(piece.text) for piece in text), MAX_CHARACTERS), 0, -1):
        if measure_text(shorter := _cut_end(text, count), font) <= room:
            return shorter
    return []


def wrap_text(text: Text, font: Font, room: float, max_lines: int) -> list[Text]:
    """Return a text in lines that fit.  The last line is shortened if the text needs more lines."""
    lines: list[list[Piece]] = []
    left = 0.0
    for word in (Piece(word, piece.kind) for piece in text for word in re.findall(r"\S+ *| +", piece.text)):
        width = measure_text([word], font)
        if not lines or (width > left and len(lines) < max_lines and lines[-1][-1].text.endswith(" ")):
            lines.append([])
            left = room - WRAP_RESERVE * font.size
        lines[-1].append(word)
        left -= width
    return [shorten_text(line, font, room) for line in lines]


def _cut_end(text: Text, count: int) -> Text:
    kept: list[Piece] = []
    for piece in text:
        if len(piece.text) >= count:
            return [*kept, Piece(piece.text[:count].rstrip(", ") + ELLIPSIS, piece.kind)]
        kept.append(piece)
        count -= len(piece.text)
    return kept
