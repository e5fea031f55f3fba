"""Decide whether the listed rules of a node let a client open a TCP connection over IPv4 to a port."""

import re
from collections.abc import Collection, Iterable, Sequence
from typing import NamedTuple

from pcmklog.model import Line
from pcmklog.state.host.filters.listings import ListedRule, ListedTable
from pcmklog.state.host.filters.rules import ACCEPT, ANY_ADDRESS, DROP, GOTO, IN, JUMP, MAX_DEPTH, Match, Packet, Rule

MAX_STEPS = 100_000  # rules that are tried for one port

Condition = frozenset[Match]
"""The matches of which it is not known whether they hold for a client."""
ALWAYS: Condition = frozenset()


class Passage(NamedTuple):
    """What one input chain does with a port.

    `drop` is the line that ends a connection which no rule accepts, and `accept` a rule that accepts that very port.
    `exceptions` are the conditions under which other rules may accept it.
    """

    tool: str
    drop: Line | None = None
    accept: Line | None = None
    exceptions: frozenset[Condition] = frozenset()
    is_understood: bool = True

    @property
    def is_open(self) -> bool:
        return self.accept is not None or (self.drop is None and self.is_understood)


def trace_port(tables: Iterable[ListedTable], port: int, names: Collection[str]) -> list[Passage]:
    """Return what each input chain does with a port, which also has these names."""
    anywhere = ANY_ADDRESS[4]
    packet = Packet(IN, 4, "tcp", anywhere, anywhere, dport=(port, port), state="new", dport_names=(*names,))
    passages: list[Passage] = []
    for table in tables:
        passages += [_Trace(table, packet).run(chain) for chain in table.inputs] or [Passage(table.tool)]
    return passages


def select_closed(here: Sequence[Passage], there: Sequence[Passage]) -> Passage | None:
    """Return a chain that drops the port.  An exception does not count if the peer needs a rule in spite of it."""
    needless = {condition for passage in there if passage.accept for condition in passage.exceptions}
    closed = (passage for passage in here if passage.is_understood and not passage.is_open)
    return next((passage for passage in closed if passage.exceptions <= needless), None)


class _Trace:
    """Follows a packet through the chains of a table, on all ways that it may take."""

    def __init__(self, table: ListedTable, packet: Packet) -> None:
        self._table, self._packet = table, packet
        self._drop: Line | None = None
        self._accept: Line | None = None
        self._exceptions: set[Condition] = set()
        self._is_understood, self._steps = True, 0

    def run(self, chain: str) -> Passage:
        policy = self._table.inputs[chain]
        returns = self._follow(chain, (), is_named=False)
        if not policy:
            self._exceptions |= returns - {ALWAYS}
        drop = policy if ALWAYS in returns else self._drop
        return Passage(self._table.tool, drop, self._accept, frozenset(self._exceptions), self._is_understood)

    def _follow(self, chain: str, path: tuple[Condition, ...], *, is_named: bool) -> set[Condition]:
        """Return the conditions under which a chain returns; `path` has those of the jumps to it."""
        self._steps += len(entries := self._table.chains.get(chain, ()))
        if chain not in self._table.chains or len(path) > MAX_DEPTH or self._steps > MAX_STEPS:
            self._is_understood = False
            return {ALWAYS}
        returns: set[Condition] = set()
        for entry in entries:
            rule = entry.rule
            if rule.test(self._packet) is False:
                continue
            condition = self._find_condition(rule)
            names_port = is_named or self._names_port(rule)
            inner = {ALWAYS}
            if rule.verdict in (JUMP, GOTO):
                inner = self._follow(rule.target, (*path, condition), is_named=names_port)
            if rule.verdict == JUMP:
                if ALWAYS in inner or condition:
                    continue
                self._exceptions |= inner  # only these reach the further rules
            elif rule.verdict in (ACCEPT, DROP):
                self._end(entry, condition.union(*path), names_port=names_port)
            else:
                returns |= {condition | further for further in inner}
            if not condition and not (rule.verdict == ACCEPT and names_port):  # the later exceptions are compared too
                return returns
        return returns | {ALWAYS}

    def _find_condition(self, rule: Rule) -> Condition:
        return frozenset(match for match in rule.matches if match.test(self._packet) is None)

    def _names_port(self, rule: Rule) -> bool:
        ports = (match for match in rule.matches if match.field == "dport" and not match.is_negated)
        return any(match.test(self._packet) for match in ports)

    def _end(self, entry: ListedRule, way: Condition, *, names_port: bool) -> None:
        if entry.rule.verdict == DROP:
            self._drop = self._drop if way else entry.proof
        elif names_port:
            self._accept = self._accept or entry.proof
        elif way:
            self._exceptions.add(way)
            # The port may be in a set or an unread match, so that an equal rule of the peer tells nothing.
            unread = " ".join(match.names[0] for match in way if match.field == "unknown")
            if re.search(rf"dport|dpt|\bxt\b|\b{self._packet.dport[0]}\b", unread):
                self._is_understood = False
