"""Pacemaker, Corosync or CMAN was started, but its startup did not complete.

## What it finds
- A controller that did not join the cluster: it could not connect to the CIB manager or the executor, found no DC
  twice, or the election had no result.
- Status output with no DC and no node online, where the bundle has no logs.
- A parent that could not start all of its daemons and died.
- A startup of Corosync or Pacemaker that failed or timed out according to systemd.
- A startup of CMAN that failed, got no quorum in time, or found lock spaces of an earlier run in the kernel (`found
  uncontrolled`).

The first wait for a DC (20 seconds, 60 up to Pacemaker 1.1.5) and the election after it are normal.

## Why it matters
The node runs no resources although it looks started, and `systemctl` may show it as active. As a member it can delay
the other nodes.

## What to do
1. [reads] Read the last errors on <node>: a daemon waits for the CIB manager, the executor, a DC, quorum or memory:
   @read-cluster-errors
2. [reads] After `found uncontrolled lockspace`, see `pcmklog explain restart-with-dlm`.
3. [changes] If CMAN timed out waiting for quorum, raise CMAN_QUORUM_TIMEOUT.
4. [changes] If Pacemaker waits for sbd, set SBD_SYNC_RESOURCE_STARTUP to the same value for both.
5. @goal pacemaker-restarted when='Once the cause is removed'
"""

from __future__ import annotations

from collections.abc import Iterator
from itertools import pairwise
from math import inf
from typing import NamedTuple

from pcmklog.database.near import TimeIndex, index_by_time
from pcmklog.database.rows import coalesce, get_first_field, group_rows, make_row, sort_rows
from pcmklog.database.stamps import load_event_times
from pcmklog.model import Event, Finding
from pcmklog.parsers import daemons
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.tables import get_advice
from pcmklog.rules.forks._failed_units import detect_failed_units
from pcmklog.rules.ordering._not_joined import detect_not_joined
from pcmklog.state.sequences.daemon_run import read_runs
from pcmklog.state.sequences.units import find_unit_failures
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, duration, times

