"""Read a command of nftables.

Source: nft(8) 1.0.6.
"""

import re
from collections.abc import Iterator, Mapping, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.filters import rules
from pcmklog.state.host.filters.rules import (
    ACCEPT,
    DROP,
    UNKNOWN_RULE,
    Action,
    Edit,
    Field,
    Match,
    Rule,
    Statement,
    Table,
)

FAMILIES = {"ip": 4, "ip6": 6, "inet": 0}
PART = compile_lazily(r'(?:"[^"]*"|\{(?:[^{}]|\{[^{}]*\})*\}|[^;{\n])+')
COMMAND = compile_lazily(
    r"(?:(?P<verb>add|create|insert|replace|delete|destroy|flush) )?(?P<kind>table|chain|rule|set|map|element) "
    r"(?P<text>(?:(?P<family>ip6?|inet|arp|bridge|netdev) )?(?P<table>[^ {]+)(?: (?P<chain>[^ {]+))? ?(?P<rest>.*))"
)
PLACE = compile_lazily(r"(?:position|handle|index) \d+ ")
HOOK = compile_lazily(r"\bhook (\w+)")
POLICY = compile_lazily(r"\bpolicy (accept|drop)\b")
SETTINGS = compile_lazily(r"\b(?:type|policy|comment) [^;}]*|[{};\s]")  # all that a chain has beside its rules
QUOTED = r'(?:"[^"]*"|\S+)'
NOISE = compile_lazily(
    rf"(?<!\S)(?:comment .*|counter(?: packets \d+ bytes \d+)?|log(?: (?:prefix|level|group|flags) {QUOTED})*)(?!\S)"
)
VERDICT = compile_lazily(r"(?:^| )(?:(accept|drop|return)|reject(?: with .*)?|(jump|goto) (\S+))$")
OPEN_VERDICT = compile_lazily(
    r"\b(?:vmap|queue|[ds]nat|masquerade|redirect|tproxy|fwd|(?<!mark )(?<!helper )set|notrack|synproxy|xt|jump|goto)\b"
)
STATE = compile_lazily(r"(?<!\S)ct (?:state|status) (?P<negated>!= )?(?P<values>\{[^{}]*\}|[a-z,]+)(?! [&|^/])(?!\S)")
STATE_MAP = compile_lazily(r"ct state vmap \{(?P<entries>[^{}]*)\}")
CONDITION = compile_lazily(
    r"(?<!\S)(?<!original )(?<!reply )(?:(?P<header>ip6?|tcp|udp|sctp|th|icmp) |meta )?"
    r"(?P<key>[sd]addr|[sd]port|protocol|nexthdr|l4proto|nfproto|(?<=icmp )type|[io]if(?:name)?) "
    r"(?:(?P<negated>!=|ne) |== |eq )?(?P<values>\{[^{}]*\}|[\w\"$@:][^\s]*)(?! (?:[&|^/-]|and|or|xor) )(?!\S)"
)
HEADER = compile_lazily(r"(?<!\S)(tcp|udp|sctp|icmp|icmpv6) (?:type|code|flags|length|[sd]port) ")
FIELDS: Mapping[str, Field] = {"saddr": "saddr", "daddr": "daddr", "sport": "sport", "dport": "dport"}
OPERATORS = ("set", "lt", "gt", "le", "ge", "and", "or", "xor", "map")


def read_nft(arguments: Sequence[str]) -> Iterator[Statement]:
    """Yield what each statement of a command changes."""
    if not {"-c", "--check"}.isdisjoint(arguments):
        return
    if not {"-f", "--file"}.isdisjoint(arguments):
        yield Statement(next((word for word in arguments if word.startswith("/")), "nft"), (Edit("load"),))
        return
    script = re.sub(r"^(?:-\S+ )*", "", " ".join(arguments)).replace("\\;", ";")
    for part in (" ".join(part.split()) for part in PART.findall(script)):
        if part.startswith("flush ruleset"):
            yield Statement("nft", (Edit("remove" if part == "flush ruleset" else "load"),))
        elif found := COMMAND.fullmatch(part):
            yield Statement(found["text"], (*_list_edits(found),))


