"""A resource that must run only once was active on two nodes at the same time.

## What it finds
The scheduler's `is active on 2 nodes` and `might be active on 2 nodes`, with the probe or result that revealed it. Also
a primitive that was started on one node before it was stopped on another, or while a node whose Pacemaker had ended
still ran it. A few seconds of it, while a partition without quorum stops its resources, are information. `might be
active` after a failed probe is not reported, nor is a fence device. A probe or monitor that finds the resource not
running counts as its stop.

If systemd started the service on one of the nodes and the cluster had not asked for it, at boot or later, the finding
says so.

## Why it matters
For a file system or a database this can destroy data; an address answers from two nodes. The scheduler then stops all
copies and starts one (`multiple-active=stop_start`), so the service is interrupted as well. With
`multiple-active=block`, it leaves both copies running and waits for an administrator.

## What to do
1. [reads] First check for file system damage, replication problems and duplicate IP addresses.
2. [asks] Check where the resource is active now:
   @locate-resource
3. [asks] Find out why it was started while it was still running on the other node. Usually, that node was assumed to
   be down and was not fenced.
4. [changes: enable-fencing] Configure fencing. For a test, see `pcmklog explain test-fencing`.
"""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from pcmklog.common.spans import split_runs
from pcmklog.common.times import are_near, is_between
from pcmklog.common.windows import BURST_GAP_S, QUORUM_LOSS_STOPS_S
from pcmklog.database.rows import group_rows
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.rules.engine.series import report_series
from pcmklog.state.episodes import group_episodes
from pcmklog.state.invariants import Breach, list_breaches
from pcmklog.state.resources.occupancy import find_double_starts
from pcmklog.state.resources.outside.units import find_outside_start
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, duration, listing

TOLD = Query(
    requires="resource.active_twice",
    sql="""
select id, ts, node, fields->>'rsc' as rsc, text like '%might be active%' as maybe,
  text like '%waiting for an administrator%' as is_blocked
from event
where kind = 'resource.active_twice'
order by ts nulls first, id
""",
)
# The probes that revealed it, for all times at which it was told.
FOUND = """
with told as (select unnest(?::integer[]) as n, unnest(?::double[]) as first, unnest(?::double[]) as last)
select t.n, e.id, coalesce(e.fields->>'node', e.node) as node
from told t join event e on e.ts between t.first - 5 and t.last + 2
where (e.kind = 'resource.unexpected_result'
    and (e.fields->>'wanted' = '7' or lower(e.fields->>'expected') = 'not running')
    and (e.fields->>'rc' in ('0', '8') or lower(e.fields->>'result') = 'ok'))
  or e.id in (select event from resource_operation where kind = 'resource.ok' and task = 'probe')
qualify row_number() over (partition by t.n order by e.kind desc, e.ts, e.id) <= 6
order by t.n, e.kind desc, e.ts, e.id
"""


@rule(
    "RSC806",
    "active-on-two-nodes",
    "critical",
    reads=("resource.active_twice", "transition.calculated", "heartbeat.started"),
)
def active_on_two_nodes(store: Store) -> Iterator[Finding]:
    """Report resources that were active on two nodes; what the schedulers say within a minute is one finding."""
    rows = store.rows(TOLD)
    groups = split_runs(rows, lambda last, row: row.ts is None or last.ts is None or row.ts - last.ts < BURST_GAP_S)
    probes = _probes(store, groups)
    # Without a probe, "might be active" proves nothing; the results of operations may.
    certain = {n: one for n, one in enumerate(groups) if n in probes or any(row.rsc and not row.maybe for row in one)}
    told = [(one[0].ts, one[-1].ts) for one in certain.values() if one[0].ts is not None and one[-1].ts is not None]
    yield from _proved(store, told)
    yield from _owned_twice(store)
    for n, group in certain.items():
        finding = _blame_outside_start(store, _report_group(group, probes.get(n, [])))
        yield _mark_blocked(finding, group)


