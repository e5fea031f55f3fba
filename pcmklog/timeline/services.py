"""The entries about services: outages, changes of role, failed operations, and the limits that these lead to."""

from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise

from pcmklog.common.times import require_time
from pcmklog.common.windows import SAME_MOMENT_S, SLOW_REACTION_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import group_rows, make_row
from pcmklog.ingest.files.excerpts import is_paste, is_short_copy
from pcmklog.model import Event
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.state.resources.failures import Failure, find_failures
from pcmklog.state.resources.service_outages import merge_outages, name_outage, was_cut_off
from pcmklog.state.resources.tables import (
    NO_SERVICES,
    NO_WRITES,
    Outage,
    date_by_request,
    index_services,
    list_outages,
    list_runs,
)
from pcmklog.state.resources.transitions import list_transitions
from pcmklog.store import Row, Store
from pcmklog.timeline.entry import Bounds, Details, Entry, Proof, cite_reason
from pcmklog.timeline.fencing import list_fencing_results
from pcmklog.timeline.service_support import support_beginning, support_end, support_names
from pcmklog.timeline.sudden_ends import list_sudden_ends

PLAN_TO_STOP_S = 300.0  # the earlier members of a group wait for the stops of the later ones
VERBS = {"migrate_to": "migrate", "migrate_from": "migrate"} | {
    task: task for task in ("start", "stop", "promote", "demote", "reload")
}
LIMITS = ("resource.banned", "resource.restart_prevented", "resource.unrecoverable")


def list_service_entries(store: Store) -> Iterator[Entry]:
    """Yield the entries about all services.  Fence devices and remote connections have only their failures."""
    return support_names(store, [*_list_entries(store)])


def _list_entries(store: Store) -> Iterator[Entry]:
    outages = [outage for outage in list_outages(store) if outage.form not in NO_SERVICES]
    moves = _index_planned_moves(store) if outages else TimeIndex(())
    merged = merge_outages(outages)
    host_ends = {(entry.node, entry.ts): entry.proofs[:2] for entry in list_sudden_ends(store)}
    fencings = {(entry.node, entry.ts): entry.proofs[0] for entry in list_fencing_results(store) if entry.is_fencing}
    for outage in merged:
        proofs = _cite_beginning(outage, host_ends)
        is_ended_by_fencing = outage.sign == "fencing" or (outage.sign == "last line" and len(proofs) == 1)
        result = None if outage.fenced is None else fencings.get((outage.source, outage.fenced))
        if proofs and is_ended_by_fencing and result:
            proofs = tuple(dict.fromkeys((*proofs, result)))  # only the fencing shows that it ran no longer
        yield from _list_outage(store, outage, moves, proofs)
    yield from _list_first_starts(store, outages)
    yield from _list_further_copies(store, outages)
    yield from _list_role_changes(store, merged)
    failures = [failure for failure in find_failures(store) if failure.ts is not None and failure.events]
    yield from _list_failures(store, failures)
    yield from _list_limits(store, failures)


def _index_planned_moves(store: Store) -> TimeIndex:
    """Return the actions that the scheduler planned, by resource."""
    moves = (move for transition in list_transitions(store) for move in transition.moves)
    return TimeIndex(
        make_row(id=move.event, node=strip_instance(move.resource), ts=move.ts, move=move) for move in moves
    )


def _find_move(store: Store, outage: Outage, moves: TimeIndex) -> Row | None:
    """Return the planned move for which the cluster stopped a service, unless its target was shutting down too."""
    first = outage.members[0]
    if outage.sign not in ("operation", "slow stop") or first.cause == "node lost":
        return None
    if outage.reason == "stop" and outage.ended is not None:  # the cluster gave up the move, and started it later
        return None
    requested = date_by_request(outage).began
    planned = moves.last(first.resource, requested + 1)
    is_move = planned is not None and (planned.move.action, planned.move.source) == ("move", outage.source)
    if planned is None or not is_move or requested - planned.ts > PLAN_TO_STOP_S:
        return None
    is_target_leaving = find_shutdown(store, planned.move.target or "", outage.began + SAME_MOMENT_S) is not None
    return None if is_target_leaving else planned


