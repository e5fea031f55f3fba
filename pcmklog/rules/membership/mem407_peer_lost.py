"""A member dropped out of the cluster without a clean shutdown.

## What it finds
A node that is missing in a new membership and did not announce that it leaves (`Failed to receive the leave message`,
the plugin's `lost:`, fewer members after a token timeout), also if it was back within a second. Where Corosync's lines
are missing, Pacemaker's are used: `Our DC node ... left the cluster`, `left via cluster exit`. If both sides logged
that they lost each other and continued, it is a network partition (MEM402). In an excerpt it is only a note if the
node was shutting down, or if the lines show no more than that its Pacemaker daemons left.

## Why it matters
Services that ran there are down until the node has been fenced and another node has taken over. Without working fencing
the other nodes wait, or risk running them twice.

## What to do
1. [asks] Check whether <node> was fenced:
   @show-fencing-history
2. [reads] Read the log of <node> for the minute before it was lost. Look for a reset, a power failure, a Corosync
   crash, a memory shortage or a network card failure:
   @read-log
   @list-boots
3. [reads] If the node kept running, check the network between the nodes (MEM404) and look for pauses of a virtual
   machine (MEM405).
4. @goal node-runs when='When the cause is known'
"""

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import replace

from pcmklog.common.windows import ORDERLY_LEAVE_S
from pcmklog.database.near import index_by_time
from pcmklog.detectors.status import facts_about, status_candidate, status_finding
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Event, Finding
from pcmklog.parsers import daemons
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.state.membership.heartbeat import was_never_seen, was_taken_over
from pcmklog.state.membership.member_losses import (
    FOREVER,
    MemberLoss,
    PlannedStops,
    find_partitions,
    is_completed_shutdown,
    list_member_losses,
)
from pcmklog.state.membership.members import map_member_names
from pcmklog.state.membership.reported_losses import VICTIM_KINDS
from pcmklog.state.status.status_facts import Stated, are_simultaneous
from pcmklog.state.virtual_time import get_real_time
from pcmklog.store import Query, Store, once
from pcmklog.words import clock, listing

SURE, UNSURE = 0.9, 0.6  # the latter where a few lines say that a node is gone, and none says how
EPISODE = 60.0  # seconds in which what survivors see of one loss belongs together
# By the node that is gone.
ECHOES = """
select id, fields->>'node' as node, ts from event
where node <> fields->>'node' and (kind = 'plugin.member_lost'
  or (kind in ('node.state', 'node.status') and fields->>'state' in ('lost', 'offline'))
  or kind in ('cpg.left', 'node.peer_left', 'dc.left'))
order by ts, id
"""
_echoes = index_by_time(ECHOES)
MOST_ECHOES = 20
KNOWN = """
select id, node, ts from event
where kind in ('quorum.sync_left', 'quorum.members', 'plugin.membership_transitional') and node is not null
order by ts, id
"""
_lists = index_by_time(KNOWN)
MISSED = Query(
    requires="fencing.scheduled",
    sql="""
select id, ts, node, fields->>'target' as target from event s
where kind = 'fencing.scheduled' and regexp_matches(text, 'no longer part of the cluster|un-?expectedly (?:down|lost)')
  and not regexp_matches(text, '^(Remote|Guest) node') and not exists (
    select 1 from event r where r.fields->>'target' = s.fields->>'target' and (r.kind in ('fencing.succeeded',
      'fenced.succeeded', 'fencing.failed', 'fenced.failed', 'fencing.result', 'fencing.gave_up', 'fencing.no_device',
      'fencing.confirmed_by_hand', 'fencing.query_timed_out', 'fencing.all_failed')))
order by ts nulls first, id
""",
)
TROUBLE = ("totem.token_lost", "totem.left_without_leave", "node.unclean", "fencing.scheduled", "fencing.planned")
STOPPING = ("cib.peer_stopping", "controller.peer_stopped", "attrd.set", "cpg.left")
WHY_GONE = ("MEM402", "ORD109", "ORD101", "FEN601", "FEN604", "FEN606", "SYS955", "MEM408")


