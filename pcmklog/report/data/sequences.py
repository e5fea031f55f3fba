"""The keys `sequences`, `missing_sequences` and `processes`: the startups and shutdowns, and the daemons' runs."""

from collections.abc import Collection, Iterable, Mapping, Sequence

from pcmklog.database.rows import coalesce
from pcmklog.incidents.findings.evidence import build_evidence_row
from pcmklog.incidents.sequences.faults import SequenceFault, list_missing_sequences
from pcmklog.model import Finding, Line, Section
from pcmklog.report.data.postmortem.types import Postmortem
from pcmklog.report.sequences.types import StepFault
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.host.boots.sequence_steps import HostStep, list_host_steps
from pcmklog.state.sequences.processes import NumberedRun, number_runs
from pcmklog.state.sequences.record import Step, list_sequences
from pcmklog.store import Store
from pcmklog.words import format_iso

DIGITS = "select id, greatest(digits, 0) as digits from event where id in (select unnest(?::bigint[]))"

MAX_PROCESSES = (
    600  # runs in a report; the last run of each daemon is preferred, and then the runs that did not end well
)


def build_sequence_rows(
    store: Store, faults: Mapping[int, Sequence[SequenceFault]], findings: Sequence[Section]
) -> list[Section]:
    """Return all startups and shutdowns in order of time; `findings` is the report's key of that name."""
    sequences = list_sequences(store)
    lines = _map_lines(store, (step.event for sequence in sequences for step in sequence.steps))
    first_lines = {finding["id"]: next(iter(finding["evidence"]), None) for finding in findings}
    of_hosts = [list_host_steps(store, sequence) for sequence in sequences]
    host_rows = iter(build_host_step_rows(store, [step for own in of_hosts for step in own]))
    return [
        {
            "id": sequence.name,
            "node": sequence.node,
            "kind": sequence.kind,
            "stack": sequence.stack,
            "began": format_iso(sequence.began),
            "ended": format_iso(sequence.ended),
            "outcome": sequence.outcome,
            "steps": [_build_step_row(step, lines.get(step.event)) for step in sequence.steps],
            "host_steps": [next(host_rows) for _ in own],
            "deviations": [
                {"kind": one.kind, "step": one.step, "after": one.after, "seconds": one.seconds}
                for one in sequence.deviations
            ],
            "faults": [build_fault_row(fault, first_lines[fault.finding.id]) for fault in faults.get(sequence.id, ())],
        }
        for sequence, own in zip(sequences, of_hosts, strict=True)
    ]


def build_missing_rows(store: Store, of_clusters: Sequence[Store], findings: Sequence[Finding]) -> list[Section]:
    """Return the startups and shutdowns that are missing; `of_clusters` has the store of each cluster."""
    fencings = [fencing for own in of_clusters for fencing in read_fencings(own)]
    return [
        {
            "node": missing.node,
            "kind": missing.kind,
            "began": format_iso(missing.signs[0].at),
            "signs": [*dict.fromkeys(sign.words for sign in missing.signs)],
            "findings": [sign.finding for sign in missing.signs if sign.finding],
        }
        for missing in list_missing_sequences(list_sequences(store), findings, fencings)
    ]


def add_diagnosed_faults(rows: Sequence[Section], findings: Iterable[Finding], postmortem: Postmortem) -> None:
    """Mark the sequences in which only the diagnosis found a failed step: a resource may fail after the node joined."""
    by_id, codes = {row["id"]: row for row in rows}, {finding.id: finding.code for finding in findings}
    for incident in (*postmortem["incidents"], *postmortem["other_incidents"]):
        chart, finding = incident.get("waterfall"), incident["title"].get("finding")
        if not (chart and chart.get("is_first_fault") and finding and finding in codes):
            continue
        row = by_id[chart["failing"]["id"]]
        step = next((step for step in chart["failing"]["steps"] if step["failed"]), None)
        if step and all(fault["finding"] != finding and fault["step"] != step["step"] for fault in row["faults"]):
            fault = StepFault(
                step=step["step"],
                result="failed",
                at=step["at"],
                first=None,
                finding=finding,
                code=codes[finding],
                evidence=step["evidence"],
            )
            row["faults"].append(fault)


def build_host_step_rows(store: Store, steps: Sequence[HostStep]) -> list[Section]:
    """Return steps of a host, each with its log line."""
    lines = _map_lines(store, (step.proof for step in steps if step.proof is not None))
    events = [proof for proof in lines if isinstance(proof, int)]
    digits = {row.id: row.digits for row in store.rows(DIGITS, events)} if events else {}
    return [
        {
            "step": step.step,
            "since": format_iso(step.since),
            "at": format_iso(step.ts),
            "digits": digits.get(step.proof),
            "evidence": None if step.proof is None else lines.get(step.proof),
        }
        for step in steps
    ]


def _map_lines(store: Store, proofs: Iterable[int | Line]) -> dict[int | Line, Section]:
    distinct = [*dict.fromkeys(proofs)]
    found = zip(distinct, store.evidences(distinct, most=1), strict=True)
    return {proof: build_evidence_row(lines[0]) for proof, lines in found if lines}


def _build_step_row(step: Step, line: Section | None) -> Section:
    return {
        "step": step.step,
        "daemon": step.daemon,
        "process": step.process,
        "pid": step.pid,
        "at": format_iso(step.ts),
        "digits": step.digits,
        "logged_at": format_iso(step.logged),
        "evidence": line,
    }


def build_fault_row(fault: SequenceFault, line: Section | None) -> StepFault:
    """Return an entry of `faults`; `line` is the first evidence of its finding."""
    return {
        "step": fault.step,
        "result": fault.model.result,
        "at": format_iso(fault.at),
        "first": fault.first,
        "finding": fault.finding.id,
        "code": fault.finding.code,
        "evidence": dict(line) if line and not fault.is_repeated else None,
    }


def list_processes(store: Store, ids: Collection[int] | None = None) -> list[Section]:
    """Return the report key `processes`: the runs of daemons, or those with these `ids`, and their parents."""
    if ids is None:
        chosen = sorted(number_runs(store), key=lambda row: (row.number < row.total, row.run.how == "stopped"))[
            :MAX_PROCESSES
        ]
    else:
        chosen = [row for row in number_runs(store) if row.run.id in ids]
    kept = {number for row in chosen for number in (row.run.id, row.run.forked_by)}
    rows = [row for row in number_runs(store) if row.run.id in kept]
    proofs = [coalesce(row.run.ended_event, row.run.began_event, row.run.last_event) for row in rows]
    places = store.places(proofs)
    return [_process(row, *places.get(proof, (None, None))) for row, proof in zip(rows, proofs, strict=True)]


def _process(numbered: NumberedRun, file: str | None, line: int | None) -> Section:
    row = numbered.run
    return {
        "id": row.id,
        "parent": row.forked_by,
        "node": row.node,
        "daemon": row.daemon,
        "role": row.role,
        "pid": row.pid,
        "run": numbered.number,
        "runs": numbered.total,
        "adopted": bool(row.adopted),
        "began": format_iso(row.began),
        "ready": format_iso(row.ready),
        "stopping": format_iso(row.stopping),
        "ended": format_iso(row.ended),
        "how": row.how,
        "status": row.status,
        "signal": row.signal,
        "version": row.version,
        "file": file,
        "line": line,
    }
