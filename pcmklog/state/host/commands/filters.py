"""Read which packets a command of a firewall shuts out, or lets pass again.

Source: iptables(8) and iptables-extensions(8) 1.8.9, nft(8) 1.0.6, firewall-cmd(1) 1.3, ufw(8) 0.36.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Collection, Iterator
from typing import NamedTuple

from pcmklog.lazy_regex import compile_lazily
from pcmklog.state.history.change import ANY
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.options import Call

PROTOCOL = compile_lazily(r"\b(tcp|udp|sctp|icmp)\b")
PORTS = compile_lazily(r"(?:\b[ds]?ports?[ =]\W*|^(?:allow|deny|reject) )(\d+(?:(?:[-:]|, ?)\d+)*)")
NETWORK = compile_lazily(r"\b\d{1,3}(?:\.\d{1,3}){3}(?:/\d\d?)?")
NARROWER = compile_lazily(
    r"[!@$]|::| -[io] |\b(?:[io]if|limit|state|ct|statistic|owner|FORWARD|set|service)|port [a-z]"
)
"""A condition that is not read, so that the rule may be for less than it seems."""
DROPS = compile_lazily(r"(?i)\b(?:drop|reject|deny)\b")
ACCEPTS = compile_lazily(r"(?i)\b(?:accept|allow)\b|^(?:port|service|protocol)\b")
RULES = (
    compile_lazily(
        r"\w+tables\S* (?:.*? )?(?:-[AIP]|--(?:append|insert|policy)|(?P<removes>-D|--delete)) (?P<rule>.*)"
    ),
    compile_lazily(r"nft (?:add|insert) rule (?P<rule>.*)"),
    compile_lazily(r"firewall-cmd .*?--(?:add|(?P<removes>remove))-(?P<rule>(?:port|service|protocol|\S*rule)\b.*)"),
    compile_lazily(r"ufw (?P<removes>delete )?(?P<rule>(?:allow|deny|reject) .*)"),
)
EMPTIED = compile_lazily(r"nft (?:(?:delete|destroy|flush) table (?P<table>.+)|flush ruleset)")
FRAME = compile_lazily(r"nft (?:add|create) (?:table|chain|set)\b(?!.*\bdrop\b)")
STATEMENT = compile_lazily(r"(?:[^;{]|\{[^}]*\})+")


class Traffic(NamedTuple):
    """The packets of a rule; an empty field is any.  One that `is_narrower` has further conditions."""

    protocols: frozenset[str] = frozenset()
    ports: tuple[range, ...] = ()
    networks: tuple[str, ...] = ()
    is_narrower: bool = False

    def covers(self, protocol: str, port: int | None, addresses: Collection[str] = ()) -> bool | None:
        """Return whether it has the packets of a connection, of which parts may be unknown; None if that is open."""
        answers: list[bool | None] = [None] if self.is_narrower else []
        if self.protocols:
            answers.append(protocol in self.protocols if protocol else None)
        if self.ports:
            answers.append(any(port in ports for ports in self.ports) if port else None)
        if self.networks:
            is_known = bool(addresses) and all(map(NETWORK.fullmatch, addresses))
            is_inside = any(is_in_network(address, network) for address in addresses for network in self.networks)
            answers.append(is_inside if is_inside or is_known else None)
        return False if False in answers else None if None in answers else True


def list_filter_rules(call: Call) -> Iterator[tuple[str, str, Traffic | None]]:
    """Yield `filtered` or `unfiltered` for each statement of a command, with the rule and its packets if known."""
    text = " ".join(call.arguments)
    if call.has("--permanent", "--dry-run", "--check") or (call.program == "nft" and call.has("-c")):
        return
    for part in STATEMENT.findall(text) if call.program == "nft" else [text]:
        command = f"{call.program} {part.strip()}"
        found = next(filter(None, (pattern.fullmatch(command) for pattern in RULES)), None)
        rule = re.sub(r"^([A-Z]+) \d+ ", r"\1 ", found["rule"]) if found else ""  # without its place in the chain
        if found and (DROPS.search(rule) or ACCEPTS.search(rule)):
            shuts_out = bool(DROPS.search(rule)) != bool(found.groupdict().get("removes"))
            yield "filtered" if shuts_out else "unfiltered", rule, parse_traffic(rule)
        elif emptied := EMPTIED.fullmatch(command):
            yield "unfiltered", emptied["table"] or ANY, None
        elif is_command_of_kind(command, "changes_network") and not FRAME.match(command):
            if call.has("-F", "--flush"):  # the policy that is left may drop everything
                yield "unfiltered", ANY, None
            yield "filtered", next((word for word in call.arguments if word.startswith("/")), call.program), None


def parse_traffic(rule: str) -> Traffic | None:
    """Return the packets that a rule is for; None if it has a negation.

    >>> parse_traffic("INPUT -p udp --dport 5404:5406 -j DROP")[:2]
    (frozenset({'udp'}), (range(5404, 5407),))
    """
    bounds = (re.split("[-:]", part) for listed in PORTS.findall(rule) for part in listed.split(","))
    ports = tuple(range(int(ends[0][:6]), int(ends[-1][:6]) + 1) for ends in bounds)
    found = Traffic(frozenset(PROTOCOL.findall(rule)), ports, (*NETWORK.findall(rule),), bool(NARROWER.search(rule)))
    return None if "!" in rule else found


def is_in_network(address: str, network: str) -> bool:
    """Return whether an address lies in a network; not if either is malformed."""
    try:
        return ipaddress.ip_address(address) in ipaddress.ip_network(network, strict=False)
    except ValueError:
        return False
