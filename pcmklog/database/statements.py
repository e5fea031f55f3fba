"""Parse SQL statements once per process, and find out which table one changes."""

import duckdb

from pcmklog.common.lazy_regex import compile_lazily

CHANGE = compile_lazily(
    r"(?:\s|--[^\n]*\n)*(?:insert into|update|delete from|drop (?:table|view)"
    r"|create (?:or replace )?(?:temp )?(?:table|view|macro)) (\w+)\b"
)
DEFINITION = compile_lazily(r'(?:\s|--[^\n]*\n)*(create|drop) (?:or replace )?(table|view) "?(\w+)"?(?![\w".])')
"""Creates or drops a lasting table or view of the current schema; the groups are verb, kind and name."""
JSON_FIELD = compile_lazily(r"""--[^\n]*|'[^']*'|"[^"]*"|([\w.]+\s*->>\s*'[^']*')""")
"""A comment, a string, a quoted name, or (in the group) the access to a field of JSON."""
IS_DUCKDB_1 = duckdb.__version__.startswith("1.")
"""Processors without AVX2 run only that; see `pcmklog.database.processor`."""
MAX_CACHED_TEXTS = 2000
_cache: dict[str, list[duckdb.Statement]] = {}


def parse_statements(connection: duckdb.DuckDBPyConnection, sql: str) -> list[duckdb.Statement]:
    """Return the statements of a text from a cache: parsing is a tenth of what the queries of a small bundle cost."""
    statements = _cache.get(sql)
    if statements is None:
        if len(_cache) >= MAX_CACHED_TEXTS:
            _cache.clear()
        statements = _cache[sql] = connection.extract_statements(bracket_fields(sql) if IS_DUCKDB_1 else sql)
    return statements


def bracket_fields(sql: str) -> str:
    """Put each access to a field of JSON in parentheses: in DuckDB 1, `->>` binds more loosely than `and`.

    >>> bracket_fields("where a and e.fields->>'rsc' = 'x->>y'")
    "where a and (e.fields->>'rsc') = 'x->>y'"
    """
    return JSON_FIELD.sub(lambda found: f"({found[1]})" if found[1] else found[0], sql)


def parse_if_single(connection: duckdb.DuckDBPyConnection, sql: str | duckdb.Statement) -> str | duckdb.Statement:
    """Return the statement that a text consists of, or the text itself if it has several."""
    statements = parse_statements(connection, sql) if isinstance(sql, str) else []
    return statements[0] if len(statements) == 1 else sql


def find_changed_table(statement: str) -> str:
    """Return the table or view that a statement changes, or "" if that is not obvious.

    >>> find_changed_table("create temp table heard as select * from event")
    'heard'
    >>> find_changed_table("with a as (select 1) insert into event")
    ''
    """
    found = CHANGE.match(statement)
    return found[1] if found else ""
