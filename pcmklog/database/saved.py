"""Saved databases: an analysed bundle as one DuckDB file, which most commands accept in place of the bundle.

The file records fingerprints of the code that made its tables.  Tables made by today's code are used as they are;
others are derived again from the raw events or, if parsing has changed, from the raw text.  Each release reads the
files of all earlier ones: `FORMAT` numbers what that takes, the tables `meta`, `source`, `chunk`, `page` and `note`.
Reading never changes the file.
"""

import json
import os
import re
import shutil
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from enum import Enum
from pathlib import Path

import duckdb

from pcmklog import __version__
from pcmklog.bundle.streams import open_pieces
from pcmklog.common.write_errors import describe_error
from pcmklog.database import atomic_write, fingerprints, layout, views
from pcmklog.database.layout import (
    BACKUP,
    DISPLACED,
    MAIN,
    Relation,
    TableAdditions,
    quote_name,
    quote_text,
    read_definitions,
)
from pcmklog.database.rawtext import PAGES, FrameSource, SavedFrames, decompress_original, split_into_pages
from pcmklog.database.rows import group_rows
from pcmklog.database.statements import IS_DUCKDB_1
from pcmklog.database.store import Row, Store
from pcmklog.database.tuning import NO_READ_AHEAD
from pcmklog.model import STATUS_FORMAT, Bundle, Given, Member, Note, PcmklogError

HEADERS = 3 * 4096  # bytes before the first block of a DuckDB file
SMALL_BLOCK, LARGE_BLOCK = 1 << 14, 1 << 18
MANY_EVENTS = 20_000
FORMAT = 1
"""Files say it since they have a number; those without one are of format 1."""
SHELL = "v1.2.0"  # the oldest release of DuckDB that opens what we write: shells are often older than our library
KEPT = "kept"  # how the file is called beside the tables of the run
PART = "part"  # and the file that is being written
RAW = ("source", "setting", "config_error", "note")
"""Tables that are small, and that later stages change: they are copied."""
JUDGED = frozenset({
    "finding", "incident", "change", "dropped_candidate", "diagnosis", "timeline_entry", "service_outage",
    "outage_owner",
})  # fmt: skip
"""Tables that the rules fill; they are used again as long as these are the same."""
# What nodes, facts and clocks add to the tables that are filled while reading.
ANEW = """
update source set node = null, base_year = null, first_ts = null, last_ts = null, classified = 0;
update setting set node = null;
update config_error set node = null;
"""


class ReuseLevel(Enum):
    """How much of a saved database can be reused."""

    ALL = "nothing has to be derived"
    EVENTS = "lines need not be read"
    TEXT = "the bundle need not be opened"


@dataclass
class SavedDatabase:
    """A saved database that is attached to the store.

    `given` has the clock options that it was saved with, overridden by today's.  `tables` are those that pcmklog
    wrote.  It `is_outdated` if another release saved it, and `is_customised` if the user's messages were used.
    """

    bundle: Bundle
    use: ReuseLevel
    given: Given
    tables: Mapping[str, Relation]
    is_outdated: bool = False
    is_customised: bool = False
    user_tables: Sequence[Relation] = ()


def is_saved_database(path: Path) -> bool:
    """Return whether a file is a DuckDB database, judging by its content."""
    try:
        if not path.is_file():
            return False
        with path.open("rb") as file:
            return file.read(12)[8:] == b"DUCK"
    except OSError, ValueError:
        return False


# ---------------------------------------------------------------------- writing


