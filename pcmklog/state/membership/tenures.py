"""From when to when a node belonged to the cluster.  Outside that time nothing of it is missing or different."""

from math import inf

from pcmklog.database.rows import coalesce
from pcmklog.ingest.identity.host_keys import get_host_keys
from pcmklog.state.config.corosync import read_corosync_configs
from pcmklog.state.config.updates import list_updates
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.sequences.daemon_run import read_runs
from pcmklog.store import Store, once

NEW_NODE_ENTRY_S = 60.0  # between the startup of a new node and its entry in the CIB


@once
def date_removals(store: Store) -> dict[str, float]:
    """Return when each node left that was shut down for good, and is in the corosync.conf of no remaining node."""
    last = {absence.node: absence for absence in read_absences(store)}
    gone = {node: absence.left for node, absence in last.items() if absence.is_planned and absence.rejoined is None}
    retried = {run.node for run in read_runs(store) if coalesce(run.began, -inf) > gone.get(run.node, inf)}
    logged = [row.name for row in store.table("node") if row.has_logs]
    return {
        node: left
        for node, left in gone.items()
        if node not in retried and _is_unlisted(store, node, {other for other in logged if gone.get(other, inf) > left})
    }


def _is_unlisted(store: Store, node: str, remaining: set[str]) -> bool:
    """Return whether the files of the remaining nodes list these by their names, and not that node."""
    configs = (config for config in read_corosync_configs(store) if config.file.node in remaining)
    shorten = get_host_keys(store).shorten
    listed = {shorten(name) for config in configs for name in config.names}
    return bool(listed) and {*map(shorten, remaining)} <= listed and shorten(node) not in listed


@once
def date_additions(store: Store) -> dict[str, float]:
    """Return when each node was added to a cluster that had been running without it."""
    found: dict[str, float] = {}
    for update in list_updates(store):
        for edit in update.edits:
            if (edit.how, edit.tag) == ("added", "node") and "uname" in edit.values:
                node = edit.values["uname"]
                is_known = node == update.node or _was_member(store, node, update.ts - NEW_NODE_ENTRY_S)
                found.setdefault(node, -inf if is_known or _has_started(store, update.node, update.ts) else update.ts)
    return {node: added for node, added in found.items() if added > -inf}


def is_outside_tenure(store: Store, node: str, since: float, until: float) -> bool:
    """Return whether a node had been removed before a time range, or was only added after it."""
    return (
        date_removals(store).get(node, inf) < since or until < date_additions(store).get(node, -inf) - NEW_NODE_ENTRY_S
    )


def _has_started(store: Store, node: str | None, at: float) -> bool:
    """Return whether a node had just started: it logs all that its old copy of the CIB lacked as added."""
    return any(run.node == node and 0 <= at - coalesce(run.began, inf) <= NEW_NODE_ENTRY_S for run in read_runs(store))


def _was_member(store: Store, node: str, before: float) -> bool:
    has_run = any(run.node == node and coalesce(run.began, -inf) < before for run in read_runs(store))
    return has_run or any(
        absence.node == node and absence.left < before + NEW_NODE_ENTRY_S for absence in read_absences(store)
    )
