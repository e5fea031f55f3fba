"""The store: everything after the front end is rows in one DuckDB database; the raw text stands beside it.

Rows go in as columns (numpy arrays, then one `insert ... select`); `executemany` is some hundred times slower.
The tables are described in `sql/schema.sql` and `sql/derive.sql`, the manual of the rule author.
"""

from __future__ import annotations

import shutil
import weakref
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from importlib.resources import files
from typing import TYPE_CHECKING, Any

from pcmklog import daemons
from pcmklog.database import whole
from pcmklog.database.engine import available, duckdb
from pcmklog.database.rawtext import Frames, Spool
from pcmklog.database.rows import (
    Few,
    Place,
    among,
    as_event,
    by_event,
    chosen,
    column,
    extended,
    few_values,
    grouped,
    row_type,
)
from pcmklog.database.small import WORDS, Small
from pcmklog.database.statements import changed, needs, parsed, single
from pcmklog.database.texts import Texts
from pcmklog.model import COLUMNS, Block, Event, Evidence, Line, Note, Setting
from pcmklog.words import IN_UTC

if TYPE_CHECKING:  # it takes longer to load than a bundle to be read, and only notebooks ask for it
    import pandas as pd

Row = Any
EVENT_COLUMNS = "id, node, ts, logged, daemon, subsystem, pid, kind, level, text, fields, source, line"
CHUNK_COLUMNS = (
    "source", "first_line", "lines", "first_year", "first_local", "first_zone",
    "last_year", "last_local", "last_zone", "place", "size", "signs",
)  # fmt: skip
WITNESSES = """
select w.event, s.id, s.path, coalesce(e.node, s.node) as node, w.line, s.first_line
from witness w join source s on s.id = w.source join event e on e.id = w.event {} order by w.rank, s.path, w.line
"""
Clock = tuple[int, float, int | None] | None  # a stamp as in the table raw_event: year, local seconds, zone
UNKNOWN = (None, None, None)
MEMORY = "160MB"  # of the tables while a bundle is read, which may be of any size
ROOMY = 400_000_000  # bytes while it is asked: a million events, and not each query reads them from the disk
PER_EVENT = 600  # bytes beyond that, up to a third of the machine's: else time grows faster than the events
FEW_TO_PLAN = 3000  # events for which statements run as they stand; with 12,000 that takes longer, with 40,000 for ever
ROW_GROUP = 122_880  # rows that DuckDB never shares out among threads
FEW_EVENTS = 20_000  # that are asked for once and looked up from then on: a statement costs 2 ms, whatever it finds
FEW_ROWS, MOST_ROWS = 1000, 200_000  # of an answer that is remembered, and of all of them
TOLD = ("", "event", "witness", "source")  # tables that events are read from; "" stands for any
CHUNK_BATCH = 512
EVENT_BATCH = 20_000


