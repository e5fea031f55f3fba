"""Choose the startup or shutdown of an incident, and build its waterfall: a good one, and the order that broke."""

from collections.abc import Iterator, Mapping, Sequence

from pcmklog.common.windows import LONGEST_STARTUP_S, ROUNDING_S
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.sequences.faults import SequenceFault
from pcmklog.incidents.sequences.needs import NeededUnit, list_needs, name_step
from pcmklog.incidents.sequences.units import select_units
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.report import facts
from pcmklog.report.data.sequences import build_host_step_rows
from pcmklog.report.data.step_table.subjects import describe_failure, list_failed_operations, map_first_operations
from pcmklog.report.data.step_table.tables import StepTables
from pcmklog.report.data.step_table.types import StepTable
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row
from pcmklog.report.sequences.timing import add_faults, list_broken_orders, list_step_models
from pcmklog.report.sequences.types import BrokenOrder, StepFault, Waterfall, WaterfallSequence, WaterfallStep
from pcmklog.state.host.boots.sequence_steps import (
    TASKS,
    HostStep,
    find_sequence,
    involves_host,
)
from pcmklog.state.host.boots.unit_times import SequenceUnits
from pcmklog.state.sequences.good_runs import has_faults
from pcmklog.state.sequences.model import StepModel
from pcmklog.state.sequences.record import BAD_OUTCOMES, SequenceRecord, list_sequences
from pcmklog.store import Store

CONDITIONS = ("CFG", "VER")  # families of findings on what was wrong before anything failed
MAX_RESOURCES, MAX_ORDERS = 3, 3
STACK_STEPS = {("startup", "Corosync"): "Corosync started", ("shutdown", "Corosync"): "Corosync unloads"}
"""The steps that need a unit where a claim names the stack in place of a resource."""


def compare_sequences(
    report: Report, tables: StepTables, incident: IncidentReport
) -> tuple[Waterfall | None, StepTable | None]:
    """Return the waterfall of an incident, and the step table if the first fault is in a startup or shutdown."""
    store, needs = tables.store, [*list_needs(incident)]
    marked = _find_first_fault(store, incident, tables.faults) or _find_by_units(tables, incident)
    failing = _find_by_need(store, incident, needs) or marked or _find_faulty(store, incident)
    waterfall = _build_waterfall(report, tables, incident, failing) if failing else None
    if failing and waterfall:
        waterfall["is_first_fault"] |= failing == marked
        has_root = any(fault.finding.id == incident.root.id for fault in tables.faults.get(failing.id, ()))
        if waterfall["is_first_fault"] or has_root:
            return waterfall, tables.explain(failing, incident)
    unlogged = (start for start, findings in tables.attempts.items() if incident.root in findings)
    attempt = next(unlogged, None)
    return waterfall, tables.explain(attempt, incident) if attempt else None


def _build_waterfall(
    report: Report, tables: StepTables, incident: IncidentReport, failing: SequenceRecord
) -> Waterfall | None:
    store, needs = tables.store, [*list_needs(incident)]
    needs = [need for need in needs if need.claim.node == failing.node]
    needs = [need for need in needs if not need.is_holder or failing.kind == "shutdown"]
    resources = [*(need.resource for need in needs), *(incident.root.resources if incident.root.operation else ())]
    columns = _ColumnBuilder(store, report, needs, [*dict.fromkeys(map(strip_instance, resources))][:MAX_RESOURCES])
    first = columns.build(failing)
    if not first["steps"]:
        return None
    broken = [*_list_broken_needs(failing, needs)]
    compared = [columns.build(good, beside=first) for good in tables.choose_comparisons(failing).good]
    # A node may have had none of the resources in its earlier good sequence.
    operations = {name_step(failing, resource) for resource in columns.resources}
    alike = [good for good in compared if any(step["step"] in operations for step in good["steps"])]
    return {
        "failing": first,
        "good": next(iter(alike or compared), None),
        "broken": [*broken, *(order for order in list_broken_orders(first) if order not in broken)][:MAX_ORDERS],
        "is_first_fault": bool(broken),
    }


def _find_by_units(tables: StepTables, incident: IncidentReport) -> SequenceRecord | None:
    """Return the sequence in which an operation failed without a proven cause, while units started or stopped."""
    root, store = incident.root, tables.store
    is_open = bool(root.operation) and incident.comparison is not None
    sequence = find_sequence(store, root.node, root.at) if is_open and root.at is not None else None
    if sequence is None or not involves_host(store, sequence):
        return None
    operations = list_failed_operations(store, sequence, root)
    has_units = operations and select_units(store, sequence, (), describe_failure(sequence, operations[0]), incident)
    return sequence if has_units else None


def _find_first_fault(
    store: Store, incident: IncidentReport, faults: Mapping[int, Sequence[SequenceFault]]
) -> SequenceRecord | None:
    """Return the sequence with the root as a step; if that is a setting or a release, the first startup it broke."""
    marks = {
        fault.finding.id: (fault, sequence)
        for sequence in list_sequences(store)
        for fault in faults.get(sequence.id, ())
        if not fault.model.is_secondary
    }
    if incident.root.id in marks:
        return marks[incident.root.id][1]
    if not incident.root.code.startswith(CONDITIONS):
        return None
    own = (marks[finding.id] for finding in incident.findings if finding.id in marks)
    broken = [(fault, sequence) for fault, sequence in own if sequence.kind == "startup"]
    return min(broken, key=lambda mark: (mark[0].model.is_effect, mark[1].began))[1] if broken else None


