"""Packets, the rules of a packet filter, and the edits of a rule set."""

import re
from collections.abc import Iterable
from ipaddress import ip_address, ip_network
from typing import Literal, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily

ACCEPT, DROP, RETURN, JUMP, GOTO = "accept", "drop", "return", "jump", "goto"
IN, OUT, NOWHERE, CALLED = "in", "out", "nowhere", "called"
"""Where a chain gets its packets: those to the host, those from it, neither, or from a jump."""
HOOKS = {"prerouting": IN, "input": IN, "output": OUT, "postrouting": OUT, "forward": NOWHERE}
PROTOCOLS = {"1": "icmp", "6": "tcp", "17": "udp", "58": "icmpv6", "ipv6-icmp": "icmpv6", "132": "sctp"}
OTHER_PROTOCOLS = ("igmp", "gre", "esp", "ah", "vrrp", "ospf", "dccp", "udplite")
ECHO_REQUEST, ECHO_REPLY = "echo-request", "echo-reply"
ECHO_TYPES = {"8": ECHO_REQUEST, "ping": ECHO_REQUEST, "0": ECHO_REPLY, "pong": ECHO_REPLY}
WITH_PORTS = ("tcp", "udp", "sctp")
MAX_PORT = 65535
MAX_DEPTH = 16  # of jumps, as in the kernel
STATES = ("new", "established", "related", "invalid", "untracked", "snat", "dnat")
ANY_PORT, CLIENT_PORT = (0, MAX_PORT), (32768, 60999)  # the default of net.ipv4.ip_local_port_range
ANY_ADDRESS = {4: (0, 2**32 - 1), 6: (0, 2**128 - 1)}
LOOPBACK = "lo"
PORT_RANGE = compile_lazily(r"(\d{1,5})|(\d{0,5})[-:](\d{0,5})")
PORT_NAME = compile_lazily(r"[A-Za-z][\w-]*")
DROPS = compile_lazily(r"(?i)\b(?:drop|reject|deny)\b")

Span = tuple[int, int]
"""The lowest and the highest number of a range."""
Field = Literal[
    "family", "protocol", "sport", "dport", "saddr", "daddr", "iif", "oif", "icmp", "new", "state", "unknown"
]


class Packet(NamedTuple):
    """A packet to a host (`IN`) or from it (`OUT`).  An address or a port is the range in which it lies.

    An empty `interface` is any but the loopback.
    """

    direction: str
    family: int
    protocol: str
    saddr: Span
    daddr: Span
    sport: Span = ANY_PORT
    dport: Span = ANY_PORT
    interface: str = ""
    icmp: str = ""  # its type
    is_new: bool = True  # else the kernel may count it to an established connection
    state: str = ""  # what connection tracking calls it, if that is certain
    dport_names: tuple[str, ...] = ()  # in /etc/services or among the services of firewalld


class Match(NamedTuple):
    """A condition of a rule: the field has one of these `names`, or lies in one of these `spans`.

    One that is not understood has the field `unknown`, and its text as its name.
    """

    field: Field
    names: tuple[str, ...] = ()
    spans: tuple[Span, ...] = ()
    is_negated: bool = False

    def test(self, packet: Packet) -> bool | None:
        """Return whether it holds for a packet; None if that is open."""
        answer = self._test_field(packet)
        return None if answer is None else answer != self.is_negated

    def _test_field(self, packet: Packet) -> bool | None:
        match self.field:
            case "family" | "protocol" | "icmp":
                return str(getattr(packet, self.field)) in self.names
            case "iif" | "oif":
                is_known = (self.field == "iif") == (packet.direction == IN)
                return self._test_interface(packet.interface) if is_known else None
            case "state":
                return packet.state in self.names if packet.state else None
            case "new" | "unknown":
                return True if self.field == "new" and packet.is_new else None
            case "dport" if not set(self.names).isdisjoint(packet.dport_names):
                return True
        return self._test_range(*getattr(packet, self.field))

    def _test_range(self, low: int, high: int) -> bool | None:
        if any(first <= low and high <= last for first, last in self.spans):
            return True
        overlaps = any(first <= high and low <= last for first, last in self.spans)
        return None if overlaps or self.names else False  # a name may stand for any port

    def _test_interface(self, name: str) -> bool | None:
        if not name:
            return False if set(self.names) == {LOOPBACK} else None
        return any(name.startswith(one[:-1]) if one.endswith(("+", "*")) else name == one for one in self.names)


NOT_ESTABLISHED = Match("new")
"""firewalld and ufw accept the packets of established connections ahead of the user's rules."""


class Rule(NamedTuple):
    """A verdict for the packets for which all `matches` hold; a jump has the chain as its `target`.

    Its `remarks`, such as a comment, only tell it from another rule.  Rules of a lower `rank` come first in a chain.
    """

    verdict: str
    matches: frozenset[Match] = frozenset()
    target: str = ""
    remarks: tuple[str, ...] = ()
    rank: int = 0

    def test(self, packet: Packet) -> bool | None:
        """Return whether it applies to a packet; None if that is open."""
        answers = {match.test(packet) for match in self.matches}
        return False if False in answers else None if None in answers else True


UNKNOWN_RULE = Rule(JUMP)
"""A rule whose verdict is not understood."""


class Table(NamedTuple):
    """A table of a `tool`, for the packets of one `family`, or of both if that is 0."""

    tool: str
    name: str = ""
    family: int = 0


Action = Literal["append", "prepend", "insert", "delete", "doubt", "declare", "policy", "flush", "remove", "load"]
ADDITIONS = ("append", "prepend", "insert")


