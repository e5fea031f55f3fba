"""Format the step tables in an answer of `pcmklog sequences` or `pcmklog compare`, each below its caption."""

from collections.abc import Iterator

from pcmklog.query.answer_writer import AnswerWriter, render_blocks
from pcmklog.report.blocks.model import Block, Document, Paragraph, Section, plain
from pcmklog.report.facts import Row
from pcmklog.report.markdown.document import list_blocks
from pcmklog.report.parts.step_table import write_table

MORE_TABLES = "Further sequences went wrong. To see their tables, give an ID, a node or a time range."


def _write_tables(answer: Row) -> Iterator[Section]:
    writer = AnswerWriter((), answer.get("short_paths", ()), "engineer")
    tables = answer.get("tables", ())
    for table in tables:
        blocks: list[Block] = write_table(writer, table)
        if table is tables[-1] and answer.get("has_more_tables"):
            blocks.append(Paragraph(plain(MORE_TABLES)))
        yield Section(plain(table["caption"]), blocks)


def format_tables_as_text(answer: Row, width: int) -> Iterator[str]:
    """Yield the lines of the tables, with an empty line before each table."""
    for section in _write_tables(answer):
        yield from ("", *render_blocks([section], width, colour=False).splitlines())


def format_tables_as_markdown(answer: Row) -> Iterator[str]:
    """Yield the blocks of the tables."""
    for section in _write_tables(answer):
        yield from list_blocks(Document(section.heading, section.blocks), level=2)
