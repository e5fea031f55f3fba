"""The entries about the cluster software: its starts and stops.  `daemons.py` adds its daemons' faults."""

from collections.abc import Iterator, Sequence
from math import inf, nextafter

from pcmklog.common.windows import BOOT_TO_CLUSTER_S, ROUNDING_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import add_columns, make_row
from pcmklog.state.host.boots.boot_history import read_boot_history
from pcmklog.state.nodes.run_index import index_starts_of
from pcmklog.state.sequences.daemon_run import CONTROLLER, MESSAGING, DaemonRunRow, EndSign
from pcmklog.state.sequences.failed_starts import list_failed_starts
from pcmklog.state.sequences.processes import SILENT_ATTEMPTS, list_leading_runs, map_last_child_ends
from pcmklog.state.sequences.start_failure import COROSYNC, PACEMAKER, UNDATED, FailedStart, FailureKind
from pcmklog.store import Row, Store, once
from pcmklog.timeline.commands import follows_command
from pcmklog.timeline.daemons import list_daemon_entries
from pcmklog.timeline.entry import Details, Entry, Proof, cite_reason

SAME_SOFTWARE_FAILURE_S = 10.0  # within which the messages of the daemons and of systemd report one failure
MESSAGING_NAMES = {"heartbeat": "Heartbeat", "aisexec": "OpenAIS", "openais": "OpenAIS"}
PLUGIN = "Pacemaker's plugin"
PLUGIN_LINES = {"plugin.stopping": ("software-stopping", PACEMAKER), "plugin.refused": ("stop-refused", COROSYNC)}
RETRIES = {
    FailureKind.CIB_UNREACHABLE: "controller.cib_failed",
    FailureKind.EXECUTOR_UNREACHABLE: "controller.executor_failed",
}
STALLS = frozenset({
    FailureKind.CIB_UNREACHABLE, FailureKind.EXECUTOR_UNREACHABLE, FailureKind.NO_DC_FOUND, FailureKind.NO_DC_ELECTED,
    FailureKind.OWN_WELCOME_DISCARDED, FailureKind.STAYED_PENDING, FailureKind.STAYED_STARTING,
})  # fmt: skip


def list_software_entries(store: Store) -> Iterator[Entry]:
    """Yield the entries about Corosync, Pacemaker and their daemons on all nodes."""
    leading_runs = list_leading_runs(store)
    failures = _list_failed_starts(store, leading_runs)
    failed = TimeIndex(make_row(id=0, node=entry.node, ts=entry.ts, entry=entry) for entry in failures)
    yield from failures
    yield from _list_starts(store, leading_runs, failed)
    yield from _list_stops(store, leading_runs, failed)
    yield from list_daemon_entries(store, {entry.proofs[0] for entry in failures})
    yield from _list_reports_of_plugin(store)
    yield from _list_plugin_failures(store)


def _list_failed_starts(store: Store, runs: Sequence[DaemonRunRow]) -> list[Entry]:
    """Return one entry for each attempt that failed or stalled, preferably from a line that gives the reason."""
    reports = [*_list_reported_failures(store, runs), *_list_failed_runs(store, runs)]
    starts = TimeIndex(
        make_row(id=run.id, node=f"{run.node} {_name_software(run)}", ts=run.began)
        for run in runs
        if run.began != run.ended
    )
    entries: list[Entry] = []
    latest: dict[tuple[str, str], int] = {}
    for report in sorted(reports, key=lambda report: report.ts):
        software = f"{report.node} {report.details.program}"
        place = latest.get((report.kind, software))
        if place is None or not _is_same_attempt(entries[place].ts, report.ts, starts.last(software, report.ts)):
            latest[report.kind, software] = len(entries)
            entries.append(report)
        elif report.details.reason and not entries[place].details.reason:
            entries[place] = report
    return entries


def _is_same_attempt(first: float, later: float, last_start: Row | None) -> bool:
    is_restarted = last_start is not None and last_start.ts > first + ROUNDING_S
    return later - first <= SAME_SOFTWARE_FAILURE_S and not is_restarted


