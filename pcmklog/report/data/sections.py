"""The keys that say what the cluster was and did: states, status output, invariants, fencing and operations."""

from collections.abc import Callable, Iterable, Sequence

from pcmklog.common.times import unknown_last
from pcmklog.database.rows import group_rows, sort_rows
from pcmklog.incidents.findings.evidence import build_evidence_row
from pcmklog.model import Finding, Line, Section
from pcmklog.state.hana.barriers import list_ready_secondaries
from pcmklog.state.questions.answers import Case
from pcmklog.state.questions.failed import explain_failed_operations
from pcmklog.state.questions.lost import list_evidence, list_node_cases
from pcmklog.store import Row, Store
from pcmklog.words import format_iso

Prove = Callable[[Iterable[int | Line | None], int], list[Section]]
MOST_STATES = 2000  # spells; the report says how many more there were
MOST_PROOFS = 6  # lines of one request, move or answer

MOST_FACTS = 400  # of one snapshot
SNAPSHOTS = """
select s.*, f.path, f.first_line from snapshot s join source f on f.id = s.source order by s.ts nulls last, s.id
"""


def build_activity_keys(store: Store, findings: Sequence[Finding]) -> Section:
    """Return the report keys `state`, `invariants`, `fencing`, `operations` and `questions`."""
    nodes, more_nodes = list_node_cases(store)
    resources, more_resources = explain_failed_operations(store)
    cases = sorted([*nodes, *resources], key=lambda case: (unknown_last(case.ts), case.kind))
    prove = _prover(store, cases)
    states = sort_rows((row for row in store.table("state") if row.proof is not None), "node", "aspect")
    places = store.places(row.proof for row in states[:MOST_STATES])
    return {
        "state": [_state(row, *places[row.proof]) for row in states[:MOST_STATES]],
        "state_left_out": max(0, len(states) - MOST_STATES),
        "invariants": _invariants(store, findings, prove),
        "fencing": _fencing(store, prove),
        "operations": _operations(store, prove),
        "questions": [_case(case, prove) for case in cases],
        "questions_left_out": more_nodes + more_resources,
    }


def _prover(store: Store, cases: list[Case]) -> Prove:
    """Looks all lines up at once: one query instead of hundreds."""
    wanted: dict[int | Line, None] = dict.fromkeys(list_evidence(cases))
    told = [
        (row.events or ())[:MOST_PROOFS] for name in ("fencing", "operation", "breach") for row in store.table(name)
    ]
    told += [(row.planned_event, row.done_event) for row in store.table("operation_move")]
    wanted.update(dict.fromkeys(event for events in told for event in events if event is not None))
    proofs = list(wanted)
    known = dict(zip(proofs, store.evidences(proofs, most=1), strict=True))

    def prove(events: Iterable[int | Line | None], most: int = MOST_PROOFS) -> list[Section]:
        found = [known[event][0] for event in events if event is not None and known.get(event)]
        return [build_evidence_row(evidence) for evidence in dict.fromkeys(found)][:most]

    return prove


def _state(row: Row, file: str, line: int) -> Section:
    return {
        "node": row.node,
        "aspect": row.aspect,
        "value": row.value,
        "since": format_iso(row.since),
        "until": format_iso(row.until),
        "file": file,
        "line": line,
    }


def _invariants(store: Store, findings: Sequence[Finding], prove: Prove) -> list[Section]:
    breaches: dict[int, list[Section]] = {}
    for row in sort_rows(store.table("breach"), "invariant", "ts"):
        breaches.setdefault(row.invariant, []).append(
            {
                "nodes": list(row.nodes),
                "at": format_iso(row.ts),
                "until": format_iso(row.until),
                "text": row.text,
                "evidence": prove(row.events, MOST_PROOFS),
            }
        )
    return [
        {
            "name": row.name,
            "sentence": row.sentence,
            "status": row.status,
            "compared": row.compared,
            "what": row.what if row.compared else None,
            "lacks": None if row.compared else row.lacks,
            "findings": [
                f.id for f in findings if row.status == "violated" and f.code in row.codes and not f.is_only_quoted
            ],
            "breaches": breaches.get(row.id, []),
        }
        for row in store.table("invariant")
    ]


