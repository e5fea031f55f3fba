"""Find the partition that has quorum at the end of a bundle, and the nodes that run outside it.

A node without quorum reports every node that it cannot see as unclean, and every resource on those nodes as stopped.
Such a report says nothing about the cluster, so the final state is taken from the partition that has quorum.
Source: pacemaker 3.0.0 lib/pengine/unpack.c (startup fencing) and lib/pengine/utils.c (pe_can_fence).
"""

from collections.abc import Mapping
from math import inf
from typing import NamedTuple

from pcmklog.state.nodes.intervals import group_intervals, select_intervals
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.sequences.daemon_run import MESSAGING
from pcmklog.state.status.status_facts import Stated, are_simultaneous, group_by_snapshot, list_status_facts
from pcmklog.store import Store, once

PRESENT = ("online", "standby", "maintenance")


class Sides(NamedTuple):
    """The nodes of a split cluster that have quorum, and those that run without it.  Both are empty without a split."""

    majority: frozenset[str] = frozenset()
    minority: frozenset[str] = frozenset()


class _View(NamedTuple):
    """The last membership that a node reported, and whether it had quorum."""

    members: frozenset[str]
    is_quorate: bool


@once
def find_sides(store: Store) -> Sides:
    """Return the two sides of a split, from the logs or else from the status output of several nodes."""
    sides = _divide(_read_logged_views(store))
    return sides if sides.minority else _divide(_read_shown_views(store))


@once
def list_majority_facts(store: Store) -> list[Stated]:
    """Return the facts of status output in order of time, without those that a node in the minority reported."""
    minority = find_sides(store).minority
    return [fact for fact in list_status_facts(store) if fact.host not in minority]


def _divide(views: Mapping[str, _View]) -> Sides:
    """Return the sides.  A node's claim to quorum is outdated if a member of its partition reports none."""
    without_quorum = {node for node, view in views.items() if not view.is_quorate}
    quorate = [view.members for view in views.values() if view.is_quorate and view.members.isdisjoint(without_quorum)]
    if not (quorate and without_quorum):
        return Sides()
    return Sides(frozenset().union(*quorate), frozenset(without_quorum))


def _read_logged_views(store: Store) -> dict[str, _View]:
    """Return the views of the nodes whose Corosync still runs."""
    views = {}
    for row in store.table("node"):
        run = find_last_run(store, row.name, MESSAGING, inf)
        if run is None or run.how != "running":
            continue
        quorum = select_intervals(group_intervals(store, "quorum")[row.name], -inf, inf)
        members = select_intervals(group_intervals(store, "members")[row.name], -inf, inf)
        if quorum and members:
            views[row.name] = _View(frozenset(members[-1].value.split()), quorum[-1].value != "no")
    return views


def _read_shown_views(store: Store) -> dict[str, _View]:
    """Return the views in the last status output of each node, if it was taken at about the same time as the newest."""
    last: dict[str, tuple[Stated, frozenset[str]]] = {}
    newest = None
    for facts in group_by_snapshot(store):
        quorum = next((fact for fact in facts if fact.subject == "quorum" and fact.state in ("yes", "no")), None)
        nodes = (fact for fact in facts if fact.subject == "node")
        members = frozenset(fact.name for fact in nodes if fact.state in PRESENT or fact.says_online)
        if quorum and quorum.host and members:
            last[quorum.host], newest = (quorum, members), quorum
    return {
        host: _View(members, quorum.state == "yes")
        for host, (quorum, members) in last.items()
        if newest and (quorum is newest or are_simultaneous(quorum, newest))
    }
