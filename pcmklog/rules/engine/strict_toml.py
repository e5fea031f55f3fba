"""Read parsed TOML strictly: every value has its type, and a key that nobody asks for is an error."""

import re
import string
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from typing import Any

from pcmklog.common.table_keys import refuse_unknown_keys
from pcmklog.model import PcmklogError
from pcmklog.parsers.user_patterns import limit_pattern

TYPE_NAMES = {
    str: "a string", bool: "true or false", int: "an integer", float: "a number", list: "a list", dict: "a table",
}  # fmt: skip


class Section:
    """One TOML table; `where` names it in error messages.

    Regular expressions and templates are checked only if `thorough` is set: compiling all those of the package would
    slow down every start, so its tests do that.  An expression that was checked has a time limit from then on.
    """

    def __init__(self, data: Mapping[str, Any], where: str, *, thorough: bool) -> None:
        self.data, self.where, self.thorough = data, where, thorough
        self.known_keys: set[str] = set()

    def error(self, problem: str) -> PcmklogError:
        """Return the error to raise for a problem in this table."""
        return PcmklogError(f"{self.where}: {problem}.")

    def get[Value](self, key: str, default: Value) -> Value:
        """Return the value of a key, which must have the type of its default."""
        self.known_keys.add(key)
        value = self.data.get(key, default)
        if type(value) is not type(default) and (type(value), type(default)) != (int, float):
            raise self.error(f"`{key}` must be {TYPE_NAMES[type(default)]}")
        return value  # type: ignore[no-any-return]

    def flag(self, key: str) -> bool:
        """Return a boolean that is false by default."""
        return self.get(key, default=False)

    def require(self, *keys: str) -> None:
        """Raise unless these keys have values."""
        for key in keys:
            if not self.data.get(key):
                raise self.error(f"`{key}` is missing")

    def strings(self, key: str, default: tuple[str, ...] = ()) -> tuple[str, ...]:
        """Return a list of strings."""
        values = self.get(key, [*default])
        if not all(isinstance(value, str) and value for value in values):
            raise self.error(f"`{key}` must be a list of strings")
        return tuple(values)

    def choice(self, key: str, choices: Collection[str], default: str = "") -> str:
        """Return one of some words."""
        value = self.get(key, default)
        if value != default and value not in choices:
            raise self.error(f"`{key}` must be one of {', '.join(choices)}")
        return value

    def regex(self, key: str) -> str:
        """Return a regular expression; the empty one matches everything."""
        return self._check_regex(key, self.get(key, ""))

    def regexes(self, key: str, table: Mapping[str, Any] | None = None) -> dict[str, str]:
        """Return a table of regular expressions: the value of the key, or `table` if that is one of its items."""
        table = self.get(key, {}) if table is None else table
        return {name: self._check_regex(key, value) for name, value in table.items()}

    def _check_regex(self, key: str, value: object) -> str:
        if not isinstance(value, str):
            raise self.error(f"the values of `{key}` must be strings")
        try:
            if self.thorough:
                re.compile(value)
                limit_pattern(value, f"{self.where}: `{key}`")
        except re.error as error:
            raise self.error(f"`{key}` is not a regular expression: {error}") from error
        return value

    def template(self, key: str, fields: Collection[str] | None = None) -> str:
        """Return a text with `{placeholders}`: plain names, and only `fields` if these are given."""
        value = self.get(key, "")
        try:
            parts = [*string.Formatter().parse(value)] if self.thorough else []
        except ValueError as error:
            raise self.error(f"`{key}` has an unmatched brace; write a literal one twice") from error
        for _, name, form, conversion in parts:
            plain = name is None or (name.isidentifier() and not form and not conversion)
            if not plain or (name and fields is not None and name not in fields):
                raise self.error(f"`{key}` has the unknown placeholder {{{name}}}")
        return value

    def entries(self, key: str) -> Iterator[Section]:
        """Yield the tables of an array `[[key]]`; each is checked for unknown keys after it was read."""
        for number, entry in enumerate(self.get(key, list[Any]()), 1):
            with read_section(entry, f"{self.where}, [[{key}]] {number}", thorough=self.thorough) as section:
                yield section

    def named_entries(self, key: str) -> Iterator[tuple[str, Section]]:
        """Yield the tables `[key.name]` with their names, checked like `entries`."""
        for name, entry in self.get(key, dict[str, Any]()).items():
            with read_section(entry, f"{self.where}, [{key}.{name}]", thorough=self.thorough) as section:
                yield name, section


@contextmanager
def read_section(data: object, where: str, *, thorough: bool = False) -> Iterator[Section]:
    """Open a table for reading; on leaving, raise PcmklogError for a key that was not read."""
    if not isinstance(data, dict):
        raise PcmklogError(f"{where}: this must be a table.")
    section = Section(data, where, thorough=thorough)
    yield section
    refuse_unknown_keys(data, section.known_keys, where)
