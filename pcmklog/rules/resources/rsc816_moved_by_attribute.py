"""A service had to leave a node whose attribute or promotion score got worse.

## What it finds
A service that the cluster stopped or demoted without a request and without a failure, within 90 seconds after an
attribute of its node changed: one that a resource sets, such as ping or ethmonitor, or a `#health` attribute. A
location rule or node-health-strategy scores the node lower with the new value, or another has the best promotion score.
The first value after a node's start and the removal of an attribute do not count. If no node was left, it is RSC810.

## Why it matters
The service was interrupted, although no operation failed. While the attribute keeps its value, the node may be unable
to take the service back.

## What to do
1. [changes] Fix the condition that the attribute measures, such as the path to the ping targets, a link, disk space,
   memory or load. Do not set the attribute manually. Check the cluster status:
   @show-status
"""

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.resources.evictions import VARIANT, find_evictions
from pcmklog.store import Store
from pcmklog.words import clock


@rule("RSC816", "moved-by-attribute", "warning")
def moved_by_attribute(store: Store) -> Iterator[Finding]:
    """Report each change of an attribute that drove services off its node."""
    for eviction in find_evictions(store):
        first, change = eviction.outages[0], eviction.change
        owner = f" of {change.node}" * (change.node != first.source)
        yield Finding(
            first.source,
            f"{first.parent or first.resource} had to leave {first.source} at {clock(first.began)}, because the node "
            f"attribute {change.name}{owner} had changed from {change.old or '(unset)'} to {change.value}.",
            at=first.began,
            evidence=(change.proof, *filter(None, (first.began_event, first.ended_event)), eviction.line),
            variant=VARIANT,
            resources=tuple(dict.fromkeys(row.resource for row in eviction.outages)),
        )
