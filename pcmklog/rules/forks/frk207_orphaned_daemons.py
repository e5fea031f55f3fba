"""Cluster daemons kept running after their parent had ended.

## What it finds
Daemons that continue after pacemakerd (or Corosync with the plugin's `ver: 0`) died. They still log, or a later line
shows them: systemd's `remains running after unit stopped` and `Found left-over process`, a new pacemakerd's `Tracking
existing <name> process`, `Terminating previous PE instance`, `is already active`, `Blocked by foreign process`.
Daemons that remain in a restart by a package upgrade are VER311.

## Why it matters
Nothing supervises these daemons: they are not restarted if they fail, and not stopped in a shutdown. Before Pacemaker
1.1.9 a second set of daemons is started beside them, and resources may run twice.

## What to do
1. [reads] Since 1.1.9 the next Pacemaker on <node> adopts the daemons that still run.
   @goal node-runs form=pacemaker when='With Pacemaker 1.1.9 or later'
2. [reads] With an older release they are in its way, but ending them can get the node fenced; see
   `pcmklog explain hung-shutdown`. List them:
   @list-daemons
3. [reads] After `Blocked by foreign process` find the process that holds the socket, in containers too:
   @list-ipc-sockets
4. [asks] Find out what killed the parent: see FRK203, FRK201 and ORD109.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common.windows import RETRY_GAP_S
from pcmklog.database.near import index_by_time
from pcmklog.model import Finding
from pcmklog.parsers import daemons
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_COURSE_LINES
from pcmklog.rules.forks._ends import split_series
from pcmklog.state.nodes.daemon_ends import find_daemon_by_process
from pcmklog.state.nodes.run_index import has_pacemaker_started
from pcmklog.state.nodes.upgrades import find_upgrade_restarts
from pcmklog.store import Query, Store
from pcmklog.words import clock, listing

HELPER_OUTLIVES_S = 10.0  # for which a child may outlive its daemon
ROLES = (*daemons.PACEMAKER_CHILDREN, "mgmtd")
FOUND = (
    "unit.process_remains",
    "unit.leftover_found",
    "child.adopted",
    "daemon.waited_for",
    "scheduler.replaced",
    "daemon.duplicate",
    "child.adopt_failed",
)
LATER = Query(
    requires=["life:killed | child.fork_failed", "life:mcp-killed | life:plugin-v0 | child.fork_failed"],
    sql="""
with dead as (
  select p.*, n.began as next from (
    select p.id, p.node, p.daemon, p.role, coalesce(f.ts, p.ended) as ts, coalesce(f.id, p.ended_event) as event
    from life p left join event f on f.node = p.node and f.role = p.role and f.kind = 'child.fork_failed'
      and f.ts >= p.began and f.ts <= coalesce(p.ended + 5, p.last + 5)
    where (p.role = 'mcp' or (p.role = 'messaging' and p.stack = 'plugin-v0'))
      and (p.how = 'killed' or f.id is not null)
  ) p asof left join (select distinct node, role, began from life where began is not null) n
    on n.node = p.node and n.role = p.role and n.began > p.ts
)
select d.node, d.daemon as parent, d.event as death, e.id, e.ts, e.daemon, e.pid
from dead d
join life c on c.parent = d.id
join event e on e.node = d.node and e.role = c.role and e.pid = c.pid and e.id > d.event
  and e.ts between d.ts and least(d.ts + 120, coalesce(d.next, d.ts + 120))
where list_contains(?, c.role) and (c.ended is null or c.how = 'lost' or c.ended > e.ts)
  and not exists (
    select 1 from event x
    where x.node = d.node and x.role = c.role and x.pid = c.pid and x.ts between d.ts - 1 and d.ts + 10 and x.kind in (
        'pacemaker.messaging_lost', 'daemon.exiting', 'daemon.start_failed', 'daemon.terminating', 'ipc.cib_lost')
  )
