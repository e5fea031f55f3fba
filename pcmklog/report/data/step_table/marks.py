"""Mark the cells of a column that went wrong.

Three sources show a fault:

1. A finding.  Its `SequenceFault` names the step.  If the fault's model has a `result`, the step failed.  Otherwise the
   step came late or never, which this module calls a *wait*.
2. A daemon that exited with an error, was killed, or was lost.
3. A *deviation* from the expected steps of the cluster stack, such as a missing step or a wrong order.

A fault of a step without a standard row adds an extra row to the column.
"""

from collections.abc import Sequence
from math import inf

from pcmklog.common.windows import ROUNDING_S, SAME_MOMENT_S
from pcmklog.database.rows import coalesce
from pcmklog.incidents.sequences.faults import SequenceFault
from pcmklog.model import Finding
from pcmklog.parsers.daemons import PACEMAKER_CHILDREN, get_family, get_role
from pcmklog.report.data.step_table.column import Absence, Cell, Column, Mark, Title, Urgency
from pcmklog.report.data.step_table.milestones import describe_end, find_milestone
from pcmklog.report.narrative.prose import compose
from pcmklog.report.sequences.timing import format_seconds
from pcmklog.state.config.cluster_windows import find_fencing_result_s
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.sequences.daemon_run import DaemonRunRow
from pcmklog.state.sequences.draft import Deviation
from pcmklog.state.sequences.model import ENDED, OUT_OF_ORDER, STOPPING
from pcmklog.state.sequences.record import Step

END = "`<subject>` ended"
COROSYNC_STOPPED, DAEMONS_STOPPED = Title("Corosync stopped"), Title("Daemons stopped")
COROSYNC_ASKED, PACEMAKER_STOPPED = Title("Corosync asked to stop"), Title("Pacemaker stopped")
FENCED, LOST = Title("Node fenced"), Title("Cluster software ended")
DEVIATIONS = {OUT_OF_ORDER: 'before the step "<after>"', "unexpected": "refused", "repeated": "", "slow": "slow"}


def mark_faults(column: Column, faults: Sequence[SequenceFault]) -> None:
    """Mark all that went wrong.  What failed comes first, because a step that never came may only follow from that."""
    results = [fault for fault in faults if fault.model.result]
    # Side effects come last, and the ends of daemons next to last, because both may refer to a cell that is marked.
    for fault in sorted(results, key=lambda fault: (fault.model.is_effect, fault.model.is_end)):
        _mark_result(column, fault, [other.subject for other in results if other.model == fault.model])
    marked_lines = {proof for fault in results for proof in fault.finding.evidence[:1]}
    for run in column.parents:
        if column.has_ended_badly(run) and run.ended_event not in marked_lines:
            _mark_end(column, run)
    _mark_unreached(column)
    for fault in (fault for fault in faults if not fault.model.result):
        _mark_wait(column, fault)
    for deviation in column.sequence.deviations:
        _mark_deviation(column, deviation)
    _mark_early_corosync_exit(column)
    _mark_unreached(column)


def mark_unlogged_attempt(column: Column, findings: Sequence[Finding]) -> None:
    """Mark an attempt that no daemon logged as its own: the first missing step of a start, or the refusal of a stop."""
    if column.sequence.kind == "startup":
        unreached = (cell for cell in column.cells.values() if cell.absence is Absence.NOT_REACHED)
        cell, words = next(unreached, None) or _get_cell(column, Title("Start"), ""), "did not start"
    else:
        cell, words = column.cells[COROSYNC_ASKED], "refused while Pacemaker ran"
        cell.at = column.sequence.began
    cell.absence, cell.words, cell.proof = None, [[words]], next(iter(findings[0].evidence), None)
    for finding in findings:
        _add_mark(cell, finding, column.sequence.began)


