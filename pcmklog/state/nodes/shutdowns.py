"""Look up the shutdown of Pacemaker in which a node was at a time."""

from math import inf

from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, make_row
from pcmklog.state.sequences.daemon_run import MCP, DaemonRunRow, read_runs
from pcmklog.store import Store, once


def find_shutdown(store: Store, node: str, at: float, slack_s: float = 0.0) -> DaemonRunRow | None:
    """Return the run of the daemons' parent that was shutting down at a time, or had ended at most `slack_s` before."""
    row = _index_shutdowns(store).last(node, at)
    return row.run if row and at <= coalesce(row.run.ended, inf) + slack_s else None


@once
def _index_shutdowns(store: Store) -> TimeIndex:
    runs = (run for run in read_runs(store) if run.role == MCP or (run.role, run.stack) == ("messaging", "plugin-v0"))
    return TimeIndex(make_row(id=run.id, node=run.node, ts=run.stopping, run=run) for run in runs)
