"""A constraint that an earlier move or ban command had left behind moved a service.

## What it finds
A service that the cluster moved to the node that a `cli-prefer-*` constraint names, or off the node that a `cli-ban-*`
constraint names, although no move had just been requested. The constraint has no lifetime. It already existed when the
service started on the node that it left, or five minutes before the move.

## Why it matters
The constraint stays in the configuration until it is removed, and it outweighs any finite stickiness. It
interrupts the service again whenever the preferred node returns.

## What to do
1. Unless the constraint <constraint> is meant to be permanent, remove it. If <resource> has no stickiness, Pacemaker
   may then move it once more:
   @clear-moves
"""

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from pcmklog.common.windows import ROUNDING_S
from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.state.config.origins import find_origin
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.state.placement.history import Input, find_input, load_cib, load_placement
from pcmklog.state.resources.tables import MOVES, Outage, date_by_request, group_by_service, list_outages, list_runs
from pcmklog.store import Store
from pcmklog.words import clock

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Location

LEFTOVER_S = 300.0  # a younger constraint may be a request that had to wait for slow stops


@rule("RSC822", "moved-by-leftover", "warning")
def moved_by_leftover(store: Store) -> Iterator[Finding]:
    """Report each completed move that such a constraint demanded."""
    moves = (row for row in list_outages(store) if row.reason in MOVES and row.target and not row.is_partial)
    for outages in group_by_service(moves):
        first = date_by_request(outages[0])
        current = find_input(store, first.began + ROUNDING_S) or find_input(store)
        constraint = _find_constraint(store, current, outages)
        if not (current and constraint) or _had_to_leave(store, current, first):
            continue
        if not _is_leftover(store, constraint, outages):
            continue
        name, target = constraint.resource, first.target or ""
        effect = f"pins it to {target}" if constraint.score > 0 else f"bans it from {first.source}"
        is_still_there = _find_constraint(store, find_input(store), outages) is not None
        yield Finding(
            None,
            f"{name} was moved to {target} at {clock(outages[0].began)}, because the constraint {constraint.id} from "
            f"an earlier move or ban command {effect}.",
            at=first.began,
            evidence=(Line(current.source, constraint.line), *filter(None, (first.began_event, first.ended_event))),
            nodes=(first.source, target),
            resources=tuple(dict.fromkeys(row.resource for row in outages)),
            extra={"resource": name, "service": name, "constraint": constraint.id, "target": target, "effect": effect},
            variant="" if is_still_there else "cleared",
        )


def _find_constraint(store: Store, chosen: Input | None, outages: Sequence[Outage]) -> Location | None:
    """Return the constraint of a move or ban command that demands a move, if a CIB has one."""
    from pcmklog.rules.checks.resources import list_leftovers  # noqa: PLC0415 - only for a bundle with a move

    cib = load_cib(store, chosen.source) if chosen else None
    if cib is None:
        return None
    for constraint in list_leftovers(cib):
        for row in outages:
            is_about_it = row.resource in cib.units(constraint.resource)
            is_demanded = constraint.scores.get(row.target or "", 0) > 0 or constraint.scores.get(row.source, 0) < 0
            if is_about_it and is_demanded:
                return constraint
    return None


def _had_to_leave(store: Store, current: Input, move: Outage) -> bool:
    """Return whether the service would have moved anyway, because its node was shutting down or in standby mode."""
    if find_shutdown(store, move.source, move.began):
        return True
    placement = load_placement(store, current.source) if current.is_exact else None
    reasons = placement.reasons(move.resource) if placement else ()
    return any(reason.node == move.source and reason.kind == "standby" for reason in reasons)


def _is_leftover(store: Store, constraint: Location, outages: Sequence[Outage]) -> bool:
    """Return whether a logged change or an earlier CIB proves that a constraint did not just request this move."""
    move = date_by_request(outages[0])
    own_runs = (run for run in list_runs(store) if (run.resource, run.node) == (move.resource, move.source))
    starts = (run.since for run in own_runs if run.since is not None and run.since < move.began)
    since = max([move.began - LEFTOVER_S, *starts])
    # A second command changes the constraint and keeps its ID, so the last change decides.
    if change := find_origin(store, [constraint.id], move.began):
        return change.ts <= since
    older = _find_constraint(store, find_input(store, since), outages)
    return older is not None and older.id == constraint.id
