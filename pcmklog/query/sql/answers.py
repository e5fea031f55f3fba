"""The views of a bundle in a database of their own, where people ask what they like.

Nothing can be harmed there: it knows no file but its own, no network and no variable of Python, and it holds no secret
that is hidden elsewhere.  The rows of a view are put there when it is asked for first.
"""

import json
import re
from collections.abc import Callable, Iterator, Sequence
from functools import cache, partial
from itertools import count, islice
from pathlib import Path
from typing import TYPE_CHECKING

import duckdb
import numpy as np

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import REPORT_RESOLUTION_S
from pcmklog.database import views
from pcmklog.database.tuning import allow_sparse_arrays, open_database
from pcmklog.query.sql.bounds import ALL, infer_text_patterns, infer_time_bounds, may_see_text, parse_select
from pcmklog.query.sql.questions import BATCH, SqlSession, escape_sql_path
from pcmklog.report.privacy.secrets.configured import is_secret_path
from pcmklog.report.privacy.secrets.json_values import clean_json
from pcmklog.report.privacy.secrets.patterns import HIDDEN
from pcmklog.store import Store
from pcmklog.words import Zone

if TYPE_CHECKING:
    from pcmklog.privacy.standins import StandIns

Clean = Callable[[Sequence[str]], list[str]]
TEXTS = {
    "VARCHAR": ('"{}"', "new"),
    "JSON": ('"{}"::varchar', "new"),
    "VARCHAR[]": ('to_json("{}")::varchar', "from_json(new, '[\"VARCHAR\"]')"),
}
"""Kinds of columns that hold texts, with how these are read and written."""
WORDED = frozenset({"findings", "incidents"})
SHAPES = "shapes"
CATALOG = compile_lazily(r"\b(?:duckdb_|pg_|pragma|information_schema|show\b)", re.IGNORECASE)
"""In questions about the views themselves."""
NAMES_LOG = compile_lazily(r"\b(?:log|query|query_table|json_execute_serialized_sql)\b", re.IGNORECASE)
"""In questions that may read the log although DuckDB does not list it among their tables."""
MANY = 200_000  # lines
SHAPE_BATCH = 20_000
CREATE_LINES = "create or replace table filled.log (time timestamptz, origin integer, line bigint, text varchar)"
"""Node and file have one number: to write their names in each row takes longer than to read the lines."""
INSERT_LINES = "insert into filled.log select to_timestamp(ts), origin, line, {text} from batch"
INSERT_SHAPES = """
insert into {schema}.log_shapes
select to_timestamp(first_ts), to_timestamp(last_ts), node, program, level, shape, lines, earlier,
  path, above + line, text
from batch
"""
ZONE = """
select name from pg_timezone_names() where utc_offset = to_seconds(?) and not is_dst
order by name not like 'Etc/%', name
"""