def _find_title(column: Column, step: str) -> Title:
    """Return the standard row that shows a step, or else a title of its own."""
    if milestone := find_milestone(column.sequence.kind, step):
        return Title(milestone.title)
    starts_with_daemon = bool(get_family(step.partition(" ")[0]))
    return Title(step if starts_with_daemon else step[0].upper() + step[1:])


def _find_row(column: Column, fault: SequenceFault) -> Title:
    row = END if fault.model.is_end else fault.model.row
    if "<subject>" in row:
        return Title(row, fault.subject) if fault.subject else _find_title(column, fault.step)
    return Title(row) if row else _find_title(column, fault.step)


def _get_cell(column: Column, title: Title, step: str) -> Cell:
    """Return the cell of a row, and add the row if the column lacks it."""
    if title not in column.cells:
        logged = column.sequence.find_step(step)
        column.cells[title] = Cell(logged.ts, logged.event) if logged else Cell(absence=Absence.NOT_LOGGED)
        column.extra_rows[title] = step
    return column.cells[title]


def _add_mark(cell: Cell, finding: Finding, at: float) -> None:
    cell.findings.append(finding.id)
    if cell.mark is None or cell.mark.finding is None:
        may_be_effect = cell.mark is not None and cell.mark.urgency is Urgency.SIDE_EFFECT
        cell.mark = Mark(
            Urgency.FAILURE, min(at, cell.mark.at) if cell.mark else at, cell.proof, finding, may_be_effect
        )


def _mark_result(column: Column, fault: SequenceFault, subjects: Sequence[str]) -> None:
    """Mark a step that failed.  `subjects` are all daemons or resources that failed in this way."""
    finding, model = fault.finding, fault.model
    at = coalesce(fault.at, column.sequence.ended)
    if model.is_effect and (marked := column.list_marked()):  # it only confirms what another cell shows
        column.cells[marked[0][0]].findings.append(finding.id)
        return
    if model.is_end and (run := _find_ended_run(column, finding)):
        _add_mark(_mark_end(column, run), finding, coalesce(run.ended, at))
        return
    stops = column.cells.get(DAEMONS_STOPPED)
    is_end_of_child = model.is_end and get_role(fault.subject) in PACEMAKER_CHILDREN
    if is_end_of_child and stops and stops.mark:
        stops.findings.append(finding.id)  # that cell already says that daemons failed
        return
    _write_result(column, fault, subjects, at)


def _write_result(column: Column, fault: SequenceFault, subjects: Sequence[str], at: float) -> None:
    """Add the result of a failed step to the cell of that step, and mark the cell."""
    finding, model = fault.finding, fault.model
    proof = None if fault.is_repeated else next(iter(finding.evidence), None)
    cell = _get_cell(column, _find_row(column, fault), fault.step)
    # The cell of a failed resource operation already has the result, so it needs no further words.
    is_failed_operation = cell.mark is not None and cell.mark.finding is None and cell.mark.urgency is Urgency.FAILURE
    template = model.result if model.cell is None else model.cell
    if cell.absence and model.cell_if_missing:
        template = model.cell_if_missing
    elif cell.absence:
        cell.at = at
    cell.absence, cell.proof = None, cell.proof or proof
    words = compose(template, subject=[*filter(None, subjects)] or "a daemon", first=fault.first or "")
    if words and words not in cell.words and not is_failed_operation:
        cell.words.append(words)
    if "<subject>" in template:
        column.named_roles.update(map(get_role, subjects))
    _add_mark(cell, finding, min(at, coalesce(cell.at, inf)))


def _find_ended_run(column: Column, finding: Finding) -> DaemonRunRow | None:
    """Return the first process of the finding's daemon that ended badly, or else Corosync or pacemakerd."""
    candidates = [run for run in column.runs if run.daemon == finding.daemon] if finding.daemon else column.parents
    return next(filter(column.has_ended_badly, candidates), None)


