"""Find the stops that follow from another event: from a colocation, or from a timeout of Pacemaker's own start."""

from collections.abc import Sequence

from pcmklog.common.windows import FAILBACK_S, REACTION_S, ROUNDING_S, SAME_MOMENT_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import make_row
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.state.resources.outage_reasons import was_changed_manually
from pcmklog.state.resources.tables import Outage, date_by_request
from pcmklog.state.sequences.failed_starts import list_failed_starts
from pcmklog.state.sequences.start_failure import FailureKind
from pcmklog.store import Store

COLOCATION = "colocation with "
"""The beginning of the reason that the scheduler logs for such a stop."""


def map_colocation_stops(store: Store, outages: Sequence[Outage]) -> dict[Outage, str]:
    """Return each such outage with the resource on which its own resource depends."""
    plans = TimeIndex(
        make_row(id=event.id, node=strip_instance(event.fields["rsc"]), ts=event.ts, reason=reason)
        for event in store.events("resource.stop_planned")
        if event.ts is not None and (reason := event.fields.get("reason", "")).startswith(COLOCATION)
    )
    found = {}
    for outage in outages:
        requested = date_by_request(outage).began
        plan = plans.first(outage.resource, requested - REACTION_S, requested + SAME_MOMENT_S)
        if plan and outage.cause == "stopped":
            found[outage] = strip_instance(plan.reason.removeprefix(COLOCATION))
    return found


def map_timeout_outages(store: Store, outages: Sequence[Outage]) -> dict[Outage, int]:
    """Return the stops in such a shutdown and the moves straight back, each with the event of the timeout.

    The outages must be in order of time.
    """
    starts = (start for start in list_failed_starts(store) if start.kind is FailureKind.UNIT_TIMED_OUT)
    timeouts = TimeIndex(make_row(id=start.event, node=start.node, ts=start.at) for start in starts)
    found: dict[Outage, int] = {}
    previous: dict[tuple[str, str], Outage] = {}
    for row in outages:
        before = previous.get((row.resource, row.role))
        previous[row.resource, row.role] = row
        if row.cause != "stopped" or row.source is None:
            continue
        if (event := _find_timeout(store, timeouts, row.source, row.began)) is not None:
            found[row] = event
        elif before is not None and before in found and _is_move_back(store, row, before):
            found[row] = found[before]
    return found


def _find_timeout(store: Store, timeouts: TimeIndex, node: str, at: float) -> int | None:
    """Return the event of the timeout that began the shutdown in which a node was at a time."""
    run = find_shutdown(store, node, at + ROUNDING_S, ROUNDING_S)
    if run is None or run.stopping is None:
        return None
    near = timeouts.between([node], run.stopping - SAME_MOMENT_S, run.stopping + ROUNDING_S)
    return int(near[0].id) if near else None


def _is_move_back(store: Store, move: Outage, before: Outage) -> bool:
    """Return whether the cluster itself soon moved a service back to the node that it had left."""
    if before.ended is None or move.destination != before.source:
        return False
    return move.began - before.ended <= FAILBACK_S and not was_changed_manually(store, move.began)
