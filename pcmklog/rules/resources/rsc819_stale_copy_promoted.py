"""A database was promoted on a copy that lacked writes.

## What it finds
The cluster promoted a secondary that had stopped following its primary before that went down. With SAP HANA this is
also so if sudo had not let the hook report it. DRBD has RSC809.

## Why it matters
Only the former primary has the last writes. When it returns as the secondary, they are discarded.

## What to do
1. [changes] Back up the data of the former primary before it is started, cleaned up or rebuilt. Then take from that
   backup what the new primary lacks.
"""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.replication.takeovers import VARIANT, list_takeovers
from pcmklog.store import Store
from pcmklog.words import clock


@rule("RSC819", "stale-copy-promoted", "critical")
def stale_copy_promoted(store: Store) -> Iterator[Finding]:
    """Report each promotion of a copy that was behind."""
    for outage, ground, sign, _ in list_takeovers(store):
        if ground == "behind" and sign and outage.ended:
            yield Finding(
                outage.target,
                f"{outage.resource} was promoted on {outage.target} at {clock(outage.ended)}, although that copy had "
                f"not followed {outage.source} since {clock(sign.ts)}.",
                at=outage.ended,
                evidence=(sign.proof, *filter(None, [outage.ended_event])),
                variant=VARIANT,
                nodes=(outage.source,),
                resources=(outage.resource,),
            )
