"""Corosync stopped or crashed while Pacemaker was still running on that node.

## What it finds
Corosync was stopped, was killed, crashed, or ended itself after an error, and Pacemaker's daemons on the same node
report that they lost it. Their lines alone are enough if Corosync's own log is missing. A node that went down as a
whole is ORD109. Not reported: a Corosync that had postponed its shutdown and ends as soon as the controller has
stopped, and the death of pacemakerd 1.1.7, which Corosync survives.

## Why it matters
The node leaves the cluster at once: Pacemaker's daemons exit, and the resources keep running without supervision. The
other nodes fence it, or start the same resources a second time if fencing is not available.

## What to do
1. [asks] Check which services are running and where:
   @show-status
2. [asks] Find out who stopped or killed Corosync: an operator, a script, the OOM killer or a crash:
   @read-log
3. @goal node-runs
4. [reads] In future, Pacemaker has to be stopped before Corosync. Corosync 2.0.0 to 3.1.0 does not refuse the wrong
   order.
"""

from collections.abc import Iterator
from math import inf

from pcmklog.common.times import unknown_first
from pcmklog.common.windows import DYING_S, EPISODE_GAP_S, SAME_MOMENT_S
from pcmklog.database.near import TimeIndex, index_by_time, load_event_times
from pcmklog.database.rows import add_columns, coalesce
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_COURSE_LINES
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.nodes.run_index import list_started_runs
from pcmklog.state.sequences.daemon_run import DaemonRunRow
from pcmklog.state.sequences.failed_starts import find_last_words
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock

LOSS = """
select id, node, ts, role, kind = 'pacemaker.messaging_lost' as by_client from event
where kind in ('pacemaker.messaging_lost', 'pacemakerd.lost_messaging') and node is not null
order by ts, id
"""
_losses = index_by_time(LOSS)
ORDERED = """
select node, stopping_event, coalesce(ended, stopping + 1800) as until from life
where role = 'mcp' and stopping_event is not null
order by id
"""
ECHOES = """
select id, node, ts, kind from event
where kind in ('corosync.stopped_by_signal', 'corosync.stopped_by_admin', 'corosync.unloading', 'corosync.exited',
    'unit.main_exited', 'child.respawn_delayed', 'pacemakerd.cfg_failed') and node is not null
order by ts, id
"""
_echoes = index_by_time(ECHOES)
MOST_ECHOES = 15
NEVER = float("-inf")
# Clients that lost a Corosync of which the bundle has no line; not where Pacemaker had been asked to stop.
ONLY_CLIENTS = Query(
    requires="pacemaker.messaging_lost | pacemakerd.lost_messaging | child.respawn_delayed",
    sql="""
select e.node, min(e.ts) as ts, list(e.id order by e.id) as events,
  count(distinct e.daemon) as daemons
from event e
where e.kind in ('pacemaker.messaging_lost', 'pacemakerd.lost_messaging', 'child.respawn_delayed')
  and e.node is not null
  and not exists (select 1 from event c where c.node = e.node and c.role = 'messaging')
  and not exists (
    select 1 from event s where s.node = e.node and s.id <> e.id
      and s.kind in ('pacemakerd.stopping', 'pacemakerd.signalled', 'unit.stopping', 'system.shutting_down')
      and (s.ts between e.ts - 1800 and e.ts or (s.ts is null and e.ts is null)))
group by e.node, floor(e.ts / 60)
order by ts nulls first, e.node
""",
)