def _list_reported_failures(store: Store, runs: Sequence[DaemonRunRow]) -> Iterator[Entry]:
    failures = [failure for failure in list_failed_starts(store) if failure.at != UNDATED and failure.evidence]
    events = store.known({event for failure in failures for event in failure.evidence})
    ended = (run for run in runs if run.how in ("stopped", "exited", "killed"))
    ends = TimeIndex(make_row(id=run.id, node=f"{run.node} {_name_software(run)}", ts=run.ended) for run in ended)
    for failure in failures:
        if failure.kind is FailureKind.FORK_FAILED:  # the parent's own report has an entry
            continue
        # systemd marks a unit as failed after its process has ended, which has an entry of its own.
        has_ended = ends.has(
            f"{failure.node} {failure.name}", failure.at - SAME_SOFTWARE_FAILURE_S, failure.at + ROUNDING_S
        )
        if failure.kind is FailureKind.UNIT_ENDED_EARLY and has_ended:
            continue
        kind = "start-stalled" if failure.kind in STALLS else "start-failed"
        proofs, reason = cite_reason(failure.evidence, events, [failure.reason])
        shown = events.get(failure.evidence[0])
        ts = shown.ts if shown and shown.ts is not None else failure.at
        entry = Entry(ts, kind, failure.node, proofs, Details(program=failure.name, reason=reason))
        yield entry.add_support(_find_last_retry(store, failure))


def _find_last_retry(store: Store, failure: FailedStart) -> int | None:
    """Return the last attempt of a controller to reach another daemon.  A single attempt shows no stall."""
    if failure.kind not in RETRIES:
        return None
    retry = _index_retries(store)[failure.kind].last(failure.node, failure.until)
    return retry.id if retry and retry.ts >= failure.at else None


@once
def _index_retries(store: Store) -> dict[FailureKind, TimeIndex]:
    return {kind: TimeIndex(store.events(message)) for kind, message in RETRIES.items()}


def _list_failed_runs(store: Store, runs: Sequence[DaemonRunRow]) -> Iterator[Entry]:
    """Yield the runs that never began to work.  A daemon that declines to start says why."""
    failed = [run for run in runs if run.how in ("failed", "refused")]
    refusals = store.known({run.refused_event for run in failed if run.refused_event is not None})
    for run in failed:
        event = run.refused_event if run.ended_event is None else run.ended_event
        if run.ended is not None and event is not None:
            reason = refusals[event].text.rstrip("!. ") if event in refusals else ""
            yield Entry(
                run.ended, "start-failed", run.node, (event,), Details(program=_name_software(run), reason=reason)
            )


def _name_software(run: DaemonRunRow) -> str:
    return MESSAGING_NAMES.get(run.daemon, COROSYNC) if run.role == MESSAGING else PACEMAKER


def _list_starts(store: Store, runs: Sequence[DaemonRunRow], failed: TimeIndex) -> Iterator[Entry]:
    """Yield the starts.  The first one after a boot is routine, unless it failed or somebody asked for it."""
    boots = TimeIndex(make_row(id=boot.events[0], node=boot.node, ts=boot.ts) for boot in read_boot_history(store))
    started_at_boot: set[tuple[str, int]] = set()
    silent = {attempt.began_event for attempt in store.rows(SILENT_ATTEMPTS)}
    for run, began, event in _select_starts(store, runs):
        if event in silent:
            yield Entry(began, "start-attempted", run.node, (event,), Details(program=run.daemon))
            continue
        name, is_routine = _name_software(run), False
        boot = boots.last(run.node, began + ROUNDING_S)
        if boot and began - boot.ts <= BOOT_TO_CLUSTER_S and (name, boot.id) not in started_at_boot:
            started_at_boot.add((name, boot.id))
            has_failed = failed.has(run.node, began, min(run.ended or inf, began + BOOT_TO_CLUSTER_S) + ROUNDING_S)
            is_routine = not has_failed and not follows_command(store, [run.node], began, "starts_cluster")
        yield Entry(began, "software-started", run.node, (event,), Details(program=name), is_routine)


def _select_starts(store: Store, runs: Sequence[DaemonRunRow]) -> Iterator[tuple[DaemonRunRow, float, int]]:
    """Yield each run whose start is logged, with the time and the event.  A respawned controller is no new start."""
    parents: set[int | None] = set()
    retries = {event.id for event in store.events("pacemakerd.no_messaging")}
    respawns = TimeIndex(store.events("child.respawned"))
    for run in runs:
        is_respawn = run.role == CONTROLLER and run.parent is not None and run.parent in parents
        parents.add(run.parent if run.role == CONTROLLER else None)
        if run.began is None or run.began_event is None or run.how == "refused" or is_respawn:
            continue
        if run.role == CONTROLLER and respawns.has(run.node, run.began - ROUNDING_S, run.began + ROUNDING_S):
            continue  # the logs begin after the start of its parent
        is_only_error = run.began_event == run.ended_event or run.began_event in retries
        if not is_only_error:
            yield run, run.began, run.began_event


