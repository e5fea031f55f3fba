"""Revise the outcome of the startups that failed, or after which the node had no Pacemaker or no quorum.

Their own steps may be complete, so this shows only in what followed.  What the logs could not show is not missing.
"""

from collections.abc import Mapping, Sequence
from math import inf
from pathlib import PurePosixPath

from pcmklog.common.windows import QUORUM_WAIT_S, ROUNDING_S
from pcmklog.database.near import TimeIndex, index_by_time
from pcmklog.database.rows import coalesce, make_row
from pcmklog.parsers import daemons
from pcmklog.state.resources.tables import list_runs
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import MCP, DaemonRunRow, read_runs
from pcmklog.state.sequences.record import SequenceRecord, read_sequences
from pcmklog.state.sequences.start_failure import COROSYNC, ENDINGS, FailureKind
from pcmklog.store import Query, Store, once

PACEMAKER_WAIT_S = 30.0  # for so long Corosync may run alone, between two commands
WITH_PACEMAKERD = ("plugin-v1", "cman", "corosync")
PACEMAKER_ROLES = (MCP, *daemons.PACEMAKER_CHILDREN)
HAS_QUORUM = ("quorum.gained", "quorum.retained")
LACKS_QUORUM = ("quorum.lost", "quorum.still_lost", "quorum.waiting_for_all", "scheduler.no_quorum")
PACEMAKER_LOGS = """
select distinct s.path from event e join witness w on w.event = e.id join source s on s.id = w.source
where list_contains(?, e.role)
"""
SEEN_BY_PEERS = Query(
    requires="join.updated | cpg.member | node.peer_joined | node.status",
    sql="""
select id, fields->>'node' as node, ts from event
where node <> (fields->>'node')
  and (kind in ('join.updated', 'cpg.member', 'node.peer_joined')
    or kind = 'node.status' and contains(text, '[online]'))
""",
)
_index_sightings = index_by_time(SEEN_BY_PEERS)


def mark_unready_startups(store: Store) -> None:
    """Correct the outcome of each startup that left its node unable to run resources, and add the missing step."""
    runs = {run.id: run for run in read_runs(store)}
    outcomes: dict[int, str] = {}
    missing: dict[int, str] = {}
    for startup in read_sequences(store):
        if startup.kind != "startup" or startup.outcome not in ("complete", "cut off"):
            continue
        if startup.failures:
            has_exited = any(failure.name == COROSYNC and failure.kind in ENDINGS for failure in startup.failures)
            outcomes[startup.id] = "failed" if has_exited else "incomplete"
        if startup.outcome == "complete" and (step := _find_missing_step(store, startup, runs)):
            outcomes.setdefault(startup.id, "incomplete")
            missing[startup.id] = step
    for outcome in sorted({*outcomes.values()}):
        numbers = [number for number in outcomes if outcomes[number] == outcome]
        store.execute("update sequence set outcome = ? where list_contains(?, id)", outcome, numbers)
    if missing:
        _write_missing(store, missing)


def _find_missing_step(store: Store, startup: SequenceRecord, runs: Mapping[int, DaemonRunRow]) -> str | None:
    own = [runs[number] for number in (startup.messaging, startup.mcp) if number is not None]
    until = min((coalesce(run.stopping, run.ended, inf) for run in own), default=startup.ended)
    if any(failure.kind is FailureKind.CMAN_WITHOUT_QUORUM for failure in startup.failures):
        return "quorum"
    if not startup.has_pacemaker and _lacks_pacemaker(store, startup, until):
        return "pacemakerd started"
    return "quorum" if _lacks_quorum(store, startup, until) else None


def is_pacemaker_seen_by_peer(store: Store, node: str, since: float, until: float) -> bool:
    """Return whether another node logged in a time range that Pacemaker runs on a node."""
    # With whole seconds, a message in the last second may be about a Pacemaker that was started at the range's end.
    is_coarse = until % 1 == 0
    return _index_sightings(store).has(node, since, until - 1 if is_coarse else until)


