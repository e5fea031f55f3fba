"""Orderly restarts of a node or its Pacemaker.  They show planned work where no log has the command."""

from math import inf
from typing import NamedTuple

from pcmklog.model import Line
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.nodes.shutdown_requests import index_shutdown_requests
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.state.sequences.daemon_run import MCP, read_runs
from pcmklog.store import Store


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
