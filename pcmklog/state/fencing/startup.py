"""Whether two nodes had met before one fenced the other: what tells startup fencing, and a loop, from other fencing."""

from collections.abc import Sequence
from math import inf

from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import add_columns, get_first_field, make_row
from pcmklog.state.fencing.lines import FencingLine
from pcmklog.state.nodes.intervals import group_intervals, select_intervals
from pcmklog.state.sequences.daemon_run import read_runs
from pcmklog.store import Row, Store, once

UNSEEN = "has not been seen"
UNCLEAN = "node is unclean"
"""What the scheduler plans with where it has no reason: it takes a node for unclean until it has read its state."""


def is_startup_fencing(store: Store, plans: Sequence[FencingLine]) -> bool:
    """Return whether the scheduler's lines about a fencing are about a node that was no member since the DC started."""
    if any(UNSEEN in row.text for row in plans):
        return True
    if not plans or plans[0].ts is None or any(row.reason not in (None, UNCLEAN) for row in plans):
        return False
    dc, target, planned = plans[0].node or "", plans[0].target, plans[0].ts
    run = _index_controllers(store).last(dc, planned)
    if run is None or dc == target or (run.ended or inf) < planned:
        return False
    views = select_intervals(_get_views(store).get(dc, []), run.ts, planned)
    return not any(target in view.value.split(", ") for view in views) and not has_met(
        store, dc, target, run.ts, planned
    )


def has_met(store: Store, node: str, peer: str, since: float, until: float) -> bool:
    """Return whether one of two nodes logged the other as a member in a time range."""
    sightings = _index_sightings(store)
    return sightings.has(f"{node} {peer}", since, until) or sightings.has(f"{peer} {node}", since, until)


@once
def _get_views(store: Store) -> dict[str, list[Row]]:
    return group_intervals(store, "members")


@once
def _index_controllers(store: Store) -> TimeIndex:
    return TimeIndex(add_columns(run, ts=run.began) for run in read_runs(store) if run.role == "controller")


@once
def _index_sightings(store: Store) -> TimeIndex:
    """Index the times at which a node counted a peer as a member, by the two names."""
    views = (view for own in _get_views(store).values() for view in own)
    seen = [(view.node, peer, view.since) for view in views for peer in view.value.split(", ")]
    states = (event for event in store.events("node.state") if get_first_field(event, "state") == "member")
    seen += [(event.node, get_first_field(event, "node"), event.ts) for event in states]
    return TimeIndex(make_row(id=0, node=f"{node} {peer}", ts=ts) for node, peer, ts in seen)
