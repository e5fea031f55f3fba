"""Status output in the texts of a bundle -> the tables `snapshot` and `snapshot_fact`.

A file of its own was recognised when it was read.  In a log it stands between the lines, as people paste it.
Where no command has shown the resources, the status section of the CIB takes its place.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import filterfalse, groupby, islice
from math import inf
from operator import itemgetter
from typing import TYPE_CHECKING

from pcmklog.bundle.limits import format_size
from pcmklog.common.decoding import decode_part
from pcmklog.database.rawtext import read_chunk_text
from pcmklog.database.rows import group_rows
from pcmklog.ingest.files.markers import Marker
from pcmklog.ingest.recovery.skipped import describe_skipped
from pcmklog.model import STATUS_FORMAT, UNREAD_CIB, UNREAD_FILE
from pcmklog.parsers.cleanup.terminal import strip_terminal_codes
from pcmklog.parsers.headers import formats
from pcmklog.parsers.sorting import STAMPED
from pcmklog.state.host.collected.unread import ADD_NOTE
from pcmklog.store import Row, Store

if TYPE_CHECKING:
    from pcmklog.parsers.status import PrintedTime, Snapshot

SEARCHED_WHOLE_BYTES = 1 << 20  # in a larger log the scanner marks the chunks that have status output
MAX_PARSED = 25_000  # outputs; each takes about a millisecond
NOT_PARSED = f"The bundle has more than {MAX_PARSED:,} outputs of commands, the limit. Reading stopped in line {{}}."
MAX_SNAPSHOTS = 400  # that are stored and analysed
TOO_MANY = (
    f"Only the newest {MAX_SNAPSHOTS} outputs of commands in the bundle were read, the limit. "
    "The last output that was skipped is in line {}."
)
Values = tuple[object, ...]
type SourceSnapshot = tuple[int, Snapshot]  # with the id of its source
# A log in which every line has a header has no room for anything else.
SOURCES = """
select s.id, s.path, s.format, s.role = 'log' and s.bytes > ? as large from source s
where s.same_as is null and (s.format = ? or (s.role = 'log' and s.continued + s.unknown > 0))
order by s.id
"""
CHUNKS = "from chunk where source in (select unnest(?::integer[])) order by source, first_line"
LIVE_CIBS = """
select id, path from source where same_as is null and (
  id in (select source from setting where file = 'cib.xml' and path = 'node_state[0].id')
  or format = 'cib.xml' and (select count(*) from source) = 1
) order by id
"""
LAST_INPUT = """
select s.id, s.path from source s left join setting i on i.source = s.id and i.path = 'execution_date'
where s.format = 'scheduler input' and not exists (select 1 from source where role = 'log')
order by try_cast(i.value as bigint) desc nulls last, s.mtime desc, length(s.path) desc, s.path desc limit 1
"""


def read(store: Store) -> None:
    """Parse status output into the tables `snapshot` and `snapshot_fact`; times and nodes are resolved later."""
    store.script("snapshot")
    sources = store.rows(SOURCES, SEARCHED_WHOLE_BYTES, STATUS_FORMAT)
    chunks = group_rows(store.rows(CHUNKS, [row.id for row in sources]) if sources else (), "source")
    paths = {row.id: row.path for row in sources}
    every = ((row.id, one) for row in sources for one in _find_snapshots(store, row, chunks.get(row.id, [])))
    snapshots = [*islice(every, MAX_PARSED)]
    for source, unparsed in islice(every, 1):
        store.execute(ADD_NOTE, UNREAD_FILE, paths[source], NOT_PARSED.format(unparsed.line))
    if len(snapshots) > MAX_SNAPSHOTS:
        changes = drop_repeats(sort_by_time(snapshots))
        if skipped := changes[:-MAX_SNAPSHOTS]:
            source, last = skipped[-1]
            store.execute(ADD_NOTE, UNREAD_FILE, paths[source], TOO_MANY.format(last.line))
        snapshots = sorted(changes[-MAX_SNAPSHOTS:], key=lambda pair: (pair[0], pair[1].line))
    has_status = any(fact.subject == "resource" for _, one in snapshots for fact in one.facts)
    _write(store, snapshots if has_status else [*snapshots, *_read_cibs(store)])


def sort_by_time(snapshots: Sequence[SourceSnapshot]) -> list[SourceSnapshot]:
    """Return the outputs from the oldest to the newest.

    An output without a time has that of the output above it in its file.  If there is none, the output counts as the
    newest, because collectors run such commands last.
    """
    latest: dict[int, float] = {}
    dated = []
    for source, snapshot in snapshots:
        if snapshot.at is not None:
            latest[source] = snapshot.at.local
        dated.append((latest.get(source, inf), (source, snapshot)))
    return [pair for _, pair in sorted(dated, key=itemgetter(0))]


def drop_repeats(snapshots: Sequence[SourceSnapshot]) -> list[SourceSnapshot]:
    """Return the first and the last output of each period in which a command showed the same state on one host."""
    series: dict[tuple[str, ...], list[int]] = defaultdict(list)
    for place, (_, snapshot) in enumerate(snapshots):
        series[snapshot.cluster, snapshot.host, snapshot.tool].append(place)

    def get_state(place: int) -> object:
        snapshot = snapshots[place][1]
        return snapshot.dc, snapshot.version, [fact._replace(line=0) for fact in snapshot.facts]

    kept: set[int] = set()
    for places in series.values():
        for _, period in groupby(places, get_state):
            equal = [*period]
            kept.update((equal[0], equal[-1]))
    return [snapshots[place] for place in sorted(kept)]


def _read_cibs(store: Store) -> Iterator[SourceSnapshot]:
    """Yield the status of each live CIB; without any, and without logs, that of the newest scheduler input."""
    if not store.has("setting:cib.xml", "setting:scheduler input"):
        return
    sources = store.rows(LIVE_CIBS) or store.rows(LAST_INPUT)
    for source in sources:
        from pcmklog.state.placement.history import describe_problem, load_placement_at  # noqa: PLC0415 - needs a CIB
        from pcmklog.state.placement.snapshot import build_snapshot  # noqa: PLC0415

        placement = load_placement_at(store, source.id, None)
        if placement is None:
            store.execute(ADD_NOTE, UNREAD_CIB, source.path, describe_problem(store, source.id))
        elif placement.cib.has_status:
            yield source.id, build_snapshot(placement)


def _find_snapshots(store: Store, source: Row, chunks: list[Row]) -> Iterator[Snapshot]:
    """Yield the status outputs of one source."""
    from pcmklog.parsers import status  # noqa: PLC0415 - an ordinary log does not need it

    for run in _select_marked_runs(chunks) if source.large else [chunks]:
        text = strip_terminal_codes(b"".join(read_chunk_text(store.frames, chunk) for chunk in run))
        if not source.large and len(text) > status.SMALL and _has_only_records(text, source.format):
            continue
        if status.is_status(text):
            yield from status.find_snapshots(decode_part(status.unwrap_output(text)).split("\n"), run[0].first_line)
        if not source.large and len(text) > status.SMALL and (line := _find_unrepaired_status(text)):
            what = "seems to have status output that was wrapped or quoted"
            store.execute(ADD_NOTE, "", source.path, describe_skipped(line, what, format_size(status.SMALL)))


def _has_only_records(text: bytes, format_name: str | None) -> bool:
    """Return whether the few lines of a log that lack its header are no status, such as the title of a blackbox."""
    from pcmklog.parsers import status  # noqa: PLC0415 - an ordinary log does not need it

    if (header := next((form.HEADER for form in formats() if format_name == form.NAME), None)) is None:
        return False
    rest = b"\n".join(filterfalse(header.match, text.split(b"\n")))
    return len(rest) <= status.SMALL and not status.is_status(rest)


def _find_unrepaired_status(text: bytes) -> int:
    """Return the first line between the records of a log that says more once it is repaired; 0 if there is none."""
    from pcmklog.parsers import status  # noqa: PLC0415 - an ordinary log does not need it

    between = {n: line for n, line in enumerate(text.split(b"\n"), 1) if line and not STAMPED.match(line)}
    short = b"\n".join(between.values())[: status.SMALL]
    forms = status.unwrap_output(short), status.unwrap_output(short, by_hand=False)
    if forms[0] == forms[1]:
        return 0
    repaired, as_is = (
        {fact.line for one in status.find_snapshots(decode_part(form).split("\n")) for fact in one.facts}
        for form in forms
    )
    gained = repaired - as_is
    return next((n for place, n in enumerate(between, 1) if place in gained), 0)


def _select_marked_runs(chunks: Sequence[Row]) -> Iterator[Sequence[Row]]:
    """Yield each run of marked chunks with its neighbours, which may hold the prompt or the end of an output."""
    near = {number + step for number, chunk in enumerate(chunks) if chunk.signs & Marker.STATUS for step in (-1, 0, 1)}
    for wanted, run in groupby(enumerate(chunks), lambda pair: pair[0] in near):
        if wanted:
            yield [chunk for _, chunk in run]


def _write(store: Store, found: list[SourceSnapshot]) -> None:
    snapshots: list[Values] = [
        (
            n,
            source,
            one.line,
            one.tool,
            *(text or None for text in (one.host, one.cluster, one.version, one.dc, one.stack)),
            *_clock(one.at),
        )
        for n, (source, one) in enumerate(found, 1)
    ]
    store.insert("snapshot", _columns("id source line tool host cluster version dc stack local zone", snapshots))
    facts: list[Values] = [
        (
            n,
            fact.line,
            fact.subject,
            fact.name,
            fact.state,
            fact.said,
            fact.node or None,
            fact.action,
            fact.reason,
            *_clock(fact.at),
        )
        for n, (_, one) in enumerate(found, 1)
        for fact in one.facts
    ]
    names = "snapshot line subject name state said node action reason local zone"
    store.insert("snapshot_fact", _columns(names, facts))


def _clock(at: PrintedTime | None) -> tuple[float | None, int | None]:
    return (None, None) if at is None else (at.local, at.zone)


def _columns(names: str, rows: list[Values]) -> dict[str, list[object]]:
    return {name: [row[n] for row in rows] for n, name in enumerate(names.split())}
