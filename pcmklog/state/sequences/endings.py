"""Correct how daemon runs ended, where that shows only when the whole log is known.

A run is the life of one daemon process.  Its `how` is "running" if the logs show no end, and "lost" if the process must
be gone although no end was logged.  `MCP` is the role of pacemakerd, and `MESSAGING` that of Corosync or Heartbeat.

- `correct_endings` handles clients that report the loss of Corosync.  Either Corosync died, or (with the plugin's
  `ver: 1` and Pacemaker 1.1.7) pacemakerd died and took their connections with it.  If Corosync keeps logging, it was
  pacemakerd.  The function also takes back a "lost" if the log of that time is not in the bundle.
- `end_failed_start` ends a pacemakerd whose unit failed just after its start.
- `end_by_last_words` handles a Pacemaker daemon that exits because it lost Corosync or the CIB manager.  Its parent
  often dies of the same cause, so the daemon's own last message is the only evidence.  It counts only if the
  process logged nothing soon afterwards.
- `end_unlogged_stops` handles an orderly stop that was not logged because the system log had stopped just before it.
"""

import re
from bisect import bisect_left, bisect_right
from collections.abc import Sequence
from math import inf
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import is_after, is_before
from pcmklog.common.windows import DYING_S, HOST_SHUTDOWN_S, ROUNDING_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, make_row
from pcmklog.model import DatedEvent, Event
from pcmklog.parsers import daemons
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING, NO_START, DaemonRun, EndSign, parse_int
from pcmklog.state.sequences.gaps import Gap
from pcmklog.state.sequences.units import FAILED_START_S, FAILURE_KINDS, is_severe, name_service
from pcmklog.store import Row, Store, once

ALIVE_KINDS = ("plugin.client_left", "plugin.client_connected")  # they show that this Corosync lives
FATAL = compile_lazily(r"Triggered fatal assert|Assertion `.*' failed")  # the process aborts
SIGABRT = 6
BRIEF_RUN_S = 2.0  # a daemon that ends sooner has not completed its start

MESSAGING_LOST = "pacemaker.messaging_lost"
FAILURES = (MESSAGING_LOST, "ipc.cib_lost", "daemon.start_failed")
EXITING = "daemon.exiting"

NEXT_UNIT_S = 3.0  # after Pacemaker's end, in which the init system goes on to the next unit
HOST_SHUTDOWN = "system.shutting_down"
UNITS = r"\b(corosync|sbd)\.service|Corosync Cluster Engine|Shared-storage based fencing"  # sbd is PartOf Corosync


def correct_endings(runs: Sequence[DaemonRun], events: Sequence[DatedEvent], gaps: Sequence[Gap] = ()) -> None:
    """Correct how the runs of daemons ended, in place."""
    by_id = {event.id: event for event in events}
    for run in runs:
        if run.how != "lost":
            continue
        boot = by_id.get(run.events.get("ended", -1))
        if boot:
            may_end_in_gap = is_in_gap(run.ended, boot.ts, gaps)
        else:
            may_end_in_gap = any(_may_end_in_gap(run, runs, gap) for gap in gaps)
        if may_end_in_gap:
            run.how, run.ended = "running", None
            run.events.pop("ended", None)
    for run in runs:
        _end_if_aborted(run, by_id.get(run.last_event or -1))
    log = [event for event in events if daemons.get_role(event.daemon) == MESSAGING]
    starts = sorted(run.began for run in runs if run.role == MESSAGING and run.began is not None)
    for run in runs:
        if run.role == MESSAGING and "clients_lost" in run.events:
            lost = [by_id[run.events[name]] for name in ("clients_lost", "clients_lost_last")]
            _end_messaging(run, runs, _MessagingLog(log, starts), lost)


