"""The shape of a step table in the JSON report.

A step table compares *sequences*, that is, startups or shutdowns of nodes.  For example:

                          node1       node2
    Corosync started      10:00:00    10:05:00
    pacemakerd started    +2 s        +2 s
    Joined the cluster    +9 s        ✗ not by +60 s

One row shows clock times, and the other rows count from it.  The *main column* is the sequence that the table is about,
here that of node2.  The *first difference* is the row with the main column's leading fault, here the last row.
`Column.list_marked` ranks the faults by urgency and then by time.
"""

from typing import Any, TypedDict

from pcmklog.report.narrative.types import Place, Prose


class StepColumn(TypedDict):
    """A column of a step table, with one sequence or with several that have the same history."""

    nodes: list[str]
    sequences: list[str]  # empty for a start that no daemon logged
    relation: str  # "before" or "after" the main column if this is another sequence of the same node, otherwise empty
    is_faulty: bool


class StepCell(TypedDict):
    """A cell of a step table.

    If a column has several sequences, `text` and `findings` cover all of them, and the other fields describe the first.
    """

    text: Prose
    at: str | None
    seconds: int | None  # the time from the clock time at the top of this column to `at`
    is_fault: bool
    findings: list[str]
    line: Place | None


class StepRow(TypedDict):
    """A milestone of a step table, with a cell for each column."""

    title: Prose
    is_first_difference: bool
    cells: list[StepCell]


class StepTable(TypedDict):
    """Startups or shutdowns side by side."""

    kind: str  # "startup" or "shutdown"
    caption: str
    main_column: int  # an index into `columns`
    columns: list[StepColumn]
    rows: list[StepRow]
    lines: list[dict[str, Any]]  # the log lines that show the first difference
    finding: Prose  # if the first difference is a missing step, which no line can show, the title of its finding
    remarks: list[Prose]
