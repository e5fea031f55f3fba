"""Which host is behind the name of a remote node: the name is that of its connection, and need not be the host's."""

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import get_first_field, make_row
from pcmklog.store import Store, once


@once
def map_remote_hosts(store: Store) -> dict[str, str]:
    """Return the hosts with logs by the names of remote nodes: each accepted a connection as only that node came up."""
    accepted = TimeIndex(event._replace(node="") for event in store.events("remote.client_accepted"))
    hosts = {event.id: event.node for event in store.events("remote.client_accepted")}
    if not hosts:
        return {}
    # The announcement is logged at level info; a syslog has the start of the connection.
    names = {
        get_first_field(event, "node") for event in store.events("remote.announced", "resource.ok", "resource.failed")
    }
    starts = (event for event in store.events("resource.ok") if get_first_field(event, "task") == "start")
    ups = [(event, get_first_field(event, "rsc")) for event in starts if get_first_field(event, "rsc") in names]
    ups += [(event, get_first_field(event, "node")) for event in store.events("remote.announced")]
    every = TimeIndex(make_row(id=event.id, node="", ts=event.ts, remote=name) for event, name in ups)
    found = {}
    for event, name in ups:
        if event.ts is not None:
            near = event.ts - SAME_MOMENT_S, event.ts + SAME_MOMENT_S
            candidates = {hosts[row.id] for row in accepted.between([""], *near)}
            is_alone = all(row.remote == name for row in every.between([""], *near))
            if is_alone and len(candidates) == 1 and (host := candidates.pop()):
                found[name] = host
    return found


def find_remote_nodes(store: Store) -> set[str]:
    """Return the nodes that run Pacemaker Remote, have only its package, or that a controller names as such."""
    remote, full = ({row.node for row in store.settings("packages", name)} for name in ("pacemaker-remote", "corosync"))
    remote |= {event.fields.get("node") for event in store.events("remote.announced", "controller.remote_lost")}
    stacks = {row.name: row.stack for row in store.table("node")}
    return {node for node, stack in stacks.items() if stack == "remote" or (not stack and node in remote - full)}
