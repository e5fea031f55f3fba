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

from collections.abc import Iterator
from dataclasses import replace
from math import inf

from pcmklog.common.windows import MEMBER_LIST_DELAY_S, ROUNDING_S, SAME_MOMENT_S, SAME_RESULT_S
from pcmklog.database.near import index_by_time
from pcmklog.detectors.status import facts_about, status_candidate, status_finding
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.events import name_entry, select_entries
from pcmklog.rules.engine.limit import MAX_EVIDENCE
from pcmklog.state.membership.heartbeat import was_never_seen, was_taken_over
from pcmklog.state.status.status_facts import Stated, are_simultaneous
from pcmklog.state.virtual_time import get_real_time
from pcmklog.store import Store
from pcmklog.timeline.dropouts import DEPARTURES, Dropout, list_member_dropouts, pair_dropouts
from pcmklog.words import clock, listing

LOW_CONFIDENCE = 0.6  # the logs show that a node is gone, but not how it left
EXPLAINED_BY = ("MEM402", "ORD109", "ORD101", "FEN601", "FEN604", "FEN606", "SYS955", "MEM408")
"""The rules whose findings make it unnecessary to report that status output shows the node as unclean."""

_index_member_lists = index_by_time("""
select id, node, ts from event where kind in ('quorum.sync_left', 'quorum.members', 'plugin.membership_transitional')
""")
# The lines in which Pacemaker's daemons take note of the loss.  Their `node` is the lost node.
_index_reactions = index_by_time("""
select id, fields->>'node' as node, ts from event
where node <> fields->>'node' and (kind in ('plugin.member_lost', 'cpg.left', 'node.peer_left', 'dc.left')
  or (kind in ('node.state', 'node.status') and fields->>'state' in ('lost', 'offline')))
""")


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
    """Report lost members, unless a planned stop or a partition explains the loss."""
    departures = select_entries(store, *DEPARTURES, with_routine=True)
    for entry, dropout in pair_dropouts(departures, list_member_dropouts(store)):
        finding = Finding(
            dropout.peers[0] if len(dropout.peers) == 1 else None,
            _write_title(store, dropout),
            at=get_real_time(dropout.first),
            until=get_real_time(dropout.last) if dropout.last - dropout.first > SAME_MOMENT_S else None,
            evidence=_list_evidence(store, dropout),
            nodes=(*dropout.peers, *sorted(dropout.witnesses)),
            entry=name_entry(entry),
        )
        yield _rate(store, finding, dropout)


def _write_title(store: Store, dropout: Dropout) -> str:
    peer, time = listing(dropout.peers), clock(get_real_time(dropout.first))
    if len(dropout.peers) > 1:
        witness = listing(dropout.witnesses) or "A node"
        return f"{witness} lost {peer} at {time}. Either it was isolated, or they failed."
    if dropout.stopped_node:
        return (
            f"No leave message arrived from {peer} at {time}, just after {dropout.stopped_node} had been "
            "stopped cleanly. The logs do not show whether they are the same node."
        )
    if not dropout.is_unexpected:
        return _write_uncertain_title(dropout, peer, time)
    if _has_never_joined(store, dropout):
        return f"{peer} was declared dead at {time} and had not been seen since Heartbeat started."
    when = f"before {time}" if _is_dated_late(dropout) else f"at {time}"
    return f"{peer} dropped out of the cluster without a clean shutdown {when}{_describe_outcome(store, dropout)}."


def _write_uncertain_title(dropout: Dropout, peer: str, time: str) -> str:
    """Return the title for an excerpt that shows that a node was gone, but not how it left."""
    if dropout.resembles_shutdown:
        return f"{peer} left the cluster at {time}, possibly in a clean shutdown."
    if _is_dated_late(dropout):
        return f"{peer} was unclean at {time}, but the log does not show whether it had left."
    return f"{peer} left the cluster at {time}. The log does not show whether it was shut down."


def _describe_outcome(store: Store, dropout: Dropout) -> str:
    """Return the end of the title, which says when the peer was back or else what the other nodes did."""
    if dropout.back < inf and get_real_time(dropout.back) is not None:
        return " and was back within a second" if _is_brief(dropout) else f" and was back at {clock(dropout.back)}"
    if not dropout.witnesses:
        return ""
    has_taken_over = was_taken_over(store, dropout.peers[0], get_real_time(dropout.first))
    reaction = "took over its resources" if has_taken_over else "continued without it"
    return f", and {listing(sorted(dropout.witnesses))} {reaction}"


def _rate(store: Store, finding: Finding, dropout: Dropout) -> Finding:
    """Return a finding with its severity, and with the values that its post-mortem may state."""
    if dropout.stopped_node:
        extra = {"stopped": dropout.stopped_node}
        return replace(finding, severity="warning", confidence=LOW_CONFIDENCE, variant="after-stop", extra=extra)
    if not dropout.is_unexpected:
        severity = "info" if dropout.resembles_shutdown else "warning"
        return replace(finding, severity=severity, confidence=LOW_CONFIDENCE)
    if finding.at is None or dropout.is_late:  # a post-mortem could not say when the node dropped out
        return finding
    if _has_never_joined(store, dropout):
        return replace(finding, extra={"outcome": "stayed out"})
    rejoined = " and rejoined within a second" if _is_brief(dropout) else ""
    return replace(finding, extra={"outcome": "dropped out", "manner": f"without a clean shutdown{rejoined}"})


def _is_dated_late(dropout: Dropout) -> bool:
    return dropout.is_late and get_real_time(dropout.first) is not None


def _is_brief(dropout: Dropout) -> bool:
    return dropout.back - dropout.first < ROUNDING_S


def _has_never_joined(store: Store, dropout: Dropout) -> bool:
    """Return whether a starting Heartbeat declared a peer dead because that peer never answered."""
    return any(was_never_seen(store, node, dropout.peers[0], dropout.first) for node in dropout.witnesses[:1])


def _list_evidence(store: Store, dropout: Dropout) -> tuple[int, ...]:
    """Return the reports of the loss, the lists of the remaining members, and the reactions of Pacemaker."""
    since = dropout.first - ROUNDING_S
    lists = _index_member_lists(store).between(dropout.witnesses, since, dropout.first + MEMBER_LIST_DELAY_S)
    reactions = _index_reactions(store).between(dropout.peers, since, dropout.last + SAME_RESULT_S)
    return tuple(dict.fromkeys((*dropout.events, *(row.id for row in (*lists, *reactions[:MAX_EVIDENCE])))))


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report nodes that were offline and unclean, unless they ran on the other side of a split."""
    for fact in facts_about(store, "node", "unclean"):
        if not fact.says_online and not _runs_beyond_split(store, fact):
            finding = status_finding(fact, fact.name, f"{fact.name} was offline and unclean", variant="unclean")
            candidate = status_candidate(store, fact, finding, EXPLAINED_BY)
            # A node can be unclean because it never started properly.  The errors in its logs are then the fault.
            yield candidate._replace(merge=candidate.merge._replace(by_any="error"))


def _runs_beyond_split(store: Store, unclean: Stated) -> bool:
    """Return whether other output of that time shows the unclean node as online, and the reporting node as gone."""
    facts = [fact for fact in facts_about(store, "node") if are_simultaneous(fact, unclean)]
    other_side = {fact.snapshot for fact in facts if fact.name == unclean.host and fact.state in ("offline", "unclean")}
    return any(fact.snapshot in other_side and (fact.name, fact.state) == (unclean.name, "online") for fact in facts)