def check_target(path: Path, inputs: Sequence[Path]) -> None:
    """Raise PcmklogError unless `path` is a new file, or the input database itself and writable."""
    if not path.exists():
        if not path.absolute().parent.is_dir():
            raise PcmklogError(f"There is no folder {path.absolute().parent} for the database.")
        return
    if not (len(inputs) == 1 and is_saved_database(inputs[0]) and path.samefile(inputs[0])):
        raise _already_exists(path)
    file = Path(os.path.realpath(path))
    # The mode is checked as well because root may write to any file.
    if not (file.stat().st_mode & 0o222 and os.access(file, os.W_OK) and os.access(file.parent, os.W_OK)):
        raise PcmklogError(f"The database {path} or its folder is write-protected: name a new file with --database.")
    if _journal(file).exists():
        raise PcmklogError(f"The database {path} is open in another program, or was not closed: close it in DuckDB.")


def save_database(
    store: Store,
    bundle: Bundle,
    path: Path,
    messages: Sequence[Path] = (),
    *,
    judged: bool = False,
    source: Path | None = None,
) -> list[str]:
    """Save the store atomically as the database `path`, and return sentences for the user.

    With `judged` its findings are those of all built-in rules, and can be reused.  `source` is the database that the
    store was loaded from: all that the user added to it is carried over, and `path` may be the same file.  Raises
    PcmklogError, and changes nothing, if the file cannot be written or is any other existing file.
    """
    check_target(path, [source] if source else [])
    meta = fingerprints.compute_fingerprints(messages) | ({} if judged else {"findings": ""})
    meta |= {"own": "yes" if messages else "", "pcmklog": __version__, "format": str(FORMAT)}
    meta |= {"name": bundle.name, "kind": bundle.kind, "links": json.dumps(bundle.links), "inputs": str(bundle.inputs)}
    target = Path(os.path.realpath(path))
    try:
        replaced = target.stat() if source and target.exists() else None
        with atomic_write.staging_folder(target.parent) as folder:
            part = folder / "part.duckdb"
            try:
                remarks = _write_upgraded(store, part, meta, source) if source else _write_new(store, part, meta)
            finally:
                with suppress(duckdb.Error):  # the disk may still be full
                    store.execute(f"detach database if exists {PART}")
            part.chmod(atomic_write.PRIVATE)
            if replaced:
                _replace(part, target, replaced)
            else:
                _publish(part, target)
    except FileExistsError as error:
        raise _already_exists(path) from error
    except (OSError, duckdb.Error) as error:
        why = describe_error(error, target.parent) if isinstance(error, OSError) else str(error)
        raise PcmklogError(f"The database {path} cannot be written: {why.splitlines()[0]}.") from error
    return remarks


def _already_exists(path: Path) -> PcmklogError:
    return PcmklogError(f"The file {path} already exists; --database needs the name of a new file.")


def _journal(database: Path) -> Path:
    """Return the path of DuckDB's write-ahead log, which exists while changes are not yet in the file itself."""
    return Path(f"{os.path.realpath(database)}.wal")


def _write_new(store: Store, part: Path, meta: Mapping[str, str]) -> list[str]:
    # Large blocks are faster; small ones take less space when tables have few rows.
    size = LARGE_BLOCK if store.rows("from raw_event limit 1 offset ?", MANY_EVENTS) else SMALL_BLOCK
    store.execute(f"attach {quote_path(part)} as {PART} (block_size {size}, storage_version '{SHELL}')")
    _write_tables(store, meta, taken=set())
    _write_text(store, part, f", storage_version '{SHELL}'")
    store.execute(f"detach {PART}")
    return []


def copy_tables(cursor: duckdb.DuckDBPyConnection, path: Path, names: Sequence[str], events: int) -> None:
    """Write these tables alone into a new private file, and end the cursor's transaction.

    It is one call, so that a thread can make it without waiting for the interpreter after each table.
    """
    attach = f"attach {quote_path(path)} as {PART} (block_size {LARGE_BLOCK if events > MANY_EVENTS else SMALL_BLOCK})"
    copies = (f"create table {PART}.{name} as from {name}" for name in map(quote_name, names))
    try:
        cursor.execute("; ".join((attach, *copies, "commit", f"checkpoint {PART}")))
    finally:
        with suppress(duckdb.TransactionException):
            cursor.rollback()
        cursor.execute(f"detach database if exists {PART}")
    path.chmod(atomic_write.PRIVATE)


