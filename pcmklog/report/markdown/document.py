"""Lay out a document as Markdown (CommonMark with tables), in which no text is markup."""

from collections.abc import Iterator, Sequence
from itertools import groupby
from textwrap import indent
from typing import assert_never

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report.blocks.model import (
    Block,
    Code,
    Document,
    Items,
    Listing,
    Paragraph,
    Piece,
    Section,
    Table,
    Text,
    split_opening,
)
from pcmklog.report.markdown.markup import escape_markdown, format_code_block, format_code_span, format_table

DEEPEST_HEADING = 6
LIST_NUMBER = compile_lazily(r"^(\d+)([.)])(?= |$)")
CODE_KINDS = ("name", "command", "citation")


def render_document(document: Document, level: int = 1) -> str:
    """Return a document whose title is a heading of some level."""
    return "\n\n".join(list_blocks(document, level)) + "\n"


def list_blocks(document: Document, level: int = 1) -> list[str]:
    """Return the blocks of a document, each of which is complete in itself."""
    return [*_write_block(Section(document.title, document.blocks), level)]


def cut_document(document: Document, room: int, closing: Sequence[Block]) -> str:
    """Return the beginning of a document within `room` characters, followed by some `closing` blocks."""
    kept = []
    for block in list_blocks(document):
        if len(block) > room:
            has_rows = block.startswith(("| ", "- ")) and "```" not in block
            if has_rows:  # the first rows of a table or list are complete without the others
                kept.append(block[:room].rpartition("\n")[0])
            break
        kept.append(block)
        room -= len(block) + 2
    return "\n\n".join(filter(None, (*kept, *_write_blocks(closing, 1)))) + "\n"


def format_text(text: Text, *, is_in_table: bool = False) -> str:
    """Return a text on one line, with names as code."""
    parts = []
    for is_code, pieces in groupby(_protect_quotes(text), lambda piece: piece.kind in CODE_KINDS):
        words = "".join(f'"{piece.text}"' if piece.kind == "quote" else piece.text for piece in pieces)
        inside = format_code_span(words) if is_code else escape_markdown(words)
        if is_code and is_in_table:
            inside = inside.replace("|", r"\|")
        before, after = (" " if edge.isspace() and not is_code else "" for edge in (words[:1], words[-1:]))
        parts.append(f"{before}{inside}{after}" if inside else before)
    return LIST_NUMBER.sub(r"\1\\\2", "".join(parts).strip())


def _protect_quotes(text: Text) -> Iterator[Piece]:
    """Yield the pieces with a quotation as code if it would need backslashes, which spoil the text in an editor."""
    for piece in text:
        if piece.kind == "quote" and escape_markdown(piece.text) != piece.text:
            yield from (Piece('"'), Piece(piece.text, "command"), Piece('"'))
        else:
            yield piece


def _write_blocks(blocks: Sequence[Block], level: int) -> Iterator[str]:
    return (part for block in blocks for part in _write_block(block, level) if part)


def _write_block(block: Block, level: int) -> Iterator[str]:
    match block:
        case Paragraph():
            mark = {"": "", "quiet": "*"}.get(block.tone, "**")
            text = format_text(block.text)
            yield f"{mark}{text}{mark}" if text else ""
        case Code():
            yield format_code_block(block.lines, block.language)
        case Listing():
            yield format_code_block(_align_lines(block))
        case Items():
            yield from _write_items(block, level)
        case Table():
            rows = (_write_cells(row.cells, row.emphasis) for row in block.rows)
            yield format_table(map(escape_markdown, block.heads), rows)
        case Section():
            yield from _write_section(block, level)
        case _:
            assert_never(block)


def _write_section(section: Section, level: int) -> Iterator[str]:
    if section.is_inline:
        opening, blocks = split_opening(section)
        yield f"**{format_text(section.heading)}:** {format_text(opening)}".rstrip()
        yield from _write_blocks(blocks, level)
    else:
        yield f"{'#' * min(level, DEEPEST_HEADING)} {format_text(section.heading)}"
        yield from _write_blocks(section.blocks, level + 1)


def _align_lines(listing: Listing) -> Iterator[str]:
    place_width = max(len(line.citation.text) for line in listing.lines)
    time_width = max(len(line.time) for line in listing.lines)
    for line in listing.lines:
        time = f"{line.time:{time_width}} " if time_width else ""
        mark = f"{line.mark} " if line.mark else ""
        yield f"{mark}{line.citation.text:{place_width}}  {time}{line.text}"


def _write_items(items: Items, level: int) -> Iterator[str]:
    written = []
    for number, blocks in enumerate(items.items, items.first_number or 0):
        mark = "- " if items.first_number is None else f"{number}. "
        text = indent("\n\n".join(_write_blocks(blocks, level)), " " * len(mark), lambda line: line != "\n")
        written.append(mark + text[len(mark) :])
    is_tight = items.first_number is None and all(len(blocks) == 1 for blocks in items.items)
    yield from ["\n".join(written)] if is_tight else written


def _write_cells(cells: Sequence[Text], emphasis: int | None) -> Iterator[str]:
    for place, cell in enumerate(cells):
        text = format_text(cell, is_in_table=True)
        yield f"**{text}**" if text and place == emphasis else text
