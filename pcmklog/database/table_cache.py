"""Cache what is read from single small tables until they change: a statement costs 1 ms, whatever it finds."""

from collections.abc import Callable
from typing import Any

from pcmklog.common.lazy_regex import compile_lazily

CREATES_EMPTY_TABLE = compile_lazily(
    r"(?:\s|--[^\n]*\n)*create (?:temp )?table \w+ \(\s*\w+ \w"
)  # by columns, no query


class TableCache:
    """Values by table and key, each computed from that table alone."""

    def __init__(self) -> None:
        self._values: dict[str, dict[str, Any]] = {}

    def invalidate(self, table: str, statement: str = "") -> None:
        """Forget a table, or all if none is named; one that the statement creates is known to be empty."""
        if not table:
            self._values.clear()
        self._values[table] = {"rows": (), "any": False} if CREATES_EMPTY_TABLE.match(statement) else {}

    def get(self, table: str, key: str, compute: Callable[[], Any]) -> Any:
        """Return the cached value, or else compute it."""
        values = self._values.setdefault(table, {})
        if key not in values:
            values[key] = compute()
        return values[key]
