"""Fencing was needed but not available.

## What it finds
- A cluster with fencing disabled (`fencing-enabled=false`, before Pacemaker 3.0.2 `stonith-enabled=false`) or without
  a fencing device, in which a node was lost or a resource could not be stopped. A node that was not started yet, or
  was shut down cleanly, needs no fencing. The property counts with the value that it had at that time.
- A cluster with fencing enabled and no device: its scheduler starts no resources.

## Why it matters
Without fencing Pacemaker assumes that a lost node is off and starts its resources elsewhere, although they may still
run there, which can destroy data. After a failed stop the resource stays blocked and a shutdown hangs.

## What to do
1. [reads] Choose a fence agent for the power switches or management boards of the nodes:
   @list-fence-agents on=any
2. Configure a fencing device for every node:
   @create-fence-device
3. [changes: watchdog-fencing] If the nodes have no power switches or management boards, use sbd with a watchdog.
4. [goal: test-fencing] a test has shown that each node can be fenced.
5. Enable fencing:
   @enable-fencing
"""

from collections.abc import Iterator, Sequence
from itertools import compress
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import LOSS_TO_PLAN_S, SAME_MOMENT_S
from pcmklog.detectors.status import AFTER_FACTS, status_candidate, status_finding
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.resources._operations import group_episodes
from pcmklog.rules.resources.rsc810_resource_not_running import find_stopped_resources
from pcmklog.state.config.properties import prove_fencing_disabled, was_fencing_ever_disabled
from pcmklog.state.disruptions import find_disruptions
from pcmklog.state.membership.member_losses import list_unexpected_losses
from pcmklog.state.nodes.departures import judge_losses
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.state.status.status_facts import group_by_snapshot
from pcmklog.store import Query, Row, Store, once
from pcmklog.words import clock, listing

MOST = 6  # needs whose events are shown
DISABLED = "fencing is disabled"
RISK = "Pacemaker may start resources elsewhere while they still run on the lost node."
# When a device is first known to exist; settings and undated lines count for all times.
DEVICES = """
select min(coalesce(ts, '-inf'::double)) as since from (
  select ts from event where kind in ('fencing.device_added', 'sbd.started')
  union all select ended from fencing where outcome = 'succeeded'
  union all select null from setting where file = 'cib.xml' and path = 'resources.stonith' and value <> '0'
  union all select null from setting where path = 'property.have-watchdog' and value = 'true'
)
"""
COMPLAINTS = Query(
    requires="scheduler.no_fencing | scheduler.unseen_trusted",
    sql="""
select min(id) as id, min(ts) as ts from event
where kind in ('scheduler.no_fencing', 'scheduler.unseen_trusted')
group by node, text
order by 1
limit 8
""",
)
# the scheduler refuses to start resources; it does so on a new cluster too, until that is configured
REFUSED = """
select min(ts) as ts, max(ts) as last, list(id order by id) as events,
  list(distinct node) filter (node is not null) as nodes
from event where kind = 'scheduler.no_fencing' and text ilike '%start-up disabled%'
"""
RESUMED = """
select 1 from event
where ts > ?::double + 0.5 and (kind in ('transition.calculated', 'fencing.device_added')
  or (kind = 'resource.start_planned' and not contains(text, 'blocked')))
limit 1
"""
RESOURCES = """
select 1 where exists (select 1 from setting where file = 'cib.xml' and path like 'primitive[%')
  or exists (select 1 from event where kind = 'resource.start_planned' and contains(text, 'blocked'))
"""
# a node called unclean, or whose going nobody expected, by a peer that had met it: it was not about to stop
UNCLEAN = """
with called as (
  select id, ts, kind, node as teller, coalesce(fields->>'target', fields->>'node') as node
  from event
  where ts is not null and (kind in ('node.unclean', 'fencing.blocked')
    or (kind = 'fencing.not_matched' and text like '%was not expected%'))
)
select c.id, c.ts, c.node, c.kind
from called c
where c.node is not null
  and exists (
    select 1 from event m where m.node = c.teller and m.fields->>'node' = c.node and m.id < c.id
      and m.kind in ('node.state', 'node.status', 'node.peer_joined', 'plugin.member', 'join.updated', 'cpg.member')
  )
  and (exists (
    select 1 from life p where p.node = c.node and p.role = 'controller'
      and coalesce(p.began, '-infinity'::double) < c.ts
  ) or (c.kind <> 'fencing.not_matched' and not exists (select 1 from source s where s.node = c.node)))
  and not exists (
    select 1 from event x where x.kind = 'node.shutdown_scheduled' and x.fields->>'node' = c.node
      and x.ts between c.ts - 1800 and c.ts + 2
  )
  and not exists (
    select 1 from life p where p.node = c.node and (p.role = 'mcp' or p.role = 'messaging' and p.stack = 'plugin-v0')
      and p.stopping < c.ts + 2 and coalesce(p.ended, c.ts) > c.ts - 300 and p.how in ('stopped', 'running')
      and not exists (  -- that stop was no request, but came of the loss of the controller
        select 1 from life k where k.node = c.node and k.role = 'controller' and k.how = 'killed'
          and k.ended between c.ts - 5 and p.stopping
      )
  )
order by c.ts, c.id
"""
# a messaging layer that ended under a controller that lived, while another node lived on; one that had been refused its
# stop leaves when the controller has gone
LOST = """
select m.ended_event as id, if(m.ended - m.stopping < 5, m.stopping, m.ended) as ts, m.node,
  m.last_event, m.how = 'lost' and exists (
  select 1 from life p
  where p.node = m.node and p.role = 'executor' and p.how = 'lost' and p.ended_event = m.ended_event
) as with_node
from life m
where m.role = 'messaging' and m.ended is not null and m.how in ('killed', 'lost', 'exited', 'stopped')
  and (m.how <> 'stopped' or coalesce(m.stack, '') <> 'plugin-v0')
  and exists (
    select 1 from life c
    where c.node = m.node and c.role = 'controller' and coalesce(c.began, '-infinity'::double) < m.ended
      and (c.ended_event is null or c.ended_event >= coalesce((
        select m.ended_event from event r
        where r.node = m.node and r.kind = 'plugin.refused' and r.ts between m.stopping - 1 and m.ended
        limit 1
      ), m.stopping_event, m.ended_event))
  )
  and not exists (
    select 1 from life p where p.node = m.node and p.role = 'mcp'
      and (p.stopping_event < m.ended_event or p.stopping < m.stopping and p.ended <= m.stopping
        -- If the log ends before Corosync's own stop, that stop is inferred from the shutdown of the host.
        or m.how = 'stopped' and m.stopping is null and p.how = 'stopped' and p.ended <= m.ended)
      and coalesce(p.ended, m.ended) > m.ended - 300
  )
  and exists (
    select 1 from event e
    where e.node <> m.node and e.role = 'controller' and e.ts between m.ended - 60 and m.ended + 60
  )
order by m.ended
"""


