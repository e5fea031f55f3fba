"""Read a command of firewalld.

A zone is one chain: first its rich rules that drop, then what it opens, and last what was closed.  The interface of a
packet is taken to be in the default zone, and `public` to be that.

Source: firewall-cmd(1), firewalld.richlanguage(5) and firewalld.direct(5) 1.3.3.
"""

import re
from collections.abc import Iterator, Sequence
from functools import cache
from typing import Any

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.filters import rules
from pcmklog.state.host.filters.iptables import read_iptables
from pcmklog.state.host.filters.rules import ACCEPT, DROP, Edit, Match, Rule, Statement, Table

ZONE, PANIC = Table("firewalld", "zone"), Table("firewalld", "panic")
CHAIN, DEFAULT_ZONE = "input", "public"
DENIED, OPENED, CLOSED = 0, 1, 40_000  # the ranks of the rules; a rich rule's priority is below 32,768
OPTION = compile_lazily(r"(?<!\S)--([a-z-]+)[= ]?((?:(?! --).)*)")
DIRECT = compile_lazily(r"--(add|remove)-rule (ipv4|ipv6|eb) (\S+) (\S+) -?\d+ ")
LOADS = ("reload", "complete-reload", "set-default-zone", "change-interface", "add-interface", "remove-interface")
RICH_RULE = compile_lazily(
    r"rule(?: priority=(?P<priority>-?\d+))?(?: family=ipv(?P<family>[46]))?"
    r"(?: source (?P<not_source>not )?address=(?P<source>\S+))?"
    r"(?: destination (?P<not_destination>not )?address=(?P<destination>\S+))?"
    r"(?: service name=(?P<service>\S+)| protocol value=(?P<protocol>\S+)"
    r"| port port=(?P<port>\S+) protocol=(?P<of_port>\S+))?"
    r" (?P<verdict>accept|drop|reject)(?: type=icmp\S+)?"
)


def read_firewalld(arguments: Sequence[str]) -> Iterator[Statement]:
    """Yield what each option of a command changes in the rules in force."""
    text = " ".join(arguments)
    if "--permanent" in arguments:
        return
    if found := DIRECT.search(text):
        place = next(at for at, word in enumerate(arguments) if word.endswith(f"--{found[1]}-rule"))
        yield from _read_direct(found, arguments[place + 5 :])
        return
    options = OPTION.findall(text)
    zone = dict(options).get("zone", DEFAULT_ZONE)
    further = [Match("iif", (rules.LOOPBACK,), is_negated=True)]
    further += [rules.match_unknown(zone)] if zone != DEFAULT_ZONE else []
    further += [rules.match_unknown("policy")] if "policy" in dict(options) else []
    for name, value in options:
        verb, _, kind = name.partition("-")
        if name in LOADS:
            yield Statement("firewall-cmd", (Edit("load"),))
        elif verb == "panic":
            action: rules.Action = "append" if kind == "on" else "delete"
            yield Statement("panic", tuple(Edit(action, PANIC, chain) for chain in ("input", "output")))
        elif verb in ("add", "remove"):
            read = _list_rules(kind, value)
            own = [rule._replace(matches=rule.matches.union(further), remarks=(kind, *rule.remarks)) for rule in read]
            edits = (edit for rule in own for edit in _list_edits(rule, is_added=verb == "add"))
            yield Statement(f"{kind}={value}", (*edits,) if own else (Edit("doubt", ZONE, CHAIN),))


def _read_direct(found: re.Match[str], rule: Sequence[str]) -> Iterator[Statement]:
    """Yield a direct rule; its priority is not read, so that its place among the others is open."""
    program = {"ipv4": "iptables", "ipv6": "ip6tables", "eb": "ebtables"}[found[2]]
    place = (
        ["-I", found[4].removesuffix("_direct"), "2"] if found[1] == "add" else ["-D", found[4].removesuffix("_direct")]
    )
    yield from read_iptables(program, ["-t", found[3], *place, *rule])


def _list_edits(rule: Rule, *, is_added: bool) -> Iterator[Edit]:
    """Yield the edits for one rule; a zone has each only once."""
    dropping = rule._replace(verdict=DROP, matches=rule.matches | {rules.NOT_ESTABLISHED})
    if rule.verdict == DROP:
        yield Edit("append" if is_added else "delete", ZONE, CHAIN, dropping)
        return
    closed = dropping._replace(rank=CLOSED)
    yield Edit("delete", ZONE, CHAIN, closed if is_added else rule)
    yield Edit("append", ZONE, CHAIN, rule if is_added else closed)


def _list_rules(kind: str, value: str) -> list[Rule]:
    """Return the rules of what is added or removed; none if it is not understood."""
    if kind == "rich-rule":
        return _parse_rich_rule(value)
    is_known = kind in ("port", "service", "protocol")
    return [Rule(ACCEPT, one, remarks=(value,), rank=OPENED) for one in list_openings(kind, value) if is_known]


def list_openings(kind: str, value: str) -> list[frozenset[Match]]:
    """Return the conditions of each rule that opens a `port`, `service` or `protocol`."""
    if kind == "protocol":
        return [frozenset({rules.match_protocols([value])})]
    texts = _load_services().get(value, "").split() if kind == "service" else [value]
    openings = []
    for port, _, protocol in (text.rpartition("/") for text in texts):
        ports = [rules.match_ports("dport", [port])] if port else []
        openings.append(frozenset({rules.match_protocols([protocol]), *ports}))
    return openings or [frozenset({Match("dport", (value,))})]  # a service that is not known


def _parse_rich_rule(text: str) -> list[Rule]:
    text = " ".join(re.sub("[\"']", "", text).split())
    if not (found := RICH_RULE.fullmatch(text)):
        return []
    priority, verdict = int(found["priority"] or 0), ACCEPT if found["verdict"] == ACCEPT else DROP
    matches = [Match("family", (found["family"],))] if found["family"] else []
    if found["source"]:
        matches += rules.match_addresses("saddr", [found["source"]], is_negated=bool(found["not_source"]))
    if found["destination"]:
        matches += rules.match_addresses("daddr", [found["destination"]], is_negated=bool(found["not_destination"]))
    kind = next((name for name in ("service", "protocol", "port") if found[name]), "")
    value = f"{found['port']}/{found['of_port']}" if kind == "port" else found[kind] if kind else ""
    rank = OPENED if verdict == ACCEPT else DENIED
    rank = priority + OPENED * (priority > 0) if priority else rank
    openings = list_openings(kind, value) if kind else [frozenset()]
    return [Rule(verdict, one.union(matches), remarks=(text,), rank=rank) for one in openings]


@cache
def _load_services() -> dict[str, Any]:
    return dict(packaged.table(__package__, "services.toml"))
