"""The entries about the cluster software: its starts and stops, and the ends and respawns of its daemons."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from math import inf, nextafter

from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import add_columns, make_row
from pcmklog.state.host.boots.boot_history import read_boot_history
from pcmklog.state.nodes.ends.pauses import find_pauses
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING, DaemonRunRow, read_runs
from pcmklog.state.sequences.failed_starts import list_failed_starts
from pcmklog.state.sequences.start_failure import COROSYNC, PACEMAKER, UNDATED, FailureKind
from pcmklog.store import Store
from pcmklog.timeline.commands import follows_command
from pcmklog.timeline.entry import Details, Entry
from pcmklog.timeline.quotes import cite_reason

CONTROLLER = "controller"
SLACK_S = 1.0  # for timestamps of whole seconds
BOOT_TO_START_S = 300.0
SAME_FAILURE_S = 10.0
MESSAGING_NAMES = {"heartbeat": "Heartbeat", "aisexec": "OpenAIS", "openais": "OpenAIS"}
STALLS = frozenset({
    FailureKind.CIB_UNREACHABLE, FailureKind.EXECUTOR_UNREACHABLE, FailureKind.NO_DC_FOUND, FailureKind.NO_DC_ELECTED,
    FailureKind.OWN_WELCOME_DISCARDED, FailureKind.STAYED_PENDING, FailureKind.STAYED_STARTING,
})  # fmt: skip


def list_software_entries(store: Store) -> Iterator[Entry]:
    """Yield the entries about Corosync, Pacemaker and their daemons on all nodes."""
    failures = [*_list_failed_starts(store)]
    failed = TimeIndex(make_row(id=0, node=entry.node, ts=entry.ts, entry=entry) for entry in failures)
    yield from failures
    leading_runs = [*_select_leading_runs(read_runs(store))]
    yield from _list_starts(store, leading_runs, failed)
    yield from _list_stops(leading_runs)
    yield from _list_ends(store, {entry.proofs[0] for entry in failures}, failed)
    yield from _list_reports_of_parents(store)
    for pause in find_pauses(store):
        if pause.ended is not None and pause.events:
            longest = min(pause.events, key=lambda event: abs((event.ts or 0.0) - (pause.ended or 0.0)))
            details = Details(program=COROSYNC, seconds=pause.seconds or None)
            yield Entry(pause.ended, "software-paused", pause.node, (longest.id,), details)


def _list_failed_starts(store: Store) -> Iterator[Entry]:
    failures = [failure for failure in list_failed_starts(store) if failure.at != UNDATED and failure.evidence]
    events = store.known({event for failure in failures for event in failure.evidence})
    for failure in failures:
        if failure.kind is FailureKind.FORK_FAILED:  # the parent's own report has an entry
            continue
        kind = "start-stalled" if failure.kind in STALLS else "start-failed"
        proofs, reason = cite_reason(failure.evidence, events, [failure.reason])
        shown = events.get(failure.evidence[0])
        ts = shown.ts if shown and shown.ts is not None else failure.at
        yield Entry(ts, kind, failure.node, proofs, Details(program=failure.name, reason=reason))


def _name_software(run: DaemonRunRow) -> str:
    return MESSAGING_NAMES.get(run.daemon, COROSYNC) if run.role == MESSAGING else PACEMAKER


def _select_leading_runs(runs: Sequence[DaemonRunRow]) -> Iterator[DaemonRunRow]:
    """Yield the runs that stand for a whole layer.  Without pacemakerd, the controller stands for Pacemaker."""
    nodes_with_mcp = {run.node for run in runs if run.role == MCP}
    forked_by_messaging = {run.id for run in runs if run.role == MESSAGING}
    for run in runs:
        lacks_mcp = run.parent in forked_by_messaging or run.node not in nodes_with_mcp
        if run.role in (MESSAGING, MCP) or (run.role == CONTROLLER and lacks_mcp):
            yield run


def _list_starts(store: Store, runs: Sequence[DaemonRunRow], failed: TimeIndex) -> Iterator[Entry]:
    """Yield the starts.  The first one after a boot is routine, unless it failed or somebody asked for it."""
    boots = TimeIndex(make_row(id=boot.event, node=boot.node, ts=boot.ts) for boot in read_boot_history(store))
    started_at_boot: set[tuple[str, int]] = set()
    parents: set[int | None] = set()
    for run in runs:
        is_respawn = run.role == CONTROLLER and run.parent is not None and run.parent in parents
        parents.add(run.parent if run.role == CONTROLLER else None)
        if run.began is None or run.began_event is None or run.how == "refused" or is_respawn:
            continue
        name, is_routine = _name_software(run), False
        boot = boots.last(run.node, run.began + SLACK_S)
        if boot and run.began - boot.ts <= BOOT_TO_START_S and (name, boot.id) not in started_at_boot:
            started_at_boot.add((name, boot.id))
            has_failed = failed.has(run.node, run.began, min(run.ended or inf, run.began + BOOT_TO_START_S) + SLACK_S)
            is_routine = not has_failed and not follows_command(store, [run.node], run.began, "starts_cluster")
        yield Entry(run.began, "software-started", run.node, (run.began_event,), Details(program=name), is_routine)


def _list_stops(runs: Sequence[DaemonRunRow]) -> Iterator[Entry]:
    """Yield the requested stops.  That of Corosync is routine if Pacemaker had stopped before."""
    managers = TimeIndex(add_columns(run, ts=run.began or -inf) for run in runs if run.role != MESSAGING)
    for run in runs:
        details = Details(program=_name_software(run))
        if run.role != MESSAGING and run.stopping is not None and run.stopping_event is not None:
            yield Entry(run.stopping, "software-stopping", run.node, (run.stopping_event,), details)
        if run.how != "stopped" or run.ended is None or run.ended_event is None:
            continue
        stop = Entry(run.ended, "software-stopped", run.node, (run.ended_event,), details)
        manager = managers.last(run.node, run.ended) if run.role == MESSAGING else None
        if manager and manager.how == "stopped" and manager.ended is not None and manager.ended < run.ended + SLACK_S:
            stop = stop._replace(ts=max(run.ended, nextafter(manager.ended, inf)), is_routine=True)
        yield stop


def _list_ends(store: Store, cited: set[object], failed: TimeIndex) -> Iterator[Entry]:
    """Yield the ends of daemons that were not asked to stop, unless the entry of a failed start shows them."""
    for run in read_runs(store):
        event = run.refused_event if run.ended_event is None else run.ended_event
        if run.ended is None or event is None or event in cited:
            continue
        details = Details(program=run.daemon, pid=run.pid)
        if run.how == "killed":
            yield Entry(run.ended, "daemon-killed", run.node, (event,), details._replace(signal=run.signal))
        elif run.how == "exited":
            yield Entry(run.ended, "daemon-exited", run.node, (event,), details._replace(status=run.status))
        elif run.how in ("failed", "refused") and run.role in (MESSAGING, MCP):
            near = failed.between([run.node], run.ended - SAME_FAILURE_S, run.ended + SAME_FAILURE_S)
            if all(row.entry.details.program != _name_software(run) for row in near):
                yield Entry(run.ended, "start-failed", run.node, (event,), Details(program=_name_software(run)))


def _list_reports_of_parents(store: Store) -> Iterator[Entry]:
    kinds = {
        "child.fork_failed": "fork-failed",
        "child.respawned": "daemon-respawned",
        "child.waiting": "shutdown-stalled",
    }
    kinds["heartbeat.child_respawned"] = "daemon-respawned"
    for event in store.events(*kinds):
        program = event.daemon if event.kind == "child.fork_failed" else event.fields.get("child", "")
        if event.ts is not None and program:
            yield Entry(event.ts, kinds[event.kind], event.node, (event.id,), Details(program=program))
