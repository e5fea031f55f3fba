"""A node had no quorum after its startup.

## What it finds
- A node that reported no quorum (`quorum still lost`, `Waiting for all cluster members`, `lack of quorum`) for twenty
  seconds or more after Corosync started, and did not report quorum until its shutdown or the end of the log. Quorum
  that came late is QRM507.
- CMAN's startup that waited for quorum until `Timed-out waiting for cluster`.
- `wait_for_all` that was cancelled by hand (`cancel_wait_for_all`, or fewer expected votes) before the other members
  had joined.

## Why it matters
The services stay down: Pacemaker runs, but without quorum it starts no resources and fences no node.

## What to do
1. [reads] The missing members have to be online. Check which they are, and how many votes are needed:
   @show-quorum
2. [asks] Find out why they are not members: Pacemaker or Corosync not started (ORD104), no common membership (MEM408),
   another node id, key or address (CFG701 to CFG706), or too many expected votes (QRM504).
3. [reads] `Waiting for all cluster members` means that all nodes must be seen once (`wait_for_all`, set by `two_node`).
   If the other node cannot come back, see `pcmklog explain force-quorum`.
"""

from collections import Counter
from collections.abc import Iterator

from pcmklog.common.windows import QUORUM_WAIT_S
from pcmklog.database.near import TimeIndex, index_by_time, load_event_times
from pcmklog.database.rows import add_columns, coalesce, sort_rows
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.nodes.run_index import list_started_runs
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, duration

ANY_TIME = ("quorum.lost", "pve.no_quorum")  # in a log that begins later these show a loss, no start
GIVEN = Query(
    requires="quorum.waiting_for_all",
    sql="""
with waited as (
  select g.node, g.id as gained, g.ts as at, w.id as wait, w.ts as waiting, w.fields->>'votes' as votes,
    try_cast(w.fields->>'expected' as integer) as expected
  from event g join event w
    on w.node = g.node and w.kind = 'quorum.waiting_for_all' and w.ts < g.ts and w.pid is not distinct from g.pid
  where g.kind = 'quorum.gained' and g.daemon = 'corosync' and not exists (
    select 1 from event s where s.node = g.node and s.ts between w.ts and g.ts and s.id > w.id and s.id < g.id
      and s.kind in ('corosync.started', 'quorum.gained')
  )
)
select r.node, r.at, r.gained, min(r.waiting) as waiting, max(r.votes) as votes, max(r.expected) as expected,
  list(distinct r.wait) as waits, list(distinct m.id) as members
from waited r join event m on m.node = r.node and m.kind = 'quorum.members' and m.ts between r.waiting and r.at + 1
where not exists (select 1 from event d where d.node = r.node and starts_with(d.kind, 'quorum.device'))
group by r.node, r.at, r.gained
having max(try_cast(m.fields->>'count' as integer)) < min(r.expected) and r.at - min(r.waiting) >= ?
order by r.at
""",
)
GIVEN_WHY = "If the missing members are still running, the same resources may run on both sides and damage their data."
# Pacemaker's daemons as they connect to Corosync, of which there is no line.  A new controller that finds no DC times
# out after `dc-deadtime`, 20 s by default.
CONNECTED = Query(
    requires=(
        "quorum.lost | quorum.still_lost",
        "daemon.ready | controller.operational | controller.state | dc.timeout",
    ),
    sql="""
select e.node, min(e.ts) as ts, list(e.id order by e.id) as events from event e
where e.node is not null and e.ts is not null and e.role in ('mcp', 'controller')
  and (e.kind = 'quorum.lost' and e.fields->>'ring' is null and exists (
      select 1 from event s where s.node = e.node and s.ts between e.ts - 5 and e.ts + 5
        and s.kind in ('daemon.ready', 'controller.operational', 'controller.state'))
    or e.kind = 'quorum.still_lost' and exists (
      select 1 from event s where s.node = e.node and s.kind = 'dc.timeout' and s.ts between e.ts + 15 and e.ts + 25)
    and not exists (select 1 from event l where l.node = e.node and l.kind = 'quorum.lost'))
  and not exists (select 1 from event c where c.node = e.node and c.role = 'messaging')
group by e.node order by ts, e.node
""",
)
WORDS = Query(
    requires="quorum.still_lost | quorum.waiting_for_all | quorum.lost | scheduler.no_quorum | pve.no_quorum",
    sql="""
select id, node, ts, kind, fields->>'votes' as votes, fields->>'expected' as expected from event
where kind in ('quorum.still_lost', 'quorum.waiting_for_all', 'quorum.lost', 'scheduler.no_quorum', 'pve.no_quorum')
""",
)
_words = index_by_time(WORDS)


@rule(
    "QRM502",
    "quorum-never-attained",
    "error",
    reads=(
        "quorum.still_lost",
        "quorum.waiting_for_all",
        "quorum.lost",
        "quorum.gained",
        "scheduler.no_quorum",
        "init.wait_timed_out",
        "quorum.members",
        "pve.no_quorum",
    ),
)
def quorum_never_attained(store: Store) -> Iterator[Finding]:
    """Report startups that never reached quorum; consecutive ones of a node are one finding."""
    waiting: dict[tuple[str, int], list[tuple[Row, list[Row]]]] = {}
    for run in sort_rows(_inquorate(store), "node", "began"):
        words = _words(store).between([run.node], run.began - 0.5, run.ended + 0.5)
        if words and (run.seen or words[0].kind not in ANY_TIME):
            waiting.setdefault((run.node, run.series), []).append((run, words))
    yield from _excerpt(store)
    yield from _unheard(store)
    yield from _console(store)
    yield from _given(store)
    for (node, _), runs in waiting.items():
        longest = max(run.ended - run.began for run, _ in runs)
        if longest >= QUORUM_WAIT_S:
            yield _finding(node, runs, longest)