def end_failed_start(store: Store, node: str, runs: Sequence[DaemonRun]) -> None:
    """End a last, brief run of pacemakerd whose unit failed; systemd may log its exit before syslog has its start."""
    last = {run.role: run for run in runs if run.how not in NO_START}
    run, controller = last.get(MCP), last.get("controller")
    if run is None or run.how != "running" or (controller and controller.how == "running"):
        return
    if run.began is None or run.last is None or run.last - run.began > BRIEF_RUN_S:
        return
    for event in store.dated_events(*FAILURE_KINDS, node=node):
        if 0 < event.ts - run.last <= FAILED_START_S and name_service(event) == "Pacemaker" and is_severe(event):
            run.how, run.ended = "failed", run.last
            run.events["ended"] = event.id
            return


def is_in_gap(last: float | None, booted: float | None, gaps: Sequence[Gap]) -> bool:
    """Return whether lines are missing between a node's last line and its boot, so that it may have been shut down."""
    return any(not is_after(last, gap.began + ROUNDING_S) and is_after(booted, gap.began) for gap in gaps)


def _end_if_aborted(run: DaemonRun, last: DatedEvent | None) -> None:
    """End a Corosync or pacemakerd whose last line is a fatal assertion."""
    if run.role in (MCP, MESSAGING) and run.how in ("lost", "running") and last is not None and _is_abort(last):
        run.signal = SIGABRT  # only systemd would have logged it
        run.end(last, "killed", sign=EndSign.ABORT)


def _is_abort(event: DatedEvent) -> bool:
    return event.kind == "child.fork_failed" or (event.kind == "daemon.asserted" and bool(FATAL.search(event.text)))


def _may_end_in_gap(run: DaemonRun, runs: Sequence[DaemonRun], gap: Gap) -> bool:
    """Return whether the end of a run may be in a gap: it logged before it, and the next run after it."""
    last = run.last if run.last is not None else run.began
    following = (other.began for other in runs if other.role == run.role and other is not run and other.began)
    return (
        last is not None
        and last <= gap.began + ROUNDING_S
        and all(began <= last or began > gap.began for began in following)
    )


class _MessagingLog(NamedTuple):
    """What the messaging layer logged, and when it was started, both in the order of time."""

    events: Sequence[DatedEvent]
    starts: Sequence[float]

    def continues_after(self, ts: float) -> bool:
        """Return whether the Corosync that its clients lost at this time went on to log."""
        place = bisect_right(self.starts, ts)
        following = self.starts[place] if place < len(self.starts) else inf
        for place in range(bisect_left(self.events, ts - ROUNDING_S, key=attrgetter("ts")), len(self.events)):
            event = self.events[place]
            if event.ts >= following:
                return False
            if event.ts > ts + ROUNDING_S / 10 or event.kind in ALIVE_KINDS:
                return True
        return False


def _end_messaging(run: DaemonRun, runs: Sequence[DaemonRun], log: _MessagingLog, lost: Sequence[DatedEvent]) -> None:
    """End a run of the messaging layer whose clients lost it."""
    for event in lost:
        if is_before(event.ts, run.began):
            continue
        if run.stopping is not None and event.ts >= run.stopping - ROUNDING_S:
            if run.how == "running" and not log.continues_after(event.ts):  # its last word is not in this log
                run.end(event, "stopped", sign=EndSign.CLIENTS)
            continue
        if log.continues_after(event.ts):
            _end_mcp(runs, event)
            continue
        if run.how in ("running", "lost"):
            run.end(event, "killed", sign=EndSign.CLIENTS)
            return


def _end_mcp(runs: Sequence[DaemonRun], event: DatedEvent) -> None:
    """End the pacemakerd that fell silent when the clients lost a Corosync that kept running."""
    for run in runs:
        if run.role != MCP or run.stopping is not None or run.how not in ("running", "lost", "unknown"):
            continue
        had_begun = run.began is None or run.began < event.ts
        is_silent_afterwards = run.last is None or run.last <= event.ts + ROUNDING_S
        if had_begun and is_silent_afterwards:
            run.end(event, "killed", sign=EndSign.CLIENTS)


