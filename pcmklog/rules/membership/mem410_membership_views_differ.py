"""Two nodes disagreed about who is a member.

## What it finds
One membership (the same ring id at the same time) with different lists of members on two nodes.

## Why it matters
The nodes may decide differently which node is fenced and where resources run.

## What to do
1. [reads] Save the flight recorder before anything is restarted:
   @save-blackbox
2. [asks] Look for node ids that two nodes share (CFG703), for two clusters with one address and port, and for
   different versions of Corosync (VER307).
3. [goal: restart-all-nodes] all nodes run an updated Corosync, and have formed a new membership.
"""

from collections import defaultdict
from collections.abc import Iterator

from pcmklog.common.windows import MEMBER_LIST_DELAY_S, SAME_LOSS_S
from pcmklog.model import DatedEvent, Finding
from pcmklog.rule import rule
from pcmklog.state.membership.members import map_node_ids, resolve_node_ids
from pcmklog.store import Store
from pcmklog.words import clock, listing


@rule("MEM410", "membership-views-differ", "critical", reads=("quorum.members",))
def membership_views_differ(store: Store) -> Iterator[Finding]:
    """Report nodes that logged different lists of members for the same ring id."""
    known = map_node_ids(store)
    formed: dict[str, DatedEvent] = {}
    views: dict[str, list[tuple[DatedEvent, frozenset[str]]]] = defaultdict(list)
    for event in store.dated_events("totem.membership_formed", "quorum.members"):
        if event.node is None:
            continue
        if event.kind == "totem.membership_formed":
            formed[event.node] = event
            continue
        ring = formed.pop(event.node, None)
        if ring is not None and ring.fields.get("ring") and event.ts - ring.ts <= MEMBER_LIST_DELAY_S:
            views[ring.fields["ring"]].append((event, frozenset(resolve_node_ids(event.fields.get("members"), known))))
    for ring_id, seen in views.items():
        first, members = seen[0]
        other = next((view for view in seen[1:] if view[1] != members and view[0].node != first.node), None)
        if other is not None and abs(other[0].ts - first.ts) <= SAME_LOSS_S:
            yield Finding(
                None,
                f"{first.node} and {other[0].node} disagreed about the members at {clock(first.ts)}: "
                f"{listing(sorted(members))} or {listing(sorted(other[1]))} (ring id {ring_id}).",
                at=first.ts,
                evidence=(first.id, other[0].id),
                nodes=tuple(sorted({first.node or "", other[0].node or ""})),
            )