def _list_stops(store: Store, runs: Sequence[DaemonRunRow], failed: TimeIndex) -> Iterator[Entry]:
    """Yield the requested stops.  That of Corosync is routine if Pacemaker had stopped before."""
    managers = [run for run in runs if run.role != MESSAGING]
    for run in managers:
        if run.stopping is not None and run.stopping_event is not None:
            yield Entry(run.stopping, "software-stopping", run.node, (run.stopping_event,), Details(program=PACEMAKER))
    stops = {run.id: stop for run in managers if (stop := _make_pacemaker_stop(store, run))}
    yield from stops.values()
    starts = TimeIndex(add_columns(run, ts=run.began or -inf) for run in managers)
    for run in runs:
        stop = _make_stop(run) if run.role == MESSAGING else None
        if stop is None or _has_given_up(run.node, stop.ts, failed):
            continue
        manager = starts.last(run.node, stop.ts)
        before = stops.get(manager.id) if manager else None
        if before is not None and before.ts < stop.ts + ROUNDING_S:
            stop = stop._replace(ts=max(stop.ts, nextafter(before.ts, inf)), is_routine=True)
        yield stop


def _make_stop(run: DaemonRunRow) -> Entry | None:
    if run.how != "stopped" or run.ended is None or run.ended_event is None:
        return None
    proofs: tuple[Proof, ...] = (run.ended_event,)
    if run.end_sign == EndSign.CLIENTS and run.stopping_event is not None:  # that line alone shows no stop
        proofs += (run.stopping_event,)
    return Entry(run.ended, "software-stopped", run.node, proofs, Details(program=_name_software(run)))


def _make_pacemaker_stop(store: Store, run: DaemonRunRow) -> Entry | None:
    """Return the end of a shutdown.  The plugin stops the controller first, and reports when all daemons have ended."""
    stop = _make_stop(run)
    if stop is None or run.role != CONTROLLER or run.parent is None:
        return stop
    last_end = map_last_child_ends(store)[run.parent]
    if last_end == inf:
        return None
    reports = _index_plugin_stops(store).between([run.node], last_end, last_end + SAME_SOFTWARE_FAILURE_S)
    return stop._replace(ts=reports[-1].ts, proofs=(reports[-1].id,)) if reports else stop


@once
def _index_plugin_stops(store: Store) -> TimeIndex:
    return TimeIndex(store.events("plugin.stopped"))


def _has_given_up(node: str, ended: float, failed: TimeIndex) -> bool:
    """Return whether the entry of a failed start shows the end of Corosync, which then still "exits normally"."""
    recent = (row.entry for row in failed.between([node], ended - SAME_SOFTWARE_FAILURE_S, ended))
    return any(entry.kind == "start-failed" and entry.details.program == COROSYNC for entry in recent)


def _list_plugin_failures(store: Store) -> Iterator[Entry]:
    """Yield the starts of Corosync in which it could not load Pacemaker's plugin.  Corosync itself keeps running."""
    for event in store.events("corosync.engine_failed"):
        if event.ts is not None and event.fields.get("name") == "pacemaker":
            details = Details(program=PLUGIN, reason=event.text.rstrip(". "))
            yield Entry(event.ts, "start-failed", event.node, (event.id,), details)


def _list_reports_of_plugin(store: Store) -> Iterator[Entry]:
    """Yield what Pacemaker's plugin does when Corosync is asked to stop.  It repeats a refusal until Pacemaker ends."""
    starts = index_starts_of(store, MESSAGING)
    reported = set()
    for event in store.events(*PLUGIN_LINES):
        if event.ts is None or event.node is None:
            continue
        run = starts.last(event.node, event.ts)
        if (key := (event.kind, event.node, run.id if run else None)) not in reported:
            reported.add(key)
            kind, program = PLUGIN_LINES[event.kind]
            yield Entry(event.ts, kind, event.node, (event.id,), Details(program=program))
