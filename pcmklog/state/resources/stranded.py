"""Services that were stopped because their node was taken away, and that no other node started.

Every step of this may be clean, and no CIB need show it: the last Pacemaker calculates nothing after its own shutdown.
What tells it from the shutdown of a whole cluster is another node that stayed up, or came up, and did not take over.
"""

from collections.abc import Sequence
from math import inf
from typing import Literal, NamedTuple

from pcmklog.common.times import is_after, is_at_or_before, is_before, unknown_last
from pcmklog.common.windows import LEFT_DOWN_S, NOTABLE_WAIT_S, ROUNDING_S, SHUTDOWN_S
from pcmklog.state.dc_activity import read_dc_activity
from pcmklog.state.nodes.absences import Absence, find_absence
from pcmklog.state.nodes.intervals import get_value_at, group_intervals, select_intervals
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.state.resources.places import find_places
from pcmklog.state.resources.tables import NO_SERVICES, Outage, date_by_request, group_by_service, list_outages
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING, DaemonRunRow
from pcmklog.store import Store, once

# By which the Pacemaker of another node may have stopped earlier, in the shutdown of a cluster.
CLUSTER_SHUTDOWN_S = 60.0
MAX_EXAMINED = 100  # outages, the latest

Trigger = Literal["shutdown", "standby"]
Obstacle = Literal["no corosync", "no pacemaker", "pacemaker stopped", "unknown"]
"""Neither was started after a boot; only Corosync was started; Pacemaker was stopped on request; or both run."""
FORGOTTEN = ("no corosync", "no pacemaker")


class Spare(NamedTuple):
    """A node that was up and did not take over, with the event since which it could not."""

    node: str
    obstacle: Obstacle
    event: int | None = None


class Stranding(NamedTuple):
    """The outages that began when a node was shut down or put in standby; `event` shows that."""

    outages: tuple[Outage, ...]
    trigger: Trigger
    event: int | None
    spares: tuple[Spare, ...]

    @property
    def until(self) -> float | None:
        """When the last of the services was back; None if one is still down."""
        ends = [row.ended for row in self.outages if row.ended is not None]
        return max(ends) if len(ends) == len(self.outages) else None

    @property
    def is_forgotten(self) -> bool:
        """Whether a node was half started, which nobody can have wanted."""
        return any(spare.obstacle in FORGOTTEN for spare in self.spares)


@once
def find_stranded(store: Store) -> list[Stranding]:
    """Return the strandings in order of time: all that last, and past ones that nobody can have wanted."""
    own = (row for row in list_outages(store) if row.form not in NO_SERVICES and row.role == "started")
    waits = [rows for rows in group_by_service(own) if _is_clean_wait(store, rows)]
    found: dict[tuple[str, int | None], Stranding] = {}
    for one in filter(None, (_examine(store, rows) for rows in waits[-MAX_EXAMINED:])):
        if one.spares and (one.until is None or one.is_forgotten or _was_left_waiting(store, one)):
            known = found.get(key := (one.outages[0].source, one.event))
            found[key] = known._replace(outages=(*known.outages, *one.outages)) if known else one
    return [*found.values()]


def _is_clean_wait(store: Store, rows: Sequence[Outage]) -> bool:
    """Return whether a service was stopped cleanly, and is known to have run nowhere for longer than a move takes."""
    if any(row.cause != "stopped" or row.is_partial or row.is_removed or not row.is_end_seen for row in rows):
        return False
    if still_down := [row for row in rows if row.ended is None]:
        return all(find_places(store)[row.resource].state == "down" for row in still_down)
    stopped, requested = _find_wait(rows)
    return requested - stopped >= LEFT_DOWN_S or _was_dc_idle(store, rows)


def _find_wait(rows: Sequence[Outage]) -> tuple[float, float]:
    return max(row.stopped or row.began for row in rows), min(row.requested or row.ended or inf for row in rows)


def _was_dc_idle(store: Store, rows: Sequence[Outage]) -> bool:
    stopped, requested = _find_wait(rows)
    return (
        requested - stopped >= NOTABLE_WAIT_S
        and read_dc_activity(store).measure_idleness(stopped - ROUNDING_S, requested) >= NOTABLE_WAIT_S
    )


