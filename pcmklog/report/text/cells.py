"""Measure, cut and pad text in cells of a terminal.

ASCII takes a shortcut past rich: a table has up to millions of texts, and its cache holds 4,096.
"""

from __future__ import annotations

from collections.abc import Iterable

from rich.cells import cell_len, set_cell_size


def taken(text: str) -> int:
    """Return the number of cells that text takes: two for a wide character, none for a combining one."""
    return len(text) if text.isascii() else cell_len(text)


def fitting(text: str, cells: int) -> str:
    """Return the longest beginning of text that fits into so many cells."""
    if text.isascii():
        return text[: max(cells, 0)]
    if cell_len(text) <= cells:
        return text
    cropped = set_cell_size(text, cells)
    return cropped if text.startswith(cropped) else cropped[:-1]  # rich puts a blank for half a wide character


def cut(text: str, cells: int) -> str:
    """Shorten text to so many cells, with an ellipsis where it was cut."""
    return text if taken(text) <= cells else fitting(text, cells - 1) + "…" * (cells > 0)


def wrap(words: Iterable[str], first: int, cells: int) -> list[str]:
    """Put words into lines of so many cells, the first of `first`; a longer word is broken, not cut."""
    lines, room = [""], first
    for word in words:
        if taken(joined := f"{lines[-1]} {word}".lstrip(" ")) <= room:
            lines[-1] = joined
            continue
        if lines[-1] or taken(word) <= cells:
            lines, room = [*lines, ""], cells
        rest = word
        while taken(rest) > room:
            piece = fitting(rest, room)
            lines[-1] = piece = piece[: piece.rfind("/", 1) + 1] or piece  # a path, behind a folder
            lines.append("")
            rest, room = rest[len(piece) :], cells
        lines[-1] = rest
    return lines


def padded(text: str, cells: int) -> str:
    """Pad text with blanks to so many cells."""
    return text + " " * (cells - taken(text))
