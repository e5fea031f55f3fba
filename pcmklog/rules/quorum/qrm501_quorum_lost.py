"""A node lost quorum.

## What it finds
A node that had quorum and lost it: `This node is within the non-primary component`, `quorum lost, blocking activity`,
`Quorum lost`. Nodes that lose quorum because the whole cluster is shut down are not reported. A node without quorum
after its startup is QRM502. Some seconds without it while a node is added are only a note.

## Why it matters
Without quorum Pacemaker stops the services on this node (by default, `no-quorum-policy=stop`), starts nothing and
fences no other node. They are down until enough members are back.

## What to do
1. [asks] Check how many votes are needed, and which members or quorum devices are not voting:
   @show-quorum
2. [asks] Find out why they are missing: a network partition (MEM402), a lost node (MEM407), a link (MEM404), or too
   many nodes shut down at once.
3. [reads] If they cannot come back, see `pcmklog explain force-quorum`.
"""

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.database.near import index_by_time
from pcmklog.database.rows import coalesce, group_rows, make_row
from pcmklog.detectors.status import facts_about, status_candidate, status_finding
from pcmklog.model import Event, Finding
from pcmklog.parsers.daemons import get_family
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.state.config.properties import find_change
from pcmklog.state.membership.member_losses import PlannedStops, list_unexpected_losses
from pcmklog.state.membership.members import map_node_ids
from pcmklog.state.nodes.run_index import RunIndex, find_last_run
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import read_runs
from pcmklog.state.sequences.readiness import is_quorum_ignored
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, duration, listing

SOON = 180.0  # seconds in which the rest of the cluster follows in an ordered stop
LEAVE = 10.0  # seconds from the stop of a node to the loss of its vote
STOPPED = "Without quorum Pacemaker starts nothing on this node, and by default stops the services that run there."
GROWN = ", until the members of a changed configuration had joined"
STARTS = ("corosync.started", "quorum.provider")  # the banner may come before syslog runs
JOINING = 30.0  # seconds
BLINK = 1.0  # seconds: several daemons tell of one change in the same moment, each in its turn
_reloads = index_by_time(
    Query(
        "select id, node, ts from event where kind = 'corosync.reload_requested'", requires="corosync.reload_requested"
    )
)
_left = index_by_time("""
select id, node, ts from event
where kind = 'totem.token_lost' or (kind = 'totem.membership_formed' and (fields->>'left') <> '')
""")
_members = index_by_time("select id, node, ts from event where kind in ('quorum.members', 'totem.membership_formed')")


@rule("QRM501", "quorum-lost", "critical", reads=("quorum.gained", "quorum.lost", "quorum.retained"))
def quorum_lost(store: Store) -> Iterator[Finding]:
    """Report each node's losses of quorum, from the first line about the loss to the return of quorum."""
    stops = PlannedStops(store, map_node_ids(store))
    missed = {(loss.observer, round(loss.ts)) for loss in list_unexpected_losses(store)}
    under = [*_under_pacemaker(store)]
    changes = store.events("quorum.gained", "quorum.lost", "quorum.retained", "quorum.still_lost", *STARTS)
    per_node: dict[str | None, list[Event]] = group_rows(changes, "node")
    for node, events in per_node.items():
        for lost, back in _episodes(events):
            at = lost[0].ts or 0.0
            unexpected = any(who == node and at - 3 <= ts <= at + 3 for who, ts in missed)
            unexpected = unexpected or any(row.node != node and at - LEAVE <= row.ts <= at + 1 for row in under)
            if (
                node is not None
                and _closing(stops, node, at, back)
                and (not unexpected or _has_stopped(store, node, at))
            ):
                continue
            stopped = [other for other in stops.list_stopping(at, LEAVE) if other != node] if not unexpected else []
            yield _finding(store, node, lost, back, stopped)


def _episodes(events: list[Event]) -> Iterator[tuple[list[Event], Event | None]]:
    """The lines of each loss, and the line that ended it."""
    had = events[0].kind not in STARTS
    lost: list[Event] = []
    first = True
    for event in events:
        if event.kind in STARTS:
            had = False
        elif event.kind in ("quorum.gained", "quorum.retained"):
            if lost and (event.ts or 0.0) - (lost[0].ts or 0.0) >= BLINK:
                yield lost, event
            had, lost = True, []
        elif event.kind == "quorum.still_lost":
            had = had and bool(lost)
        elif lost or (had and not (first and _initial(event))):
            lost.append(event)
        first = False
    if lost:
        yield lost, None