def _unheard(store: Store) -> Iterator[Finding]:
    """What Pacemaker's lines alone say of a startup without quorum, if none of them says that it came."""
    if store.has("quorum.gained", "quorum.retained"):
        return
    for row in store.rows(CONNECTED):
        if find_coverage(store).covers(row.ts, QUORUM_WAIT_S, row.node):
            yield Finding(
                row.node,
                f"{row.node} had no quorum when Pacemaker was started at {clock(row.ts)}, "
                "and this log does not show it gaining quorum.",
                at=row.ts,
                evidence=tuple(row.events[:10]),
                confidence=0.7,
            )


def _console(store: Store) -> Iterator[Finding]:
    """The init script of CMAN that timed out, on a console without times."""
    told = list(store.events("init.wait_timed_out"))
    if told:
        where = f" on {told[0].node}" if told[0].node else ""
        yield Finding(
            told[0].node,
            f"CMAN timed out while waiting for quorum{where} during its startup.",
            at=told[0].ts,
            evidence=tuple(event.id for event in told[:10]),
        )


def _given(store: Store) -> Iterator[Finding]:
    """Quorum that came at the end of a wait for all members though none of them had come."""
    for row in store.rows(GIVEN, QUORUM_WAIT_S):
        yield Finding(
            row.node,
            f"{row.node} gained quorum at {clock(row.at)} with {row.votes} of {row.expected} votes, after waiting "
            f"for {duration(row.at - row.waiting)}. Somebody probably cancelled wait_for_all or lowered the "
            "expected votes.",
            at=row.waiting,
            until=row.at,
            names_end=True,
            evidence=(*sorted(row.waits)[:10], row.gained, *sorted(row.members)[:4]),
            explanation=GIVEN_WHY,
            advice=get_advice("QRM502", "forced-by-hand"),
        )


def _excerpt(store: Store) -> Iterator[Finding]:
    """What was refused for lack of quorum, in an excerpt that says nothing else about quorum and memberships."""
    known = store.one(
        "select 1 from event where kind in ('quorum.gained', 'quorum.retained', 'quorum.lost') "
        "or (role = 'messaging' and kind <> 'totem.token_lost') limit 1"
    )
    if known is not None:
        return
    if refused := list(store.events("pve.no_quorum")):
        yield Finding(
            refused[0].node,
            f"{refused[0].node or 'A node'} had no quorum at {clock(refused[0].ts)}, so /etc/pve was read-only.",
            at=refused[0].ts,
            evidence=tuple(event.id for event in refused[:10]),
        )
    told = [event for event in store.events("scheduler.no_quorum") if event.ts is None]
    if told:
        yield Finding(
            told[0].node,
            f"{told[0].node or 'A node'} had no quorum, so Pacemaker could not start resources or fence nodes.",
            evidence=tuple(event.id for event in told[:10]),
        )


def _finding(node: str, runs: list[tuple[Row, list[Row]]], longest: float) -> Finding:
    words = [word for _, said in runs for word in said]
    votes = next((w for w in reversed(words) if w.votes and w.expected), None)
    counted = f", {votes.votes} of {votes.expected} votes" if votes else ""
    again = f", {len(runs)} startups" if len(runs) > 1 else ""
    return Finding(
        node,
        f"{node} had no quorum after its startup at {clock(runs[0][0].began)} "
        f"(for at least {duration(longest)}{again}{counted}).",
        extra={"attempt": "startups" if runs[1:] else "startup", "waited": duration(longest)},
        at=runs[0][0].began,
        until=runs[-1][0].ended,
        evidence=(
            *(word.id for word in words[:20]),
            *(run.began_event for run, _ in runs if run.began_event is not None),
        ),
    )


def _inquorate(store: Store) -> Iterator[Row]:
    """The lives of Corosync that never had quorum, as far as the log goes; `seen`: their start is in it.

    Those without a quorate one between them have the same `series`.
    """
    nodes = {node.name: node for node in store.table("node") if node.last_ts is not None}
    gains = TimeIndex(store.events("quorum.gained", "quorum.retained"))
    ends: dict[str, float] = {}  # of the previous run on each node
    quorate: Counter[str] = Counter()
    for run in sort_rows(list_started_runs(store, "messaging"), "id"):
        if node := nodes.get(run.node):
            heard = load_event_times(store)[run.node].first(["messaging"], ends[run.node]) if run.node in ends else None
            began, ended = coalesce(run.began, heard, node.first_ts), coalesce(run.ended, node.last_ts)
            ends[run.node] = ended
            if gains.has(run.node, began - 0.5, ended + 0.5):
                quorate[run.node] += 1
            else:
                logged = run._replace(began=began, ended=min(coalesce(run.stopping, ended), node.last_ts))
                yield add_columns(logged, seen=run.began is not None, series=quorate[run.node])
