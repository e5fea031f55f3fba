"""The entries about the faults of single daemons: failed forks, hangs, unexpected ends and respawns."""

from collections.abc import Collection, Iterator, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Event
from pcmklog.state.divergence.exits import read_exit
from pcmklog.state.nodes.daemon_ends import DaemonEnd, list_daemon_ends
from pcmklog.state.nodes.daemon_faults import ForkSymptom, is_during_start, list_fork_failures, list_hangs
from pcmklog.state.sequences.daemon_run import EndSign
from pcmklog.state.sequences.units import find_unit_failures
from pcmklog.store import Store
from pcmklog.timeline.entry import Bounds, Details, Entry, Proof

NUMBER = compile_lazily(r"\d+")
ENDS_BY_SIGN: dict[str | None, str] = {
    EndSign.ABORT: "daemon-failed",
    EndSign.FATAL_FAILURE: "daemon-failed",
    EndSign.CLIENTS: "daemon-vanished",
}
REPORTS_OF_PARENTS = {
    "child.respawned": "daemon-respawned",
    "child.respawn_limit": "respawn-limit-reached",
    "child.waiting": "shutdown-stalled",
    "child.forced": "shutdown-stalled",
    "heartbeat.child_respawned": "daemon-respawned",
}
EXIT_CHDIR, EXIT_EXEC = 200, 203  # the statuses with which systemd reports that it could not run a program


def list_daemon_entries(store: Store, failed_starts: Collection[Proof]) -> Iterator[Entry]:
    """Yield the entries about the daemons of all nodes, except the ends that the lines of `failed_starts` show."""
    yield from _list_failed_forks(store)  # A failed fork precedes the end that the same line shows.
    yield from _list_failed_execs(store)
    yield from _list_hangs(store)
    yield from _list_ends(store, [end for end in list_daemon_ends(store) if end.events[0] not in failed_starts])
    for failure in find_unit_failures(store):
        if not failure.starting and failure.at is not None:
            yield Entry(failure.at, "unit-failed", failure.node, (failure.events[0].id,), Details(program=failure.name))
    for event in store.events(*REPORTS_OF_PARENTS):
        if event.ts is not None and (child := event.fields.get("child")):
            yield Entry(event.ts, REPORTS_OF_PARENTS[event.kind], event.node, (event.id,), Details(program=child))


def _list_failed_forks(store: Store) -> Iterator[Entry]:
    """Yield each abort of a parent, and the first of each series of other failures."""
    for failure in list_fork_failures(store):
        has_aborted = failure.symptom is ForkSymptom.PARENT_ABORTED
        for event in failure.events if has_aborted else failure.events[:1]:
            # The kernel and the controller only report the failure of another program.
            program = "" if event.daemon == "kernel" or event.kind == "resource.failed" else event.daemon
            if event.ts is not None:
                kind = "fork-failed" if has_aborted else "process-refused"
                yield Entry(event.ts, kind, event.node, (event.id,), Details(program=program))


def _list_failed_execs(store: Store) -> Iterator[Entry]:
    for event in store.events("child.exec_failed"):
        path = event.fields.get("path") or event.fields.get("child", "")
        details = Details(program=path.rpartition("/")[2], reason=event.fields.get("reason", ""))
        if event.ts is not None:
            yield Entry(event.ts, "exec-failed", event.node, (event.id,), details)
    for event in store.events("unit.main_exited"):
        end = read_exit(event)
        if end and end.status in (EXIT_CHDIR, EXIT_EXEC):  # The line has the unit, and not the program.
            details = Details(program=end.daemon, status=end.status)
            yield Entry(end.at, "exec-failed", event.node, (event.id,), details, is_inferred=True)


def _list_hangs(store: Store) -> Iterator[Entry]:
    """Yield the hangs.  On a slow machine, a starting daemon routinely misses a few checks without being killed."""
    for hang in list_hangs(store):
        first, last = hang.events[0], hang.events[-1]
        if first.ts is not None:
            proofs = tuple(dict.fromkeys((first.id, last.id)))
            details = Details(program=hang.daemon, pid=hang.pid)
            is_routine = not hang.was_killed and is_during_start(store, hang)
            yield Entry(first.ts, "daemon-unresponsive", first.node, proofs, details, is_routine=is_routine)


def _list_ends(store: Store, ends: Sequence[DaemonEnd]) -> Iterator[Entry]:
    events = store.known({event for end in ends for event in _list_events_of_process(end)})
    for end in ends:
        kind = ENDS_BY_SIGN.get(end.sign, "daemon-killed" if end.is_kill else "daemon-exited")
        entry = Entry(end.ts, kind, end.node, (end.events[0],), Details(program=end.daemon, pid=end.pid))
        if end.is_unwatched and end.run:
            entry = entry._replace(bounds=Bounds(end.run.last, end.ts), is_inferred=True)
        elif end.sign == EndSign.COMPLAINT:
            complaint = events[end.events[0]].text.rstrip("!. ")
            entry = entry._replace(details=entry.details._replace(reason=complaint), is_inferred=True)
        elif end.sign == EndSign.CLIENTS and end.run and end.run.last_event is not None:
            entry = entry._replace(proofs=(*entry.proofs, end.run.last_event))
        elif end.sign not in ENDS_BY_SIGN:
            entry = entry._replace(details=entry.details._replace(status=end.status, signal=end.signal))
        yield _support_values(entry, [events[event] for event in _list_events_of_process(end) if event in events])


def _list_events_of_process(end: DaemonEnd) -> list[int]:
    of_run = (end.run.last_event, end.run.began_event) if end.run else ()
    return [event for event in (end.events[0], *of_run, *end.events[1:]) if event is not None]


def _support_values(entry: Entry, events: Sequence[Event]) -> Entry:
    """Cite the first line that has the PID of an entry.  Mark the entry as inferred if its lines lack a stated value.

    systemd reports an end without the PID, and the kernel omits the signal and shortens the program's name.
    """
    details = entry.details
    with_pid = [event for event in events if event.pid == details.pid or _has_number(event, details.pid)]
    if details.pid is not None:
        entry = entry.add_support(with_pid[0].id) if with_pid else entry._replace(is_inferred=True)
    is_signal_implied = details.signal is not None and not _has_number(events[0], details.signal)
    is_name_cut = "program" in events[0].fields and events[0].fields["program"] != details.program
    return entry._replace(is_inferred=True) if is_signal_implied or is_name_cut else entry


def _has_number(event: Event, number: int | None) -> bool:
    return str(number) in NUMBER.findall(event.text)