def _lacks_pacemaker(store: Store, startup: SequenceRecord, until: float) -> bool:
    """Return whether Corosync ran alone until a time, by a log in which Pacemaker would appear."""
    if startup.stack not in WITH_PACEMAKERD or until - startup.ended < PACEMAKER_WAIT_S:
        return False
    if any(_has_run_between(run, startup.began, until) for run in _group_pacemaker_runs(store).get(startup.node, ())):
        return False
    return (
        find_coverage(store).covers(startup.ended, PACEMAKER_WAIT_S)
        and not _has_gap(store, startup, until)
        and not is_pacemaker_seen_by_peer(store, startup.node, startup.began, until)
        and not _index_resources(store).has(startup.node, startup.began, until)
        and _find_pacemaker_log_begins(store).get(startup.node, inf) <= startup.ended + ROUNDING_S
    )


def _lacks_quorum(store: Store, startup: SequenceRecord, until: float) -> bool:
    """Return whether a node said that it had no quorum, and until a time neither got it nor did without."""
    before = index_quorum_messages(store).last(startup.node, startup.began) if startup.layers == "pacemaker" else None
    if before and before.kind in HAS_QUORUM:  # a pacemakerd that adopts its children does not log it again
        return False
    logged = {
        event.kind for event in index_quorum_messages(store).between([startup.node], startup.began - ROUNDING_S, until)
    }
    return (
        bool(logged)
        and logged.isdisjoint(HAS_QUORUM)
        and until - startup.began >= QUORUM_WAIT_S
        and find_coverage(store).covers(startup.began, QUORUM_WAIT_S, startup.node)
        and not _has_gap(store, startup, until)
        and not _index_resources(store).has(startup.node, startup.began, until)
        and not is_quorum_ignored(store)
    )


def _has_run_between(run: DaemonRunRow, since: float, until: float) -> bool:
    return bool(coalesce(run.began, run.last, -inf) <= until and coalesce(run.ended, run.last, inf) >= since)


def _has_gap(store: Store, startup: SequenceRecord, until: float) -> bool:
    return bool(find_coverage(store).list_gaps(startup.node, startup.began, until))


@once
def is_quorum_ignored(store: Store) -> bool:
    """Return whether the CIB or the scheduler's lines have no-quorum-policy=ignore."""
    values = (row.value for row in store.table("setting") if row.path == "property.no-quorum-policy")
    logged = (event.text for event in store.events("scheduler.quorum_policy"))
    return any("ignore" in text.lower() for text in (*values, *logged))


@once
def _find_pacemaker_log_begins(store: Store) -> dict[str, float]:
    """Return since when each node has a log of a name under which Pacemaker logs on some node."""
    names = {_name_log(row.path) for row in store.rows(PACEMAKER_LOGS, [*PACEMAKER_ROLES])}
    begins: dict[str, float] = {}
    for source in store.sources:
        if source.first_ts is not None and _name_log(source.path) in names:
            begins[source.node] = min(source.first_ts, begins.get(source.node, inf))
    return begins


def _name_log(path: str) -> str:
    return PurePosixPath(path.rpartition("!")[2]).name


@once
def _group_pacemaker_runs(store: Store) -> dict[str, Sequence[DaemonRunRow]]:
    by_node: dict[str, list[DaemonRunRow]] = {}
    for run in read_runs(store):
        if run.role in PACEMAKER_ROLES:
            by_node.setdefault(run.node, []).append(run)
    return {**by_node}


@once
def index_quorum_messages(store: Store) -> TimeIndex:
    """Return the messages in which a node says that it has quorum, or that it lacks quorum."""
    return TimeIndex(store.events(*HAS_QUORUM, *LACKS_QUORUM))


@once
def _index_resources(store: Store) -> TimeIndex:
    return TimeIndex(make_row(id=n, node=run.node, ts=run.first_seen) for n, run in enumerate(list_runs(store)))


def _write_missing(store: Store, missing: dict[int, str]) -> None:
    last = {row.sequence: row.n for row in sorted(store.table("deviation"), key=lambda row: row.n)}
    store.insert(
        "deviation",
        {
            "sequence": [*missing],
            "n": [last.get(number, -1) + 1 for number in missing],
            "kind": ["missing"] * len(missing),
            "step": [*missing.values()],
        },
    )
