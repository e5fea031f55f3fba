"""The store: the tables of one bundle in a DuckDB database, and its raw text beside them.

Rows are inserted as columns (numpy arrays, then one `insert ... select`); `executemany` is some hundred times slower.
The tables are described in `sql/schema.sql` and `sql/derive.sql`, the manual of the rule author.
"""

import re
import shutil
import weakref
from bisect import bisect_left
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from functools import cached_property, partial
from importlib.resources import files
from itertools import repeat
from operator import attrgetter, itemgetter
from threading import Thread
from typing import TYPE_CHECKING, Any

import duckdb

from pcmklog.bundle.files import BULK_PATH, is_collected_non_log
from pcmklog.common.times import keep_dated_events
from pcmklog.database import atomic_write, tuning
from pcmklog.database.events import EVENT_TABLES, Place, SqlEventReader, match_kinds, open_events, select_events
from pcmklog.database.rawtext import FrameSource, FrameSpool, LineReader
from pcmklog.database.requirements import ROW_TAGS, Query, parse_needs_comments
from pcmklog.database.results import Results
from pcmklog.database.rows import flatten_if_few, group_rows, make_row_type, to_array
from pcmklog.database.source_paths import PathIndex
from pcmklog.database.statements import DEFINITION, find_changed_table, parse_if_single, parse_statements
from pcmklog.database.table_cache import TableCache
from pcmklog.database.wrapped_lines import MAX_PASTE_LINES, WholeLine, join_broken_lines
from pcmklog.model import COLUMNS, STATUS_FORMAT, Block, DatedEvent, Event, Evidence, Line, Note, Setting
from pcmklog.parsers import daemons
from pcmklog.words import IN_UTC, Zone

if TYPE_CHECKING:  # it takes longer to load than a bundle to be read, and only notebooks ask for it
    import pandas as pd

Row = Any
CHUNK_COLUMNS = (
    "source", "first_line", "lines", "first_year", "first_local", "first_zone",
    "last_year", "last_local", "last_zone", "place", "size", "signs",
)  # fmt: skip
Clock = tuple[int, float, int | None] | None  # a stamp as in the table raw_event: year, local seconds, zone
NO_STAMP = (None, None, None)
CHUNK_BATCH = 8192
EVENT_BATCH = 20_000
STREAMED_ROWS = 2048
MAX_CACHED_ROWS, MAX_CACHED_QUERIES = 1000, 100
IS_BULK = f"(role = 'text' and format is null and regexp_matches(path, '{BULK_PATH.pattern}'))"
"""The condition for the rows of `source` that are listed, shown and searched, but take no part in an analysis."""