TRIES = 3  # failures of one connection that are no mere start-up race
ELECTION = 25.0  # seconds after the waiting time in which an election has its result
AGAIN = 150.0  # seconds between two waits for a DC of one start
PENDING = 120.0  # seconds without a DC and without a word about it
EPISODE = 300.0  # seconds between starts that fail for one reason
JOINING = (
    "controller.cib_failed", "controller.executor_failed", "dc.timeout", "controller.state", "join.not_answered",
    "join.synced", "controller.start_delayed",
)  # fmt: skip
JOINED = ("S_NOT_DC", "S_IDLE", "S_INTEGRATION", "S_POLICY_ENGINE", "S_TRANSITION_ENGINE")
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
CMAN = Query(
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
CMAN_VARIANTS = {"uncontrolled": "leftovers", "Timed-out waiting": "no-quorum", "cluster configuration": "cman-config"}
TIMED_OUT = Query(
    requires="unit.timed_out",
    sql="""
select node, ts, id, fields->>'unit' as unit from event
where kind = 'unit.timed_out' and fields->>'unit' in ('corosync.service', 'pacemaker.service')
  and lower(text) like '%start operation timed out%'
order by ts, id
""",
)
AROUND = """
select id, node, ts from event
where kind in ('child.forked', 'daemon.start_failed', 'messaging.connect_failed', 'child.exited', 'child.signalled')
"""
_around = index_by_time(AROUND)


class FailedStart(NamedTuple):
    """A startup that did not complete: its node, time range, reason and evidence."""

    node: str
    at: float | None
    until: float | None
    why: str
    proofs: tuple[int, ...]
    what: str = "Pacemaker"
    variant: str = ""


@rule(
    "ORD107",
    "startup-incomplete",
    "error",
    reads=(
        "controller.state",
        "controller.cib_failed",
        "dc.timeout",
        "child.forked",
        "unit.timed_out",
        "unit.start_failed",
        "unit.failed",
        "cman.started",
        "cman.start_failed",
    ),
)
def startup_incomplete(store: Store) -> Iterator[Finding]:
    """Report startups that did not complete; consecutive ones of a node are one finding."""
    starts = sorted(
        [*_unjoined(store), *_unforked(store), *_timed_out(store), *_cman(store)],
        key=lambda start: (start.node, start.at or 0.0),
    )
    episodes: list[list[FailedStart]] = []
    for start in starts:
        last = episodes[-1][-1] if episodes else None
        if last is not None and last.node == start.node and (start.at or 0.0) - (last.until or 0.0) < EPISODE:
            episodes[-1].append(start)
        else:
            episodes.append([start])
    for group in episodes:
        first, until = group[0], max(start.until or 0.0 for start in group)
        again = f" ({times(len(group))})" if len(group) > 1 else ""
        yield Finding(
            first.node,
            f"Startup of {first.what} on {first.node} at {clock(first.at)} did not complete: {first.why}{again}.",
            at=first.at,
            until=until if until > (first.at or 0.0) else None,
            evidence=tuple(dict.fromkeys(proof for start in group for proof in start.proofs)),
            variant=first.variant,
        )
    for failure in find_unit_failures(store):
        if failure.starting:
            yield Finding(
                failure.node, failure.describe(), at=failure.at, evidence=tuple(event.id for event in failure.events),
                advice=get_advice("ORD107", "unit-failed"), extra={"unit": failure.name.lower()}, confidence=0.8,
            )  # fmt: skip


def _unjoined(store: Store) -> Iterator[FailedStart]:
    for row in sort_rows(_controllers(store), "began", "node"):
        unreachable = _describe_connection(row)
        if why := unreachable or _describe_wait(row):
            proofs = (*row.proofs[:40], *([row.began_event] if row.began_event is not None else []))
            yield FailedStart(row.node, row.began, row.until, why, proofs, variant="" if unreachable else "no-dc")


def _describe_connection(row: Row) -> str | None:
    """Return which daemon the controller could not reach, if that was more than a race at startup."""
    waited = duration(row.until - row.began)
    if row.gave_up or row.cib >= TRIES:
        return f"{row.daemon} could not connect to the CIB manager {'and gave up' if row.gave_up else f'for {waited}'}"
    if row.executor >= TRIES:
        return f"{row.daemon} could not connect to the executor for {waited}"
    return None


def _describe_wait(row: Row) -> str | None:
    """Return how the controller waited for a DC, if it is more than the usual wait."""
    waited, timeouts = duration(row.until - row.began), row.timeouts or []
    if any(later - earlier < AGAIN for earlier, later in pairwise(timeouts)):
        return f"{row.daemon} found no DC for {waited}"
    if row.timeout is not None and row.pending is not None and row.until - row.timeout >= ELECTION:
        return f"no DC was elected within {waited}"
    if row.welcomes >= TRIES:
        return f"{row.daemon} kept discarding its own welcome, and did not join in {waited}"
    state, since = ("S_PENDING", row.pending) if row.states else ("S_STARTING", row.delayed)
    if since is not None and row.until - since >= PENDING:
        return f"{row.daemon} stayed in {state} for {duration(row.until - since)}"
    return None


def _unforked(store: Store) -> Iterator[FailedStart]:
    for row in store.rows(UNFORKED):
        near = [] if row.ts is None else _around(store).between([row.node], row.ts - 2, row.ts + 5)
        around = (event.id for event in near[:20])
        began = () if row.began_event is None else (row.began_event,)
        yield FailedStart(
            row.node, row.ts, row.ts, f"{row.daemon} could not start all of its daemons", (row.event, *around, *began)
        )


def _cman(store: Store) -> Iterator[FailedStart]:
    for row in store.rows(CMAN):
        variant = next((name for words, name in CMAN_VARIANTS.items() if words in row.text), "")
        yield FailedStart(row.node, row.ts, row.ts, row.text.rstrip(". "), (row.id,), "CMAN", variant)


def _timed_out(store: Store) -> Iterator[FailedStart]:
    for row in store.rows(TIMED_OUT):
        why = f"systemd's start timeout for {row.unit} expired"
        waits = store.events("pacemakerd.waits_for_sbd", node=row.node) if row.unit == "pacemaker.service" else ()
        wait = next((one for one in waits if "startup" in one.text and _is_last_word(store, one, row.ts)), None)
        if wait:
            yield FailedStart(
                row.node, row.ts, row.ts, f"it waited for sbd until {why}", (row.id, wait.id), variant="sbd"
            )
        else:
            yield FailedStart(row.node, row.ts, row.ts, why, (row.id,))


def _is_last_word(store: Store, wait: Event, until: float | None) -> bool:
    """Return whether pacemakerd started no daemon between the begin of a wait and a time soon after it."""
    if wait.ts is None or until is None or not 0 <= until - wait.ts <= EPISODE:
        return False
    return not _around(store).between([wait.node or ""], wait.ts, until)


def _controllers(store: Store) -> Iterator[Row]:
    """The lives of controllers that did not join, up to their end or to the shutdown, with what they said."""
    told = TimeIndex(
        event for event in store.events(*JOINING, "dc.conflict") if daemons.get_role(event.daemon) == "controller"
    )
    stops = {run.id: run.stopping for run in read_runs(store) if run.stopping is not None}
    ends = {node.name: node.last_ts for node in store.table("node")}
    for run in (run for run in read_runs(store) if run.role == "controller"):
        began = coalesce(run.began, load_event_times(store)[run.node].first(["controller"]), inf)
        stop = inf if run.parent is None else stops.get(run.parent, inf)
        until = min(coalesce(run.ended, inf), stop if stop >= began else inf, coalesce(ends.get(run.node), inf))
        said = told.between([run.node], began, until)
        kinds = group_rows(said, "kind")
        states, cib = kinds["controller.state"], kinds["controller.cib_failed"]
        if said and not kinds["join.synced"] and not any(get_first_field(event, "to") in JOINED for event in states):
            yield make_row(
                node=run.node, began=began, began_event=run.began_event, until=until, daemon=run.daemon,
                cib=_tries(cib), executor=_tries(kinds["controller.executor_failed"]),
                gave_up=sum(event.text.endswith("hard error") for event in cib),
                timeouts=[event.ts for event in kinds["dc.timeout"] if "Input I_DC_TIMEOUT" in event.text],
                timeout=next((event.ts for event in kinds["dc.timeout"]), None),
                delayed=next((event.ts for event in kinds["controller.start_delayed"]), None),
                pending=next((event.ts for event in states if get_first_field(event, "to") == "S_PENDING"), None),
                welcomes=sum("own welcome" in event.text for event in kinds["dc.conflict"]),
                states=len(states), proofs=[event.id for event in said],
            )  # fmt: skip


def _tries(events: list[Row]) -> int:
    return len({get_first_field(event, "tries") for event in events} - {None})


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report systemd units that could not be started, or timed out, and a Pacemaker that has not joined."""
    yield from detect_failed_units(store, "not-started")
    yield from detect_not_joined(store)
