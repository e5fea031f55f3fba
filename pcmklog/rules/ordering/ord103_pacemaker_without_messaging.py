"""Pacemaker was started while Corosync or CMAN was not running.

## What it finds
A pacemakerd that could not connect to Corosync or CMAN: it gave up after five tries (15 seconds), it waited for more
than two seconds before Corosync began to start, or, up to Pacemaker 1.1.7, it logged `Invoked: pacemakerd` and
nothing more, although the logs go on or status output of the node shows that nothing runs there. Not reported: a
single retry while Corosync is starting, and a running pacemakerd that has lost Corosync.

## Why it matters
The node runs no resources. Pacemaker gives up after its last try and does not start by itself when Corosync is up
later.

## What to do
1. [asks] Check whether Corosync is running on <node>. If it is not, find out why:
   @show-cluster-services
   @read-cluster-log
2. @goal node-runs
3. Enable the cluster services, so that the init system starts them in the right order at boot:
   @enable-cluster
"""

import re
from collections.abc import Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import unknown_first
from pcmklog.common.windows import EPISODE_GAP_S, LEAD_UP_S
from pcmklog.database.near import index_by_time
from pcmklog.model import DatedEvent, Event, Finding, Line
from pcmklog.rule import rule
from pcmklog.rules.engine.series import report_series
from pcmklog.state.disruptions import split_episodes
from pcmklog.state.nodes.run_index import index_messaging_runs
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import read_runs
from pcmklog.state.sequences.processes import SILENT_ATTEMPTS
from pcmklog.state.status.status_facts import list_status_facts
from pcmklog.store import Query, Store, once
from pcmklog.words import clock, duration

NORMAL_WAIT_S = 2.0  # for Corosync; the first retry comes after one second
CONNECTION_SHOWN_S = 10.0  # in which a pacemakerd that found Corosync shows it
UNDATED_WAIT_S = 5.0  # the normal wait if no line of Corosync shows when it started
RUNNING = """
select id, node, began as ts, pid, coalesce(ended, 'infinity'::double) as ended from life
where role = 'mcp' and how not in ('refused', 'failed', 'unknown')
order by id
"""
_running = index_by_time(RUNNING)
NEVER = float("-inf")
STARTED = Query(
    requires="pacemakerd.started",
    sql="""
select id, node, ts, pid from event where daemon = 'pacemakerd' and kind = 'pacemakerd.started'
""",
)
_started = index_by_time(STARTED)
STARTED_AFTER_RETRY_S = 10.0  # after its last failed attempt, in which pacemakerd logs that it started
ATTEMPT = """
select id, node, ts from event
where daemon = 'pacemakerd' and kind in ('pacemakerd.invoked', 'daemon.core_directory', 'daemon.log_file')
order by ts, id
"""
_attempts = index_by_time(ATTEMPT)
MOST_ATTEMPTS = 6
LAYER_FAILURES = (
    "corosync.config_error", "corosync.start_failed", "corosync.failed", "cman.config_error", "cman.start_failed",
    "unit.start_failed", "unit.failed",
)  # fmt: skip
LAYER = compile_lazily("corosync|cman", re.IGNORECASE)
# What the client libraries return if no Corosync listens: CS_ERR_LIBRARY (2), in Corosync 1 CS_ERR_TRY_AGAIN (6).
NO_LISTENER = compile_lazily(r"(?i)library|try.again|^[26]$")
LAYERS, DOWN = ("corosync", "cman"), ("inactive", "failed")

PMXCFS_WAIT_S = 20.0  # pmxcfs starts before Corosync, ends after it, and tries again every few seconds


@rule(
    "ORD103",
    "pacemaker-without-messaging",
    "error",
    reads=(
        "pacemakerd.no_messaging",
        "pacemakerd.gave_up",
        "pacemakerd.invoked",
        "pacemakerd.started",
        "pmxcfs.no_messaging",
    ),
)
def pacemaker_without_messaging(store: Store) -> Iterator[Finding]:
    """Report starts of pacemakerd, or of Proxmox VE's cluster file system, while Corosync or CMAN was not running."""
    yield from _find_waits_for_corosync(store)
    for group in _episodes(store):
        found = _waited(store, group)
        if found is not None:
            yield found
    for row in store.rows(SILENT_ATTEMPTS):
        down = _find_status_down(store, row.node, row.began)
        if (down or find_coverage(store).covers(row.began, CONNECTION_SHOWN_S)) and _up(
            store, row.node, row.began, row.began
        ) is None:
            more = _told(store, row.node, row.began - 0.5, row.began + 1.5)
            layer = _name_layer(store, row.node)
            yield Finding(
                row.node,
                f"Pacemaker was started on {row.node} at {clock(row.began)} while {layer} was not running.",
                at=row.began,
                evidence=tuple(dict.fromkeys((row.began_event, *more, *down))),
                variant=_choose_variant(store, row.node, row.began),
                extra={"layer": layer},
            )


def _find_status_down(store: Store, node: str, began: float) -> list[Line]:
    """Return the first line of status output in which the node finds no cluster, if that is not from before."""
    down = (
        fact.proof
        for fact in list_status_facts(store)
        if fact.host == node
        and (fact.taken is None or fact.taken >= began)
        and (fact.name == "not running" or (fact.subject == "unit" and fact.name in LAYERS and fact.state in DOWN))
    )
    return [*down][:1]


def _choose_variant(store: Store, node: str | None, began: float) -> str:
    """Return `too-early`, unless Corosync or CMAN had just failed there: then another start would fail too."""
    failures = (event for event in _list_layer_failures(store) if node in (None, event.node))
    return (
        ""
        if any(began - LEAD_UP_S <= (event.ts or began) <= began + STARTED_AFTER_RETRY_S for event in failures)
        else "too-early"
    )


