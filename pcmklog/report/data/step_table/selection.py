"""Choose the step tables that a view shows.  The table of an incident comes from the report, which knows its cause."""

from collections.abc import Iterator, Sequence

from pcmklog.report.data.step_table.tables import StepTables
from pcmklog.report.data.step_table.types import StepTable
from pcmklog.report.data.types import Report
from pcmklog.state.sequences.record import SequenceRecord


def map_incident_tables(report: Report) -> dict[str, StepTable]:
    """Return the tables of the incidents by the id of the sequence that each is about."""
    found: dict[str, StepTable] = {}
    for incident in (*report["postmortem"]["incidents"], *report["postmortem"]["other_incidents"]):
        if table := incident.get("step_table"):
            for name in table["columns"][table["main_column"]]["sequences"]:
                found.setdefault(name, table)
    return found


def find_table(tables: StepTables, report: Report, sequence: SequenceRecord) -> StepTable:
    """Return the table of one sequence."""
    return map_incident_tables(report).get(sequence.name) or tables.explain(sequence)


def list_overview(tables: StepTables, report: Report, sequences: Sequence[SequenceRecord]) -> Iterator[StepTable]:
    """Yield the table of each faulty sequence, or else a table with the latest startup of every node.

    The tables of incidents come first.  A sequence gets no table if an earlier table already shows its fault.
    """
    of_incidents = map_incident_tables(report)
    faulty = [sequence for sequence in sequences if sequence.name in of_incidents or tables.is_faulty(sequence)]
    marked: set[str] = set()
    compared: set[str] = set()
    for sequence in sorted(faulty, key=lambda one: (one.name not in of_incidents, _is_mere_effect(tables, one))):
        is_shown = sequence.name in marked or (sequence.name in compared and _is_mere_effect(tables, sequence))
        if is_shown and sequence.name not in of_incidents:
            continue
        table = of_incidents.get(sequence.name) or tables.explain(sequence)
        for column in table["columns"]:
            (marked if column["is_faulty"] else compared).update(column["sequences"])
        yield table
    latest = {sequence.node: sequence for sequence in sequences if sequence.kind == "startup"}
    for is_remote in (False, True) if not faulty else ():  # the two kinds of nodes have no row in common
        if own := [sequence for sequence in latest.values() if (sequence.stack == "remote") == is_remote]:
            yield tables.list_side_by_side(own)


def _is_mere_effect(tables: StepTables, sequence: SequenceRecord) -> bool:
    faults = tables.faults.get(sequence.id, ())
    return bool(faults) and all(fault.model.is_effect for fault in faults)
