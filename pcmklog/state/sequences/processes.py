"""The processes of the cluster software as the views select them: by layer, by sequence, or all in their order.

The start, PID, parent and end of each process are those of its run in `daemon_run.py`.  No view works them out again.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import ROUNDING_S
from pcmklog.database.rows import coalesce, group_rows
from pcmklog.state.sequences.daemon_run import CONTROLLER, MCP, MESSAGING, DaemonRunRow, read_runs
from pcmklog.state.sequences.record import SequenceRecord
from pcmklog.store import Query, Store, once

SILENT_ATTEMPTS = Query(
    requires="life:unknown",
    sql="""
select a.node, a.began, a.began_event from life a
where a.role = 'mcp' and a.how = 'unknown' and a.began is not null
  and not exists (
    select 1 from event e
    where e.node = a.node and e.ts between a.began and least(a.began + 15, coalesce((
        select min(n.began) from life n where n.node = a.node and n.role = 'mcp' and n.id <> a.id and n.began > a.began
      ), 'infinity'::double) - 0.001) and e.id > a.began_event
      and (e.kind = 'plugin.client_connected'
        or e.role in ('cib', 'fencer', 'executor', 'attrd', 'scheduler', 'controller'))
  )
order by a.began
""",
)
"""The invocations of pacemakerd after which neither pacemakerd nor any of its daemons logged a startup."""


class NumberedRun(NamedTuple):
    """A run, which is the `number`th of the `total` runs of its daemon on its node."""

    run: DaemonRunRow
    number: int
    total: int


@once
def number_runs(store: Store) -> list[NumberedRun]:
    """Return all runs by node and start.  Processes that were forked in the same second are in the order of the log."""
    runs = sorted(read_runs(store), key=lambda run: (run.node, coalesce(run.began, run.ended, -inf), run.id))
    totals = Counter((run.node, run.daemon) for run in runs)
    seen: Counter[tuple[str, str]] = Counter()
    numbered = []
    for run in runs:
        seen[run.node, run.daemon] += 1
        numbered.append(NumberedRun(run, seen[run.node, run.daemon], totals[run.node, run.daemon]))
    return numbered


def list_leading_runs(store: Store) -> list[DaemonRunRow]:
    """Return the runs that stand for a whole layer.  Without pacemakerd, the controller stands for Pacemaker."""
    runs = read_runs(store)
    nodes_with_mcp = {run.node for run in runs if run.role == MCP}
    of_messaging = {run.id for run in runs if run.role == MESSAGING}
    leading = []
    for run in runs:
        lacks_mcp = run.parent in of_messaging or run.node not in nodes_with_mcp
        if run.role in (MESSAGING, MCP) or (run.role == CONTROLLER and lacks_mcp):
            leading.append(run)
    return leading


@once
def map_last_child_ends(store: Store) -> dict[int, float]:
    """Return for the ID of each parent when the last of its children ended.  That is `inf` if a child still runs."""
    ends: dict[int, float] = {}
    for run in read_runs(store):
        if run.parent is not None:
            ends[run.parent] = max(ends.get(run.parent, -inf), coalesce(run.ended, inf))
    return ends


@once
def map_runs_by_node(store: Store) -> Mapping[str, Sequence[DaemonRunRow]]:
    """Return the runs of each node."""
    return group_rows(read_runs(store), "node")


def select_run_ids(store: Store, sequence: SequenceRecord) -> set[int]:
    """Return the IDs of the runs that a sequence started or stopped, and of their children at that time."""
    parents = {run for run in (sequence.messaging, sequence.mcp) if run is not None}
    return parents | {
        run.id
        for run in map_runs_by_node(store)[sequence.node]
        if (run.parent in parents or run.forked_by in parents)
        and coalesce(run.began, -inf) <= sequence.ended + ROUNDING_S
        and coalesce(run.ended, inf) >= sequence.began
    }
