"""An archive: a folder of Parquet files, one set a part, and the list of the parts that count.

A part is there when the list names it, and the list is replaced at once: a run that was killed leaves files that nobody
reads, and the next one removes them.  Parts of like size become one larger part when there are many, so that an archive
that grows by a bundle at a time stays as quick as one that was made at once.
"""

from __future__ import annotations

import fcntl
import json
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import cache
from importlib.resources import files
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, NamedTuple
from uuid import uuid4

import duckdb

from pcmklog.cli.fleet.rows import Tables
from pcmklog.database import atomic_write
from pcmklog.database.tuning import open_database
from pcmklog.model import PcmklogError

FORMAT = 1
LIST = "archive.json"
QUERY_MISTAKES = (duckdb.ParserException, duckdb.BinderException, duckdb.CatalogException, duckdb.ConversionException)
MANY = 16  # parts of like size that become one


class ArchivePart(NamedTuple):
    """One set of Parquet files in an archive: its name, which begins with the month, and its number of bundles."""

    name: str
    bundles: int

    @property
    def month(self) -> str:
        return self.name[:7]

    @property
    def tier(self) -> tuple[str, int]:
        """Its month and the order of its size."""
        size, rest = 0, self.bundles
        while rest >= MANY:
            size, rest = size + 1, rest // MANY
        return self.month, size


def _new_part(month: str, bundles: int) -> ArchivePart:
    return ArchivePart(f"{month}/{uuid4().hex[:12]}", bundles)


@cache
def load_schema() -> str:
    """Return the SQL statements that create the tables of an archive."""
    return files("pcmklog.cli.fleet").joinpath("tables.sql").read_text("utf-8")


def is_archive(path: Path) -> bool:
    """Return whether a folder is a fleet archive."""
    return (path / LIST).is_file()