order by e.ts, e.id
""",
)


class Orphan(NamedTuple):
    """One daemon without its parent, and the line that shows it."""

    node: str
    name: str
    ts: float
    proofs: tuple[int, ...]
    daemon: str = ""
    pid: int | None = None


@rule(
    "FRK207",
    "orphaned-daemons",
    "error",
    reads=("child.forked", "pacemakerd.started", "corosync.started", *FOUND),
)
def orphaned_daemons(store: Store) -> Iterator[Finding]:
    """Report daemons that outlived their parent, in one finding for each node and episode."""
    orphans = sorted((*_found(store), *_heard(store)), key=attrgetter("proofs"))
    for group in split_series(store, orphans, RETRY_GAP_S, attrgetter("node"), healthy_s=0.0):
        first, last = group[0], group[-1]
        others = dict.fromkeys(orphan.pid for orphan in group if orphan.pid != first.pid)
        yield Finding(
            first.node,
            f"{listing(_names(group))} on {first.node} kept running without a parent process at {clock(first.ts)}.",
            at=first.ts,
            until=last.ts if last.ts != first.ts else None,
            evidence=tuple(dict.fromkeys(proof for orphan in group for proof in orphan.proofs))[:MAX_COURSE_LINES],
            daemon=first.daemon,
            pid=first.pid,
            other_pids=tuple(filter(None, others)),
            variant=_choose_variant(store, first.node, group),
        )


def _choose_variant(store: Store, node: str, group: Sequence[Orphan]) -> str:
    """Return whether the daemons are in the way of a new Pacemaker, or one has taken them over."""
    events = store.known({orphan.proofs[0] for orphan in group}).values()
    kinds = {event.kind for event in events}
    if any("foreign process" in event.text for event in events):
        return "foreign"
    if kinds & {"child.adopt_failed", "daemon.duplicate"}:
        return "in-the-way"
    return "restarted" if "child.adopted" in kinds or has_pacemaker_started(store, node, group[0].ts) else ""


def _names(group: Sequence[Orphan]) -> list[str]:
    """Each daemon once; without a pid only when no line tells it."""
    names = dict.fromkeys(orphan.name for orphan in group)
    return [name for name in names if "[" in name or not any(other.startswith(f"{name}[") for other in names)]


def _found(store: Store) -> Iterator[Orphan]:
    """What systemd, a new parent or a new daemon found alive."""
    upgraded = {event.id for restart in find_upgrade_restarts(store) for event in restart.adopted}
    for event in store.events(*FOUND):
        if event.node is None or event.ts is None or event.id in upgraded:
            continue
        fields = event.fields
        name = fields.get("child") or (
            find_daemon_by_process(fields["program"]) if "program" in fields else event.daemon
        )
        if event.kind.startswith("unit.") and (
            "pid" not in fields or _is_helper(store, event.node, event.ts, name, fields["pid"])
        ):
            continue
        if event.kind == "child.adopt_failed" and "foreign process" in event.text:
            name = "A process that blocks a daemon's socket" if not fields.get("child") else name
            yield Orphan(event.node, name, event.ts, (event.id,))
        elif daemons.get_role(name) in ROLES:
            pid = fields.get("pid") or (event.pid if event.text.startswith("Received quit") else None)
            process = f"{name}[{pid}]" if pid else name
            yield Orphan(event.node, process, event.ts, (event.id,), name, int(pid) if pid else None)


def _is_helper(store: Store, node: str, at: float, name: str, pid: str) -> bool:
    """Return whether the process is a child with the name of a daemon that stopped in order, such as its CIB writer."""
    role = daemons.get_role(name)
    stopped = _stopped(store).between([node], at - HELPER_OUTLIVES_S, at + 1)
    pids = {str(run.pid) for run in stopped if run.role == role and run.pid is not None}
    return bool(pids) and pid not in pids


_stopped = index_by_time("select id, node, ended as ts, role, pid from life where how = 'stopped'")


def _heard(store: Store) -> Iterator[Orphan]:
    """Children that still log after the death of the parent."""
    seen: dict[tuple[int, str], int] = defaultdict(int)
    for row in store.rows(LATER, list(ROLES)):
        seen[row.death, row.daemon] += 1
        if seen[row.death, row.daemon] <= 3:
            yield Orphan(row.node, f"{row.daemon}[{row.pid}]", row.ts, (row.id, row.death), row.daemon, row.pid)
