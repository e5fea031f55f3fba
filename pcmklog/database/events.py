"""Read events and their witnesses: by SQL, or from memory where a bundle has few.

A statement costs about 2 ms whatever it finds, and rules ask for events hundreds of times.  Both readers give the same
answers.  Each is valid until one of `EVENT_TABLES` changes.
"""

import json
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from typing import Any

from duckdb import DuckDBPyConnection

from pcmklog.common.times import unknown_first
from pcmklog.model import Event

MAX_EVENTS_IN_MEMORY = 50_000
MAX_LOADED_AT_ONCE = 4000  # of more events, only the kinds that are asked for are loaded
MAX_OF_RARE_KIND = 100  # events; all such kinds are loaded together, since each costs less than a statement
EVENT_TABLES = ("event", "witness", "source")
EVENT_COLUMNS = "id, node, ts, logged, daemon, subsystem, pid, kind, level, text, fields, source, line"
WITNESSES = """
select w.event, s.id, s.path, coalesce(e.node, s.node) as node, w.line, s.first_line
from witness w join source s on s.id = w.source join event e on e.id = w.event
where w.event in (select unnest(?::bigint[])) order by w.rank, s.path, w.line
"""
# Only numbers, for a Python object of each value would cost ten times the query.
ALL_WITNESSES = """
select w.event, w.source, w.line, coalesce(list_position(?::varchar[], e.node), 0) as node
from witness w join source s on s.id = w.source join event e on e.id = w.event order by w.event, w.rank, s.path, w.line
"""
Place = tuple[int, str, str | None, int, int]
"""Of a line: its source, path, node and number in the source, and the number of the first line of the source."""
Run = Callable[[str, Sequence[object]], DuckDBPyConnection]
"""Runs a query with its parameters."""

_decode_json = json.JSONDecoder().raw_decode  # `json.loads` spends as long again on looking for blanks around it


def open_events(run: Run) -> SqlEventReader:
    """Return an event reader: one that keeps events in memory if there are few, or else one that only uses SQL."""
    (count,) = run("select count(*) from event", ()).fetchall()[0]
    return MemoryEventReader(run, count) if count <= MAX_EVENTS_IN_MEMORY else SqlEventReader(run)


def select_events(run: Run, condition: str, *values: object) -> Iterator[Event]:
    """Yield the events for which an SQL condition holds, in order of time."""
    query = f"select {EVENT_COLUMNS} from event where {condition} order by ts nulls first, id"
    for row in run(query, values).fetchall():
        yield Event._make((*row[:10], _decode_json(row[10])[0], *row[11:]))


def _get_position(event: Event) -> tuple[float, int]:
    """Return what `select_events` orders by."""
    return unknown_first(event.ts), event.id


def match_kinds(known: Collection[str], wanted: Sequence[str]) -> list[str]:
    """Return the event kinds that match a name or a subject (`child.*`); all of them if none is given."""
    subjects = tuple(kind[:-1] for kind in wanted if kind.endswith("*"))
    if wanted and not subjects:
        return [kind for kind in dict.fromkeys(wanted) if kind in known]
    return [kind for kind in known if not wanted or kind in wanted or kind.startswith(subjects)]


class SqlEventReader:
    """Reads events with one SQL query for each request."""

    def __init__(self, run: Run) -> None:
        self._run = run

    @cached_property
    def kinds(self) -> Mapping[str, int]:
        """The number of events of each kind that has any."""
        return dict(self._run("select kind, count(*) from event group by kind", ()).fetchall())

    def of_kinds(self, kinds: Sequence[str], node: str | None) -> Iterator[Event]:
        """Yield the events of some kinds, of one node or of all, in order of time."""
        if present := match_kinds(self.kinds, kinds):
            of_node, values = ("", []) if node is None else (" and node = ?", [node])
            yield from select_events(self._run, f"kind in (select unnest(?::varchar[])){of_node}", present, *values)

    def with_ids(self, ids: Collection[int]) -> dict[int, Event]:
        """Return the events with these ids, as far as they exist."""
        return {event.id: event for event in select_events(self._run, "id in (select unnest(?::bigint[]))", [*ids])}

    def witnesses(self, ids: Sequence[int]) -> Mapping[int, list[Place]]:
        """Return the lines of at least these events by event id, the most precise line first."""
        places: dict[int, list[Place]] = {}
        for event, *place in self._run(WITNESSES, [ids]).fetchall():
            places.setdefault(event, []).append((*place,))
        return places


class MemoryEventReader(SqlEventReader):
    """Keeps what it has read.  Most events of a busy cluster are of kinds that only queries look at."""

    def __init__(self, run: Run, count: int) -> None:
        super().__init__(run)
        self._by_kind: dict[str, list[Event]] = {}
        self._by_id: dict[int, Event] = {}
        self._is_whole = count <= MAX_LOADED_AT_ONCE
        if self._is_whole:
            self._keep(select_events(run, "true"))
            self.kinds = {kind: len(events) for kind, events in self._by_kind.items()}

    def _keep(self, events: Iterable[Event]) -> None:
        """Remember all events of some kinds."""
        for event in events:
            self._by_kind.setdefault(event.kind, []).append(event)
            self._by_id[event.id] = event

    def of_kinds(self, kinds: Sequence[str], node: str | None) -> Iterator[Event]:
        present = match_kinds(self.kinds, kinds)
        if missing := [kind for kind in present if kind not in self._by_kind]:
            rare = [] if self._by_kind else [kind for kind, count in self.kinds.items() if count <= MAX_OF_RARE_KIND]
            self._keep(super().of_kinds([*missing, *rare], None))
        found = [event for kind in present for event in self._by_kind[kind] if node is None or event.node == node]
        return iter(sorted(found, key=_get_position) if len(present) > 1 else found)

    def with_ids(self, ids: Collection[int]) -> dict[int, Event]:
        if not self._is_whole and (missing := [number for number in ids if number not in self._by_id]):
            self._by_id |= super().with_ids(missing)
        return {number: self._by_id[number] for number in ids if number in self._by_id}

    def witnesses(self, ids: Sequence[int]) -> Mapping[int, list[Place]]:
        (events, *columns), nodes, sources = self._all_witnesses
        places: dict[int, list[Place]] = {}
        for event, start, end in zip(ids, events.searchsorted(ids), events.searchsorted(ids, "right"), strict=True):
            places[event] = []
            for source, line, node in zip(*(column[start:end].tolist() for column in columns), strict=True):
                path, owner, first_line = sources[source]
                places[event].append((source, path, nodes[node - 1] if node else owner, line, first_line))
        return places

    @cached_property
    def _all_witnesses(self) -> tuple[list[Any], list[str], dict[int, tuple[Any, ...]]]:
        """The columns of `ALL_WITNESSES`, the nodes that it counts from 1, and the sources by their ids."""
        nodes = [node for (node,) in self._run("select distinct node from event", ()).fetchall() if node is not None]
        sources = self._run("select id, path, node, first_line from source", ()).fetchall()
        return [*self._run(ALL_WITNESSES, [nodes]).fetchnumpy().values()], nodes, {row[0]: row[1:] for row in sources}
