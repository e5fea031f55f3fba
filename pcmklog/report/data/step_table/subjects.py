"""Add the rows for the resources whose operations failed, and for the units of the host around that failure.

For example, if the start of `fs` failed while `iscsi.service` was still starting, the table gets the rows "Start of fs
ended" and "iscsi.service ready".  A unit's `overlap` says how its timing relates to the failure.  `OVERLAPS` has the
words for each kind, and `CAUSES` has the words for a unit that is the proven cause.
"""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pcmklog.common.times import unknown_first
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.rows import coalesce
from pcmklog.incidents.sequences.units import SequenceFailure, ShownUnit, UnitTimes
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.report.data.step_table.column import Absence, Cell, Column, Mark, Title, Urgency
from pcmklog.report.narrative.prose import compose
from pcmklog.report.narrative.types import Prose
from pcmklog.state.host.boots.sequence_steps import find_span
from pcmklog.state.resources.operations import ResourceOperation, select_operations
from pcmklog.state.sequences.record import SequenceRecord
from pcmklog.store import Store

MAX_RESOURCES, MAX_UNITS = 2, 3
OPERATIONS = "node = ? and ts between ? and ? and stage in ('request', 'result')"
EXPECTED_TASKS = {"startup": ("start", "promote"), "shutdown": ("stop", "demote")}
TASK_NAMES = {"promote": "Promotion", "demote": "Demotion"}
UNIT_TITLES = {"startup": "`<subject>` ready", "shutdown": "Stop of `<subject>`"}
OVERLAPS = {
    "starting": "still starting when <failed> failed",
    "late": "after the operation of <failed> had begun",
    "queued": "started only after <failed> had failed",
    "unready": "",
    "not started": "not started in this boot",
    "stopped": "while <failed> was running",
    "still running": "still running when <failed> failed",
}
CAUSES = OVERLAPS | {"starting": "too late", "late": "too late", "queued": "too late", "stopped": "too early"}


class Operation(NamedTuple):
    """An operation of a resource in a sequence, as far as it is logged."""

    resource: str
    task: str
    request: ResourceOperation | None
    result: ResourceOperation | None

    @property
    def began(self) -> float:
        """When it was requested, or else when it ended."""
        first = self.request or self.result
        assert first is not None  # an operation is known by one of the two
        return first.ts

    def is_reported_by(self, finding: Finding) -> bool:
        """Return whether a finding is about the failure of this operation.  It may cite another line of that."""
        result = self.result
        if result is None or result.ok or (finding.node, finding.operation) != (result.node, self.task):
            return False
        is_then = finding.at is not None and abs(finding.at - result.ts) <= SAME_MOMENT_S
        return result.event in finding.evidence or (is_then and self.resource in map(strip_instance, finding.resources))


def _list_operations(store: Store, sequence: SequenceRecord) -> Iterator[Operation]:
    """Yield the operations on a node around a sequence in the order of their results, and then the unfinished ones."""
    span = find_span(store, sequence)
    since = sequence.began if sequence.kind == "startup" else span.since
    requests: dict[tuple[str, str], ResourceOperation] = {}
    for row in select_operations(store, OPERATIONS, sequence.node, since, span.until):
        key = row.resource, row.task
        if row.stage == "request":
            requests.setdefault(key, row)
        elif row.result not in ("pending", "cancelled"):
            yield Operation(*key, requests.pop(key, None), row)
    yield from (Operation(*key, request, None) for key, request in requests.items())


def map_first_operations(store: Store, sequence: SequenceRecord) -> dict[tuple[str, str], Operation]:
    """Return the first operation around a sequence for each resource and task."""
    first: dict[tuple[str, str], Operation] = {}
    for operation in _list_operations(store, sequence):
        first.setdefault((operation.resource, operation.task), operation)
    return first


def list_failed_operations(store: Store, sequence: SequenceRecord, root: Finding | None) -> list[Operation]:
    """Return the first starts or stops that failed or hung, after the operation of an incident's `root`, if any."""
    failed = []
    for operation in map_first_operations(store, sequence).values():
        # A log may lack the result of a stop, so a shutdown that completed needs an incident too.
        is_in_doubt = sequence.outcome != "complete" or root is not None
        has_hung = operation.result is None and sequence.kind == "shutdown" and is_in_doubt
        has_failed = operation.result is not None and not operation.result.ok
        if operation.task in EXPECTED_TASKS[sequence.kind] and (has_failed or has_hung):
            failed.append(operation)
    if root and root.operation and root.node == sequence.node:
        reported = [operation for operation in _list_operations(store, sequence) if operation.is_reported_by(root)]
        failed = [*reported[:1], *failed]
    distinct: dict[tuple[str, str], Operation] = {}
    for operation in failed:
        distinct.setdefault((operation.resource, operation.task), operation)
    return [*distinct.values()][:MAX_RESOURCES]


