"""A second pacemakerd or Corosync was started while one was running.

## What it finds
Attempts to start that were refused because the daemon was already running: `Pacemaker is already active`, `Aborting
start-up because active Pacemaker instance found`, `Another Corosync instance is already running`, or its address is
in use. Also pacemaker together with pacemaker_remote, and a pacemakerd that was started although the plugin with
`ver: 0` had already started Pacemaker's daemons. A new pacemakerd that adopts daemons without a parent is FRK207.

## Why it matters
Services are not affected: the second instance is refused and the first continues. But the cluster is started from two
places, such as an init script and systemd. Corosync before 2.4.4 could crash when a second one was started.

## What to do
1. [asks] Find out what starts it twice on <node>:
   @list-starters
2. [changes] Disable one of the two. With CMAN only `service cman start` may start Corosync.
3. [changes] With the plugin and `ver: 0`, disable Pacemaker's init script. If pacemakerd is to start the daemons
   instead, see `pcmklog explain migrate-to-ver-1`.
"""

from collections.abc import Iterator
from operator import attrgetter

from pcmklog.common.spans import group_runs
from pcmklog.common.windows import EPISODE_GAP_S, ROUNDING_S
from pcmklog.model import DatedEvent, Event, Finding, Line
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.disruptions import split_episodes
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.nodes.run_index import has_pacemaker_started, make_run_lookup
from pcmklog.state.sequences.units import name_service
from pcmklog.store import Store
from pcmklog.words import clock, times

START_REFUSAL_S = 5.0  # from systemd's "Starting" to the refusal
KINDS = (
    "pacemakerd.duplicate",
    "pacemakerd.needs_plugin_v1",
    "corosync.duplicate",
    "corosync.exited",
    "cman.start_failed",
    "daemon.already_running",
)
# What an attempt said of itself, for all that were refused.
ATTEMPTS = """
with refused as (
  select unnest(?::bigint[]) as event, unnest(?::varchar[]) as node, unnest(?::integer[]) as pid,
    unnest(?::double[]) as ts, unnest(?::boolean[]) as corosync
)
select r.event, e.id from refused r join event e on e.node = r.node
  and e.role = if(r.corosync, 'messaging', 'mcp') and e.ts between r.ts - 20 and r.ts + 2
  and (e.pid = r.pid or (r.corosync and e.kind in ('corosync.started', 'corosync.exited')))
qualify row_number() over (partition by r.event order by e.ts, e.id) <= 12
order by r.event, e.ts, e.id
"""
RUNNING = """
select node, role, pid, id, began, ended, began_event, stopping from life
where role = '{}' and how not in ('refused', 'failed', 'unknown')
"""
_daemons = {role: make_run_lookup(RUNNING.format(role)) for role in ("messaging", "mcp")}


@rule(
    "ORD110",
    "double-start",
    "error",
    reads=(
        "pacemakerd.duplicate",
        "pacemakerd.needs_plugin_v1",
        "corosync.duplicate",
        "pacemakerd.started",
        "corosync.started",
    ),
)
def double_start(store: Store) -> Iterator[Finding]:
    """Report starts that were refused because the daemon was running; consecutive ones of a daemon are one finding."""
    refusals = (event for event in store.dated_events(*KINDS) if event.node is not None and _refusal(event))
    groups = group_runs(refusals, attrgetter("node", "daemon"), lambda last, event: event.ts - last.ts < EPISODE_GAP_S)
    said = _attempts(store, [event for group in groups for event in group])
    yield from (_finding(store, group, said) for group in groups)
    for node, both in split_episodes(store, _list_remote_hints(store), EPISODE_GAP_S):
        yield Finding(
            node,
            f"pacemaker and pacemaker_remote were both started on {node} at {clock(both[0].ts)}.",
            at=both[0].ts,
            evidence=tuple(event.id for event in both[:MAX_REPEATS]),
            advice=get_advice("ORD110", "beside-remote"),
        )


def _list_remote_hints(store: Store) -> Iterator[Event]:
    """Yield the hints at pacemaker_remote, which follow any failure of an IPC server, unless it had another reason."""
    for event in store.events("remote.both_enabled"):
        lines = read_lines(store, event.node, event.ts - 1, event.ts + 1) if event.ts else ()
        reasons = [line.message for line in lines if line.pid == event.pid and " IPC server: " in line.message]
        if not reasons or any("already in use" in reason for reason in reasons):
            yield event


