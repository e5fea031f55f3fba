"""Fit plain text into a limited space: wrap, shorten, measure and pad it.

Widths are counted in the cells of a terminal, which rich measures.  ASCII text does not need rich, which matters
because a table has up to millions of texts, and because many commands import this module.
Styled text is wrapped in `report/text/lines.py`, and the labels of charts in `report/chart/layout/measure.py`.
"""

import textwrap


def wrap(text: str, width: int, first: str = "", rest: str = "") -> list[str]:
    """Break text into lines, of which the first begins with `first` and the others with `rest`.

    Lines end only at spaces, so that a name such as `pcmk-1` or a long path can be copied and searched for.
    """
    return textwrap.wrap(
        text, width, initial_indent=first, subsequent_indent=rest, break_long_words=False, break_on_hyphens=False
    )


def shorten(text: str, limit: int) -> str:
    """Truncate text to at most `limit` characters, ending it with an ellipsis if it was cut."""
    return text if len(text) <= limit else text[: max(limit - 1, 0)].rstrip() + "…"


def shorten_at_word(text: str, limit: int) -> str:
    """Return the whole words among the first `limit` characters, followed by three dots if the text goes on."""
    head = text[:limit]
    return text if text == head else f"{head.rpartition(' ')[0] or head} ..."


def shorten_to_width(text: str, cells: int) -> str:
    """Shorten text to `cells` terminal cells, with an ellipsis if it was cut."""
    if measure_width(text) <= cells:
        return text
    from rich.cells import set_cell_size  # noqa: PLC0415 - see the module's docstring

    return f"{set_cell_size(text, cells - 1)}…" if cells > 0 else ""


def measure_width(text: str) -> int:
    """Return the width of text in terminal cells: two for a wide character, none for a combining one."""
    if text.isascii():
        return len(text)
    from rich.cells import cell_len  # noqa: PLC0415 - see the module's docstring

    return cell_len(text)


def pad_to_width(text: str, cells: int) -> str:
    """Pad text with spaces to `cells` terminal cells."""
    return text + " " * (cells - measure_width(text))
