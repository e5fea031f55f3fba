"""Which command was it?  Find the change of a node's network after which something outside Corosync lost its peer.

That is a ping resource, a quorum device, a fence device, the connection to a remote node, or any agent that connects.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import ConnectionCut
from pcmklog.incidents.claims.observed import FilterDrops
from pcmklog.incidents.diagnosis.catalogue import Remedy, make_remedy
from pcmklog.incidents.diagnosis.failure import Failure
from pcmklog.incidents.diagnosis.judge import Suspect, Ties
from pcmklog.incidents.diagnosis.questions import Case
from pcmklog.incidents.diagnosis.suspects.network import changes as network
from pcmklog.incidents.diagnosis.timeouts import find_configured_timeout, find_interval
from pcmklog.incidents.failures.reasons import classify_reason, extract_arguments
from pcmklog.lazy_regex import compile_lazily
from pcmklog.model import Finding
from pcmklog.state.host.activities import Activity
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.peer_files import read_etc_files
from pcmklog.state.membership.link_losses import LinkLoss
from pcmklog.store import Store
from pcmklog.words import listing

ICMP = "icmp"
QDEVICE_LOSSES = ("qdevice.connect_failed", "qdevice.echo_missed", "qdevice.disconnected")
QDEVICE_NOTICE_S = 30.0  # in which corosync-qdevice misses its server
QNETD_PORT, REMOTE_PORT = "5403", "3121"
REMOTE_AGENT = "ocf:pacemaker:remote"
DEFAULT_TIMEOUT_S = 20.0
LOADED_FILE = compile_lazily(r"(?:^nft\b.* (?:-f|--file)|^ip6?tables\S*-(?:restore|apply)(?: -\S+)*) (/\S+)")
DROPS = compile_lazily(r"(?i)\b(?:drop|reject)\b")
SINGLE_PORT = compile_lazily(r"(?:\bdport |--remove-port=)(\d+)(?:[ /]|$)")


class Connection(NamedTuple):
    """What a `user` needs of the network: `port` is a number, `ICMP` or empty, and `peer` is empty if unknown."""

    user: str
    peer: str = ""
    port: str = ""


class Loss(NamedTuple):
    """A connection failed on one of `nodes` at `ts`, which takes up to `delay_s` to notice."""

    ts: float
    event: int
    delay_s: float
    nodes: tuple[str, ...]


def suspect_network_change(
    store: Store, connection: Connection, losses: Sequence[Loss], about: str | Finding, *, is_sure: bool = True
) -> Suspect | None:
    """Return the changes that the losses followed; they have no rival if each has one, and `is_sure` to be a loss."""
    found = [_list_changes(store, connection, loss) for loss in losses]
    changes = [one for own in found for one in own]
    if not changes:
        return None
    nodes = tuple(dict.fromkeys(one.node or "" for one in changes))
    values = {"node": listing(nodes), "user": connection.user, "traffic": _name_traffic(connection)}
    if not is_sure or any(len(own) != 1 for own in found):
        return network.suspect_rivals(changes, make_remedy("check-connection", "network", values))
    claim = ConnectionCut(
        user=connection.user,
        peer=connection.peer,
        nodes=nodes,
        seconds=max(0.0, *(loss.ts - one.ts for loss, one in zip(losses, changes, strict=True))),
        is_filter=all(network.only_filters(one.subject) for one in changes),
        **cite("inferred", losses[0].event, losses[0].ts),
    )
    claims, remedy = [claim, *_cite_dropping_rule(store, connection, changes[0])], _advise(changes, about, values)
    return Suspect(Ties(followed=True, only=True), claims, [remedy], commands=changes[: network.MAX_CANDIDATES])


def _list_changes(store: Store, connection: Connection, loss: Loss) -> list[Activity]:
    changes = network.list_network_changes(store, LinkLoss(loss.ts, loss.event, loss.delay_s, loss.nodes))
    ports = ((one, SINGLE_PORT.search(one.subject)) for one in changes)
    return [one for one, named in ports if not named or connection.port in ("", named[1])]


def _name_traffic(connection: Connection) -> str:
    peer = f" to {connection.peer}" if connection.peer else ""
    if connection.port == ICMP:
        return f"ICMP (echo requests{peer} and their replies)"
    return f"port {connection.port}{peer}" if connection.port else f"its connections{peer}"


def _find_loaded_file(change: Activity) -> str:
    return found[1] if (found := LOADED_FILE.search(change.subject)) else ""


def _cite_dropping_rule(store: Store, connection: Connection, change: Activity) -> Iterator[AnyClaim]:
    """Yield the first line of the loaded file that drops that protocol or port by name."""
    path = _find_loaded_file(change)
    lines = read_etc_files(store, change.node, path.__eq__).get(path, ()) if path and connection.port else ()
    named = (one for one in lines if DROPS.search(one.text) and connection.port in re.findall(r"\w+", one.text))
    if line := next(named, None):
        yield FilterDrops(path=path, rule=line.text, **cite("inferred", line.proof, None, line.node))


def _advise(changes: Sequence[Activity], about: str | Finding, values: dict[str, str]) -> Remedy:
    last, paths = changes[-1], {*map(_find_loaded_file, changes)}
    command = network.name_change(last)
    entry = "allow-traffic" if network.only_filters(last.subject) else "restore-connection"
    if len(paths) == 1 and all(paths):
        entry = "allow-traffic-in-file"
    elif last.kind == "command" and is_command_of_kind(command, "adds_filter_rule"):
        entry = "remove-filter-rule"
    return make_remedy(entry, about, {**values, "command": command, "path": min(paths)})


def list_cut_connections(failure: Failure) -> Iterator[Suspect]:
    """Yield the change after which a quorum device lost its server, or a monitor could not connect or hung."""
    if any(event.kind in QDEVICE_LOSSES for event in failure.events):
        yield from filter(None, [_find_cut_quorum_device(failure.case)])
    elif suspect := _find_cut_resource(failure):
        yield replace(suspect, gives_way=True)


def _find_cut_quorum_device(case: Case) -> Suspect | None:
    store, first = case.store, dict[str, Loss]()
    for one in store.events(*QDEVICE_LOSSES):
        if one.node and one.ts is not None and case.incident.covers(one.ts):
            first.setdefault(one.node, Loss(one.ts, one.id, QDEVICE_NOTICE_S, (one.node,)))
    server = {row.path.rpartition(".")[2]: row.value for row in store.settings("corosync.conf", "quorum.device.net.%")}
    connection = Connection("the quorum device", server.get("host", ""), server.get("port", QNETD_PORT))
    return suspect_network_change(store, connection, [*first.values()], "quorum device")


def _find_cut_resource(failed: Failure) -> Suspect | None:
    case, name, resource, failure = failed.case, failed.name, failed.resource, failed.result
    if failed.operation != "monitor" or failure is None or failure.ts is None:
        return None
    if failed.subject.agent_name.startswith(network.ADDRESS_AGENTS):
        return None
    errors = [*(telling.line.message for telling in failed.lines[:1]), failed.finding.quote]
    reasons = {reason.name: error for error in errors if (reason := classify_reason(error))}
    named = extract_arguments(reasons.get("timeout", ""))
    connection = Connection(name, named.get("host", ""), named.get("port", ""))
    nodes: tuple[str, ...] = (failure.node,)
    is_sure = "timeout" in reasons and "refused" not in reasons["timeout"].lower()  # as a dead service does too
    if resource and resource.agent == REMOTE_AGENT:
        text, is_sure, nodes = resource.parameters.text, True, (failure.node, name)
        connection = Connection(name, text("server", name), text("port", REMOTE_PORT))
    elif resource and resource.is_fence_device:
        text, is_sure = resource.parameters.text, "timeout" in reasons or failure.timed_out
        connection = Connection(name, text("ip") or text("ipaddr"), text("ipport"))
    elif not (failure.timed_out or "timeout" in reasons) or ("path" in named and "port" not in named):
        return None
    if reasons and "timeout" not in reasons:
        return None
    timeout = find_configured_timeout(case, failure, failure.ts)
    delay_s = find_interval(case, failure) + (timeout.seconds if timeout else DEFAULT_TIMEOUT_S)
    loss = Loss(failure.ts, failure.events[0], delay_s, nodes)
    return suspect_network_change(case.store, connection, [loss], failed.finding, is_sure=is_sure)
