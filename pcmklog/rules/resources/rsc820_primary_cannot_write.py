"""The primary of a database could not store its data, and its monitor did not notice.

## What it finds
Lines with which the primary of a replicated database reports that it cannot write, as the file of its service has them.
If an operation of that resource fails there within two minutes, that failure is reported in their place.

## Why it matters
The database may refuse or hold all writes while the cluster shows it as healthy. No node takes over.

## What to do
1. [changes] Check whether the database accepts writes, and fix the reported problem on its node. If a file system is
   full, do not delete the database's data files or transaction logs. Check the free space:
   @show-free-space
"""

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.replication.stalls import VARIANT, list_stalls
from pcmklog.store import Store
from pcmklog.words import clock


@rule("RSC820", "primary-cannot-write", "error")
def primary_cannot_write(store: Store) -> Iterator[Finding]:
    """Report each series of such lines."""
    for primary, first, last, end in list_stalls(store):
        lead = f"The primary of {primary.resource} on {first.node} could not store its data at {clock(first.ts)}"
        yield Finding(
            first.node,
            f"{lead}, and the cluster did not notice.",
            at=first.ts,
            until=(end or last).ts,
            evidence=tuple(dict.fromkeys((first.proof, last.proof))),
            variant=VARIANT,
            resources=(primary.resource,),
        )
