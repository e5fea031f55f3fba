"""An archive: a folder of Parquet files, one set a part, and the list of the parts that count.

A part is there when the list names it, and the list is replaced at once: a run that was killed leaves files that nobody
reads, and the next one removes them.  Parts of like size become one larger part when there are many, so that an archive
that grows by a bundle at a time stays as quick as one that was made at once.  No file is changed: to remove or
replace rows, their part is rewritten and the old files are deleted.
"""

import errno
import fcntl
import json
import os
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import cache
from importlib.resources import files
from pathlib import Path
from tempfile import TemporaryDirectory, gettempdir
from typing import Any, NamedTuple
from uuid import uuid4

import duckdb

from pcmklog.cli.fleet.rows import Row, Tables
from pcmklog.database import atomic_write
from pcmklog.database.tuning import open_database
from pcmklog.model import PcmklogError

FORMAT = 1
LIST = "archive.json"
QUERY_MISTAKES = (duckdb.ParserException, duckdb.BinderException, duckdb.CatalogException, duckdb.ConversionException)
MANY = 16  # parts of like size that become one
MAX_MERGED = 1000  # bundles; larger parts stay, so that no change has to rewrite much of the archive
MEMORY_LIMIT, MAX_THREADS = "800MB", 4  # of our own queries; each thread needs memory that cannot go to disk
REMOVED = """
create temp table removed as
select unnest(from_json(?, '[{"bundle": "text", "path": "text", "failure": "text"}]'), recursive := true)
"""
# A bundle that no worker saw has no digest of its own, so a failure is also known by its path.
IS_REMOVED = """
kept.bundle = removed.bundle and (kept.failure is null) = (removed.failure is null)
and (kept.failure is null or kept.path is not distinct from removed.path)
"""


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
        except ValueError, KeyError, TypeError:
            raise PcmklogError(f"{self.folder / LIST} is damaged: it does not list the parts of the archive.") from None
        if form > FORMAT:
            raise PcmklogError(f"{self.folder} was written by a later release of pcmklog (format {form}).")
        return parts

    @staticmethod
    def _list(folder: Path, parts: Sequence[ArchivePart]) -> None:
        atomic_write.write_file(
            folder / LIST, json.dumps({"format": FORMAT, "parts": parts}, indent=1).encode() + b"\n"
        )
        _flush_to_disk(folder)

    @contextmanager
    def writing(self) -> Iterator[None]:
        """Nobody else changes the archive meanwhile; what a killed run left is removed."""
        with (self.folder / f".{LIST}.lock").open("w") as lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except OSError:
                raise PcmklogError(f"Another run adds to {self.folder} or removes from it just now.") from None
            self.parts = self._listed()
            self._tidy()
            atomic_write.remove_leftovers(self.folder)
            atomic_write.remove_leftovers(Path(gettempdir()))
            yield

    def _tidy(self) -> None:
        known = {part.name for part in self.parts}
        for table in list_column_types(_new({})):
            for path in self.folder.glob(f"{table}/*/*.parquet*"):
                if f"{path.parent.name}/{path.name.split('.')[0]}" not in known:
                    path.unlink()

    def connect(self, more: Tables | None = None, tables: Collection[str] = ()) -> duckdb.DuckDBPyConnection:
        """A database in memory whose views read the archive; `more` are rows of bundles that take part for once.

        Naming the `tables` that are needed saves opening the files of the others.
        """
        database = _new(more or {})
        for table in tables or list_column_types(database):
            read = f"select * from memory.main.{table}"
            if self.parts:
                read += f" union all by name select * from {self.read_parts(table)}"
                if more:
                    read += " where bundle not in (select bundle from memory.main.bundles)"
            with self.reporting_damage():
                database.execute(f"create view archive.{table} as {read}")
        database.execute("use archive")
        return database

    @contextmanager
    def reading(self, more: Tables | None = None, tables: Collection[str] = ()) -> Iterator[duckdb.DuckDBPyConnection]:
        """Connect with limited memory, beyond which a temporary folder is used, and report damaged files."""
        with (
            TemporaryDirectory(prefix=atomic_write.make_temporary_prefix()) as folder,
            self.connect(more, tables) as database,
            self.reporting_damage(),
        ):
            database.execute(f"set temp_directory = {_quoted(Path(folder))}; set memory_limit = '{MEMORY_LIMIT}'")
            database.execute(f"set threads = {min(MAX_THREADS, os.cpu_count() or 1)}")
            yield database

    def read_parts(self, table: str) -> str:
        """Return the SQL function that reads a table from all parts, of which there must be one."""
        named = ", ".join(_quoted(self.file(table, part)) for part in self.parts)
        return f"read_parquet([{named}], union_by_name = true, hive_partitioning = false)"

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
                except duckdb.Error, UnicodeDecodeError:
                    if part not in self._listed():
                        raise PcmklogError(f"{self.folder} was changed by another run: repeat the command.") from None
                    raise PcmklogError(
                        f"{file} is {'damaged' if file.exists() else 'missing'}: restore it from a backup, or remove "
                        f"the part {part.name} from {self.folder / LIST} and add its {part.bundles} bundles again."
                    ) from None

    def add(self, found: Tables, month: str) -> None:
        """Writes the rows of some bundles as a new part."""
        with _new(found) as database:
            self._publish([self._write_part(database, month)], ())
        self._merge()

    def replace(self, found: Tables) -> None:
        """Replace all rows of bundles that the archive has; a killed run leaves the old rows or the new ones."""
        holders, written = self._find_parts(found["bundles"]), []
        waiting = {row["bundle"] for row in found["bundles"]}
        for part, held in holders.items():
            bundles = held & waiting
            waiting -= held
            rows = {table: [row for row in some if row["bundle"] in bundles] for table, some in found.items()}
            with self._select_parts([part]).reading(rows) as database:
                written.append(self._write_part(database, part.month))
        self._publish(written, holders)
        self._tidy()

    def remove(self, bundles: Sequence[Row]) -> None:
        """Remove bundles, given by `bundle`, `path` and `failure`, and delete the files that had them.

        A killed run has removed all or none; the next writer deletes the files that it left.
        """
        holders, written = self._find_parts(bundles), []
        keys: dict[str, list[Row]] = defaultdict(list)
        for row in bundles:
            keys[row["bundle"]].append({column: row[column] for column in ("bundle", "path", "failure")})
        for part, held in holders.items():
            with self._select_parts([part]).reading() as database:
                database.execute(REMOVED, [json.dumps([key for bundle in held for key in keys[bundle]])])
                database.execute("create schema rest; use rest")
                for table in list_column_types(database):
                    match = IS_REMOVED if table == "bundles" else "kept.bundle = removed.bundle and failure is null"
                    database.execute(f"create view {table} as from archive.{table} kept anti join removed on {match}")
                written.append(self._write_part(database, part.month))
        self._publish([part for part in written if part.bundles], holders)
        self._tidy()

    def _find_parts(self, bundles: Sequence[Row]) -> dict[ArchivePart, set[str]]:
        """Return the parts that have any of these bundles, each with their digests."""
        parts = {str(self.file("bundles", part)): part for part in self.parts}
        question = (
            f"select filename, list(bundle) from {self.read_parts('bundles')} "
            "where bundle in (select unnest(?::json::text[])) group by all order by all"
        )
        with self.reporting_damage(), open_database() as database:
            found = database.execute(question, [json.dumps([row["bundle"] for row in bundles])]).fetchall()
        return {parts[file]: set(digests) for file, digests in found}

    def _select_parts(self, parts: Sequence[ArchivePart]) -> Archive:
        some = Archive(self.folder)
        some.parts = tuple(parts)
        return some

    def _write_part(self, database: duckdb.DuckDBPyConnection, month: str) -> ArchivePart:
        """Write the tables of a database as a part that is not listed yet."""
        part = _new_part(month, database.execute("select count(*) from bundles").fetchall()[0][0])
        for table in list_column_types(database):
            file = self.file(table, part)
            file.parent.mkdir(parents=True, exist_ok=True)
            try:
                database.execute(f"copy {table} to {_quoted(file)} (format parquet, compression zstd)")
            except duckdb.IOException as error:
                why = str(error).rpartition(": ")[2].partition('"')[0].strip()
                raise PcmklogError(f"{file} cannot be written: {why} (folder {self.folder}).") from error
            for path in (file, file.parent, file.parent.parent):
                _flush_to_disk(path)
        return part

    def _publish(self, new: Sequence[ArchivePart], gone: Collection[ArchivePart]) -> None:
        """List some parts in the place of others, in one step."""
        self._list(self.folder, (*(old for old in self._listed() if old not in gone), *new))
        self.parts = self._listed()

    def _merge(self) -> None:
        while True:
            tiers: dict[tuple[str, int], list[ArchivePart]] = defaultdict(list)
            for part in self.parts:
                if part.bundles <= MAX_MERGED:
                    tiers[part.tier].append(part)
            full = next((parts for parts in tiers.values() if len(parts) >= MANY), None)
            if full is None:
                return
            with self._select_parts(full).reading() as database:
                self._publish([self._write_part(database, full[0].month)], full)

    def file(self, table: str, part: ArchivePart) -> Path:
        """Where a table of a part is."""
        return self.folder / table / f"{part.name}.parquet"