def end_by_last_words(store: Store, node: str, runs: Sequence[DaemonRun], events: Sequence[Event]) -> None:
    """Correct the ends of a node's runs in place.  `events` has at least the last line of each process."""
    messages = TimeIndex(
        make_row(id=event.id, node=daemons.get_role(event.daemon), ts=event.ts, event=event)
        for event in store.events(*FAILURES, EXITING, node=node)
    )
    last_of_role = {daemons.get_role(event.daemon): event.ts for event in events}
    collapsed = _find_collapsed_parents(store, node, runs)
    for run in runs:
        if run.role != MCP and run.role not in daemons.PACEMAKER_CHILDREN:
            continue
        # If pacemakerd shut down because it had lost Corosync, a child that seems to have stopped may have failed.
        may_have_failed = run.how == "stopped" and run.parent in collapsed and run.signal is None
        if may_have_failed and run.status is not None:  # the parent has reported the end
            if run.status or any(event.kind in FAILURES for event in _list_last_words(run, messages)):
                run.how = "exited"
        elif may_have_failed or (run.how in ("running", "lost") and not _is_continued(run, last_of_role.get(run.role))):
            _end_run(run, _list_last_words(run, messages))


def _is_continued(run: DaemonRun, last_of_role: float | None) -> bool:
    """Return whether a run also stands for a later process of its daemon, whose start is not logged."""
    if run.last is None or last_of_role is None:
        return False
    return run.is_open and last_of_role > run.last + DYING_S


def _find_collapsed_parents(store: Store, node: str, runs: Sequence[DaemonRun]) -> set[int]:
    """Return the IDs of the runs of pacemakerd that shut down only because they had lost Corosync."""
    losses = TimeIndex(store.events("pacemakerd.lost_messaging", node=node))
    collapsed = set()
    for run in runs:
        if run.role != MCP or run.stopping is None:
            continue
        loss = losses.first(node, max(run.stopping - DYING_S, coalesce(run.began, -inf)), run.stopping)
        if loss is not None and (loss.ts, loss.id) < (run.stopping, run.events["stopping"]):
            collapsed.add(run.id)
    return collapsed


def _list_last_words(run: DaemonRun, messages: TimeIndex) -> list[Event]:
    """Return the messages about a failure or an exit that a process logged in its last seconds."""
    if run.last is None:
        return []
    since = max(run.last - DYING_S, coalesce(run.began, -inf))
    recent = (row.event for row in messages.between([run.role], since, run.last))
    of_process = [event for event in recent if event.pid is None or run.pid in (None, event.pid)]
    if run.role == MCP:  # it survives the other failures
        return [event for event in of_process if event.kind == MESSAGING_LOST]
    return of_process


def _end_run(run: DaemonRun, words: Sequence[Event]) -> None:
    """End a run with its exit status if it logged one, and otherwise with its last complaint."""
    failures = [event for event in words if event.kind in FAILURES]
    with_status = [event for event in words if event.kind == EXITING and parse_int(event.fields.get("status"))]
    if not (failures or with_status):
        return
    event = (with_status or failures)[-1]
    run.status = parse_int(event.fields.get("status")) if with_status else None
    run.end(event, "exited", sign=EndSign.EXIT_MESSAGE if with_status else EndSign.COMPLAINT)


def end_unlogged_stops(store: Store, runs: Sequence[DaemonRun]) -> None:
    """Take Corosync and its companions as stopped if they fell silent when their turn came in an orderly shutdown."""
    _refine_whole_seconds(runs)
    starts = TimeIndex(make_row(id=run.id, node=run.role, ts=run.began) for run in runs if run.how not in NO_START)
    lost = [run for run in runs if _lacks_end(run, starts)]
    if not lost:
        return
    ends = _index_pacemaker_stops(runs)
    for run in lost:
        mcp = None if run.ended is None else ends.first(run.node, run.ended - NEXT_UNIT_S, run.ended + NEXT_UNIT_S)
        mcp = mcp or _find_last_stop(run, starts, ends)
        if not mcp:
            continue
        if sign := _find_stop_sign(store, run, mcp):
            run.how, run.ended, run.events["ended"] = "stopped", max(run.ended or mcp.ts, mcp.ts, sign.ts), sign.id
    corrected = {run.id for run in lost if run.how == "stopped"}
    for run in runs:
        if run.replaced in corrected:
            run.replaced = None


