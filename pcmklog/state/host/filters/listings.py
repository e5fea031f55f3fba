"""Read the rules that were in force when the bundle was collected, as far as they filter incoming IPv4 packets.

The listings are those of `nft list`, `iptables-save`, `iptables -vnL` and `firewall-cmd --list-all-zones`.  Each rule
is parsed by the module that reads the commands of its tool.

Source: nft(8) 1.0.6, iptables(8) 1.8.9 and the strings of its extensions tcp, multiport, conntrack, comment and REJECT,
firewall/command.py of firewalld 1.3.3; the plugins firewall_tables and firewalld of sos 4.12.0; bin/supportconfig of
supportutils 3.2.12.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line
from pcmklog.parsers.inventory.network import Lines
from pcmklog.state.host.collected.outputs import CommandOutput, find_outputs, read_node_outputs
from pcmklog.state.host.filters import firewalld, iptables, nft
from pcmklog.state.host.filters.rules import ACCEPT, UNKNOWN_RULE, Rule, match_unknown
from pcmklog.store import Store

NFT = CommandOutput.named("nft(?: a)? list (?:ruleset|table)")
IPTABLES = CommandOutput.named("iptables(?: t filter)? (?:vnxL|nvL|vnL)", "iptables-save")
ZONES = CommandOutput.named("firewall-cmd list-all-zones")

NFT_REMARK = compile_lazily(r'\b(?:comment|prefix) "[^"]*"|# handle \d+')
NFT_HOOK = compile_lazily(r"type filter hook input\b")
IPTABLES_REMARK = compile_lazily(r'--comment (?:"[^"]*"|\S+)|/\*.*\*/|(?<!-)\breject-with \S+')
IPTABLES_CHAIN = compile_lazily(r"(?:Chain |:)(\S+) (?:\(policy )?(DROP)?")
IPTABLES_ROW = compile_lazily(
    r"\d+\w? \d+\w? (?P<target>\S+) (?P<p>\S+) -- (?P<i>\S+) \S+ (?P<s>\S+) (?P<d>\S+)(?P<rest>.*)"
)
ROW_OPTIONS = {
    r"(?:tcp |udp |sctp )?dpts?:|multiport dports ": "--dport",
    r"(?:ct)?state ": "--state",
}
"""How `iptables -L` prints the value of an option behind its columns."""
ZONE = compile_lazily(r"\S+ \((?:default|active|default, active)\)$")
ZONE_OPENINGS = {"ports": "port", "services": "service"}


class ListedRule(NamedTuple):
    """A rule, and the line that lists it."""

    rule: Rule
    proof: Line


@dataclass
class ListedTable:
    """The chains of a table.  A packet must pass each of the `inputs`, which has the line of its policy if it drops."""

    tool: str  # that made it
    chains: dict[str, list[ListedRule]] = field(default_factory=dict)
    inputs: dict[str, Line | None] = field(default_factory=dict)


def has_listed_rules(store: Store) -> bool:
    """Return whether the bundle has the rules in force of any node."""
    return any(next(find_outputs(store, output), None) for output in (NFT, IPTABLES, ZONES))


def read_tables(store: Store, node: str) -> list[ListedTable]:
    """Return the tables of a node, each from the listing that shows it best."""
    of_nft, of_iptables, of_zones = (
        [table for lines in read_node_outputs(store, node, output) for table in parse(lines)]
        for output, parse in ((NFT, parse_nft), (IPTABLES, parse_iptables), (ZONES, parse_zones))
    )
    tables = of_nft
    if of_iptables:  # nft also lists the tables of iptables-nft, without the matches that it cannot translate
        first = of_iptables[0]
        tables = [first, *(table for table in of_nft if table.chains.keys() != first.chains.keys())]
    return tables if any(table.tool == "firewalld" for table in tables) else [*tables, *of_zones]


def parse_nft(lines: Lines) -> Iterator[ListedTable]:
    """Yield the complete tables for IPv4; an empty table if the listing is empty."""
    table, chain, depth, is_empty = None, "", 0, True
    for proof, raw in lines:
        words = NFT_REMARK.sub("", raw).split()
        text, is_empty = " ".join(words), is_empty and not words
        if depth == 0 and words[:2] in (["table", "ip"], ["table", "inet"]):
            table = ListedTable("firewalld" if "firewalld" in words else "nftables")
        elif depth == 1 and text.startswith("flags dormant"):
            table = None
        elif table and depth == 1 and words:
            chain = words[1] if text.startswith("chain ") else ""
            if chain:
                table.chains[chain] = []
        elif table and chain:
            _add_nft_line(table, chain, text, proof)
        depth += text.count("{") - text.count("}")
        if table and depth == 0:
            yield table
            table = None
    if is_empty:
        yield ListedTable("nftables")


def _add_nft_line(table: ListedTable, chain: str, text: str, proof: Line) -> None:
    if NFT_HOOK.match(text):
        table.inputs[chain] = proof if "policy drop" in text else None
    elif rule := nft.parse_rule(text):
        table.chains[chain].append(ListedRule(rule, proof))


def parse_iptables(lines: Lines) -> Iterator[ListedTable]:
    """Yield the table `filter`, from either form."""
    table, chain, is_filter = ListedTable("iptables"), "", True
    for proof, raw in lines:
        words = IPTABLES_REMARK.sub("", raw).split()
        text = " ".join(words)
        if text.startswith("*"):
            is_filter = text == "*filter"
        if not is_filter or words[:1] in ([], ["pkts"], ["COMMIT"], ["#"]):
            continue
        if found := IPTABLES_CHAIN.match(text):
            chain = found[1]
            table.chains[chain] = []
            if chain == "INPUT":
                table.inputs[chain] = proof if found[2] else None
        elif text.startswith("-A "):
            if rule := iptables.parse_rule(words[2:]):
                table.chains.setdefault(words[1], []).append(ListedRule(rule, proof))
        elif chain and (rule := _parse_iptables_row(text)):
            table.chains[chain].append(ListedRule(rule, proof))
    if table.inputs:
        table.tool = "firewalld" if "INPUT_ZONES" in table.chains else table.tool
        yield table


def _parse_iptables_row(text: str) -> Rule | None:
    """Return the rule in a row of `iptables -vnL`, by turning the row back into options; None if it decides nothing."""
    if not (row := IPTABLES_ROW.match(text)):
        return UNKNOWN_RULE
    arguments = ["-g" if "[goto]" in text else "-j", row["target"]]
    for column in "pisd":
        if row[column].startswith("!"):
            arguments += "!", f"-{column}", row[column][1:]
        elif row[column] != "*":
            arguments += f"-{column}", row[column]
    rest = row["rest"].replace("[goto]", "")
    for printed, option in ROW_OPTIONS.items():
        if "!" not in rest and (found := re.search(rf"(?<!\S)(?:{printed})(\S+)", rest)):
            arguments += option, found[1]
            rest = rest.replace(found[0], "", 1)
    rule = iptables.parse_rule(arguments)
    if rule and rest.strip():
        return rule._replace(matches=rule.matches | {match_unknown(" ".join(rest.split()))})
    return rule


def parse_zones(lines: Lines) -> Iterator[ListedTable]:
    """Yield one chain with all that the zones in use accept: which of them a client gets is not known."""
    accepting: list[ListedRule] = []
    zone, first_drop = "", None
    for proof, text in lines:
        key, _, value = text.strip().partition(": ")
        if text.startswith("FirewallD is not running"):
            yield ListedTable("firewalld")
        elif text[:1].strip():
            zone = text if ZONE.match(text.rstrip()) else ""
        elif zone and key == "target" and value != "ACCEPT":
            first_drop = first_drop or proof
        elif zone and key in ZONE_OPENINGS:
            openings = (one for word in value.split() for one in firewalld.list_openings(ZONE_OPENINGS[key], word))
            accepting += (ListedRule(Rule(ACCEPT, matches), proof) for matches in openings)
        elif zone and (key in ("target", "protocols", "source-ports", "forward-ports") or text.startswith("\t")):
            accepting.append(ListedRule(Rule(ACCEPT, frozenset({match_unknown(f"{zone} {text.strip()}")})), proof))
    if first_drop or accepting:
        yield ListedTable("firewalld", {"zones": accepting}, {"zones": first_drop})