@once
def _list_layer_failures(store: Store) -> list[Event]:
    return [event for event in store.events(*LAYER_FAILURES) if LAYER.search(event.daemon + event.text)]


def _name_layer(store: Store, node: str | None) -> str:
    """Return what Pacemaker needs on the node; where nothing else ran, only its configuration tells."""
    stack = next((row.stack for row in store.table("node") if row.name == node), None)
    has_cman = stack == "cman" or (stack is None and bool(store.settings("cluster.conf", node=node)))
    return "CMAN" if has_cman else "Corosync"


def _episodes(store: Store) -> list[list[DatedEvent]]:
    """The vain tries of each node, those of a pacemakerd that had been running left out."""
    vain = (
        event
        for event in store.events("pacemakerd.no_messaging", "pacemakerd.gave_up")
        if not _had_been_running(store, event)
    )
    return [group for _, group in split_episodes(store, vain, LEAD_UP_S)]


def _had_been_running(store: Store, event: Event) -> bool:
    """Whether the pacemakerd of an event had begun before it."""
    if event.node is None or event.ts is None:
        return False
    before = event.ts - 0.5
    return any(
        run.ts < before and run.ended > event.ts and run.pid in (None, event.pid)
        for run in _running(store).between([event.node], NEVER, before)
    )


def _told(store: Store, node: str | None, low: float, high: float) -> list[int]:
    """What pacemakerd said of its own start between two times."""
    events = _attempts(store).between([node] if node else [], low, high)
    return sorted(event.id for event in events)[:MOST_ATTEMPTS]


def _up(store: Store, node: str | None, begun: float, after: float) -> float | None:
    """When the messaging layer began that had begun by one time and ended after another."""
    run = index_messaging_runs(store).find_first(node, after)
    began = None if run is None else unknown_first(run.began)
    return began if began is not None and began <= begun else None


def _shows_absence(store: Store, tries: list[DatedEvent]) -> bool:
    """Return whether the runs of Corosync on the node are known, or the error is that of an absent one."""
    errors = (event.fields.get("reason") or event.fields.get("rc", "") for event in tries)
    is_logged = any(run.node == tries[0].node and run.role == "messaging" for run in read_runs(store))
    return is_logged or any(map(NO_LISTENER.search, errors))


def _describe_tries(tries: list[DatedEvent]) -> str:
    """Return how long pacemakerd tried, or how often: what it prints reaches the journal all at once, at its exit."""
    if (seconds := tries[-1].ts - tries[0].ts) >= NORMAL_WAIT_S:
        return f" after {duration(seconds)}"
    count = len({event.fields["seconds"] for event in tries if "seconds" in event.fields})
    return f" after {count} tries" if count > 1 else ""


def _describe_wait(group: list[DatedEvent], outcome: str) -> str:
    """Return the title of a wait.  If all its lines were written when pacemakerd exited, they do not date the start."""
    first, last = group[0], group[-1]
    when = clock(first.ts)
    if first.ts == last.ts:
        return f"Pacemaker on {first.node} {outcome} at {when}."
    return f"Pacemaker on {first.node}, started at {when}, {outcome}."


def _waited(store: Store, group: list[DatedEvent]) -> Finding | None:
    first, last = group[0], group[-1]
    node, begun, ended = first.node, first.ts, last.ts
    ends = [event for event in group if event.kind == "pacemakerd.gave_up"]
    started = (
        row.ts
        for row in _started(store).between([node or ""], ended, ended + STARTED_AFTER_RETRY_S)
        if row.pid == last.pid
    )
    over = ended if ends else next(started, ended)
    up = _up(store, node, over, begun)
    alone = min(over, up) - begun if up is not None else ended - begun
    if not ends and alone < (NORMAL_WAIT_S if up is not None else UNDATED_WAIT_S):
        return None
    variant = _choose_variant(store, node, begun) if ends else "waited"
    tries = [event for event in group if not ends or event.ts <= ends[0].ts]  # of the first start
    again = f" ({len(ends)} failed starts in total)" if len(ends) > 1 else ""
    if ends and ((up is not None and up <= begun) or not _shows_absence(store, group)):
        variant = "" if up is None else "turned-away"
        outcome = f"could not connect to Corosync and gave up{_describe_tries(tries)}{again}"
    elif ends:
        outcome = f"found no running Corosync and gave up{_describe_tries(tries)}{again}"
    else:
        outcome = f"had to wait {duration(alone)} for Corosync"
    more = _told(store, node, begun - 1, begun + 1)
    return Finding(
        node,
        _describe_wait(group, outcome),
        at=begun,
        until=over if over > begun else None,
        evidence=tuple(dict.fromkeys((*(event.id for event in ends), *(event.id for event in group[:20]), *more))),
        severity=None if ends else "warning",
        variant=variant,
        extra={"layer": _name_layer(store, node)},
    )


def _find_waits_for_corosync(store: Store) -> Iterator[Finding]:
    """Return the times in which pmxcfs could not connect to Corosync."""
    for node, tries in split_episodes(store, store.events("pmxcfs.no_messaging"), EPISODE_GAP_S):
        first, last = tries[0].ts, tries[-1].ts
        if last - first >= PMXCFS_WAIT_S:
            lead = f"Corosync did not run on {node} from {clock(first)} for at least {duration(last - first)}"
            yield report_series(node, f"{lead}: its cluster file system was cut off.", tries)
