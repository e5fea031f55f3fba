"""An application had no licence on this node.

## What it finds
Messages of the agent appserver about a missing licence.

## Why it matters
The start fails on this node, and the resource moves.

## What to do
Copy the licence to every node that may run the resource.
"""

from pcmklog.model import Finding
from pcmklog.rule import rule


@rule("LIC001", "licence-missing", "error", reads=("site.licence_missing",))
def licence_missing(store):
    for event in store.events("site.licence_missing"):
        yield Finding(
            event.node,
            f"{event.fields['product']} had no licence on {event.node}.",
            at=event.ts,
            evidence=(event.id,),
        )
