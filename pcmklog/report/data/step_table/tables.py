"""Build the step tables of a bundle.  Every view gets its table from `StepTables`.

A *sequence* is one startup or shutdown of a node.  `explain` puts one sequence, the `main` column, next to sequences
that went better, and points out its first fault.  `list_side_by_side` shows several sequences without singling one out.
"""

from collections.abc import Collection, Mapping, Sequence
from functools import cached_property, partial
from math import inf

from pcmklog.incidents.findings.evidence import build_evidence_row
from pcmklog.incidents.grouping.clusters import Cluster
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.sequences.faults import SequenceFault, list_missing_sequences, list_refused_stops, map_faults
from pcmklog.incidents.sequences.units import SequenceFailure, ShownUnit, select_units
from pcmklog.model import Finding
from pcmklog.report.data.step_table import layout, marks, remarks, subjects
from pcmklog.report.data.step_table.column import Cell, Column, Title
from pcmklog.report.data.step_table.milestones import fill_milestones
from pcmklog.report.data.step_table.types import StepTable
from pcmklog.state.host.boots.sequence_steps import involves_host
from pcmklog.state.sequences.good_runs import Comparisons, choose_comparisons
from pcmklog.state.sequences.record import BAD_OUTCOMES, SequenceRecord, list_sequences
from pcmklog.store import Store

MAX_ATTEMPTS = 50  # of a restart loop, which share a column if they end alike
UNLOGGED = 0  # the id of an attempt to start or stop that is no sequence, because no daemon logged it


