"""A service was interrupted to move it back to a node that had rejoined.

## What it finds
A service that had left a node, and that the cluster stopped and moved back within a minute of that node's return,
without a request, because a location constraint prefers that node, or because it has neither a stickiness nor a
constraint and the cluster balances the load.
The move took ten seconds or more.

## Why it matters
Each reboot or failure of the preferred node causes two outages, and the second comes at an unplanned time.

## What to do
1. To keep services where they are running, set a stickiness that is higher than the scores of their location
   preferences:
   @set-resource-default name=resource-stickiness value=1000
"""

from bisect import bisect_right
from collections.abc import Iterator
from itertools import accumulate
from typing import TYPE_CHECKING

from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.state.resources.outage_reasons import find_long_failbacks
from pcmklog.store import Store
from pcmklog.words import clock, listing

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib, Location

STICKINESS = 1000  # that the advice sets


@rule("RSC814", "moved-back", "warning")
def moved_back(store: Store) -> Iterator[Finding]:
    """Report each such move that a location preference or the missing stickiness explains."""
    for outages in find_long_failbacks(store):
        first, node = outages[0], outages[0].target or ""
        chosen = find_input(store, first.began + 1) or find_input(store)
        cib = load_cib(store, chosen.source) if chosen else None
        if chosen and cib and (explanation := _explain_move(cib, first.resource, node)):
            reason, line = explanation
            yield Finding(
                None,
                f"{first.parent or first.resource} was moved back to {node} at {clock(first.began)}, after that node "
                f"rejoined: {reason}.",
                at=first.began,
                evidence=(*filter(None, (first.began_event, first.ended_event)), Line(chosen.source, line)),
                nodes=(first.source, node),
                resources=tuple(dict.fromkeys(row.resource for row in outages)),
            )


def _explain_move(cib: Cib, name: str, node: str) -> tuple[str, int] | None:
    """Return why a resource did not stay where it ran, and the line of the CIB that shows it."""
    if preferences := _list_deciding_preferences(cib, name, node):
        names = listing(location.id for location in preferences)
        what = f"constraints {names} together" if preferences[1:] else f"constraint {names}"
        return f"no stickiness outweighed the {what}", preferences[0].line
    resource = cib.resources.get(name)
    if resource is None or any(one.meta.number("resource-stickiness") for one in cib.resources.values()):
        return None
    placed = {one.resource for one in cib.locations}
    placed |= {end for one in cib.colocations for end in (one.resource, one.primary)}
    if any(one.id in placed or not placed.isdisjoint(one.children) for one in cib.ancestors(resource)):
        return None
    return "it has no stickiness, so the cluster was free to balance the load", resource.line


def _list_deciding_preferences(cib: Cib, resource: str, node: str) -> list[Location]:
    """Return the strongest preferences for a node, as many as it takes to outweigh the stickiness.

    There are none if the advised stickiness would not outweigh the first.  That of a group is the sum of its members'.
    """
    preferences = [row for row in cib.locations if resource in cib.units(row.resource) and row.scores.get(node, 0) > 0]
    preferences.sort(key=lambda location: -location.scores[node])
    if not preferences or preferences[0].scores[node] >= STICKINESS:
        return []
    members = {name for location in preferences for name in cib.units(location.resource)} & cib.resources.keys()
    stickiness = sum(cib.resources[name].meta.number("resource-stickiness") or 0 for name in members)
    totals = [*accumulate(location.scores[node] for location in preferences)]
    return preferences[: bisect_right(totals, stickiness) + 1]