def describe_failure(sequence: SequenceRecord, operation: Operation) -> SequenceFailure:
    """Return the failure with which the units of the host are compared."""
    at = operation.result.ts if operation.result else sequence.ended
    return SequenceFailure(at, operation.began, operation.resource)


def name_operation(operation: Operation, event: str = "ended") -> Title:
    """Return the title of the row in which an operation `began` or `ended`."""
    task = TASK_NAMES.get(operation.task, operation.task.capitalize())
    return Title(f"{task} of `<subject>` {event}", operation.resource)


def fill_operations(column: Column, failed: Sequence[Operation], *, is_failing: bool) -> None:
    """Give a column the cells for the operations that failed in the failing column, which may be itself."""
    counterparts = {} if is_failing or not failed else map_first_operations(column.store, column.sequence)
    for wanted in failed:
        operation = wanted if is_failing else counterparts.get((wanted.resource, wanted.task))
        if operation is None or (wanted.task not in EXPECTED_TASKS[column.sequence.kind] and not is_failing):
            continue  # the resource did not run on that node, or there is no such monitor to compare with
        if request := operation.request:
            column.cells[name_operation(wanted, "began")] = Cell(request.ts, request.event)
        cell = _describe_result(column.sequence, operation, is_failing=is_failing)
        column.cells[name_operation(wanted)] = cell
        column.has_failed_operation |= cell.mark is not None


def _describe_result(sequence: SequenceRecord, operation: Operation, *, is_failing: bool) -> Cell:
    result, request = operation.result, operation.request
    if result is None and request and (is_failing or sequence.outcome != "complete"):
        mark = Mark(Urgency.UNFINISHED, request.ts, request.event)
        return Cell(proof=request.event, awaited_until=sequence.ended, mark=mark)
    if result is None:
        return Cell(absence=Absence.NOT_LOGGED)
    if result.ok:
        return Cell(result.ts, result.event)
    words = "timed out" if result.timed_out else "failed"
    at = operation.began if result.timed_out else result.ts  # it was stuck during all that happened meanwhile
    return Cell(result.ts, result.event, [[words]], mark=Mark(Urgency.FAILURE, at, result.event))


def split_units(units: Sequence[ShownUnit]) -> tuple[Sequence[ShownUnit], Sequence[ShownUnit]]:
    """Return the units with a row of their own, and those that share one.  Proven causes displace all other units."""
    count = min(sum(unit.is_cause for unit in units) or MAX_UNITS, MAX_UNITS)
    if len(units) == count + 1:  # a shared row for one unit would only hide its name
        return units, ()
    return units[:count], units[count:]


def fill_units(columns: Sequence[Column], failing: Column, units: Sequence[ShownUnit], resource: str) -> list[Title]:
    """Give the columns a cell for each of the first units and one for all others, and return the titles."""
    kind, titles = failing.sequence.kind, []
    failed: Prose = compose("`<resource>`", resource=resource) if resource else [f"the {kind}"]
    shown, others = split_units(units)
    for unit in shown:
        titles.append(title := Title(UNIT_TITLES[kind], unit.name))
        for column in columns:
            if times := unit.times.get(column.sequence.id):
                column.cells[title] = cell = _describe_unit(times, kind)
                if unit.overlap == "unready" and times.ready is None:  # the faulty column has another measure
                    cell.words.append(["according to systemd"])
        cell = failing.cells.setdefault(title, Cell())
        cell.words += _describe_overlap(unit, failed)
        if unit.is_cause:
            cell.mark = Mark(Urgency.CAUSE, coalesce(cell.at, failing.sequence.began), cell.proof)
    if others:
        titles.append(title := Title(f"{len(others)} other units"))
        for column in columns:
            cells = (_describe_unit(times, kind) for unit in others if (times := unit.times.get(column.sequence.id)))
            dated = [cell for cell in cells if cell.at is not None and not cell.words]
            dated.sort(key=lambda cell: unknown_first(cell.at))
            if dated:
                column.cells[title] = Cell(dated[0].at, dated[0].proof, until=dated[-1].at)
        if len({unit.overlap for unit in others}) == 1:
            words = _describe_overlap(others[0]._replace(is_cause=False), failed)
            failing.cells.setdefault(title, Cell()).words += words
    return titles


def _describe_overlap(unit: ShownUnit, failed: Prose) -> list[Prose]:
    template = (CAUSES if unit.is_cause else OVERLAPS)[unit.overlap]
    return [compose(template, failed=failed)] if template else []


def _describe_unit(times: UnitTimes, kind: str) -> Cell:
    if kind == "shutdown":
        return Cell(coalesce(times.began, times.done), times.proof)
    if times.ready is not None:
        return Cell(times.ready, times.ready_proof, reported=times.done)
    return Cell(times.done, times.proof, [["failed"]] if times.has_failed else [])