def _list_edits(command: re.Match[str]) -> Iterator[Edit]:
    verb, kind, rest, family = command["verb"] or "add", command["kind"], command["rest"], command["family"] or "ip"
    table, chain = Table("nft", f"{family} {command['table']}", FAMILIES.get(family, 0)), command["chain"] or ""
    is_added, is_deleted = verb in ("add", "create", "insert"), verb in ("delete", "destroy")
    if kind in ("table", "chain") and not is_added:
        yield Edit("remove" if is_deleted else "flush", table, chain if kind == "chain" else "")
    elif kind == "table":
        yield from [Edit("load")] if rest.strip("{ }") else ()
    elif kind == "chain":
        yield from _list_chain_edits(table, chain, rest, is_understood=family in FAMILIES)
    elif kind != "rule":  # a set, which any rule may use
        yield from [Edit("doubt", table, chain)] if kind == "element" or verb == "flush" else ()
    elif not is_added:
        yield Edit("doubt", table, chain)
    elif rule := parse_rule(PLACE.sub("", rest, 1)):
        action: Action = "insert" if PLACE.match(rest) else "prepend" if verb == "insert" else "append"
        further = () if family in FAMILIES else (rules.match_unknown(family),)
        yield Edit(action, table, chain, rule._replace(matches=rule.matches.union(further)))


def _list_chain_edits(table: Table, chain: str, body: str, *, is_understood: bool) -> Iterator[Edit]:
    hook, policy = HOOK.search(body), POLICY.search(body)
    if is_understood and (hook[1] in rules.HOOKS if hook else not policy):
        yield Edit("declare", table, chain, hook=rules.HOOKS[hook[1]] if hook else rules.CALLED)
    if policy and is_understood:
        yield Edit("policy", table, chain, Rule(policy[1]))
    if SETTINGS.sub("", body) or (policy and policy[1] == DROP and not is_understood):
        yield Edit("doubt", table, chain)


def parse_rule(text: str) -> Rule | None:
    """Return a rule; None if it decides nothing."""
    text = " ".join(NOISE.sub("", text).split())
    if not (found := VERDICT.search(text)):
        return _parse_open_rule(text) if OPEN_VERDICT.search(text) else None
    text, verdict = text[: found.start()], found[1] or found[2] or DROP
    if " . " in text:  # a concatenation
        return Rule(verdict, frozenset({rules.match_unknown(text)}), found[3] or "")
    matches = {match for condition in CONDITION.finditer(text) for match in _list_matches(condition)}
    matches |= {*map(_match_states, STATE.finditer(text))}
    matches |= {rules.match_protocols([name]) for name in HEADER.findall(text)}
    matches |= {rules.match_unknown(rest)} if (rest := CONDITION.sub("", STATE.sub("", text)).strip()) else set()
    if verdict != ACCEPT and (answer := re.search(r" with (icmp|icmpv6|tcp) ", found[0])):  # it implies its family
        implied = {"icmp": Match("family", ("4",)), "icmpv6": Match("family", ("6",))}
        matches.add(implied.get(answer[1], rules.match_protocols(["tcp"])))
    return Rule(verdict, frozenset(matches), found[3] or "")


def _parse_open_rule(text: str) -> Rule:
    """Return a rule whose verdict is not understood.  A map of states applies only to the states that it lists."""
    if found := STATE_MAP.fullmatch(text):
        match = rules.match_states(entry.partition(":")[0].strip() for entry in found["entries"].split(","))
    else:
        match = rules.match_unknown(text)
    return UNKNOWN_RULE._replace(matches=frozenset({match}))


def _match_states(condition: re.Match[str]) -> Match:
    return rules.match_states(re.findall(r"\w+", condition["values"]), is_negated=bool(condition["negated"]))


def _list_matches(condition: re.Match[str]) -> Iterator[Match]:
    header, key, is_negated = condition["header"], condition["key"], bool(condition["negated"])
    values = [value.strip(' "') for value in condition["values"].strip("{}").split(",") if value.strip()]
    if header in FAMILIES:
        yield Match("family", (str(FAMILIES[header]),))
    is_plain = bool(values) and not any(value[:1] in "$@" or value in OPERATORS for value in values)
    if is_plain and key.endswith("addr") and header in FAMILIES:
        yield from rules.match_addresses(FIELDS[key], values, is_negated=is_negated)
    elif is_plain and key.endswith("port") and header:
        yield rules.match_ports(FIELDS[key], values, is_negated=is_negated)
    elif is_plain and (key == "l4proto" or (key in ("protocol", "nexthdr") and header)):
        yield rules.match_protocols(values, is_negated=is_negated)
    elif is_plain and key == "type":
        yield rules.match_icmp_types(values, is_negated=is_negated)
    elif key == "nfproto" and {*values} <= {"ipv4", "ipv6"}:
        yield Match("family", tuple(value[-1] for value in values), is_negated=is_negated)
    elif is_plain and key[1:3] == "if" and not any(value.isdecimal() for value in values):
        yield Match("iif" if key[0] == "i" else "oif", tuple(values), is_negated=is_negated)
    else:
        yield rules.match_unknown(condition[0])
