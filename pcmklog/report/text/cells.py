"""Measure, cut and pad text in cells of a terminal.

ASCII takes a shortcut past rich: a table has up to millions of texts, and its cache holds 4,096.
"""

from rich.cells import cell_len, set_cell_size


def measure_width(text: str) -> int:
    """Return the width of text in terminal cells: two for a wide character, none for a combining one."""
    return len(text) if text.isascii() else cell_len(text)


def shorten_to_width(text: str, cells: int) -> str:
    """Shorten text to `cells` terminal cells, with an ellipsis if it was cut."""
    if measure_width(text) <= cells:
        return text
    return f"{set_cell_size(text, cells - 1)}…" if cells > 0 else ""


def pad_to_width(text: str, cells: int) -> str:
    """Pad text with spaces to `cells` terminal cells."""
    return text + " " * (cells - measure_width(text))
