"""Read the constraints and the fencing topology of crmsh.  Source: crmsh/cibconfig.py, cliformat.py, parse.py."""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.shells.crmsh_rules import Words, read_rule
from pcmklog.parsers.shells.document import Element
from pcmklog.parsers.shells.paste import UnreadableError, Word, read_pairs

ORDER_KINDS = ("Mandatory", "Optional", "Serialize")
SET_OPTIONS = ("sequential", "require-all")
BRACKETS = {"(": {"sequential": "false"}, "[": {"sequential": "false", "require-all": "false"}}
SET_MARK = "_rsc_set_"  # stands before a set that could be taken for a plain constraint
BRACKET = compile_lazily(r"[()\[\]]|[^()\[\]]+")
REFERENCE = compile_lazily(r"([\w.-]+)(?::([\w-]+))?")


def read_location(element: Element, words: Words) -> None:
    """Read a location constraint: `web role=Started -inf: node1`, also with a pattern, sets or rules."""
    target = words.take()
    if target.text == "{":
        inside = []
        while (word := words.take()).text != "}":
            inside.append(word)
        _read_sets(element, inside, "role")
    elif len(target.text) > 2 and target.text[0] == target.text[-1] == "/":
        element.update({"rsc-pattern": target.text[1:-1]})
    else:
        element.update({"rsc": target.text})
    element.update(words.take_options("role", "resource-discovery", "description"))
    if words.peek() != "rule":
        if (score := words.take_score()) is None:
            raise UnreadableError
        element.update({"score": score, "node": words.take_name()})
    while words.peek() == "rule":
        element.children.append(read_rule(words))
    element.update(read_pairs([*words]))


def read_colocation(element: Element, words: Words) -> None:
    """Read a colocation constraint: `inf: web db:Promoted`, or resource sets."""
    element.update({"score": words.take_score()})
    _read_members(element, words, ("rsc", "with-rsc"), "role")


def read_order(element: Element, words: Words) -> None:
    """Read an order constraint: `Mandatory: db:promote web:start`, or resource sets."""
    if words.peek().removesuffix(":") in ORDER_KINDS:
        element.update({"kind": words.take_label()})
    else:
        element.update({"score": words.take_score()})
    _read_members(element, words, ("first", "then"), "action")


def read_ticket(element: Element, words: Words) -> None:
    """Read a ticket constraint: `site-a: db:Promoted loss-policy=fence`, or resource sets."""
    if not (ticket := words.take_label()):
        raise UnreadableError
    element.update({"ticket": ticket})
    _read_members(element, words, ("rsc",), "role")


def _read_members(element: Element, words: Words, sides: tuple[str, ...], qualifier: str) -> None:
    while words and words[-1].name and not words[-1].text.endswith((")", "]")):
        option = words.pop()
        element.update({option.name: option.value})
    plain = [REFERENCE.fullmatch(word.text) for word in words]
    if len(words) > len(sides) or not all(plain) or words.peek() == SET_MARK:
        _read_sets(element, [*words], qualifier)
        return
    if len(words) < len(sides):
        raise UnreadableError
    for side, word in zip(sides, words, strict=True):
        name, _, detail = word.text.partition(":")
        element.update({side: name, f"{side}-{'instance' if detail.isdigit() else qualifier}": detail or None})


def _read_sets(element: Element, words: list[Word], qualifier: str) -> None:
    """Add the sets; a new one begins at each bracket, and where the role or action changes."""
    current: Element | None = None
    bracket = ""
    for text, line in ((part, word.line) for word in words for part in BRACKET.findall(word.text)):
        name, _, value = text.partition("=")
        if text in BRACKETS and not bracket:
            current, bracket = None, text
        elif bracket + text in ("()", "[]"):
            current, bracket = None, ""
        elif name in SET_OPTIONS and current:
            current.update({name: value.strip('"')})
        elif not (reference := REFERENCE.fullmatch(text)):
            raise UnreadableError
        elif text != SET_MARK:
            if current is None or current.attributes.get(qualifier) != reference[2]:
                current = element.add("resource_set", line, {**BRACKETS.get(bracket, {}), qualifier: reference[2]})
            current.add("resource_ref", line, {"id": reference[1]})
    if bracket or not element.children:
        raise UnreadableError


def read_fencing_levels(words: Words) -> list[Element]:
    """Read `node1: ipmi pdu1,pdu2 node2: ...`; levels that are the same for all nodes have no target."""
    levels = []
    target: dict[str, str] = {}
    index = 0
    for word in words:
        if word.text.startswith("pattern:") and word.text != "pattern:":
            target, index = {"target-pattern": word.text.removeprefix("pattern:")}, 0
        elif word.name.startswith("attr:"):
            target, index = {"target-attribute": word.name.removeprefix("attr:"), "target-value": word.value}, 0
        elif word.name:
            raise UnreadableError
        elif word.text.endswith(":"):
            target, index = {"target": word.text[:-1]}, 0
        else:
            index += 1
            levels.append(Element("fencing-level", word.line, {**target, "index": str(index), "devices": word.text}))
    return levels