def _was_left_waiting(store: Store, stranding: Stranding) -> bool:
    """Return whether, after a shutdown, the cluster sat idle beside a member that was meant to run the service.

    It was if it ran the service in the end, or was in standby.  To wait for a promotion is part of a move.
    """
    first, stopped = stranding.outages[0], _find_wait(stranding.outages)[0]
    members = [spare.node for spare in stranding.spares if spare.obstacle == "unknown"]
    if stranding.trigger != "shutdown" or not members or not _was_dc_idle(store, stranding.outages):
        return False
    if all(get_value_at(group_intervals(store, "standby")[node], first.began) == "yes" for node in members):
        return True
    promotions = (row for row in list_outages(store) if row.role == "promoted")
    return first.target in members and not any(row.covers(stopped + NOTABLE_WAIT_S) for row in promotions)


def _examine(store: Store, rows: Sequence[Outage]) -> Stranding | None:
    node, at = rows[0].source, date_by_request(rows[0]).began
    trigger: Trigger
    if shutdown := find_shutdown(store, node, at):
        trigger, event = "shutdown", shutdown.stopping_event
    else:
        recent = select_intervals(group_intervals(store, "standby")[node], at - ROUNDING_S, at + ROUNDING_S)
        if not (standby := next((one for one in recent if one.value == "yes"), None)):
            return None
        trigger, event = "standby", standby.proof
    peers = (row.name for row in store.table("node") if row.name != node and row.has_logs)
    spares = [spare for peer in peers if (spare := _find_spare(store, peer, at, unknown_last(rows[0].ended)))]
    # Without its log a Pacemaker only seems to be missing; the DC would have known of it.
    if get_value_at(group_intervals(store, "dc")[node], at) != node:
        spares = [spare for spare in spares if spare.obstacle not in FORGOTTEN]
    return Stranding(tuple(rows), trigger, event, tuple(spares))


def _find_spare(store: Store, node: str, at: float, service_back: float) -> Spare | None:
    """Return why a node did not take over a service that stopped at a time; None if it was down or shutting down."""
    # The logs may lack the lines of pacemakerd or Corosync.  A daemon that depends on them then shows that they ran.
    pacemaker = find_last_run(store, node, MCP, at) or find_last_run(store, node, "controller", at)
    corosync = find_last_run(store, node, MESSAGING, at) or pacemaker
    if absence := _find_current_absence(store, node, corosync, at):
        has_booted = is_at_or_before(absence.booted, at - CLUSTER_SHUTDOWN_S)
        return Spare(node, "no corosync") if has_booted else None

    # A node that stops before this time was shut down together with the node of the service.
    joint_shutdown_end = at + SHUTDOWN_S
    if get_value_at(group_intervals(store, "standby")[node], at) == "yes":
        # If the node was still up when the service came back, then its standby mode had kept the service down.
        joint_shutdown_end = min(joint_shutdown_end, service_back)
    if corosync is None or _stops_by(corosync, joint_shutdown_end):
        return None
    if pacemaker is None or is_after(corosync.began, pacemaker.ended):
        return Spare(node, "no pacemaker", corosync.began_event)
    if pacemaker.how == "stopped" and is_before(pacemaker.ended, at - CLUSTER_SHUTDOWN_S):
        return Spare(node, "pacemaker stopped", pacemaker.stopping_event)
    return None if _stops_by(pacemaker, joint_shutdown_end) else Spare(node, "unknown")


def _find_current_absence(store: Store, node: str, corosync: DaemonRunRow | None, at: float) -> Absence | None:
    """Return the absence of a node that had neither rejoined nor started Corosync again at a time."""
    absence = find_absence(store, node, at)
    if absence is None or is_at_or_before(absence.rejoined, at):
        return None
    return None if corosync and is_after(corosync.began, absence.left) else absence


def _stops_by(run: DaemonRunRow, at: float) -> bool:
    return is_at_or_before(run.stopping or run.ended, at)