def _fencing(store: Store, prove: Prove) -> list[Section]:
    return [
        {
            "id": row.id,
            "target": row.target,
            "action": row.action,
            "operation": row.operation,
            "origin": row.origin,
            "client": row.client,
            "reason": row.reason,
            "device": row.device,
            "executor": row.executor,
            "wanted": format_iso(row.wanted),
            "tried": format_iso(row.tried),
            "ended": format_iso(row.ended),
            "notified": format_iso(row.notified),
            "seconds": round(row.ended - row.tried, 3) if row.ended is not None and row.tried is not None else None,
            "outcome": row.outcome,
            "said": row.said,
            "returned": format_iso(row.returned),
            "evidence": prove(row.events, MOST_PROOFS),
        }
        for row in store.table("fencing")
    ]


def _operations(store: Store, prove: Prove) -> list[Section]:
    moves: dict[int, list[Section]] = {}
    for row in store.table("operation_move"):
        moves.setdefault(row.operation, []).append(
            {
                "resource": row.resource,
                "action": row.action,
                "from": row.source,
                "to": row.target,
                "planned": format_iso(row.planned),
                "done": format_iso(row.done),
                "outcome": row.outcome,
                "evidence": prove((row.planned_event, row.done_event), 2),
            }
        )
    return [
        {
            "id": row.id,
            "kind": row.kind,
            "node": row.node,
            "asked_by": row.asked_by,
            "began": format_iso(row.began),
            "ended": format_iso(row.ended),
            "outcome": row.outcome,
            "scheduler": row.scheduler,
            "transitions": list(row.transitions or []),
            "fencing": row.fencing,
            "moves": moves.get(row.id, []),
            "evidence": prove(row.events, MOST_PROOFS),
        }
        for row in store.table("operation")
    ]


def _case(case: Case, prove: Prove) -> Section:
    return {
        "kind": case.kind,
        "subject": case.subject,
        "node": case.node,
        "at": format_iso(case.ts),
        "title": case.title,
        "answers": [
            {
                "question": answer.question.text,
                "indirect": answer.question.indirect,
                "verdict": answer.verdict,
                "text": answer.text,
                "missing": answer.missing or None,
                "evidence": prove(answer.proofs, 3),
                "collect": answer.collect,  # a request, until collecting.py spells it out
            }
            for answer in case.answers
        ],
    }


def list_snapshots(store: Store) -> list[Section]:
    """Return an entry for each run of a status command, in chronological order on the cluster's clock."""
    if not store.has("snapshot"):
        return []
    fact_rows = store.rows("select * from snapshot_fact order by snapshot, line, name, node")
    facts: dict[int, list[Row]] = group_rows(fact_rows, "snapshot")
    return [_snapshot(row, facts.get(row.id, [])) for row in store.rows(SNAPSHOTS)]


def _snapshot(row: Row, facts: list[Row]) -> Section:
    quorum = next((fact.state for fact in facts if fact.subject == "quorum"), None)
    return {
        "tool": row.tool,
        "node": row.node,
        "at": format_iso(row.ts),
        "cluster": row.cluster,
        "dc": row.dc,
        "version": row.version,
        "stack": row.stack,
        "quorum": quorum,
        "file": row.path,
        "line": row.line + row.first_line - 1,
        "facts": [
            {
                "subject": fact.subject,
                "name": fact.name,
                "state": fact.state,
                "said": fact.said,
                "node": fact.node,
                "action": fact.action or None,
                "reason": fact.reason or None,
                "at": format_iso(fact.ts),
                "line": fact.line + row.first_line - 1,
            }
            for fact in facts[:MOST_FACTS]
        ],
        "facts_left_out": max(0, len(facts) - MOST_FACTS),
    }


def list_hana_secondaries(store: Store) -> list[Section]:
    """Return an entry for each system that has a ready secondary."""
    return [
        {"sid": sid.upper() or None, "site": site.name or None, "nodes": site.hosts, "tool": tool}
        for sid, _, site, tool, _ in list_ready_secondaries(store)
    ]