@rule(
    "MEM407",
    "peer-lost",
    "error",
    reads=(
        "totem.membership_formed",
        "plugin.membership_stable",
        "clm.members_left",
        "heartbeat.node_dead",
        "dc.left",
        "cpg.left",
        "node.state",
        "node.status",
    ),
)
def peer_lost(store: Store) -> Iterator[Finding]:
    """Report lost members, by lost node, unless a planned stop or a partition explains the loss."""
    stops = PlannedStops(store, map_member_names(store))
    divided = [(group[0].ts, group[-1].ts, {loss.observer for loss in group}) for group in find_partitions(store)]
    apart = {(loss.observer, loss.peer, loss.ts) for group in find_partitions(store) for loss in group}
    groups: dict[str, list[list[MemberLoss]]] = defaultdict(list)
    for loss in list_member_losses(store):
        if (
            (loss.observer, loss.peer, loss.ts) in apart
            or loss.back <= loss.ts
            or stops.was_stopping(loss.peer, loss.ts)
        ):
            continue
        if any(begin - 20 <= loss.ts <= end + 20 and loss.peer in sides for begin, end, sides in divided):
            continue
        mine = groups[loss.peer]
        if (
            mine
            and mine[-1][-1].back > loss.ts
            and _afterwards(store).issuperset(loss.events)
            and loss.ts - mine[-1][-1].ts > EPISODE
        ):
            continue  # it is still gone
        if mine and loss.ts - mine[-1][-1].ts <= EPISODE:
            mine[-1].append(loss)
        else:
            mine.append([loss])
    for group in _together([one for mine in groups.values() for one in mine], store):
        yield _doubt_loss(store, _finding(store, group), stops)
    if not groups and not divided and is_excerpt(store):
        yield from _missed(store)


def _doubt_loss(store: Store, finding: Finding, stops: PlannedStops) -> Finding:
    """Return a loss as a warning if the node is known only by its ID, and may be one that had just been stopped."""
    if finding.at is None or finding.node is None or not finding.node.startswith("node "):
        return finding
    identified = {*map_member_names(store).values()}
    stopped = [node for node in stops.list_stopping(finding.at, ORDERLY_LEAVE_S, after=0) if node not in identified]
    stopped = [node for node in stopped if node not in finding.nodes and not node.startswith("node ")]
    if len(stopped) != 1:
        return finding
    title = (
        f"No leave message arrived from {finding.node} at {clock(finding.at)}, just after {stopped[0]} had been "
        "stopped cleanly. The logs do not show whether they are the same node."
    )
    extra = {"stopped": stopped[0]}
    return replace(finding, title=title, severity="warning", confidence=UNSURE, variant="after-stop", extra=extra)


def _missed(store: Store) -> Iterator[Finding]:
    """Nodes that the scheduler wants to fence as lost, where a few lines show neither the loss nor the fencing."""
    told: set[str] = set()
    for row in store.rows(MISSED):
        if row.target in told or row.target == row.node:
            continue
        told.add(row.target)
        when = f" at {clock(row.ts)}" if row.ts is not None else ""
        yield Finding(
            row.target,
            f"{row.target} was missing from the cluster{when} and was due to be fenced. No result was logged.",
            at=row.ts,
            evidence=(row.id,),
            nodes=tuple(name for name in (row.target, row.node) if name),
            confidence=0.8,
        )


def _together(groups: list[list[MemberLoss]], store: Store) -> Iterator[list[MemberLoss]]:
    """What one node lost in one moment is one loss, if none of the lost nodes has logs: then it may be the lost one."""
    logged = {row.name for row in store.table("node") if row.has_logs}
    at_once: dict[tuple[str, float], list[list[MemberLoss]]] = defaultdict(list)
    for group in groups:
        alone = len({loss.observer for loss in group}) == 1 and group[0].peer not in logged
        key = (group[0].observer if alone else group[0].peer, group[0].ts)
        at_once[key].append(group)
    for same in at_once.values():
        yield [loss for group in same for loss in group]


def _finding(store: Store, group: list[MemberLoss]) -> Finding:
    first, last = min(loss.ts for loss in group), max(loss.ts for loss in group)
    peers, witnesses = (
        sorted({loss.peer for loss in group}),
        sorted({loss.observer for loss in group if loss.observer}),
    )
    at, until = get_real_time(first), get_real_time(last)
    own = [event for loss in group for event in loss.events]
    known = any(loss.unexpected for loss in group)
    usual = not known and len(peers) == 1 and _as_in_shutdown(store, peers[0], own, first)
    echoes: list[int] = []
    lists: list[int] = []
    if at and until:
        told = (_echoes(store).between([peer], at - 1, until + 4)[:MOST_ECHOES] for peer in peers)
        echoes = [row.id for rows in told for row in rows]
        lists = [row.id for row in _lists(store).between(witnesses, at - 1, at + 1.5)]
    return Finding(
        peers[0] if len(peers) == 1 else None,
        f"{peers[0]} left the cluster at {clock(at)}, possibly in a clean shutdown."
        if usual
        else _title(store, group, peers, witnesses, at),
        at=at,
        until=until if last - first > 2 else None,
        evidence=tuple(dict.fromkeys((*own, *lists, *echoes))),
        nodes=(*peers, *witnesses),
        severity=None if known else "info" if usual else "warning",
        confidence=SURE if known else UNSURE,
        extra=_describe_loss(store, group, at),
    )


