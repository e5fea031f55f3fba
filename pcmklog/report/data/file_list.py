"""Every file of the bundle with what it is: read as what, a copy or an extract of which other one, or not read."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import UTC, datetime
from functools import lru_cache
from itertools import pairwise
from sys import intern
from typing import Any

from pcmklog.state.host.collected.files import find_named_outputs
from pcmklog.state.host.logs.service_logs import find_service_logs
from pcmklog.store import Row, Store

NEAR_INCIDENTS = "read near incidents"
BATCH_FILES, ABOVE_ALL_IDS = 8192, 2**31 - 1
SOURCES = """
select s.path, s.node, s.role, s.format, s.lines, s.parsed, s.continued, s.unknown, s.classified,
  coalesce(u.unexplained, 0) as unexplained, s.note,
  case when s.role in ('binary', 'text') then s.mtime end as at, s.id, o.path as same_as,
  case when s.role = 'log' then s.first_ts end as began, case when s.role = 'log' then s.last_ts end as ended
from source s left join source o on o.id = s.same_as left join (
  select source, count(*) as unexplained from raw_event
  where kind = 'log.unexplained' and level <> 'warning' group by source
) u on u.source = s.id
where s.id >= ? and s.id < ?
qualify ? or s.role = 'log' or s.classified > 0 or u.unexplained > 0 or s.id = min(s.id) over (partition by s.role)
order by s.id
"""
# Logs whose events all stand in a longer one with the same stamps and words, with three places to compare.
AGAIN = """
select 1 as one from witness w join source s on s.id = w.source
where w.event in (select event from witness where rank > 1)
group by w.event, s.format having min(s.lines) < max(s.lines) limit 1
"""
PARTS = """
with told as (   -- not the texts themselves: by these alone all lines that say the same would be joined first
  select w.event, w.source, w.line, x.local, f.digits, hash(x.text) as said
  from witness w join fact f on f.source = w.source and f.line = w.line
  join raw_event x on x.source = w.source and x.line = w.line
  where f.logged is not null
),
pair as (
  select a.source as part, b.source as whole, count(*) as n, min((a.line, b.line)) as first,
    max((a.line, b.line)) as last, arg_min((a.line, b.line), (hash(a.line), b.line)) as middle
  from told a join told b on b.event = a.event and b.local = a.local and b.digits = a.digits and b.said = a.said
    and b.source <> a.source
  group by all
)
select p.part, p.whole, w.path, [p.first, p.middle, p.last] as places
from pair p
join source s on s.id = p.part and s.role = 'log' and s.same_as is null
join source w on w.id = p.whole and w.role = 'log' and w.lines > s.lines and w.format = s.format
where p.n >= 3 and p.n = (select count(*) from told t where t.source = p.part)
qualify row_number() over (partition by p.part order by w.lines desc, p.whole) = 1
order by p.part
"""


def list_sources(store: Store, links: Mapping[str, str], *, every_file: bool = True) -> list[dict[str, Any]]:
    """Return a row for each file in bundle order, then one for each link to such a file.

    Without `every_file` the rows are enough for a summary: of the files that are no logs, one of each role.
    """
    parts = {row.part: row.path for row in (store.rows(PARTS) if store.one(AGAIN) else ()) if _same_lines(store, row)}
    around = dict.fromkeys(find_named_outputs(store), NEAR_INCIDENTS)
    for log in find_service_logs(store):
        around[log.source.id] = "; ".join(filter(None, (NEAR_INCIDENTS, log.clock.order_note, log.clock.zone_note)))
    rows = (row for ids in _divide_ids(store, every_file=every_file) for row in store.rows(SOURCES, *ids, every_file))
    found = [_make_entry(row, around.get(row.id), parts.get(row.id)) for row in rows]
    known = {row["path"] for row in found}
    blank: dict[str, Any] = dict.fromkeys(found[0]) if found else {}
    found.extend(
        blank | {"path": path, "role": "link", "note": f"link to {target}"}
        for path, target in sorted(links.items())[: None if every_file else 1]
        if path not in known
    )
    return found


def _divide_ids(store: Store, *, every_file: bool) -> Iterable[tuple[int, int]]:
    """Return ranges that cover the ids of all files; the rows of two sosreports at once take 60 MB more."""
    last = max((row.id for row in store.sources), default=0) if every_file else 0
    return pairwise((*range(0, last + 1, BATCH_FILES), ABOVE_ALL_IDS))


def _make_entry(row: Row, reading: str | None, whole: str | None) -> dict[str, Any]:
    """Return what is listed of a file; `reading` says that it is read near incidents, and `whole` has it as a part."""
    note = row.note
    if reading and row.role == "text":
        note = reading if note in (None, "not read", "format not known") else f"{note}; {reading}"
    if row.same_as:
        note = f"{note}; same as {row.same_as}" if note else f"same as {row.same_as}"
    if whole:
        note = f"{note}; extract of {whole}" if note else f"extract of {whole}"
    return {
        "path": row.path, "node": row.node and intern(row.node), "role": intern(row.role), "format": row.format,
        "lines": row.lines, "parsed": row.parsed, "continued": row.continued, "unknown": row.unknown,
        "classified": row.classified, "unexplained": row.unexplained, "note": intern(note) if note else None,
        "at": _time(row.at), "began": _time(row.began), "ended": _time(row.ended),
    }  # fmt: skip


@lru_cache(256)  # a collector writes thousands of files in a second
def _time(seconds: float | None) -> str | None:
    if seconds is None:
        return None
    return datetime.fromtimestamp(seconds, UTC).isoformat(timespec="seconds").replace("+00:00", "Z")


def _same_lines(store: Store, row: Row) -> bool:
    """Whether the lines are equal and not only what they tell."""
    return all(
        store.raw_lines(row.part, mine, mine) == store.raw_lines(row.whole, other, other) for mine, other in row.places
    )