def _index_pacemaker_stops(runs: Sequence[DaemonRun]) -> TimeIndex:
    """Return the orderly shutdowns of Pacemaker, indexed by node and by the time when they ended."""
    stopped = (run for run in runs if run.role == MCP and run.how == "stopped" and run.stopping is not None)
    return TimeIndex(make_row(id=run.id, node=run.node, ts=run.ended, stopping=run.stopping) for run in stopped)


def _find_stop_sign(store: Store, run: DaemonRun, mcp: Row) -> Row | None:
    """Return the event that shows a unit's stop or the host's shutdown around the time when Pacemaker stopped."""
    of_host, of_units = _index_signs(store)
    # A Corosync that logged the begin of its stop and no end may have hung.
    sign = of_units.first(run.node, mcp.ts, mcp.ts + NEXT_UNIT_S) if run.stopping is None else None
    return sign or of_host.first(run.node, mcp.stopping - HOST_SHUTDOWN_S, mcp.ts + NEXT_UNIT_S)


def _lacks_end(run: DaemonRun, starts: TimeIndex) -> bool:
    """Return whether Corosync or a companion is gone without a message; `starts` has the begins of runs by role."""
    if run.role in (MCP, *daemons.PACEMAKER_CHILDREN):
        return False
    is_replaced = run.role == MESSAGING and run.is_open and starts.after(run.role, run.last or inf) is not None
    return run.how == "lost" or is_replaced


def _find_last_stop(run: DaemonRun, starts: TimeIndex, ends: TimeIndex) -> Row | None:
    """Return the stop of the last pacemakerd that ran on a Corosync, which may have been silent long before that."""
    if run.role != MESSAGING or run.last is None or not (successor := starts.after(MESSAGING, run.last)):
        return None
    stop = ends.last(run.node, successor.ts)
    if stop is None or stop.ts < run.last - NEXT_UNIT_S or starts.has(MCP, stop.ts, successor.ts):
        return None
    return stop


def _refine_whole_seconds(runs: Sequence[DaemonRun]) -> None:
    """Put a stop of Corosync that is logged in whole seconds after a clean end of Pacemaker in that second.

    For example, if pacemakerd ended at 10:00:05.7, a stop of Corosync at 10:00:05 is moved to 10:00:05.7.
    """
    with_failed_child = {run.parent for run in runs if run.how != "stopped" or run.status}
    clean = (run for run in runs if run.role == MCP and run.how == "stopped" and run.id not in with_failed_child)
    ends = {(run.node, run.ended // 1): run.ended for run in clean if run.ended and run.stopping and not run.status}
    for run in runs:
        if run.role != MESSAGING or run.how != "stopped" or not run.stopping:
            continue
        if end := ends.get((run.node, run.stopping)):  # only a time without a fraction matches a key
            run.stopping, run.ended = end, max(run.ended or end, end)


@once
def _index_signs(store: Store) -> tuple[TimeIndex, TimeIndex]:
    """Return the shutdowns of hosts and the stops of the units; the manager of a user has a shutdown of its own."""
    events = store.events(HOST_SHUTDOWN, "unit.stopping")
    signs = [event for event in events if event.daemon != "systemd" or event.pid in (None, 1)]
    return (
        TimeIndex(event for event in signs if event.kind == HOST_SHUTDOWN),
        TimeIndex(event for event in signs if event.kind != HOST_SHUTDOWN and re.search(UNITS, event.text)),
    )
