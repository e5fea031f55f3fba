"""Write a step table: startups or shutdowns side by side, with the line of the first difference below them."""

from collections.abc import Sequence

from pcmklog.common.text_fit import shorten
from pcmklog.report.blocks.model import (
    Block,
    ListedLine,
    Listing,
    Table,
    TableRow,
    make_paragraphs,
    make_section,
    plain,
)
from pcmklog.report.blocks.quotations import shorten_header
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.step_table.types import StepColumn, StepTable
from pcmklog.report.narrative import headings
from pcmklog.report.parts.account import Account
from pcmklog.words import format_node

FIRST_DIFFERENCE = ">"
LEGEND = "Each time counts from the clock time in its column. ✗ marks a fault, and > marks the first difference."
LEADING_COLUMNS = 2  # the mark and the title
MAX_QUOTED = 240  # characters


def write_step_table(account: Account, evidence: Sequence[ListedLine]) -> list[Block]:
    """Return the table of an incident as a section, without the lines that the document quotes as `evidence`.

    The table marks our cause, so it is left out if an author has given another one.
    """
    writer, table = account.writer, account.incident.get("step_table")
    if table is None or account.is_overruled:
        return []
    if writer.reader == "customer":  # an author chooses which lines the customer gets, in the part "Evidence"
        blocks = [make_table(writer, table), *make_paragraphs(plain(LEGEND), tone="quiet")]
    else:
        blocks = write_table(writer, table | {"finding": []}, evidence)  # other parts already state the finding
    return make_section(headings.STEP_TABLES[table["kind"]], blocks)


def write_table(writer: Writer, table: StepTable, quoted: Sequence[ListedLine] = ()) -> list[Block]:
    """Return a table with its remarks, and with its lines unless they are all `quoted` elsewhere."""
    lines = []
    for line in table["lines"]:
        text = shorten_header(line["text"])
        lines.append(ListedLine(writer.locate(line), "", shorten(text, MAX_QUOTED), FIRST_DIFFERENCE))
    places = {line.citation.text for line in quoted}
    texts = {line.text for line in quoted}  # another copy of the log may be quoted
    is_repeated = all(line.citation.text in places or line.text in texts for line in lines)
    listing = [] if is_repeated else [Listing(lines)]
    return [
        make_table(writer, table),
        *listing,
        *make_paragraphs(*map(writer.resolve, (table["finding"], *table["remarks"]))),
    ]


def make_table(writer: Writer, table: StepTable) -> Table:
    """Return the cells of a table.  Only an engineer gets the ids of the sequences, and links to the log lines."""
    is_engineer = writer.reader == "engineer"
    rows = []
    for row in table["rows"]:
        cells = row["cells"]
        mark = FIRST_DIFFERENCE if row["is_first_difference"] else ""
        texts = [plain(mark), writer.resolve(row["title"]), *(writer.resolve(cell["text"]) for cell in cells)]
        # A row emphasizes one fault, preferably the fault in the main column.
        faults = [place for place, cell in enumerate(cells) if cell["is_fault"]]
        emphasis = table["main_column"] if table["main_column"] in faults else next(iter(faults), None)
        links = [*[None] * LEADING_COLUMNS, *(cell["line"] for cell in cells)] if is_engineer else []
        rows.append(TableRow(texts, None if emphasis is None else LEADING_COLUMNS + emphasis, links))
    heads = ["", "Step", *(name_column(table, column, has_id=is_engineer) for column in table["columns"])]
    return Table(heads, rows, LEADING_COLUMNS + table["main_column"], first_peer=LEADING_COLUMNS)


def name_column(table: StepTable, column: StepColumn, *, has_id: bool = True) -> str:
    """Return the head of a column, such as `app2, before (s4)` or `14 other startups`."""
    nodes, sequences = column["nodes"], column["sequences"]
    if len(sequences) > 1:
        return f"{len(sequences)} other {table['kind']}s" + (f" of {format_node(nodes[0])}" if len(nodes) == 1 else "")
    head = ", ".join(filter(None, (format_node(nodes[0]), column["relation"])))
    return f"{head} ({sequences[0]})" if has_id and sequences else head
