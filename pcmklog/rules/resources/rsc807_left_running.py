"""Pacemaker was shut down while resources were still running.

## What it finds
`... resource was active at shutdown` of the controller during a requested shutdown of Pacemaker. The same line of a
controller that ends because another daemon died belongs to that failure and is not reported here.

## Why it matters
Nothing monitors these resources any more, and another node may start them a second time, which can destroy data. In
maintenance mode, or with `is-managed=false`, they are left running on purpose; then this is only information.

## What to do
1. [asks] Check whether the resources were meant to keep running because they were in maintenance mode or unmanaged. If
   so, leave them alone:
   @show-status
2. [reads] Otherwise see what is still running on <node>. Do not start it on another node while it runs there.
3. [asks] Find out why the shutdown did not stop the resources. Possible reasons are a failed stop,
   `shutdown-escalation`, or no DC to run the stops.
"""

from collections.abc import Iterator

from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.state.config.properties import find_change, is_on
from pcmklog.state.nodes.run_index import make_run_lookup
from pcmklog.state.resources.failures import find_failures
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, listing

QUERY = Query(
    requires="controller.resources_active_at_stop | controller.resource_active_at_stop",
    sql="""
select p.node, p.stopping, p.stopping_event, p.ended_event, min(e.ts) as moment,
  list(e.id order by e.ts, e.id) as events,
  list(distinct e.fields->>'rsc' order by e.fields->>'rsc') filter (where e.fields->>'rsc' is not null) as resources
from event e
join life p on p.node = e.node and (p.role = 'mcp' or (p.role = 'messaging' and p.stack = 'plugin-v0'))
where e.kind in ('controller.resources_active_at_stop', 'controller.resource_active_at_stop')
  and e.fields->>'when' like 'shutdown%' and coalesce(e.fields->>'count', '1') <> '0'
  and p.stopping_event < e.id and e.ts <= coalesce(p.ended, p.stopping + 3600) + 2
  and not exists (
    select 1 from event x
    where x.node = e.node and x.ts between e.ts - 60 and e.ts + 1
      and x.kind in ('controller.executor_disconnected', 'controller.executor_lost', 'controller.cib_lost')
      and x.id < e.id and x.level in ('crit', 'error')
  )
group by all
order by moment, p.node
""",
)
MODE = """
select proof as id, node, since as began, until as ended from state where aspect = 'maintenance' and value = 'yes'
"""
_modes = make_run_lookup(MODE)


@rule(
    "RSC807",
    "left-running",
    "critical",
    reads=("controller.resources_active_at_stop", "controller.stop_requested", "pacemakerd.stopping"),
)
def left_running(store: Store) -> Iterator[Finding]:
    """Report the shutdowns after which resources ran on."""
    for row in store.rows(QUERY):
        what = listing(row.resources or []) or "resources"
        own = [event for event in (row.stopping_event, row.ended_event) if event is not None]
        mode = _maintenance(store, row)
        unknown = mode is None and is_excerpt(store) and not find_failures(store) and not store.has("transition.*")
        doubt = "; in maintenance mode that is intended" if unknown else ""
        yield Finding(
            row.node,
            f"Pacemaker on {row.node} shut down at {clock(row.moment)} and left {what} running"
            f"{' (maintenance mode)' if mode is not None else doubt}.",
            at=row.moment,
            evidence=(*row.events[:MAX_REPEATS], *own, *((mode,) if mode is not None else ())),
            severity="warning" if unknown else None if mode is None else "info",
            resources=tuple(row.resources or ()),
            operation="stop",
        )


def _maintenance(store: Store, row: Row) -> int | Line | None:
    """The line that proves that the cluster, or the node, was in maintenance mode when Pacemaker ended."""
    switched = find_change(store, "maintenance-mode", row.moment)
    if switched is not None and is_on(switched):
        return switched.proof
    mode = next(_modes(store).list_running(row.node, row.stopping), None) if row.stopping is not None else None
    return int(mode.id) if mode is not None and mode.id is not None else None