class Store:
    """One analysed bundle.  `rows` gives named tuples, `events` the events of some kinds in the order of time."""

    def __init__(self, *, bare: bool = False) -> None:
        """With `bare` there are no tables until a kept database gives them, or `begin` makes them."""
        self._bare = bare
        self._memory, self._beyond = MEMORY, False
        self._answers: dict[tuple[str, str], list[Row]] = {}  # what was asked since tables changed
        self._remembered = 0  # rows in them
        self._few: Few | None = None  # all events, if there are no more
        self._places: dict[int, list[Place]] | None = None  # where they stand
        # Small inserts cost more than their rows: what blocks give is held back until it is worth one.
        self._chunks: dict[str, list[object]] = {name: [] for name in CHUNK_COLUMNS}
        self._events: dict[str, list[object]] = {name: [] for name in ("source", *COLUMNS)}
        self._spool = Spool()
        self.frames: Frames = self._spool
        self._small = Small()
        self.zone = IN_UTC

    @cached_property
    def connection(self) -> duckdb.DuckDBPyConnection:
        """The database, opened when it is first used: it has threads from then on, and no process can be forked."""
        # What does not fit into MEMORY goes to a folder of ours.
        folder = whole.temporary_folder()
        weakref.finalize(self, shutil.rmtree, folder, ignore_errors=True)
        opened = duckdb.connect(":memory:", config={"temp_directory": folder, "memory_limit": MEMORY})
        self.__dict__["connection"] = opened  # the first tables are made through it
        opened.execute("set threads = 2; set preserve_insertion_order = true;")
        opened.execute("set enable_progress_bar = false;")  # a notebook would get one for each query
        # It takes a list that is handed in for a single row, and would compare each of its rows with each event.
        opened.execute("set global asof_loop_join_threshold = 0")
        if not self._bare:
            self._begin()
        return opened

    def begin(self) -> None:
        """Makes the first tables if they are not there."""
        if self._bare:
            self._bare = False
            self._begin()

    def _begin(self) -> None:
        self.script("schema")
        known = daemons.names()
        self.insert(
            "daemon", {"name": [*known], "role": [*known.values()], "family": [daemons.family(name) for name in known]}
        )

    def part(self, schema: str) -> Store:
        """A store with tables of its own beside ours, which it reads as `main.<table>`, and with the same raw text."""
        other = Store()
        other.__dict__["connection"] = self.connection.cursor()
        other.execute(f"create schema {schema}")
        other.execute(f"set schema = '{schema}'")
        other.frames, other.zone = self.frames, self.zone
        other._begin()
        other.roomy()
        return other

    # ------------------------------------------------------------------ filling

    def script(self, name: str) -> None:
        """Runs the statements of `sql/<name>.sql`."""
        text = files("pcmklog.database").joinpath("sql", f"{name}.sql").read_text("utf-8")
        for statement in parsed(self.connection, text):
            self._execute(statement)

    def _execute(self, statement: duckdb.Statement, values: Sequence[object] = ()) -> None:
        text = statement.query
        if self._worth(text):
            self._run(statement, values)
            self._changed(changed(text), text)

    def _worth(self, query: str) -> bool:
        return all(self.has(*names) for names in needs(query))

    def _run(self, query: str | duckdb.Statement, values: Sequence[object] = ()) -> duckdb.DuckDBPyConnection:
        """Runs a statement; one that cannot do with the memory allowed is run again with what the machine has."""
        if self._beyond:
            self._allow(self._memory)
        query = single(self.connection, query)
        try:
            return self.connection.execute(query, list(values))
        except duckdb.OutOfMemoryException:
            self.connection.execute("reset memory_limit")
            self._beyond = True
            return self.connection.execute(query, list(values))

    def _allow(self, memory: str) -> None:
        """How much memory the tables may take from now on, or from when a statement that needs more is done."""
        self._memory = memory
        try:
            self.connection.execute(f"set memory_limit = '{memory}'")
            self._beyond = False
        except duckdb.OutOfMemoryException:
            self._beyond = True

    def roomy(self) -> None:
        """Everything is read, and will be asked for again and again."""
        (count,) = self._run("select count(*) from raw_event").fetchall()[0]
        wanted = count * PER_EVENT
        self._allow(f"{max(ROOMY, min(wanted, available() // 3)) if wanted > ROOMY else ROOMY}B")
        if count <= ROW_GROUP:
            self._run("set threads = 1")
        if count <= FEW_TO_PLAN:  # to plan a statement well takes longer than to run it
            # Only where conditions belong is still found out: joins that have theirs in `where` would be products.
            steps = self._run("select string_agg(name, ',') from duckdb_optimizers() where name <> 'filter_pushdown'")
            self._run(f"set disabled_optimizers = '{(steps.fetchone() or ('',))[0]}'")

    def insert(self, table: str, columns: Mapping[str, Sequence[object]]) -> None:
        """Appends rows given as columns of equal length; the names are columns of the table."""
        if not columns or not len(next(iter(columns.values()))):
            return
        names = ", ".join(f'"{name}"' for name in columns)
        if few := few_values(columns):
            row = f"({', '.join('?' for _ in columns)})"
            self._run(f"insert into {table} ({names}) values {', '.join([row] * (len(few) // len(columns)))}", few)
        else:
            self.connection.register("batch", {name: column(name, values) for name, values in columns.items()})
            self._run(f"insert into {table} by name select {names} from batch")
            self.connection.unregister("batch")
        self._changed(table)

    def add(self, table: str, rows: Sequence[Row]) -> None:
        """Appends named tuples whose fields are columns of the table."""
        if rows:
            self.insert(table, dict(zip(rows[0]._fields, zip(*rows, strict=True), strict=True)))

    def add_block(self, source: int, block: Block, first: Clock = None, last: Clock = None) -> None:
        """Keeps the raw text of a block, the events found in it, and its first and last stamp."""
        place = self._spool.append(block.z)
        times = *(first or UNKNOWN), *(last or UNKNOWN)
        row = (source, block.first_line, block.lines, *times, place, len(block.z), block.signs)
        for name, value in zip(self._chunks, row, strict=True):
            self._chunks[name].append(value)
        found = block.columns.get("line", [])
        self._events["source"].extend([source] * len(found))
        for name in COLUMNS if found else ():
            self._events[name].extend(block.columns[name])
        if len(self._chunks["place"]) >= CHUNK_BATCH or len(self._events["line"]) >= EVENT_BATCH:
            self.flush()

    def use(self, frames: Frames | None) -> None:
        """Takes the raw text from somewhere else (None: back to what `add_block` was given)."""
        self.frames = self._spool if frames is None else frames

    def flush(self) -> None:
        """Writes what is still held back."""
        for table, columns in (("chunk", self._chunks), ("raw_event", self._events)):
            self.insert(table, columns)
            for values in columns.values():
                values.clear()

    def add_settings(self, source: int, settings: Iterable[Setting]) -> None:
        """Keeps the values of one configuration file."""
        self.add("setting", [extended(setting, source=source) for setting in settings])

    def add_notes(self, notes: Iterable[Note]) -> None:
        """Keeps what could not be read."""
        self.add("note", [*notes])

    # ------------------------------------------------------------------ asking

    def execute(self, query: str, *values: object) -> None:
        """Runs a statement whose result nobody wants."""
        statements = parsed(self.connection, query)
        for statement in statements:
            self._execute(statement, values if statement is statements[-1] else ())

    def _changed(self, table: str, statement: str = "") -> None:
        """A table is other than it was: what was asked is asked again, events only where they may have changed."""
        self._answers.clear()
        self._small.changed(table, statement)
        self._remembered = 0
        if table in TOLD:
            self._few = self._places = None

    def has(self, *names: str) -> bool:
        """Whether there are events of a kind (`child.*`: of a whole subject) or rows: `life`, `life:killed` (WORDS)."""
        return any(map(self._has, names))

    def _has(self, name: str) -> bool:
        table, _, word = name.partition(":")
        if word:
            return word in self._small.get(table, "words", lambda: self._words(table))
        if "." not in name:
            return bool(self._small.get(name, "any", lambda: self.rows(f"select 1 as one from {name} limit 1")))
        return bool(among(self._kinds, [name]))

    def _words(self, table: str) -> set[str | None]:
        rows = self.rows("select distinct file from setting") if table == "setting" else self.table(table)
        return {word for row in rows for word in WORDS[table](row)}

    @property
    def _kinds(self) -> Collection[str]:
        return self._few_events().by_kind or self._small.get(
            "event", "kinds", lambda: {row.kind for row in self.rows("select distinct kind from event")}
        )

    def table(self, name: str) -> tuple[Row, ...]:
        """All rows of a small table (`node`, `life`, `source`) in the order in which they were added; read once."""
        found: tuple[Row, ...] = self._small.get(name, "rows", lambda: (*self._fetched(f"from {name}"),))
        return found

    def _fetched(self, query: str, values: Sequence[object] = ()) -> list[Row]:
        cursor = self._run(query, values)
        return [*map(row_type(tuple(column[0] for column in cursor.description or ())), cursor.fetchall())]

    def arrays(self, query: str) -> list[Any]:
        """The columns of a query, which has no nulls, as arrays of numpy."""
        return [*self._run(query).fetchnumpy().values()]

    def rows(self, query: str, *values: object) -> list[Row]:
        """The rows of a query as named tuples; one that begins with `-- needs cib.emptied` is not run without such."""
        key = (query, repr(values))
        found = self._answers.get(key)
        if found is None and not self._worth(query):
            found = self._answers[key] = []
        if found is None:
            found = self._fetched(query, values)
            if len(found) <= FEW_ROWS and self._remembered + len(found) < MOST_ROWS:
                self._answers[key] = found
                self._remembered += len(found) + 1
        return [*found]

    def frame(self, query: str, *values: object) -> pd.DataFrame:
        """The rows of a query as a data frame of pandas."""
        return self._run(query, values).df()

    def one(self, query: str, *values: object) -> Row | None:
        """The first row of a query, or None."""
        found = self.rows(query, *values)
        return found[0] if found else None

    def events(self, *kinds: str, node: str | None = None) -> Iterator[Event]:
        """The events of these kinds (all kinds when none is named; `child.*` for a whole subject), in order of time."""
        if few := self._few_events().by_kind:
            yield from chosen(few, kinds, node)
            return
        there = among(self._kinds, kinds)
        if not there:
            return
        whose, values = ("", []) if node is None else (" and node = ?", [node])
        yield from self.events_where(f"kind in (select unnest(?::varchar[])){whose}", there, *values)

    def _few_events(self) -> Few:
        """All events; none where they are many."""
        if self._few is None:
            found = self._run("select count(*) from event").fetchone()
            self._few = Few(self.events_where("true") if found and found[0] <= FEW_EVENTS else ())
        return self._few

    def events_where(self, condition: str, *values: object) -> Iterator[Event]:
        """The events for which an SQL condition over the table `event` holds, in order of time."""
        query = f"select {EVENT_COLUMNS} from event where {condition} order by ts nulls first, source, line"
        for row in self._run(query, values).fetchall():
            yield as_event(row)

    def event(self, event_id: int) -> Event:
        """The event with this id; KeyError if there is none."""
        return self.known([event_id])[event_id]

    def known(self, ids: Collection[int]) -> dict[int, Event]:
        """The events with these ids, as far as there are any."""
        if few := self._few_events().by_id:
            return {number: few[number] for number in ids if number in few}
        return {event.id: event for event in self.events_where("id in (select unnest(?::bigint[]))", [*ids])}

    def setting(self, file: str, path: str, node: str | None = None) -> Row | None:
        """The value of a setting: of the node if it has such a file, else of a file of the whole cluster."""
        found = self._small.get("setting", f"paths {file}", lambda: grouped(self.settings(file), "path")).get(path, ())
        return next((row for row in found if row.node in (node, None)), None)

    def settings(self, file: str, pattern: str = "%", node: str | None = None) -> list[Row]:
        """The settings whose path is like the SQL pattern (`service[%].ver`), of one node or of all."""
        query = "from setting where file = ? and path like ? order by node, source, line, path"
        if not self.has(f"setting:{file}"):
            return []
        found = self._small.get("setting", f"{file} {pattern}", lambda: self._fetched(query, (file, pattern)))
        return [row for row in found if node in (None, row.node)]

    # ------------------------------------------------------------------ raw text

    def raw_lines(self, source: int, first: int, last: int) -> list[str]:
        """The lines `first` to `last` (of the source, 1-based, both included) as they stand in the bundle."""
        return self._texts.lines(self.frames, source, first, last)

    @cached_property
    def _texts(self) -> Texts:
        return Texts(self.table("chunk"))

    def _witnesses(self, events: Sequence[int]) -> dict[int, list[Place]]:
        """Where events stand, the most precise line first; of few all are looked up at once."""
        if not events:
            return {}
        if not self._few_events().by_kind:
            chosen = "where w.event in (select unnest(?::bigint[]))"
            return by_event(self._run(WITNESSES.format(chosen), [events]).fetchall())
        if self._places is None:
            self._places = by_event(self._run(WITNESSES.format("")).fetchall())
        return self._places

    def places(self, events: Iterable[int | None]) -> dict[int, tuple[str, int]]:
        """The file and the line that tell each of these events best."""
        known = self._witnesses(ids := [event for event in events if event is not None])
        return {one: (path, first + line - 1) for one in ids for _, path, _, line, first in known.get(one, [])[:1]}

    def evidence(self, proof: int | Line, node: str | None = None) -> list[Evidence]:
        """The lines behind an event id (all witnesses) or a line address."""
        return self.evidences([proof], node)[0]

    def evidences(
        self, proofs: Sequence[int | Line], node: str | None = None, most: int | None = None
    ) -> list[list[Evidence]]:
        """The same for several proofs at once, which is one query instead of many; of each the best `most`."""
        events = [proof for proof in proofs if not isinstance(proof, Line)]
        witnesses = self._witnesses(events)
        places: dict[int | Line, list[Place]] = {event: witnesses.get(event, [])[:most] for event in events}
        if lines := [proof for proof in proofs if isinstance(proof, Line)]:
            files = self._small.get("source", "by id", lambda: {row.id: row for row in self.table("source")})
            for line in lines:
                file = files.get(line.source)
                places[line] = [(file.id, file.path, file.node, line.line, file.first_line)] if file else []
        # In the order of the text, so that each part of it is unpacked once.
        wanted = sorted({(source, line) for found in places.values() for source, _, _, line, _ in found})
        texts = {(source, line): next(iter(self.raw_lines(source, line, line)), "") for source, line in wanted}
        return [
            [
                Evidence(owner or node, path, first + line - 1, texts[source, line])
                for source, path, owner, line, first in places[proof]
            ]
            for proof in proofs
        ]
