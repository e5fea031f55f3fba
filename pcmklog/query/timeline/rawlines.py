"""All lines of all nodes in the order of time, for a terminal or a pager; `query/search/` finds them."""

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache, lru_cache
from itertools import islice, repeat
from math import inf
from typing import TYPE_CHECKING

import numpy as np
from duckdb import ColumnExpression as Column
from duckdb import ConstantExpression as Constant
from duckdb import Expression

from pcmklog.common.arrays import sort_distinct
from pcmklog.ingest.time.raw_lines import RawLine
from pcmklog.ingest.time.shared_logs import map_hosts_to_nodes
from pcmklog.model import Finding
from pcmklog.parsers import formats, lead
from pcmklog.query.line_copies import CopyCounter
from pcmklog.query.search.found_lines import Batch, get_log_index, sort_lines
from pcmklog.query.search.log_search import Scope, search_logs
from pcmklog.query.search.needs import MIN_WEIGHT, Need, find_common_need, list_needs
from pcmklog.query.search.sieve import Sieve
from pcmklog.query.timeline import fields
from pcmklog.query.timeline.entries import resolve_nodes, resolve_time_range, take_incident_as_time
from pcmklog.query.timeline.rawfilter import LineFilter
from pcmklog.query.timeline.whole_seconds import place_batches, widen_scope
from pcmklog.report.wording import escape_controls, flatten_text
from pcmklog.store import Store
from pcmklog.timeline import Wanted
from pcmklog.words import Zone, local

if TYPE_CHECKING:
    from pcmklog.incidents.incident import Incident
    from pcmklog.privacy.standins import StandIns
    from pcmklog.query.timeline.filters import Comparison, Filter
    from pcmklog.report.privacy.redactor import Redactor


SOME = 500
NODES = """
select node from event where ts is not null and node is not null
union select node from source where role = 'log' and node is not null
"""

EQUAL = ("=", "==", "in")
DEFAULT_SEVERITY = fields.parse_level("notice")  # of a line without a level
EVENTS = f"""
select r.source, r.line, r.daemon, d.role, r.kind, {fields.write_severity("r.level")} as severity
from raw_event r left join daemon d on d.name = r.daemon
"""  # noqa: S608 - our own text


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


def list_line_needs(store: Store, wanted: Wanted, where: Filter | None, pseudonyms: StandIns | None) -> list[Need]:
    """Return what the raw text of a wanted line must contain; `where` is the parsed filter of `wanted`."""
    needs: list[Need | None] = [*list_needs(wanted.grep, pseudonyms)]
    if wanted.about:
        needs.append(_require_names(store, wanted.about))
    if wanted.daemons:
        needs.append(_require_daemons(store, wanted.daemons))
    if wanted.min_severity:
        needs.append(_require_severity(store, fields.parse_level(wanted.min_severity)))
    for comparison in where.required if where else ():
        needs += _list_comparison_needs(store, comparison, pseudonyms)
    return [need for need in needs if need]


def _list_comparison_needs(store: Store, comparison: Comparison, pseudonyms: StandIns | None) -> Iterator[Need | None]:
    field, operator, values = comparison
    if field == "text" and operator == "~":
        yield from list_needs(values, pseudonyms)
    elif field == "text" and operator in EQUAL:
        yield from list_needs(["|".join(map(fields.make_wildcard_pattern, values))], pseudonyms)
    elif field in ("daemon", "role") and operator in EQUAL:
        yield _require_daemons(store, values)
    elif field == "level" and operator in (*EQUAL, ">=", ">"):
        yield _require_severity(store, min(map(fields.parse_level, values)) + int(operator == ">"))
    elif field == "kind" and operator in EQUAL and all(value.strip("*") for value in values):
        yield Need((), MIN_WEIGHT, exempt_lines=_find_events(store, fields.match_any_value("kind", [*values])))


def _require_names(store: Store, names: Sequence[str]) -> Need | None:
    """The lines of a node with one of the names are wanted even if their text lacks it."""
    need = find_common_need(map(re.escape, names))
    folded = {name.lower() for name in names}
    of_nodes = {row.id for row in get_log_index(store).files if (row.node or "").lower() in folded}
    return need._replace(exempt_sources=frozenset(of_nodes.union(map_hosts_to_nodes(store)))) if need else None


def _require_daemons(store: Store, values: Sequence[str]) -> Need | None:
    """A daemon is named in the header, or follows from the log's format, the log's path or the line's event."""
    has_role = fields.match_any_value("role", [*values])
    of_roles = store.connection.sql("from daemon").filter(has_role).project("name").fetchall()
    patterns = [*map(fields.make_wildcard_pattern, values), *(re.escape(name) for (name,) in of_roles)]
    need = find_common_need(patterns)
    if need is None:
        return None
    is_wanted = re.compile("|".join(patterns), re.IGNORECASE | re.DOTALL).fullmatch
    headers = (_write_header(form.HEADER) for form in formats() if is_wanted(getattr(form, "PROG", "")))
    services = get_log_index(store).services
    exempt = frozenset(source for source, log in services.items() if is_wanted(log.program))
    return need._replace(
        expressions=(*need.expressions, *headers),
        is_in_header=True,
        exempt_lines=_find_events(store, fields.match_daemons(values)),
        exempt_sources=exempt,
        excluded_sources=frozenset(services.keys() - exempt),
    )


def _write_header(header: re.Pattern[bytes]) -> str:
    flags = ("x" if header.flags & re.VERBOSE else "") + ("i" if header.flags & re.IGNORECASE else "-i")
    return f"^(?{flags}:{header.pattern.decode('latin-1')})"


def _require_severity(store: Store, severity: int) -> Need | None:
    """A level is a word or a syslog priority in the header, or follows from the line's event."""
    if not DEFAULT_SEVERITY < severity < len(fields.LEVELS):
        return None
    spellings = [word.decode() for word, level in lead.LEVELS.items() if fields.parse_level(level) >= severity]
    words = "|".join(word for word in spellings if not word.isdigit())
    priorities = "|".join(word for word in spellings if word.isdigit())
    return Need(
        (rf"(?-i:{words})\b", f"^<(?:{priorities})>"),
        MIN_WEIGHT,
        is_in_header=True,
        exempt_lines=_find_events(store, Column("severity") >= Constant(severity)),
        exempt_sources=frozenset(get_log_index(store).services),  # services have too many ways to write a level
    )


def _find_events(store: Store, condition: Expression) -> dict[int, np.ndarray]:
    """Return the sorted numbers of the lines whose events satisfy a condition, by source."""
    rows = store.connection.sql(EVENTS).filter(condition).aggregate("source, list(line)", "source").fetchall()
    return {source: sort_distinct(lines) for source, lines in rows}
