"""Read a command of ufw.

Source: ufw(8) 0.36.2.
"""

import re
from collections.abc import Iterator, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.filters import rules
from pcmklog.state.host.filters.rules import ACCEPT, DROP, Action, Edit, Field, Match, Rule, Statement, Table

TABLE = Table("ufw")
ENDS: tuple[tuple[Field, Field], ...] = ("saddr", "sport"), ("daddr", "dport")
COMMAND = compile_lazily(
    r"(?:rule )?(?P<place>delete |prepend |insert \d+ )?(?P<text>(?P<verb>allow|limit|deny|reject)"
    r"(?: (?P<direction>in|out))?(?: on (?P<interface>\S+))?(?: log(?:-all)?)?"
    r"(?P<rest>.*?)(?: comment (?P<comment>.*))?)"
)
SIMPLE = compile_lazily(r" (?P<dport>\d[\d,:]*)(?:/(?P<protocol>\w+))?")
CLAUSE = compile_lazily(
    r" proto (?P<protocol>\w+)"
    r"| from (?P<saddr>\S+)(?: port (?P<sport>\S+))?"
    r"| to (?P<daddr>\S+)(?: port (?P<dport>\S+))?"
)


def read_ufw(arguments: Sequence[str]) -> Iterator[Statement]:
    """Yield what a command changes."""
    words = [word for word in arguments if not word.startswith("-")]
    if "--dry-run" in arguments or not words:
        return
    if found := COMMAND.fullmatch(" ".join(words)):
        is_out, place = found["direction"] == "out", found["place"] or ""
        matches = {*_list_matches(found["rest"])}
        matches |= {Match("oif" if is_out else "iif", (found["interface"],))} if found["interface"] else set()
        matches |= {rules.match_unknown("limit")} if found["verb"] == "limit" else set()
        edits = _list_edits(place.strip(), "output" if is_out else "input", found["verb"], frozenset(matches))
        yield Statement(found["text"], (*edits,), is_garbled=bool(found["comment"]) and found["comment"] != words[-1])
    elif words[0] in ("disable", "reset"):
        yield Statement("ufw", (Edit("remove", TABLE),))
    elif words[0] in ("enable", "reload") or words[:2] in (["default", "deny"], ["default", "reject"]):
        yield Statement("ufw", (Edit("load"),))
    elif words[0] == "delete":
        yield Statement("ufw", (Edit("doubt", TABLE, "input"),))


def _list_edits(place: str, chain: str, verb: str, matches: frozenset[Match]) -> Iterator[Edit]:
    """Yield the edits of a rule; ufw keeps only one rule for the same packets."""
    denying = Rule(DROP, matches | {rules.NOT_ESTABLISHED})
    by_verb = {"allow": Rule(ACCEPT, matches), "deny": denying, "reject": denying._replace(remarks=("reject",))}
    rule = by_verb.pop("allow" if verb == "limit" else verb)
    if place == "delete":
        yield Edit("delete", TABLE, chain, rule)
        if chain == "input" and rule.verdict == ACCEPT:  # by default, ufw denies what comes in
            yield Edit("append", TABLE, chain, denying._replace(rank=1))
        return
    action: Action = "prepend" if place in ("prepend", "insert 1") else "insert" if place else "append"
    yield Edit(action, TABLE, chain, rule, rivals=tuple(by_verb.values()))


def _parse_clauses(text: str) -> list[re.Match[str]]:
    """Return the clauses of a rule, which may come in any order; none if a part is not understood."""
    if simple := SIMPLE.fullmatch(text):
        return [simple]
    return [] if CLAUSE.sub("", text) else [*CLAUSE.finditer(text)]


def _list_matches(text: str) -> Iterator[Match]:
    if not (clauses := _parse_clauses(text)):
        yield rules.match_unknown(text)
        return
    pairs = (pair for clause in clauses for pair in clause.groupdict().items())
    values = {name: value for name, value in pairs if value and value != "any"}
    if protocol := values.get("protocol"):
        yield rules.match_protocols([protocol])
    elif values.keys() & {"sport", "dport"}:
        yield rules.match_protocols(["tcp", "udp"])
    for address, port in ENDS:
        yield from rules.match_addresses(address, [values[address]]) if address in values else ()
        yield from [rules.match_ports(port, values[port].split(","))] if port in values else ()