# a side without quorum misses the others: it may not fence, and it is the one to be fenced
UNHEEDED = "select node, observer, ts from departure where heeded = false"
FIRST_MET = """
select node, fields->>'node' as peer, min(ts) as ts from event
where ts is not null
  and kind in ('node.state', 'node.status', 'node.peer_joined', 'plugin.member', 'join.updated', 'cpg.member')
group by all
"""

# Heartbeat takes over the resources of a dead peer all the same
UNPROTECTED = Query(
    requires="heartbeat.node_dead",
    sql="""
select d.fields->>'node' as node, d.ts, min(d.id) as dead, list(distinct w.id) as events
from event d join event w on w.node = d.node and w.kind = 'heartbeat.no_fencing' and w.ts between d.ts - 2 and d.ts + 30
where d.kind = 'heartbeat.node_dead' group by all order by d.ts
""",
)


class FencingNeed(NamedTuple):
    """An occasion on which fencing was needed: its time, node, reason and evidence."""

    ts: float
    node: str
    why: str
    events: tuple[int, ...]


@rule(
    "FEN603", "no-fencing-device", "error",
    reads=("scheduler.no_fencing", "scheduler.unseen_trusted", "node.unclean", "transition.calculated"),
)  # fmt: skip
def no_fencing_device(store: Store) -> Iterator[Finding]:
    """Report the first time since each recovery that fencing was needed, with evidence that it was unavailable."""
    yield from _nothing_started(store)
    yield from _heartbeat(store)
    if not (was_fencing_ever_disabled(store) or _list_complaints(store)):
        return
    needs = [need for need in sorted(_needs(store)) if _without_fencing(store, need.ts)[1]]
    if needs:
        for series in find_disruptions(store).split_repeats(needs, lambda need: need.ts):
            yield _build_finding(store, series)


def _build_finding(store: Store, needs: Sequence[FencingNeed]) -> Finding:
    first, last = needs[0], needs[-1]
    why, without = _without_fencing(store, first.ts)
    distinct = _distinct(needs)
    together = [need for need in distinct if need.why == first.why and need.ts - first.ts <= SAME_MOMENT_S]
    who = listing(need.node for need in together)
    more = "; ".join(f"{need.node} {need.why} at {clock(need.ts)}" for need in distinct if need not in together)
    lead = f"{who} {first.why} at {clock(first.ts)} and could not be fenced"
    return Finding(
        None,
        f"{lead}: {why}.",
        at=first.ts,
        until=last.ts if last.ts != first.ts else None,
        evidence=(*(event for need in distinct[:MOST] for event in need.events[:3]), *without),
        nodes=tuple(dict.fromkeys(need.node for need in needs)),
        explanation=f"{RISK} The same was true later: {more}." if more else "",
        extra={"reason": why},
        lead=f"{lead}.",
        variant="switched-off" if why == DISABLED and _has_device(store) else "",
    )


def _has_device(store: Store) -> bool:
    """Return whether a device is known, and the newest CIB does not show that all were removed."""
    if _find_first_device(store) is None:
        return False
    cib = load_latest_cib(store)
    return cib is None or store.has("sbd.started") or any(rsc.is_fence_device for rsc in cib.resources.values())


