"""A database was promoted on a copy that lacked writes.

## What it finds
The cluster or a person promoted a secondary that had stopped following its primary before that went down. With SAP
HANA this is also so if the hook could not record that. DRBD has RSC809.

## Why it matters
Only the former primary has the last writes. When it returns as the secondary, they are discarded.

## What to do
1. [changes] Find out which writes the new primary lacks, and take them from a backup of the former primary.
"""

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.replication.takeovers import VARIANT, list_takeovers
from pcmklog.store import Store
from pcmklog.words import clock


@rule("RSC819", "stale-copy-promoted", "critical")
def stale_copy_promoted(store: Store) -> Iterator[Finding]:
    """Report each promotion of a copy that was behind."""
    for outage, ground, sign, by_hand in list_takeovers(store):
        seen = by_hand if by_hand and by_hand.is_seen else None
        node, at, proof = (
            (seen.node, seen.at, seen.proof) if seen else (outage.target, outage.ended, outage.ended_event)
        )
        if ground == "behind" and sign and at:
            lack = f"that copy had not followed {outage.source} since {clock(sign.ts)}"
            yield Finding(
                node,
                f"{outage.resource} was promoted {'manually ' if seen else ''}on {node} at {clock(at)}, although "
                f"{'its agent had found that copy outdated' if sign.shows == 'outdated' else lack}.",
                at=at,
                evidence=(sign.proof, *filter(None, [proof])),
                variant=VARIANT,
                nodes=(outage.source,),
                resources=(outage.resource,),
            )