class BundleSession(SqlSession):
    """An SQL session with the documented views of the bundle in `store`.

    `clean` takes out of texts what is not to be shown: secrets, and names where they are wanted otherwise.  `worded`
    gives the store that has the texts of findings, where `store` has them in another zone of display.
    `make_tables` adds the tables of a view to `store`, if that may lack them.
    If `clean` replaces names, `pseudonyms` must be its map, so that a search of the log finds them.
    """

    def __init__(
        self,
        store: Store,
        clean: Clean | None,
        worded: Callable[[], Store] | None = None,
        *,
        make_tables: Callable[[str], None] | None = None,
        pseudonyms: StandIns | None = None,
    ) -> None:
        super().__init__(_open_database(store.zone), zone=store.zone)
        self._worded, self._make_tables = worded, make_tables
        self._store, self._clean, self._pseudonyms = store, clean, pseudonyms
        self._tables = store.connection.cursor()
        self._sources: dict[str, str] = {}  # which of our files has the rows of a view
        self._listed = False
        self._lines = np.inf, -np.inf
        self._log_columns = "*"
        self._lacks_text = False  # whether the rows of the log have NULL in its place
        self._patterns: Sequence[str] = ()  # lines that cannot match all of these may be missing from the log
        self._is_altered = False  # whether the user may have made views or macros
        self._numbers = count(1)
        self.lines_read = 0

    def about(self) -> dict[str, str]:
        """What each view has, the most wanted first."""
        self._list()
        known = super().about()
        return {name: known.get(name, "") for name in views.load_view_scripts()}

    def find_log_times(self) -> tuple[float, float] | None:
        """Return the earliest and the latest time of the view `log` without filling it; None if it has no rows."""
        from pcmklog.state.host.logs.all_lines import find_first_and_last_time  # noqa: PLC0415 - only for an export

        return find_first_and_last_time(self._store)

    def _prepare(self, query: str) -> None:
        """Fills the views that the question names."""
        try:
            names = {name.lower() for name in self._open.get_table_names(query)}
        except duckdb.Error:  # it does not understand every join, and none of what is wrong
            names = {*re.findall(r"\w+", query.lower())}
        known = names & views.load_view_scripts().keys()
        if not known or names > known or CATALOG.search(query):
            self._list()
        for name in known - {views.LOG}:
            self._fill(name)
        tree = parse_select(self._open, query)
        self._is_altered |= tree is None
        with_text = tree is None or self._is_altered or may_see_text(tree)
        if views.LOG in known:
            patterns = infer_text_patterns(tree) if tree and not self._is_altered else []
            self._fill_log(*(infer_time_bounds(self._open, tree) if tree else ALL), patterns, with_text=with_text)
        elif self._is_altered or NAMES_LOG.search(query):
            self._complete_log(with_text=with_text)

    def _complete_log(self, *, with_text: bool) -> None:
        """Add what was left out of the log for an earlier query, because this one may read the log indirectly."""
        if self._patterns or (with_text and self._lacks_text):
            self._fill_log(*self._lines, (), with_text=with_text)

    # ------------------------------------------------------------------ rows

    def _list(self) -> None:
        """Lists all views with their columns and what these are; those that were not asked for have no rows."""
        if self._listed:
            return
        if self._make_tables:
            for name in views.load_view_scripts():
                self._make_tables(name)
        self._listed = True
        self._tables.execute(f"attach '{escape_sql_path(self._path(SHAPES))}' as {SHAPES}")
        for name in views.load_view_scripts():
            self._tables.execute(f"create table {SHAPES}.{name} as {views.get_view_query(name)} limit 0")
        self._tables.execute(f"detach {SHAPES}")
        for name in views.load_view_scripts():
            self._show(name, self._sources.get(name, SHAPES))

    def _show(self, name: str, source: str) -> None:
        """Gives the view the rows of one of our files."""
        self._sources[name] = source
        self._open.execute(f"attach if not exists '{escape_sql_path(self._path(source))}' as {source}_rows (read_only)")
        columns = self._log_columns if name == views.LOG and source != SHAPES else "*"
        self._open.execute(f"create or replace view main.{name} as select {columns} from {source}_rows.{name}")
        if self._listed:
            views.add_view_comments(self._open, name)

    def _fill(self, name: str) -> None:
        if self._sources.get(name, SHAPES) != SHAPES:
            return
        if self._make_tables:
            self._make_tables(name)
        if self._worded and name in WORDED:
            self._store, self._worded = self._worded(), None
            self._tables = self._store.connection.cursor()
        self._tables.execute(f"attach '{escape_sql_path(self._path(name))}' as filled")
        try:
            self._tables.execute(f"create or replace table filled.{name} as {views.get_view_query(name)}")
            if name == views.LOG_SHAPES:
                insert_shapes(self._store, self._tables, "filled", self._clean or list)
            elif self._clean:
                self._clean_view(name, self._clean)
        finally:
            self._tables.execute("detach filled")
        self._show(name, name)

    def _fill_log(self, first: float, last: float, patterns: Sequence[str], *, with_text: bool) -> None:
        """Puts the lines of a time range that may match all `patterns` into the log, if they are not there."""
        has_lines = self._lines[0] <= first and last <= self._lines[1] and {*self._patterns} <= {*patterns}
        if has_lines and not (with_text and self._lacks_text):
            return
        source = f"{views.LOG}{next(self._numbers)}"
        self._tables.execute(f"attach '{escape_sql_path(self._path(source))}' as filled")
        try:
            self._tables.execute(CREATE_LINES)
            self._log_columns = self._insert_lines(
                first - REPORT_RESOLUTION_S, last + REPORT_RESOLUTION_S, patterns, with_text=with_text
            )
        finally:
            # To compress few lines, or only numbers, takes longer than to write them.
            self._tables.execute(
                f"set force_compression = '{'auto' if with_text and self.lines_read > MANY else 'uncompressed'}'"
            )
            self._tables.execute("detach filled")
            self._tables.execute("reset force_compression")
        self._show(views.LOG, source)
        self._lines, self._patterns, self._lacks_text = (first, last), patterns, not with_text

    def _insert_lines(self, first: float, last: float, patterns: Sequence[str], *, with_text: bool) -> str:
        """Insert the lines between two times, their text masked or left out; return the columns of the view on them."""
        from pcmklog.query.sql.log_rows import LogRows  # noqa: PLC0415 - few questions are about lines

        clean, rows = self._clean or list, LogRows(self._store, first, last, patterns, self._pseudonyms)
        name = cache(lambda text: text and clean([text])[0])
        nodes: list[str | None] = []
        files: list[str | None] = []
        for some, texts in rows.read(with_text=with_text):
            self.lines_read += len(some.ts)
            new = [*rows.origins][len(nodes) :]  # before the texts, since stand-ins are numbered as they are used
            nodes += (name(node) for node, _ in new)
            files += (name(file) for _, file in new)
            self._tables.register("batch", some._asdict() | ({} if texts is None else {"text": _texts(clean(texts))}))
            self._tables.execute(INSERT_LINES.format(text="text" if with_text else "null"))
            self._tables.unregister("batch")
        return f"time, {_write_list(nodes)}[origin] as node, {_write_list(files)}[origin] as file, line, text"

    def _clean_view(self, name: str, clean: Clean) -> None:
        """Apply `clean` to every text column of a view. Each distinct value is cleaned once."""
        table = f"filled.{name}"
        if name == "settings":
            paths = self._tables.execute(f"select distinct path from {table}").fetchall()
            secret = [path for (path,) in paths if is_secret_path(self._store, path)]
            self._tables.execute(
                f"update {table} set value = ? where path in (select unnest(?::varchar[])) and trim(value, '*') <> ''",
                [HIDDEN, secret],
            )
        for column, kind, *_ in self._tables.execute(f"describe {table}").fetchall():
            if kind in TEXTS:
                old, new = TEXTS[kind][0].format(column), TEXTS[kind][1]
                cleaner = clean if kind == "VARCHAR" else partial(clean_json, clean=clean)
                changed = list(self._find_changes(table, old, cleaner))
                if changed:
                    before, after = zip(*changed, strict=True)
                    self._tables.register("batch", {"old": _texts(before), "new": _texts(after)})
                    self._tables.execute("create or replace temp table hidden (old varchar, new varchar)")
                    self._tables.execute("insert into hidden from batch")
                    self._tables.unregister("batch")
                    self._tables.execute(f'update {table} set "{column}" = {new} from hidden where {old} = old')

    def _find_changes(self, table: str, text: str, clean: Clean) -> Iterator[Sequence[str]]:
        """Yield (old, new) for the distinct values of the SQL expression `text` that `clean` changes."""
        with self._tables.cursor() as reader:
            reader.execute(f"select distinct {text} from {table} where {text} is not null")
            while some := reader.fetchmany(BATCH):
                texts = [text for (text,) in some]
                yield from ((old, new) for old, new in zip(texts, clean(texts), strict=True) if new != old)

    def _path(self, name: str) -> Path:
        return self._folder / f"{name}.duckdb"


