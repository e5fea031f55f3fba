"""A stop had to wait, because something still used its file system.

## What it finds
A file system that its agent could unmount only after 20 seconds or more of attempts. A stop that failed is reported as
RSC801. It is an error if the wait prolonged the outage of a move or a restart.

## Why it matters
The services on the file system have stopped by then, and no other node can start them. If the wait outlasts the stop
timeout, the node is fenced.

## What to do
1. [reads] While <resource> runs, see what uses it beside the cluster's services:
   @list-mount-users
2. [changes] Make that a resource which starts after <resource>, or keep it off that file system.
"""

from collections.abc import Iterator

from pcmklog.common.windows import MOVE_S
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.resources.tables import list_outages
from pcmklog.store import Store
from pcmklog.words import clock, duration


@rule("ORD115", "unmount-held", "warning", reads=("agent.unmounted",))
def unmount_held(store: Store) -> Iterator[Finding]:
    """Report each such stop at its end."""
    from pcmklog.state.storage.unmounts import list_held_unmounts  # noqa: PLC0415 - only with a file system

    for held in list_held_unmounts(store):
        yield Finding(
            held.node,
            f"The stop of {held.resource} on {held.node} waited {duration(held.ended - held.began)}, until "
            f"{clock(held.ended)}, because {held.folder} was busy.",
            at=held.ended,
            evidence=held.events,
            resources=(held.resource,),
            operation="stop",
            severity="error" if _has_delayed_start(store, held.resource, held.ended) else None,
        )


def _has_delayed_start(store: Store, resource: str, unmounted: float) -> bool:
    """Return whether the file system was mounted nowhere else, and was needed again at once."""
    own = (row for row in list_outages(store) if row.resource == resource and not row.is_partial)
    return any(row.ended is not None and row.began <= unmounted <= row.ended <= unmounted + MOVE_S for row in own)
