"""Nodes that were taken out of service in order, and are still out when the logs end: the cluster lacks a spare."""

from collections.abc import Iterator
from math import inf
from typing import Literal, NamedTuple

from pcmklog.common.windows import BOOT_S, SYSLOG_START_S
from pcmklog.model import Line
from pcmklog.parsers.cib.values import parse_bool
from pcmklog.state.attributes.history import find_last_change, get_time
from pcmklog.state.config.start_states import JOINED, START_STATE_WRITE_S
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.nodes.away import Away
from pcmklog.state.nodes.intervals import group_intervals, select_intervals
from pcmklog.state.nodes.presence import NodeState, find_node_states
from pcmklog.state.nodes.switched_off import find_standing_mask, list_switch_offs
from pcmklog.state.resources.tables import list_runs
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import MCP, read_runs
from pcmklog.state.status.observations import list_observations
from pcmklog.store import Store

USUAL_CLUSTER_START_S = 60.0  # after a boot, in which the cluster is usually started
MAINTENANCE_S = 600.0  # for which a node may be out before that is worth a word
BOOTS = ("kernel.booted", "system.booted", "syslog.started")
Reason = Literal["not started", "disabled", "stopped", "standby", "start state", "unconfirmed start state"]


class LeftOut(NamedTuple):
    """A node that cannot take over, with the event since which that is so, or the command that disabled it."""

    node: str
    reason: Reason
    since: float
    event: int | Line


def find_left_out(store: Store) -> list[LeftOut]:
    """Return the nodes that booted without the cluster, and those stopped or in standby that leave one node alone."""
    states, names = find_node_states(store), [node.name for node in store.table("node")]
    members = {name for name in names if name not in states or states[name].state == "member"}
    found = [one for state in states.values() for one in _examine_absent(store, state)]
    found += filter(
        None, (_find_logged_standby(store, name) or _find_forced_join(store, name) for name in sorted(members))
    )
    active = members - {one.node for one in found}
    return [one for one in found if len(active) == 1 or (active and one.reason not in ("stopped", "standby"))]


def _examine_absent(store: Store, state: NodeState) -> Iterator[LeftOut]:
    node, absence, coverage = state.node, state.absence, find_coverage(store)
    runs = [run for run in read_runs(store) if run.node == node]
    if state.state == "booted" and find_standing_mask(store, node):
        return  # it could not start, which is a fault of its own
    if state.state == "booted" and absence and absence.is_planned and (booted := absence.booted) is not None:
        offs = (off for off in list_switch_offs(store, "disabled") if off.change.node == node)
        standing = (off.change for off in offs if off.change.ts < booted < min(off.undone, off.started))
        commands = [change.activity for change in standing if change.target == "pacemaker"]
        if any((run.began or -inf) > absence.left for run in runs):
            return
        if commands:
            yield LeftOut(node, "disabled", booted, commands[-1].proof)
        elif coverage.covers(booted, USUAL_CLUSTER_START_S):
            boots = [event.id for event in store.events(*BOOTS, node=node) if event.ts == booted]
            yield from (LeftOut(node, "not started", booted, event) for event in boots[:1])
        return
    last = next((run for run in reversed(runs) if run.role == MCP), None)
    if last is None or last.how != "stopped" or last.ended is None or last.ended_event is None:
        return
    # Its own log would show a start of Pacemaker, and that of a peer its return to the membership.
    witnesses = {"no pacemaker": [node], "stopped": [*absence.observers] if absence else []}.get(state.state, [])
    is_restarted = any((run.began or -inf) > last.ended for run in runs)
    if not is_restarted and any(coverage.covers(last.ended, MAINTENANCE_S, name) for name in witnesses):
        yield LeftOut(node, "stopped", last.ended, last.ended_event)


def _find_logged_standby(store: Store, node: str) -> LeftOut | None:
    """Return the standby that the scheduler logged to the end."""
    for last in select_intervals(group_intervals(store, "standby")[node], -inf, inf)[-1:]:
        if last.value != "yes" or _has_left(store, node, last.since):
            return None
        forced = [
            event
            for event in store.events(JOINED, node=node)
            if abs((event.ts or inf) - last.since) <= START_STATE_WRITE_S
        ]
        if forced:
            return LeftOut(node, "start state", last.since, forced[-1].id)
        if find_coverage(store).covers(last.since, MAINTENANCE_S, node):
            return LeftOut(node, "standby", last.since, last.proof)
    return None


def _find_forced_join(store: Store, node: str) -> LeftOut | None:
    """Return a last join in standby after which the scheduler logged no change of that; syslog lacks those lines."""
    join = max(store.events(JOINED, node=node), key=lambda event: event.ts or -inf, default=None)
    if not (join and join.ts) or join.fields["state"].lower() != "standby" or _has_left(store, node, join.ts):
        return None
    logged = select_intervals(group_intervals(store, "standby")[node], -inf, inf)
    is_on = _is_still_in_standby(store, node, join.ts)
    if is_on is False or any(interval.since >= join.ts for interval in logged):
        return None
    return LeftOut(node, "start state" if is_on else "unconfirmed start state", join.ts, join.id)


def _has_left(store: Store, node: str, since: float) -> bool:
    """Return whether the node has been away since, which may have ended its standby."""
    return any(one.node == node and one.left > since for one in read_absences(store))


def _is_still_in_standby(store: Store, node: str, joined: float) -> bool | None:
    """Return what later changes, starts of resources and status output say of a standby; None if they are silent."""
    written, change = joined + START_STATE_WRITE_S, find_last_change(store, "standby", node, inf)
    if change and get_time(change) > written and not parse_bool(change.value):
        return False
    if any(run.node == node and (run.since or -inf) > written for run in list_runs(store)):
        return False
    shown = [one.nodes[node] for one in list_observations(store) if node in one.nodes and one.ts > written]
    return shown[-1] == "standby" if shown else None


def is_left_out_by_boot(store: Store, away: Away) -> bool:
    """Return whether the Corosync of a node without Pacemaker came up with a boot, which may be logged later."""
    boots = [row.ts for row in store.table("boot") if row.node == away.node]
    boots += (event.ts for event in store.events(*BOOTS, node=away.node))
    if away.restarted is None:
        return False
    return any(at and away.since < at and -SYSLOG_START_S <= away.restarted - at <= BOOT_S for at in boots)
