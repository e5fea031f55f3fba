"""A database ran with two primaries.

## What it finds
A secondary became primary without the cluster, while the cluster's own primary ran: by the monitor's result, an
attribute or a line of the database. In maintenance that is not known. DRBD has RSC809.

## Why it matters
Each copy can have writes that the other lacks. When one of them returns as the secondary, its own are discarded.

## What to do
1. [changes] Find out whether clients wrote to both primaries, and take what is missing from a backup of the other.
"""

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.replication.primaries import VARIANT, list_second_primaries
from pcmklog.store import Store
from pcmklog.words import clock


@rule("RSC821", "two-primaries", "critical")
def two_primaries(store: Store) -> Iterator[Finding]:
    """Report each second primary."""
    for one in list_second_primaries(store):
        yield Finding(
            one.node,
            f"{one.resource} had two primaries at {clock(one.at)}, when {one.node} became primary "
            f"in addition to {one.primary}.",
            at=one.at,
            evidence=(one.proof,),
            variant=VARIANT,
            resources=(one.resource,),
            extra={"primary": one.primary},
        )