def _cite_beginning(
    outage: Outage, host_ends: Mapping[tuple[str | None, float], tuple[Proof, ...]]
) -> tuple[Proof, ...]:
    """Return the lines that date the beginning.  A service that went down with its host has the lines of that end."""
    if outage.sign == "last line" and (proofs := host_ends.get((outage.source, outage.began))):
        return proofs
    return () if outage.began_proof is None else (outage.began_proof,)


def _list_outage(store: Store, outage: Outage, moves: TimeIndex, proofs: tuple[Proof, ...]) -> Iterator[Entry]:
    down_kind, up_kind = _choose_kinds(outage)
    name = name_outage(store, outage)
    details = Details(service=outage.service, resource=name)
    if proofs:
        down = date_beginning(Entry(outage.began, down_kind, outage.source, proofs, details), outage)
        if down_kind == "service-down" and _is_only_request(store, outage):
            down = down._replace(details=down.details._replace(operation="stop"))
        if down_kind == "service-down" and (planned := _find_move(store, outage, moves)):
            down = down._replace(
                proofs=(*down.proofs, planned.id), details=down.details._replace(peer=planned.move.target or "")
            )
        yield support_beginning(store, down, outage)
    if outage.ended is not None and outage.ended_proof is not None:
        if name != outage.parent:  # a replacement runs under its own name
            details = details._replace(resource=outage.resource)
        up = Entry(outage.ended, up_kind, outage.target, (outage.ended_proof,), details)
        yield support_end(store, up, outage)


def date_beginning(entry: Entry, outage: Outage) -> Entry:
    """Return the entry for the beginning of an outage with its time and bounds.

    A service on a node that was cut off kept running, so the time of that cut is a detail and not a bound.
    """
    earliest = outage.earliest
    if entry.kind == "service-down" and earliest is not None and was_cut_off(outage):
        details = entry.details._replace(seconds=float(int(outage.began) - int(earliest)))
        bounds = None if outage.sign == "operation" else Bounds(outage.began, outage.latest)
        return entry._replace(ts=outage.began, bounds=bounds, details=details)
    is_exact = earliest is not None and outage.latest - earliest <= SAME_MOMENT_S
    return entry._replace(ts=outage.began, bounds=None if is_exact else Bounds(earliest, outage.latest))


def _is_only_request(store: Store, outage: Outage) -> bool:
    """Return whether nothing but the request for a stop shows the beginning, and that stop did not succeed.

    Copied lines may omit when the service really ended, so there the result of the stop does not matter.
    """
    first = outage.members[0]
    is_request = first.sign == "operation" and first.cause != "failed" and first.began_line is None
    return is_request and (first.stopped is None or (is_short_copy(store) and not is_paste(store)))


def _choose_kinds(outage: Outage) -> tuple[str, str]:
    """Return the kinds of the entries for the beginning and the end of an outage."""
    if outage.cause == NO_WRITES:
        return "writes-stopped", "writes-resumed"
    down, up = ("primary-down", "primary-up") if outage.role == "promoted" else ("service-down", "service-up")
    if outage.sign == "silence" or (outage.is_partial and outage.role != "promoted"):
        down = "service-doubtful"
    return down, up if outage.is_end_seen else "service-found"


def _list_first_starts(store: Store, outages: Sequence[Outage]) -> Iterator[Entry]:
    """Yield the start of each service that had not been seen running or down before."""
    services = index_services(store)
    ends = {(outage.resource, outage.ended_event) for outage in outages}
    firsts: dict[str, list[Row]] = {}
    for resource, runs in group_rows(list_runs(store), "resource").items():
        if (service := services.get(resource)) and service.form not in NO_SERVICES:
            firsts.setdefault(service.parent or resource, []).append(runs[0])
    for name, runs in firsts.items():
        if all(
            run.since and run.since_event is not None and (run.resource, run.since_event) not in ends for run in runs
        ):
            last = max(runs, key=lambda run: run.since)
            yield Entry(last.since, "service-started", last.node, (last.since_event,), Details(service=name))


