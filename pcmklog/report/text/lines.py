"""Wrap typed text into styled lines for a terminal, with rich.  Colour replaces the backticks around names.

Text reaches rich only as `Line` objects, in which nothing is markup.
"""

import re

from rich.cells import cell_len
from rich.console import Console
from rich.segment import Segment
from rich.text import Text as Line

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report import wording
from pcmklog.report.blocks.model import Piece, Text

STYLES = {
    "faulty": "bold red", "warned": "bold yellow", "healthy": "bold green", "warning": "yellow",
    "strong": "bold", "quiet": "dim", "name": "cyan", "command": "bold cyan", "citation": "dim",
}  # fmt: skip
INSEPARABLE = compile_lazily(r" (?=[A-Z]+\d+\]|s\b)")  # the spaces in [f1 ORD101] and 14 s
# Rich breaks a line at any white space, and nowhere else.  These two marks change that until the line is painted.
# They contain control characters, which have no width and which `escape_controls` removes from users' text.
NO_BREAK, MAY_BREAK = "_\x01", "\x1f"
CONSOLE = Console()
"""Rich needs a console to wrap text and to look up styles.  Nothing is printed on it."""


def style_text(text: Text, tone: str = "", *, has_marks: bool) -> Line:
    """Return a text as one styled line with single spaces.  With `has_marks`, code stands in backticks."""
    line, is_after_space = Line(style=STYLES.get(tone, "")), True
    for piece in text:
        words = INSEPARABLE.sub(NO_BREAK, _spell(piece, has_marks=has_marks))
        if words := words.lstrip(" ") if is_after_space else words:
            line.append(words, STYLES.get(piece.kind))
            is_after_space = words.endswith(" ")
    line.rstrip()
    return line


def _spell(piece: Piece, *, has_marks: bool) -> str:
    text = re.sub(r"\s+", " ", wording.escape_controls(piece.text))
    if piece.kind == "quote":
        return f'"{text.strip()}"'
    return f"`{text}`" if has_marks and piece.kind in ("name", "command") else text


def wrap_line(line: Line, width: int) -> list[Line]:
    """Return lines of at most `width` cells.  A longer word is broken, and a path after a directory."""
    if line.cell_len <= width:
        return [line]
    long_words = (word for word in re.finditer(r"\S+", line.plain) if cell_len(word[0]) > width)
    offsets = [word.start() + slash.end() for word in long_words for slash in re.finditer(r"(?<=.)/(?=.)", word[0])]
    if offsets:
        line = Line(MAY_BREAK).join(line.divide(offsets))
    lines = [*line.wrap(CONSOLE, max(width, 2))]
    for part in lines:
        part.rstrip()
    return [part for part in lines if part]


def paint_line(line: Line, *, colour: bool) -> str:
    """Return a line as text; with `colour`, in its styles."""
    text = line.plain
    if colour:
        segments = Segment.simplify(line.render(CONSOLE))
        text = "".join(style.render(part) if style else part for part, style, _ in segments)
    return text.replace(NO_BREAK, " ").replace(MAY_BREAK, "")
