"""What the listed rules of a packet filter do with a new TCP connection over IPv4 from another host.

Reads the output of `nft list`, `iptables-save`, `iptables -vnL` and `firewall-cmd --list-all-zones`.  A match that is
not understood stays a condition of its rule.

Source: nft(8) 1.0.6, iptables(8) 1.8.9 and the strings of its extensions tcp, multiport, conntrack, comment and REJECT,
firewall/command.py of firewalld 1.3.3.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line
from pcmklog.parsers.inventory.network import Lines

ACCEPT, DROP, RETURN, JUMP, GOTO = "accept", "drop", "return", "jump", "goto"
NFT_NOISE = compile_lazily(r'\b(?:comment|prefix) "[^"]*"|# handle \d+|\bcounter(?: packets \d+ bytes \d+)?|\blog\b')
NFT_VERDICT = compile_lazily(r"(?:^| )(?:(accept|drop|return|reject)(?: with .*)?|(jump|goto) (\S+))$")
NFT_HOOK = compile_lazily(r"type filter hook input\b")
NFT_STATE_MAP = compile_lazily(r"ct state vmap (?!.*\bnew\b)")
IPTABLES_NOISE = compile_lazily(r'--comment (?:"[^"]*"|\S+)|/\*.*\*/|(?<!\S)-m \S+|\bmultiport\b|-{0,2}reject-with \S+')
IPTABLES_CHAIN = compile_lazily(r"(?:Chain |:)(\S+) (?:\(policy )?(DROP)?")
IPTABLES_SAVED = compile_lazily(r"-A (\S+) (.*?)-([jg]) (\S+)")
IPTABLES_LISTED = compile_lazily(r"\d+\w? \d+\w? (\S+) (\S+) -- (\S+) \S+ (\S+) (\S+)(.*)")
TARGETS = {"ACCEPT": ACCEPT, "DROP": DROP, "REJECT": DROP, "RETURN": RETURN}
WITHOUT_VERDICT = ("LOG", "NFLOG", "AUDIT")
# The matches of both programs.
LIST = r"(\{[^{}]*\}|[\w,:-]+)"
PORTS = compile_lazily(rf"(?:\b(?:tcp|th) dport |--dports? |\bdports |\b(?:tcp )?dpts?:){LIST}")
STATES = compile_lazily(rf"(?:--|\b)(?:ct ?)?state {LIST}")
PROTOCOLS = compile_lazily(rf"(?:(?<!\S)-p|\bip protocol|\bmeta l4proto) {LIST}")
OTHER_TRAFFIC = compile_lazily(
    r'(?:^| )(?:(?:iif(?:name)?|-i) "?lo"?(?: |$)|(?:udp|sctp|icmp|icmpv6|ip6) |meta nfproto ipv6|ct status dnat)'
)
WORD = compile_lazily(r"[\w:-]+")
ZONE = compile_lazily(r"\S+ \((?:default|active|default, active)\)$")
OTHER_SERVICES = ("ssh", "dhcpv6-client", "cockpit", "high-availability", "mdns", "samba-client")
"""The services of firewalld that nodes commonly allow, and that open no port of a clustered service."""


class FilterRule(NamedTuple):
    """A rule for some `ports` (numbers, ranges or names; none for all), under a `condition` if it has more matches."""

    verdict: str
    proof: Line
    ports: tuple[str, ...] = ()
    condition: str = ""
    target: str = ""


@dataclass
class FilterTable:
    """The chains of a table.  A packet must pass each of the `inputs`, which has the line of its policy if it drops."""

    tool: str  # that made it
    chains: dict[str, list[FilterRule]] = field(default_factory=dict)
    inputs: dict[str, Line | None] = field(default_factory=dict)


def parse_nft(lines: Lines) -> Iterator[FilterTable]:
    """Yield the complete tables for IPv4; an empty table if the listing is empty."""
    table, chain, depth, is_empty = None, "", 0, True
    for proof, raw in lines:
        words = NFT_NOISE.sub("", raw).split()
        text, is_empty = " ".join(words), is_empty and not words
        if depth == 0 and words[:2] in (["table", "ip"], ["table", "inet"]):
            table = FilterTable("firewalld" if "firewalld" in words else "nftables")
        elif depth == 1 and text.startswith("flags dormant"):
            table = None
        elif table and depth == 1 and words:
            chain = words[1] if len(words) > 1 and words[0] == "chain" else ""
            table.chains |= {chain: []} if chain else {}
        elif table and chain and NFT_HOOK.match(text):
            table.inputs[chain] = proof if "policy drop" in text else None
        elif table and chain:
            table.chains[chain] += _parse_nft_rule(text, proof)
        depth += text.count("{") - text.count("}")
        if table and depth == 0:
            yield table
            table = None
    if is_empty:
        yield FilterTable("nftables")


def _parse_nft_rule(text: str, proof: Line) -> Iterator[FilterRule]:
    if found := NFT_VERDICT.search(text):
        verdict = found[2] or found[1].replace("reject", DROP)
        yield from _make_rule(text[: found.start()], verdict, found[3] or "", proof)
    elif re.search(r"\b(?:vmap|queue|xt|jump|goto)\b", text) and not NFT_STATE_MAP.match(text):
        yield FilterRule(JUMP, proof)  # to an unknown end


def parse_iptables(lines: Lines) -> Iterator[FilterTable]:
    """Yield the table `filter`, from either form."""
    table, chain, is_filter = FilterTable("iptables"), "", True
    for proof, raw in lines:
        text = " ".join(IPTABLES_NOISE.sub("", raw).split())
        is_filter = text == "*filter" if text.startswith("*") else is_filter
        if not is_filter:
            continue
        if found := IPTABLES_CHAIN.match(text):
            chain = found[1]
            table.chains[chain] = []
            table.inputs |= {chain: proof if found[2] else None} if chain == "INPUT" else {}
        elif found := IPTABLES_SAVED.match(text):
            rules = _make_iptables_rule(found[2], found[4], proof, is_goto=found[3] == "g")
            table.chains.setdefault(found[1], []).extend(rules)
        elif chain and (found := IPTABLES_LISTED.match(text)):
            columns = zip(("-p", "-i", "-s", "-d"), found.groups()[1:5], strict=True)
            options = [f"{option} {value}" for option, value in columns if value not in ("*", "0.0.0.0/0")]
            matches = " ".join([*options, found[6].replace("[goto]", "")])
            table.chains[chain] += _make_iptables_rule(matches, found[1], proof, is_goto="[goto]" in text)
        elif chain and text.split()[:1] not in ([], ["pkts"], ["COMMIT"], ["#"]):
            table.chains[chain].append(FilterRule(JUMP, proof))  # to an unknown end
    if table.inputs:
        table.tool = "firewalld" if "INPUT_ZONES" in table.chains else table.tool
        yield table


def _make_iptables_rule(matches: str, target: str, proof: Line, *, is_goto: bool) -> Iterator[FilterRule]:
    if target not in WITHOUT_VERDICT:
        yield from _make_rule(matches, TARGETS.get(target, GOTO if is_goto else JUMP), target, proof)


def _make_rule(matches: str, verdict: str, target: str, proof: Line) -> Iterator[FilterRule]:
    """Yield a rule, unless it cannot apply to the connection."""
    if "!" in matches or " . " in matches:  # negated or concatenated
        yield FilterRule(verdict, proof, (), matches, target)
        return
    for pattern, wanted in ((STATES, {"new"}), (PROTOCOLS, {"tcp", "6", "all", "0"})):
        if (found := pattern.search(matches)) and wanted.isdisjoint(WORD.findall(found[1].lower())):
            return
        matches = pattern.sub("", matches)
    if not OTHER_TRAFFIC.search(matches):
        ports = WORD.findall(found[1]) if (found := PORTS.search(matches)) else ()
        yield FilterRule(verdict, proof, tuple(ports), " ".join(PORTS.sub("", matches).split()), target)


def parse_zones(lines: Lines) -> Iterator[FilterTable]:
    """Yield one chain with all that the zones in use accept: which of them a client gets is not known."""
    rules: list[FilterRule] = []
    zone, first = "", None
    for proof, text in lines:
        key, _, value = text.strip().partition(": ")
        if text.startswith("FirewallD is not running"):
            yield FilterTable("firewalld")
        elif text[:1].strip():
            zone = text if ZONE.match(text.rstrip()) else ""
        elif zone and key == "target" and value != "ACCEPT":
            first = first or proof
        elif zone and key in ("ports", "services"):
            names = (word.removesuffix("/tcp") for word in value.split() if word not in OTHER_SERVICES)
            rules += (FilterRule(ACCEPT, proof, (name,)) for name in names if "/" not in name)
        elif zone and (key in ("target", "protocols", "source-ports", "forward-ports") or text.startswith("\t")):
            rules.append(FilterRule(ACCEPT, proof, condition=f"{zone} {text.strip()}"))
    if first or rules:
        yield FilterTable("firewalld", {"zones": rules}, {"zones": first})
