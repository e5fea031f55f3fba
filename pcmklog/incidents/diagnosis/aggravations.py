"""Find what made an outage longer or wider than its cause alone would have."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from pcmklog.incidents.diagnosis.stated import list_stated
from pcmklog.incidents.diagnosis.statement import Statement
from pcmklog.incidents.diagnosis.subjects import find_beginning
from pcmklog.incidents.grouping import Incident
from pcmklog.model import Finding
from pcmklog.state.resources.failures import find_failures
from pcmklog.store import Row, Store
from pcmklog.words import duration

MAX_STATEMENTS = 3
SLACK_S = 2.0
SHORTEST_S = 2.0  # a delay below this is not worth a sentence


def find_aggravations(store: Store, incident: Incident, findings: Sequence[Finding]) -> list[Statement]:
    """Return the first few things that made an incident worse; `findings` are its own."""
    found = [*_find_failed_fencing(store, incident), *_find_stop_timeouts(store, findings)]
    found += (statement for finding in findings for statement in list_stated(store, finding, "worse"))
    return sorted(found, key=lambda statement: statement.at or 0.0)[:MAX_STATEMENTS]


def _find_failed_fencing(store: Store, incident: Incident) -> Iterator[Statement]:
    """Yield the attempts that failed before a node was fenced: nothing that ran there is recovered meanwhile."""
    if incident.began is None or incident.ended is None:
        return
    since, until = incident.began - SLACK_S, incident.ended + SLACK_S
    attempts = [row for row in store.table("fencing") if row.target in incident.nodes and row.ended is not None]
    failed: dict[str, list[Row]] = {}
    for row in sorted((row for row in attempts if since <= row.ended <= until), key=lambda row: row.ended):
        if row.outcome == "failed":
            failed.setdefault(row.target, []).append(row)
        elif row.outcome in ("succeeded", "confirmed") and (before := failed.pop(row.target, [])):
            first = before[0]
            began = first.tried or first.wanted or first.ended
            # A confirmation by hand is no attempt: the wait lasted until it.
            lost = (row.ended if row.outcome == "confirmed" else row.tried or before[-1].ended) - began
            if lost >= SHORTEST_S:
                count = "1 attempt" if len(before) == 1 else f"{len(before)} attempts"
                text = f"{count} to fence {row.target} failed, which delayed the recovery by {duration(lost)}"
                yield Statement("worse", "logged", began, None, text, next(iter(first.events), None))


def _find_stop_timeouts(store: Store, findings: Sequence[Finding]) -> Iterator[Statement]:
    """Yield the stops that ran into their timeout, for which everything else had to wait."""
    evidence = {proof for finding in findings if finding.resources for proof in finding.evidence}
    told: set[tuple[str, str]] = set()
    for failure in find_failures(store) if evidence else ():
        is_own = failure.task == "stop" and failure.timed_out and not evidence.isdisjoint(failure.events)
        if not is_own or failure.ts is None or (failure.node, failure.rsc) in told:
            continue
        told.add((failure.node, failure.rsc))
        began = find_beginning(store, failure.rsc, "stop", failure.node, failure.ts)
        if began is not None and failure.ts - began >= SHORTEST_S:
            text = f"the cluster waited {duration(failure.ts - began)} for the stop of {failure.rsc} to time out"
            yield Statement("worse", "logged", began, failure.node, text, failure.events[0])