def _write_upgraded(store: Store, part: Path, meta: Mapping[str, str], source: Path) -> list[str]:
    """Copy the source database and replace our tables in the copy."""
    shutil.copyfile(source, part)
    if _journal(source).exists():
        shutil.copyfile(_journal(source), _journal(part))
    store.execute(f"attach {quote_path(part)} as {PART}")
    present, old_meta = layout.list_relations(store, PART), _read_meta(store, PART)
    own = layout.select_own_relations(present, old_meta)
    had_backups = bool(store.rows("from duckdb_schemas() where database_name = ? and schema_name = ?", PART, BACKUP))
    has_new_text = not isinstance(store.frames, SavedFrames)
    replaced = {*_tables_to_save(store), "meta", *(["page"] if has_new_text else [])}
    tables = [table for table in own.values() if not table.is_view and table.name in replaced]
    definitions = read_definitions(store, PART)
    additions = {table.name: TableAdditions(store, table, present[table.key], definitions) for table in tables}
    for table in tables:
        store.execute(f"drop table {table.sql}")
    store.execute(f"checkpoint {PART}")  # so that their space is reused
    written = _write_tables(store, {**old_meta, **meta}, taken=present.keys() - own.keys())
    if has_new_text:
        _write_text(store, part)
    remarks = [remark for name, added in additions.items() if (remark := added.restore(written[name]))]
    if not remarks and not had_backups:
        store.execute(f"drop schema if exists {PART}.{BACKUP}")
    store.execute(f"detach {PART}")
    _pad(part)
    return remarks


def _tables_to_save(store: Store) -> dict[str, Relation]:
    """Return the tables of the run by name, including views of an attached database; temporary ones are left out."""
    found = layout.list_relations(store, "memory").values()
    return {table.name: table for table in found if table.schema == MAIN and table.name != "page"}


def _write_tables(store: Store, meta: Mapping[str, str], taken: set[str]) -> dict[str, Relation]:
    """Write the tables, the views and `meta`, avoiding the `taken` keys; return the tables by name."""
    written = {"page": Relation(PART, MAIN, "page", {"number": "INTEGER", "bytes": "BLOB"})}
    written["meta"] = Relation(PART, MAIN, "meta", {"key": "VARCHAR", "value": "VARCHAR"})
    for name, table in _tables_to_save(store).items():
        written[name] = Relation(PART, DISPLACED if table.key in taken else MAIN, name, table.columns)
        if table.key in taken:
            store.execute(f"create schema if not exists {PART}.{DISPLACED}")
        store.execute(f"create table {written[name].sql} as from {table.sql}")
    created = _create_views(store, written, taken) if "finding" in written else []
    meta = {**meta, "layout": layout.encode_layout([*written.values(), *created])}
    store.execute(f"create table {PART}.meta (key varchar, value varchar)")
    store.insert(f"{PART}.meta", {"key": [*meta], "value": [*meta.values()]})
    return written


def _create_views(store: Store, tables: Mapping[str, Relation], taken: set[str]) -> list[Relation]:
    """Create the views of `pcmklog sql` for DuckDB's own shell, except those whose text is compressed."""
    scripts = {
        f"{views.SCHEMA}.{name}": script
        for name, script in views.load_view_scripts().items()
        if name not in views.OF_TEXT
    }
    keys = [key for key in scripts if key not in taken]
    with store.connection.cursor() as cursor:
        cursor.execute(f"create schema if not exists {PART}.{views.SCHEMA}")
        cursor.execute(f"use {PART}.{views.SCHEMA}")
        for key in keys:
            script = re.sub(rf"\b{MAIN}\.(\w+)", lambda name: tables[name[1]].key, scripts[key])
            cursor.execute(script.replace("create view", "create or replace view", 1))
    relations = layout.list_relations(store, PART)
    return [relations[key] for key in keys]