def _list_further_copies(store: Store, outages: Sequence[Outage]) -> Iterator[Entry]:
    """Yield the starts that end no outage, because the logs do not show that the copy on another node had stopped."""
    single = {name for name, service in index_services(store).items() if service.form == "primitive"}
    ends = {(outage.resource, outage.ended_event) for outage in outages}
    for resource, runs in group_rows((run for run in list_runs(store) if run.resource in single), "resource").items():
        for before, run in pairwise(runs):
            if run.since is None or run.since_event is None or (resource, run.since_event) in ends:
                continue
            if before.node != run.node and (before.ending == "unknown" or before.covers(run.since + SAME_MOMENT_S)):
                yield Entry(run.since, "service-started", run.node, (run.since_event,), Details(service=resource))


def _list_role_changes(store: Store, outages: Sequence[Outage]) -> Iterator[Entry]:
    """Yield the promotions and demotions that neither begin nor end an outage."""
    cited = {event for outage in outages for event in (outage.began_event, outage.ended_event) if event is not None}
    for run in (run for run in list_runs(store) if run.role == "promoted"):
        details = Details(resource=run.resource)
        if run.since is not None and run.since_event is not None and run.since_event not in cited:
            yield Entry(run.since, "promoted", run.node, (run.since_event,), details)
        is_demoted = run.ending in ("stopped", "recovery") and run.until_event not in cited
        if is_demoted and run.until is not None and run.until_event is not None:
            yield Entry(run.until, "demoted", run.node, (run.until_event,), details)


def _list_failures(store: Store, failures: Sequence[Failure]) -> Iterator[Entry]:
    events = store.known({event for failure in failures for event in failure.events})
    for failure in failures:
        ts = require_time(failure.ts)
        reasons = ("Timed Out", "timed out") if failure.timed_out else (failure.result, failure.reason)
        proofs, reason = cite_reason(failure.events, events, reasons)
        if "rsc" in events[proofs[-1]].fields:  # the line with the reason also shows the failure, unlike one of systemd
            proofs = proofs[-1:]
        elif reason == "error" and "error output" in events[proofs[-1]].text:  # that word only introduces the output
            proofs, reason = cite_reason(failure.events[:1], events, [failure.reason])
        is_monitor = failure.is_task_read and failure.task == "monitor"
        operation = VERBS.get(failure.task, "") if failure.is_task_read else ""
        details = Details(resource=failure.rsc, operation=operation, reason=reason)
        bounds = None if failure.is_time_read else Bounds(None, ts)
        yield Entry(
            ts, "monitor-failed" if is_monitor else "operation-failed", failure.node, proofs, details, bounds=bounds
        )


def _list_limits(store: Store, failures: Sequence[Failure]) -> Iterator[Entry]:
    """Yield the limits that failures put on a resource.  The scheduler repeats each in every transition."""
    failed = TimeIndex(make_row(id=0, node=f"{failure.rsc} {failure.node}", ts=failure.ts) for failure in failures)
    anywhere = TimeIndex(make_row(id=0, node=failure.rsc, ts=failure.ts) for failure in failures)
    reported: set[tuple[str, str, str | None, float | None]] = set()
    for event in store.events(*LIMITS):
        resource, node = strip_instance(event.fields.get("rsc", "")), event.fields.get("node")
        kind = _choose_limit_kind(event)
        if event.ts is None or not (resource and kind):
            continue
        failure = failed.last(f"{resource} {node}", event.ts + 1) if node else anywhere.last(resource, event.ts + 1)
        if (key := (kind, resource, node, failure.ts if failure else None)) not in reported:
            reported.add(key)
            is_reminder = kind == "resource-barred" and (failure is None or event.ts - failure.ts > SLOW_REACTION_S)
            kind = "resource-still-barred" if is_reminder else kind
            yield Entry(event.ts, kind, node, (event.id,), Details(resource=resource))


def _choose_limit_kind(event: Event) -> str:
    """Return the kind of entry for a line about a limit; nothing if the line does not say where the limit applies."""
    if event.kind == "resource.unrecoverable":
        return "resource-blocked"
    if event.fields.get("node"):
        return "resource-barred"
    return "resource-barred-everywhere" if "anywhere" in event.text else ""
