"""Compare the firewall rules of two nodes for one TCP port: nftables, iptables and firewalld.

The rules in force decide where the bundle lists them, and else the saved ones.
"""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line
from pcmklog.state.host.actions.activities import Activity, read_administration
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.host.commands.runtime_changes import load_settings, match_setting
from pcmklog.state.host.filters.listings import read_tables
from pcmklog.state.host.filters.passage import select_closed, trace_port
from pcmklog.state.host.peers.peer_files import FileLine, read_etc_files
from pcmklog.store import Store


class Firewall(NamedTuple):
    """Expressions for the line that drops what no rule accepts, the command that loads the file, and its unit."""

    drops: str
    loads: str
    unit: str


FIREWALLS = {  # by their kinds in runtime_changes.toml
    "nft-rule": Firewall(r"hook input\b.*policy drop", r"^nft (?:-f|--file) ", "nftables"),
    "iptables-rule": Firewall(
        r"^:INPUT DROP|^-A INPUT -j (?:DROP|REJECT)", r"\biptables-restore\b", "iptables|netfilter"
    ),
    "firewalld-rule": Firewall(r"^<zone(?!.*ACCEPT)", r"^firewall-cmd --(?:complete-)?reload", "firewalld"),
}
ACCEPTS_PORTS = compile_lazily(
    r"\btcp dport [^$@]*\baccept\b|^-A INPUT .*-p tcp .*--dports? .*-j ACCEPT|^<port .*tcp|^<service name="
)
MAY_ACCEPT = compile_lazily(
    r"(?i)accept|jump|goto|include|define|elements|-[jg] (?!DROP|REJECT|LOG)|<source|<interface"
)
PORT_RANGE = compile_lazily(r"\b(\d+)[-:](\d+)\b")

Files = Mapping[str, Sequence[FileLine]]


class ClosedPort(NamedTuple):
    """A file whose line `drop` applies to a port, and the line with which the peer's file accepts that port."""

    kind: str
    path: str
    port: int
    drop: FileLine
    peer_rule: FileLine


class DroppedPort(NamedTuple):
    """The line of a listing that drops a port, and the peer's rule for it; None if the peer does not filter it."""

    tool: str
    port: int
    drop: Line
    peer_rule: Line | None


def find_closed_port(store: Store, node: str, peer: str, ports: Mapping[int, Collection[str]]) -> ClosedPort | None:
    """Return one of the ports, each given with its names, that the peer's files accept and those of a node drop."""
    for setting in (one for one in load_settings() if one.kind in FIREWALLS):
        here, there = (read_etc_files(store, one, setting.is_saved_in) for one in (node, peer))
        for port, names in ports.items():
            if found := compare_rules(setting.kind, here, there, port, names):
                passages = trace_port(read_tables(store, node), port, names)
                own = [passage for passage in passages if re.match(FIREWALLS[setting.kind].unit, passage.tool)]
                deciding = own or [passage for passage in passages if passage.accept]
                if not deciding or not all(passage.is_open for passage in deciding):
                    return found
    return None


def find_dropped_port(store: Store, node: str, peer: str, ports: Mapping[int, Collection[str]]) -> DroppedPort | None:
    """Return a port that the rules in force on a node dropped, unlike those of the peer.

    If the peer has no rule for any of them, all must be dropped: the service need not use each.
    """
    tables, peer_tables = read_tables(store, node), read_tables(store, peer)
    unproven = []
    for port, names in ports.items():
        there = trace_port(peer_tables, port, names)
        closed = select_closed(trace_port(tables, port, names), there)
        if closed is None or closed.drop is None or not all(passage.is_open for passage in there):
            continue
        rules = (passage.accept for passage in there) if there else _list_saved_accepts(store, peer, port, names)
        found = DroppedPort(closed.tool, port, closed.drop, next(filter(None, rules), None))
        if found.peer_rule:
            return found
        unproven += [found] if there else []
    return unproven[0] if ports and len(unproven) == len(ports) else None


def _list_saved_accepts(store: Store, node: str, port: int, names: Collection[str]) -> Iterator[Line]:
    for setting in (setting for setting in load_settings() if setting.kind in FIREWALLS):
        lines = (line for file in read_etc_files(store, node, setting.is_saved_in).values() for line in file)
        yield from (
            line.proof for line in lines if ACCEPTS_PORTS.search(line.text) and _has_port(line.text, port, names)
        )


def compare_rules(kind: str, here: Files, there: Files, port: int, names: Collection[str] = ()) -> ClosedPort | None:
    """Return how a port is closed here and open there; None if a rule that only this node has may let it pass."""
    own = [line.text for lines in here.values() for line in lines]
    shared = {line.text for lines in there.values() for line in lines}
    is_unclear = any(MAY_ACCEPT.search(text) and not ACCEPTS_PORTS.search(text) for text in own if text not in shared)
    if is_unclear or any(_has_port(text, port, names) for text in own):
        return None
    for path, lines in here.items():
        drop = next((line for line in lines if re.search(FIREWALLS[kind].drops, line.text)), None)
        rules = (line for line in there.get(path, ()) if ACCEPTS_PORTS.search(line.text))
        if drop and (rule := next((line for line in rules if _has_port(line.text, port, names)), None)):
            return ClosedPort(kind, path, port, drop, rule)
    return None


def _has_port(text: str, port: int, names: Collection[str]) -> bool:
    is_in_range = any(int(low) <= port <= int(high) for low, high in PORT_RANGE.findall(text))
    return is_in_range or not {str(port), *names}.isdisjoint(re.findall(r"[\w.-]+", text))


def find_load(store: Store, node: str, closed: ClosedPort) -> Activity | None:
    """Return the last command that loaded the rules."""
    commands = (one for one in reversed(read_administration(store)) if one.node == node)
    loads = (one for one in commands if re.search(FIREWALLS[closed.kind].loads, one.subject))
    return next((one for one in loads if closed.path in one.subject or closed.kind == "firewalld-rule"), None)


def is_in_force(store: Store, node: str, closed: ClosedPort) -> bool | None:
    """Return whether the rules were loaded, and the port was not opened since; None if the logs show neither."""
    units = read_unit_changes(store, node, -inf, inf)
    changes = [(one.ts, one.action == "started") for one in units if re.search(FIREWALLS[closed.kind].unit, one.name)]
    changes += [(load.ts, True)] if (load := find_load(store, node, closed)) else []
    for one in (one for one in read_administration(store) if one.node == node):
        setting, target = match_setting(one.subject) or (None, "")
        is_other_port = target.isdecimal() and int(target) != closed.port
        changes += [(one.ts, False)] if setting and setting.filters and not is_other_port else []
    return max(changes)[1] if changes else None
