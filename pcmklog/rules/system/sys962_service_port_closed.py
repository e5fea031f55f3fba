"""A service has moved to a node where its port is closed to clients.

## What it finds
A service that runs on another node than before, where the saved rules of nftables, iptables or firewalld drop what they
do not list and lack its TCP port, while the same file of the former node accepts it. The port is a parameter of the
resource, or the usual one of that service. It is a warning if the logs do not show that the rules were loaded.

Where the bundle lists the rules in force, as sos and supportconfig do, these decide. It is then a warning if the former
node has no rule for the port because it filters nothing.

Also a service whose own file under `/etc` lets it listen only on the loopback address or on another port there, unlike
the same file of the former node.

## Why it matters
Clients on other hosts do not reach the service, although the cluster shows it as started. Its monitor runs on the node
itself, and passes the firewall.

## What to do
1. Allow TCP port <port> in <path> on <node>. At the same position as on <peer>, add <new line>. Then load the rules:
   @load-nftables
"""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.rows import group_rows
from pcmklog.model import Finding
from pcmklog.parsers.software.facts import list_program_names
from pcmklog.rule import rule
from pcmklog.state.host.filters.listings import has_listed_rules
from pcmklog.state.host.network.firewalls import (
    DroppedPort,
    find_closed_port,
    find_dropped_port,
    find_load,
    is_in_force,
)
from pcmklog.state.host.network.listeners import OtherListener, find_last_write, find_other_listener
from pcmklog.state.host.peers.own_values import find_own_values
from pcmklog.state.host.peers.peer_files import compare_peer_files
from pcmklog.state.host.peers.quoted_lines import word_peer_line
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.state.resources.tables import Run, list_outages, list_runs
from pcmklog.store import Store
from pcmklog.words import clock, join_first

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Resource

FIREWALL_FILE = compile_lazily(r"etc/(?:sysconfig/)?(?:nftables|iptables|firewalld)")
MAX_LINES = 3  # of the further differences of a file
PORT_PARAMETER = compile_lazily(r"(?:pg|listen_?|tcp_?)?port")


@rule("SYS962", "service-port-closed", "error")
def service_port_closed(store: Store) -> Iterator[Finding]:
    """Report the services that run behind a closed port when the logs end."""
    files = [row for row in store.sources if "etc/" in row.path]
    with_rules = {row.node for row in files if FIREWALL_FILE.search(row.path)}
    newest = find_input(store) if list_outages(store) and (files or has_listed_rules(store)) else None
    if newest is None or (cib := load_cib(store, newest.source)) is None:
        return
    cloned = {one.id for one in cib.resources.values() if one.is_cloned}  # of these, clients use the promoted instance
    serving = (run for run in list_runs(store) if run.role == ("promoted" if run.resource in cloned else "started"))
    for name, runs in group_rows(serving, "resource").items():
        resource, run = cib.resources.get(name), runs[-1]
        peer = next((one.node for one in reversed(runs) if one.node != run.node), None)
        if resource is None or resource.is_fence_device or peer is None or not run.covers():
            continue
        if listener := find_other_listener(store, run.node, peer, list_program_names(resource.agent)):
            yield from _report_listener(store, run, listener)
        model = peer if peer in with_rules else min(with_rules - {run.node, None}, default=peer)
        closed = find_closed_port(store, run.node, model, _list_ports(resource)) if with_rules else None
        is_loaded = is_in_force(store, run.node, closed) if closed else False
        dropped = None if is_loaded else find_dropped_port(store, run.node, peer, _list_ports(resource))
        if dropped:
            yield _report_dropped(run, peer, dropped)
        if closed is None or dropped or is_loaded is False:
            continue
        load = find_load(store, run.node, closed)
        yield Finding(
            run.node,
            f"Clients {'cannot' if is_loaded else 'may not'} reach {name} since it moved to {run.node} at "
            f"{clock(run.first_seen)}: the firewall's rules there lack port {closed.port}.",
            at=run.first_seen,
            evidence=(closed.drop.proof, closed.peer_rule.proof, *filter(None, (load and load.proof, run.since_event))),
            severity=None if is_loaded else "warning",
            variant=closed.kind.removeprefix("nft-rule"),
            extra={
                "port": str(closed.port),
                "path": closed.path,
                "peer": model,
                "rule": closed.peer_rule.text,
                "new line": word_peer_line(store, closed.path, closed.peer_rule, run.node),
            },
            resources=(name,),
        )


def _report_dropped(run: Run, peer: str, dropped: DroppedPort) -> Finding:
    """Return that the rules in force drop a port; since when they do is not known."""
    return Finding(
        run.node,
        f"Clients {'cannot' if dropped.peer_rule else 'may not'} reach {run.resource}, which moved to {run.node} at "
        f"{clock(run.first_seen)}: the active firewall there blocks port {dropped.port}.",
        at=run.first_seen,
        evidence=(dropped.drop, *filter(None, [dropped.peer_rule]), *filter(None, [run.since_event])),
        severity=None if dropped.peer_rule else "warning",
        variant="in-force",
        extra={"port": str(dropped.port), "peer": peer, "firewall": dropped.tool},
        resources=(run.resource,),
    )


def _report_listener(store: Store, run: Run, listener: OtherListener) -> Iterator[Finding]:
    """Yield that a service listens elsewhere, unless its file was written only after its start."""
    kind, path, line, peer_line = listener
    last = find_last_write(store, run.node, path)
    if last and last.ts > run.first_seen:
        return
    missing = (row for one in compare_peer_files(store, run.node) if one.path == path for row in one.only_on_peers)
    others = [
        word_peer_line(store, path, other, run.node)
        for other in missing
        if other != peer_line and not find_own_values(store, other.text, other.node, run.node, path)
    ]
    also = (
        f" Unless the setting is meant only for {peer_line.node}, also set {join_first(others, MAX_LINES, ', ')}."
        if others
        else " "
    )
    proofs = (line.proof, peer_line.proof, *([last.proof] if last else []))
    where = "only on the loopback address" if kind == "loopback" else "on another port"
    yield Finding(
        run.node,
        f"Clients cannot reach {run.resource} since it moved to {run.node} at {clock(run.first_seen)}: it is set to "
        f"listen {where} there.",
        at=run.first_seen,
        evidence=(*proofs, *filter(None, [run.since_event])),
        variant=f"listens-{kind}",
        extra={
            "path": path,
            "service": run.resource,
            "line": line.text,
            "peer": peer_line.node,
            "rule": peer_line.text,
            "new line": word_peer_line(store, path, peer_line, run.node),
            "others": also,
            "written": f". At {clock(last.ts)} {last.text}" if last else "",
        },
        resources=(run.resource,),
    )


def _list_ports(resource: Resource) -> dict[int, tuple[str, ...]]:
    """Return the ports on which a service listens, with their names."""
    usual = {int(port): (*names,) for port, names in resource.software.ports.items()}
    values = (resource.parameters.text(name) for name in resource.parameters if PORT_PARAMETER.fullmatch(name))
    return {int(value): usual.get(int(value), ()) for value in values if value.isdecimal()} or usual
