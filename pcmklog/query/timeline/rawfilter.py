"""Which lines a user asks for by daemon, level or filter: of every line of the logs, recognised or not.

What stands before its message tells the daemon and the level of a line.  A line without that has them from its event,
and else from the line before it in the same file.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import islice

from duckdb import ColumnExpression as Column
from duckdb import ConstantExpression as Constant
from duckdb import Expression

from pcmklog.ingest.scanner.headers import NO_TIMESTAMP, Head, HeadParser
from pcmklog.ingest.time.raw_lines import RawLine
from pcmklog.parsers import formats
from pcmklog.query.timeline import fields
from pcmklog.query.timeline.entries import build_filter_conditions
from pcmklog.state.host.logs.service_logs import find_service_logs
from pcmklog.store import Store
from pcmklog.timeline import Wanted

SOME = 5000
TABLE = """
create or replace temp table asked_line (
  n integer, node varchar, daemon varchar, subsystem varchar, pid bigint, level varchar, text varchar, file varchar,
  line bigint
)
"""
# The columns of `timeline.sql` that a filter can name.
FIELDS = """
select distinct on (a.n) a.n, a.node, a.text, a.file, a.line, coalesce(a.pid, r.pid) as pid,
  coalesce(nullif(a.daemon, ''), r.daemon, '') as daemon, coalesce(d.role, '') as role,
  coalesce(nullif(a.subsystem, ''), r.subsystem, '') as subsystem, coalesce(r.kind, '') as kind,
  case coalesce(nullif(r.level, ''), a.level)
    when 'trace' then 0 when 'debug' then 1 when 'info' then 2 when 'warning' then 4 when 'error' then 5
    when 'crit' then 6 when 'alert' then 7 when 'emerg' then 8 else 3 end as severity
from asked_line a
left join source s on s.path = a.file and s.role = 'log'
left join raw_event r on r.source = s.id and r.line = a.line - s.first_line + 1
left join daemon d on d.name = coalesce(nullif(a.daemon, ''), r.daemon)
"""


def build_line_filter(wanted: Wanted) -> Expression | None:
    """Combine the user's filters into one SQL condition on log lines; return None if there are none."""
    found = build_filter_conditions(wanted, Column("text"))
    if wanted.min_severity:
        found.append(Column("severity") >= Constant(fields.parse_level(wanted.min_severity)))
    every = None
    for one in found:
        every = one if every is None else every & one
    return every


def filter_lines(store: Store, lines: Iterable[RawLine], asked: Expression) -> Iterator[RawLine]:
    """Yield the log lines that satisfy a condition, in their original order."""
    rest, heads = iter(lines), HeadParser(formats())
    before: dict[str, tuple[Head, int | None]] = {}
    while some := list(islice(rest, SOME)):
        store.execute(TABLE)
        store.insert("asked_line", _columns(store, some, heads, before))
        found = store.connection.sql(FIELDS).filter(asked).project("n").order("n").fetchall()
        yield from (some[n] for (n,) in found)


def _columns(
    store: Store, lines: Sequence[RawLine], heads: HeadParser, before: dict[str, tuple[Head, int | None]]
) -> dict[str, Sequence[object]]:
    """The lines with what stands before their messages; `before` has the last such of each file."""
    said = []
    services = {log.source.path: log for log in find_service_logs(store)}
    for line in lines:
        text = line.text.encode("utf-8", "replace")
        if log := services.get(line.file):
            if stamped := log.split(line.text):
                before[line.file] = Head(daemon=log.program, level=stamped[1].level), stamped[1].pid
        elif (parts := heads.split_line(text, 0, len(text))).header:
            before[line.file] = heads.get_head(text, parts, (0, 0), NO_TIMESTAMP)
        said.append(before.get(line.file) or (Head(), None))
    return {
        "n": range(len(lines)),
        "node": [line.node for line in lines],
        "daemon": [head.daemon for head, _ in said],
        "subsystem": [head.subsystem for head, _ in said],
        "pid": [pid for _, pid in said],
        "level": [head.level for head, _ in said],
        "text": [line.text for line in lines],
        "file": [line.file for line in lines],
        "line": [line.line for line in lines],
    }
