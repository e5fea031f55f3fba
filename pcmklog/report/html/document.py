"""Lay out the parts of a document as HTML, in which no text is markup."""

from collections.abc import Iterable
from itertools import zip_longest
from typing import assert_never

from markupsafe import Markup, escape

from pcmklog.report import facts, wording
from pcmklog.report.blocks.model import Block, Code, Items, Listing, Paragraph, Piece, Section, Table, TableRow, Text
from pcmklog.report.html.prose import format_citation, format_command, format_line_link

DEEPEST_HEADING = 6
MAX_SHORT_COMMAND = 80  # characters
MAX_UNBROKEN = 22  # characters of a name that stays on one line
LISTED_LINE = Markup(
    '<div class="listed-line">{} <span>{}<span class="listed-time">{}</span> <code>{}</code></span></div>'
)


def format_text(text: Text) -> Markup:
    """Return a text with its names and commands as code, and its citations as links that open their lines."""
    return _join(map(_format_piece, text))


def _format_piece(piece: Piece) -> Markup:
    words = wording.escape_controls(piece.text)
    if piece.kind == "text":
        return escape(words)
    if piece.kind == "quote":
        return Markup('"<span class="quote">{}</span>"').format(words)
    if piece.kind == "citation" and piece.line:
        return format_citation(facts.format_location(piece.line), piece.text)
    return _make_code(words)


def _make_code(words: str) -> Markup:
    frame = Markup('<code class="long">{}</code>') if len(words) > MAX_UNBROKEN else Markup("<code>{}</code>")
    return frame.format(words)


def format_blocks(blocks: Iterable[Block], level: int = 4) -> Markup:
    """Return some blocks.  The heading of a section among them has the given `level`."""
    return _join(_format_block(block, level) for block in blocks)


def _format_block(block: Block, level: int) -> Markup:
    match block:
        case Paragraph():
            return _make_element("p", format_text(block.text), block.tone)
        case Code():
            return _format_code(block)
        case Listing():
            return _format_listing(block)
        case Items():
            return _format_items(block, level)
        case Table():
            return _format_table(block)
        case Section():
            heading = _make_element(f"h{min(level, DEEPEST_HEADING)}", format_text(block.heading))
            content = heading + format_blocks(block.blocks, level + 1)
            return _make_element("div", content, "subsection")
        case _:
            assert_never(block)


def _format_code(code: Code) -> Markup:
    """Return commands, which scripts fold if they are long.  The paragraphs around them, with any warning, stay."""
    if not code.are_commands:
        return format_command("\n".join(code.lines))
    commands = _join(map(format_command, code.lines))
    if is_short_command(code):
        return commands
    label = f"{len(code.lines)} commands" if code.lines[1:] else "the command"
    return Markup('<div class="commands" data-folded="{}"><div data-minor>{}</div></div>\n').format(label, commands)


def _format_listing(listing: Listing) -> Markup:
    """Return lines of the bundle.  Their times are outside the code, because they change with the reader's zone."""
    lines = (
        LISTED_LINE.format(
            _format_piece(line.citation), _format_mark(line.mark), line.time, wording.escape_controls(line.text)
        )
        for line in listing.lines
    )
    return _make_element("div", _join(lines), "listed-lines")


def _format_mark(mark: str) -> Markup:
    return Markup('<b class="listed-mark">{}</b>').format(mark) if mark else Markup("")


def is_short_command(code: Code) -> bool:
    """Return whether some code is a single command that fits into a narrow column."""
    return code.are_commands and len(code.lines) == 1 and len(code.lines[0]) <= MAX_SHORT_COMMAND


def _format_items(items: Items, level: int) -> Markup:
    content = _join(_make_element("li", format_blocks(item, level)) for item in items.items)
    if items.first_number is None:
        return _make_element("ul", content)
    return Markup('<ol start="{}">{}</ol>\n').format(items.first_number, content)


def _format_table(table: Table) -> Markup:
    heads = _join(Markup('<th scope="col">{}</th>').format(head) for head in table.heads)
    rows = _join(_make_element("tr", _format_cells(row, table.main_column)) for row in table.rows)
    content = Markup("<thead><tr>{}</tr></thead><tbody>\n{}</tbody>").format(heads, rows)
    return _make_element("table", content, "listing")


def _format_cells(row: TableRow, main_column: int) -> Markup:
    cells = []
    for place, (cell, line) in enumerate(zip_longest(row.cells, row.links)):
        text = format_text(cell)
        if line:
            text = Markup('<a class="step"{}>{}</a>').format(format_line_link(facts.format_location(line)), text)
        cells.append(_make_element("td", text, "main" * (place == main_column), "strong" * (place == row.emphasis)))
    return _join(cells)


def _make_element(tag: str, content: Markup, *classes: str) -> Markup:
    names = " ".join(filter(None, classes))
    attribute = f' class="{escape(names)}"' if names else ""
    return Markup(f"<{tag}{attribute}>{escape(content)}</{tag}>\n")  # noqa: S704 - escaped


def _join(parts: Iterable[Markup]) -> Markup:
    return Markup("").join(parts)
