"""Decide whether a start of the cluster software failed or did not join the cluster, and how.

Corosync unloads its services and "exits normally" on a signal, on request, and when it gives up itself, as over an old
`config_version` (corosync 3.1.10: the callers of shutdown_request).  Only the lines before tell these apart.
"""

from collections.abc import Iterator, Sequence
from itertools import pairwise
from math import inf

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DIRECT_COMMAND_S, OVERTAKING_S, SAME_ATTEMPT_S
from pcmklog.database.near import TimeIndex, index_by_time, load_event_times
from pcmklog.database.rows import coalesce, get_first_field, group_rows
from pcmklog.model import Event
from pcmklog.parsers import daemons
from pcmklog.state.config.cluster_windows import find_join_s
from pcmklog.state.config.config_files import ConfigFile
from pcmklog.state.sequences.daemon_run import MESSAGING, OF_CHILDREN, DaemonRunRow, read_runs
from pcmklog.state.sequences.start_failure import CMAN, COROSYNC, ENDINGS, PACEMAKER, UNDATED, FailedStart, FailureKind
from pcmklog.state.sequences.units import (
    FAILED_START_S,
    FAILURE_KINDS,
    UnitFailure,
    classify_unit_failure,
    identify_unit,
    list_service_events,
    name_service,
)
from pcmklog.store import Query, Row, Store, once

LAST_WORDS_S = 1.5  # from the error to the begin of the stop
EARLY_EXIT_S = 10.0  # from a start that is reported as good to the exit that still belongs to it
SBD_UNIT_WAIT_S = 300.0  # from the begin of pacemakerd's wait for sbd to the timeout of its unit, at most
NO_LAST_WORDS = ("corosync.failed", "corosync.exited", *OF_CHILDREN)  # the plugin reports the ends of its children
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
UNFORKED = Query(
    requires="child.fork_failed",
    sql="""
select f.node, f.ts, f.id as event, p.began, p.began_event, p.daemon from event f
join life p on p.node = f.node and p.began <= f.ts and f.ts <= coalesce(p.ended, f.ts) + 1
  and p.daemon = f.daemon and p.role in ('mcp', 'messaging')
where f.kind = 'child.fork_failed' and f.ts - p.began < 30 and not exists (
  select 1 from event e
  where e.node = f.node and e.kind = 'controller.state' and e.ts between p.began and f.ts
    and e.fields->>'to' in ('S_NOT_DC', 'S_IDLE', 'S_POLICY_ENGINE')
)
order by f.ts, f.id
""",
)
CMAN_FAILURES = Query(
    requires="cman.leftovers | cman.start_failed",
    sql="""
select c.node, c.ts, c.id, c.kind, c.text from event c
where (c.kind = 'cman.leftovers' or (c.kind = 'cman.start_failed'
    and regexp_matches(c.text, '^corosync died|Timed-out waiting|daemon didn.t start|fork of corosync|Error joining')))
  and not exists (
    select 1 from event e where e.node = c.node and e.kind in ('cman.config_error', 'corosync.config_error')
      and abs(e.ts - c.ts) < 15
  )
order by c.ts, c.id
""",
)
CMAN_KINDS = {
    "uncontrolled": FailureKind.CMAN_LEFTOVERS,
    "Timed-out waiting": FailureKind.CMAN_WITHOUT_QUORUM,
    "cluster configuration": FailureKind.CMAN_CONFIGURATION,
}
TIMED_OUT = Query(
    requires="unit.timed_out",
    sql="""
select node, ts, id, fields->>'unit' as unit from event
where kind = 'unit.timed_out' and fields->>'unit' in ('corosync.service', 'pacemaker.service')
  and lower(text) like '%start operation timed out%'
order by ts, id
""",
)
FORKS = """
select id, node, ts from event
where kind in ('child.forked', 'daemon.start_failed', 'messaging.connect_failed', 'child.exited', 'child.signalled')
"""
_index_forks = index_by_time(FORKS)

TRIES = 3  # so many failures of one connection are more than a race at startup
ELECTION_RESULT_S = 25.0  # after the wait for a DC, in which an election has its result
DC_WAIT_GAP_S = 150.0  # between two waits for a DC that belong to one start
MAX_EVIDENCE = 40
JOINING = (
    "controller.cib_failed", "controller.executor_failed", "dc.timeout", "controller.state", "join.not_answered",
    "join.synced", "controller.start_delayed", "dc.conflict",
)  # fmt: skip
JOINED = ("S_NOT_DC", "S_IDLE", "S_INTEGRATION", "S_POLICY_ENGINE", "S_TRANSITION_ENGINE")