def _mark_end(column: Column, run: DaemonRunRow) -> Cell:
    """Return the cell for the end of a daemon.  All ends in a respawn loop share that cell."""
    if run.how == "lost":
        return _mark_silence(column, run)
    title, is_child = Title(END, run.daemon), run.role in PACEMAKER_CHILDREN
    if is_child and column.sequence.kind == "shutdown":
        return column.cells[DAEMONS_STOPPED]
    if is_child and title not in column.cells and run.role in column.named_roles:
        return column.cells[_find_title(column, f"forked {run.daemon}")]
    if title not in column.cells:
        cell = Cell(run.ended, run.ended_event or run.last_event, [describe_end(run)])
        ends = sum(other.daemon == run.daemon and column.has_ended_badly(other) for other in column.runs)
        if ends > 1:
            cell.words.append([f"ended {ends} times in all"])
        reason = next((failure.event for failure in column.sequence.failures if failure.event), None)
        # The mark comes after its reason.
        cell.mark = Mark(Urgency.FAILURE, coalesce(run.ended, inf) + ROUNDING_S, reason or cell.proof)
        column.cells[title], column.extra_rows[title] = cell, ""
        column.named_roles.add(run.role)
    return column.cells[title]


def _mark_silence(column: Column, run: DaemonRunRow) -> Cell:
    """Return the cell for a daemon that ended without a message.  The time of its end is only a lower bound."""
    since = coalesce(run.ended, column.sequence.ended)
    until = since + find_fencing_result_s(column.store)
    succeeded = (row for row in read_fencings(column.store) if row.target == run.node and row.outcome == "succeeded")
    fencing = next((row for row in succeeded if since - ROUNDING_S <= coalesce(row.ended, -inf) <= until), None)
    if fencing:
        title, cell = FENCED, Cell(fencing.ended, fencing.events[0])
    else:
        title, cell = LOST, Cell(since, run.last_event, [["without a message"]], is_lower_bound=True)
    cell.mark = Mark(Urgency.FAILURE, coalesce(cell.at, since), cell.proof)
    column.extra_rows[title] = ""
    return column.cells.setdefault(title, cell)


def _mark_unreached(column: Column) -> None:
    """Call the unlogged steps "not reached" that follow a step which never came, or a fault that ended the sequence."""
    sequence = column.sequence
    if sequence.outcome in ("complete", "cut off"):
        return
    failures = (mark for _, mark in column.list_marked() if mark.urgency is Urgency.FAILURE)
    ends_with_failure = any(abs(mark.at - sequence.ended) <= SAME_MOMENT_S for mark in failures)
    is_blocked = sequence.kind == "startup" and ends_with_failure
    standard = [(title, cell) for title, cell in column.cells.items() if title not in column.extra_rows]
    for place, (_, cell) in enumerate(standard):
        is_passed = cell.is_passed or any(
            later.at is not None and later.is_dependent for _, later in standard[place + 1 :]
        )
        if is_blocked and cell.is_dependent and cell.absence is Absence.NOT_LOGGED and not is_passed:
            cell.absence = Absence.NOT_REACHED
        never_came = cell.mark is not None and cell.awaited_until is not None
        is_blocked |= cell.is_dependent and never_came


def _find_end_of_wait(column: Column) -> float:
    """Return until when a step is known to be missing.  A Corosync that runs alone outlasts its own startup."""
    sequence, corosync = column.sequence, column.corosync
    if sequence.kind == "startup" and corosync and not sequence.has_pacemaker:
        return max(sequence.ended, min(corosync.last or -inf, sequence.latest))
    return sequence.ended


def _mark_wait(column: Column, fault: SequenceFault) -> None:
    """Mark a step that came late or not at all."""
    if fault.model.cell and (request := column.sequence.find_step(STOPPING + fault.subject)):
        _mark_awaited_daemon(column, fault, request)
        return
    cell = _get_cell(column, _find_title(column, fault.step), fault.step)
    if cell.absence is Absence.NOT_REACHED and column.list_marked():
        cell.findings.append(fault.finding.id)
        return
    until = coalesce(fault.at, max(_find_end_of_wait(column), fault.finding.at or -inf))
    if cell.at is not None:
        cell.words = cell.words or [["late"]]
    elif cell.mark is None and cell.absence is not Absence.NOT_REACHED:
        cell.absence, cell.awaited_until, cell.words = None, until, []
    _add_mark(cell, fault.finding, until)


