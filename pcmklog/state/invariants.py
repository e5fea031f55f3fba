"""What must hold in any cluster, checked over the states: the tables `invariant` and `breach`.

What could be compared is counted, what could not says why: silence is no proof.
"""

from collections.abc import Callable, Iterator
from math import inf
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import require_time
from pcmklog.common.windows import DC_HANDOVER_S, MEMBER_LIST_DELAY_S, SAME_LOSS_S, TRAILING_LINES_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import make_row
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.membership.votes import check_quorum_votes
from pcmklog.state.nodes.intervals import NO_VALUE, group_intervals, select_intervals
from pcmklog.state.resources.occupancy import DoubleStart, find_double_starts
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, duration

UNNAMED = compile_lazily(r"(^|, )node \d")
COROSYNC_LOSS_S = 15.0  # seconds in which Pacemaker's daemons find out that Corosync is gone

# Which of the fenced nodes ran a resource before they came back: hardly any, so that only theirs are read.
RAN = """
with fenced as (
  select unnest(?::integer[]) as place, unnest(?::varchar[]) as target, unnest(?::double[]) as since,
    unnest(?::double[]) as until
)
select f.place from fenced f asof join (
  select node, ts from resource_operation
  where kind in ('resource.ok', 'resource.execution_requested', 'executor.operation')
    and observer = node and ts is not null
) e on e.node = f.target and e.ts > f.since
where e.ts < f.until
"""
AFTER_FENCING = """
select event as id, ts, name as what from resource_operation
where node = ? and kind in ('resource.ok', 'resource.execution_requested', 'executor.operation')
  and observer = node and ts > ?::double and ts < ?::double
order by ts, id limit 4
"""
ENDS = Query(
    requires="life:messaging-stopped | life:messaging-exited | life:messaging-killed | life:messaging-failed",
    sql="""
select m.node, m.ended as ts, coalesce(m.ended_event, m.last_event) as proof, p.daemon, p.last_event as peer_proof,
  coalesce(p.ended, p.last) - m.ended as longer
from life m left join life p on p.node = m.node and p.role in ('mcp', 'controller') and p.how <> 'refused'
  and coalesce(p.began, '-infinity'::double) < m.ended and coalesce(p.ended, p.last) > m.ended + ?
where m.role = 'messaging' and m.how in ('stopped', 'exited', 'killed', 'failed') and m.ended is not null
order by m.ended, m.node
""",
)


class Breach(NamedTuple):
    """A violation of an invariant."""

    nodes: list[str]
    ts: float | None
    text: str
    events: list[int]
    until: float | None = None


class CheckResult(NamedTuple):
    """What was compared, or why nothing could be, and the violations."""

    compared: int
    what: str
    lacks: str
    breaches: list[Breach]


def check_invariants(store: Store) -> None:
    """Fill the tables `invariant` and `breach`."""
    checks = [check(store) for *_, check in INVARIANTS]
    names, sentences, codes, _ = zip(*INVARIANTS, strict=True)
    compared, what, lacks, _ = zip(*checks, strict=True)
    status = ["violated" if one.breaches else "holds" if one.compared else "not checkable" for one in checks]
    store.insert(
        "invariant",
        {
            "id": range(1, len(checks) + 1), "name": names, "sentence": sentences, "status": status, "codes": codes,
            "compared": compared, "what": what, "lacks": lacks,
        },
    )  # fmt: skip
    for number, checked in enumerate(checks, 1):
        columns = {name: [getattr(breach, name) for breach in checked.breaches] for name in Breach._fields}
        store.insert("breach", {"invariant": [number] * len(checked.breaches), **columns})


def _list_ring_views(store: Store) -> Iterator[Row]:
    """Yield the rings that nodes logged, each with the last list of members that belongs to it."""
    members = group_intervals(store, "members")
    for node, rings in group_intervals(store, "ring").items():
        for ring in select_intervals(rings, -inf, inf):
            lasted = ring.until - ring.since > MEMBER_LIST_DELAY_S
            for one in reversed(select_intervals(members[node], ring.since, ring.until)):
                belongs = one.since <= ring.since + MEMBER_LIST_DELAY_S and (lasted or one.since >= ring.since)
                if belongs and not UNNAMED.search(one.value):
                    yield make_row(ts=ring.since, ring=ring.value, node=node, members=one.value, id=one.proof)
                    break


