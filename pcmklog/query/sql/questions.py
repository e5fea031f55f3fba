"""Questions in SQL to a database that reaches no file but its own, no network and no variable of Python."""

import re
import shutil
import weakref
from collections.abc import Iterator, Mapping, Sequence
from datetime import UTC, datetime, timedelta
from difflib import get_close_matches
from pathlib import Path
from typing import Any, NamedTuple

import duckdb

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database import atomic_write
from pcmklog.model import PcmklogError
from pcmklog.words import IN_UTC, Zone

BATCH = 20_000
PIECE = 1 << 20
CLOSED = """
set autoinstall_known_extensions = false;
set autoload_known_extensions = false;
set python_enable_replacements = false;
set enable_external_access = false;
set lock_configuration = true;
"""
TABLES = """
select table_name, comment from duckdb_tables() where schema_name = 'main' and database_name = 'memory' and not internal
union all
select view_name, comment from duckdb_views() where schema_name = 'main' and database_name = 'memory' and not internal
"""
COLUMNS = """
select table_name, column_name, comment from duckdb_columns()
where database_name = 'memory' and schema_name = 'main' and not internal order by table_name, column_index
"""


TIME = "TIMESTAMP WITH TIME ZONE"
EPOCH = datetime(1970, 1, 1, tzinfo=UTC)

TABLE = compile_lazily(r"Table with name (\S+) does not exist")
COLUMN = compile_lazily(r"[Cc]olumn (?:named |with name )?\"([^\"]+)\"")
PLACE = compile_lazily(r"\n\nLINE (\d+): (.*)\n( *)\^")
HINT = compile_lazily(r"\n*(Did you mean|Candidate).*", re.DOTALL)
KIND = compile_lazily(r"^(?:[A-Z][A-Za-z ]+ Error: )+")
OTHER_NAMES = {
    "at": "time", "date": "time", "host": "node", "hostname": "node", "message": "text", "msg": "text", "path": "file",
    "process": "daemon", "program": "daemon", "start": "began", "end": "ended", "timestamp": "time", "ts": "time",
    "type": "kind", "life": "processes", "sequence": "startups", "service": "resources", "raw": "log", "lines": "log",
}  # fmt: skip
"""What people, and the tables behind the views, call these things."""
FILES_ARE_DISABLED = "file system operations are disabled"


class QueryResult(NamedTuple):
    """The rows of a query in batches, with the names and types of the columns."""

    names: tuple[str, ...]
    types: tuple[str, ...]
    batches: Iterator[list[tuple[Any, ...]]]
    zone: Zone = IN_UTC  # in which times are shown


