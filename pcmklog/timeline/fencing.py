"""The entries about fencing: each request, its delay and its result."""

from collections.abc import Iterator, Mapping

from pcmklog.model import Event
from pcmklog.state.fencing.requests import (
    FAILURE_KINDS,
    PLAN_KINDS,
    PROGRESS_KINDS,
    SUCCESS_KINDS,
    FencingRow,
    Request,
    list_requests,
    map_idle_actions,
    read_fencings,
)
from pcmklog.state.onset import read_timeout
from pcmklog.store import Store, once
from pcmklog.timeline.commands import follows_command
from pcmklog.timeline.entry import Details, Entry, cite_reason

LATER_KINDS = frozenset({*PROGRESS_KINDS, *SUCCESS_KINDS, *FAILURE_KINDS})


def list_fencing_entries(store: Store) -> Iterator[Entry]:
    """Yield the entries of all requests to fence a node."""
    fencings = read_fencings(store)
    events = store.known({event for fencing in fencings for event in fencing.events})
    for fencing in fencings:
        yield from _list_request(store, fencing, events)
    yield from list_fencing_results(store)
    for event in store.events("fencing.of_us"):
        if event.ts is not None:
            yield Entry(event.ts, "own-fencing-reported", event.node, (event.id,))
    for event in store.events("fencing.delayed"):
        if event.ts is not None and (target := event.fields.get("target")):
            details = Details(peer=target, seconds=read_timeout(event.fields.get("delay")))
            yield Entry(event.ts, "fencing-delayed", event.node, (event.id,), details)


@once
def list_fencing_results(store: Store) -> list[Entry]:
    """Return the entries of the requests that have succeeded or failed."""
    fencings = read_fencings(store)
    events = store.known({event for fencing in fencings for event in fencing.events})
    return [entry for fencing in fencings for entry in _list_result(store, fencing, events)]


def _list_request(store: Store, fencing: FencingRow, events: Mapping[int, Event]) -> Iterator[Entry]:
    """Yield the scheduler's decision or, if there was none, the first line of the request."""
    lines = sorted((events[number] for number in fencing.events if number in events), key=lambda event: event.id)
    plans = [event for event in lines if event.kind in PLAN_KINDS]
    first = plans[0] if plans else events.get(fencing.wanted_event)
    if first is None or first.ts is None:
        return
    if plans:
        proofs, reason = cite_reason([event.id for event in plans], events, [fencing.reason])
        yield Entry(first.ts, "fencing-decided", first.node, proofs, Details(peer=fencing.target, reason=reason))
    elif first.kind not in LATER_KINDS:  # otherwise the request itself is not logged
        client = (fencing.client or "").partition(".")[0]  # without the process ID
        proofs, program = cite_reason([first.id, *fencing.events], events, [client])
        is_known = any(node.name == fencing.origin for node in store.table("node"))
        node = fencing.origin if is_known else first.node
        is_typed = follows_command(store, [node or ""], first.ts, "fences")
        yield Entry(
            first.ts, "fencing-requested", node, proofs, Details(peer=fencing.target, program=program), is_typed
        )


def _list_result(store: Store, fencing: FencingRow, events: Mapping[int, Event]) -> Iterator[Entry]:
    if fencing.ended is None:
        yield from _list_device_success(fencing, events)
        return
    at_end = [number for number in fencing.events if number in events and events[number].ts == fencing.ended]
    evidence = [*dict.fromkeys((*at_end[:1], *fencing.events))]
    if fencing.is_done:
        yield from _list_earlier_failure(list_requests(store)[fencing.id - 1])
    if fencing.outcome == "succeeded":
        # Another node may have tried the same device in vain.
        successes = [number for number in evidence[1:] if number in events and not _is_failure(events[number])]
        proofs, device = cite_reason([evidence[0], *reversed(successes)], events, [fencing.device])
        is_executor_shown = any(events[number].node == fencing.executor for number in proofs if number in events)
        further, executor = (
            ((), fencing.executor) if is_executor_shown else cite_reason(evidence, events, [fencing.executor])
        )
        details = Details(peer=executor or "", device=device, operation=map_idle_actions(store).get(fencing.id, ""))
        yield Entry(fencing.ended, "fenced", fencing.target, tuple(dict.fromkeys((*proofs, *further))), details)
    elif fencing.outcome == "confirmed":
        yield Entry(fencing.ended, "fencing-confirmed", fencing.target, (evidence[0],))
    elif fencing.outcome == "failed":
        proofs, reason = cite_reason(evidence, events, [fencing.said])
        yield Entry(fencing.ended, "fencing-failed", fencing.target, proofs, Details(reason=reason))


def _list_earlier_failure(request: Request) -> Iterator[Entry]:
    """Yield the first failure of a request that succeeded in the end, although no retry was logged."""
    for failure in request.select_lines(FAILURE_KINDS)[:1]:
        if failure.ts is not None:
            yield Entry(failure.ts, "fencing-failed", request.target, (failure.id,))


def _list_device_success(fencing: FencingRow, events: Mapping[int, Event]) -> Iterator[Entry]:
    """Yield the success of the last device, for a request whose result the fencer has not announced.

    The fencer waits for a new membership first, so the logs can end in between.
    """
    lines = (events[number] for number in sorted(fencing.events) if number in events)
    results = [event for event in lines if event.kind in ("fencing.device_result", "fencing.device_failed")]
    if results and results[-1].fields.get("rc") == "0" and results[-1].ts is not None:
        proofs, device = cite_reason([results[-1].id], events, [fencing.device])
        yield Entry(results[-1].ts, "fencing-unconfirmed", fencing.target, proofs, Details(device=device))


def _is_failure(event: Event) -> bool:
    has_error_status = event.kind == "fencing.device_result" and event.fields.get("rc", "0") != "0"
    return has_error_status or event.kind in (*FAILURE_KINDS, "fencing.device_failed")
