"""Read a command of iptables.

Source: iptables(8) and iptables-extensions(8) 1.8.9.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.filters import rules
from pcmklog.state.host.filters.rules import (
    ACCEPT,
    DROP,
    GOTO,
    JUMP,
    RETURN,
    Edit,
    Field,
    Match,
    Rule,
    Statement,
    Table,
)

LONG_NAMES = {
    "--append": "-A", "--insert": "-I", "--delete": "-D", "--replace": "-R", "--policy": "-P", "--flush": "-F",
    "--new-chain": "-N", "--new": "-N", "--rename-chain": "-E", "--table": "-t", "--wait": "-w", "--protocol": "-p",
    "--source": "-s", "--src": "-s", "--destination": "-d", "--dst": "-d", "--in-interface": "-i",
    "--out-interface": "-o", "--match": "-m", "--jump": "-j", "--goto": "-g", "--verbose": "-v",
    "--destination-port": "--dport", "--destination-ports": "--dport", "--dports": "--dport",
    "--source-port": "--sport", "--source-ports": "--sport", "--sports": "--sport", "--ctstate": "--state",
}  # fmt: skip
COMMANDS = ("-A", "-I", "-D", "-R", "-P", "-F", "-N", "-E")
WITHOUT_EFFECT = ("-t", "-w", "-v", "-4", "-6", "-j", "-g")
REMARKS = ("--comment", "--reject-with")
PLAIN_MODULES = ("tcp", "udp", "sctp", "icmp", "multiport", "iprange", "comment", "state", "conntrack")
"""The modules of which only the options are conditions."""
FIELDS: Mapping[str, Field] = {
    "-s": "saddr", "--src-range": "saddr", "-d": "daddr", "--dst-range": "daddr",
    "--sport": "sport", "--dport": "dport", "-i": "iif", "-o": "oif",
}  # fmt: skip
VERDICTS = {"ACCEPT": ACCEPT, "DROP": DROP, "REJECT": DROP, "RETURN": RETURN}
PASSING_ON = (
    "",
    "LOG",
    "NFLOG",
    "ULOG",
    "AUDIT",
    "TRACE",
    "MARK",
    "CONNMARK",
    "CLASSIFY",
    "TOS",
    "DSCP",
    "TCPMSS",
    "SET",
)
"""The targets after which a packet goes on to the next rule."""
OPTION = compile_lazily(r"--?[A-Za-z46][\w-]*")


class _Option(NamedTuple):
    name: str
    values: list[str]
    is_negated: bool


def read_iptables(program: str, arguments: Sequence[str]) -> Iterator[Statement]:
    """Yield what a command of iptables, ip6tables, ebtables or arptables changes."""
    options = _split_options(arguments)
    values = {option.name: option.values for option in options}
    if (command := next((name for name in COMMANDS if name in values), None)) is None:
        return
    chain, *rest = values[command] or [""]
    tool = program.partition("-")[0]
    table = Table(tool, "".join(values.get("-t", ["filter"])), {"iptables": 4, "ip6tables": 6}.get(tool, 0))
    own = [option for option in options if option.name != command]
    rule = _make_rule(own) if table.family else Rule(JUMP, frozenset({rules.match_unknown(tool)}))
    if command == "-P" and table.family:
        edits = [Edit("policy", table, chain, Rule(ACCEPT if rest == ["ACCEPT"] else DROP))]
    elif command in ("-F", "-N"):
        edits = [Edit("flush" if command == "-F" else "declare", table, chain)]
    elif command not in ("-A", "-I") and (rest or not table.family):  # by its number, which hidden rules shift
        edits = [Edit("doubt", table, chain)]
    elif rule and command == "-I":
        edits = [Edit("prepend" if rest in ([], ["1"]) else "insert", table, chain, rule)]
    else:
        edits = [Edit("append" if command == "-A" else "delete", table, chain, rule)] if rule else []
    words = (
        word for one in own if one.name not in ("-t", "-w") for word in (*"!" * one.is_negated, one.name, *one.values)
    )
    is_garbled = any(len(one.values) > 1 + (one.name == "--tcp-flags") for one in own)
    yield Statement(" ".join((chain, *words)).strip() or program, tuple(edits), is_garbled)


def parse_rule(arguments: Sequence[str]) -> Rule | None:
    """Return the rule that these options describe; None if it decides nothing."""
    return _make_rule(_split_options(arguments))


def _split_options(arguments: Sequence[str]) -> list[_Option]:
    """Return the options with the words behind each; before 1.4.3 the `!` stood behind its option."""
    options, is_negated = [_Option("-w", [], is_negated=False)], False
    for word in arguments:
        name, sign, value = word.partition("=") if word.startswith("--") else (word, "", "")
        is_awaited = not options[-1].values and options[-1].name in (*FIELDS, "-p", "--comment", "--log-prefix")
        if word == "!" and is_awaited:
            options[-1] = options[-1]._replace(is_negated=True)
        elif word == "!":
            is_negated = True
        elif OPTION.fullmatch(name) and not is_awaited:
            options.append(_Option(LONG_NAMES.get(name, name), [value] if sign else [], is_negated))
            is_negated = False
        else:
            options[-1].values.append(word)
    return options


def _make_rule(options: Sequence[_Option]) -> Rule | None:
    """Return the rule; None if it decides nothing.  A target that is not known is taken for a chain."""
    jump = next((one for one in options if one.name in ("-j", "-g") and one.values), None)
    target = jump.values[0] if jump else ""
    if jump is None or target in PASSING_ON:
        return None
    matches = frozenset(match for option in options for match in _list_matches(option))
    remarks = (target, *(word for one in options if one.name in REMARKS for word in one.values))
    return Rule(VERDICTS.get(target, GOTO if jump.name == "-g" else JUMP), matches, target, remarks)


def _list_matches(option: _Option) -> list[Match]:
    name, text, is_negated = option.name, " ".join(option.values), option.is_negated
    is_plain = (name == "-m" and text in PLAIN_MODULES) or (name == "-p" and text.lower() in ("all", "0"))
    if is_plain or name in (*WITHOUT_EFFECT, *REMARKS):
        return []
    match field := FIELDS.get(name):
        case "saddr" | "daddr":
            return rules.match_addresses(field, text.split(","), is_negated=is_negated)
        case "sport" | "dport":
            return [rules.match_ports(field, text.split(","), is_negated=is_negated)]
        case "iif" | "oif":
            return [Match(field, (text,), is_negated=is_negated)]
    readers = {"-p": rules.match_protocols, "--icmp-type": rules.match_icmp_types, "--state": rules.match_states}
    if read := readers.get(name):
        return [read(text.split(","), is_negated=is_negated)]
    return [rules.match_unknown(f"{'! ' * is_negated}{name} {text}")]
