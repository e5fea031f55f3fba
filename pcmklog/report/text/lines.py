"""Wrap typed text into styled lines for a terminal.  Colour replaces the backticks around names."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pcmklog.report import wording
from pcmklog.report.blocks.model import Piece, Text
from pcmklog.report.text.cells import crop_to_width, measure_width

STYLES = {
    "faulty": "1;31", "warned": "1;33", "healthy": "1;32", "warning": "33",
    "strong": "1", "quiet": "2", "name": "36", "command": "1;36", "citation": "2",
}  # fmt: skip
"""The parameters of the ANSI sequence (SGR) for each style."""
BREAK = re.compile(r" (?![A-Z]+\d+\]|s\b)")  # where a line may break: not within [f1 ORD101] or 14 s


class Run(NamedTuple):
    """A part of a terminal line with its styles."""

    text: str
    styles: tuple[str, ...] = ()


Line = list[Run]


def measure_line(line: Sequence[Run]) -> int:
    """Return the width of a line in cells."""
    return sum(measure_width(run.text) for run in line)


def split_words(text: Text, tone: str = "", *, has_marks: bool) -> list[Line]:
    """Return the words of a text, each of one or more runs.  With `has_marks`, code stands in backticks."""
    words: list[Line] = [[]]
    for piece in text:
        styles = tuple(style for style in (tone, piece.kind) if style in STYLES)
        for place, part in enumerate(BREAK.split(_spell(piece, has_marks=has_marks))):
            if place and words[-1]:
                words.append([])
            if part:
                words[-1].append(Run(part, styles))
    return [word for word in words if word]


def _spell(piece: Piece, *, has_marks: bool) -> str:
    text = re.sub(r"\s+", " ", wording.escape_controls(piece.text))
    if piece.kind == "quote":
        return f'"{text.strip()}"'
    return f"`{text}`" if has_marks and piece.kind in ("name", "command") else text


def wrap_words(words: Sequence[Line], width: int) -> list[Line]:
    """Return words in lines of at most `width` cells; a longer word is broken."""
    lines: list[Line] = [[]]
    used = 0
    for word in (part for whole in words for part in _break_word(whole, max(width, 2))):
        length = measure_line(word)
        if used and used + 1 + length > width:
            lines.append([])
            used = 0
        if used:
            shared = tuple(style for style in word[0].styles if style in lines[-1][-1].styles)
            lines[-1].append(Run(" ", shared))
        lines[-1] += word
        used += length + bool(used)
    return lines


def _break_word(word: Line, width: int) -> Iterator[Line]:
    if measure_line(word) <= width:
        yield word
        return
    part: Line = []
    for run in word:
        rest = run.text
        while measure_line(part) + measure_width(rest) > width:
            head = crop_to_width(rest, width - measure_line(part))
            head = head[: head.rfind("/", 1) + 1] or head  # a path breaks after a directory
            yield [*part, Run(head, run.styles)]
            part, rest = [], rest[len(head) :]
        part.append(Run(rest, run.styles))
    yield part


def paint_line(line: Sequence[Run], *, colour: bool) -> str:
    """Return a line as text; with `colour`, in its styles."""
    merged: Line = []
    for run in line:
        if merged and merged[-1].styles == run.styles:
            merged[-1] = Run(merged[-1].text + run.text, run.styles)
        elif run.text:
            merged.append(run)
    texts = (
        f"\x1b[{';'.join(STYLES[style] for style in run.styles)}m{run.text}\x1b[0m"
        if colour and run.styles
        else run.text
        for run in merged
    )
    return "".join(texts)
