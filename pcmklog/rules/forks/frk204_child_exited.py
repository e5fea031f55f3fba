"""A cluster daemon exited with an error.

## What it finds
Daemons that exited with a status other than 0 and 100 outside a shutdown, according to their parent or to themselves,
that a new pacemakerd did not find running, or that ended on a SIGTERM which their parent had not sent. Exits within
four seconds on one node are one finding: if lrmd, cib or pengine dies, the controller exits with 2 (1.1.24: 201,
later 1) and attrd with 1, 104 or 102; if Corosync is lost, all of them exit. Status 100 is FRK210. Exit status 1 of
the last daemon in a shutdown is normal with 1.1.7.

## Why it matters
If the controller exits, the other nodes recover the resources of this node or fence it. Without fencing they may
start resources that are still running here.

## What to do
1. [asks] Find out what happened on <node> just before the exit. Look for an error from the daemon itself, a killed
   daemon (FRK203), the loss of Corosync (ORD101), a full disk or a SIGTERM from a script:
   @read-cluster-errors
2. [reads: cluster] If nothing happened before, read the last lines of that daemon's pid.
3. [changes] Raise its log level in /etc/sysconfig/pacemaker or /etc/default/pacemaker for the next startup (before
   2.0.0 the controller is `crmd`):
   `PCMK_debug=pacemaker-controld`
4. [reads] The text in brackets that 1.1.24 logs (`Operation not permitted`) is only the errno name of the exit status.
"""

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field

from pcmklog.database.near import index_by_time
from pcmklog.model import Finding
from pcmklog.parsers import daemons
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.limit import MAX_COURSE_LINES
from pcmklog.rules.forks._ending import Endings
from pcmklog.rules.forks._endings import list_endings
from pcmklog.rules.forks._failed_units import detect_failed_units
from pcmklog.rules.forks._loops import find_loops, list_loop_endings
from pcmklog.state.nodes.run_index import find_pid_reuse
from pcmklog.state.sequences.units import find_unit_failures
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, listing

TOGETHER = 4.0  # seconds
CAUSE = 4.0  # seconds between a death and those that follow it
WORDS = Query(
    requires="pacemaker.messaging_lost | ipc.cib_lost | daemon.exiting",
    sql="""
select id, node, ts, daemon, role, pid, fields->>'status' as status from event
where ts is not null and node is not null and list_contains(?, role) and (
    kind in ('pacemaker.messaging_lost', 'ipc.cib_lost')
    or (kind = 'daemon.exiting' and coalesce(fields->>'status', '0') not in ('0', '100'))
  )
order by ts, id
""",
)
# a child that ends on a SIGTERM and is started again: not its parent wanted it to end
ASKED = Query(
    requires="pacemakerd.signalled",
    sql="""
select s.id, s.node, s.pid, s.ts from event s
where s.kind = 'pacemakerd.signalled' and list_contains(?, s.role) and s.pid is not null
  and (s.fields->>'name' = 'Terminated' or s.fields->>'signal' = '15')
  and exists (
    select 1 from event r
    where r.node = s.node and r.kind in ('child.respawned', 'child.forked') and r.fields->>'child' = s.daemon
      and r.ts between s.ts and s.ts + 15
  )
  and not exists (
    select 1 from event t where t.node = s.node and t.kind = 'child.stopping' and t.fields->>'child' = s.daemon
      and t.ts between s.ts - 5 and s.ts + 1
  )
order by s.ts, s.id
""",
)
PARENTLESS = """
select id, node, ended as ts from life
where role in ('messaging', 'mcp') and how in ('killed', 'lost', 'exited', 'failed')
"""
_parentless = index_by_time(PARENTLESS)
LOST = Query(
    requires="pacemaker.messaging_lost | pacemakerd.lost_messaging",
    sql="""
select id, node, ts from event where kind in ('pacemaker.messaging_lost', 'pacemakerd.lost_messaging')
""",
)
_lost = index_by_time(LOST)
UNSEEN = Query(
    requires=["life:lost", "life:adopted"],
    sql="""
select c.node, c.daemon, c.pid, c.ended, n.began as ts, n.began_event, c.last_event, (
    select list(a.adopted_event order by a.adopted_event) from life a
    where a.node = c.node and a.adopted_event is not null and a.parent = p.id
  ) as adopted
from life p
join life n on n.parent = p.id and n.began between p.began and p.began + 10
join life c on c.node = p.node and c.role = n.role and c.id <> n.id and c.how = 'lost' and c.began < p.began
where p.role = 'mcp'
  and exists (select 1 from life a where a.parent = p.id and a.adopted_event is not null)
  and not exists (
    select 1 from life x where x.node = c.node and x.role = c.role and x.began > c.began and x.began < n.began)
  and not exists (select 1 from boot b where b.node = c.node and b.ts between c.began and n.began)
order by n.began, c.id
""",
)


@dataclass
class ExitGroup:
    """The daemons of one node that exited at about the same time."""

    node: str
    first: float
    last: float
    names: list[str] = field(default_factory=list)
    proofs: list[int] = field(default_factory=list)
    processes: list[tuple[str, int | None]] = field(default_factory=list)  # daemon and pid