def _mark_awaited_daemon(column: Column, fault: SequenceFault, request: Step) -> None:
    """Mark the daemon for which a shutdown waited.  If a resource did not stop, the wait only follows from that."""
    sequence, cell = column.sequence, column.cells[DAEMONS_STOPPED]
    later = sequence.steps[sequence.steps.index(request) + 1 :]
    ends = (step for step in later if step.step == fault.subject + ENDED or _is_further_stop(step, request))
    end = next(ends, None)
    until = end.ts if end else max(sequence.ended, fault.at or -inf)
    wait = ("" if end else "at least ") + format_seconds(round(until - request.ts))
    cell.words.append(compose(fault.model.cell or "", subject=fault.subject, wait=wait))
    cell.findings.append(fault.finding.id)
    for other in column.cells.values():
        if other.mark and other.mark.urgency is Urgency.UNFINISHED:  # the stall shows that this stop did hang
            other.mark = other.mark._replace(urgency=Urgency.FAILURE)
    urgency = Urgency.DEVIATION if column.has_failed_operation else Urgency.FAILURE
    cell.absence, cell.mark = None, Mark(urgency, request.ts, request.event)
    if end is None and (stopped := column.cells[PACEMAKER_STOPPED]).absence is Absence.NOT_LOGGED:
        stopped.absence, stopped.awaited_until = None, until


def _is_further_stop(step: Step, request: Step) -> bool:
    is_request = step.step.startswith(STOPPING) and step.step != request.step
    return is_request or step.step in ("Pacemaker stopped", "plugin stopped")


def _mark_deviation(column: Column, deviation: Deviation) -> None:
    """Mark a deviation from the model that no finding has marked."""
    sequence, title = column.sequence, _find_title(column, deviation.step)
    is_explained, is_missing = bool(column.list_marked()), deviation.kind == "missing"
    if is_missing and is_explained and title not in column.cells:
        return
    cell = _get_cell(column, title, deviation.step)
    has_happened = is_missing and (cell.at is not None or (cell.is_passed and is_explained))
    follows_other_fault = is_explained and cell.absence is Absence.NOT_REACHED
    if cell.mark or has_happened or follows_other_fault:
        return
    if is_missing and cell.absence is Absence.NOT_LOGGED:
        cell.absence, cell.awaited_until = None, _find_end_of_wait(column)
    elif not is_missing and DEVIATIONS[deviation.kind]:
        cell.words.append(compose(DEVIATIONS[deviation.kind], after=deviation.after or ""))
    last_line = sequence.steps[-1].event if sequence.steps else None
    cell.mark = Mark(Urgency.DEVIATION, coalesce(cell.at, sequence.ended), deviation.event or cell.proof or last_line)


def _mark_early_corosync_exit(column: Column) -> None:
    """Mark a Corosync that exited first.  The order of the lines shows that even within one second."""
    steps = column.sequence.steps
    corosync, pacemaker = map(column.sequence.find_step, ("Corosync ended", "Pacemaker stopped"))
    if not (corosync and pacemaker and column.is_faulty) or steps.index(corosync) > steps.index(pacemaker):
        return
    places = column.store.locate_lines([corosync.event, pacemaker.event])
    is_in_one_file = len({place.file if place else None for place in places}) == 1
    cell = column.cells[COROSYNC_STOPPED]
    if cell.mark is None and (is_in_one_file or pacemaker.ts - corosync.ts >= ROUNDING_S):
        cell.words.append(["before Pacemaker had stopped"])
        cell.mark = Mark(Urgency.SIDE_EFFECT, corosync.ts, corosync.event)
