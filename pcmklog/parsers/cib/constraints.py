"""Read the constraints of a CIB; sets, tags, templates and patterns are expanded into single resources.

Source: lib/pacemaker/pcmk_sched_{location,colocation,ordering,tickets}.c.
"""

import re
from collections import defaultdict
from collections.abc import Iterator
from itertools import combinations, islice, pairwise, product
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import PcmklogError
from pcmklog.parsers.cib.expressions import Context, evaluate_rule, expand_submatches
from pcmklog.parsers.cib.model import Cib, Colocation, Location, Order, Ticket
from pcmklog.parsers.cib.tree import Element
from pcmklog.parsers.cib.values import PROMOTED, STARTED, parse_bool, parse_role, parse_score

MAX_RELATIONS = 200_000  # of each kind: two sets make the product of their sizes
POSIX_CLASSES = {"[:digit:]": "0-9", "[:alpha:]": "A-Za-z", "[:alnum:]": "A-Za-z0-9", "[:lower:]": "a-z"}
POSIX_CLASSES |= {"[:upper:]": "A-Z"}
# Python's matcher backtracks: a repeated group, or many repeats in a row, can take it exponential time.
RISKY_PATTERN = compile_lazily(r"\)[*+{]|(?:[*+{?].*?){6}|\[:|\[\[")


class _Set(NamedTuple):
    """A resource set, or one side of a plain constraint."""

    members: list[str]
    role: str = STARTED
    action: str = "start"
    is_sequential: bool = False
    requires_all: bool = True
    element: Element | None = None


def read_constraints(cib: Cib) -> None:
    """Read the location, colocation, order and ticket constraints of a CIB into its four lists."""
    reader = _Reader(cib)
    for section in cib.root.find_all("configuration", "constraints"):
        for element in section.children:
            match element.tag:
                case "rsc_location":
                    _extend(cib.locations, reader.read_location(element))
                case "rsc_colocation":
                    _extend(cib.colocations, reader.read_colocation(element))
                case "rsc_order":
                    _extend(cib.orders, reader.read_order(element))
                case "rsc_ticket":
                    _extend(cib.tickets, reader.read_ticket(element))


def _extend[Relation](relations: list[Relation], more: Iterator[Relation]) -> None:
    relations.extend(islice(more, MAX_RELATIONS + 1 - len(relations)))
    if len(relations) > MAX_RELATIONS:
        raise PcmklogError(f"The constraints of the CIB relate more than {MAX_RELATIONS:,} pairs, the limit.")


