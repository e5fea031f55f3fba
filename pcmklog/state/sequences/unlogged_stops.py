"""End the runs that were stopped in order just after the system log had taken its last line."""

import re
from collections.abc import Sequence
from math import inf

from pcmklog.common.windows import HOST_SHUTDOWN_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import make_row
from pcmklog.parsers import daemons
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING, NO_START, DaemonRun
from pcmklog.store import Row, Store, once

NEXT_UNIT_S = 3.0  # after Pacemaker's end, in which the init system goes on to the next unit
HOST_SHUTDOWN = "system.shutting_down"
UNITS = r"\b(corosync|sbd)\.service|Corosync Cluster Engine|Shared-storage based fencing"  # sbd is PartOf Corosync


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
        if not (mcp := mcp or _find_last_stop(run, starts, ends)):
            continue
        if sign := _find_stop_sign(store, run, mcp):
            run.how, run.ended, run.events["ended"] = "stopped", max(run.ended or mcp.ts, mcp.ts, sign.ts), sign.id
    mended = {run.id for run in lost if run.how == "stopped"}
    for run in runs:
        if run.replaced in mended:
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
    """Put a stop of Corosync that is logged in whole seconds after a clean end of Pacemaker in that second."""
    harmed = {run.parent for run in runs if run.how != "stopped" or run.status}
    clean = (run for run in runs if run.role == MCP and run.how == "stopped" and run.id not in harmed)
    ends = {(run.node, run.ended // 1): run.ended for run in clean if run.ended and run.stopping and not run.status}
    for run in runs:
        if (
            run.role == MESSAGING
            and run.how == "stopped"
            and run.stopping
            and (end := ends.get((run.node, run.stopping)))
        ):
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
