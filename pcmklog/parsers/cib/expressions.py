"""Evaluate the rules of a CIB, and the sets of nvpairs that they switch on.

A result is True, False, or None where it cannot be told: a date without a known time, or one that depends on the time
zone of the node.  Source: lib/common/rules.c and nvpair.c.
"""

import calendar
import operator
import re
from collections.abc import Callable, Iterable
from datetime import UTC, datetime, timedelta
from typing import Any, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.cib.model import Cib, Resource, Value, Values
from pcmklog.parsers.cib.tree import Element
from pcmklog.parsers.cib.values import parse_duration_ms, parse_int, parse_score
from pcmklog.words import version_key

MAX_CONDITIONS = 1000  # of one rule; through `id-ref` a rule can contain itself
MAX_DEPTH = 32
ZONE_OFFSETS_S = range(-12 * 3600, 14 * 3600 + 1, 1800)
COMPARISONS: dict[str, Callable[[Any, Any], bool]] = {
    "eq": operator.eq, "ne": operator.ne, "lt": operator.lt, "lte": operator.le, "gt": operator.gt, "gte": operator.ge,
}  # fmt: skip
SYMBOLS = {"eq": "=", "ne": "is not", "lt": "<", "lte": "<=", "gt": ">", "gte": ">="}
DATE_FIELDS = {
    "years": "%Y", "months": "%m", "monthdays": "%d", "hours": "%H", "minutes": "%M", "seconds": "%S",
    "yeardays": "%j", "weekyears": "%G", "weeks": "%V", "weekdays": "%u",
}  # fmt: skip
SUBMATCH = compile_lazily(r"%(\d)")


class Context(NamedTuple):
    """The values against which a CIB rule is evaluated; `match` is the match of an `rsc-pattern`.

    `permanent` are the names of all node attributes if there is no status: any other may be set there, or not.
    """

    now: float | None
    attributes: Values | None = None
    resource: Resource | None = None
    operation: tuple[str, int] | None = None
    match: re.Match[str] | None = None
    permanent: frozenset[str] | None = None


def read_nvpairs(cib: Cib, blocks: Iterable[Element], owner: str, context: Context) -> Values:
    """Return the values in effect: the set with the highest score counts, and among equals the last."""
    values = Values()
    last_first = [*blocks][::-1]
    for block in sorted(last_first, key=_rank_block):
        rule = next(iter(block.find_all("rule")), None)
        applies = rule is None or evaluate_rule(rule, context)
        if rule and applies is None:
            cib.undecided.add(rule.id)
        for pair in block.children if applies else ():
            name, value = pair.get("name"), pair.attributes.get("value")
            if pair.tag == "nvpair" and name not in values and value not in (None, "#default"):
                values[name] = Value(pair.get("value"), pair.id, pair.line, owner, name)
    return values


def _rank_block(block: Element) -> tuple[bool, int]:
    return block.id != "cib-bootstrap-options", -parse_score(block.get("score"))


def evaluate_rule(rule: Element, context: Context) -> bool | None:
    """Return whether a rule applies."""
    budget = MAX_CONDITIONS

    def evaluate(condition: Element, depth: int) -> bool | None:
        nonlocal budget
        budget -= 1
        if budget < 0 or depth > MAX_DEPTH:
            return None
        if condition.tag != "rule":
            return _evaluate_expression(condition, context)
        results = {evaluate(child, depth + 1) for child in condition.children}
        decisive = condition.get("boolean-op").lower() == "or"
        if decisive in results or not results:
            return decisive or not results
        return None if None in results else not decisive

    return evaluate(rule, 0)


def expand_submatches(text: str, match: re.Match[str] | None) -> str:
    """Replace `%1` by what the group of an `rsc-pattern` matched."""
    if match is None:
        return text
    return SUBMATCH.sub(lambda ref: (match[int(ref[1])] or "") if int(ref[1]) <= match.re.groups else "", text)


def _evaluate_expression(expression: Element, context: Context) -> bool | None:
    match expression.tag:
        case "expression":
            return _compare_attribute(expression, context)
        case "date_expression":
            return None if context.now is None else _evaluate_date(expression, context.now)
        case "rsc_expression":
            parts = context.resource.agent.split(":") if context.resource else [""]
            actual = {"class": parts[0], "provider": parts[1] if len(parts) > 2 else "", "type": parts[-1]}
            return all(expression.get(name, value) == value for name, value in actual.items())
        case "op_expression":
            name, interval_ms = context.operation or ("", 0)
            wanted = expression.get("interval")
            return name == expression.get("name") and (not wanted or parse_duration_ms(wanted) == interval_ms)
        case _:
            return None


