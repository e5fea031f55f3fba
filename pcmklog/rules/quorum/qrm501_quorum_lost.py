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

from collections.abc import Iterator
from dataclasses import replace
from math import inf

from pcmklog.common.windows import ROUNDING_S
from pcmklog.database.near import index_by_time
from pcmklog.detectors.status import facts_about, status_candidate, status_finding
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.events import name_entry, select_entries
from pcmklog.state.config.properties import find_change
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.readiness import is_quorum_ignored
from pcmklog.state.virtual_time import get_real_time
from pcmklog.store import Store
from pcmklog.timeline.quorum import QuorumLoss, map_quorum_losses
from pcmklog.words import clock, duration, listing

MAX_REPORTS = 8  # each daemon logs the same loss
NOT_REGAINED = (
    "Without quorum Pacemaker starts nothing on this node, and by default stops the services that run there. "
    "This log does not show whether it regained quorum."
)
_index_members = index_by_time(
    "select id, node, ts from event where kind in ('quorum.members', 'totem.membership_formed')"
)


@rule("QRM501", "quorum-lost", "critical", reads=("quorum.gained", "quorum.lost", "quorum.retained"))
def quorum_lost(store: Store) -> Iterator[Finding]:
    """Report each node's losses of quorum, from the first line about the loss to the return of quorum."""
    for entry in select_entries(store, "quorum-lost"):
        for proof in entry.proofs:  # one for each of the nodes that share the entry
            yield replace(_report_loss(store, map_quorum_losses(store)[proof]), entry=name_entry(entry))


def _report_loss(store: Store, loss: QuorumLoss) -> Finding:
    at, regained = get_real_time(loss.ts), get_real_time(loss.regained.ts) if loss.regained else None
    length = "" if at is None or regained is None else f" for {duration(regained - at)}"
    title = f"{loss.node or 'A node'} lost quorum at {clock(at)}{length}"
    members = _index_members(store).between([loss.node], loss.ts - ROUNDING_S, loss.ts + ROUNDING_S)
    finding = Finding(
        loss.node or None,
        f"{title}.",
        at=at,
        until=regained,
        evidence=tuple(line.id for line in (*loss.events[:MAX_REPORTS], *members)),
        explanation=NOT_REGAINED if regained is None else "",
    )
    if loss.is_of_new_member:
        title = f"{title}, until the members of a changed configuration had joined."
        return replace(finding, title=title, severity="info")
    if not loss.stopped_peers:
        return finding
    title = f"{title} when {listing(loss.stopped_peers)} {'were' if loss.stopped_peers[1:] else 'was'} shut down."
    if _is_ignored(store, loss.ts):
        return replace(finding, title=title, variant="policy-ignore", severity="warning", explanation="")
    return replace(finding, title=title, variant="peer-stopped")


def _is_ignored(store: Store, at: float) -> bool:
    """Return whether `no-quorum-policy` was `ignore` at a loss, and was not only set to that afterwards."""
    if change := find_change(store, "no-quorum-policy", at):
        return change.value == "ignore"
    return not find_change(store, "no-quorum-policy", inf) and is_quorum_ignored(store)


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
