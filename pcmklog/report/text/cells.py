"""Measure, cut and pad text in cells of a terminal.

ASCII takes a shortcut past rich: a table has up to millions of texts, and its cache holds 4,096.
"""

from __future__ import annotations

from collections.abc import Iterable

from rich.cells import cell_len, set_cell_size


def measure_width(text: str) -> int:
    """Return the width of text in terminal cells: two for a wide character, none for a combining one."""
    return len(text) if text.isascii() else cell_len(text)


def crop_to_width(text: str, cells: int) -> str:
    """Return the longest prefix of text that fits into `cells` terminal cells."""
    if text.isascii():
        return text[: max(cells, 0)]
    if cell_len(text) <= cells:
        return text
    cropped = set_cell_size(text, cells)
    return cropped if text.startswith(cropped) else cropped[:-1]  # rich puts a blank for half a wide character


def shorten_to_width(text: str, cells: int) -> str:
    """Shorten text to `cells` terminal cells, with an ellipsis if it was cut."""
    return text if measure_width(text) <= cells else crop_to_width(text, cells - 1) + "…" * (cells > 0)


def wrap_words(words: Iterable[str], first: int, cells: int) -> list[str]:
    """Wrap words into lines of `cells` terminal cells (`first` for the first line), breaking longer words."""
    lines, room = [""], first
    for word in words:
        if measure_width(joined := f"{lines[-1]} {word}".lstrip(" ")) <= room:
            lines[-1] = joined
            continue
        if lines[-1] or measure_width(word) <= cells:
            lines, room = [*lines, ""], cells
        rest = word
        while measure_width(rest) > room:
            piece = crop_to_width(rest, room)
            lines[-1] = piece = piece[: piece.rfind("/", 1) + 1] or piece  # a path, behind a folder
            lines.append("")
            rest, room = rest[len(piece) :], cells
        lines[-1] = rest
    return lines


def pad_to_width(text: str, cells: int) -> str:
    """Pad text with spaces to `cells` terminal cells."""
    return text + " " * (cells - measure_width(text))