def _report_group(group: list[Row], probes: list[Row]) -> Finding:
    """Return the finding for what the schedulers said within one episode, with the probes that revealed it."""
    first, last = group[0].ts, group[-1].ts
    resources = tuple(dict.fromkeys(row.rsc for row in group if row.rsc))
    verb = "were" if len(resources) > 1 else "was"
    return Finding(
        None,
        f"{listing(resources) or 'A resource'} {verb} active on two nodes at the same time, found at {clock(first)}.",
        at=first,
        until=last if last != first else None,
        evidence=(*(row.id for row in group[:MAX_REPEATS]), *(row.id for row in probes)),
        nodes=tuple(dict.fromkeys(row.node for row in (*probes, *group) if row.node)),
        extra=_named(resources),
        resources=resources,
    )


def _mark_blocked(finding: Finding, group: list[Row]) -> Finding:
    """Return the finding with the resources that the scheduler left to an administrator, if there are any."""
    blocked = listing(row.rsc for row in group if row.rsc and row.is_blocked)
    return replace(finding, extra={**finding.extra, "blocked": blocked}) if blocked else finding


def _blame_outside_start(store: Store, finding: Finding) -> Finding:
    """Return the finding with the start by systemd that made the second copy, if there was one."""
    start = None if finding.at is None else find_outside_start(store, finding.resources, finding.nodes, finding.at)
    if start is None:
        return finding
    how = "at boot" if start.at_boot else "outside the cluster"
    return replace(
        finding,
        node=start.node,
        title=f"{finding.title.rstrip('.')}: {start.node} had started {start.unit} {how}.",
        evidence=(*finding.evidence, start.event),
        extra={"resource": start.resource, "unit": start.unit.removesuffix(".service")},
        variant="enabled-at-boot" if start.at_boot else "started-outside",
    )


def _probes(store: Store, groups: list[list[Row]]) -> dict[int, list[Row]]:
    """What each of the groups was found by."""
    asked = [(n, group[0].ts, group[-1].ts) for n, group in enumerate(groups) if group[0].ts is not None]
    return group_rows(store.rows(FOUND, *map(list, zip(*asked, strict=True))) if asked else (), "n")


def _proved(store: Store, told: list[tuple[float, float]]) -> Iterator[Finding]:
    """What results of operations prove and no scheduler said; one finding for the resources of one pair of nodes."""
    pairs: dict[tuple[str, ...], list[Breach]] = {}
    for breach in list_breaches(store, "once-active"):
        if not any(is_between(breach.ts, first - BURST_GAP_S, last + BURST_GAP_S) for first, last in told):
            pairs.setdefault(tuple(breach.nodes), []).append(breach)
    started = {(*one.events,): one.resource for one in find_double_starts(store)[0]} if pairs else {}
    for nodes, group in pairs.items():
        resources = tuple(dict.fromkeys(started[(*breach.events,)] for breach in group))
        ends = [breach.until for breach in group]
        brief = all(are_near(b.ts, until, QUORUM_LOSS_STOPS_S) for until, b in zip(ends, group, strict=True))
        since, end = clock(group[0].ts), None if None in ends else max(filter(None, ends))
        span = f"since {since}" if end is None else f"for {duration(end - (group[0].ts or end))} from {since}"
        yield Finding(
            None,
            f"{listing(resources)} ran on {listing(nodes)} at the same time {span}.",
            at=group[0].ts,
            until=max((until for until in ends if until is not None), default=None),
            evidence=tuple(event for breach in group for event in breach.events)[:MAX_REPEATS],
            nodes=nodes,
            severity="info" if brief else None,
            explanation=f"{group[0].text.rstrip('.')}.",
            extra=_named(resources),
            resources=resources,
        )


def _named(resources: Iterable[str]) -> dict[str, str]:
    """The resource that the commands of the advice name."""
    first = next(iter(resources), None)
    return {"resource": first} if first else {}


def _owned_twice(store: Store) -> Iterator[Finding]:
    """What Heartbeat says when both nodes claim the same resources."""
    for node, lines in group_episodes(store.events("heartbeat.resources_owned_twice"), BURST_GAP_S):
        title = f"Both nodes held the same resource groups at {clock(lines[0].ts)}, according to {node}."
        yield replace(report_series(None, title, lines), nodes=(node,), variant="heartbeat")