class Store:
    """One analysed bundle.  `rows` returns named tuples, `events` the events of some kinds in order of time.

    `zone` is the time zone in which this analysis shows times; the tables are in UTC.
    """

    def __init__(self, *, bare: bool = False) -> None:
        """With `bare` there are no tables until a saved database supplies them, or `begin` creates them."""
        self._bare = bare
        self._memory = tuning.MemoryLimit()
        self._is_large = False  # whether its queries use threads and much memory
        self._cache = TableCache()
        self._reader: SqlEventReader | None = None
        # A small insert costs more than its rows, so the rows of blocks are buffered.
        self._chunks: list[tuple[object, ...]] = []
        self._raw_events: dict[str, list[object]] = {name: [] for name in ("source", *COLUMNS)}
        self._settings: dict[str, list[object]] = {name: [] for name in (*Setting._fields, "source")}
        self._spool = FrameSpool()
        self.frames: FrameSource = self._spool
        self.zone = IN_UTC
        self.range_zone: Zone | None = None  # of a typed time range, if that is not read in the display zone
        self.cluster_shell: str | None = None  # the user's choice of pcs or crmsh, for advice
        self.links: Mapping[str, str] = {}  # the links among the files of the bundle; a `part` uses its parent's
        self.parent: Store | None = None  # of a `part`
        self.cached_results: dict[object, Any] = {}  # by function; see `once`
        self.results = Results()  # see `once_per_bundle`; they outlast `close`
        self._background: tuple[Thread, duckdb.DuckDBPyConnection] | None = None
        self.relations: dict[str, str] = {}
        """What `execute` has created, by name: `table` or `view`.

        An analysis must not ask DuckDB's catalogue instead, because that fails for a moment when a full disk ends
        the writing of the cache entry.
        """
        self.temporary_tables: set[str] = set()  # those that are made on demand, and have to be made only once

    @cached_property
    def connection(self) -> duckdb.DuckDBPyConnection:
        """The database, opened on first use; that of a large bundle has threads, so the process must not fork then."""
        folder = atomic_write.make_temporary_folder()
        weakref.finalize(self, shutil.rmtree, folder, ignore_errors=True)
        self.connection = tuning.connect(folder)  # set here already, because creating the tables uses it
        if not self._bare:
            self._create_tables()
        return self.connection

    def begin(self) -> None:
        """Create the first tables of a bare store."""
        if self._bare:
            self._bare = False
            self._create_tables()

    def close(self) -> None:
        """Free the tables and what was read from them now, whoever still refers to the store."""
        self.join_background()
        self._invalidate("")
        self.cached_results.clear()
        vars(self).pop("_texts", None)
        self.connection.close()

    @contextmanager
    def use_zone(self, zone: Zone) -> Iterator[None]:
        """Use another display zone in a block.  Earlier results are set aside, because their sentences have times."""
        before = self.zone, self.cached_results, self.results
        self.zone, self.cached_results, self.results = zone, {}, Results()
        try:
            yield
        finally:
            self.zone, self.cached_results, self.results = before

    def read_in_background(self, read: Callable[[duckdb.DuckDBPyConnection], None]) -> None:
        """Call a function in a thread, with a cursor whose transaction sees the tables as they are now."""
        cursor = self.connection.cursor()
        cursor.execute("begin; select count(*) from source").fetchall()  # the first read fixes what it sees
        thread = Thread(target=read, args=(cursor,))
        with suppress(RuntimeError):  # the limit on threads is reached
            thread.start()
            self._background = thread, cursor

    def join_background(self, *, interrupt: bool = False) -> None:
        """Wait for the end of `read_in_background`."""
        if self._background:
            thread, cursor = self._background
            if interrupt:
                cursor.interrupt()
            thread.join()
            cursor.close()
            self._background = None

    def _create_tables(self) -> None:
        self.script("schema")
        known = daemons.get_roles()
        self.insert(
            "daemon",
            {"name": [*known], "role": [*known.values()], "family": [daemons.get_family(name) for name in known]},
        )

    def part(self, schema: str) -> Store:
        """Create a store in another schema of this database; it reads our tables as `main.<table>`, and our text."""
        other = Store()
        other.parent = self
        other.connection = self.connection.cursor()
        other.execute(f"create schema {schema}")
        other.execute(f"set schema = '{schema}'")
        other.frames, other.zone, other._memory = self.frames, self.zone, self._memory
        other.cluster_shell = self.cluster_shell
        other._create_tables()
        other.tune_for_queries()
        return other

    def tune_for_queries(self) -> None:
        """Set memory, threads and optimizers after loading."""
        (count,) = self._run("select count(*) from raw_event").fetchall()[0]
        tuning.tune_for_queries(self.connection, self._memory, count)
        self._is_large = count > tuning.ROW_GROUP

    def release_memory(self) -> None:
        """Give back what finished queries have freed.  DuckDB keeps some 50 MB of that for a large bundle."""
        if self._is_large:
            self._memory.renew(self.connection)

    def limit_memory(self) -> None:
        """Lower the limit on memory to that for loading, until `tune_for_queries`."""
        self._memory.apply(self.connection, tuning.LOADING_MEMORY)

    def _run(self, sql: str | duckdb.Statement, values: Sequence[object] = ()) -> duckdb.DuckDBPyConnection:
        return self._memory.execute(self.connection, parse_if_single(self.connection, sql), values)

    # ------------------------------------------------------------------ writing

    def script(self, name: str) -> None:
        """Run the statements of `sql/<name>.sql`."""
        self.execute(files("pcmklog.database").joinpath("sql", f"{name}.sql").read_text("utf-8"))

    def execute(self, query: str | Query, *values: object) -> None:
        """Run statements and discard their results; `values` are the parameters of the last one."""
        if isinstance(query, Query) and not self._meets_requirements(query):
            return
        statements = parse_statements(self.connection, query.sql if isinstance(query, Query) else query)
        for statement in statements:
            sql = statement.query
            if self._meets_requirements(sql):
                self._run(statement, values if statement is statements[-1] else ())
                self._invalidate(find_changed_table(sql), sql)
                if defined := DEFINITION.match(sql):
                    self._note_definition(*defined.groups())

    def _note_definition(self, verb: str, kind: str, name: str) -> None:
        if verb == "create":
            self.relations[name] = kind
        else:
            self.relations.pop(name, None)

    def drop(self, name: str) -> None:
        """Drop a table if there is one, or the view that stands for it where a saved database is attached."""
        if kind := self.relations.get(name):
            self.execute(f"drop {kind} {name}")

    def _invalidate(self, table: str, statement: str = "") -> None:
        """Forget what was read from a table that has changed; "" stands for any table."""
        self._cache.invalidate(table, statement)
        if not table or table in EVENT_TABLES:
            self._reader = None

    def insert(self, table: str, columns: Mapping[str, Sequence[object]]) -> None:
        """Append rows given as columns of equal length; the keys are columns of the table."""
        if not columns or not len(next(iter(columns.values()))):
            return
        names = ", ".join(f'"{name}"' for name in columns)
        if few := flatten_if_few(columns):
            row = f"({', '.join('?' for _ in columns)})"
            self._run(f"insert into {table} ({names}) values {', '.join([row] * (len(few) // len(columns)))}", few)
        else:
            self.connection.register("batch", {name: to_array(name, values) for name, values in columns.items()})
            self._run(f"insert into {table} by name select {names} from batch")
            self.connection.unregister("batch")
        self._invalidate(table)
        if table == "source":
            self._invalidate("chunk")  # see `has_bulk_files`
        self._cache.get(table, "any", lambda: True)

    def add(self, table: str, rows: Sequence[Row]) -> None:
        """Append named tuples whose fields are columns of the table."""
        if rows:
            self.add_tuples(table, rows[0]._fields, rows)

    def add_tuples(self, table: str, names: Sequence[str], rows: Sequence[Sequence[object]]) -> None:
        """Append rows that have a value for each of the named columns."""
        if rows:
            self.insert(table, dict(zip(names, zip(*rows, strict=True), strict=True)))

    def add_block(self, source: int, block: Block, first: Clock = None, last: Clock = None) -> None:
        """Store the raw text of a block, the events found in it, and its first and last stamp."""
        place = self._spool.append(block.z)
        times = *(first or NO_STAMP), *(last or NO_STAMP)
        row = (source, block.first_line, block.lines, *times, place, len(block.z), block.signs)
        self._chunks.append(row)
        if found := block.columns.get("line"):
            self._raw_events["source"].extend([source] * len(found))
            for name in COLUMNS:
                self._raw_events[name].extend(block.columns[name])
        if len(self._chunks) >= CHUNK_BATCH or len(self._raw_events["line"]) >= EVENT_BATCH:
            self._flush_full_batch()

    def use(self, frames: FrameSource | None) -> None:
        """Read the raw text from other frames, or with None from those of `add_block` again."""
        self.frames = self._spool if frames is None else frames

    def flush(self) -> None:
        """Insert the buffered rows."""
        self._spool.flush()
        self.add_tuples("chunk", CHUNK_COLUMNS, self._chunks)
        self._chunks = []
        for table, columns in (("raw_event", self._raw_events), ("setting", self._settings)):
            self.insert(table, columns)
            for values in columns.values():
                values.clear()

    def _flush_full_batch(self) -> None:
        self.limit_memory()
        self.flush()

    def add_settings(self, source: int, settings: Sequence[Setting]) -> None:
        """Store the settings of one configuration file; like blocks, they are in the table after `flush`."""
        for place, name in enumerate(Setting._fields):
            self._settings[name].extend(map(itemgetter(place), settings))
        self._settings["source"].extend([source] * len(settings))
        if len(self._settings["source"]) >= EVENT_BATCH:
            self._flush_full_batch()

    def add_notes(self, notes: Iterable[Note]) -> None:
        """Store notes on what could not be read."""
        self.add("note", [*notes])

    # ------------------------------------------------------------------ reading

    def has(self, *names: str) -> bool:
        """Return whether the store has any of these: `cib.emptied`, `child.*`, `life`, `life:killed`.

        They are kinds of events, subjects, tables with rows, and tagged rows; see `requirements.py`.
        """
        return any(map(self._has_one, names))

    def _has_one(self, name: str) -> bool:
        table, _, tag = name.partition(":")
        if tag:
            return tag in self._cache.get(table, "tags", lambda: self._collect_tags(table))
        if "." not in name:
            return bool(self._cache.get(name, "any", lambda: self._run(f"select 1 from {name} limit 1").fetchall()))
        return bool(match_kinds(self._events.kinds, [name]))

    def _collect_tags(self, table: str) -> set[str | None]:
        if table == "setting" and not self.has(table):
            return set()
        rows = self.rows("select distinct file from setting") if table == "setting" else self.table(table)
        return {tag for row in rows for tag in ROW_TAGS[table](row)}

    def _meets_requirements(self, query: str | Query) -> bool:
        if isinstance(query, Query):
            return all(self.has(*names) for names in query.requirements)
        return all(map(self._meets_comment, parse_needs_comments(query)))

    def _meets_comment(self, names: Sequence[str]) -> bool:
        try:
            return self.has(*names)
        except duckdb.CatalogException, duckdb.ParserException:  # a word that is no table: an ordinary comment
            return True

    def table(self, name: str) -> tuple[Row, ...]:
        """Return all rows of a small table (`node`, `life`, `source`) in the order of insertion, from a cache."""
        found: tuple[Row, ...] = self._cache.get(name, "rows", lambda: (*self._fetch_rows(f"from {name}"),))
        return found

    @property
    def has_bulk_files(self) -> bool:
        """Whether a source is a bulk file.  It is cached with the chunks, since no update of `source` changes it."""
        return bool(
            self._cache.get("chunk", "bulk", lambda: self.rows(f"select id from source where {IS_BULK} limit 1"))
        )

    @property
    def sources(self) -> Sequence[Row]:
        """The rows of `source` without the bulk files, from a cache."""
        if not self.has_bulk_files:
            return self.table("source")
        query = f"from source where not {IS_BULK}"
        found: Sequence[Row] = self._cache.get("source", "analysed", lambda: (*self._fetch_rows(query),))
        return found

    @property
    def chunks(self) -> Sequence[Row]:
        """The rows of `chunk` without those of bulk files, from a cache."""
        if not self.has_bulk_files:
            return self.table("chunk")
        query = f"from chunk anti join (select id as source from source where {IS_BULK}) using (source) order by place"
        found: Sequence[Row] = self._cache.get("chunk", "analysed", lambda: (*self._fetch_rows(query),))
        return found

    def find_source(self, source: int) -> Row:
        """Return the row of `source` with an id, also that of a bulk file; None if there is none."""
        usual = self._cache.get("source", "by id", lambda: {row.id: row for row in self.sources})
        if source in usual:
            return usual[source]
        return self._cache.get("source", "all by id", lambda: {row.id: row for row in self.table("source")}).get(source)

    def find_sources(self, path: re.Pattern[str]) -> Sequence[Row]:
        """Return those `sources` in whose path an expression is found, from a cache."""
        index: PathIndex = self._cache.get("source", "paths", lambda: PathIndex(self.sources))
        found: Sequence[Row] = self._cache.get("source", f"path {path.pattern}", lambda: index.select(path))
        return found

    def arrays(self, query: str) -> list[Any]:
        """Return the columns of a query, which must have no nulls, as numpy arrays."""
        return [*self._run(query).fetchnumpy().values()]

    def rows(self, query: str | Query, *values: object) -> list[Row]:
        """Return the rows of a query as named tuples; none, without running it, if its requirements are not met."""
        if not self._meets_requirements(query):
            return []
        return self._fetch_rows(query.sql if isinstance(query, Query) else query, values)

    def stream_rows(self, query: Query, *values: object) -> Iterator[Row]:
        """Yield the `rows` of a query without holding them all.  No other statement may run before the last row."""
        if not self._meets_requirements(query):
            return
        cursor = self._run(query.sql, values)
        row_type = make_row_type(tuple(column[0] for column in cursor.description or ()))
        while batch := cursor.fetchmany(STREAMED_ROWS):
            yield from map(tuple.__new__, repeat(row_type), batch)

    def cached_rows(self, table: str, query: str | Query, *values: object) -> list[Row]:
        """Return the `rows` of a query that reads only one table; few are kept until that changes."""
        key = repr((query.sql if isinstance(query, Query) else query, values))
        known: dict[str, list[Row]] = self._cache.get(table, "queries", dict)
        rows = known[key] if key in known else self.rows(query, *values)
        if len(rows) <= MAX_CACHED_ROWS and len(known) < MAX_CACHED_QUERIES:
            known[key] = rows
        return [*rows]

    def _fetch_rows(self, sql: str, values: Sequence[object] = ()) -> list[Row]:
        cursor = self._run(sql, values)
        columns = tuple(column[0] for column in cursor.description or ())
        found = cursor.fetchall()
        # Creating the class takes 0.2 ms, and its `_make` twice as long as this.
        return [*map(tuple.__new__, repeat(make_row_type(columns)), found)] if found else []

    def frame(self, query: str, *values: object) -> "pd.DataFrame":  # noqa: UP037 - `inspect.signature` would look for pd
        """Return the rows of a query as a pandas data frame."""
        return self._run(query, values).df()

    def one(self, query: str | Query, *values: object) -> Row | None:
        """Return the first row of a query, or None."""
        found = self.rows(query, *values)
        return found[0] if found else None

    @property
    def _events(self) -> SqlEventReader:
        if self._reader is None:
            # A weak reference: without a cycle the database and its files go as soon as nobody uses the store.
            self._reader = open_events(partial(Store._run, weakref.proxy(self)))
        return self._reader

    def events(self, *kinds: str, node: str | None = None) -> Iterator[Event]:
        """Yield the events of these kinds in order of time: all if none is named, a whole subject for `child.*`."""
        yield from self._events.of_kinds(kinds, node)

    def dated_events(self, *kinds: str, node: str | None = None) -> list[DatedEvent]:
        """Return those `events` that have a time."""
        return keep_dated_events(self._events.of_kinds(kinds, node))

    def events_where(self, condition: str, *values: object) -> Iterator[Event]:
        """Yield the events for which an SQL condition over the table `event` holds, in order of time."""
        return select_events(self._run, condition, *values)

    def event(self, event_id: int) -> Event:
        """Return the event with this id; raise KeyError if there is none."""
        return self.known([event_id])[event_id]

    def known(self, ids: Collection[int]) -> dict[int, Event]:
        """Return the events with these ids, as far as they exist."""
        return self._events.with_ids(ids)

    def setting(self, file: str, path: str, node: str | None = None) -> Row | None:
        """Return a setting: of the node if it has such a file, else of a file of the whole cluster."""
        found = self._cache.get("setting", f"paths {file}", lambda: group_rows(self.settings(file), "path")).get(
            path, ()
        )
        return next((row for row in found if row.node in (node, None)), None)

    def settings(self, file: str, pattern: str = "%", node: str | None = None) -> list[Row]:
        """Return the settings whose path is like the SQL pattern (`service[%].ver`), of one node or of all."""
        query = "from setting where file = ? and path like ? order by node, source, line, path"
        if not self.has(f"setting:{file}"):
            return []
        found = self._cache.get("setting", f"{file} {pattern}", lambda: self.rows(query, file, pattern))
        return [row for row in found if node in (None, row.node)]

    # ------------------------------------------------------------------ raw text

    def raw_lines(self, source: int, first: int, last: int) -> list[str]:
        """Return the lines `first` to `last` of a source (from 1, both included) as they are in the bundle."""
        if not self._texts.has_source(source) and (row := self.find_source(source)) and BULK_PATH.search(row.path):
            self._texts.add_chunks(self._cache.get("chunk", "by source", self._group_chunks).get(source, ()))
        return self._texts.lines(self.frames, source, first, last)

    def forget_text(self) -> None:
        """Free the text that `raw_lines` has kept at hand, for a reader that goes through many files once."""
        self._texts.forget_text()

    def is_binary_journal(self, source: int) -> bool:
        """Return whether the lines of a source were made from the entries of a binary journal."""
        row = self.find_source(source)
        return bool(row.format == "syslog-rfc5424" and ".journal" in row.path.rpartition("/")[2])

    def quote_lines(self, source: int, first: int, last: int) -> list[str]:
        """Return `raw_lines` for a reader: those of a binary journal as journalctl prints them."""
        return self.quote_texts(source, self.raw_lines(source, first, last))

    def quote_texts(self, source: int, lines: list[str]) -> list[str]:
        """Return some lines of a source in the form of `quote_lines`."""
        if not self.is_binary_journal(source):
            return lines
        from pcmklog.parsers.journal.fields import quote_entry  # noqa: PLC0415 - few bundles have one

        return [*map(quote_entry, lines)]

    def whole_lines(self, source: int) -> Sequence[WholeLine]:
        """Return the lines of a short text, with those joined that were wrapped; none for a long one."""
        found: Sequence[WholeLine] = self._cache.get("source", f"whole {source}", lambda: self._join_lines(source))
        return found

    def _join_lines(self, source: int) -> list[WholeLine]:
        row = self.find_source(source)
        if row.lines > MAX_PASTE_LINES:
            return []
        has_status = row.format == STATUS_FORMAT or (row.role == "log" and row.continued + row.unknown > 0)
        raw = self.raw_lines(source, 1, row.lines)
        return join_broken_lines(raw, has_status=has_status, may_be_copy=not is_collected_non_log(row.path))

    def find_line_parts(self, source: int, line: int) -> range:
        """Return the numbers of all lines that hold the same wrapped line as this one, or only its own."""
        whole = self._find_whole_line(source, line)
        return range(whole.first, whole.last + 1) if whole else range(line, line + 1)

    def _read_whole_line(self, source: int, line: int) -> str:
        """Return a line as it stands, or with all its parts if it was wrapped."""
        whole = self._find_whole_line(source, line)
        return whole.text if whole else next(iter(self.quote_lines(source, line, line)), "")

    def _find_whole_line(self, source: int, line: int) -> WholeLine | None:
        row = self.find_source(source)
        may_be_wrapped = row.format == STATUS_FORMAT or (row.role == "log" and row.parsed < row.lines)
        lines = self.whole_lines(source) if may_be_wrapped else ()
        at = bisect_left(lines, line, key=attrgetter("last"))
        return lines[at] if at < len(lines) and lines[at].first <= line else None

    def _group_chunks(self) -> Mapping[int, list[Row]]:
        return group_rows(self.table("chunk"), "source")

    @cached_property
    def _texts(self) -> LineReader:
        return LineReader(self.chunks)

    def _find_places(self, proofs: Sequence[int | Line]) -> list[list[Place]]:
        """Return the lines of each proof, the best first."""
        events = [proof for proof in proofs if not isinstance(proof, Line)]
        witnesses = self._events.witnesses(events) if events else {}
        return [self._place_line(proof) if isinstance(proof, Line) else witnesses.get(proof, []) for proof in proofs]

    def _place_line(self, line: Line) -> list[Place]:
        file = self.find_source(line.source)
        return [(file.id, file.path, file.node, line.line, file.first_line)] if file else []

    def places(self, events: Iterable[int | None]) -> dict[int, tuple[str, int]]:
        """Return the file and the line number of the best witness of each event."""
        ids = [event for event in events if event is not None]
        found = zip(ids, self._find_places(ids), strict=True)
        return {event: (path, first + line - 1) for event, places in found for _, path, _, line, first in places[:1]}

    def locate_lines(self, proofs: Sequence[int | Line]) -> list[Evidence | None]:
        """Return the best line of each proof without its text, which would have to be unpacked."""
        return [
            next((Evidence(node, path, first + line - 1, "") for _, path, node, line, first in places), None)
            for places in self._find_places(proofs)
        ]

    def evidence(self, proof: int | Line, node: str | None = None) -> list[Evidence]:
        """Return the log lines behind an event id (all witnesses) or a line address."""
        return self.evidences([proof], node)[0]

    def evidences(
        self, proofs: Sequence[int | Line], node: str | None = None, most: int | None = None
    ) -> list[list[Evidence]]:
        """Return the log lines of several proofs with one query; of each the best `most`.  Wrapped ones are whole."""
        chosen = [places[:most] for places in self._find_places(proofs)]
        # In the order of the text, so that each part of it is unpacked once.
        wanted = sorted({(source, line) for places in chosen for source, _, _, line, _ in places})
        texts = {place: self._read_whole_line(*place) for place in wanted}
        return [
            [
                Evidence(owner or node, path, first + line - 1, texts[source, line])
                for source, path, owner, line, first in places
            ]
            for places in chosen
        ]
