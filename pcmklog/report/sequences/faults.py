"""Find the steps of startups and shutdowns that findings show to have gone wrong, by the entries of `faults.toml`."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Iterator, Sequence
from functools import cache
from itertools import takewhile
from math import inf
from typing import NamedTuple

from pcmklog import packaged
from pcmklog.report import facts, wording
from pcmklog.report.facts import Report, Row
from pcmklog.report.postmortem.types import StepFault
from pcmklog.state.sequences.model import StepModel, load_stack_model
from pcmklog.table_keys import read_records
from pcmklog.words import fill_placeholders

SLACK_S = 1.0  # timestamps of whole seconds
MAX_STARTUP_S = 900.0  # a startup that never completes has no end; a later fault is no part of it
STARTS = ("pacemakerd started", "Corosync started")
FAILED_OUTCOMES = ("refused", "failed", "crashed")
STOPPING = "stopping "  # with a daemon, a step of the stack models


class FaultModel(NamedTuple):
    """An entry of `faults.toml`."""

    code: str
    kind: str
    step: str
    result: str = ""
    variant: str | None = None
    unless: str | None = None
    outcome: str | None = None
    first: Sequence[str] = ()
    within: float = SLACK_S
    is_logged: bool = False
    is_effect: bool = False
    is_whole: bool = False


@cache
def load_fault_models() -> dict[str, FaultModel]:
    """Return the entries by the code of their finding."""
    table = packaged.table("pcmklog.report.sequences", "faults.toml")
    return {model.code: model for model in read_records(FaultModel, table, "fault", "faults.toml")}


def list_step_models(sequence: Row) -> Sequence[StepModel]:
    """Return the steps that the stack of a sequence has."""
    model = load_stack_model(sequence.get("stack") or "")
    return model.startup if sequence.get("kind") == "startup" else model.shutdown


def map_faults(report: Report) -> dict[str, list[StepFault]]:
    """Return the faults by the id of their sequence; those with a result come first."""
    by_node: dict[tuple[object, object], list[Row]] = {}
    for row in sorted(facts.get_rows(report, "sequences"), key=_get_begin):
        by_node.setdefault((row.get("node"), row.get("kind")), []).append(row)
    found: dict[str, list[StepFault]] = {}
    matches = sorted(_match_models(report), key=lambda pair: (not pair[1].result, pair[0]["at"], pair[1].code))
    for finding, model in matches:
        own = by_node.get((finding.get("node"), model.kind), [])
        sequence = _find_sequence(own, finding, model)
        if sequence and (fault := _build_fault(sequence, finding, model)):
            found.setdefault(sequence["id"], []).append(fault)
            for turn in _list_further_turns(own, sequence, finding):
                found.setdefault(turn["id"], []).append({**fault, "at": turn.get("ended"), "evidence": None})
    for name, fault in _list_told_faults(report):
        found.setdefault(name, [fault])
    return found


def _list_told_faults(report: Report) -> Iterator[tuple[str, StepFault]]:
    """Yield the failed steps that the summary shows, once the report has one: a resource may fail after the join."""
    codes = {row.get("id"): row.get("code", "") for row in facts.get_rows(report, "findings")}
    for incident in facts.get_rows(report.get("postmortem") or {}, "incidents"):
        chart, finding = incident.get("waterfall"), incident.get("title", {}).get("finding")
        if not (chart and chart.get("is_first_fault") and finding in codes):
            continue
        for step in (step for step in chart["failing"]["steps"] if step["failed"]):
            fault = StepFault(
                step=step["step"],
                result="failed",
                at=step["at"],
                first=None,
                finding=finding,
                code=codes[finding],
                evidence=step["evidence"],
            )
            yield chart["failing"]["id"], fault


def _list_further_turns(own: Sequence[Row], first: Row, finding: Row) -> Iterable[Row]:
    """Return the sequences that failed like the first, one after the other, while its finding lasted."""
    if first.get("outcome") not in FAILED_OUTCOMES or not finding.get("until"):
        return ()
    last = bisect_right(own, _parse_seconds(finding["until"]), key=_get_begin)
    place = own.index(first, bisect_left(own, _get_begin(first), key=_get_begin))
    return takewhile(lambda turn: turn.get("outcome") == first["outcome"], own[place + 1 : last])


def _match_models(report: Report) -> Iterator[tuple[Row, FaultModel]]:
    for finding in facts.get_rows(report, "findings"):
        if finding.get("at") and facts.get_severity(finding) != "info":
            model = load_fault_models().get(str(finding.get("code")))
            if model and model.variant in (None, variant := finding.get("variant") or "") and model.unless != variant:
                yield finding, model


def _parse_seconds(iso: str | None) -> float:
    at = wording.parse_epoch_ms(iso)
    return inf if at is None else at / 1000


def _get_begin(sequence: Row) -> float:
    return _parse_seconds(sequence.get("began"))


def _find_sequence(own: Sequence[Row], finding: Row, model: FaultModel) -> Row | None:
    """Return the sequence that began last before a finding and lasted to it, or else one that began in that second."""
    at = _parse_seconds(finding["at"])
    place = bisect_right(own, at, key=_get_begin)
    for sequence in own[max(place - 1, 0) : place + 1]:
        began, ended = _get_begin(sequence), _parse_seconds(sequence.get("ended"))
        ended = min(ended, began + MAX_STARTUP_S) if model.kind == "startup" else ended
        is_inside = began - min(SLACK_S, model.within) <= at <= ended + model.within
        if is_inside and model.outcome in (None, sequence.get("outcome")):
            return sequence
    return None


def _build_fault(sequence: Row, finding: Row, model: FaultModel) -> StepFault | None:
    times = {step["step"]: step["at"] for step in reversed(facts.get_rows(sequence, "steps"))}
    step = _name_step(model, finding, times)
    if step is None or (model.is_logged and step not in times):
        return None
    known = {step_model.step for step_model in list_step_models(sequence)}
    line = facts.get_first_evidence(finding)
    return {
        "step": step,
        "result": model.result,
        "at": finding["at"] if model.result else finding.get("until"),
        "first": next((name for name in model.first if name in known), model.first[-1] if model.first else None),
        "finding": finding["id"],
        "code": model.code,
        "evidence": dict(line) if line else None,
    }


def _name_step(model: FaultModel, finding: Row, times: Row) -> str | None:
    if "<awaited>" in model.step:
        awaited = _find_awaited(times)
        return fill_placeholders(model.step, {"awaited": awaited}) if awaited else "Pacemaker stopped"
    if model.step == "<started>":
        return next((step for step in STARTS if step in times), STARTS[0])
    if "<resource>" in model.step:
        return (
            fill_placeholders(model.step, {"resource": finding["resources"][0]}) if finding.get("resources") else None
        )
    return fill_placeholders(model.step, {"daemon": finding.get("daemon") or "a daemon"})


def _find_awaited(times: Row) -> str | None:
    """Return the daemon after whose signal a shutdown stood still for longest; `times` has the last step first."""
    waits, following = {}, inf
    for step, at in times.items():
        if step.startswith(STOPPING):
            daemon = step.removeprefix(STOPPING)
            ended = times.get(f"{daemon} ended") or times.get("Pacemaker stopped")
            waits[daemon] = min(following, _parse_seconds(ended)) - _parse_seconds(at)
            following = _parse_seconds(at)
    return max(waits, key=lambda daemon: waits[daemon], default=None)