def find_last_words(store: Store, run: Row | DaemonRunRow) -> Row | None:
    """Return the error after which a Corosync ended although nobody had told it to."""
    end = coalesce(run.stopping, run.ended)
    if end is None or run.how not in ("stopped", "failed", "exited"):
        return None
    if _index_orders(store).has(run.node, max(end - DIRECT_COMMAND_S, coalesce(run.began, -inf)), end + LAST_WORDS_S):
        return None
    until = end + (OVERTAKING_S if run.how == "failed" else 0.0)
    errors = _index_errors(store).between([run.node], max(end - LAST_WORDS_S, coalesce(run.began, -inf)), until)
    return next((row for row in reversed(errors) if row.kind not in NO_LAST_WORDS), None)


def find_failed_start(store: Store, node: str, since: float = -inf, until: float = inf) -> FailedStart | None:
    """Return the last attempt in a time range to start the cluster on a node, if the software did not stay up."""
    own = [
        one for one in list_failed_starts(store) if one.node == node and one.kind in ENDINGS and since < one.at <= until
    ]
    if not own:
        return None
    last = max(one.at for one in own)
    starts = (run for run in read_runs(store) if run.node == node and run.role in (MESSAGING, "mcp"))
    if any(run.how != "refused" and last + SAME_ATTEMPT_S < coalesce(run.began, -inf) <= until for run in starts):
        return None
    return min((one for one in own if last - one.at <= SAME_ATTEMPT_S), key=lambda one: not one.reason)


def is_file_refused(store: Store, file: ConfigFile) -> bool:
    """Return whether Corosync did not start with a file that it cannot use at all: its settings count for nothing."""
    if (failed := find_failed_start(store, file.node or "")) is None:
        return False
    errors = store.events("corosync.config_error", node=file.node)
    last = (event.text for event in errors if abs((event.ts or inf) - failed.at) <= SAME_ATTEMPT_S)
    return any(row.source == file.source for row in store.table("config_error")) or any(map(UNUSABLE.search, last))


@once
def list_failed_starts(store: Store) -> list[FailedStart]:
    """Return the failed starts of all nodes.  Corosync's own account of a failure precedes that of systemd."""
    finders = (
        _list_corosync_exits,
        _list_failed_units,
        _list_failed_joins,
        _list_failed_forks,
        _list_timeouts,
        _list_cman_failures,
    )
    return [failure for find in finders for failure in find(store)]


def _list_corosync_exits(store: Store) -> Iterator[FailedStart]:
    kind = FailureKind.COROSYNC_EXITED
    for run in read_runs(store):
        if run.role != MESSAGING or run.began is None or run.ended is None or run.ended - run.began > FAILED_START_S:
            continue
        if words := find_last_words(store, run):
            yield FailedStart(run.node, COROSYNC, kind, words.ts, words.ts, (words.id,), words.text.rstrip("!. "))
        elif run.how == "failed":
            evidence = () if run.ended_event is None else (run.ended_event,)
            yield FailedStart(run.node, COROSYNC, kind, run.ended, run.ended, evidence)


def _list_failed_units(store: Store) -> Iterator[FailedStart]:
    for event in list_service_events(store, "unit.dependency_failed", *FAILURE_KINDS):
        name, kind = name_service(event), classify_unit_failure(store, event)
        if event.node is not None and event.ts is not None and name and kind:
            reason = UnitFailure(event.node, name, [event]).reason if event.kind == "unit.main_exited" else ""
            yield FailedStart(event.node, name, kind, event.ts, event.ts, (event.id,), reason)


def _list_failed_forks(store: Store) -> Iterator[FailedStart]:
    for row in store.rows(UNFORKED):
        near = _index_forks(store).between([row.node], row.ts - 2, row.ts + 5)
        evidence = [row.event, *(event.id for event in near[:20])]
        if row.began_event is not None:
            evidence.append(row.began_event)
        kind = FailureKind.FORK_FAILED
        yield FailedStart(row.node, PACEMAKER, kind, row.ts, row.ts, tuple(evidence), subject=row.daemon)


def _list_timeouts(store: Store) -> Iterator[FailedStart]:
    for row in store.rows(TIMED_OUT):
        name = identify_unit(row.unit) or row.unit
        at = coalesce(row.ts, UNDATED)
        failure = FailedStart(row.node, name, FailureKind.UNIT_TIMED_OUT, at, at, (row.id,), subject=row.unit)
        waits = store.events("pacemakerd.waits_for_sbd", node=row.node) if name == PACEMAKER else ()
        if wait := next((one for one in waits if "startup" in one.text and _is_last_word(store, one, at)), None):
            failure = failure._replace(kind=FailureKind.WAITED_FOR_SBD, evidence=(row.id, wait.id))
        yield failure


