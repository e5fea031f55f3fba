"""Corosync or CMAN refused to stop because Pacemaker was still running.

## What it finds
- `Preventing Corosync shutdown` of the Pacemaker plugin with `ver: 1`.
- `CMAN wants to shut down: optional` after `cman_tool leave`.
- `Corosync wants to shut down: optional` after `corosync-cfgtool -H` (Corosync 3.1.1 and later with Pacemaker 2.1 and
  later).

A shutdown that is `immediate` or `forced` cannot be refused and is not reported here.

## Why it matters
Nothing is down: the refusal protects the resources. With the plugin the request stays pending, and Corosync stops as
soon as Pacemaker does.

## What to do
1. [changes: harmless] Correct the script or runbook that stops the cluster on <node>, so that it stops Pacemaker first
   and waits until Pacemaker has exited. See `pcmklog explain work-on-node`.
2. [reads] Do not force the shutdown with `kill` or `--force`: the node would be fenced.
"""

from collections.abc import Iterator
from itertools import pairwise

from pcmklog.common.windows import SAME_ATTEMPT_S
from pcmklog.database.near import index_by_time
from pcmklog.model import DatedEvent, Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.disruptions import split_episodes
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.store import Query, Store
from pcmklog.words import clock, times

REFUSAL_REPEAT_S = 900.0  # the plugin repeats the line after 300 s at the earliest while one stop is pending
UNLOADING = Query(
    requires="corosync.unloading",
    sql="""
select id, node, ts from event where kind = 'corosync.unloading'
""",
)
_unloading = index_by_time(UNLOADING)


@rule(
    "ORD102",
    "messaging-shutdown-refused",
    "warning",
    reads=("plugin.refused", "pacemaker.shutdown_asked", "cman.shutdown_asked", "corosync.started"),
)
def messaging_shutdown_refused(store: Store) -> Iterator[Finding]:
    """Report that Corosync or CMAN refused to stop; a node's refusals in close succession are one finding."""
    asked = store.events("plugin.refused", "pacemaker.shutdown_asked", "cman.shutdown_asked")
    for node, group in split_episodes(store, filter(_held_back, asked), REFUSAL_REPEAT_S):
        yield _finding(store, node, group)


def _held_back(event: Event) -> bool:
    return event.kind == "plugin.refused" or event.fields.get("how") == "optional"


def _has_stopped_since(store: Store, node: str, at: float) -> bool:
    runs = (find_last_run(store, node, role, at) for role in ("mcp", "controller"))
    return any(run and run.how == "stopped" for run in runs)


def _finding(store: Store, node: str, group: list[DatedEvent]) -> Finding:
    first, last = group[0], group[-1]
    moments = 1 + sum(b.ts - a.ts > SAME_ATTEMPT_S for a, b in pairwise(group))
    again = f" ({times(moments)})" if moments > 1 else ""
    unloading = _unloading(store).between([node], first.ts - 2, last.ts)
    name = "CMAN" if first.kind.startswith("cman") else "Corosync"
    return Finding(
        node,
        f"{name} on {node} refused to stop at {clock(first.ts)} because Pacemaker was still running{again}.",
        at=first.ts,
        until=last.ts if last.ts != first.ts else None,
        evidence=(*(event.id for event in group), *(event.id for event in unloading)),
        advice=get_advice("ORD102", "stopped-since") if _has_stopped_since(store, node, last.ts) else "",
        extra={"layer": name},
    )