def _compare_attribute(expression: Element, context: Context) -> bool | None:
    operation = expression.get("operation").lower()
    name = expand_submatches(expression.get("attribute"), context.match)
    if context.permanent is not None and name not in context.permanent:
        return None
    actual = (context.attributes or Values()).get(name)
    if operation in ("defined", "not_defined"):
        return (actual is not None) == (operation == "defined")
    if operation not in COMPARISONS:
        return None
    reference: Value | None = Value(expression.get("value"))
    if (source := expression.get("value-source")) in ("param", "meta") and context.resource:
        values = context.resource.parameters if source == "param" else context.resource.meta
        reference = values.get(expression.get("value"))
    if actual is None or reference is None:
        return operation == ("eq" if actual is reference else "ne")
    numeric = "number" if "." in actual.value + reference.value else "integer"
    converters: dict[str, Callable[[str], object]] = {"integer": _truncate, "number": float, "version": version_key}
    convert = converters.get(expression.get("type", "string" if operation in ("eq", "ne") else numeric), str.lower)
    try:
        return COMPARISONS[operation](convert(actual.value), convert(reference.value))
    except ValueError:
        return COMPARISONS[operation](actual.value.lower(), reference.value.lower())


def _truncate(text: str) -> int:
    return int(text.partition(".")[0])


def _evaluate_date(expression: Element, now: float) -> bool | None:
    """Return the result if it is the same in every time zone."""
    is_spec = expression.get("operation") == "date_spec"
    offsets = ZONE_OFFSETS_S if is_spec else (ZONE_OFFSETS_S[0], 0, ZONE_OFFSETS_S[-1])
    try:
        results = {_evaluate_date_in_zone(expression, now, offset) for offset in offsets}
    except ValueError, OverflowError, OSError:
        return None
    return results.pop() if len(results) == 1 else None


def _evaluate_date_in_zone(expression: Element, now: float, offset_s: int) -> bool:
    def seconds(date: datetime) -> float:
        return date.timestamp() if date.tzinfo else date.replace(tzinfo=UTC).timestamp() - offset_s

    operation = expression.get("operation", "in_range")
    if operation == "date_spec":
        (spec,) = expression.find_all("date_spec")
        local = datetime.fromtimestamp(now + offset_s, UTC)
        fields = [(name, text) for name, text in spec.attributes.items() if name != "id"]
        if any(name not in DATE_FIELDS for name, _ in fields):
            raise ValueError(spec.id)
        return all(_is_in_range(int(local.strftime(DATE_FIELDS[name])), text) for name, text in fields)
    start, end = (_parse_date(text) if (text := expression.get(name)) else None for name in ("start", "end"))
    if start and not end and (durations := expression.find_all("duration")):
        end = _add_duration(start, durations[0])
    if operation == "gt":
        return start is not None and now > seconds(start)
    if operation == "lt":
        return end is not None and now < seconds(end)
    return bool(start or end) and (not start or now >= seconds(start)) and (not end or now <= seconds(end))


def _parse_date(text: str) -> datetime:
    text = re.sub(r"\s+(?=Z$|[+-]\d\d:?\d\d$)", "", text.strip())
    if ordinal := re.match(r"\d{4}-\d{3}(?!\d)", text):
        text = datetime.strptime(ordinal[0], "%Y-%j").replace(tzinfo=UTC).date().isoformat() + text[ordinal.end() :]
    return datetime.fromisoformat(text)


def _add_duration(start: datetime, duration: Element) -> datetime:
    count = {name: parse_int(duration.get(name)) for name in ("weeks", "days", "hours", "minutes", "seconds")}
    months = start.month - 1 + parse_int(duration.get("months")) + 12 * parse_int(duration.get("years"))
    year, month = start.year + months // 12, months % 12 + 1
    day = min(start.day, calendar.monthrange(year, month)[1])
    return start.replace(year=year, month=month, day=day) + timedelta(**count)


def _is_in_range(value: int, text: str) -> bool:
    low, dash, high = text.partition("-")
    return int(low or value) <= value <= int(high or value) if dash else value == int(low)


def describe_rule(rule: Element, depth: int = 0) -> str:
    """Return a rule in words, such as `pingd < 1 or pingd is not defined`."""
    if rule.tag == "rule":
        joint = " or " if rule.get("boolean-op").lower() == "or" else " and "
        text = joint.join(describe_rule(child, depth + 1) for child in rule.children) if depth < 2 else "..."
        return f"({text})" if depth and len(rule.children) > 1 else text or "always"
    operation = rule.get("operation").lower()
    if rule.tag != "expression":
        parts = [item for element in (rule, *rule.children) for item in element.attributes.items()]
        return "date " + " ".join(f"{name}={value}" for name, value in parts if name not in ("id", "operation"))
    if operation in ("defined", "not_defined"):
        return f"{rule.get('attribute')} is {operation.replace('_', ' ')}"
    source = {"param": "its parameter ", "meta": "its meta attribute "}.get(rule.get("value-source"), "")
    return f"{rule.get('attribute')} {SYMBOLS.get(operation, operation)} {source}{rule.get('value')}"
