"""Lay out a document for a terminal."""

from collections.abc import Iterable, Iterator, Sequence
from itertools import zip_longest
from typing import assert_never

from rich.cells import cell_len
from rich.text import Text as Line

from pcmklog.report import wording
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
    TableRow,
    Text,
    join_texts,
    plain,
    split_opening,
)
from pcmklog.report.text.commands import wrap_shell_command
from pcmklog.report.text.lines import STYLES, paint_line, style_text, wrap_line

NARROWEST = 20
INDENT, GAP = 2, 2
MIN_MAIN_COLUMN = 28  # cells; with less room, the cells of a row follow each other
MAX_SIDE_COLUMN = 24
MIN_PEER_COLUMN = 12


def render_document(document: Document, width: int, *, colour: bool = False) -> str:
    """Return a document in lines of `width` cells, except for commands that cannot be folded."""
    layout = _Layout(max(width, NARROWEST), has_marks=not colour)
    title = layout.wrap(document.title, 0, document.tone) if document.title else []
    lines = [*title, *layout.write_blocks(document.blocks, 0, follows_title=True)]
    return "".join(f"{paint_line(line, colour=colour)}\n" for line in lines)


class _Layout:
    """Writes blocks as lines of one width."""

    def __init__(self, width: int, *, has_marks: bool) -> None:
        self._width, self._has_marks = width, has_marks

    def wrap(self, text: Text, indent: int, tone: str = "") -> list[Line]:
        """Return a text in indented lines."""
        lines = wrap_line(style_text(text, tone, has_marks=self._has_marks), self._width - indent)
        return [Line.assemble(" " * indent, line) for line in lines]

    def write_blocks(self, blocks: Sequence[Block], indent: int, *, follows_title: bool = False) -> Iterator[Line]:
        """Yield blocks, with an empty line between those that do not belong together."""
        previous: Block | None = None
        for block in blocks:
            if follows_title and not isinstance(block, Paragraph):
                follows_title = False
                yield Line()
            elif not follows_title and _are_apart(previous, block):
                yield Line()
            yield from self._write_block(block, indent)
            previous = block

    def _write_block(self, block: Block, indent: int) -> Iterable[Line]:
        indent = min(indent, self._width // 3)
        match block:
            case Paragraph():
                return self.wrap(block.text, indent, block.tone)
            case Code():
                return self._write_code(block, indent + INDENT)
            case Listing():
                return self._write_listing(block, indent)
            case Items():
                return self._write_items(block, indent)
            case Table():
                return self._write_table(block, indent)
            case Section():
                return self._write_section(block, indent)
            case _:
                assert_never(block)

    def _write_section(self, section: Section, indent: int) -> Iterator[Line]:
        if not section.is_inline:
            yield from self.wrap(section.heading, indent, "strong")
            yield from self.write_blocks(section.blocks, indent + INDENT)
            return
        opening, blocks = split_opening(section)
        label = style_text([*section.heading, Piece(":")], "strong", has_marks=self._has_marks)
        words = style_text(opening or [], has_marks=self._has_marks)
        yield from self._hang(Line.assemble(label, " ", words) if words else label, indent)
        if blocks:
            yield from [Line()] if opening else ()
            yield from self.write_blocks(blocks, indent + INDENT)

    def _hang(self, words: Line, indent: int) -> Iterator[Line]:
        """Yield words in lines of which all but the first are indented further."""
        for place, line in enumerate(wrap_line(words, self._width - indent - INDENT)):
            yield Line.assemble(" " * (indent + INDENT if place else indent), line)

    def _write_listing(self, listing: Listing, indent: int) -> Iterator[Line]:
        for line in listing.lines:
            text = join_texts([line.citation], plain(line.time), plain(line.text))
            mark = f"{line.mark} " if line.mark else ""
            first, *others = self._hang(style_text(text, "", has_marks=False), indent + len(mark))
            yield Line.assemble(" " * indent, (mark, STYLES["strong"]), first[indent + len(mark) :])
            yield from others

    def _write_code(self, code: Code, indent: int) -> Iterator[Line]:
        """Yield code.  Several lines that are not commands get no indent, which would change a here-document."""
        margin = " " * indent if code.are_commands or len(code.lines) == 1 else ""
        for line in (wording.escape_controls(line).replace("\n", " ") for line in code.lines):
            parts = wrap_shell_command(line, self._width, margin) if code.are_commands else [margin + line]
            yield from (Line.assemble((part, STYLES["command"])) for part in parts)

    def _write_items(self, items: Items, indent: int) -> Iterator[Line]:
        for number, blocks in enumerate(items.items, items.first_number or 0):
            mark = "- " if items.first_number is None else f"{number}. "
            lines = [line for block in blocks for line in self._write_nested(block, indent + len(mark))]
            if isinstance(blocks[0], Paragraph):
                yield Line.assemble(" " * indent + mark, lines.pop(0)[indent + len(mark) :])
            else:
                yield Line(" " * indent + mark.rstrip())
            yield from lines

    def _write_nested(self, block: Block, indent: int) -> Iterable[Line]:
        return (
            self.wrap(block.text, indent, block.tone)
            if isinstance(block, Paragraph)
            else self._write_block(block, indent)
        )

    def _write_table(self, table: Table, indent: int) -> Iterator[Line]:
        filled = [place for place in range(len(table.heads)) if any(row.cells[place] for row in table.rows)]
        cells = [[self._style_cell(table, row, place) for place in filled] for row in table.rows]
        if not table.is_obvious:
            cells.insert(0, [style_text(plain(table.heads[place]), "quiet", has_marks=False) for place in filled])
        main = filled.index(table.main_column) if table.main_column in filled else len(filled) - 1
        room = self._width - indent
        widths = (
            _share_room(cells, room, sum(place < table.first_peer for place in filled))
            if table.first_peer
            else _fit_columns(cells, main, room)
        )
        if widths is None:
            yield from self._write_rows_as_text(table, indent)
            return
        for row in cells:
            wrapped = [wrap_line(cell, width) for cell, width in zip(row, widths, strict=True)]
            for parts in zip_longest(*wrapped, fillvalue=Line()):
                yield _join_cells(parts, widths, indent)

    def _style_cell(self, table: Table, row: TableRow, place: int) -> Line:
        """Return the text of a cell.  A column of single names needs no backticks."""
        text = row.cells[place]
        has_marks = self._has_marks and (place == table.main_column or len(text) > 1)
        return style_text(text, "strong" if place == row.emphasis else "", has_marks=has_marks)

    def _write_rows_as_text(self, table: Table, indent: int) -> Iterator[Line]:
        """Yield each row as a line of its leading cells, with the other cells below it."""
        for row in table.rows:
            if table.first_peer:
                yield from self._write_peer_cells(table, row, indent)
                continue
            labelled = (
                cell if table.is_obvious or not place else [Piece(f"{table.heads[place]}: "), *cell]
                for place, cell in enumerate(row.cells[: table.main_column])
                if cell
            )
            lead = join_texts(*labelled, separator=" " if table.is_obvious else "; ")
            yield from self.wrap(lead, indent) if lead else ()
            yield from self.wrap(join_texts(*row.cells[table.main_column :]), indent + INDENT)

    def _write_peer_cells(self, table: Table, row: TableRow, indent: int) -> Iterator[Line]:
        """Yield the title of a row, and below it each further cell behind the head of its column."""
        yield from self.wrap(join_texts(*row.cells[: table.first_peer]), indent)
        for head, cell in [*zip(table.heads, row.cells, strict=True)][table.first_peer :]:
            yield from self.wrap([Piece(f"{head}: "), *cell], indent + INDENT) if cell else ()


def _are_apart(previous: Block | None, block: Block) -> bool:
    if previous is None or isinstance(block, Code):
        return False
    if isinstance(previous, Section) and isinstance(block, Section) and previous.is_inline and block.is_inline:
        return len(previous.blocks) > 1  # the short answers fit on the first screen without empty lines
    return not (isinstance(previous, Paragraph) and isinstance(block, Items | Listing))


def _measure_columns(rows: Sequence[Sequence[Line]]) -> tuple[list[int], list[int]]:
    """Return for each column the width of its longest cell, and that of its longest word."""
    natural, narrowest = [], []
    for column in zip(*rows, strict=True):
        natural.append(max(cell.cell_len for cell in column))
        narrowest.append(max(cell_len(word) for cell in column for word in cell.plain.split(" ")))
    return natural, narrowest


def _share_room(rows: Sequence[Sequence[Line]], room: int, titles: int) -> list[int] | None:
    """Return widths that wrap only the widest columns after the `titles`; None if these would be too narrow."""
    natural, narrowest = _measure_columns(rows)
    narrowest[:titles] = (
        max(least, min(most, room // 3)) for least, most in zip(narrowest, natural[:titles], strict=False)
    )
    for limit in range(room, MIN_PEER_COLUMN - 1, -1):
        widths = [max(least, min(most, limit)) for least, most in zip(narrowest, natural, strict=True)]
        if sum(widths) + GAP * (len(widths) - 1) <= room:
            return widths
    return None


def _fit_columns(rows: Sequence[Sequence[Line]], main: int, room: int) -> list[int] | None:
    """Return the widths of the columns; None if the main column would be too narrow."""
    natural, narrowest = _measure_columns(rows)
    gaps = GAP * (len(natural) - 1)
    for limit in (room, MAX_SIDE_COLUMN, MAX_SIDE_COLUMN * 2 // 3, 1):
        widths = [max(least, min(most, limit)) for least, most in zip(narrowest, natural, strict=True)]
        left = room - gaps - sum(widths) + widths[main]
        is_enough = left >= min(natural[main], MIN_MAIN_COLUMN if limit < MAX_SIDE_COLUMN else 2 * MIN_MAIN_COLUMN)
        if is_enough:
            widths[main] = min(left, natural[main])
            return widths
    return None


def _join_cells(parts: Sequence[Line], widths: Sequence[int], indent: int) -> Line:
    line, padding = Line(), indent
    for part, width in zip(parts, widths, strict=True):
        if part:
            line.append(" " * padding).append_text(part)
            padding = 0
        padding += width - part.cell_len + GAP
    return line
