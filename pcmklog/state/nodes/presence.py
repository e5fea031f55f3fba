"""When nodes left the cluster, booted and rejoined it, and their state at the end of the logs.

A machine that has booted is not yet a member, and a member whose Pacemaker is down runs no resources.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from math import inf
from typing import Literal, NamedTuple

from pcmklog.database.near import Near
from pcmklog.database.rows import coalesce, grouped, hole, record
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.nodes.intervals import NO_VALUE, group_intervals
from pcmklog.state.nodes.node_losses import list_departures
from pcmklog.state.sequences.daemon_run import DaemonRunRow, read_runs
from pcmklog.state.status.status_facts import stated
from pcmklog.store import Row, Store, once
from pcmklog.words import clock

State = Literal["member", "no pacemaker", "booted", "separated", "stopped", "no corosync", "down", "unknown"]
SLACK_S = 2.0
REBOOT_S = 30.0  # by which a boot may precede the news of the loss or the fencing
REJECTED_S = 10.0  # after the result of its fencing, in which a node that rejoined too early stops again
SHUTDOWN_S = 5.0  # in which a node and its peers log that it left
NO_START = ("refused", "unknown")


class Absence(NamedTuple):
    """A time in which a node was no member; `booted` and `rejoined` are None where the logs do not show it."""

    node: str
    left: float
    fenced: float | None
    booted: float | None
    rejoined: float | None
    is_planned: bool = False


class NodeState(NamedTuple):
    """The state of a node at the end of the logs, with its last absence."""

    node: str
    state: State
    absence: Absence | None = None
    since: float | None = None  # when its Pacemaker or Corosync ended


@once
def find_absences(store: Store) -> list[Absence]:
    """Return the absences of all nodes in order of time."""
    leaves = grouped(sorted(_list_leaves(store), key=lambda row: row.ts), "node")
    if not leaves:
        return []
    joins, boots = Near(_list_joins(store)), Near(_list_boots(store))
    found = []
    for node, rows in leaves.items():
        own = Near(rows)
        fencings = Near(row for row in rows if row.is_fencing)
        left: float | None = rows[0].ts
        while left is not None:
            join = _find_lasting_join(node, left, joins, own, fencings)
            until = join.ts if join else inf
            fencing = fencings.first(node, left, until + REJECTED_S)
            first, *others = own.between([node], left, left + SHUTDOWN_S)
            is_planned = all(row.is_planned for row in (first, *others)) and not fencing
            boot = boots.first(node, left - (0.0 if first.is_own else REBOOT_S), until + REBOOT_S)
            found.append(Absence(node, left, fencing and fencing.ts, boot and boot.ts, join and join.ts, is_planned))
            later = own.after(node, max(until, fencing.ts if fencing else until)) if join else None
            left = later.ts if later else None
    return sorted(found, key=lambda absence: (absence.left, absence.node))


def list_absences(store: Store, nodes: Iterable[str], since: float, until: float) -> list[Absence]:
    """Return the absences of nodes that left or were fenced in a time range."""
    return [*dict.fromkeys(row.absence for row in _index_absences(store).between(nodes, since, until))]


@once
def _index_absences(store: Store) -> Near:
    absences = enumerate(find_absences(store))
    return Near(record(id=n, node=one.node, ts=ts, absence=one) for n, one in absences for ts in (one.left, one.fenced))


def find_absence(store: Store, node: str, at: float | None) -> Absence | None:
    """Return the absence of a node that it was lost or fenced in at this time."""
    row = None if at is None else _index_absences(store).last(node, at)
    return row.absence if row else None


def _find_lasting_join(node: str, left: float, joins: Near, leaves: Near, fencings: Near) -> Row | None:
    """Return the first join after a time, unless the news of the node's own fencing made it leave again."""
    join = joins.after(node, left)
    while join and (fencing := fencings.first(node, join.ts, join.ts + REJECTED_S)):
        after = leaves.between([node], join.ts, fencing.ts + REJECTED_S)
        if not (ends := [row.ts for row in after if not row.is_fencing]):
            break
        join = joins.after(node, ends[-1])
    return join


def _list_leaves(store: Store) -> Iterator[Row]:
    """Yield the signs that a node was no member any more."""
    fenced = [row for row in read_fencings(store) if row.is_done and row.ended]
    # The news of its fencing, too, makes a node leave: it may have rejoined meanwhile.
    signs = [(row.target, ts, True, False, False) for row in fenced for ts in dict.fromkeys((row.ended, row.notified))]
    signs += [(boot.node, boot.last, False, True, False) for boot in store.table("boot")]
    runs = (run for run in read_runs(store) if run.role == "messaging")
    ran = (run for run in runs if run.how != "failed" or run.ready is not None or run.began is None)
    ended = (run for run in ran if run.how not in ("running", *NO_START))
    signs += [(run.node, coalesce(run.ended, run.last), False, True, run.how == "stopped") for run in ended]
    signs += [(row.node, row.ts, False, False, row.is_planned) for row in list_departures(store)]
    for number, (node, ts, is_fencing, is_own, is_planned) in enumerate(signs):
        if ts is not None:
            yield record(id=number, node=node, ts=ts, is_fencing=is_fencing, is_own=is_own, is_planned=is_planned)


