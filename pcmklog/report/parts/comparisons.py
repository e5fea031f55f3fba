"""Write the part "Comparisons": what the failing program logged, and what differs from the last time that it worked."""

from collections.abc import Iterator, Sequence

from pcmklog.common.text_fit import shorten
from pcmklog.incidents.comparisons.last_lines import find_other_value
from pcmklog.report.blocks.model import (
    Block,
    ListedLine,
    Listing,
    Table,
    TableRow,
    Text,
    join_texts,
    list_texts,
    make_paragraphs,
    make_section,
    plain,
    spell_plainly,
)
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.facts import Row
from pcmklog.report.narrative import headings
from pcmklog.report.narrative.types import ComparedValue, Comparisons, Prose
from pcmklog.report.parts.account import Account

NOT_ESTABLISHED = "The cause is not established."
CHANGES = "Changes before the failure, the most relevant first:"
NEW_LINES = "Other unusual messages around the failure:"
MAX_LINE, MAX_USUAL_LINE = 240, 60  # characters; a line that the good run logged too is only context


def write_comparisons(account: Account) -> list[Block]:
    """Return the part as one section; nothing if there is nothing to compare, or an author has given the cause."""
    comparisons = account.narrative.get("comparisons")
    if comparisons is None or account.is_overruled:
        return []
    last_lines = _list_last_lines(account, comparisons)
    introduction = account.writer.resolve(comparisons["introduction"]) if last_lines else []
    blocks = [
        *_make_listing(last_lines),
        *_write_values(account, comparisons),
        *list_texts(account.list_unless_overruled(comparisons["differences"])),
        *_introduce(CHANGES, list_texts(account.list_unless_overruled(comparisons["changes"]))),
        *_introduce(NEW_LINES, _make_listing([*_list_new_lines(account, comparisons["new_lines"])])),
        *make_paragraphs(account.writer.resolve(comparisons["remark"]), tone="quiet"),
    ]
    if not blocks:
        return []
    opening = join_texts(plain("" if account.is_established else NOT_ESTABLISHED), introduction)
    return make_section(headings.COMPARISONS, [*make_paragraphs(opening), *blocks])


def _introduce(words: str, blocks: Sequence[Block]) -> list[Block]:
    return [*make_paragraphs(plain(words)), *blocks] if blocks else []


def _make_listing(lines: Sequence[ListedLine]) -> list[Block]:
    return [Listing(lines)] if lines else []


def _is_withdrawn(account: Account, line: ListedLine) -> bool:
    return account.is_withdrawn([line.citation, *plain(f" {line.text}")])


def _list_last_lines(account: Account, comparisons: Comparisons) -> list[ListedLine]:
    """Return the last lines with their marks.  They need no times if all were logged in the same second."""
    rows = comparisons["last_lines"]
    has_marks = any(row["is_new"] for row in rows)
    lines = [account.writer.list_line(row["line"]) for row in rows]
    has_times = len({line.time for line in lines}) > 1 or len(lines) == 1
    marked = []
    for row, line in zip(rows, lines, strict=True):
        is_context = has_marks and not row["is_new"]
        text = shorten(line.text, MAX_USUAL_LINE if is_context else MAX_LINE)
        mark = "+" if row["is_new"] else " " if has_marks else ""
        if not _is_withdrawn(account, line):
            marked.append(ListedLine(line.citation, line.time if has_times else "", text, mark))
    return marked


def _list_new_lines(account: Account, lines: Sequence[Row]) -> Iterator[ListedLine]:
    for line in map(account.writer.list_line, lines):
        if not _is_withdrawn(account, line):
            yield line._replace(text=shorten(line.text, MAX_LINE))


def _write_values(account: Account, comparisons: Comparisons) -> list[Block]:
    """Return the table of the messages and versions that differ."""
    writer = account.writer
    rows = [TableRow(cells) for value in comparisons["values"] if (cells := _write_cells(writer, value))]
    heads = ["Difference", *(spell_plainly(writer.resolve(column)) for column in comparisons["columns"])]
    return [Table(heads, rows, main_column=0)] if rows else []


def _write_cells(writer: Writer, value: ComparedValue) -> list[Text]:
    """Return a row.  The values are cut out of two lines only now, because a part of a secret could not be masked."""
    name, failed, good = writer.resolve(value["name"]), writer.resolve(value["failed"]), writer.resolve(value["good"])
    if not _quotes_line(value["failed"]):
        return [name, failed, good]
    values = find_other_value(failed[0].text, good[0].text)
    return [name, *map(plain, values)] if values else []


def _quotes_line(prose: Prose) -> bool:
    return any(not isinstance(part, str) and "line" in part for part in prose)
