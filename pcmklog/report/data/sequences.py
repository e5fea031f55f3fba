"""The key `sequences`: the startups and shutdowns with their steps, those of their hosts, and their deviations."""

from __future__ import annotations

from collections.abc import Sequence

from pcmklog.database.rows import sort_rows
from pcmklog.incidents.findings.evidence import build_evidence_row
from pcmklog.model import Section
from pcmklog.state.host.boots.sequence_steps import HostStep, list_host_steps
from pcmklog.state.sequences.record import list_sequences
from pcmklog.store import Query, Store
from pcmklog.words import format_iso

STEPS = Query(
    "select p.*, e.logged from step p left join event e on e.id = p.event order by sequence, n", requires="step"
)


def build_sequence_rows(store: Store) -> list[Section]:
    """Return all startups and shutdowns in order of time."""
    sequences, steps, deviations = list_sequences(store), _group_steps(store), _group_deviations(store)
    of_hosts = [list_host_steps(store, sequence) for sequence in sequences]
    host_rows = iter(build_host_step_rows(store, [step for own in of_hosts for step in own]))
    return [
        {
            "id": f"s{row.id}",
            "node": row.node,
            "kind": row.kind,
            "stack": row.stack,
            "began": format_iso(row.began),
            "ended": format_iso(row.ended),
            "outcome": row.outcome,
            "steps": steps.get(row.id, []),
            "host_steps": [next(host_rows) for _ in own],
            "deviations": deviations.get(row.id, []),
        }
        for row, own in zip(sequences, of_hosts, strict=True)
    ]


def build_host_step_rows(store: Store, steps: Sequence[HostStep]) -> list[Section]:
    """Return steps of a host, each with its log line."""
    proofs = [*dict.fromkeys(step.proof for step in steps if step.proof is not None)]
    lines = {proof: found[0] for proof, found in zip(proofs, store.evidences(proofs, most=1), strict=True) if found}
    return [
        {
            "step": step.step,
            "since": format_iso(step.since),
            "at": format_iso(step.ts),
            "evidence": build_evidence_row(lines[step.proof]) if step.proof in lines else None,
        }
        for step in steps
    ]


def _group_steps(store: Store) -> dict[int, list[Section]]:
    steps: dict[int, list[Section]] = {}
    rows = store.rows(STEPS)
    events = list(dict.fromkeys(row.event for row in rows if row.event is not None))
    proofs = dict(zip(events, store.evidences(events, most=1), strict=True))
    for row in rows:
        steps.setdefault(row.sequence, []).append(
            {
                "step": row.step,
                "daemon": row.daemon,
                "pid": row.pid,
                "at": format_iso(row.ts),
                "logged_at": format_iso(row.logged),
                "evidence": next((build_evidence_row(proof) for proof in proofs.get(row.event, ())), None),
            }
        )
    return steps


def _group_deviations(store: Store) -> dict[int, list[Section]]:
    deviations: dict[int, list[Section]] = {}
    for row in sort_rows(store.table("deviation"), "sequence", "n"):
        deviations.setdefault(row.sequence, []).append(
            {"kind": row.kind, "step": row.step, "after": row.after, "seconds": row.seconds}
        )
    return deviations
