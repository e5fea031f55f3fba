"""Which stack the nodes run, as far as it decides what their commands are."""

from collections.abc import Mapping

from pcmklog.model import Finding
from pcmklog.state.status.status_facts import map_shown_stacks
from pcmklog.store import Query, Store, once

PACEMAKER = Query(
    requires="node:cman | node:heartbeat",
    sql="""
select distinct node from event join daemon d on d.name = event.daemon where d.family = 'pacemaker'
""",
)
LOGGING_FAMILIES = "select distinct d.family from event join daemon d on d.name = event.daemon"
STACK_BY_TOOL = {
    "ha-manager status": "proxmox", "ha-manager": "proxmox", "pvecm status": "proxmox",
    "the task log of Proxmox VE": "proxmox", "clustat": "rgmanager",
}  # fmt: skip
"""Status commands that only one stack has."""
ALONE = {"heartbeat": "corosync", "proxmox": "pacemaker"}  # stacks by the daemons that they have and lack
CMAN = frozenset({"cman", "rgmanager"})
PLUGIN = frozenset({"plugin", "plugin-v0", "plugin-v1"})
SYSV = CMAN | PLUGIN | {"heartbeat"}
"""Stacks of systems without systemd."""
WITHOUT_PACEMAKER = frozenset({"proxmox", "rgmanager", "heartbeat"})
"""Stacks that have a resource manager of their own."""


def has_pacemaker(store: Store, stack: str | None) -> bool:
    """Return whether Pacemaker may manage the resources: Heartbeat runs with it and without."""
    return stack not in WITHOUT_PACEMAKER or (stack == "heartbeat" and bool(_find_pacemaker_nodes(store)))


@once
def _find_pacemaker_nodes(store: Store) -> set[str]:
    return {row.node for row in store.rows(PACEMAKER)} | map_shown_stacks(store).keys()


def find_stack(store: Store, finding: Finding | None = None) -> str | None:
    """Return the stack of a finding's nodes, or of all nodes; None where they differ or it is not known."""
    known = _map_stacks(store)
    named = (finding.node, *finding.nodes) if finding else ()
    found = {known[name] for name in named if name is not None and name in known}
    found = found or {*known.values()}
    return found.pop() if len(found) == 1 else None


@once
def _map_stacks(store: Store) -> Mapping[str, str]:
    """Return the stack of each node; for a log that names no host, judge by the daemons that wrote it."""
    known = {
        row.name: "rgmanager" if row.stack == "cman" and row.name not in _find_pacemaker_nodes(store) else row.stack
        for row in store.table("node")
        if row.stack is not None
    }
    if known:
        return known
    if store.has("plugin.*"):
        return {"": "plugin"}  # of unknown mode
    ran = {STACK_BY_TOOL.get(row.tool) for row in store.rows("select distinct tool from snapshot")}
    if len(ran) == 1 and (stack := ran.pop()):
        return {"": stack}
    if store.one("select 1 from node"):
        return known
    families = {row.family for row in store.rows(LOGGING_FAMILIES)}
    alone = [stack for stack, other in ALONE.items() if stack in families and other not in families]
    return {"": alone[0]} if alone else {}
