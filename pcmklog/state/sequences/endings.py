"""Correct how daemon runs ended, where that shows only when the whole log is known.

When clients say that they lost Corosync, either Corosync died, or (with the plugin's `ver: 1` and Pacemaker 1.1.7)
pacemakerd did and took their connections with it.  What Corosync logs afterwards tells which.  And an end that was not
logged is no fault when the log of that time is not in the bundle.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Sequence
from math import inf
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import is_after, is_before
from pcmklog.common.windows import ROUNDING_S
from pcmklog.model import DatedEvent
from pcmklog.parsers import daemons
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING, NO_START, DaemonRun, EndSign
from pcmklog.state.sequences.gaps import Gap
from pcmklog.state.sequences.units import FAILED_START_S, FAILURE_KINDS, is_severe, name_service
from pcmklog.store import Store

ALIVE_KINDS = ("plugin.client_left", "plugin.client_connected")  # they show that this Corosync lives
FATAL = compile_lazily(r"Triggered fatal assert|Assertion `.*' failed")  # the process aborts
SIGABRT = 6
BRIEF_RUN_S = 2.0  # a daemon that ends sooner has not completed its start


def correct_endings(runs: Sequence[DaemonRun], events: Sequence[DatedEvent], gaps: Sequence[Gap] = ()) -> None:
    """Correct how the runs of daemons ended, in place."""
    by_id = {event.id: event for event in events}
    for run in runs:
        if run.how != "lost":
            continue
        boot = by_id.get(run.events.get("ended", -1))
        if is_in_gap(run.ended, boot.ts, gaps) if boot else any(_may_end_in_gap(run, runs, gap) for gap in gaps):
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
    for run in runs:
        if run.role != MCP or run.stopping is not None or run.how not in ("running", "lost", "unknown"):
            continue
        if (run.began is None or run.began < event.ts) and (run.last is None or run.last <= event.ts + ROUNDING_S):
            run.end(event, "killed", sign=EndSign.CLIENTS)
