"""Where the cluster software of a node was started and did not stay up.

Corosync unloads its services and "exits normally" on a signal, on request, and when it gives up itself, as over an old
`config_version` (corosync 3.1.10: the callers of shutdown_request).  Only the lines before tell these apart.
"""

from __future__ import annotations

from math import inf
from typing import NamedTuple

from pcmklog.database.near import index_by_time
from pcmklog.database.rows import coalesce
from pcmklog.lazy_regex import compile_lazily
from pcmklog.model import Event
from pcmklog.state.config.config_files import ConfigFile
from pcmklog.state.sequences.daemon_run import MESSAGING, DaemonRunRow, read_runs
from pcmklog.state.sequences.units import (
    FAILURE_KINDS,
    STARTUP_S,
    UnitFailure,
    is_severe,
    list_service_events,
    name_service,
)
from pcmklog.store import Row, Store, once

LAST_WORDS_S = 1.5  # from the error to the begin of the stop
OVERTAKING_S = 0.1  # by which the report of systemd may precede that error
ORDER_S = 5.0  # from an order to stop to its begin
ATTEMPT_S = 2.0  # in which the lines about one failure follow each other
SAME_ATTEMPT_S = 10.0  # from a start that is reported as good to the exit that still belongs to it
UNUSABLE = compile_lazily(
    "parser error|No interfaces defined|requires an explicit nodeid|appears twice|number of links"
)
_index_errors = index_by_time("""
select id, node, ts, text, kind from event where role = 'messaging' and level in ('error', 'crit', 'alert', 'emerg')
""")
_index_orders = index_by_time("""
select id, node, ts from event
where kind in ('corosync.stopped_by_signal', 'corosync.stopped_by_admin', 'system.shutting_down')
  or (kind = 'unit.stopping' and text ilike '%corosync%')
""")


class FailedStart(NamedTuple):
    """A start of Corosync or Pacemaker that failed; `reason` is the daemon's own, or else its exit status."""

    node: str
    name: str
    at: float
    event: int | None
    reason: str = ""


def find_last_words(store: Store, run: Row | DaemonRunRow) -> Row | None:
    """Return the error after which a Corosync ended although nobody had told it to."""
    end = coalesce(run.stopping, run.ended)
    if end is None or run.how not in ("stopped", "failed", "exited"):
        return None
    if _index_orders(store).has(run.node, max(end - ORDER_S, coalesce(run.began, -inf)), end + LAST_WORDS_S):
        return None
    until = end + (OVERTAKING_S if run.how == "failed" else 0.0)
    errors = _index_errors(store).between([run.node], max(end - LAST_WORDS_S, coalesce(run.began, -inf)), until)
    return next((row for row in reversed(errors) if row.kind != "corosync.failed"), None)


def find_failed_start(store: Store, node: str, since: float = -inf, until: float = inf) -> FailedStart | None:
    """Return the last attempt in a time range to start the cluster on a node, if that failed."""
    own = [one for one in _list_failed_starts(store) if one.node == node and since < one.at <= until]
    if not own:
        return None
    last = max(one.at for one in own)
    starts = (run for run in read_runs(store) if run.node == node and run.role in (MESSAGING, "mcp"))
    if any(run.how != "refused" and last + ATTEMPT_S < coalesce(run.began, -inf) <= until for run in starts):
        return None
    return min((one for one in own if last - one.at <= ATTEMPT_S), key=lambda one: not one.reason)


def is_file_refused(store: Store, file: ConfigFile) -> bool:
    """Return whether Corosync did not start with a file that it cannot use at all: its settings count for nothing."""
    if (failed := find_failed_start(store, file.node or "")) is None:
        return False
    errors = store.events("corosync.config_error", node=file.node)
    last = (event.text for event in errors if abs((event.ts or inf) - failed.at) <= ATTEMPT_S)
    return any(row.source == file.source for row in store.table("config_error")) or any(map(UNUSABLE.search, last))


@once
def _list_failed_starts(store: Store) -> list[FailedStart]:
    """Return the failed starts of all nodes: first those that Corosync tells itself, then those that systemd does."""
    found = []
    for run in read_runs(store):
        if run.role == MESSAGING and run.began is not None and run.ended is not None:
            if run.ended - run.began > STARTUP_S:
                continue
            if words := find_last_words(store, run):
                found.append(FailedStart(run.node, "Corosync", words.ts, words.id, words.text.rstrip("!. ")))
            elif run.how == "failed":
                found.append(FailedStart(run.node, "Corosync", run.ended, run.ended_event))
    last_up: dict[tuple[str | None, str | None], float] = {}
    events = list_service_events(store, "unit.starting", "unit.started", "unit.dependency_failed", *FAILURE_KINDS)
    for event in sorted(events, key=lambda one: one.ts or 0.0):
        if event.node is None or event.ts is None or (name := name_service(event)) is None:
            continue
        if event.kind in ("unit.starting", "unit.started"):
            last_up[event.node, name] = event.ts
        elif _is_failed_start(event, last_up.get((event.node, name), -inf)):
            reason = UnitFailure(event.node, name, [event]).reason if event.kind == "unit.main_exited" else ""
            found.append(FailedStart(event.node, name, event.ts, event.id, reason))
    return found


def _is_failed_start(event: Event, started: float) -> bool:
    is_stated = event.kind in ("unit.start_failed", "unit.dependency_failed")
    return is_stated or (is_severe(event) and (event.ts or 0.0) - started <= STARTUP_S)
