"""All lines of all nodes in the order of time, for a terminal or a pager; `query/search/` finds them."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache, lru_cache
from itertools import islice, repeat
from math import inf
from typing import TYPE_CHECKING

from pcmklog.ingest.time.raw_lines import CHUNKS_PER_SLICE, RawLine, find_first_and_last, read_raw_lines
from pcmklog.model import Finding
from pcmklog.query.line_copies import CopyCounter
from pcmklog.query.search.found_lines import Batch, get_log_index, sort_lines
from pcmklog.query.search.log_search import Scope, search_logs
from pcmklog.query.search.sieve import Sieve
from pcmklog.query.timeline.entries import resolve_nodes, resolve_time_range, take_incident_as_time
from pcmklog.query.timeline.line_needs import list_line_needs
from pcmklog.query.timeline.rawfilter import LineFilter
from pcmklog.query.timeline.whole_seconds import place_batches, widen_scope
from pcmklog.report.wording import escape_controls, flatten_text
from pcmklog.store import Store
from pcmklog.timeline import Wanted
from pcmklog.words import Zone, local

if TYPE_CHECKING:
    from pcmklog.incidents.grouping.incidents import Incident
    from pcmklog.report.privacy.redactor import Redactor

__all__ = ["CHUNKS_PER_SLICE", "RawLine", "find_first_and_last", "read_raw_lines", "render", "select_lines"]

SOME = 500
NODES = """
select node from event where ts is not null and node is not null
union select node from source where role = 'log' and node is not null
"""


def select_lines(
    store: Store,
    findings: Sequence[Finding],
    wanted: Wanted,
    incidents: Sequence[Incident] = (),
    clean: Redactor | None = None,
) -> Iterator[RawLine]:
    """Return the log lines that match the user's time range, nodes and filters.

    The filters see the lines as `clean` shows them, but the lines are returned unmasked.
    """
    scope, wanted = resolve_scope(store, findings, wanted, incidents)
    found = _iterate_lines(store, find_lines(store, scope, wanted, clean))
    if not wanted.origins:
        return found
    from pcmklog.ingest.catalog import Catalog  # noqa: PLC0415 - only `--source` needs the messages
    from pcmklog.ingest.origins import add_origins  # noqa: PLC0415

    return add_origins(store, Catalog.load(), found)


def read_placed_lines(store: Store, since: float, until: float, nodes: Sequence[str]) -> Iterator[RawLine]:
    """Return all lines of a time range, of some nodes or else of all."""
    return _iterate_lines(store, find_lines(store, Scope(since, until, nodes), Wanted(), None))


def resolve_scope(
    store: Store, findings: Sequence[Finding], wanted: Wanted, incidents: Sequence[Incident]
) -> tuple[Scope, Wanted]:
    """Return the user's time range and nodes, and the selection without an incident among its names."""
    nodes = resolve_nodes(store.connection.sql(NODES), wanted.nodes) if wanted.nodes else ()
    wanted = take_incident_as_time(store, incidents, wanted)
    return Scope(*resolve_line_times(store, findings, wanted, incidents), nodes), wanted


def find_lines(
    store: Store, scope: Scope, wanted: Wanted, clean: Redactor | None, *, with_text: bool = True
) -> Iterator[Batch]:
    """Return the lines of a scope that satisfy the names and filters of `wanted`, with their times as shown."""
    exact = LineFilter(store, wanted, clean)
    sieve = Sieve(store, list_line_needs(store, wanted, exact.where, clean.pseudonyms if clean else None))
    needs_text = with_text or wanted.filters_messages or bool(wanted.about)
    admitted = search_logs(store, widen_scope(scope), sieve, with_text=needs_text)
    return place_batches(store, scope, (Batch(exact.apply(lines), horizon) for lines, horizon in admitted))


def _iterate_lines(store: Store, batches: Iterable[Batch]) -> Iterator[RawLine]:
    index = get_log_index(store)
    for lines in sort_lines(store, batches):
        columns = lines.ts, index.name_nodes(lines.node), index.paths[lines.file], lines.line, lines.text
        rows = zip(*(column.tolist() for column in columns), repeat(""), repeat(store.zone), lines.is_coarse.tolist())
        yield from map(RawLine._make, rows)


def resolve_line_times(
    store: Store, findings: Sequence[Finding], wanted: Wanted, incidents: Sequence[Incident] = ()
) -> tuple[float, float]:
    """Return the user's time range with its open ends: lines may stand before the first event and behind the last."""
    if not (wanted.since or wanted.until or wanted.around or wanted.within):
        return -inf, inf
    since, until = resolve_time_range(store, findings, wanted, incidents, of_all_lines=True)
    # A log's first line need not be its earliest, so the words for the ends of the logs set no limit.
    has_start = (wanted.since or "").lower() != "begin" and (wanted.since or wanted.around)
    has_end = (wanted.until or "").lower() != "end" and (wanted.until or wanted.around)
    return since if has_start else -inf, until if has_end else inf


def drop_copies(lines: Iterable[RawLine]) -> Iterator[RawLine]:
    """Yield the lines but for those whose message another log of the node has shown."""
    counter = CopyCounter()
    return (line for line in lines if counter.add(line.file, line.node, line.ts, line.text))


def redact_lines(lines: Iterable[RawLine], clean: Callable[[Sequence[str]], list[str]]) -> Iterator[RawLine]:
    """Yield log lines with `clean` applied to their text, node and file name."""
    rest, name = iter(lines), cache(lambda text: clean([text])[0])
    while some := list(islice(rest, SOME)):
        for line, text in zip(some, clean([line.text for line in some]), strict=True):
            node, file = line.node and name(line.node), name(line.file)
            same = text is line.text and node == line.node and file == line.file
            yield line if same else line._replace(node=node, file=file, text=text)


def render(lines: Iterable[RawLine]) -> Iterator[str]:
    """Yield log lines as text for a terminal or pager, a few hundred at a time."""
    rest = iter(lines)
    while some := list(islice(rest, SOME)):
        yield "".join(
            f"{_format_place(line.ts, line.zone, line.node, line.file, is_coarse=line.is_coarse)}:{line.line}: "
            f"{escape_controls(line.text)}\n{_origin(line)}"
            for line in some
        )


def _origin(line: RawLine) -> str:
    return f"    {flatten_text(line.origin)}\n" if line.origin else ""


@lru_cache(64)  # a dense log has many lines in a millisecond
def _format_place(ts: float, zone: Zone, node: str | None, file: str, *, is_coarse: bool) -> str:
    if is_coarse:
        time = local(ts, zone).isoformat(timespec="seconds").replace("+00:00", "Z") + " " * len(".000")
    else:
        time = local(round(ts, 3), zone).isoformat(timespec="milliseconds").replace("+00:00", "Z")
    return f"{time} {flatten_text(node or '-')} {flatten_text(file)}"