class SqlSession:
    """Runs the user's SQL on a locked-down connection that can only read the files in `folders`."""

    def __init__(self, opened: duckdb.DuckDBPyConnection, folders: Sequence[Path] = (), zone: Zone = IN_UTC) -> None:
        self._zone = zone
        self._open = opened
        self._folder = Path(atomic_write.make_temporary_folder())
        weakref.finalize(self, shutil.rmtree, self._folder, ignore_errors=True)
        opened.execute(f"set temp_directory = '{escape_sql_path(self._folder)}'")
        allowed = ", ".join(f"'{escape_sql_path(folder)}'" for folder in (self._folder, *folders))
        opened.execute(f"set allowed_directories = [{allowed}]")
        opened.execute(CLOSED)

    def columns(self) -> dict[str, dict[str, str]]:
        """The columns of each table with what they are."""
        found: dict[str, dict[str, str]] = {name: {} for name in self.about()}
        for table, column, comment in self._open.execute(COLUMNS).fetchall():
            found.setdefault(table, {})[column] = comment or ""
        return found

    def about(self) -> dict[str, str]:
        """What each table has."""
        return {name: comment or "" for name, comment in self._open.execute(TABLES).fetchall()}

    def ask(self, question: str) -> Iterator[QueryResult]:
        """The answers to one or several questions, each before the next is asked; PcmklogError for what is none."""
        for query in self._parsed(question):
            self._prepare(query)
            if answer := self._timed(query):
                yield answer
                continue
            try:
                told = self._open.execute(query)
            except duckdb.Error as error:
                raise self._error(error) from error
            described = told.description or []
            yield QueryResult(
                tuple(column[0] for column in described),
                tuple(str(column[1]) for column in described),
                self._rows(told),
                self._zone,
            )

    def parquet(self, question: str) -> Iterator[bytes]:
        """The answer to one question as a Parquet file has it, in pieces."""
        queries = self._parsed(question)
        if len(queries) != 1:
            raise PcmklogError("A Parquet file takes the answer to one question.")
        self._prepare(queries[0])
        part = self._folder / "answer.parquet"
        try:
            self._open.execute(
                f"copy (from ({queries[0].rstrip().rstrip(';')}\n)) to '{escape_sql_path(part)}' (format parquet)"
            )
        except duckdb.Error as error:
            raise self._error(error) from error
        with part.open("rb") as written:
            while piece := written.read(PIECE):
                yield piece
        part.unlink()

    # ------------------------------------------------------------------ questions

    def _parsed(self, question: str) -> list[str]:
        try:
            return [statement.query for statement in self._open.extract_statements(question)]
        except duckdb.Error as error:
            raise self._error(error) from error

    def _timed(self, query: str) -> QueryResult | None:
        """The answer to a question with times; None for any other, and for what cannot be asked in this way.

        DuckDB takes longer to make a time for Python than to find its row, and many lines are logged in one moment.
        """
        inner = f"({query.rstrip().rstrip(';')}\n)"
        try:
            described = [row[:2] for row in self._open.execute(f"describe {inner}").fetchall()]
            times = {place for place, (_, kind) in enumerate(described) if kind == TIME}
            if not times:
                return None
            columns = ", ".join(f"epoch_us(#{n + 1})" if n in times else f"#{n + 1}" for n in range(len(described)))
            told = self._open.execute(f"select {columns} from {inner}")  # noqa: S608 - it is a question of the user
        except duckdb.Error:
            return None
        names, kinds = zip(*described, strict=True)
        return QueryResult(names, kinds, self._with_times(told, times), self._zone)

    def _with_times(self, told: duckdb.DuckDBPyConnection, places: set[int]) -> Iterator[list[tuple[Any, ...]]]:
        rules = self._zone.rules
        for rows in self._rows(told):
            columns = [*zip(*rows, strict=True)]
            for place in places:
                moments = {*columns[place]} - {None}
                known = {at: (EPOCH + timedelta(microseconds=at)).astimezone(rules) for at in moments}
                columns[place] = tuple(map(known.get, columns[place]))
            yield [*zip(*columns, strict=True)]

    def _prepare(self, query: str) -> None:
        """Does what a question needs before it is asked."""

    def _rows(self, told: duckdb.DuckDBPyConnection) -> Iterator[list[tuple[Any, ...]]]:
        try:
            while rows := told.fetchmany(BATCH):
                yield rows
        except duckdb.Error as error:
            raise self._error(error) from error

    def _error(self, error: duckdb.Error) -> PcmklogError:
        return PcmklogError(_explain_sql_error(str(error), {name: [*known] for name, known in self.columns().items()}))


def escape_sql_path(path: Path) -> str:
    """Escape a path for use inside an SQL string literal."""
    return str(path).replace("'", "''")


def _explain_sql_error(text: str, known: Mapping[str, Sequence[str]]) -> str:
    """Turn a DuckDB error into one sentence that suggests similar names; `known` has the columns of each view."""
    if FILES_ARE_DISABLED in text:
        return "No file can be read or written from SQL; `--format csv --output FILE` writes the answer to a file."
    place = PLACE.search(text)
    said = HINT.sub("", KIND.sub("", text.partition("\n\nLINE")[0])).strip().rstrip("!.")
    if table := TABLE.search(text):
        return f"DuckDB says: {said}. {_nearest(table[1], [*known], 'The views are')}"
    if column := COLUMN.search(text):
        asked = place[2] if place else ""
        inside = [name for name in known if re.search(rf"\b{name}\b", asked)] or [*known]
        columns = [*dict.fromkeys(each for name in inside for each in known[name])]
        every = f"The columns of {inside[0]} are" if len(inside) == 1 else ""
        return f"DuckDB says: {said}. {_nearest(column[1], columns, every)}"
    if place:
        begin = len(place[3]) - len(f"LINE {place[1]}: ")
        near = place[2][begin:][:30].strip()
        said += f" (line {place[1]}, near `{near}`)" if near else ""
    return f"DuckDB says: {said}."


def _nearest(name: str, names: Sequence[str], every: str) -> str:
    """Names that are like this one; all where none is."""
    plain = name.strip('"').rpartition(".")[2].lower()
    near = [OTHER_NAMES[plain]] if OTHER_NAMES.get(plain) in names else []
    near = [*dict.fromkeys([*near, *get_close_matches(plain, names, 3, 0.6)])]
    if near:
        return f"Nearest: {', '.join(near)}."
    return f"{every} {', '.join(names)}." if every else "`describe VIEW` lists the columns of a view."