def _initial(event: Event) -> bool:
    """Whether this may be what Pacemaker writes when it connects to Corosync: a change names the membership."""
    return get_family(event.daemon) == "pacemaker" and not event.fields.get("ring")


def _closing(stops: PlannedStops, node: str, at: float, back: Event | None) -> bool:
    """Whether the whole cluster was being stopped in order: the node itself follows, and quorum stays away."""
    stopped = [stop for stop in stops.times.get(node, ()) if at - 2 <= stop <= at + SOON]
    return bool(stopped) and (back is None or (back.ts or 0.0) > min(stopped))


def _has_stopped(store: Store, node: str, at: float) -> bool:
    """Whether Pacemaker on a node had just ended in order, so that nothing there needed the quorum."""
    run = find_last_run(store, node, "controller", at)
    return run is not None and run.how == "stopped" and at - LEAVE <= (run.ended or inf) < at


def _finding(store: Store, node: str | None, lost: list[Event], back: Event | None, stopped: Sequence[str]) -> Finding:
    at = lost[0].ts
    end = back.ts if back is not None else None
    beside = _members(store).between([node or ""], at - 1, at + 1) if at is not None else []
    more = [row.id for row in beside if abs(row.ts - at) < 1]
    grown = at is not None and end is not None and _grown(store, node or "", at, end)
    lasted = f" for {duration(end - (at or end))}" if end is not None else ""
    why = f" when {listing(stopped)} {'was' if len(stopped) == 1 else 'were'} shut down" if stopped else ""
    variant = "" if grown or not stopped else "policy-ignore" if _is_ignored(store, at) else "peer-stopped"
    return Finding(
        node,
        f"{node or 'A node'} lost quorum at {clock(at)}{lasted}{GROWN if grown else why}.",
        severity="info" if grown else "warning" if variant == "policy-ignore" else None,
        at=at,
        until=end,
        evidence=tuple(dict.fromkeys((*(event.id for event in lost[:8]), *more))),
        explanation=""
        if end is not None or variant == "policy-ignore"
        else f"{STOPPED} This log does not show whether it regained quorum.",
        variant=variant,
    )


def _is_ignored(store: Store, at: float | None) -> bool:
    """Whether no-quorum-policy was ignore at a loss, and not only set so because of it."""
    if change := find_change(store, "no-quorum-policy", coalesce(at, inf)):
        return change.value == "ignore"
    return not find_change(store, "no-quorum-policy", inf) and is_quorum_ignored(store)


def _grown(store: Store, node: str, at: float, end: float) -> bool:
    """Whether more votes were needed for a short time because of a reload, as when a second node is added."""
    reloaded = end - at <= JOINING and _reloads(store).has(node, at - 2, at)
    return reloaded and not _left(store).has(node, at - LEAVE, end)


def _under_pacemaker(store: Store) -> Iterator[Row]:
    """When Corosync was stopped while Pacemaker ran on it, which is no clean shutdown.  The plugin stops both."""
    controllers = RunIndex(run for run in read_runs(store) if run.role == "controller")
    for run in read_runs(store):
        if run.role == "messaging" and run.ended is not None and not (run.stack or "").startswith("plugin"):
            near = controllers.list_running(run.node, run.ended - 0.5, run.ended)
            # One that ended in order within the same second came first; Corosync's log may have whole seconds only.
            ran = [one for one in near if one.how != "stopped" or coalesce(one.ended, inf) > run.ended + BLINK]
            if any(one.began != run.ended and coalesce(one.stopping, inf) >= run.ended - 0.5 for one in ran):
                yield make_row(node=run.node, ts=run.ended)
            elif run.stopping is not None:  # it may outlast the controller that lost it
                cut = controllers.list_running(run.node, run.stopping, run.ended)
                if any(one.how == "exited" and run.stopping <= coalesce(one.ended, inf) <= run.ended for one in cut):
                    yield make_row(node=run.node, ts=run.stopping)


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report a partition without quorum, unless the host's logs of that time show it as lost or not yet attained."""
    for fact in facts_about(store, "quorum", "no"):
        votes = f" ({fact.said})" if fact.said.endswith("votes") else ""
        finding = status_finding(
            fact, fact.host, f"{fact.host or 'The partition'} had no quorum{votes}", variant="shown"
        )
        candidate = status_candidate(store, fact, finding, ("QRM502",))
        is_logged = fact.host is not None and any(store.events("quorum.*", node=fact.host))
        if is_logged and fact.taken is not None and find_coverage(store).covers(fact.taken, 0.0, fact.host or ""):
            candidate = candidate._replace(suppressed="the logs of the node cover that time and speak of quorum")
        yield candidate
