"""Corosync itself started Pacemaker's daemons (plugin with `ver: 0`).

## What it finds
`Forked child <pid> for process <name>` in the log of Corosync. It is critical if a daemon hung: no line, connection
or exit of it was logged within a minute, although the others logged.

## Why it matters
A daemon that is forked from the multi-threaded Corosync process can inherit a locked lock and hang before its first
line. Corosync waits for it without limit at the next shutdown.

## What to do
1. [goal: migrate-to-ver-1] all nodes run the plugin with `ver: 1`, which needs Pacemaker 1.1.3 or later and an outage
   of all services.
2. [interrupts] Alternatively use CMAN, or better a current Corosync, where only pacemakerd starts the daemons.
3. [reads] Corosync replaces a daemon that has ended, but not one that hangs.
"""

from collections import defaultdict
from collections.abc import Iterator

from pcmklog.database.near import index_by_time
from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.store import Row, Store
from pcmklog.words import clock, listing

CHILD_SILENCE_S = 20.0  # in which a live child has logged or connected; a healthy child needs two seconds
# The forks whose children gave a sign of life, or an end.
ALIVE = """
with forked as (
  select unnest(?::bigint[]) as id, unnest(?::varchar[]) as node, unnest(?::double[]) as ts,
    unnest(?::varchar[]) as pid, unnest(?::varchar[]) as child
), sign as (
  select f.id, f.ts as forked, e.ts from forked f join event e on e.node = f.node and e.pid = try_cast(f.pid as bigint)
  where e.daemon not in ('corosync', 'aisexec', 'openais') and e.role <> ''
  union all
  select f.id, f.ts, e.ts from forked f join event e on e.node = f.node and e.fields->>'pid' = f.pid
  where e.kind in ('plugin.client_connected', 'child.exited', 'child.signalled', 'child.terminated', 'process.killed')
  union all
  select f.id, f.ts, e.ts from forked f join event e on e.node = f.node and e.fields->>'client' = f.child
  where e.kind in ('plugin.client_connected', 'child.stop_confirmed')
)
select distinct id from sign where ts between forked - 2 and forked + ?::double
"""
# When each node spoke last, and all of its children but one.
LAST = """
select node, max(last) as last, (list(last order by last desc) filter (child is not null))[2] as others
from (
  select node, max(ts) as last,
    case when role in ('cib', 'fencer', 'executor', 'attrd', 'scheduler', 'controller') then pid end as child
  from event where node is not null and ts is not null group by all
) group by node
"""
ENDED = """
select id, node, ts from event
where kind in ('corosync.started', 'corosync.exited', 'corosync.unloading', 'plugin.stopping', 'child.fork_failed',
  'system.booted')
"""
_ended = index_by_time(ENDED)


@rule("FRK206", "fork-inside-corosync", "warning", reads=("child.forked", "corosync.started"))
def fork_inside_corosync(store: Store) -> Iterator[Finding]:
    """Report each node on which Corosync itself forked Pacemaker's daemons."""
    kept: dict[str, list[Event]] = defaultdict(list)
    for event in store.events("child.forked"):
        if event.daemon in ("corosync", "aisexec", "openais") and event.node is not None and event.ts is not None:
            kept[event.node].append(event)
    silent = _silent(store, [fork for forks in kept.values() for fork in forks])
    for node, forks in kept.items():
        hung = [fork for fork in forks if fork.id in silent]
        first, last = (hung or forks)[0], (hung or forks)[-1]
        names = listing(fork.fields.get("child", "") for fork in (hung or forks))
        yield Finding(
            node,
            f"Corosync on {node} started {names} itself at {clock(first.ts)}"
            + (", but this log contains no messages from the new processes." if hung else " (plugin with ver: 0)."),
            at=first.ts,
            until=last.ts if last.ts != first.ts else None,
            evidence=tuple(dict.fromkeys(fork.id for fork in (*hung[:MAX_REPEATS], *forks[:MAX_REPEATS]))),
            severity="critical" if hung else None,
        )


def _silent(store: Store, forks: list[Event]) -> set[int]:
    """The forks whose child gave no sign of life, in a log that would have it."""
    if not forks:
        return set()
    asked = [(f.id, f.node, f.ts, f.fields.get("pid"), f.fields.get("child")) for f in forks]
    alive = {row.id for row in store.rows(ALIVE, *map(list, zip(*asked, strict=True)), 3 * CHILD_SILENCE_S)}
    last = {row.node: row for row in store.rows(LAST)}
    return {fork.id for fork in forks if fork.id not in alive and _shown(store, fork, last[fork.node])}


def _shown(store: Store, fork: Event, last: Row) -> bool:
    """Whether Corosync and the log went on, and the log tells of other children."""
    if (ts := fork.ts) is None:
        return False
    ended = _ended(store).between([fork.node or ""], ts, ts + CHILD_SILENCE_S)
    others = last.others is not None and last.others >= ts - 2
    return others and last.last - ts > CHILD_SILENCE_S and not any(row.id > fork.id for row in ended)