class _Reader:
    def __init__(self, cib: Cib) -> None:
        self.cib = cib
        self.collections: dict[str, list[str]] = defaultdict(list)  # the resources of each tag and template
        for tag in cib.root.find_all("configuration", "tags", "tag"):
            self.collections[tag.id] = [ref.id for ref in tag.children if ref.id in cib.resources]
        for resource in cib.resources.values():
            if resource.template:
                self.collections[resource.template].append(resource.id)
        nodes = cib.nodes.values()
        names = frozenset(name for node in nodes for name in node.attributes)
        self.permanent = None if any(node.status for node in nodes) else names
        self.node_names = {name.lower(): name for name in cib.nodes}

    def expand(self, name: str) -> list[str]:
        return [name] if name in self.cib.resources or name in self.cib.implicit else self.collections.get(name, [])

    def read_sets(self, constraint: Element) -> list[_Set]:
        return [
            _Set(
                [member for ref in element.find_all("resource_ref") for member in self.expand(ref.id)],
                parse_role(element.get("role")),
                element.get("action", "start"),
                parse_bool(element.get("sequential"), default=True),
                parse_bool(element.get("require-all"), default=True),
                element,
            )
            for element in constraint.find_all("resource_set")
        ]

    def read_location(self, element: Element) -> Iterator[Location]:
        plain = _Set(self.expand(element.get("rsc")))
        for each in self.read_sets(element) or [plain]:
            role = each.role if each.role != STARTED else parse_role(element.get("role"))
            score = (each.element and each.element.get("score")) or element.get("score")
            for name in each.members:
                yield from self._locate(element, name, role, score, None)
        for name, match in self._match_pattern(element):
            yield from self._locate(element, name, parse_role(element.get("role")), element.get("score"), match)

    def _match_pattern(self, element: Element) -> Iterator[tuple[str, re.Match[str] | None]]:
        if not (text := element.get("rsc-pattern")):
            return
        for name, letters in POSIX_CLASSES.items():
            text = text.replace(name, letters)
        try:
            pattern = None if RISKY_PATTERN.search(text) else re.compile(text.removeprefix("!"))
        except re.error, RecursionError:
            pattern = None
        if pattern is None:
            self.cib.undecided.add(element.id)
            return
        for resource in self.cib.resources.values():
            if not resource.parent and bool(match := pattern.search(resource.id)) != text.startswith("!"):
                yield resource.id, match

    def _locate(
        self, element: Element, name: str, role: str, score: str, match: re.Match[str] | None
    ) -> Iterator[Location]:
        is_exclusive = element.get("resource-discovery") == "exclusive"
        if node := element.get("node"):
            node, value = self.node_names.get(node.lower(), node), parse_score(score)
            scores = {node: value} if node in self.cib.nodes else {}
            role = PROMOTED if role == PROMOTED else STARTED
            yield Location(element.id, name, node, None, value, role, element.line, scores, (), is_exclusive)
            return
        resource = self.cib.resources.get(name) or self.cib.implicit[name]
        for rule in element.find_all("rule"):
            value, attribute = parse_score(rule.get("score")), expand_submatches(rule.get("score-attribute"), match)
            scores, unknown = {}, []
            for each in self.cib.nodes.values():
                applies = evaluate_rule(
                    rule, Context(self.cib.now, each.attributes, resource, match=match, permanent=self.permanent)
                )
                if applies is None:
                    unknown.append(each.name)
                    self.cib.undecided.add(rule.id)
                elif applies and (not attribute or each.attributes.text(attribute)):
                    scores[each.name] = parse_score(each.attributes.text(attribute)) if attribute else value
            role = PROMOTED if parse_role(rule.get("role")) == PROMOTED else STARTED
            yield Location(element.id, name, "", rule, value, role, element.line, scores, (*unknown,), is_exclusive)

    def read_colocation(self, element: Element) -> Iterator[Colocation]:
        score, attribute = parse_score(element.get("score")), element.get("node-attribute", "#uname")
        sets = self.read_sets(element) or [
            _Set(self.expand(element.get(side)), parse_role(element.get(f"{side}-role")))
            for side in ("rsc", "with-rsc")
        ]
        for each in sets:
            if not each.is_sequential or each.element is None:
                continue
            own = parse_score(each.element.get("score"), score)
            members = each.members if each.element.get("ordering", "group") == "group" else each.members[::-1]
            for primary, name in pairwise(members) if own > 0 else combinations(each.members, 2):
                yield Colocation(element.id, name, primary, own, each.role, each.role, attribute, element.line)
        for one, other in pairwise(sets):  # between sets it is the earlier one that depends on the later one
            dependents = one.members[:1] if one.is_sequential else one.members
            for name, primary in product(dependents, other.members[-1:] if other.is_sequential else other.members):
                yield Colocation(element.id, name, primary, score, one.role, other.role, attribute, element.line)

    def read_order(self, element: Element) -> Iterator[Order]:
        is_mandatory = _is_mandatory(element, default=True)
        is_symmetrical = parse_bool(element.get("symmetrical"), default=True)
        first_action = element.get("first-action", "start")
        sets = self.read_sets(element) or [
            _Set(self.expand(element.get("first")), action=first_action),
            _Set(self.expand(element.get("then")), action=element.get("then-action", first_action)),
        ]
        for each in sets:
            if each.is_sequential and each.element:
                own = _is_mandatory(each.element, default=is_mandatory)
                for first, then in pairwise(each.members):
                    yield Order(element.id, (first,), then, each.action, each.action, own, is_symmetrical, element.line)
        for one, other in pairwise(sets):
            last = one.members[-1:] if one.is_sequential else one.members
            firsts: list[tuple[str, ...]] = [(name,) for name in last]
            if not one.requires_all and one.members:
                firsts = [(*one.members,)]
            for any_of, then in product(firsts, other.members[:1] if other.is_sequential else other.members):
                yield Order(
                    element.id, any_of, then, one.action, other.action, is_mandatory, is_symmetrical, element.line,
                    one.requires_all and parse_bool(element.get("require-all"), default=True),
                )  # fmt: skip

    def read_ticket(self, element: Element) -> Iterator[Ticket]:
        plain = _Set(self.expand(element.get("rsc")), parse_role(element.get("rsc-role")))
        for each in self.read_sets(element) or [plain]:
            policy = element.get("loss-policy", "demote" if each.role == PROMOTED else "stop")
            if policy == "fence" and not self.cib.is_fencing_enabled:
                policy = "stop"
            for name in each.members:
                yield Ticket(element.id, name, element.get("ticket"), each.role, policy, element.line)


def _is_mandatory(element: Element, *, default: bool) -> bool:
    if kind := element.get("kind"):
        return kind == "Mandatory"
    return parse_score(element.get("score")) != 0 if element.get("score") else default