def insert_shapes(store: Store, connection: duckdb.DuckDBPyConnection, schema: str, clean: Clean) -> None:
    """Fill the table `log_shapes` of a schema; its lines are cleaned whole, like those of `log`."""
    from pcmklog.state.host.logs.shapes import list_shape_rows  # noqa: PLC0415 - few questions are about lines

    name = cache(lambda text: text and clean([text])[0])
    found = list_shape_rows(store)
    while some := [*islice(found, SHAPE_BATCH)]:
        rows, texts = zip(*some, strict=True)
        columns = dict(zip(rows[0]._fields, map(_texts, zip(*rows, strict=True)), strict=True))
        columns |= {key: _texts([*map(name, columns[key])]) for key in ("node", "program", "path")}
        connection.register("batch", columns | {"text": _texts(clean(texts))})
        connection.execute(INSERT_SHAPES.format(schema=schema))
        connection.unregister("batch")


def _texts(values: Sequence[str | None]) -> np.ndarray:
    array = np.empty(len(values), object)
    array[:] = values
    return array


def _write_list(texts: Sequence[str | None]) -> str:
    """Return an SQL constant with these texts; a view takes no parameters."""
    escaped = json.dumps(texts).replace("'", "''")
    return f"""from_json('{escaped}', '["VARCHAR"]')"""


def _open_database(zone: Zone) -> duckdb.DuckDBPyConnection:
    """Open a database in memory that shows its times in `zone`."""
    opened = open_database(memory_limit="400MB", threads=2)
    allow_sparse_arrays(opened)
    east, name = zone.rules.utcoffset(None), zone.name
    if zone.is_utc:
        name = "UTC"
    elif east is not None:  # an offset; DuckDB knows zones by names only
        found = opened.execute(ZONE, [east.total_seconds()]).fetchone()
        name = found[0] if found else "UTC"
    opened.execute("set timezone = ?", [name])
    return opened