def _find_by_need(store: Store, incident: IncidentReport, needs: Sequence[NeededUnit]) -> SequenceRecord | None:
    """Return the sequence in which a needed unit came or went."""
    root = incident.root
    for need in needs:
        times, kind = ((root.at,), "shutdown") if need.is_holder else ((need.claim.at, root.at), None)
        for ts in times:
            if ts is not None and (sequence := find_sequence(store, need.claim.node, ts, kind)):
                return sequence
    return None


def _find_faulty(store: Store, incident: IncidentReport) -> SequenceRecord | None:
    """Return a faulty sequence with the root or a cause in it."""
    root = incident.root
    causes = ((claim.node, claim.at) for claim in incident.cause if claim.role == "cause")
    for node, ts in ((root.node, root.at), *causes):
        if ts is None or (sequence := find_sequence(store, node, ts)) is None:
            continue
        until = (
            sequence.ended if sequence.kind == "shutdown" else min(sequence.ended, sequence.began + LONGEST_STARTUP_S)
        )
        is_faulty = sequence.outcome in BAD_OUTCOMES or has_faults(store, sequence)
        if is_faulty and sequence.began - ROUNDING_S <= ts <= until + ROUNDING_S:
            return sequence
    return None


def _list_broken_needs(sequence: SequenceRecord, needs: Sequence[NeededUnit]) -> Iterator[BrokenOrder]:
    """Yield the orders that are shown to be broken; a unit that is only a candidate has none."""
    for need in needs:
        if need.claim.role == "cause" and need.resource:
            unit, resource = need.name_step(sequence), name_step(sequence, strip_instance(need.resource))
            resource = STACK_STEPS.get((sequence.kind, need.resource), resource)
            is_first = sequence.kind == "startup" or need.is_holder
            yield {"first": unit, "then": resource} if is_first else {"first": resource, "then": unit}


class _ColumnBuilder:
    """Gives the steps of the stack, of the host, and of the needed units and their resources as one list."""

    def __init__(self, store: Store, report: Report, needs: Sequence[NeededUnit], resources: Sequence[str]) -> None:
        self.store, self.needs, self.resources = store, needs, resources
        self.rows = {row["id"]: row for row in facts.get_rows(report, "sequences")}

    def build(self, sequence: SequenceRecord, beside: WaterfallSequence | None = None) -> WaterfallSequence:
        """Return a sequence with the first time of each step; the good one stands `beside` the other."""
        row = self.rows[sequence.name]
        faults: list[StepFault] = [*row["faults"]]
        own = [*self._list_units(sequence, is_failing=beside is None), *self._list_operations(sequence)]
        lines = [step["evidence"] for step in own if step["evidence"]]
        of_host = [_make_step(step) for step in row["host_steps"] if step["evidence"] not in lines]
        before = (step for step in of_host if step["at"] <= row["began"])  # first, where the times are equal
        names = [*dict.fromkeys(step["step"] for step in row["steps"])]
        stuck_at = set() if sequence.outcome == "complete" else {*names[-1:]}
        also = {step["step"] for step in beside["steps"]} if beside else stuck_at | {fault["step"] for fault in faults}
        steps: dict[str, WaterfallStep] = {}
        for step in (*before, *_select_stack_steps(row, list_step_models(row), also), *of_host, *own):
            steps.setdefault(step["step"], step)
        ordered = sorted(steps.values(), key=lambda step: step["at"])
        return {
            "id": row["id"],
            "node": sequence.node,
            "kind": sequence.kind,
            "began": row["began"],
            "outcome": sequence.outcome,
            "steps": add_faults({"steps": ordered}, faults)["steps"],
            "faults": [*faults],
            "deviations": [*map(dict, row["deviations"])],
        }

    def _list_units(self, sequence: SequenceRecord, *, is_failing: bool) -> Iterator[WaterfallStep]:
        logged = SequenceUnits(self.store, sequence, sequence.ended).times if self.needs else {}
        for need in self.needs:
            name, claim = need.name_step(sequence), need.claim
            if times := logged.get(need.logged_name):
                yield self._describe(HostStep(name, times.done or times.first, times.proof, times.began))
            elif is_failing and claim.at is not None and not (need.is_holder or need.was_never_started):
                yield self._describe(HostStep(name, claim.at, next(iter(claim.evidence), None)))

    def _list_operations(self, sequence: SequenceRecord) -> Iterator[WaterfallStep]:
        """Yield the first start or stop of each resource, from its request to its result."""
        operations = map_first_operations(self.store, sequence) if self.resources else {}
        for resource in self.resources:
            operation = operations.get((resource, TASKS[sequence.kind]))
            if operation and (result := operation.result):
                step = HostStep(name_step(sequence, resource), result.ts, result.event, operation.began)
                yield self._describe(step, failed=not result.ok)

    def _describe(self, step: HostStep, *, failed: bool = False) -> WaterfallStep:
        return _make_step(build_host_step_rows(self.store, [step])[0], failed=failed)


def _select_stack_steps(row: Row, models: Sequence[StepModel], also: set[str]) -> Iterator[WaterfallStep]:
    """Yield the steps of the stack, each since the one before.

    Those of single daemons are left out, unless they deviate or are named in `also`.
    """
    steps = [*{step["step"]: step for step in reversed(row["steps"])}.values()]
    steps.sort(key=row["steps"].index)
    kept = {model.step for model in models} | {one[key] for one in row["deviations"] for key in ("step", "after")}
    before = None
    for step in steps:
        if step["step"] in kept | also:
            yield _make_step({**step, "since": before})
            before = step["at"]


def _make_step(row: Row, *, failed: bool = False) -> WaterfallStep:
    return {
        "step": row["step"],
        "since": row.get("since"),
        "at": row["at"],
        "digits": row.get("digits"),
        "failed": failed,
        "evidence": row.get("evidence"),
    }
