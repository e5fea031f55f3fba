"""Rows of queries as named tuples, helpers for them, and columns for inserts."""

from collections import defaultdict, namedtuple
from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache
from operator import attrgetter
from typing import Any

import numpy as np

from pcmklog.model import Event

MAX_BOUND_VALUES = 80
BINDABLE = frozenset((int, float, str, bool, type(None), list))
NUMBERS = {
    "line": np.int64,
    "year": np.int32,
    "digits": np.int8,
    "template": np.int32,
    "place": np.int64,
    "number": np.int64,
}


@lru_cache(1024)
def make_row_type(columns: tuple[str, ...]) -> Any:
    """Return the named tuple for these columns; one whose name is no identifier, or is taken, becomes `_<index>`."""
    return namedtuple("Row", columns, rename=True)  # noqa: PYI024 - the columns are those of a query


def make_row(**values: object) -> Any:
    """Build a named tuple from keyword arguments."""
    return make_row_type((*values,))(*values.values())


def group_rows(rows: Iterable[Any], *columns: str) -> defaultdict[Any, list[Any]]:
    """Group rows by the value of a column, or by the tuple of several, keeping their order."""
    found, key = defaultdict(list), attrgetter(*columns)
    for row in rows:
        found[key(row)].append(row)
    return found


def add_columns(row: Any, **values: object) -> Any:
    """Return a copy of a row with further columns."""
    return make_row_type((*row._fields, *values))(*row, *values.values())


def sort_rows(rows: Iterable[Any], *columns: str) -> list[Any]:
    """Sort rows by some columns; None comes first."""
    return sorted(rows, key=lambda row: [() if (one := getattr(row, name)) is None else (one,) for name in columns])


def coalesce(*values: Any) -> Any:
    """Return the first value that is not None, as in SQL."""
    for value in values:
        if value is not None:
            return value
    return None


def get_first_field(event: Event, *names: str) -> Any:
    """Return the first of these fields that an event has, or None."""
    return coalesce(*map(event.fields.get, names))


def to_array(name: str, values: Sequence[object]) -> np.ndarray:
    """Convert a column to an array; one of a numeric type spares DuckDB a look at each value."""
    if name in NUMBERS:
        return np.asarray(values, NUMBERS[name])
    array = np.empty(len(values), object)
    array[:] = values
    return array


def flatten_if_few(columns: Mapping[str, Sequence[object]]) -> list[object]:
    """Return the values of a few rows as parameters, else nothing: binding is twice as fast as registering arrays."""
    if len(next(iter(columns.values()))) * len(columns) > MAX_BOUND_VALUES:
        return []
    values = [value for row in zip(*columns.values(), strict=True) for value in row]
    return values if all(type(value) in BINDABLE for value in values) else []
