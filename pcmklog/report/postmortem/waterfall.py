"""Choose the waterfall of an incident: the startup or shutdown that failed, a good one, and the order that broke."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from pcmklog import packaged
from pcmklog.incidents.claims.base import Claim
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.diagnosis.catalogue import get_entry
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.report import facts
from pcmklog.report.data.sequences import build_host_step_rows
from pcmklog.report.facts import Report, Row
from pcmklog.report.postmortem.types import BrokenOrder, Waterfall, WaterfallSequence, WaterfallStep
from pcmklog.state.host.boots.sequence_steps import TASKS, HostStep, find_sequence, find_span, list_unit_steps
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.resources.operations import select_operations
from pcmklog.state.sequences.lookup import SLACK_S, SequenceRow, find_last_good, has_faults
from pcmklog.state.sequences.model import StepModel, load_stack_model
from pcmklog.store import Store
from pcmklog.words import format_iso

MAX_STARTUP_S = 900.0  # a startup that never completes has no end; a later fault is no part of it
MAX_RESOURCES, MAX_ORDERS = 3, 3
STACK_STEPS = {("startup", "Corosync"): "Corosync started", ("shutdown", "Corosync"): "Corosync unloads"}
"""The steps that need a unit where a claim names the stack in place of a resource."""
OPERATIONS = "node = ? and resource = ? and task = ? and ts between ? and ? and stage in ('request', 'result')"


class NeededUnit(NamedTuple):
    """A unit that a resource turned out to need, with the claim that says so.

    Of storage, `layer` names the step in place of a unit.  What `is_holder` needs the resource, and has to stop first.
    """

    unit: str
    resource: str
    claim: Claim
    layer: str = ""
    is_holder: bool = False

    def name_step(self, sequence: SequenceRow) -> str:
        """Return its step in a sequence."""
        if not self.layer:
            return _name_step(sequence, self.unit)
        layer = packaged.table("pcmklog.state.storage", "layers.toml")["layer"][self.layer]
        return str(layer.get(sequence.kind, self.layer))


def build_waterfall(
    store: Store, report: Report, incident: IncidentReport, peers: Collection[str] | None = None
) -> Waterfall | None:
    """Return the waterfall; None if the incident is not one of a startup or shutdown.

    The good sequence is one of the same node or of one of `peers`, by default of any node.
    """
    needs = [*_list_needs(incident)]
    failing = _find_failing_sequence(store, incident, needs)
    if failing is None:
        return None
    needs = [need for need in needs if need.claim.node == failing.node]
    needs = [need for need in needs if not need.is_holder or failing.kind == "shutdown"]
    resources = [*(need.resource for need in needs), *(incident.root.resources if incident.root.operation else ())]
    columns = _ColumnBuilder(store, report, needs, [*dict.fromkeys(map(strip_instance, resources))][:MAX_RESOURCES])
    first, good = columns.build(failing), find_last_good(store, failing, peers)
    broken = [*_list_broken_needs(failing, needs)]
    broken += [{"first": one["after"], "then": one["step"]} for one in first["deviations"] if _is_out_of_order(one)]
    for finding in incident.findings:
        if order := _apply_finding(store, finding, failing, first):
            broken += [order] if order not in broken else []
    if not first["steps"]:
        return None
    return {
        "failing": first,
        "good": columns.build(good, beside=first) if good else None,
        "broken": broken[:MAX_ORDERS],
    }


def _list_needs(incident: IncidentReport) -> Iterator[NeededUnit]:
    for claim in (*incident.cause, *incident.nearby):
        if unit := getattr(claim, "unit", ""):
            yield NeededUnit(unit, getattr(claim, "resource", ""), claim)
        elif isinstance(claim, Concluded) and (order := get_entry(claim.kind).get("order")):
            values = dict(claim.values)
            name, layer = values.get("name", ""), values.get("layer", "")
            yield NeededUnit(name, values["resource"], claim, layer, is_holder=order == "within")


def _find_failing_sequence(store: Store, incident: IncidentReport, needs: Sequence[NeededUnit]) -> SequenceRow | None:
    """Return the sequence in which a needed unit came or went, or else a faulty one with the root or a cause in it."""
    root = incident.root
    for need in needs:
        times, kind = ((root.at,), "shutdown") if need.is_holder else ((need.claim.at, root.at), None)
        for ts in times:
            if ts is not None and (sequence := find_sequence(store, need.claim.node, ts, kind)):
                return sequence
    causes = ((claim.node, claim.at) for claim in incident.cause if claim.role == "cause")
    for node, ts in ((root.node, root.at), *causes):
        if ts is None or (sequence := find_sequence(store, node, ts)) is None:
            continue
        until = sequence.ended if sequence.kind == "shutdown" else min(sequence.ended, sequence.began + MAX_STARTUP_S)
        is_faulty = sequence.outcome in facts.BAD_OUTCOMES or has_faults(store, sequence)
        if _find_order(root, sequence) or (is_faulty and sequence.began - SLACK_S <= ts <= until + SLACK_S):
            return sequence
    return None


def _list_broken_needs(sequence: SequenceRow, needs: Sequence[NeededUnit]) -> Iterator[BrokenOrder]:
    """Yield the orders that are shown to be broken; a unit that is only a candidate has none."""
    for need in needs:
        if need.claim.role == "cause" and need.resource:
            unit, resource = need.name_step(sequence), _name_step(sequence, strip_instance(need.resource))
            resource = STACK_STEPS.get((sequence.kind, need.resource), resource)
            is_first = sequence.kind == "startup" or need.is_holder
            yield {"first": unit, "then": resource} if is_first else {"first": resource, "then": unit}


def _is_out_of_order(deviation: Row) -> bool:
    return bool(deviation["kind"] == "out-of-order")


def _find_order(finding: Finding, sequence: SequenceRow) -> Mapping[str, Any] | None:
    for order in packaged.table("pcmklog.report.postmortem", "waterfall.toml")["order"]:
        is_its_kind = (order["code"], order["kind"], finding.node) == (finding.code, sequence.kind, sequence.node)
        if is_its_kind and order.get("variant", finding.variant) == finding.variant:
            return dict(order)
    return None


def _apply_finding(
    store: Store, finding: Finding, sequence: SequenceRow, column: WaterfallSequence
) -> BrokenOrder | None:
    """Return the order that a finding shows to be broken in a sequence, and add the step that only it shows."""
    order = _find_order(finding, sequence)
    if order is None or finding.at is None or find_sequence(store, finding.node, finding.at) != sequence:
        return None
    if all(step["step"] != order["then"] for step in column["steps"]):
        if not order.get("is_then"):
            return None
        column["steps"].append(_make_step({"step": order["then"], "at": format_iso(finding.at)}))
        column["steps"].sort(key=lambda step: step["at"])
    known = {model.step for model in _list_models(sequence)}
    return {"first": next((one for one in order["first"] if one in known), order["first"][-1]), "then": order["then"]}


class _ColumnBuilder:
    """Gives the steps of the stack, of the host, and of the needed units and their resources as one list."""

    def __init__(self, store: Store, report: Report, needs: Sequence[NeededUnit], resources: Sequence[str]) -> None:
        self.store, self.needs, self.resources = store, needs, resources
        self.rows = {row["id"]: row for row in facts.get_rows(report, "sequences")}

    def build(self, sequence: SequenceRow, beside: WaterfallSequence | None = None) -> WaterfallSequence:
        """Return a sequence with the first time of each step; the good one stands `beside` the other."""
        row = self.rows[f"s{sequence.id}"]
        own = [*self._list_units(sequence, is_failing=beside is None), *self._list_operations(sequence)]
        lines = [step["evidence"] for step in own if step["evidence"]]
        of_host = [_make_step(step) for step in row["host_steps"] if step["evidence"] not in lines]
        before = (step for step in of_host if step["at"] <= row["began"])  # first, where the times are equal
        names = [*dict.fromkeys(step["step"] for step in row["steps"])]
        stuck_at = set() if sequence.outcome == "complete" else {*names[-1:]}
        also = {step["step"] for step in beside["steps"]} if beside else stuck_at
        steps: dict[str, WaterfallStep] = {}
        for step in (*before, *_select_stack_steps(row, _list_models(sequence), also), *of_host, *own):
            steps.setdefault(step["step"], step)
        return {
            "id": row["id"],
            "node": sequence.node,
            "kind": sequence.kind,
            "began": row["began"],
            "outcome": sequence.outcome,
            "steps": sorted(steps.values(), key=lambda step: step["at"]),
            "deviations": [*map(dict, row["deviations"])],
        }

    def _list_units(self, sequence: SequenceRow, *, is_failing: bool) -> Iterator[WaterfallStep]:
        logged = list_unit_steps(self.store, sequence) if self.needs else []
        for need in self.needs:
            names, name, claim = self._list_names(need), need.name_step(sequence), need.claim
            if own := [step for step in logged if step.unit in names]:
                since = min((step.since for step in own if step.since is not None), default=None)
                yield self._describe(own[-1]._replace(step=name, since=since))
            elif is_failing and claim.at is not None and not need.is_holder:
                yield self._describe(HostStep(name, claim.at, next(iter(claim.evidence), None)))

    def _list_names(self, need: NeededUnit) -> set[str]:
        """Return the name of a unit, and the description by which an older systemd logs most of its steps."""
        at = need.claim.at
        changes = [] if at is None else read_unit_changes(self.store, need.claim.node, at, at)
        return {need.unit, *(change.name for change in changes if change.proof in need.claim.evidence)}

    def _list_operations(self, sequence: SequenceRow) -> Iterator[WaterfallStep]:
        """Yield the first start or stop of each resource, from its request to its result."""
        since, until = sequence.began - SLACK_S, find_span(self.store, sequence).until
        for resource in self.resources:
            rows = select_operations(
                self.store, OPERATIONS, sequence.node, resource, TASKS[sequence.kind], since, until
            )
            if result := next((row for row in rows if row.stage == "result" and row.result != "pending"), None):
                step = HostStep(_name_step(sequence, resource), result.ts, result.event, rows[0].ts)
                yield self._describe(step, failed=not result.ok)

    def _describe(self, step: HostStep, *, failed: bool = False) -> WaterfallStep:
        return _make_step(build_host_step_rows(self.store, [step])[0], failed=failed)


def _select_stack_steps(row: Row, models: Sequence[StepModel], also: set[str]) -> Iterator[WaterfallStep]:
    """Yield the steps of the stack, each since the one before.

    Those of single daemons are left out, unless they deviate or are named in `also`.
    """
    steps = [*{step["step"]: step for step in reversed(row["steps"])}.values()]
    steps.sort(key=row["steps"].index)
    steps = refine_whole_seconds(steps, models)
    kept = {model.step for model in models} | {one[key] for one in row["deviations"] for key in ("step", "after")}
    before = None
    for step in steps:
        if step["step"] in kept | also:
            yield _make_step({**step, "since": before})
            before = step["at"]


def refine_whole_seconds(steps: Sequence[Row], models: Sequence[StepModel]) -> list[Row]:
    """Return the steps in order of time; one with a whole second follows the steps of that second that it waits for.

    Corosync's log often has whole seconds, which would put its stop before that of Pacemaker.
    """
    times = {step["step"]: step["at"] for step in steps}
    orders = [(model.step, then) for model in models for then in model.before]
    orders += [(first, model.step) for model in models for first in model.after]
    moved = set()
    for first, then in orders:
        second, _, fraction = times.get(then, "").partition(".")
        if fraction == "000Z" and times.get(first, "").startswith(second) and times[first] > times[then]:
            times[then] = times[first]
            moved.add(then)
    refined = [{**step, "at": times[step["step"]]} for step in steps]
    return sorted(refined, key=lambda step: (step["at"], step["step"] in moved))


def _list_models(sequence: SequenceRow) -> Sequence[StepModel]:
    model = load_stack_model(sequence.stack or "")
    return model.startup if sequence.kind == "startup" else model.shutdown


def _name_step(sequence: SequenceRow, subject: str) -> str:
    return f"{TASKS[sequence.kind]} of {subject}"


def _make_step(row: Row, *, failed: bool = False) -> WaterfallStep:
    return {
        "step": row["step"],
        "since": row.get("since"),
        "at": row["at"],
        "failed": failed,
        "evidence": row.get("evidence"),
    }
