"""Read the rules, scores and sets of nvpairs of crmsh.  Source: crmsh/cliformat.py, parse.py."""

from collections import deque

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.shells.document import Element
from pcmklog.parsers.shells.paste import UnreadableError, Word, unquote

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


def read_rule(words: Words) -> Element:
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
            block.children.append(read_rule(words))
            continue
        word = words.take()
        if word.name.startswith("$") and ":" in word.name:
            cib_id, _, name = word.name[1:].partition(":")
            block.add("nvpair", word.line, {"id": cib_id, "name": name, "value": word.value})
        elif word.name:
            block.add("nvpair", word.line, {"name": word.name, "value": word.value})
        elif word.text.startswith("@"):
            cib_id, _, name = word.text[1:].partition(":")
            block.add("nvpair", word.line, {"id-ref": cib_id, "name": name or None})
        elif PLAIN_NAME.fullmatch(word.text) and not (words and not words[0].name and words[0].line == word.line):
            block.add("nvpair", word.line, {"name": word.text})  # without a value; several in a row are prose
        else:
            unread.append(word.line)
    return unread
