"""The shape of a step table in the JSON report."""

from typing import Any, TypedDict

from pcmklog.report.narrative.types import Place, Prose


class StepColumn(TypedDict):
    """A column of a step table, with one sequence or with several that have the same history."""

    nodes: list[str]
    sequences: list[str]  # empty for a start that no daemon logged
    relation: str  # "before" or "after" for another sequence of the main column's node
    is_faulty: bool


class StepCell(TypedDict):
    """A cell of a step table.  In a merged column, all but `text` and `findings` is that of the first sequence."""

    text: Prose
    at: str | None
    seconds: int | None  # since the row with the clock times
    is_fault: bool
    findings: list[str]
    line: Place | None


class StepRow(TypedDict):
    """A milestone of a step table, with a cell for each column."""

    title: Prose
    is_first_difference: bool
    cells: list[StepCell]


class StepTable(TypedDict):
    """Startups or shutdowns side by side.  `lines` show the first difference of the `main_column`."""

    kind: str
    caption: str
    main_column: int
    columns: list[StepColumn]
    rows: list[StepRow]
    lines: list[dict[str, Any]]
    finding: Prose  # of a first difference that is a step which never came
    remarks: list[Prose]
