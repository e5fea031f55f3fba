"""The fields of an entry that a filter can name, compared with what a user wrote.

Levels are compared by their weight.  The results are expressions of DuckDB, so that no text of the user becomes a part
of a statement.
"""

import re
from collections.abc import Callable, Sequence

import duckdb
from duckdb import ColumnExpression as Column
from duckdb import ConstantExpression as Constant
from duckdb import Expression
from duckdb import FunctionExpression as Call

from pcmklog.model import PcmklogError

LEVELS = ("trace", "debug", "info", "notice", "warning", "error", "crit", "alert", "emerg")
OTHER_NAMES = {"warn": "warning", "err": "error", "critical": "crit", "emergency": "emerg", "panic": "emerg"}
TEXTS = ("node", "daemon", "role", "subsystem", "kind", "text", "file")
NUMBERS = ("pid", "line")

COMPARE: dict[str, Callable[[Expression, Expression], Expression]] = {
    "<": lambda a, b: a < b,
    "<=": lambda a, b: a <= b,
    ">": lambda a, b: a > b,
    ">=": lambda a, b: a >= b,
}


def parse_level(level: str) -> int:
    """Convert a log level to a number, 0 for trace to 8 for emerg; raise PcmklogError for an unknown level."""
    name = OTHER_NAMES.get(level.lower(), level.lower())
    if name not in LEVELS:
        raise PcmklogError(f"There is no level {level!r}; the levels are {', '.join(LEVELS)}.")
    return LEVELS.index(name)


def write_severity(level: str) -> str:
    """Return SQL that converts the SQL expression of a level as `parse_level` does; an unknown level is notice."""
    cases = " ".join(f"when '{name}' then {number}" for number, name in enumerate(LEVELS))
    return f"case {level} {cases} else {LEVELS.index('notice')} end"


def make_wildcard_pattern(value: str) -> str:
    """Build the regular expression for a value in which `*` stands for anything."""
    return ".*".join(re.escape(part) for part in value.split("*"))


def match_daemons(names: Sequence[str]) -> Expression:
    """Build the SQL condition that a row's daemon or its role is one of the names."""
    return match_any_value("daemon", [*names]) | match_any_value("role", [*names])


def match_any_value(field: str, values: list[str]) -> Expression:
    """Build the SQL condition that a field equals one of the values, ignoring case; `*` is a wildcard."""
    found = _equal(field, values[0])
    for value in values[1:]:
        found = found | _equal(field, value)
    return found


def build_comparison(field: str, operator: str, values: list[str]) -> Expression:
    """Build the SQL condition that compares a field with values; raise PcmklogError if they cannot be compared."""
    value = values[0]
    if operator == "in":
        return match_any_value(field, values)
    if operator in ("=", "=="):
        return _equal(field, value)
    if operator == "!=":
        return ~_equal(field, value)
    if operator in ("~", "!~"):
        found = _matching(Column(field), value)
        return found if operator == "~" else ~found
    return COMPARE[operator](*_weighed(field, value))


def match_displayed_text(pattern: str) -> Expression:
    """Build the SQL condition that a row, as displayed (`corosync: Members[1]: 1`), matches a pattern."""
    return _matching(Call("concat", Column("daemon"), Constant(": "), Column("text")), pattern)


def make_name_pattern(names: Sequence[str]) -> str:
    """Build a regular expression for any of the names, as a whole word or before an operation (`web_start_0`)."""
    some = "|".join(map(re.escape, names))
    return rf"(?:^|[^\w.-])(?:{some})(?:$|[^\w-]|_[a-z]+(?:_[a-z]+)*_\d)"


def match_names(names: Sequence[str], words: Expression) -> Expression:
    """Build the SQL condition that a row's node is one of the names, or its `words` mention one."""
    return match_any_value("node", list(names)) | _matching(words, make_name_pattern(names))


def _equal(field: str, value: str) -> Expression:
    if field == "level" or field in NUMBERS:
        column, wanted = _weighed(field, value)
        return _true(column == wanted)
    return _true(Call("regexp_full_match", Column(field), Constant(make_wildcard_pattern(value)), Constant("is")))


def _matching(text: Expression, pattern: str) -> Expression:
    try:
        duckdb.execute("select regexp_matches('', ?)", [pattern])
    except duckdb.Error as error:
        reason = str(error).split(": ", 1)[-1]
        raise PcmklogError(f"'{pattern}' is not a valid regular expression ({reason})") from error
    return _true(Call("regexp_matches", text.cast("varchar"), Constant(pattern), Constant("i")))


def _true(found: Expression) -> Expression:
    """Null is no: so that `not` finds what has no value."""
    return duckdb.CoalesceOperator(found, Constant(value=False))


def _weighed(field: str, value: str) -> tuple[Expression, Expression]:
    if field == "level":
        return Column("severity"), Constant(parse_level(value))
    if field not in NUMBERS:
        raise PcmklogError(f"{field} is a text: it can be =, != or ~")
    if not value.isdecimal():
        raise PcmklogError(f"{field} is a number, and '{value}' is none")
    return Column(field), Constant(int(value))