def _is_last_word(store: Store, wait: Event, until: float) -> bool:
    """Return whether pacemakerd started no daemon between the begin of a wait and a time soon after it."""
    if wait.ts is None or not 0 <= until - wait.ts <= SBD_UNIT_WAIT_S:
        return False
    return not _index_forks(store).between([wait.node or ""], wait.ts, until)


def _list_cman_failures(store: Store) -> Iterator[FailedStart]:
    for row in store.rows(CMAN_FAILURES):
        kind = next((kind for words, kind in CMAN_KINDS.items() if words in row.text), FailureKind.CMAN_FAILED)
        at = coalesce(row.ts, UNDATED)
        yield FailedStart(row.node, CMAN, kind, at, at, (row.id,), row.text.rstrip(". "))


def _list_failed_joins(store: Store) -> Iterator[FailedStart]:
    """Yield each run of a controller that had not joined when it ended, was asked to stop, or its log ends."""
    index = TimeIndex(event for event in store.events(*JOINING) if daemons.get_role(event.daemon) == "controller")
    stops = {run.id: run.stopping for run in read_runs(store) if run.stopping is not None}
    log_ends = {node.name: node.last_ts for node in store.table("node")}
    for run in (run for run in read_runs(store) if run.role == "controller"):
        began = coalesce(run.began, load_event_times(store)[run.node].first(["controller"]), inf)
        stop = inf if run.parent is None else stops.get(run.parent, inf)
        until = min(coalesce(run.ended, inf), stop if stop >= began else inf, coalesce(log_ends.get(run.node), inf))
        events = index.between([run.node], began, until)
        if not events or any(map(shows_join, events)):
            continue
        if found := _check_connections(events, began) or _check_wait(events, began, until, find_join_s(store)):
            kind, since = found
            evidence = [event.id for event in events[:MAX_EVIDENCE]]
            if run.began_event is not None:
                evidence.append(run.began_event)
            yield FailedStart(
                run.node, PACEMAKER, kind, began, until, tuple(evidence), subject=run.daemon, seconds=until - since
            )


def shows_join(event: Row) -> bool:
    """Return whether a message of a controller shows that it has joined the cluster."""
    return event.kind == "join.synced" or (event.kind == "controller.state" and get_first_field(event, "to") in JOINED)


def _check_connections(events: Sequence[Row], began: float) -> tuple[FailureKind, float] | None:
    """Return which daemon the controller could not reach, and since when."""
    kinds = group_rows(events, "kind")
    if any(event.text.endswith("hard error") for event in kinds["controller.cib_failed"]):
        return FailureKind.GAVE_UP_ON_CIB, began
    if _count_tries(kinds["controller.cib_failed"]) >= TRIES:
        return FailureKind.CIB_UNREACHABLE, began
    if _count_tries(kinds["controller.executor_failed"]) >= TRIES:
        return FailureKind.EXECUTOR_UNREACHABLE, began
    return None


def _check_wait(events: Sequence[Row], began: float, until: float, join_s: float) -> tuple[FailureKind, float] | None:
    """Return how the controller waited for a DC and since when, if that took longer than usual."""
    kinds = group_rows(events, "kind")
    states, timeouts, delays = kinds["controller.state"], kinds["dc.timeout"], kinds["controller.start_delayed"]
    pending = next((event.ts for event in states if get_first_field(event, "to") == "S_PENDING"), None)
    expiries = [event.ts for event in timeouts if "Input I_DC_TIMEOUT" in event.text]
    if any(later - earlier < DC_WAIT_GAP_S for earlier, later in pairwise(expiries)):
        return FailureKind.NO_DC_FOUND, began
    if timeouts and pending is not None and until - timeouts[0].ts >= ELECTION_RESULT_S:
        return FailureKind.NO_DC_ELECTED, began
    if sum("own welcome" in event.text for event in kinds["dc.conflict"]) >= TRIES:
        return FailureKind.OWN_WELCOME_DISCARDED, began
    if pending is not None and until - pending >= join_s:
        return FailureKind.STAYED_PENDING, pending
    if delays and not states and until - delays[0].ts >= join_s:
        return FailureKind.STAYED_STARTING, delays[0].ts
    return None


def _count_tries(events: Sequence[Row]) -> int:
    return len({get_first_field(event, "tries") for event in events} - {None})