def _refusal(event: Event) -> bool:
    if event.kind == "corosync.exited":
        return event.fields.get("status") == "18"  # COROSYNC_DONE_ALREADY_RUNNING, corosync exec/main.h
    if event.kind in ("cman.start_failed", "daemon.already_running"):
        return "already" in event.text
    return event.kind == "corosync.duplicate" or event.daemon == "pacemakerd"


def _attempts(store: Store, refused: list[DatedEvent]) -> dict[int, list[int]]:
    """For each refusal the first lines of the attempt."""
    found: dict[int, list[int]] = {event.id: [] for event in refused}
    asked = [(event.id, event.node, event.pid, event.ts, event.daemon != "pacemakerd") for event in refused]
    for row in store.rows(ATTEMPTS, *map(list, zip(*asked, strict=True))) if asked else ():
        found[row.event].append(row.id)
    return found


def _finding(store: Store, group: list[DatedEvent], said: dict[int, list[int]]) -> Finding:
    first, last = group[0], group[-1]
    node, at, until = first.node or "", first.ts, last.ts
    corosync = first.daemon != "pacemakerd"
    role = "messaging" if corosync else "mcp"
    attempts = len({event.pid for event in group if event.kind != "corosync.exited"}) or 1
    again = f" ({times(attempts)})" if attempts > 1 else ""
    others = _daemons[role](store).list_running(node, at)
    running = next((run for run in others if run.pid is None or first.pid not in (None, run.pid)), None)
    since = f" since {clock(running.began)}" if running is not None and running.began is not None else ""
    proofs: list[int | Line] = [event.id for event in group]
    proofs += [line for event in group for line in said[event.id]]
    if running is not None and running.began_event is not None:
        proofs.append(running.began_event)
    if first.kind == "pacemakerd.needs_plugin_v1":
        proofs += [Line(row.source, row.line) for row in store.settings("corosync.conf", "service[%].ver", node)]
        title = f"pacemakerd refused to start on {node} at {clock(at)}{again}. The plugin (ver: 0) runs Pacemaker."
    else:
        name = "Corosync" if corosync else "pacemakerd"
        name = first.fields.get("program", name)
        title = f"A second {name} was refused on {node} at {clock(at)}{again}. The first had been running{since}."
    variant = "plugin-v0" if first.kind == "pacemakerd.needs_plugin_v1" else ""
    if running is not None and running.stopping is not None and running.stopping <= at:
        variant = "during-stop"
    elif first.daemon == "cman" and not any((one.ts or at) < at for one in store.events("cman.started", node=node)):
        variant = "before-cman"
    elif first.daemon == "corosync" and (outside := _find_start_by_hand(store, node, at)):
        title = (
            f"Corosync had been started outside systemd on {node} at {clock(outside.ts)}, "
            f"so corosync.service failed to start at {clock(at)}{again}."
        )
        proofs.append(outside.id)
        is_over = running is not None and running.ended is not None and has_pacemaker_started(store, node, until)
        variant = "outside-unit-ended" if is_over else "outside-unit"
    evidence = tuple(dict.fromkeys(proofs))
    return Finding(node, title, at=at, until=until if until > at else None, evidence=evidence, variant=variant)


def _find_start_by_hand(store: Store, node: str, refused: float) -> DatedEvent | None:
    """Return the start of a Corosync while its unit was not active, if the one that was refused is the unit's."""
    if not (events := _list_unit_events(store, node, refused)):
        return None
    *earlier, attempt = events
    if attempt.kind != "unit.starting" or refused - attempt.ts > START_REFUSAL_S:
        return None
    previous = earlier[-1] if earlier else None
    if previous and previous.kind in ("unit.starting", "unit.started"):  # the unit itself ran the first Corosync
        return None
    # Within one second, the IDs give the order of the events.
    since = (previous.ts, previous.id) if previous else (attempt.ts - EPISODE_GAP_S, 0)
    starts = store.dated_events("corosync.started", node=node)
    manual = [start for start in starts if since < (start.ts, start.id) and start.ts < attempt.ts - ROUNDING_S]
    return manual[-1] if manual else None


def _list_unit_events(store: Store, node: str, refused: float) -> list[DatedEvent]:
    """Return the starts, stops and failures of Corosync's unit before a refusal."""
    events = store.dated_events("unit.starting", "unit.started", "unit.stopped", "unit.failed", node=node)
    before = (event for event in events if event.ts <= refused and name_service(event) == "Corosync")
    # The unit fails after the refusal, but a timestamp of whole seconds can date that failure earlier.
    return [event for event in before if event.kind != "unit.failed" or refused - event.ts >= ROUNDING_S]
