"""A database was promoted on a copy that lacked writes, or ran with two primaries.

## What it finds
- The cluster promoted a secondary that had stopped following its primary before that went down. With SAP HANA this is
  also so if sudo had not let the hook report it.
- A secondary became primary without the cluster, while the cluster's own primary ran. In maintenance that is not known.

DRBD has RSC809.

## Why it matters
Each copy can have writes that the other lacks. When one of them returns as the secondary, its own are discarded.

## What to do
1. [changes] Back up the data on both nodes before either is started, cleaned up or rebuilt. Then decide which copy
   counts, and take from the backup of the other what it lacks.
"""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.replication import primaries, takeovers
from pcmklog.store import Store
from pcmklog.words import clock


@rule("RSC819", "copies-diverged", "critical")
def copies_diverged(store: Store) -> Iterator[Finding]:
    """Report each promotion of a stale copy, and each second primary."""
    for outage, ground, sign, _ in takeovers.list_takeovers(store):
        if ground == "behind" and sign and outage.ended:
            yield Finding(
                outage.target,
                f"{outage.resource} was promoted on {outage.target} at {clock(outage.ended)}, although that copy had "
                f"not followed {outage.source} since {clock(sign.ts)}.",
                at=outage.ended,
                evidence=(sign.proof, *filter(None, [outage.ended_event])),
                variant=takeovers.VARIANT,
                nodes=(outage.source,),
                resources=(outage.resource,),
            )
    for one in primaries.list_second_primaries(store):
        yield Finding(
            one.node,
            f"{one.resource} had two primaries at {clock(one.at)}: {one.node} became one beside {one.primary}.",
            at=one.at,
            evidence=(one.proof,),
            variant=primaries.VARIANT,
            resources=(one.resource,),
            extra={"primary": one.primary},
        )