def _write_text(store: Store, part: Path, options: str = "") -> None:
    """Write the raw text, attaching the file anew with row groups of one batch, which are then written only once."""
    store.execute(f"detach {PART}")
    store.execute(f"attach {quote_path(part)} as {PART} (row_group_size {PAGES}{options})")
    store.execute(f"create table {PART}.page (number integer, bytes blob using compression uncompressed)")
    last = store.one("select coalesce(max(place + size), 0) as size from chunk")
    assert last is not None
    for first, batch in split_into_pages(store.frames, last.size):
        store.insert(f"{PART}.page", {"number": range(first, first + len(batch)), "bytes": batch})


def _pad(part: Path) -> None:
    """Extend the file to all its blocks: the first releases take it for truncated if free ones are cut off."""
    with duckdb.connect(str(part), read_only=True, config=NO_READ_AHEAD) as opened:
        size = opened.execute("select total_blocks * block_size from pragma_database_size()").fetchall()[0][0]
    if part.stat().st_size < HEADERS + size:
        os.truncate(part, HEADERS + size)


def _replace(part: Path, target: Path, before: os.stat_result) -> None:
    """Put the upgraded file in place of the old one, with its owner, and its mode unless everyone could read it."""
    if target.stat().st_mtime_ns != before.st_mtime_ns or _journal(target).exists():
        raise PcmklogError(f"The database {target} was changed during the upgrade, and stays as it is: try again.")
    with suppress(OSError):  # only root can give a file to another user
        os.chown(part, before.st_uid, before.st_gid)
    if not before.st_mode & 0o004:
        part.chmod(before.st_mode & 0o770)
    part.replace(target)


def _publish(part: Path, path: Path) -> None:
    try:
        os.link(part, path)  # unlike a rename it never takes the place of a file that appeared meanwhile
    except FileExistsError:
        raise
    except OSError:  # a file system without links
        if path.exists():
            raise FileExistsError(path) from None
        shutil.move(part, path)


# ---------------------------------------------------------------------- reading


def attach_database(
    store: Store, path: Path, messages: Sequence[Path] = (), given: Given | None = None, *, anew: bool = False
) -> SavedDatabase:
    """Attach a saved database read-only, and give the store those of its tables that are still up to date.

    Derived tables are left out if `given` differs from the saved clock options, and with `anew`.  Raises PcmklogError
    for a database that is damaged, not ours, or of a later format.
    """
    try:
        store.execute(f"attach {quote_path(path)} as {KEPT} (read_only)")
    except duckdb.Error as error:
        if IS_DUCKDB_1 and "newer version of DuckDB" in str(error):
            raise PcmklogError(
                f"The database {path} needs DuckDB 2, and this is {duckdb.__version__}: install that where the "
                "processor has AVX2, or analyse the bundle again."
            ) from error
        raise PcmklogError(f"The database {path} cannot be opened: {str(error).splitlines()[0]}") from error
    _check_whole(store, path)
    present = layout.list_relations(store, KEPT)
    meta = _checked_meta(store, path, present)
    own = layout.select_own_relations(present, meta)
    tables = {table.name: table for table in own.values() if not table.is_view}  # a view could do anything
    inputs = int(meta["inputs"]) if str(meta.get("inputs")).isdecimal() else 1  # earlier releases did not count them
    bundle = Bundle(meta["name"], kind=meta["kind"], links=json.loads(meta["links"]), inputs=inputs)
    today = fingerprints.compute_fingerprints(messages)
    before = _saved_clock_options(store, tables)
    said = _joined(before, given or Given())
    is_customised = bool(meta.get("own"))
    compared = ["code"] if is_customised or messages else [mark for mark in today if meta.get(mark) != ""]
    found = SavedDatabase(
        bundle, ReuseLevel.TEXT, said, tables, any(meta.get(mark) != today[mark] for mark in compared), is_customised
    )
    added = (table for key, table in present.items() if key not in own)
    found.user_tables = [table for table in added if table.schema == MAIN and not table.is_view]
    store.use(SavedFrames(store.connection, KEPT))
    if meta["reading"] != today["reading"] or meta["schema"] != today["schema"]:
        store.begin()
        _reread(store, bundle, tables)
    elif meta["deriving"] != today["deriving"] or said != before or anew:
        found.use = ReuseLevel.EVENTS
        store.begin()
        _expose(store, [tables["raw_event"], tables["raw_shape"], tables["chunk"]])
        _copy_raw(store, tables)
    else:
        found.use = ReuseLevel.ALL
        stale = {"meta", "page"} | (JUDGED if meta.get("findings") != today["findings"] else frozenset())
        _expose(store, [table for name, table in tables.items() if name not in stale])
        if "raw_event" in tables:  # the user may have dropped it to save space
            store.tune_for_queries()
    store.limit_memory()  # DuckDB would fill any limit with the pages of text that it has read
    return found


