"""Choose the step tables that a view shows.

A step table compares a *sequence*, which is one startup or shutdown of a node, with other sequences.  If an incident
began in a sequence, its table is taken from the report, because that table also shows the incident's cause.
"""

from collections.abc import Iterator, Mapping, Sequence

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
    """Yield the tables of the faulty sequences.  If none is faulty, compare the latest startups of the nodes."""
    of_incidents = map_incident_tables(report)
    faulty = [sequence for sequence in sequences if sequence.name in of_incidents or tables.is_faulty(sequence)]
    if faulty:
        yield from _explain_faults(tables, faulty, of_incidents)
    else:
        yield from _compare_latest_startups(tables, sequences)


def _explain_faults(
    tables: StepTables, faulty: Sequence[SequenceRecord], of_incidents: Mapping[str, StepTable]
) -> Iterator[StepTable]:
    """Yield a table for each incident, and then for each other faulty sequence that no earlier table shows."""

    def rank(sequence: SequenceRecord) -> tuple[bool, bool]:
        has_no_incident = sequence.name not in of_incidents
        return has_no_incident, _has_only_side_effects(tables, sequence)  # False sorts first

    shown_as_faulty: set[str] = set()
    shown_for_comparison: set[str] = set()
    for sequence in sorted(faulty, key=rank):
        # A comparison column does not mark faults, which is good enough only for side effects.
        is_covered = sequence.name in shown_for_comparison and _has_only_side_effects(tables, sequence)
        if (sequence.name in shown_as_faulty or is_covered) and sequence.name not in of_incidents:
            continue
        table = of_incidents.get(sequence.name) or tables.explain(sequence)
        for column in table["columns"]:
            shown = shown_as_faulty if column["is_faulty"] else shown_for_comparison
            shown.update(column["sequences"])
        yield table


def _compare_latest_startups(tables: StepTables, sequences: Sequence[SequenceRecord]) -> Iterator[StepTable]:
    """Yield one table for the cluster nodes and one for the remote nodes, because they have no step in common."""
    latest = {sequence.node: sequence for sequence in sequences if sequence.kind == "startup"}.values()
    of_cluster_nodes = [sequence for sequence in latest if sequence.stack != "remote"]
    of_remote_nodes = [sequence for sequence in latest if sequence.stack == "remote"]
    for startups in (of_cluster_nodes, of_remote_nodes):
        if startups:
            yield tables.list_side_by_side(startups)


def _has_only_side_effects(tables: StepTables, sequence: SequenceRecord) -> bool:
    """Return whether all faults of a sequence are of a kind that often results from a fault on another node."""
    faults = tables.faults.get(sequence.id, ())
    return bool(faults) and all(fault.model.is_effect for fault in faults)