class Edit(NamedTuple):
    """One change of a `chain`, of all chains of a `table` if it names none, or of all tables.

    append, prepend   add the `rule` at the end or the start
    insert            add it somewhere between
    delete            delete it
    doubt             any rule may be gone or changed
    declare           create the chain, with its `hook`
    policy            make the verdict of `rule` the policy
    flush, remove     delete the rules; with `remove` also the chains and their policies
    load              replace everything by rules that no log shows

    If the chain has one of the `rivals`, `append` puts the rule in its place, and `prepend` and `insert` do nothing.
    """

    action: Action
    table: Table | None = None
    chain: str = ""
    rule: Rule = Rule(DROP)
    hook: str = CALLED
    rivals: tuple[Rule, ...] = ()

    @property
    def may_shut_out(self) -> bool:
        """Whether a packet that passed before it can be dropped afterwards."""
        if self.action == "delete":
            return self.rule.verdict != DROP
        return self.action not in ("declare", "remove") and self.rule.verdict != ACCEPT

    def takes_back(self, earlier: Edit) -> bool:
        """Return whether nothing is left of an earlier edit after this one."""
        if self.table not in (None, earlier.table) or self.chain not in ("", earlier.chain):
            return False
        if self.action == "remove" or (self.action == "flush" and earlier.action in ADDITIONS):
            return True
        if self.action == earlier.action == "policy":
            return self.rule != earlier.rule
        if self.action == "append" and earlier.action in ADDITIONS and earlier.rule in self.rivals:
            return self.rule.verdict != earlier.rule.verdict
        actions = {self.action, earlier.action}
        return self.rule == earlier.rule and "delete" in actions and not actions.isdisjoint(ADDITIONS)


class Statement(NamedTuple):
    """A part of a command: its `text` from the chain on, and its `edits`.

    It `is_garbled` if it has words that belong to no option, as where the log has lost the quotes around a comment.
    """

    text: str
    edits: tuple[Edit, ...]
    is_garbled: bool = False


def match_unknown(text: str) -> Match:
    """Return a condition that is not understood."""
    return Match("unknown", (text,))


def match_protocols(words: Iterable[str], *, is_negated: bool = False) -> Match:
    """Return the condition for protocols, given by name or number."""
    names = tuple(PROTOCOLS.get(word.lower(), word.lower()) for word in words)
    is_known = all(name in (*PROTOCOLS.values(), *OTHER_PROTOCOLS) or name.isdecimal() for name in names)
    return Match("protocol", names, is_negated=is_negated) if is_known else match_unknown(" ".join(names))


def match_icmp_types(words: Iterable[str], *, is_negated: bool = False) -> Match:
    """Return the condition for types of ICMP, if all are those of a ping."""
    texts = [*words]
    names = tuple(ECHO_TYPES.get(text, text) for text in texts)
    is_known = {*names} <= {ECHO_REQUEST, ECHO_REPLY}
    return Match("icmp", names, is_negated=is_negated) if is_known else match_unknown(" ".join(texts))


def match_states(words: Iterable[str], *, is_negated: bool = False) -> Match:
    """Return the condition for states of connection tracking."""
    names = tuple(word.lower() for word in words)
    is_known = {*names} <= {*STATES}
    return Match("state", names, is_negated=is_negated) if is_known else match_unknown(" ".join(names))


def match_ports(field: Field, words: Iterable[str], *, is_negated: bool = False) -> Match:
    """Return the condition for ports and ranges; the name of a port is not looked up.

    >>> match_ports("dport", ["22", "1024:"]).spans
    ((22, 22), (1024, 65535))
    """
    texts, names, spans = [*words], [], []
    for text in texts:
        if found := PORT_RANGE.fullmatch(text):
            spans.append((int(found[1] or found[2] or 0), int(found[1] or found[3] or MAX_PORT)))
        elif PORT_NAME.fullmatch(text):
            names.append(text)
        else:
            return match_unknown(" ".join((field, *texts)))
    return Match(field, tuple(names), tuple(spans), is_negated)


def match_addresses(field: Field, words: Iterable[str], *, is_negated: bool = False) -> list[Match]:
    """Return the conditions for addresses, networks and ranges of one family; the name of a host is not looked up."""
    texts = [*words]
    try:
        parsed = [_parse_range(text) for text in texts]
    except ValueError:
        parsed = []
    if len(families := {family for family, _ in parsed}) != 1:
        return [match_unknown(" ".join((field, *texts)))]
    spans = tuple(span for _, span in parsed)
    return [Match("family", (str(families.pop()),)), Match(field, spans=spans, is_negated=is_negated)]


def _parse_range(text: str) -> tuple[int, Span]:
    if "-" in text:
        first, last = map(ip_address, text.split("-", 1))
    else:
        network = ip_network(text, strict=False)
        if re.search(r"/0\.", text):  # `ipaddress` would take it for the mask of the hosts
            raise ValueError(text)
        first, last = network.network_address, network.broadcast_address
    return first.version, (int(first), int(last))


def is_in_network(address: str, network: str) -> bool:
    """Return whether an address lies in a network; not if either is malformed."""
    try:
        return ip_address(address) in ip_network(network, strict=False)
    except ValueError:
        return False


def list_dropped(edits: Iterable[Edit]) -> set[tuple[Span, ...]]:
    """Return the addresses and ports against which edits add a rule."""
    rules = (edit.rule for edit in edits if edit.action in ADDITIONS and edit.rule.verdict == DROP)
    return {match.spans for rule in rules for match in rule.matches if match.spans and not match.is_negated}