@rule(
    "FRK204",
    "child-exited",
    "error",
    reads=(
        "child.forked",
        "child.respawned",
        "pacemakerd.signalled",
        "child.exited",
        "daemon.exiting",
        "pacemaker.messaging_lost",
        "pacemakerd.started",
    ),
)
def child_exited(store: Store) -> Iterator[Finding]:
    """Report daemons that exited with an error; those that exited together are one finding."""
    known = list_endings(store)
    groups = _reported(store, known)
    _own_words(store, known, groups)
    for group in sorted((group for found in groups.values() for group in found), key=lambda group: group.first):
        variant, because, killed = _because(known, store, group)
        (daemon, pid), *others = group.processes
        yield Finding(
            group.node,
            f"{listing(group.names)} on {group.node} exited at {clock(group.first)}{because}.",
            at=group.first,
            until=group.last if group.last > group.first else None,
            evidence=tuple(dict.fromkeys(group.proofs))[:MAX_COURSE_LINES],
            daemon=daemon,
            pid=pid,
            other_pids=tuple(filter(None, (*(other for _, other in others), killed))),
            variant=variant,
        )
    yield from _unseen(store)
    for failure in find_unit_failures(store):
        if not failure.starting:
            yield Finding(
                failure.node, failure.describe(), at=failure.at, evidence=tuple(event.id for event in failure.events),
                confidence=0.6, daemon=failure.daemon, variant="unit-failed",
            )  # fmt: skip


def _reported(store: Store, known: Endings) -> dict[str, list[ExitGroup]]:
    """Groups of what the parents report."""
    told = list_loop_endings(find_loops(store))
    signals = store.rows(ASKED, list(daemons.PACEMAKER_CHILDREN))
    asked = {(row.node, row.pid, find_pid_reuse(store, row.node, row.pid, row.ts)): row for row in signals}
    groups: dict[str, list[ExitGroup]] = defaultdict(list)
    for end in known.ends:
        process = end.node, end.pid, find_pid_reuse(store, end.node, end.pid, end.ts)
        sign = asked.get(process) if end.status == 0 and not end.ordered else None
        if sign is None and (end.ordered or end.status in (None, 0, 100) or id(end) in told):
            continue
        found = groups[end.node]
        if not found or end.ts - found[-1].first > TOGETHER:
            found.append(ExitGroup(end.node, end.ts, end.ts))
        found[-1].last = end.ts
        found[-1].processes.append((end.daemon, end.pid))
        found[-1].names.append(f"{end.name} ({f'status {end.status}' if sign is None else 'on SIGTERM'})")
        found[-1].proofs.extend((*((sign.id,) if sign is not None else ()), *end.events))
    return groups


def _own_words(store: Store, known: Endings, groups: dict[str, list[ExitGroup]]) -> None:
    """Adds what the daemons say themselves: as further proof, or as a group when no parent was left to report."""
    heard: dict[str, list[list[Row]]] = defaultdict(list)
    for row in store.rows(WORDS, list(daemons.PACEMAKER_CHILDREN)):
        group = next((g for g in groups.get(row.node, []) if g.first - CAUSE <= row.ts <= g.last + CAUSE), None)
        if group is not None:
            group.proofs.append(row.id)
        elif not known.stopping(row.node, row.ts):
            found = heard[row.node]
            if not found or row.ts - found[-1][0].ts > TOGETHER:
                found.append([])
            found[-1].append(row)
    for node, found in heard.items():
        for rows in found:
            if _parentless(store).between([node], rows[0].ts - CAUSE, rows[-1].ts + CAUSE):
                names = dict.fromkeys(row.daemon if row.pid is None else f"{row.daemon}[{row.pid}]" for row in rows)
                proofs = [row.id for row in rows]
                processes = [*dict.fromkeys((row.daemon, row.pid) for row in rows)]
                groups[node].append(ExitGroup(node, rows[0].ts, rows[-1].ts, list(names), proofs, processes))


def _because(known: Endings, store: Store, group: ExitGroup) -> tuple[str, str, int | None]:
    """Return the variant, the same in words, and the pid of a daemon whose death came first."""
    for end in known.between(group.first - CAUSE, group.first + CAUSE):
        if end.node == group.node and end.died and not end.ordered:
            variant = "lost-corosync" if end.daemon == "corosync" else "lost-daemon"
            return variant, f" after {end.name} was killed or crashed", end.pid
    lost = _lost(store).between([group.node], group.first - 4, group.last + 1)
    return ("lost-corosync", " after losing Corosync", None) if lost else ("", "", None)


def _unseen(store: Store) -> Iterator[Finding]:
    """Children that ended while no pacemakerd lived: the new one adopts the others and has to fork these."""
    for row in store.rows(UNSEEN):
        name = row.daemon if row.pid is None else f"{row.daemon}[{row.pid}]"
        yield Finding(
            row.node,
            f"{name} on {row.node} exited before {clock(row.ts)} while pacemakerd was not running.",
            at=row.ts,
            evidence=(row.began_event, *(row.adopted or [])),
            daemon=row.daemon,
            pid=row.pid,
            variant="without-parent",
        )


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report systemd units whose process exited with an error or is gone."""
    return detect_failed_units(store, "exited")