def _pair_ring_views(store: Store) -> Iterator[tuple[Row, Row]]:
    """Yield the views that two nodes have of one ring.

    Only Corosync's own id names the node that formed it: rings of the plugin are the same where each sees the other.
    """
    views = sorted(_list_ring_views(store))
    by_ring = TimeIndex(make_row(node=view.ring, ts=view.ts, id=view.id, view=view) for view in views)
    for a in views:
        near = (one.view for one in by_ring.between([a.ring], a.ts - SAME_LOSS_S, a.ts + SAME_LOSS_S))
        for b in sorted((b for b in near if a.node < b.node), key=attrgetter("node")):
            if "." in a.ring or ":" in a.ring or (b.node in a.members.split(", ") and a.node in b.members.split(", ")):
                yield a, b


def _check_one_view(store: Store) -> CheckResult:
    rows = [*_pair_ring_views(store)]
    breaches = [
        Breach([a.node, b.node], a.ts,
               f"In membership {a.ring} at {clock(a.ts)}, {a.node} saw {a.members} and {b.node} saw {b.members}.",
               [a.id, b.id])
        for a, b in rows if a.members != b.members
    ]  # fmt: skip
    rings = len({a.ring for a, _ in rows})
    return CheckResult(
        rings,
        f"{rings} memberships that at least two nodes logged, {len(rows)} pairs of member lists",
        _explain_missing_rings(store),
        breaches,
    )


def _explain_missing_rings(store: Store) -> str:
    if not any(row.aspect == "ring" and row.value not in NO_VALUE for row in store.table("state")):
        return "no membership with its members is logged (Corosync 1.x logs it with the plugin only)"
    return "no two nodes logged the same membership with its members"


def _list_shared_memberships(store: Store) -> Iterator[tuple[str, str, float, float]]:
    """Yield two nodes, and from when to when they saw the same members."""
    members = group_intervals(store, "members")
    for node, own in members.items():
        for a in own:
            for peer in a.value.split(", "):
                for b in select_intervals(members.get(peer, ()), a.since, a.until) if node < peer else ():
                    if a.value == b.value:
                        yield node, peer, max(a.since, b.since), min(a.until, b.until)


def _check_one_dc(store: Store) -> CheckResult:
    dcs = group_intervals(store, "dc")
    both = (
        (max(since, a.since, b.since), a, b, min(until, a.until, b.until))
        for node, peer, since, until in _list_shared_memberships(store)
        for a in select_intervals(dcs[node], since, until)
        for b in select_intervals(dcs[peer], max(since, a.since), min(until, a.until))
    )
    rows = [(ts, a, b, until) for ts, a, b, until in both if until - ts >= DC_HANDOVER_S]
    breaches = [
        Breach([a.node, b.node], ts,
               f"{a.node} had {a.value} as DC and {b.node} had {b.value}, both in the same membership, "
               f"for {duration(until - ts)} since {clock(ts)}.", [a.proof, b.proof])
        for ts, a, b, until in rows if a.value != b.value
    ]  # fmt: skip
    breaches.sort(key=attrgetter("ts", "nodes"))
    return CheckResult(len(rows), f"{len(rows)} periods in which two members of one partition logged their DC",
                   "no two members of one partition logged their DC for the same time", breaches)  # fmt: skip


