"""Decide whether the rules that were in force when the bundle was collected let clients reach a TCP port.

Source: the plugins firewall_tables and firewalld of sos 4.12.0; bin/supportconfig of supportutils 3.2.12.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Sequence
from typing import NamedTuple

from pcmklog.model import Line
from pcmklog.parsers.inventory import packet_filters
from pcmklog.parsers.inventory.packet_filters import ACCEPT, DROP, GOTO, JUMP, FilterRule, FilterTable
from pcmklog.state.host.collected.outputs import CommandOutput, find_outputs, read_node_outputs
from pcmklog.store import Store

NFT = CommandOutput.named("nft(?: a)? list (?:ruleset|table)")
IPTABLES = CommandOutput.named("iptables(?: t filter)? (?:vnxL|nvL|vnL)", "iptables-save")
ZONES = CommandOutput.named("firewall-cmd list-all-zones")
MAX_DEPTH = 16  # of jumps
MAX_STEPS = 100_000  # rules that are tried for one port


class Passage(NamedTuple):
    """What one input chain does with a port.

    `drop` is the line that ends a connection which no rule accepts, and `accept` a rule that accepts that very port.
    `exceptions` are the conditions under which other rules may accept it.
    """

    tool: str
    drop: Line | None = None
    accept: Line | None = None
    exceptions: frozenset[str] = frozenset()
    is_understood: bool = True

    @property
    def is_open(self) -> bool:
        return self.accept is not None or (self.drop is None and self.is_understood)


def has_listed_rules(store: Store) -> bool:
    """Return whether the bundle has the rules in force of any node."""
    return any(next(find_outputs(store, output), None) for output in (NFT, IPTABLES, ZONES))


def read_tables(store: Store, node: str) -> list[FilterTable]:
    """Return the tables of a node, each from the listing that shows it best."""
    parsers = (
        (NFT, packet_filters.parse_nft),
        (IPTABLES, packet_filters.parse_iptables),
        (ZONES, packet_filters.parse_zones),
    )
    nft, iptables, zones = (
        [table for lines in read_node_outputs(store, node, output) for table in parse(lines)]
        for output, parse in parsers
    )
    # nft also lists the tables of iptables-nft, without the matches that it cannot translate.
    tables = [
        *iptables[:1],
        *(table for table in nft if not (iptables and table.chains.keys() == iptables[0].chains.keys())),
    ]
    return tables if any(table.tool == "firewalld" for table in tables) else [*tables, *zones]


def trace_port(tables: Iterable[FilterTable], port: int, names: Collection[str]) -> list[Passage]:
    """Return what each input chain does with a port, which also has these names."""
    passages: list[Passage] = []
    for table in tables:
        passages += [_Trace(table, port, names).run(chain) for chain in table.inputs] or [Passage(table.tool)]
    return passages


def select_closed(here: Sequence[Passage], there: Sequence[Passage]) -> Passage | None:
    """Return a chain that drops the port.  An exception does not count if the peer needs a rule in spite of it."""
    needless = {condition for passage in there if passage.accept for condition in passage.exceptions}
    closed = (passage for passage in here if passage.is_understood and not passage.is_open)
    return next((passage for passage in closed if passage.exceptions <= needless), None)


class _Trace:
    """Follows a connection through the chains of a table, on all ways that it may take."""

    def __init__(self, table: FilterTable, port: int, names: Collection[str]) -> None:
        self._table, self._port, self._names = table, port, names
        self._drop: Line | None = None
        self._accept: Line | None = None
        self._exceptions: set[str] = set()
        self._is_understood, self._steps = True, 0

    def run(self, chain: str) -> Passage:
        policy = self._table.inputs[chain]
        returns = self._follow(chain, (), is_named=False)
        if not policy:
            self._exceptions |= returns - {""}
        drop = policy if "" in returns else self._drop
        return Passage(self._table.tool, drop, self._accept, frozenset(self._exceptions), self._is_understood)

    def _follow(self, chain: str, path: tuple[str, ...], *, is_named: bool) -> set[str]:
        """Return the conditions under which a chain returns, "" for always; `path` has those of the jumps to it."""
        self._steps += len(rules := self._table.chains.get(chain, ()))
        if chain not in self._table.chains or len(path) > MAX_DEPTH or self._steps > MAX_STEPS:
            self._is_understood = False
            return {""}
        returns: set[str] = set()
        for rule in rules:
            if (condition := self._match(rule)) is None:
                continue
            names_port = is_named or (bool(rule.ports) and condition == rule.condition)
            way = " ".join(filter(None, (*path, condition)))
            inner = {""}
            if rule.verdict in (JUMP, GOTO):
                inner = self._follow(rule.target, (*path, condition), is_named=names_port)
            if rule.verdict == JUMP:
                if "" in inner or condition:
                    continue
                self._exceptions |= inner  # only these reach the further rules
            elif rule.verdict in (ACCEPT, DROP):
                self._end(rule, way, names_port=names_port)
            else:
                returns |= {f"{condition} {further}".strip() for further in inner}
            if not condition and not (rule.verdict == ACCEPT and names_port):  # the later exceptions are compared too
                return returns
        return returns | {""}

    def _end(self, rule: FilterRule, way: str, *, names_port: bool) -> None:
        if rule.verdict == DROP:
            self._drop = self._drop if way else rule.proof
        elif names_port:
            self._accept = self._accept or rule.proof
        elif way:
            self._exceptions.add(way)
            # The port may be in a set or an unread match, so that an equal rule of the peer tells nothing.
            self._is_understood &= not re.search(rf"dport|dpt|\bxt\b|\b{self._port}\b", way)

    def _match(self, rule: FilterRule) -> str | None:
        """Return the condition under which a rule applies to the port; None if it does not."""
        unknown = []
        for text in rule.ports:
            bounds = re.fullmatch(r"([0-9]{1,5})(?:[-:]([0-9]{1,5}))?", text)
            if text in self._names or (bounds and int(bounds[1]) <= self._port <= int(bounds[2] or bounds[1])):
                return rule.condition
            unknown += [] if bounds else [text]
        return " ".join([*unknown, rule.condition]).strip() if unknown or not rule.ports else None