def attach_tables(store: Store, path: Path, names: Sequence[str]) -> None:
    """Give a bare store the tables that this very code has written with `copy_tables`."""
    store.execute(f"attach {quote_path(path)} as {KEPT} (read_only)")
    store.execute("; ".join(_write_alias(name, f"from {KEPT}.{quote_name(name)}") for name in names))
    store.tune_for_queries()


def expose_user_tables(store: Store, database: SavedDatabase) -> None:
    """Make the tables that the user added visible, for scripts and the user's rules; ours keep their names."""
    ours = {table.name for table in layout.list_relations(store, "memory").values()}
    ours |= {table.name for table in layout.list_relations(store, "temp").values()} | database.tables.keys() | JUDGED
    for table in database.user_tables:
        if table.name.lower() not in ours:
            store.execute(f"create temp view {quote_name(table.name)} as from {table.sql}")


def _expose(store: Store, tables: Sequence[Relation]) -> None:
    """Make saved tables visible under their names, in place of the store's empty ones."""
    existing = layout.list_relations(store, "memory")
    for table in tables:
        name = quote_name(table.name)
        if empty := existing.get(f"{MAIN}.{table.name}"):
            store.execute(f"drop {'view' if empty.is_view else 'table'} {name}")
        store.execute(_write_alias(table.name, table.select))


def _write_alias(name: str, query: str) -> str:
    """Return the statement that shows a saved table under its name; the notes are copied, for rules add to them."""
    return f"create {'table' if name == 'note' else 'view'} {quote_name(name)} as {query}"


def record_clock_options(store: Store, given: Given) -> None:
    """Fill the table `given` with the user's clock options, so that a saved database can apply them again."""
    rows = [("year", "", str(given.year))] if given.year is not None else []
    rows += [("zone", node, zone) for node, zone in given.zones.items()]
    rows += [("offset", node, repr(seconds)) for node, seconds in given.offsets.items()]
    store.execute("create table given (what varchar, node varchar, value varchar)")
    store.add_tuples("given", ("what", "node", "value"), rows)


def read_clock_options(store: Store) -> Given:
    """Return the clock options with which the store's tables were derived, including those of a saved database."""
    return _parse_clock_options(store.table("given"))


def _saved_clock_options(store: Store, tables: Mapping[str, Relation]) -> Given:
    return _parse_clock_options(store.rows(tables["given"].select) if "given" in tables else [])


def _parse_clock_options(rows: Sequence[Row]) -> Given:
    years = [int(row.value) for row in rows if row.what == "year"]
    zones = {row.node: row.value for row in rows if row.what == "zone"}
    return Given(max(years, default=None), zones, {row.node: float(row.value) for row in rows if row.what == "offset"})


def _joined(before: Given, now: Given) -> Given:
    """Merge clock options; those given now win."""
    year = before.year if now.year is None else now.year
    return Given(year, {**before.zones, **now.zones}, {**before.offsets, **now.offsets})


