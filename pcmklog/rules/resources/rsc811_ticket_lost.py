"""A site lost a booth ticket.

## What it finds
A booth daemon that withdrew a ticket from its own site because it could not reach a majority of the booth members, or
because another site had the ticket.

## Why it matters
Services that depend on the ticket are stopped, demoted or fenced (`loss-policy` of their constraint). They run nowhere
until a site has the ticket again.

## What to do
1. [asks] Check which site has the ticket now:
   @show-tickets
2. [asks] Check the connection from this site to the other sites and the arbitrator (UDP port 9929).
3. [goal: grant-ticket] the sites are connected again, and one of them has the ticket.
"""

from collections.abc import Iterator

from pcmklog.common.windows import BURST_GAP_S, LEAD_UP_S
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.state.disruptions import split_episodes
from pcmklog.store import Store
from pcmklog.words import clock, listing


@rule("RSC811", "ticket-lost", "error", reads=("ticket.lost", "ticket.granted"))
def ticket_lost(store: Store) -> Iterator[Finding]:
    """Report lost tickets; what one node logs within a minute is one finding."""
    alone = list(store.events("ticket.not_answered"))
    for node, lost in split_episodes(store, store.events("ticket.lost"), BURST_GAP_S):
        at = lost[0].ts
        before = [e.id for e in alone if e.node == node and e.ts and at and at - LEAD_UP_S <= e.ts <= at]
        taken = any("live at" in event.text or "granted to" in event.text for event in lost)
        why = "another site had it" if taken else "booth could not reach a majority of its members"
        tickets = listing(event.fields["ticket"] for event in lost)
        yield Finding(
            node,
            f"The site of {node} lost ticket {tickets} at {clock(at)}: {why}.",
            at=at,
            evidence=(*(event.id for event in lost[:MAX_REPEATS]), *before[-3:]),
            resources=tuple(dict.fromkeys(event.fields["ticket"] for event in lost)),
        )
