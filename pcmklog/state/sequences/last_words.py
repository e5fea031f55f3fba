"""End the runs of daemons by their own last messages, where no parent was left to report their end.

A daemon of Pacemaker exits when it loses Corosync or the CIB manager.  Its parent often dies of the same cause, so the
daemon's own message is the only witness.  Such a message counts only if the process logged nothing soon afterwards.
"""

from collections.abc import Sequence
from math import inf

from pcmklog.common.windows import DYING_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, make_row
from pcmklog.model import Event
from pcmklog.parsers import daemons
from pcmklog.state.sequences.daemon_run import MCP, DaemonRun, EndSign, parse_int
from pcmklog.store import Store

MESSAGING_LOST = "pacemaker.messaging_lost"
FAILURES = (MESSAGING_LOST, "ipc.cib_lost", "daemon.start_failed")
EXITING = "daemon.exiting"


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
        is_overtaken = run.how == "stopped" and run.parent in collapsed and run.signal is None
        if is_overtaken and run.status is not None:  # the parent has reported the end
            if run.status or any(event.kind in FAILURES for event in _list_last_words(run, messages)):
                run.how = "exited"
        elif is_overtaken or (run.how in ("running", "lost") and not _is_continued(run, last_of_role.get(run.role))):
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
    own = [event for event in recent if event.pid is None or run.pid in (None, event.pid)]
    if run.role == MCP:  # it survives the other failures
        return [event for event in own if event.kind == MESSAGING_LOST]
    return own


def _end_run(run: DaemonRun, words: Sequence[Event]) -> None:
    """End a run with its exit status if it logged one, and otherwise with its last complaint."""
    failures = [event for event in words if event.kind in FAILURES]
    with_status = [event for event in words if event.kind == EXITING and parse_int(event.fields.get("status"))]
    if not (failures or with_status):
        return
    event = (with_status or failures)[-1]
    run.status = parse_int(event.fields.get("status")) if with_status else None
    run.end(event, "exited", sign=EndSign.EXIT_MESSAGE if with_status else EndSign.COMPLAINT)
