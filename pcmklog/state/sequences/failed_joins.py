"""Find the controllers that were started and did not join the cluster, with the reason."""

from collections.abc import Iterator, Sequence
from itertools import pairwise
from math import inf

from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, get_first_field, group_rows
from pcmklog.database.stamps import load_event_times
from pcmklog.parsers import daemons
from pcmklog.state.config.cluster_windows import find_join_s
from pcmklog.state.sequences.daemon_run import read_runs
from pcmklog.state.sequences.start_failure import PACEMAKER, FailedStart, FailureKind
from pcmklog.store import Row, Store

TRIES = 3  # so many failures of one connection are more than a race at startup
ELECTION_RESULT_S = 25.0  # after the wait for a DC, in which an election has its result
DC_WAIT_GAP_S = 150.0  # between two waits for a DC that belong to one start
MAX_EVIDENCE = 40
JOINING = (
    "controller.cib_failed", "controller.executor_failed", "dc.timeout", "controller.state", "join.not_answered",
    "join.synced", "controller.start_delayed", "dc.conflict",
)  # fmt: skip
JOINED = ("S_NOT_DC", "S_IDLE", "S_INTEGRATION", "S_POLICY_ENGINE", "S_TRANSITION_ENGINE")


def list_failed_joins(store: Store) -> Iterator[FailedStart]:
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
