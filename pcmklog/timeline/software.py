"""The entries about the cluster software: its starts and stops, and the ends and respawns of its daemons."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from math import inf, nextafter

from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import add_columns, make_row
from pcmklog.state.host.boots.boot_history import read_boot_history
from pcmklog.state.nodes.ends.pauses import find_pauses
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING, DaemonRunRow, parse_int, read_runs
from pcmklog.state.sequences.failed_starts import list_failed_starts
from pcmklog.state.sequences.start_failure import COROSYNC, PACEMAKER, UNDATED, FailureKind
from pcmklog.store import Row, Store
from pcmklog.timeline.commands import follows_command
from pcmklog.timeline.entry import Details, Entry, Proof
from pcmklog.timeline.quotes import cite_reason

CONTROLLER = "controller"
SLACK_S = 1.0  # for timestamps of whole seconds
BOOT_TO_START_S = 300.0
SAME_FAILURE_S = 10.0
MESSAGING_NAMES = {"heartbeat": "Heartbeat", "aisexec": "OpenAIS", "openais": "OpenAIS"}
LAST_WORDS = ("child.fork_failed", "daemon.asserted")  # after which a daemon aborts, although no line says so
PLUGIN_LINES = {"plugin.stopping": ("software-stopping", PACEMAKER), "plugin.refused": ("stop-refused", COROSYNC)}
STALLS = frozenset({
    FailureKind.CIB_UNREACHABLE, FailureKind.EXECUTOR_UNREACHABLE, FailureKind.NO_DC_FOUND, FailureKind.NO_DC_ELECTED,
    FailureKind.OWN_WELCOME_DISCARDED, FailureKind.STAYED_PENDING, FailureKind.STAYED_STARTING,
})  # fmt: skip


def list_software_entries(store: Store) -> Iterator[Entry]:
    """Yield the entries about Corosync, Pacemaker and their daemons on all nodes."""
    leading_runs = [*_select_leading_runs(read_runs(store))]
    failures = _list_failed_starts(store, leading_runs)
    failed = TimeIndex(make_row(id=0, node=entry.node, ts=entry.ts, entry=entry) for entry in failures)
    yield from failures
    yield from _list_starts(store, leading_runs, failed)
    yield from _list_stops(store, leading_runs, failed)
    ends = [*_list_ends(store, {entry.proofs[0] for entry in failures})]
    yield from ends
    yield from _list_fatal_failures(store, ends)
    yield from _list_reports_of_parents(store)
    yield from _list_reports_of_plugin(store)
    for pause in find_pauses(store):
        if pause.ended is not None and pause.events:
            longest = min(pause.events, key=lambda event: abs((event.ts or 0.0) - (pause.ended or 0.0)))
            details = Details(program=COROSYNC, seconds=pause.seconds or None)
            yield Entry(pause.ended, "software-paused", pause.node, (longest.id,), details)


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
    is_restarted = last_start is not None and last_start.ts > first + SLACK_S
    return later - first <= SAME_FAILURE_S and not is_restarted


def _list_reported_failures(store: Store, runs: Sequence[DaemonRunRow]) -> Iterator[Entry]:
    failures = [failure for failure in list_failed_starts(store) if failure.at != UNDATED and failure.evidence]
    events = store.known({event for failure in failures for event in failure.evidence})
    ended = (run for run in runs if run.how in ("stopped", "exited", "killed"))
    ends = TimeIndex(make_row(id=run.id, node=f"{run.node} {_name_software(run)}", ts=run.ended) for run in ended)
    for failure in failures:
        if failure.kind is FailureKind.FORK_FAILED:  # the parent's own report has an entry
            continue
        # systemd marks a unit as failed after its process has ended, which has an entry of its own.
        has_ended = ends.has(f"{failure.node} {failure.name}", failure.at - SAME_FAILURE_S, failure.at + SLACK_S)
        if failure.kind is FailureKind.UNIT_ENDED_EARLY and has_ended:
            continue
        kind = "start-stalled" if failure.kind in STALLS else "start-failed"
        proofs, reason = cite_reason(failure.evidence, events, [failure.reason])
        shown = events.get(failure.evidence[0])
        ts = shown.ts if shown and shown.ts is not None else failure.at
        yield Entry(ts, kind, failure.node, proofs, Details(program=failure.name, reason=reason))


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
    boots = TimeIndex(make_row(id=boot.events[0], node=boot.node, ts=boot.ts) for boot in read_boot_history(store))
    started_at_boot: set[tuple[str, int]] = set()
    parents: set[int | None] = set()
    retries = {event.id for event in store.events("pacemakerd.no_messaging")}
    for run in runs:
        is_respawn = run.role == CONTROLLER and run.parent is not None and run.parent in parents
        parents.add(run.parent if run.role == CONTROLLER else None)
        if run.began is None or run.began_event is None or run.how == "refused" or is_respawn:
            continue
        if run.began_event == run.ended_event or run.began_event in retries:  # only an error shows this run
            continue
        name, is_routine = _name_software(run), False
        boot = boots.last(run.node, run.began + SLACK_S)
        if boot and run.began - boot.ts <= BOOT_TO_START_S and (name, boot.id) not in started_at_boot:
            started_at_boot.add((name, boot.id))
            has_failed = failed.has(run.node, run.began, min(run.ended or inf, run.began + BOOT_TO_START_S) + SLACK_S)
            is_routine = not has_failed and not follows_command(store, [run.node], run.began, "starts_cluster")
        yield Entry(run.began, "software-started", run.node, (run.began_event,), Details(program=name), is_routine)


def _list_stops(store: Store, runs: Sequence[DaemonRunRow], failed: TimeIndex) -> Iterator[Entry]:
    """Yield the requested stops.  That of Corosync is routine if Pacemaker had stopped before."""
    managers = TimeIndex(add_columns(run, ts=run.began or -inf) for run in runs if run.role != MESSAGING)
    of_clients = {event.id for event in store.events("pacemaker.messaging_lost")}
    for run in runs:
        details = Details(program=_name_software(run))
        if run.role != MESSAGING and run.stopping is not None and run.stopping_event is not None:
            yield Entry(run.stopping, "software-stopping", run.node, (run.stopping_event,), details)
        if run.how != "stopped" or run.ended is None or run.ended_event is None:
            continue
        if run.role == MESSAGING and _has_given_up(run.node, run.ended, failed):
            continue
        stop = Entry(run.ended, "software-stopped", run.node, (run.ended_event,), details)
        if run.ended_event in of_clients and run.stopping_event is not None:  # that line alone shows no stop
            stop = stop._replace(proofs=(run.ended_event, run.stopping_event))
        manager = managers.last(run.node, run.ended) if run.role == MESSAGING else None
        if manager and manager.how == "stopped" and manager.ended is not None and manager.ended < run.ended + SLACK_S:
            stop = stop._replace(ts=max(run.ended, nextafter(manager.ended, inf)), is_routine=True)
        yield stop


def _has_given_up(node: str, ended: float, failed: TimeIndex) -> bool:
    """Return whether the entry of a failed start shows the end of Corosync, which then still "exits normally"."""
    recent = (row.entry for row in failed.between([node], ended - SAME_FAILURE_S, ended))
    return any(entry.kind == "start-failed" and entry.details.program == COROSYNC for entry in recent)


def _list_ends(store: Store, cited: set[Proof]) -> Iterator[Entry]:
    """Yield the ends of daemons that were not asked to stop, unless the entry of a failed start shows them."""
    runs = [run for run in read_runs(store) if run.how in ("killed", "exited") and run.ended_event not in cited]
    events = store.known({run.ended_event for run in runs if run.ended_event is not None})
    for run in runs:
        if run.ended is None or run.ended_event not in events:
            continue
        event, details = events[run.ended_event], Details(program=run.daemon, pid=run.pid)
        if run.how == "exited":
            yield Entry(run.ended, "daemon-exited", run.node, (event.id,), details._replace(status=run.status))
        elif event.kind == "pacemaker.messaging_lost":  # no line says how the daemon ended
            proofs = (event.id,) if run.last_event is None else (event.id, run.last_event)
            yield Entry(run.ended, "daemon-vanished", run.node, proofs, details)
        elif event.kind in LAST_WORDS:
            yield Entry(run.ended, "daemon-failed", run.node, (event.id,), details)
        else:
            yield Entry(run.ended, "daemon-killed", run.node, (event.id,), details._replace(signal=run.signal))


def _list_fatal_failures(store: Store, ends: Sequence[Entry]) -> Iterator[Entry]:
    """Yield the failures for which pacemakerd shuts down, unless another line has the end of that process."""
    known = TimeIndex(make_row(id=0, node=f"{end.node} {end.details.pid}", ts=end.ts) for end in ends)
    for event in store.events("child.fatal"):
        details = Details(program=event.fields.get("child", ""), pid=parse_int(event.fields.get("pid")))
        if event.ts is not None and not known.has(
            f"{event.node} {details.pid}", event.ts - SLACK_S, event.ts + SLACK_S
        ):
            yield Entry(event.ts, "daemon-failed", event.node, (event.id,), details)


def _list_reports_of_plugin(store: Store) -> Iterator[Entry]:
    """Yield what Pacemaker's plugin does when Corosync is asked to stop.  It repeats a refusal until Pacemaker ends."""
    starts = TimeIndex(add_columns(run, ts=run.began) for run in read_runs(store) if run.role == MESSAGING)
    reported = set()
    for event in store.events(*PLUGIN_LINES):
        if event.ts is None or event.node is None:
            continue
        run = starts.last(event.node, event.ts)
        if (key := (event.kind, event.node, run.id if run else None)) not in reported:
            reported.add(key)
            kind, program = PLUGIN_LINES[event.kind]
            yield Entry(event.ts, kind, event.node, (event.id,), Details(program=program))


def _list_reports_of_parents(store: Store) -> Iterator[Entry]:
    kinds = {
        "child.fork_failed": "fork-failed",
        "child.respawned": "daemon-respawned",
        "child.waiting": "shutdown-stalled",
        "heartbeat.child_respawned": "daemon-respawned",
    }
    for event in store.events(*kinds):
        program = event.daemon if event.kind == "child.fork_failed" else event.fields.get("child", "")
        if event.ts is not None and program:
            yield Entry(event.ts, kinds[event.kind], event.node, (event.id,), Details(program=program))