@rule(
    "ORD101",
    "messaging-stopped-under-pacemaker",
    "critical",
    reads=("corosync.started", "corosync.exited", "pacemaker.messaging_lost", "pacemakerd.lost_messaging"),
)
def messaging_stopped_under_pacemaker(store: Store) -> Iterator[Finding]:
    """Report each time that Corosync ended while Pacemaker was running on the node."""
    for run in _ended(store):
        moment = run.ended if run.stopping is None or run.refused is not None else run.stopping
        losses = _losses(store).between([run.node], moment - SAME_MOMENT_S, run.ended + DYING_S)
        losses.sort(key=lambda loss: (not loss.by_client, loss.id))
        if not losses or _in_an_ordered_stop(store, run, losses):
            continue
        own = [event for event in (run.stopping_event, run.ended_event) if event is not None]
        echoes = _echoes(store).between([run.node], moment - SAME_MOMENT_S, run.ended + DYING_S)[:MOST_ECHOES]
        words = find_last_words(store, run) if run.how == "stopped" else None
        quote = words.text.rstrip("!. ") if words else ""
        request = next((echo for echo in echoes if echo.kind == "corosync.stopped_by_admin"), None)
        own[:0] = [line.id for line in (words, request) if line]
        ending = "was shut down on request (for example, with corosync-cfgtool -H)" if request else _ending(run)
        is_unordered = run.how == "stopped" and not words and _is_by_systemd(store, run.node, moment)
        yield Finding(
            run.node,
            f"Corosync on {run.node} shut itself down at {clock(moment)}: {quote}."
            if words
            else f"Corosync on {run.node} {ending} at {clock(moment)} while Pacemaker was still running.",
            at=moment,
            until=run.ended if run.ended > moment else None,
            evidence=tuple(
                dict.fromkeys((*own, *(loss.id for loss in losses[:MAX_COURSE_LINES]), *(echo.id for echo in echoes)))
            ),
            variant="ended-itself" if words else "stopped" if run.how == "stopped" else "",
            quote=quote,
            advice=get_advice("ORD101", "unordered-units") if is_unordered else "",
        )
    yield from _only_clients(store)


def _only_clients(store: Store) -> Iterator[Finding]:
    """What Pacemaker's daemons say where Corosync's own log is missing."""
    last: dict[str, float] = {}
    unheard = any(own.roles and "messaging" not in own.roles for own in load_event_times(store).values())
    for row in store.rows(ONLY_CLIENTS) if unheard else ():
        if row.ts is not None and row.ts - last.get(row.node, float("-inf")) < EPISODE_GAP_S:
            continue
        last[row.node] = unknown_first(row.ts)
        yield Finding(
            row.node,
            f"Pacemaker on {row.node} lost its connection to Corosync at {clock(row.ts)}. "
            "No message from Corosync on that node shows how it ended.",
            at=row.ts,
            evidence=tuple(row.events[:MAX_COURSE_LINES]),
            confidence=0.8 if row.daemons > 1 else 0.6,
        )


def _in_an_ordered_stop(store: Store, run: Row, losses: list[Row]) -> bool:
    """Whether Pacemaker had been asked to stop before, and its controller, which goes first, was already gone."""
    if any(loss.role == "controller" for loss in losses):
        return False
    first = min(loss.id for loss in losses)
    return any(
        stop.node == run.node and stop.stopping_event < first and (stop.until or NEVER) > run.ended - SAME_MOMENT_S
        for stop in store.rows(ORDERED)
    )


def _ending(run: Row) -> str:
    if run.how == "stopped":
        return "was stopped"
    return f"was killed by signal {run.signal}" if run.signal else "terminated unexpectedly"


def _ended(store: Store) -> Iterator[Row]:
    """The lives of Corosync that ended by themselves, each with when the plugin last `refused` that."""
    boots, refusals = {boot.event for boot in store.table("boot")}, TimeIndex(store.events("plugin.refused"))
    runs = (run for run in list_started_runs(store, "messaging") if run.how not in ("running", "unknown"))
    runs = (run._replace(how="stopped", ended_event=None) if _was_reset_in_stop(run) else run for run in runs)
    ended = (run for run in runs if run.ended is not None and run.ended_event not in boots)
    for run in sorted(ended, key=lambda run: (coalesce(run.stopping, run.ended), run.node)):
        if run.ended is not None and (run.stack, run.how) != ("plugin-v0", "stopped"):
            refused = refusals.between([run.node], coalesce(run.stopping, inf) - 1, run.ended)
            yield add_columns(run, refused=refused[-1].ts if refused else None)


def _was_reset_in_stop(run: DaemonRunRow) -> bool:
    """Return whether a Corosync had begun to unload its services, but did not get to log its end."""
    return (run.how, run.stack) == ("lost", "corosync") and run.stopping is not None


def _is_by_systemd(store: Store, node: str, moment: float) -> bool:
    """Return whether systemd was stopping the units of a machine that shut down."""
    return store.has("unit.stopping") and find_host_shutdown(store, node, moment) is not None