def _check_fenced_is_silent(store: Store) -> CheckResult:
    nodes_with_results = {
        row.node
        for row in store.rows(
            Query("select distinct node from event where kind like 'resource.%'", requires="resource.*")
        )
    }
    done = (row for row in read_fencings(store) if row.is_done and row.ended is not None)
    checked = [row for row in done if row.target in nodes_with_results]
    since = [require_time(row.ended) + TRAILING_LINES_S for row in checked]
    until = [inf if row.returned is None else row.returned for row in checked]
    asked = [*range(len(checked))], [row.target for row in checked], since, until
    breaches = []
    for place in sorted(ran.place for ran in store.rows(RAN, *asked)) if checked else ():
        row = checked[place]
        after = store.rows(AFTER_FENCING, row.target, since[place], until[place])
        breaches.append(
            Breach([row.target], after[0].ts,
                   f"{row.target} was reported fenced at {clock(row.ended)} but ran {after[0].what} at "
                   f"{clock(after[0].ts)} without a restart.", [row.events[0], *(a.id for a in after)])
        )  # fmt: skip
    compared = len(checked)
    fenced = f"{compared} successful fencing {'operation' if compared == 1 else 'operations'}"
    return CheckResult(compared, f"{fenced} against the log of the target",
                   "nothing was fenced, or the fenced node logged no operation of a resource", breaches)  # fmt: skip


def _check_pacemaker_ends_first(store: Store) -> CheckResult:
    rows = store.rows(ENDS, COROSYNC_LOSS_S)
    breaches: dict[tuple[str, float], Breach] = {}
    for row in rows:
        if row.daemon is not None:
            breaches.setdefault((row.node, row.ts), Breach(
                [row.node], row.ts, f"{row.daemon} on {row.node} ran for {duration(row.longer)} after the messaging "
                f"layer had stopped at {clock(row.ts)}.", [row.proof, row.peer_proof]))  # fmt: skip
    ends = len({(row.node, row.ts) for row in rows})
    compared = f"{ends} {'shutdown' if ends == 1 else 'shutdowns'} or failures of the messaging layer"
    return CheckResult(ends, compared, "the messaging layer did not stop in these logs",
                   list(breaches.values()))  # fmt: skip


def _check_once_active(store: Store) -> CheckResult:
    found, compared = find_double_starts(store)
    breaches = [
        Breach([row.node, row.peer], row.ts, f"{row.resource} was started on {row.peer} at {clock(row.ts)} while "
               f"it still ran on {row.node}, {_describe_overlap(row)}.", row.events, row.until)
        for row in found
    ]  # fmt: skip
    return CheckResult(compared, f"{compared} starts of primitives against the places where they ran",
                   "no primitive was started in these logs", breaches)  # fmt: skip


def _describe_overlap(twice: DoubleStart) -> str:
    if twice.left:
        return "where Pacemaker had exited and left it running"
    if twice.until is None:
        return f"where it had been started at {clock(twice.since)}, with no stop in this log"
    return f"where it was stopped {duration(twice.until - twice.ts)} later"


def _check_votes(store: Store) -> CheckResult:
    found, compared, why = check_quorum_votes(store)
    breaches = [
        Breach([row.node], row.ts, f"{row.node} logged quorum {row.logged} since {clock(row.ts)} with {row.votes} of "
               f"{row.expected} expected votes, of which {row.needed} are needed.", [row.proof, row.members_proof])
        for row in found
    ]  # fmt: skip
    return CheckResult(compared, f"{compared} periods of quorum against members and expected votes", why, breaches)


INVARIANTS: tuple[tuple[str, str, list[str], Callable[[Store], CheckResult]], ...] = (
    ("one-view", "All nodes of a membership see the same members.", ["MEM410"], _check_one_view),
    ("one-dc", "A partition has one DC.", ["MEM411"], _check_one_dc),
    ("fenced-is-silent", "A fenced node runs no resource before it has restarted.", ["FEN604", "FEN607"],
     _check_fenced_is_silent),
    ("once-active", "A primitive is active on one node at a time.", ["RSC806"], _check_once_active),
    ("pacemaker-ends-first", "Pacemaker stops before the messaging layer.",
     ["ORD101", "FRK203", "FRK207", "ORD109"], _check_pacemaker_ends_first),
    ("quorum-by-votes", "A partition has quorum only with enough votes.", ["QRM504", "QRM503", "QRM502"], _check_votes),
)  # fmt: skip


def list_breaches(store: Store, name: str) -> Iterator[Breach]:
    """Yield the violations of one invariant."""
    for row in store.rows(
        Query(
            "select b.* exclude(invariant) from breach b join invariant i on i.id = b.invariant where i.name = ? "
            "order by ts",
            requires="breach",
        ),
        name,
    ):
        yield Breach(*row)
