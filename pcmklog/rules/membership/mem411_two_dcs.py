"""Two nodes of one membership were DC at the same time.

## What it finds
A node that became DC while another member was DC, if both stayed DC for more than a few seconds or one logs `we are
also a DC` repeatedly. In a network partition each side has a DC, and after it one gives way at once; that is not
reported.

## Why it matters
Resources may be started twice, and one node may fence the other, because two schedulers decide independently.

## What to do
1. [asks] Check which DC each node reports, and whether any resource is running twice:
   @show-status on=each
2. [asks] Find out why the two nodes do not take part in the same election. Look for incompatible Pacemaker versions or
   stacks (VER302, VER304, VER305), a shared node name or id (CFG703, CFG713), or a firewall.
3. [goal: work-on-node] only one node is DC, and both have the same version and configuration.
"""

from bisect import bisect_left
from collections.abc import Iterator, Mapping
from itertools import islice
from operator import attrgetter

from pcmklog.common.windows import DC_HANDOVER_S, LOSS_TO_PLAN_S, MEMBERSHIP_LINES_S
from pcmklog.database.rows import group_rows
from pcmklog.model import DatedEvent, Finding
from pcmklog.rule import rule
from pcmklog.state.membership.member_losses import find_partitions
from pcmklog.store import Row, Store, once
from pcmklog.words import clock, listing

Reign = tuple[DatedEvent, float, list[int]]
# The last one bounds all: the end of the log.  A controller that takes over as Corosync starts is of the new life.
ENDS = """
select node, coalesce(ended, last) as ts, false as anew from life
where role in ('controller', 'messaging') and how not in ('running', 'refused', 'failed')
union all
select node, ts, true from event where kind = 'corosync.started' and ts is not null
union all
select name, last_ts, false from node where last_ts is not null
order by node, ts
"""


@rule("MEM411", "two-dcs", "critical", reads=("dc.taken", "dc.conflict", "dc.another"))
def two_dcs(store: Store) -> Iterator[Finding]:
    """Report two nodes of one membership that were DC at the same time."""
    reigns = list(_reigns(store))
    apart = [(group[0].ts - MEMBERSHIP_LINES_S, group[-1].ts + LOSS_TO_PLAN_S) for group in find_partitions(store)]
    reported: set[frozenset[str]] = set()
    for (a, a_end, a_events), (b, b_end, b_events) in _overlapping(reigns):
        begin, end = max(a.ts, b.ts), min(a_end, b_end)
        nodes = sorted({a.node or "", b.node or ""})
        if a.node == b.node or end - begin < DC_HANDOVER_S or frozenset(nodes) in reported:
            continue
        if any(first <= begin <= last for first, last in apart) or not _one_ring(store, nodes, end):
            continue
        begin = _date_merge(store, nodes, begin, end)
        if end - begin < DC_HANDOVER_S:
            continue
        reported.add(frozenset(nodes))
        yield Finding(
            None,
            f"{listing(nodes)} were both DC of one membership since {clock(begin)}.",
            at=begin,
            until=end,
            evidence=(a.id, b.id, *a_events, *b_events),
            nodes=tuple(nodes),
        )


def _overlapping(reigns: list[Reign]) -> Iterator[tuple[Reign, Reign]]:
    """Two reigns each that have a moment in common, in the order of the first and then of the second."""
    by_begin = sorted(range(len(reigns)), key=lambda place: reigns[place][0].ts)
    current: list[int] = []
    pairs: list[tuple[int, int]] = []
    for place in by_begin:
        current = [other for other in current if reigns[other][1] > reigns[place][0].ts]
        pairs += [(min(place, other), max(place, other)) for other in current]
        current.append(place)
    return ((reigns[one], reigns[other]) for one, other in sorted(pairs))


def _reigns(store: Store) -> Iterator[Reign]:
    """From the takeover to the release or the end of the controller: the event, the end, and the words in between."""
    current: dict[str, tuple[DatedEvent, list[int]]] = {}
    ends: dict[str, list[Row]] = group_rows(store.rows(ENDS), "node")
    for event in store.dated_events("dc.taken", "dc.released", "dc.set", "dc.conflict"):
        if event.node is None:
            continue
        if event.node in current and event.ts > _end(ends[event.node], current[event.node][0]):
            began, words = current.pop(event.node)
            yield began, _end(ends[event.node], began), words
        if event.kind == "dc.taken" and event.node not in current:
            current[event.node] = (event, [])
        elif event.node in current:
            began, words = current[event.node]
            if event.kind == "dc.released" or (event.kind == "dc.set" and event.fields.get("node") != event.node):
                yield began, event.ts, words
                del current[event.node]
            elif len(words) < 10:
                words.append(event.id)
    for node, (began, words) in current.items():
        yield began, _end(ends[node], began), words


def _end(ends: list[Row], taken: DatedEvent) -> float:
    """When the life of the controller that took over ended, at the latest."""
    ts = taken.ts
    after = islice(ends, bisect_left(ends, ts, key=lambda row: row.ts), None)
    return next((row.ts for row in after if row.ts > ts or not row.anew), ts)


def _date_merge(store: Store, nodes: list[str], begin: float, end: float) -> float:
    """Return the first moment of a time range at which both were in one membership."""
    formed = (event.ts for node in nodes for event in _group_rings(store).get(node, ()) if begin < event.ts <= end)
    return next((float(ts) for ts in (begin, *sorted(formed)) if _one_ring(store, nodes, ts)), end)


def _one_ring(store: Store, nodes: list[str], ts: float) -> bool:
    """Whether both had last formed the same ring."""
    formed = ([event for event in _group_rings(store).get(node, ()) if event.ts <= ts] for node in nodes)
    rings = {max(events, key=attrgetter("id")).fields["ring"] if events else None for events in formed}
    return len(rings) == 1 and None not in rings


@once
def _group_rings(store: Store) -> Mapping[str, list[Row]]:
    """Return by node the dated events that name the ring which it formed."""
    events = store.events("totem.membership_formed", "plugin.membership_stable")
    return group_rows((event for event in events if event.ts is not None and event.fields.get("ring")), "node")