def _nothing_started(store: Store) -> Iterator[Finding]:
    """The scheduler waits for a fencing device, and the log does not show that it got one."""
    said = store.one(REFUSED)
    if said is None or not said.events:
        return
    excerpt = is_excerpt(store)
    if (said.last is not None and store.one(RESUMED, said.last)) or not (excerpt or store.one(RESOURCES)):
        return
    if prove_fencing_disabled(store, None):  # that, too, ends the wait
        return
    when = f" at {clock(said.ts)}" if said.ts is not None else ""
    yield Finding(
        None,
        f"Pacemaker started no resources{when}: fencing is enabled, but no fencing device is configured.",
        at=said.ts,
        until=said.last if said.ts is not None and said.last > said.ts else None,
        evidence=tuple(said.events[:8]),
        nodes=tuple(said.nodes or ()),
        explanation="All services of the cluster stay down until a fencing device is configured.",
        confidence=0.8 if excerpt else 0.9,
        variant="no-device",
    )


def _heartbeat(store: Store) -> Iterator[Finding]:
    for row in store.rows(UNPROTECTED):
        yield Finding(
            None,
            f"{row.node} was lost at {clock(row.ts)} and could not be fenced: Heartbeat has no STONITH device.",
            at=row.ts,
            evidence=(*sorted(row.events)[:6], row.dead),
            nodes=(row.node,),
        )


def _distinct(needs: Sequence[FencingNeed]) -> list[FencingNeed]:
    return list({(need.node, need.why): need for need in reversed(needs)}.values())[::-1]


def _without_fencing(store: Store, ts: float) -> tuple[str, list[int | Line]]:
    """Why there was no fencing at a time, and the lines that prove it; no lines if there was, or if nothing tells."""
    disabled, complaints = prove_fencing_disabled(store, ts), _list_complaints(store)
    if disabled or (complaints and not _had_devices(store, ts)):
        why = DISABLED if disabled else "no fencing device is configured"
        return why, [*disabled, *(row.id for row in complaints)]
    return "", []


@once
def _list_complaints(store: Store) -> list[Row]:
    return store.rows(COMPLAINTS)


def _had_devices(store: Store, ts: float) -> bool:
    """Return whether a device existed at a time; one that shows only later did, unless the scheduler had complained."""
    since = _find_first_device(store)
    has_complained = any(row.ts is not None and row.ts <= ts + LOSS_TO_PLAN_S for row in _list_complaints(store))
    return since is not None and (since <= ts + LOSS_TO_PLAN_S or not has_complained)


@once
def _find_first_device(store: Store) -> float | None:
    since: float | None = store.rows(DEVICES)[0].since
    return since


def _needs(store: Store) -> Iterator[FencingNeed]:
    for episode in group_episodes(store, lambda failure: failure.task == "stop"):
        if episode.at is not None:
            yield FencingNeed(episode.at, episode.node, "could not stop a resource", episode.events)
    for row in store.rows(LOST):
        events = tuple(event for event in (row.id, row.last_event) if event is not None)
        yield FencingNeed(
            row.ts, row.node, "went down" if row.with_node else "lost Corosync while Pacemaker was running", events
        )
    for row in store.rows(UNCLEAN):
        why = "left Pacemaker's membership unexpectedly" if row.kind == "fencing.not_matched" else "became unclean"
        yield FencingNeed(row.ts, row.node, why, (row.id,))
    unheeded = {(row.node, row.observer, round(row.ts)) for row in store.rows(UNHEEDED)}
    lost = list_unexpected_losses(store)  # without Corosync's lines they are no rows of `departure`
    for loss in compress(lost, judge_losses(store, [(loss.observer, loss.ts) for loss in lost])):
        if any((loss.peer, loss.observer, round(loss.ts) + near) in unheeded for near in (-1, 0, 1)):
            continue
        if loss.back > loss.ts and _map_first_meetings(store).get((loss.observer, loss.peer), inf) < loss.ts:
            yield FencingNeed(loss.ts, loss.peer, "dropped out of the cluster", loss.events)


@once
def _map_first_meetings(store: Store) -> dict[tuple[str, str], float]:
    """Return when each node first logged the state of each peer."""
    return {(row.node, row.peer): row.ts for row in store.rows(FIRST_MET)}


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report the warning that fencing is enabled without a device, with the resources that wait for one."""
    for facts in group_by_snapshot(store):
        for fact in facts:
            if fact.subject == "warning" and fact.name == "no fencing device":
                stopped = find_stopped_resources(facts)
                names = listing(dict.fromkeys(one.name for one in stopped[:3]))
                needed = bool(stopped) or any(one.subject == "node" and one.state == "unclean" for one in facts)
                effect = f"; {names} cannot start without one" if stopped else ""
                what = f"Fencing is enabled, but no fencing device is configured{effect}"
                finding = status_finding(fact, None, what, variant="no-device", severity=None if needed else "warning")
                yield status_candidate(store, fact, finding, stage=AFTER_FACTS)