class Archive:
    """A folder of Parquet files with the results of many bundles; `made` creates one if there is none."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.parts = self._listed()

    @classmethod
    def made(cls, folder: Path) -> Archive:
        """The archive in a folder, which is made if it is not there; refuses a folder with other files in it."""
        if not is_archive(folder):
            if folder.exists() and (not folder.is_dir() or any(folder.iterdir())):
                raise PcmklogError(f"{folder} is no archive and not empty: name a new folder for the archive.")
            folder.mkdir(parents=True, exist_ok=True)
            cls._list(folder, ())
        return cls(folder)

    def _listed(self) -> tuple[ArchivePart, ...]:
        try:
            said = json.loads((self.folder / LIST).read_text("utf-8"))
            form, parts = said["format"], tuple(ArchivePart(name, count) for name, count in said["parts"])
        except FileNotFoundError:
            raise PcmklogError(f"{self.folder} is no archive; `pcmklog fleet add` makes one.") from None
        except (ValueError, KeyError, TypeError):
            raise PcmklogError(f"{self.folder / LIST} is damaged: it does not list the parts of the archive.") from None
        if form > FORMAT:
            raise PcmklogError(f"{self.folder} was written by a later release of pcmklog (format {form}).")
        return parts

    @staticmethod
    def _list(folder: Path, parts: Sequence[ArchivePart]) -> None:
        atomic_write.write_file(
            folder / LIST, json.dumps({"format": FORMAT, "parts": parts}, indent=1).encode() + b"\n"
        )

    @contextmanager
    def writing(self) -> Iterator[None]:
        """Nobody else adds to the archive meanwhile; what a killed run left is removed."""
        with (self.folder / f".{LIST}.lock").open("w") as lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except OSError:
                raise PcmklogError(f"Another run adds to {self.folder} just now.") from None
            self.parts = self._listed()
            self._tidy()
            yield

    def _tidy(self) -> None:
        known = {part.name for part in self.parts}
        for table in list_column_types(_new({})):
            for path in self.folder.glob(f"{table}/*/*.parquet*"):
                if f"{path.parent.name}/{path.name.split('.')[0]}" not in known:
                    path.unlink()

    def connect(self, more: Tables | None = None) -> duckdb.DuckDBPyConnection:
        """A database in memory whose views read the archive; `more` are rows of bundles that take part for once."""
        database = _new(more or {})
        for table in list_column_types(database):
            read = f"select * from memory.main.{table}"
            if self.parts:
                read += f""" union all by name select * from {self.read_parts(table)}
                    where bundle not in (select bundle from memory.main.bundles)"""
            with self.reporting_damage():
                database.execute(f"create view archive.{table} as {read}")
        database.execute("use archive")
        return database

    def read_parts(self, table: str) -> str:
        """Return the SQL function that reads a table from all parts, of which there must be one."""
        named = ", ".join(_quoted(self.file(table, part)) for part in self.parts)
        return f"read_parquet([{named}], union_by_name = true)"

    @contextmanager
    def reporting_damage(self) -> Iterator[None]:
        """Replace an error of a query by a PcmklogError that names the damaged file, if there is one."""
        try:
            yield
        except (duckdb.Error, UnicodeDecodeError, PcmklogError) as error:
            cause = error.__cause__ if isinstance(error, PcmklogError) else error
            if isinstance(cause, duckdb.Error | UnicodeDecodeError) and not isinstance(cause, QUERY_MISTAKES):
                self._check_files()
            raise

    def _check_files(self) -> None:
        names = list_column_types(_new({}))
        for part in self.parts:
            for file in (self.file(table, part) for table in names):
                try:
                    with open_database() as database:
                        database.execute(f"select max(hash(columns(*))) from read_parquet({_quoted(file)})").fetchall()
                except (duckdb.Error, UnicodeDecodeError):
                    raise PcmklogError(
                        f"{file} is {'damaged' if file.exists() else 'missing'}: restore it from a backup, or remove "
                        f"the part {part.name} from {self.folder / LIST} and add its {part.bundles} bundles again."
                    ) from None

    def add(self, found: Tables, month: str) -> None:
        """Writes the rows of some bundles as a new part."""
        part = _new_part(month, len(found["bundles"]))
        database = _new(found)
        self._publish(database, part, ())
        with self.reporting_damage():
            self._merge()

    def replace(self, found: Tables) -> None:
        """Replace all rows of bundles that the archive has; a killed run leaves a bundle's old rows or its new ones."""
        wanted = {row["bundle"] for row in found["bundles"]}
        with self.reporting_damage(), open_database() as reader:
            for part in self.parts:
                question = (
                    f"select bundle from read_parquet({_quoted(self.file('bundles', part))}) where failure is null"
                )
                if own := wanted & {bundle for (bundle,) in reader.execute(question).fetchall()}:
                    rows = {table: [row for row in some if row["bundle"] in own] for table, some in found.items()}
                    self._publish(self._connect_parts([part], rows), _new_part(part.month, part.bundles), [part])

    def remove_failures(self, failures: Sequence[Mapping[str, Any]]) -> None:
        """Remove the records of failed bundles, each given by its `bundle` and `path`; they have no other rows."""
        values = [[row["bundle"], row["path"]] for row in failures]
        is_named = "failure is not null and list_contains(?::text[][], [bundle, path])"
        with self.reporting_damage(), open_database() as reader:
            for part in self.parts:
                file = _quoted(self.file("bundles", part))
                if found := reader.execute(f"select 1 from read_parquet({file}) where {is_named}", [values]).fetchall():
                    database = self._connect_parts([part])
                    database.execute(f"create table rest as from bundles where not ({is_named})", [values])
                    database.execute("create or replace view archive.bundles as from archive.rest")
                    self._publish(database, _new_part(part.month, part.bundles - len(found)), [part])

    def _connect_parts(self, parts: Sequence[ArchivePart], more: Tables | None = None) -> duckdb.DuckDBPyConnection:
        some = Archive(self.folder)
        some.parts = tuple(parts)
        return some.connect(more)

    def _publish(self, database: duckdb.DuckDBPyConnection, part: ArchivePart, gone: Sequence[ArchivePart]) -> None:
        """Writes the tables of a database as a part, which takes the place of others."""
        for table in list_column_types(database):
            file = self.file(table, part)
            file.parent.mkdir(parents=True, exist_ok=True)
            try:
                database.execute(f"copy {table} to {_quoted(file)} (format parquet, compression zstd)")
            except duckdb.IOException as error:
                why = str(error).rpartition(": ")[2].partition('"')[0].strip()
                raise PcmklogError(f"{file} cannot be written: {why} (folder {self.folder}).") from error
        self.parts = (*(old for old in self.parts if old not in gone), part)
        self._list(self.folder, self.parts)

    def _merge(self) -> None:
        while True:
            tiers: dict[tuple[str, int], list[ArchivePart]] = defaultdict(list)
            for part in self.parts:
                tiers[part.tier].append(part)
            full = next((parts for parts in tiers.values() if len(parts) >= MANY), None)
            if full is None:
                return
            merged = _new_part(full[0].month, sum(part.bundles for part in full))
            self._publish(self._connect_parts(full), merged, full)

    def file(self, table: str, part: ArchivePart) -> Path:
        """Where a table of a part is."""
        return self.folder / table / f"{part.name}.parquet"


def list_column_types(database: duckdb.DuckDBPyConnection) -> Mapping[str, dict[str, str]]:
    """Map each table of an archive to the types of its columns."""
    found: dict[str, dict[str, str]] = defaultdict(dict)
    for table, column, kind in database.execute(
        "select table_name, column_name, data_type from duckdb_columns() where schema_name = 'main' and not internal "
        "order by table_oid, column_index"
    ).fetchall():
        found[table][column] = kind
    return found


def _new(found: Tables) -> duckdb.DuckDBPyConnection:
    """The tables of an archive in memory, with some rows."""
    database = open_database()
    database.execute(load_schema())
    with TemporaryDirectory(prefix=atomic_write.make_temporary_prefix()) as folder:
        for table, columns in list_column_types(database).items():
            if rows_of := found.get(table):
                given = Path(folder) / f"{table}.json"
                given.write_text("\n".join(map(json.dumps, rows_of)), "utf-8")
                database.execute(
                    f"insert into {table} by name select * from "
                    f"read_json(?, format = 'newline_delimited', maximum_object_size = 1 << 30, columns = {columns})",
                    [str(given)],
                )
    database.execute("create schema archive")
    return database


def _quoted(path: Path) -> str:
    return "'" + str(path).replace("'", "''") + "'"


def fetch_rows(
    database: duckdb.DuckDBPyConnection, question: str, values: Mapping[str, Any] | None = None
) -> list[dict[str, Any]]:
    """Run a query and return its rows as dictionaries."""
    answer = database.execute(question, values)
    names = [column[0] for column in answer.description or ()]
    return [dict(zip(names, row, strict=True)) for row in answer.fetchall()]
