"""Who requested the shutdown of a node, and whether it was part of an orderly restart."""

from math import inf
from typing import NamedTuple

from pcmklog.common.windows import HOST_SHUTDOWN_S, SAME_MOMENT_S
from pcmklog.model import Line
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.state.sequences.daemon_run import MCP, read_runs
from pcmklog.store import Row, Store, once

SHUTDOWN_REQUEST_S = 15.0  # before the first step of a shutdown, in which its request is logged
REQUESTS = """
select id, ts, node, kind, daemon, role, text, fields->>'unit' as unit, fields->>'child' as child,
  fields->>'origin' as origin, fields->>'name' as signal
from event
where kind in (
    'system.shutting_down', 'unit.stopping', 'pacemakerd.stop_asked', 'child.fatal', 'child.respawn_inhibited',
    'pacemakerd.respawn_inhibited', 'pacemakerd.lost_messaging', 'pacemakerd.signalled', 'corosync.stopped_by_admin',
    'corosync.stopped_by_signal', 'cman.shutdown_ordered', 'controller.stop_unexpected', 'join.refused'
  ) and ts is not null and node is not null
order by node, ts, id
"""
# The first that is logged says who; the words take the values of the row.
REQUESTERS = (
    ("child.fatal", "pacemakerd itself, after a fatal failure of {child}"),
    ("child.respawn_inhibited", "pacemakerd itself, after a fatal failure of {child}"),
    ("pacemakerd.respawn_inhibited", "pacemakerd itself, after a fatal error"),
    ("join.refused", "the controller itself: the DC refused its join"),
    ("pacemakerd.lost_messaging", "pacemakerd itself: it had lost the connection to the messaging layer"),
    ("controller.stop_unexpected", "another node of the cluster"),
    ("system.shutting_down", "the shutdown of the machine"),
    ("unit.stopping", "systemd, which stopped {unit} (systemctl, or a unit that it depends on)"),
    ("pacemakerd.stop_asked", "a client of pacemakerd: {origin}"),
    ("cman.shutdown_ordered", "cman_tool leave or the cman init script"),
    ("pacemakerd.signalled", "a signal to pacemakerd ({signal}), as an init script or an operator sends it"),
    ("corosync.stopped_by_admin", "corosync-cfgtool -H or the corosync init script"),
    ("corosync.stopped_by_signal", "a signal to Corosync, as an init script or an operator sends it"),
)
OWN_DECISIONS = (
    "child.fatal", "child.respawn_inhibited", "pacemakerd.respawn_inhibited", "join.refused",
    "pacemakerd.lost_messaging", "controller.stop_unexpected",
)  # fmt: skip


class ShutdownRequests:
    """What the nodes logged about the reasons for their shutdowns."""

    def __init__(self, store: Store) -> None:
        self._by_node: dict[str, list[Row]] = {}
        for row in store.rows(REQUESTS):
            self._by_node.setdefault(row.node, []).append(row)

    def find_requester(self, node: str, began: float) -> tuple[str | None, list[int]]:
        """Return who requested the shutdown that began at a time, in words, and the events that show it."""
        near = [row for row in self._by_node.get(node, ()) if _is_about_shutdown(row, began)]
        for kind, words in REQUESTERS:
            matching = [row for row in near if row.kind == kind]
            if matching:
                row = matching[0]
                text = words.format(
                    child=row.child or "a daemon",
                    unit=row.unit or _extract_unit(row.text),
                    origin=row.origin or "?",
                    signal=row.signal or "SIGTERM",
                )
                return text, [other.id for other in matching[:2]]
        return None, []

    def is_own_decision(self, node: str, began: float) -> bool:
        """Return whether the cluster itself began a shutdown, after a failure."""
        return any(row.kind in OWN_DECISIONS and _is_about_shutdown(row, began) for row in self._by_node.get(node, ()))


@once
def index_shutdown_requests(store: Store) -> ShutdownRequests:
    """Return the requests of all nodes."""
    return ShutdownRequests(store)


def _extract_unit(text: str) -> str:
    """Return the description of a unit from a line of an older systemd.

    >>> _extract_unit("Stopping Pacemaker High Availability Cluster Manager...")
    'Pacemaker High Availability Cluster Manager'
    """
    return text.removeprefix("Stopping ").rstrip(". ")


def _is_about_shutdown(row: Row, began: float) -> bool:
    if row.kind == "system.shutting_down":
        return (
            bool(row.daemon.startswith("systemd") or "shutting down for" in row.text)
            and abs(row.ts - began) < HOST_SHUTDOWN_S
        )
    if row.kind == "unit.stopping" and not _is_cluster_unit(row):
        return False
    if row.kind == "pacemakerd.signalled" and row.role != "mcp":
        return False
    return bool(began - SHUTDOWN_REQUEST_S <= row.ts <= began + SAME_MOMENT_S)


def _is_cluster_unit(row: Row) -> bool:
    matching = f"{row.unit} {row.text}".lower()
    return any(word in matching for word in ("pacemaker", "corosync", "cman", "heartbeat"))


class Restart(NamedTuple):
    """The begin of a shutdown after which Pacemaker was started again, with the line that shows it."""

    ts: float
    node: str
    proof: int | Line
    is_reboot: bool


def find_restart(store: Store, node: str, at: float) -> Restart | None:
    """Return the restart for which a node was stopping at a time; none if Pacemaker failed, or ended by itself."""
    run = find_shutdown(store, node, at, slack_s=inf)
    if run is None or run.how != "stopped" or run.stopping is None or run.stopping_event is None:
        return None
    starts = (one.began for one in read_runs(store) if one.node == node and one.role == MCP and one.began)
    back = min((ts for ts in starts if ts > run.stopping), default=-inf)
    if back < at or index_shutdown_requests(store).is_own_decision(node, run.stopping):
        return None
    ended = run.ended or run.stopping
    if host := find_host_shutdown(store, node, ended) or find_host_shutdown(store, node, at):
        return Restart(host.began, node, host.proof, is_reboot=True)
    return Restart(run.stopping, node, run.stopping_event, is_reboot=False)