def _check_whole(store: Store, path: Path) -> None:
    size = store.one("from pragma_database_size() where database_name = ?", KEPT)
    # Free blocks at the end may be cut off: whoever opens the file to write, as with notes of his own, leaves some.
    if size is None or path.stat().st_size < HEADERS + size.used_blocks * size.block_size:
        raise PcmklogError(f"The database {path} is incomplete: its end is missing.")


def _read_meta(store: Store, database: str) -> dict[str, str]:
    return dict(store.connection.execute(f"select key, value from {database}.meta").fetchall())


def _checked_meta(store: Store, path: Path, present: Mapping[str, Relation]) -> dict[str, str]:
    """Return the table `meta`; raises PcmklogError unless the file is ours and of a format that we read."""
    known: dict[str, str] = {}
    if all(key in present and not present[key].is_view for key in ("main.meta", "main.page")):
        with suppress(duckdb.Error):
            known = _read_meta(store, KEPT)
    if not {"pcmklog", "name", "kind", "links", *fingerprints.MARKS} <= known.keys():
        raise PcmklogError(f"{path} is a DuckDB database, but was not written by pcmklog.")
    number = known.get("format", "1")
    if not number.isdigit() or int(number) > FORMAT:
        raise PcmklogError(
            f"The database {path} has format {number}, written by pcmklog {known['pcmklog']}; this release "
            f"({__version__}) reads formats up to {FORMAT}: use a newer pcmklog."
        )
    return known


def _copy_raw(store: Store, tables: Mapping[str, Relation]) -> None:
    for table in RAW:
        store.execute(f"insert into {table} by name {tables[table].select}")
    store.execute(ANEW)


def _reread(store: Store, bundle: Bundle, tables: Mapping[str, Relation]) -> None:
    """Give the bundle its members again, from the saved raw text; of binary files only the names are left."""
    sources = store.rows(f"{tables['source'].select} order by id")
    chunk_rows = store.rows(f"select source, place, size from {KEPT}.chunk order by source, first_line")
    chunks: dict[int, list[Row]] = group_rows(chunk_rows, "source")
    # The reader judges the formats anew; `restore_file_details` drops the other notes that it repeats.
    notes = f"select code, path, text from {KEPT}.note where code <> 'LOG004'"
    bundle.notes = [Note(*row) for row in store.rows(notes)]
    frames = store.frames
    bundle.bytes_total = sum(row.bytes or 0 for row in sources)
    bundle.members = (
        Member(
            source.path,
            source.bytes,
            source.mtime,
            open_pieces(_read_saved_text(bundle, frames, chunks.get(source.id, []), source.role)),  # type: ignore[arg-type]
            is_named=_may_have_been_named(source),
        )
        for source in sources
    )
    store.use(None)


def _may_have_been_named(source: Row) -> bool:
    """Return whether a saved file was used, and has a path such as those of the files that a user names."""
    was_used = source.role in ("log", "config") or source.format == STATUS_FORMAT
    return bool(was_used and source.path.count("/") <= 1)


def restore_file_details(store: Store) -> None:
    """Restore the file sizes and hashes that only the original files had, after their text was parsed again."""
    store.execute(
        f"update source set bytes = old.bytes, cut_lines = old.cut_lines, digest = old.digest, same_as = old.same_as "
        f"from {KEPT}.source old where old.id = source.id"
    )
    store.execute("create or replace table note as select distinct * from note")


def _read_saved_text(bundle: Bundle, frames: FrameSource, chunks: Sequence[Row], role: str) -> Iterator[bytes]:
    """Yield the text of a source.  A binary file was not stored, and a NUL makes it count as binary again."""
    if role == "binary":
        yield b"\0"
    for chunk in chunks:
        text = decompress_original(frames.read(chunk.place, chunk.size))
        bundle.count(len(text))
        yield text


def quote_path(path: Path) -> str:
    """Quote a path as a string literal for SQL."""
    return quote_text(str(path.absolute()))
