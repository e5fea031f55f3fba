"""Read the constraints, rules, sets of nvpairs and fencing topology in the output of `crm configure show`.

Each function consumes the words of a statement and builds the CIB element that crmsh would write.  For example, the
words `inf: web db` of a colocation become the attributes `score="INFINITY" rsc="web" with-rsc="db"`.

Source: crmsh/cibconfig.py, cliformat.py, parse.py.
"""

from collections import deque

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.shells.document import Element
from pcmklog.parsers.shells.paste import UnreadableError, Word, read_pairs, unquote

ORDER_KINDS = ("Mandatory", "Optional", "Serialize")
SET_OPTIONS = ("sequential", "require-all")
BRACKETS = {"(": {"sequential": "false"}, "[": {"sequential": "false", "require-all": "false"}}
SET_MARK = "_rsc_set_"  # stands before a set that could be taken for a plain constraint
BRACKET = compile_lazily(r"[()\[\]]|[^()\[\]]+")
REFERENCE = compile_lazily(r"([\w.-]+)(?::([\w-]+))?")

COMPARISONS = ("eq", "ne", "lt", "lte", "gt", "gte")
TESTS = ("defined", "not_defined")
DATE_OPERATIONS = {"in": "in_range", "in_range": "in_range", "spec": "date_spec", "date_spec": "date_spec"}
DATE_FIELDS = (
    "years", "months", "weeks", "days", "hours", "minutes", "seconds", "monthdays", "weekdays", "yeardays", "weekyears",
    "moon",
)  # fmt: skip
SCORE = compile_lazily(r"(?i)([-+]?)(?:(\d+)|inf|infinity|mandatory):")
VALUE_SOURCE = compile_lazily(r"(param|meta)\{(.+)\}")
PLAIN_NAME = compile_lazily(r"[A-Za-z_][\w.-]*")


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
        element.children.append(_read_rule(words))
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
    """Read the resources of a constraint, and the options after them.

    `sides` are the attributes for the resources, such as `first` and `then`.  `qualifier` says whether the word after
    a colon, as in `db:promote`, is a `role` or an `action`.  More resources than sides make up resource sets.
    """
    # An option before a closing bracket belongs to its set, not to the constraint.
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


class Words(deque[Word]):
    """The words of a statement that are still to be read."""

    def peek(self) -> str:
        return self[0].text if self else ""

    def take(self) -> Word:
        if not self:
            raise UnreadableError
        return self.popleft()

    def take_name(self) -> str:
        """Take a word that is no pair."""
        word = self.take()
        if word.name:
            raise UnreadableError
        return unquote(word.text)

    def take_options(self, *names: str) -> dict[str, str]:
        """Take the pairs with these names that come next; `$id` is returned as `id`."""
        options = {}
        while self and self[0].name in names:
            word = self.popleft()
            options[word.name.removeprefix("$")] = word.value
        return options

    def take_score(self) -> str | None:
        """Take a score such as `-inf:` if one comes next."""
        if self.peek().lower() == "advisory:":
            self.popleft()
            return "0"
        if score := SCORE.fullmatch(self.peek()):
            self.popleft()
            return score[1] + (score[2] or "INFINITY")
        return None

    def take_label(self) -> str | None:
        """Take a word such as `name:` if one comes next, and return it without the colon."""
        return self.popleft().text[:-1] if self.peek().endswith(":") and not self[0].name else None


def _read_rule(words: Words) -> Element:
    """Consume a `rule` clause from the words of a statement, and return it as a CIB element."""
    rule = Element("rule", words.take().line).update(words.take_options("$id", "$id-ref", "$role"))
    if "id-ref" in rule.attributes:
        return rule
    if (score := words.take_score()) is None and (attribute := words.take_label()):
        rule.update({"score-attribute": attribute})
    else:
        rule.update({"score": score or "INFINITY"})
    rule.children.append(_read_expression(words))
    while words.peek() in ("and", "or"):
        joint = words.take().text
        if rule.attributes.setdefault("boolean-op", joint) != joint:
            raise UnreadableError
        rule.children.append(_read_expression(words))
    return rule


def _read_expression(words: Words) -> Element:
    first = words.take()
    if first.text.rpartition(":")[2] in TESTS:
        kind, _, operation = first.text.rpartition(":")
        found = {"attribute": words.take_name(), "operation": operation, "type": kind or None}
        return Element("expression", first.line).update(found)
    kind, _, operation = words.take_name().rpartition(":")
    if first.text == "date":
        return _read_date(words, operation, first.line)
    if operation not in COMPARISONS:
        raise UnreadableError
    expression = Element("expression", first.line, {"attribute": first.text, "operation": operation})
    value = unquote(words.take().text)
    if source := VALUE_SOURCE.fullmatch(value):
        return expression.update({"type": kind or None, "value": source[2], "value-source": source[1]})
    return expression.update({"type": kind or None, "value": value})


def _read_date(words: Words, operation: str, line: int) -> Element:
    expression = Element("date_expression", line, {"operation": DATE_OPERATIONS.get(operation, operation)})
    if operation in ("lt", "gt"):
        return expression.update({"end" if operation == "lt" else "start": words.take_name()})
    if operation not in DATE_OPERATIONS:
        raise UnreadableError
    expression.update(words.take_options("start", "end"))
    if fields := words.take_options(*DATE_FIELDS):
        expression.add("date_spec" if DATE_OPERATIONS[operation] == "date_spec" else "duration", line, fields)
    return expression


def read_nvpair_set(block: Element, words: Words) -> list[int]:
    """Fill a set with its id, score, rules and nvpairs; return the lines of words that are none of these."""
    block.update(words.take_options("$id", "$id-ref"))
    if not block.id and not SCORE.fullmatch(words.peek()):
        block.update({"id": words.take_label()})
    block.update({"score": words.take_score()})
    unread = []
    while words:
        if words.peek() == "rule":
            block.children.append(_read_rule(words))
            continue
        word = words.take()
        if word.name.startswith("$") and ":" in word.name:  # `$id:name=value`
            cib_id, _, name = word.name[1:].partition(":")
            block.add("nvpair", word.line, {"id": cib_id, "name": name, "value": word.value})
        elif word.name:
            block.add("nvpair", word.line, {"name": word.name, "value": word.value})
        elif word.text.startswith("@"):  # `@id` or `@id:name`, which refers to another nvpair
            cib_id, _, name = word.text[1:].partition(":")
            block.add("nvpair", word.line, {"id-ref": cib_id, "name": name or None})
        elif _is_name_without_value(word, words):
            block.add("nvpair", word.line, {"name": word.text})
        else:
            unread.append(word.line)
    return unread


def _is_name_without_value(word: Word, following: Words) -> bool:
    """Return whether a bare word is the name of an nvpair.  Several bare words in a row are prose instead."""
    is_before_bare_word = bool(following) and not following[0].name and following[0].line == word.line
    return bool(PLAIN_NAME.fullmatch(word.text)) and not is_before_bare_word