def _list_joins(store: Store) -> Iterator[Row]:
    """Yield the signs that a node had become a member."""
    signs = [(row.node, row.back) for row in list_departures(store)]
    views = group_intervals(store, "members")
    for observer, own in views.items():
        before: set[str] = set()
        for view in own:
            now = set() if view.value in NO_VALUE else set(view.value.split(", "))
            if len(now) > 1:
                signs += [(node, view.since) for node in now - (before if len(before) > 1 else set())]
            before = now
        # A node that starts alone is a cluster once it has quorum.
        if len(store.table("node")) == 1 or all(", " not in view.value for view in own[-1:]):
            restarts = [run.began for run in read_runs(store) if (run.node, run.role) == (observer, "messaging")]
            last = max(filter(None, restarts), default=inf)
            quorate = (
                one for one in group_intervals(store, "quorum")[observer] if one.value == "yes" and one.since >= last
            )
            signs += [(observer, one.since) for one in quorate][:1]
    for node, own in group_intervals(store, "dc").items():  # where the lines of Corosync are missing
        signs += [(node, interval.since) for interval in own if node not in views and interval.value not in NO_VALUE]
    for event in store.events("node.state", "node.status"):
        if event.node not in views and hole(event, "state") == "member" and hole(event, "node") != event.node:
            signs.append((hole(event, "node"), event.ts))
    return (record(id=number, node=node, ts=ts) for number, (node, ts) in enumerate(signs) if ts is not None)


def _list_boots(store: Store) -> Iterator[Row]:
    yield from (record(id=boot.event, node=boot.node, ts=boot.ts) for boot in store.table("boot"))
    for event in store.events("kernel.booted", "system.booted", "syslog.started"):
        yield record(id=event.id, node=event.node, ts=event.ts)


@once
def find_node_states(store: Store) -> dict[str, NodeState]:
    """Return the states of the nodes that left the cluster at some time, or whose Pacemaker is down."""
    absences = {absence.node: absence for absence in find_absences(store)}
    runs = grouped((run for run in read_runs(store) if run.how not in NO_START), "node", "role")
    shown = {fact.name: fact for fact in stated(store) if fact.subject == "node" and fact.taken is not None}
    logged = {node.name for node in store.table("node") if node.has_logs}
    found = {}
    for node in sorted({*absences, *logged}):
        absence, fact = absences.get(node), shown.get(node)
        corosync, pacemaker = (runs[node, role][-1] if runs[node, role] else None for role in ("messaging", "mcp"))
        if absence and absence.rejoined is None:
            is_online = fact is not None and fact.state in ("online", "standby", "maintenance") and fact.host != node
            if is_online and fact and coalesce(fact.taken, -inf) > coalesce(absence.fenced, absence.left) + REBOOT_S:
                found[node] = NodeState(node, "member", absence)
            else:
                found[node] = _describe_absent(store, absence, corosync)
        elif pacemaker and pacemaker.how != "running" and not _is_controller_alive(runs[node, "controller"], pacemaker):
            found[node] = NodeState(node, "no pacemaker", absence, coalesce(pacemaker.ended, pacemaker.last))
        elif absence:
            found[node] = NodeState(node, "member", absence)
    return found


def _is_controller_alive(controllers: list[DaemonRunRow], pacemakerd: DaemonRunRow) -> bool:
    """Return whether Pacemaker may work on although pacemakerd has ended: its children outlive a kill."""
    return pacemakerd.how != "stopped" and any(run.how == "running" for run in controllers[-1:])


def _describe_absent(store: Store, absence: Absence, corosync: DaemonRunRow | None) -> NodeState:
    """Return the state of a node that has not rejoined."""
    node = absence.node
    others = (one.last_ts for one in store.table("node") if one.name != node and one.last_ts is not None)
    if absence.booted is not None:
        return NodeState(node, "booted", absence)
    if absence.fenced is None and corosync is not None:
        if corosync.how == "running" and coalesce(corosync.last, -inf) >= absence.left - SLACK_S:
            is_restarted = coalesce(corosync.began, -inf) > absence.left and node not in group_intervals(
                store, "members"
            )
            return NodeState(node, "unknown" if is_restarted else "separated", absence)
        if corosync.how not in ("running", "lost"):
            return NodeState(node, "stopped" if corosync.how == "stopped" else "no corosync", absence, corosync.ended)
    # Only the log of a peer that goes on would show that it rejoined.
    return NodeState(node, "down" if max(others, default=-inf) >= absence.left else "unknown", absence)


def describe_return(absence: Absence, *, is_plural: bool = False) -> str:
    """Return `booted at 07:00:21 and rejoined at 07:00:40`; nothing if the logs show neither."""
    booted = "" if absence.booted is None else f"booted at {clock(absence.booted)}"
    if absence.rejoined is None:
        return booted and f"{booted} and {'have' if is_plural else 'has'} not rejoined the cluster in these logs"
    return f"{booted and f'{booted} and '}rejoined the cluster at {clock(absence.rejoined)}"
