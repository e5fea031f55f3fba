"""The filter language: `daemon = corosync and text ~ "FAULTY"`.

    filter      a comparison, or filters joined by `and`, `or`, `not` and parentheses
    comparison  FIELD = VALUE, !=, ~ (contains the regular expression), !~, <, <=, >, >=, FIELD in (VALUE, VALUE)
    field       node daemon role subsystem pid level kind text file line
    value       a word, a number or a text in quotes; `*` in the value of `=` stands for anything

Letters may be small or large.  Levels are compared by their weight: `level >= warning`.  The result is an expression
of DuckDB, so that no text of the user becomes a part of a statement.
"""

import re
import sys
from dataclasses import dataclass
from functools import cache, reduce
from typing import NamedTuple

import pyparsing as pp
from duckdb import Expression

from pcmklog.model import PcmklogError
from pcmklog.query.timeline.fields import NUMBERS, TEXTS, build_comparison

DEEP = 5000  # calls: pyparsing takes some dozens for each parenthesis
ANY = f"a comparison such as daemon = corosync, of {', '.join((*TEXTS, *NUMBERS, 'level'))}"


class Comparison(NamedTuple):
    """A comparison as the user wrote it."""

    field: str
    operator: str
    values: tuple[str, ...]


@dataclass(frozen=True, eq=False)
class Filter:
    """A condition, the fields that it reads, and the comparisons that every row that satisfies it also satisfies."""

    condition: Expression
    fields: frozenset[str]
    required: tuple[Comparison, ...] = ()


def parse_filter(text: str) -> Filter:
    """Parse a filter expression into a condition on the rows of `sql/timeline.sql`.

    Raises PcmklogError with the position of a syntax error.
    """
    before = sys.getrecursionlimit()
    sys.setrecursionlimit(max(before, DEEP))
    try:
        (found,) = _grammar().parse_string(text, parse_all=True)
    except pp.ParseBaseException as error:
        wanted = re.sub(r"'\w+' operations?", ANY, error.msg)  # how newer releases of pyparsing name the whole grammar
        raise PcmklogError(f"The filter {text!r} is not understood at column {error.column}: {wanted}.") from error
    except RecursionError as error:
        raise PcmklogError("The filter is nested too deep.") from error
    finally:
        sys.setrecursionlimit(before)
    assert isinstance(found, Filter)
    return found


@cache
def _grammar() -> pp.ParserElement:
    pp.ParserElement.enable_packrat()  # else the time doubles with each parenthesis
    word = pp.Regex(r"[^\s()=!~<>,\"']+").set_name("a value")
    quoted = pp.QuotedString('"', esc_char="\\", unquote_results=True, convert_whitespace_escapes=False) | (
        pp.QuotedString("'", unquote_results=True, convert_whitespace_escapes=False)
    )
    value = (quoted | word).set_name("a value")
    field = pp.one_of(["level", *TEXTS, *NUMBERS], caseless=True, as_keyword=True).set_name(
        f"a field ({', '.join((*TEXTS, *NUMBERS, 'level'))})"
    )
    operator = pp.one_of("= == != ~ !~ <= >= < >").set_name("one of = != ~ !~ < <= > >= in")
    inside = pp.CaselessKeyword("in") - pp.Suppress("(") - pp.DelimitedList(value) - pp.Suppress(")")
    after = (inside | operator - value).set_name("one of = != ~ !~ < <= > >= in")
    comparison = (field - after).set_parse_action(_comparison).set_name(ANY)
    found: pp.ParserElement = pp.infix_notation(  # type: ignore[no-untyped-call, unused-ignore]
        comparison,
        [
            (pp.CaselessKeyword("not"), 1, pp.OpAssoc.RIGHT, lambda t: Filter(~t[0][1].condition, t[0][1].fields)),
            (pp.CaselessKeyword("and"), 2, pp.OpAssoc.LEFT, lambda t: reduce(_join_by_and, t[0][::2])),
            (pp.CaselessKeyword("or"), 2, pp.OpAssoc.LEFT, lambda t: reduce(_join_by_or, t[0][::2])),
        ],
    )
    return found


def _comparison(text: str, place: int, found: pp.ParseResults) -> Filter:
    comparison = Comparison(found[0], found[1].lower(), tuple(found[2:]))
    try:
        condition = build_comparison(comparison.field, comparison.operator, [*comparison.values])
    except PcmklogError as error:
        raise pp.ParseFatalException(text, place, str(error).rstrip(".")) from error
    return Filter(condition, frozenset([comparison.field]), (comparison,))


def _join_by_and(left: Filter, right: Filter) -> Filter:
    return Filter(left.condition & right.condition, left.fields | right.fields, left.required + right.required)


def _join_by_or(left: Filter, right: Filter) -> Filter:
    return Filter(left.condition | right.condition, left.fields | right.fields)
