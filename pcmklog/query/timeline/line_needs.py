"""Translate the filters of `pcmklog lines` into the needs of the search's sieve."""

import re
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

import numpy as np
from duckdb import ColumnExpression as Column
from duckdb import ConstantExpression as Constant
from duckdb import Expression

from pcmklog.common.arrays import sort_distinct
from pcmklog.ingest.time.shared_logs import map_hosts_to_nodes
from pcmklog.parsers import formats, lead
from pcmklog.query.search.found_lines import get_log_index
from pcmklog.query.search.needs import MIN_WEIGHT, Need, find_common_need, list_needs
from pcmklog.query.timeline import fields
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.privacy.standins import StandIns
    from pcmklog.query.timeline.filters import Comparison, Filter
    from pcmklog.timeline import Wanted

EQUAL = ("=", "==", "in")
DEFAULT_SEVERITY = fields.parse_level("notice")  # of a line without a level
EVENTS = f"""
select r.source, r.line, r.daemon, d.role, r.kind, {fields.write_severity("r.level")} as severity
from raw_event r left join daemon d on d.name = r.daemon
"""  # noqa: S608 - our own text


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
