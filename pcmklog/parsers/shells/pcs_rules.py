"""Read the rules and the sets of nvpairs of pcs.  Source: pcs/rule.py, cli/rule.py, cli/nvset.py.

Rule: boolean-op=or score=-INFINITY (id: r)
  Expression: pingd lt integer 1 (id: r-expr)
  Expression: not_defined pingd (id: r-expr-1)
"""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.shells.document import MAX_DEPTH, Element
from pcmklog.parsers.shells.paste import Line, UnreadableError, read_pairs, split_words, unquote
from pcmklog.parsers.shells.pcs_lines import split_id

RULE_LABELS = ("Rule", "Expression", "Date Spec", "Duration")
TEST = compile_lazily(r"(defined|not_defined) (\S+)")
COMPARISON = compile_lazily(r"(\S+) (eq|ne|lte?|gte?)(?: (string|integer|number|version)(?= ))?(?: (.*))?")
DATE_LIMIT = compile_lazily(r"date (lt|gt) (.+)")
AGENT = compile_lazily(r"resource ([^\s:]*):([^\s:]*):(\S*)")
OPERATION = compile_lazily(r"op (\S+)(?: interval=(\S+))?")


class RuleReader:
    """Reads the lines of the rules of one constraint or set of nvpairs."""

    def __init__(self, owner: Element) -> None:
        self.owner = owner
        self.open: list[tuple[int, Element]] = []  # the rules around the current line, with their indentation
        self.expression: Element | None = None
        self.is_lost = False  # after a line that was not understood, the others have no known place

    def read(self, label: str, rest: str, line: Line) -> None:
        """Read a line with one of RULE_LABELS; one that is not understood leaves its rule undecided."""
        try:
            self._read_part(label, rest, line)
        except UnreadableError:
            if not self.is_lost:
                rule = self.open[0][1] if self.open else self.owner.add("rule", line.number)
                rule.children, self.is_lost = [Element("expression", line.number)], True
            raise

    def _read_part(self, label: str, rest: str, line: Line) -> None:
        text, cib_id = split_id(rest)
        if self.is_lost or (label == "Rule" and self.open and not line.indent):  # inside the last rule, or after it?
            raise UnreadableError
        if label in ("Date Spec", "Duration"):
            if self.expression is None:
                raise UnreadableError
            fields = read_pairs(split_words(text, line.number))
            self.expression.add(label.lower().replace(" ", "_"), line.number, {"id": cib_id, **fields})
            return
        keep = 0 if label == "Rule" else 1  # without indentation an expression belongs to the last rule
        if label == "Rule":
            element = Element("rule", line.number).update(read_pairs(split_words(text, line.number)))
        else:
            element = _read_expression(text, line.number)
        while len(self.open) > keep and self.open[-1][0] >= line.indent:
            self.open.pop()
        if len(self.open) < keep or len(self.open) > MAX_DEPTH:
            raise UnreadableError
        (self.open[-1][1] if self.open else self.owner).children.append(element.update({"id": cib_id}))
        if label == "Rule":
            self.open.append((line.indent, element))
        self.expression = element if element.tag == "date_expression" else None


def _read_date(text: str, line: int) -> Element | None:
    if not text:
        return Element("date_expression", line, {"operation": "date_spec"})
    if found := DATE_LIMIT.fullmatch(text):
        return Element(
            "date_expression", line, {"operation": found[1], "end" if found[1] == "lt" else "start": found[2]}
        )
    if text.startswith("date in_range "):
        start, _, end = text.removeprefix("date in_range").rpartition(" to")
        limits = {"start": start.strip() or None, "end": end.removesuffix("duration").strip() or None}
        return Element("date_expression", line, {"operation": "in_range"}).update(limits)
    return None


def _read_expression(text: str, line: int) -> Element:
    if date := _read_date(text, line):
        return date
    if found := TEST.fullmatch(text):
        return Element("expression", line, {"attribute": found[2], "operation": found[1]})
    if found := COMPARISON.fullmatch(text):
        expression = Element("expression", line, {"attribute": found[1], "operation": found[2]})
        return expression.update({"type": found[3], "value": unquote(found[4] or "")})
    if found := AGENT.fullmatch(text):
        agent = {"class": found[1] or None, "provider": found[2] or None, "type": found[3] or None}
        return Element("rsc_expression", line).update(agent)
    if found := OPERATION.fullmatch(text):
        return Element("op_expression", line).update({"name": found[1], "interval": found[2]})
    raise UnreadableError


def read_values(text: str, line: int) -> list[tuple[str, str]]:
    """Return the `name=value` pairs of a line.

    Older releases do not escape quotes in a value, and the oldest quote no blanks.
    """
    pairs: list[tuple[str, list[str]]] = []
    for word in split_words(text, line):
        name, equals, value = word.text.partition("=")
        if word.name or (equals and '"' not in name):
            pairs.append((word.name or name, [value if name[:1] != '"' else word.value]))
        elif pairs:
            pairs[-1][1].append(word.text)
        else:
            raise UnreadableError
    values = [(name, " ".join(parts)) for name, parts in pairs]
    if any(not name or (value.startswith('"') and not value.endswith('"', 1)) for name, value in values):
        raise UnreadableError
    return [(name, unquote(value)) for name, value in values]


def refuse_prose(line: Line) -> None:
    """Raise UnreadableError for a sentence that begins with a pair; pcs indents its lines of pairs."""
    if not line.indent:
        read_pairs([word for word in split_words(split_id(line.text)[0], line.number) if word.text[0] != "("])


def add_nvpairs(block: Element, text: str, line: int) -> None:
    """Add the nvpairs of a line; where it has one, that may come with its id."""
    text, cib_id = split_id(text)
    pairs = read_values(text, line)
    for name, value in pairs:
        block.add("nvpair", line, {"id": cib_id if len(pairs) == 1 else None, "name": name, "value": value})


def open_nvpair_set(tag: str, rest: str, line: int) -> Element:
    """Return the set whose label is followed by `rest`: its id and score, or in older releases its nvpairs."""
    block = Element(tag, line)
    first, _, options = rest.partition(" ")
    if "=" in first:
        add_nvpairs(block, rest, line)
        return block
    if options.startswith("score="):
        score, _, options = options.removeprefix("score=").partition(" ")
        block.update({"score": score})
    add_nvpairs(block, options, line)
    return block.update({"id": first or None})
