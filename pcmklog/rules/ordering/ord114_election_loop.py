"""DC elections were repeated or did not end.

## What it finds
- Four or more elections in a row, each within two and a half minutes of the previous one, although no member joined,
  left or restarted.
- A single election that took a minute or longer.
- `Election storm detected` of Pacemaker.
- In a log excerpt, as a warning: a join that the DC postponed, and that only a new round completed a minute or more
  later.

Elections after a change of the membership, or after a command has replaced the CIB or its nodes, are normal.

## Why it matters
Without a DC no resource is started, moved or recovered, and no node is fenced.

## What to do
1. [asks] Look for a member that cannot take part in the election: Pacemaker not started (ORD104), another `ver:` of
   the plugin (VER302) or another release (VER305, VER306):
   @show-status on=node
   @show-quorum
2. [goal: work-on-node] that node is repaired or out of the cluster, so that the election ends.
3. [reads] If all nodes run the same release and configuration, check the network and the load: lost votes have the same
   effect.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Iterator
from itertools import pairwise

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.rows import group_rows, sort_rows
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import DatedEvent, Event, Finding
from pcmklog.rule import rule
from pcmklog.store import Store
from pcmklog.words import clock, duration

ELECTION_LOOP_GAP_S = 150.0  # between two elections of one loop; an election's time limit is 120 s
MANY = 4
LONG_ELECTION_S = 60.0  # from which a single election is reported
LONGEST_ELECTION_S = 1800.0  # a longer one is more likely a gap in the log
CROSSING_VOTES_S = 2.0  # in which votes that cross make one election look like several
OWN = (
    "totem.membership_formed", "plugin.membership_stable", "quorum.members", "node.peer_left", "node.peer_joined",
    "totem.left_without_leave", "dc.another",
)  # fmt: skip
ANY = (
    "child.exited", "child.signalled", "child.forked", "pacemakerd.stopping", "controller.stop_requested",
    "corosync.started", "election.wanted",
)  # fmt: skip
CIB_CHANGED = compile_lazily("origin=do_cib_(?:replaced|updated)")


@rule("ORD114", "election-loop", "error", reads=("controller.state", "election.storm", "dc.timeout"))
def election_loop(store: Store) -> Iterator[Finding]:
    """Report repeated DC elections, then single long ones, then Pacemaker's own warnings about elections."""
    replaced = (event for event in store.events("controller.state") if CIB_CHANGED.search(event.text))
    anywhere = sorted(event.ts for event in (*store.events(*ANY), *replaced) if event.ts is not None)
    own: dict[str | None, list[float]] = {}
    for event in store.dated_events(*OWN):
        own.setdefault(event.node, []).append(event.ts)
    begun: dict[str, list[float]] = {}
    for row in sort_rows(store.table("life"), "began"):
        if row.role in ("controller", "messaging") and row.began is not None:
            begun.setdefault(row.node, []).append(row.began)
    states = (event for event in store.dated_events("controller.state") if event.node is not None)
    for node, events in group_rows(states, "node").items():
        elections = [event for event in events if event.fields.get("to") == "S_ELECTION"]
        changes = [anywhere, own.get(node, [])]
        loops = [loop for loop in _loops(elections, changes, begun.get(node, [])) if len(loop) >= MANY]
        yield from (_loop(node, loop, events) for loop in loops)
        if not loops:
            yield from _held_up(node, events)
    for storm in store.events("election.storm", "election.storm_hint"):
        yield Finding(
            storm.node,
            f"An election storm was detected on {storm.node} at {clock(storm.ts)}.",
            at=storm.ts,
            evidence=(storm.id,),
            severity=None if storm.kind == "election.storm" else "warning",
        )
    yield from _report_stalled_joins(store)


def _report_stalled_joins(store: Store) -> Iterator[Finding]:
    """Yield the join rounds that a DC postponed, and that a later round replaced only after a long time."""
    if not is_excerpt(store):
        return
    postponed: dict[str | None, Event] = {}
    for event in store.events("join.delayed", "join.synced"):
        if event.ts is None or "join" not in event.fields:
            continue
        if event.kind == "join.delayed":
            postponed.setdefault(event.node, event)
            continue
        first = postponed.pop(event.node, None)
        if first is None or first.ts is None or first.fields["join"] == event.fields["join"]:
            continue
        if LONG_ELECTION_S <= event.ts - first.ts <= LONGEST_ELECTION_S + LONG_ELECTION_S:
            yield Finding(
                event.node,
                f"The DC postponed a join at {clock(first.ts)}, and this log excerpt shows no completed join for the "
                f"next {duration(event.ts - first.ts)}.",
                at=first.ts,
                until=event.ts,
                evidence=(first.id, event.id),
                severity="warning",
                variant="join-stalled",
            )


def _loops(elections: list[DatedEvent], changes: list[list[float]], begun: list[float]) -> Iterator[list[DatedEvent]]:
    """Elections in a row, within one life of the node, that no change of the membership explains."""
    loop: list[DatedEvent] = []
    for event in elections:
        since = event.ts - loop[-1].ts if loop else 0.0
        if since > ELECTION_LOOP_GAP_S or (loop and bisect_left(begun, loop[-1].ts) < bisect_left(begun, event.ts)):
            yield loop
            loop = []
        if loop and since < CROSSING_VOTES_S:
            continue
        if not any(_near(times, event.ts) for times in changes):
            loop.append(event)
    yield loop


def _near(times: list[float], ts: float) -> bool:
    """Whether one of the times lies in the four seconds before this one, or at it."""
    return bisect_left(times, ts - 4.0) < bisect_right(times, ts + 0.5)


def _loop(node: str, loop: list[DatedEvent], states: list[DatedEvent]) -> Finding:
    first, last = loop[0], loop[-1]
    between = [event.id for event in states if first.ts <= event.ts <= last.ts]
    return Finding(
        node,
        f"{node} started {len(loop)} DC elections from {clock(first.ts)} to {clock(last.ts)} "
        "although the membership did not change.",
        at=first.ts,
        until=last.ts,
        evidence=tuple(dict.fromkeys((*(event.id for event in loop[:20]), *between[:30]))),
    )


def _held_up(node: str, states: list[DatedEvent]) -> Iterator[Finding]:
    """A single election from its first line to the state after it."""
    for event, after in pairwise(states):
        if event.fields.get("to") != "S_ELECTION" or after.fields.get("from") != "S_ELECTION":
            continue
        took = after.ts - event.ts
        if LONG_ELECTION_S <= took < LONGEST_ELECTION_S and after.fields.get("to") not in (
            "S_STOPPING",
            "S_TERMINATE",
            "S_RECOVERY",
        ):
            yield Finding(
                node,
                f"The DC election on {node} at {clock(event.ts)} took {duration(took)}.",
                at=event.ts,
                until=after.ts,
                evidence=(event.id, after.id),
            )