def _describe_loss(store: Store, group: list[MemberLoss], at: float | None) -> dict[str, str]:
    """Return the values for the post-mortem, if the logs show that a member was lost unexpectedly at that time."""
    is_late = all(event in _afterwards(store) for loss in group for event in loss.events)
    if at is None or is_late or not any(loss.unexpected for loss in group):
        return {}
    if was_never_seen(store, group[0].observer, group[0].peer, at):
        return {"outcome": "stayed out"}
    is_brief = max(loss.back for loss in group) - group[0].ts < 1
    returned = " and rejoined within a second" if is_brief else ""
    return {"outcome": "dropped out", "manner": f"without a clean shutdown{returned}"}


def _as_in_shutdown(store: Store, peer: str, proofs: list[int], ts: float) -> bool:
    """Whether an excerpt shows a step of the peer's shutdown, or only that its daemons left their process groups."""
    if store.has(*TROUBLE):
        return False
    near_by = (event for event in store.events(*STOPPING) if event.ts is None or -EPISODE <= event.ts - ts <= 1)
    if any(event.fields.get("node") == peer and _stops(event) for event in near_by):
        return True
    return all(map(_of_a_daemon, store.known(set(proofs)).values()))


def _stops(event: Event) -> bool:
    if event.kind == "attrd.set":  # the time of the request
        return event.fields.get("name") == "shutdown" and event.fields.get("new", "").lstrip("0").isdigit()
    if event.kind == "controller.peer_stopped":
        return is_completed_shutdown(event)
    return event.kind != "cpg.left" or "cpg_leave" in event.text


def _of_a_daemon(event: Event) -> bool:
    """These daemons call a node lost as soon as their own peer there exits."""
    by_itself = daemons.get_role(event.daemon) in ("attrd", "cib", "fencer")
    return by_itself or event.kind == "cpg.left" or event.text.startswith("Our peer on the DC")


def _title(store: Store, group: list[MemberLoss], peers: list[str], witnesses: list[str], at: float | None) -> str:
    if len(peers) > 1:
        return (
            f"{listing(witnesses) or 'A node'} lost {listing(peers)} at {clock(at)}. Either it was isolated, "
            "or they failed."
        )
    late = at is not None and all(event in _afterwards(store) for loss in group for event in loss.events)
    if not any(loss.unexpected for loss in group):
        if late:
            return f"{peers[0]} was unclean at {clock(at)}, but the log does not show whether it had left."
        return f"{peers[0]} left the cluster at {clock(at)}. The log does not show whether it was shut down."
    if at is not None and was_never_seen(store, group[0].observer, peers[0], at):
        return f"{peers[0]} was declared dead at {clock(at)} and had not been seen since Heartbeat started."
    back = max(loss.back for loss in group)
    returned = f" and was back at {clock(get_real_time(back))}" if back < FOREVER and get_real_time(back) else ""
    returned = " and was back within a second" if returned and back - group[0].ts < 1 else returned
    went_on = "took over its resources" if was_taken_over(store, peers[0], at) else "continued without it"
    rest = f", and {listing(witnesses)} {went_on}" if witnesses and not returned else ""
    when = f"{'before' if late else 'at'} {clock(at)}"
    return f"{peers[0]} dropped out of the cluster without a clean shutdown {when}{returned or rest}."


@once
def _afterwards(store: Store) -> set[int]:
    """Lines that deal with a lost node, any time after the loss."""
    return {event.id for event in store.events(*VICTIM_KINDS, "node.unclean")}


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report nodes that were offline and unclean, unless they ran on the other side of a split."""
    for fact in facts_about(store, "node", "unclean"):
        if not fact.says_online and not _runs_beyond_split(store, fact):
            finding = status_finding(fact, fact.name, f"{fact.name} was offline and unclean", variant="unclean")
            candidate = status_candidate(store, fact, finding, WHY_GONE)
            # A node may be unclean because it never started well: what its logs say of that is the fault.
            yield candidate._replace(merge=candidate.merge._replace(by_any="error"))


def _runs_beyond_split(store: Store, unclean: Stated) -> bool:
    """Return whether a node that missed the observer at that time showed the unclean one as online."""
    others = [one for one in facts_about(store, "node") if are_simultaneous(one, unclean)]
    apart = {one.snapshot for one in others if one.name == unclean.host and one.state in ("offline", "unclean")}
    return any(one.snapshot in apart and (one.name, one.state) == (unclean.name, "online") for one in others)