class StepTables:
    """Builds the tables for the sequences of a store.  `parts` are its clusters, if it has several."""

    def __init__(self, store: Store, findings: Sequence[Finding], parts: Sequence[Cluster] = ()) -> None:
        self.store, self._findings, self._parts = store, findings, parts
        self.faults: Mapping[int, Sequence[SequenceFault]] = map_faults(list_sequences(store), findings)

    def choose_comparisons(self, sequence: SequenceRecord) -> Comparisons:
        """Return the sequences of the same cluster with which one is compared."""
        peers: Collection[str] | None = next((part.nodes for part in self._parts if sequence.node in part.nodes), None)
        if involves_host(self.store, sequence):  # only another boot or host shutdown shows the units of the host
            return choose_comparisons(self.store, sequence, self.faults, peers, partial(involves_host, self.store))
        return choose_comparisons(self.store, sequence, self.faults, peers)

    def is_faulty(self, sequence: SequenceRecord) -> bool:
        """Return whether a sequence went wrong by its outcome, by its deviations, or according to a finding."""
        return sequence.outcome in BAD_OUTCOMES or bool(sequence.deviations) or sequence.id in self.faults

    @cached_property
    def attempts(self) -> dict[SequenceRecord, list[Finding]]:
        """A record without steps, and the findings, for each start or stop that failed before a daemon logged it."""
        sequences, by_id = list_sequences(self.store), {finding.id: finding for finding in self._findings}
        marking = {fault.finding.id for faults in self.faults.values() for fault in faults}
        stacks, found = {row.name: row.stack for row in self.store.table("node")}, {}
        missing = list_missing_sequences(sequences, self._findings, ())
        refusals = list_refused_stops(finding for finding in self._findings if finding.id not in marking)
        missing_startups = (attempt for attempt in missing if attempt.kind == "startup")
        for node, kind, signs in (*missing_startups, *refusals):
            at, outcome = signs[0].at, "failed" if kind == "startup" else "refused"
            record = SequenceRecord(UNLOGGED, node, kind, stacks.get(node) or "", at, at, outcome, "", None, None, None)
            found[record] = [by_id[sign.finding] for sign in signs if sign.finding]
        return found

    def explain(
        self, sequence: SequenceRecord, incident: IncidentReport | None = None, others: Sequence[SequenceRecord] = ()
    ) -> StepTable:
        """Return a sequence next to its comparisons, or next to `others`.  An `incident` adds its proven cause."""
        compared, attempts = ([*others], []) if others else self._choose_columns(sequence)
        operations = subjects.list_failed_operations(self.store, sequence, incident.root if incident else None)
        main = self._fill(sequence, operations, is_faulty=self.is_faulty(sequence) or bool(incident), is_main=True)
        columns = [
            main,
            *(self._fill(other, operations, is_faulty=bool(others) and self.is_faulty(other)) for other in compared),
            *(self._fill(attempt, operations, is_faulty=True) for attempt in attempts),
        ]
        if not main.is_faulty:
            return self._lay_out(columns, [subjects.name_operation(operation) for operation in operations])
        return self._explain_failure(columns, operations, compared, incident)

    def _choose_columns(self, sequence: SequenceRecord) -> tuple[list[SequenceRecord], list[SequenceRecord]]:
        """Return the sequences that went better, and the nearest of the other failed attempts."""
        chosen = self.choose_comparisons(sequence)
        attempts = sorted(chosen.attempts, key=lambda attempt: abs(attempt.began - sequence.began))
        return [*filter(None, (*chosen.good, chosen.fallback))], attempts[:MAX_ATTEMPTS]

    def _explain_failure(
        self,
        columns: Sequence[Column],
        operations: Sequence[subjects.Operation],
        compared: Sequence[SequenceRecord],
        incident: IncidentReport | None,
    ) -> StepTable:
        """Return the table for a faulty first column, with rows for its failed operations and the relevant units."""
        main = columns[0]
        self._link_findings(main, operations)
        failure = self._find_failure(main, operations)
        units = select_units(self.store, main.sequence, compared, failure, incident)
        if not operations:  # the cluster software needs few units, so the most relevant one is enough
            starting = [unit for unit in units if unit.overlap == "starting"]
            units = [unit for unit in units if unit.is_cause] or starting[:1]
        unit_rows = subjects.fill_units(columns, main, units, failure.resource)
        causes = [title for title, unit in zip(unit_rows, units, strict=False) if unit.is_cause]
        events = ("began", "ended") if causes else ("ended",)  # the beginning matters only for its order
        operation_rows = [subjects.name_operation(operation, event) for operation in operations for event in events]
        rows = [title for title in (*operation_rows, *unit_rows) if title in main.cells and title not in causes]
        return self._lay_out(columns, rows, causes, units)

    def list_side_by_side(self, sequences: Sequence[SequenceRecord], *, merges: bool = True) -> StepTable:
        """Return some sequences of one kind, without a first difference.  The first one is never merged."""
        columns = [*map(self.fill_column, sequences)]
        return self._lay_out(columns, (), is_explained=False, merges=merges)

    def fill_column(self, sequence: SequenceRecord) -> Column:
        """Return the milestones and the faults of one sequence, without its resources and units."""
        return self._fill(sequence, (), is_faulty=self.is_faulty(sequence))

    def _fill(
        self,
        sequence: SequenceRecord,
        operations: Sequence[subjects.Operation],
        *,
        is_faulty: bool,
        is_main: bool = False,
    ) -> Column:
        column = Column(self.store, sequence, is_faulty)
        fill_milestones(column)
        subjects.fill_operations(column, operations, is_failing=is_main)
        if sequence.id == UNLOGGED:
            marks.mark_unlogged_attempt(column, self.attempts[sequence])
        marks.mark_faults(column, self.faults.get(sequence.id, ()))
        return column

    def _link_findings(self, column: Column, operations: Sequence[subjects.Operation]) -> None:
        """Give the cell of each failed operation its finding, which knows the best line to quote."""
        for operation in operations:
            cell = column.cells[subjects.name_operation(operation)]
            finding = next(filter(operation.is_reported_by, self._findings), None)
            if finding and cell.mark and not cell.findings:
                cell.mark, cell.findings = cell.mark._replace(finding=finding), [finding.id]

    @staticmethod
    def _find_failure(column: Column, operations: Sequence[subjects.Operation]) -> SequenceFailure:
        if operations:
            return subjects.describe_failure(column.sequence, operations[0])
        at = next((mark.at for _, mark in column.list_marked() if mark.at < inf), column.sequence.ended)
        return SequenceFailure(at, at)

    def _lay_out(
        self,
        columns: Sequence[Column],
        subject_rows: Sequence[Title],
        cause_rows: Sequence[Title] = (),
        units: Sequence[ShownUnit] = (),
        *,
        is_explained: bool = True,
        merges: bool = True,
    ) -> StepTable:
        """Return the table of some columns, of which the first is the one that the table is about."""
        main = columns[0]
        failing = main if is_explained and main.is_faulty else None
        origin = layout.add_origin_row(columns)
        titles = layout.order_rows(columns, failing, origin)
        titles = [title for title in titles if title not in subject_rows]
        # Resources start after the cluster software, and stop before it.
        after_origin = titles.index(origin) + 1
        place = len(titles) if main.sequence.kind == "startup" else after_origin
        titles[place:place] = subject_rows
        titles[after_origin:after_origin] = cause_rows
        if remarks.have_different_versions(columns):
            titles.insert(0, layout.VERSIONS)
            for column in columns:
                column.cells[layout.VERSIONS] = Cell(words=[[", ".join(remarks.list_versions(column))]])
        in_order = sorted(columns, key=lambda column: (column.sequence.began, column.sequence.id))
        groups = layout.merge_columns(in_order, main, titles) if merges else [[column] for column in in_order]
        first, mark = next(iter(failing.list_marked() if failing else ()), (None, None))
        writer, nodes = layout.RowWriter(groups, origin, main), [column.sequence.node for column in columns]
        return {
            "kind": main.sequence.kind,
            "caption": remarks.write_caption(columns, main),
            "main_column": next(place for place, group in enumerate(groups) if group[0] is main),
            "columns": [layout.describe_group(group, main if is_explained else None) for group in groups],
            "rows": [writer.write(title, is_first_difference=title == first) for title in titles],
            "lines": [*map(build_evidence_row, remarks.quote_mark(self.store, mark, nodes) if mark else ())],
            "finding": remarks.describe_wait(main, first) if first else [],
            "remarks": [*remarks.write_remarks(failing, units)] if failing else [],
        }
