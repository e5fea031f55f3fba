"""Read step tables as plain rows, and check what must hold for the table of every faulty sequence."""

from pcmklog.report.data.step_table.tables import StepTables
from pcmklog.report.narrative.prose import spell
from pcmklog.report.parts.step_table import name_column
from pcmklog.state.sequences.record import list_sequences

MAX_CHECKED = 20  # tables of one bundle


def read_heads(table):
    """Return the heads of the columns."""
    return [name_column(table, column) for column in table["columns"]]


def read_rows(table):
    """Return the texts of the cells by the title of their row, which begins with `> ` for the first difference."""
    return {
        "> " * row["is_first_difference"] + spell(row["title"]): [spell(cell["text"]) for cell in row["cells"]]
        for row in table["rows"]
    }


def list_table_faults(done):
    """Yield a sentence for each faulty sequence whose table lacks the mark of a finding, or a first difference."""
    tables = StepTables(done.store, done.findings, done.parts)
    faulty = [*filter(tables.is_faulty, list_sequences(done.store)), *tables.attempts]
    for sequence in faulty[:MAX_CHECKED]:
        table = tables.explain(sequence)
        cells = [(row, row["cells"][table["main_column"]]) for row in table["rows"]]
        marking = {finding for _, cell in cells for finding in cell["findings"]}
        for fault in tables.faults.get(sequence.id, ()):
            if fault.finding.id not in marking:
                yield f"{fault.finding.code} marks no cell of {sequence.name}"
        first = [cell for row, cell in cells if row["is_first_difference"]]
        if len(first) != 1 or not first[0]["is_fault"]:
            yield f"the table of {sequence.name} has no first difference: {read_rows(table)}"
        if len(read_rows(table)) < len(table["rows"]):
            yield f"the table of {sequence.name} has a row twice"


def require_marked_tables(done):
    """Return an examined bundle, unless one of its step tables is faulty."""
    assert not (found := [*list_table_faults(done)]), found
    return done
