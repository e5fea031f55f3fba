"""Find what made an outage longer or wider than its cause alone would have."""

from collections.abc import Iterator, Sequence
from itertools import islice
from operator import itemgetter

from pcmklog.common.times import unknown_first
from pcmklog.common.windows import NOTABLE_WAIT_S, SAME_MOMENT_S
from pcmklog.incidents.causes.citations import list_stated
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.claims.observed import FencingDelayed, StopTimedOut
from pcmklog.incidents.failures.subjects import find_beginning
from pcmklog.incidents.impact.downtime import is_lasting
from pcmklog.incidents.incident import Incident
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.fencing.requests import FencingRow, read_fencings
from pcmklog.state.resources.failures import find_failures
from pcmklog.store import Store
from pcmklog.words import clock

MAX_CLAIMS = 3
RESUMED_START_S = 8.0  # from the end of a recovery's wait to the start, at most
MIN_LOST_TIME_S = 2.0  # a delay below this is not worth a sentence


def find_aggravations(store: Store, incident: Incident, findings: Sequence[Finding]) -> list[AnyClaim]:
    """Return the first few things that made an incident worse; `findings` are its own."""
    found = [*_find_failed_fencing(store, incident), *_find_stop_timeouts(store, findings)]
    found += islice(_find_queued_recoveries(store, incident), 1)
    found += islice(_find_blocked_restarts(store, incident), 1)
    found += (claim for finding in findings for claim in list_stated(store, finding, "worse"))
    return sorted(found, key=lambda claim: unknown_first(claim.at))[:MAX_CLAIMS]


def _find_failed_fencing(store: Store, incident: Incident) -> Iterator[AnyClaim]:
    """Yield the attempts that failed before a node was fenced: nothing that ran there is recovered meanwhile."""
    if incident.began is None or incident.ended is None:
        return
    since, until = incident.began - SAME_MOMENT_S, incident.ended + SAME_MOMENT_S
    attempts = [(row.ended, row) for row in read_fencings(store) if row.target in incident.nodes and row.ended]
    failed: dict[str, list[tuple[float, FencingRow]]] = {}
    for ended, row in sorted((one for one in attempts if since <= one[0] <= until), key=itemgetter(0)):
        if row.outcome == "failed":
            failed.setdefault(row.target, []).append((ended, row))
        elif row.is_done and (before := failed.pop(row.target, [])):
            first_ended, first = before[0]
            began = first.tried or first.wanted or first_ended
            # A confirmation by hand is no attempt: the wait lasted until it.
            lost = (ended if row.outcome == "confirmed" else row.tried or before[-1][0]) - began
            if lost >= MIN_LOST_TIME_S:
                support = cite("logged", next(iter(first.events), None), began)
                yield FencingDelayed(role="worse", target=row.target, attempts=len(before), seconds=lost, **support)


def _find_stop_timeouts(store: Store, findings: Sequence[Finding]) -> Iterator[AnyClaim]:
    """Yield the stops that ran into their timeout, for which everything else had to wait."""
    evidence = {proof for finding in findings if finding.resources for proof in finding.evidence}
    told: set[tuple[str, str]] = set()
    for failure in find_failures(store) if evidence else ():
        is_own = failure.task == "stop" and failure.timed_out and not evidence.isdisjoint(failure.events)
        if not is_own or failure.ts is None or (failure.node, failure.rsc) in told:
            continue
        told.add((failure.node, failure.rsc))
        began = find_beginning(store, failure.rsc, "stop", failure.node, failure.ts)
        if began is not None and failure.ts - began >= MIN_LOST_TIME_S:
            support = cite("logged", failure.events[0], began, failure.node)
            yield StopTimedOut(role="worse", resource=failure.rsc, seconds=failure.ts - began, **support)


def _find_queued_recoveries(store: Store, incident: Incident) -> Iterator[AnyClaim]:
    """Yield the hanging operations of other services: the DC plans anew only when all that it has begun is over."""
    own = [row for row in incident.outages if row.cause == "failed" and row.fenced is None]
    for row in own:
        if not (row.noticed and row.requested) or row.requested - row.noticed < NOTABLE_WAIT_S:
            continue
        since = max(row.noticed + NOTABLE_WAIT_S, row.requested - RESUMED_START_S)
        for one in find_failures(store):
            is_other = one.timed_out and one.task != "monitor" and strip_instance(one.rsc) != row.resource
            if not (is_other and one.ts and since <= one.ts <= row.requested):
                continue
            began = find_beginning(store, one.rsc, one.task, one.node, one.ts)
            if began is not None and began <= row.noticed + RESUMED_START_S:
                values = {"resource": row.resource, "operation": one.task, "first": one.rsc, "time": clock(one.ts)}
                support = cite("inferred", one.events[0], one.ts, one.node)
                yield Concluded(role="worse", kind="recovery-queued", values=(*values.items(),), **support)


def _find_blocked_restarts(store: Store, incident: Incident) -> Iterator[AnyClaim]:
    """Yield the fencing of an uninvolved node that still fails: by default, every start waits for it."""
    for row in (one for one in incident.outages if one.cause == "failed" and is_lasting(one) and not one.requested):
        for last in {one.target: one for one in read_fencings(store) if one.ended}.values():
            if last.outcome == "failed" and last.target not in incident.nodes and incident.covers(last.ended):
                values = {"resource": row.resource, "target": last.target}
                support = cite("inferred", next(iter(last.events), None), last.ended)
                yield Concluded(role="worse", kind="restart-awaits-fencing", values=(*values.items(),), **support)
