"""Reconcile the nodes of corosync.conf with those of Pacemaker: which were removed, and which of these still vote."""

from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.rows import coalesce
from pcmklog.model import Line
from pcmklog.parsers.daemons import get_role
from pcmklog.state.config.corosync import CorosyncConfig, read_corosync_configs
from pcmklog.state.host.actions.activities import Activity, read_administration
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.store import Store, once

REMOVAL = compile_lazily(
    r"^(?:crm_node\b.* (?:-R ?|--remove[= ])|crm (?:-\S+ )*node delete |pcs cluster node clear )([\w.-]+)"
)


class RetiredNode(NamedTuple):
    """A node that Pacemaker no longer has; `line` is where the `config` of a remaining node still lists it."""

    name: str
    config: CorosyncConfig
    remaining: tuple[str, ...]
    line: Line | None
    removal: Activity | None


def find_node_removals(store: Store) -> dict[str, Activity]:
    """Return the commands that removed a node from Pacemaker after it had left for the last time."""
    gone = _date_last_departures(store)
    typed = ((REMOVAL.search(one.subject), one) for one in read_administration(store))
    return {found[1]: one for found, one in typed if found and one.ts >= gone.get(found[1], inf)}


def was_purged(store: Store, node: str) -> bool:
    """Return whether a controller forgot a node that had left for the last time; other daemons forget any lost one."""
    left = _date_last_departures(store).get(node, inf)
    own = (
        one
        for one in store.events("node.removed")
        if get_role(one.daemon) == "controller" and one.fields.get("node") == node
    )
    return any(one.text.startswith("Purged") and coalesce(one.ts, -inf) > left for one in own)


def _date_last_departures(store: Store) -> dict[str, float]:
    return {one.node: inf if one.rejoined else one.left for one in read_absences(store)}


@once
def find_retired_nodes(store: Store) -> dict[str, RetiredNode]:
    """Return the nodes that are out when the logs end, and were removed by a command or are not in the newest CIB."""
    configs = [config for config in read_corosync_configs(store) if config.names]
    newest = find_input(store) if configs else None
    cib = load_cib(store, newest.source) if newest else None
    known = {name for name, node in cib.nodes.items() if node.kind == "cluster"} if cib else set()
    last = {one.node: one for one in read_absences(store)}
    gone = {name: one.left for name, one in last.items() if one.rejoined is None}
    # The scheduler's newest input may be older than a node, and Pacemaker takes a listed node back at an election.
    unknown = {
        name
        for name, left in gone.items()
        if known and name not in known and newest and left <= coalesce(newest.ts, inf)
    }
    removals = find_node_removals(store) if configs else {}
    config = next((config for config in configs if config.file.node not in {*unknown, *removals}), None)
    if config is None:
        return {}
    listed = config.names
    if not known <= listed.keys() | removals.keys():  # the two name their nodes differently
        return {}
    logged = {row.name for row in store.table("node") if row.has_logs}
    unseen = {name for name in listed if known and name not in {*known, *logged, *last}}
    names = unknown | unseen | removals.keys()
    remaining = tuple(name for name in listed if name not in names)
    return {name: RetiredNode(name, config, remaining, listed.get(name), removals.get(name)) for name in sorted(names)}