def list_column_types(database: duckdb.DuckDBPyConnection) -> Mapping[str, dict[str, str]]:
    """Map each table of an archive to the types of its columns."""
    found: dict[str, dict[str, str]] = defaultdict(dict)
    for table, column, kind in database.execute(
        "select table_name, column_name, data_type from duckdb_columns() where schema_name = 'main' and not internal "
        "and database_name = 'memory' order by table_oid, column_index"
    ).fetchall():
        found[table][column] = kind
    return found


def _new(found: Tables) -> duckdb.DuckDBPyConnection:
    """The tables of an archive in memory, with some rows."""
    database = open_database()
    database.execute("set parquet_metadata_cache = true")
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


def _flush_to_disk(path: Path) -> None:
    """Make a file, or the names in a folder, survive a power failure."""
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    except OSError as error:
        if error.errno != errno.EINVAL:  # the file system does not support it
            raise PcmklogError(f"{path} cannot be written: {error.strerror}.") from error
    finally:
        os.close(descriptor)


def _quoted(path: Path) -> str:
    return "'" + str(path).replace("'", "''") + "'"


def fetch_rows(
    database: duckdb.DuckDBPyConnection, question: str, values: Mapping[str, Any] | None = None
) -> list[dict[str, Any]]:
    """Run a query and return its rows as dictionaries; one that cannot run within the memory limit gets more."""
    try:
        return _list_rows(database.execute(question, values))
    except duckdb.OutOfMemoryException:
        database.execute("reset memory_limit")
        return _list_rows(database.execute(question, values))


def _list_rows(answer: duckdb.DuckDBPyConnection) -> list[dict[str, Any]]:
    names = [column[0] for column in answer.description or ()]
    return [dict(zip(names, row, strict=True)) for row in answer.fetchall()]
