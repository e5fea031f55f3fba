"""List the files that were read, and say what each is: a log, a configuration file, or a copy or extract of another.

A sosreport has tens of thousands of other files, which a report only counts.  The SQL view `files` has them all.
"""

from collections.abc import Mapping
from datetime import UTC, datetime
from itertools import islice
from typing import Any

from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Section
from pcmklog.report.data.paths import list_cited_files
from pcmklog.state.host.collected.files import find_named_outputs
from pcmklog.state.host.logs.service_logs import find_service_logs
from pcmklog.store import Row, Store

NEAR_INCIDENTS = "read near incidents"
MAX_OTHER_FILES = 1000  # in the HTML report
KEYS = (
    "path", "node", "role", "format", "lines", "parsed", "continued", "unknown", "classified", "unexplained", "note",
    "at", "began", "ended",
)  # fmt: skip
FILES = """
select s.path, s.node, s.role, s.format, s.lines, s.parsed, s.continued, s.unknown, s.classified,
  coalesce(u.unexplained, 0) as unexplained, s.note,
  case when s.role in ('binary', 'text') then s.mtime end as at, s.id, o.path as same_as,
  case when s.role = 'log' then s.first_ts end as began, case when s.role = 'log' then s.last_ts end as ended
from source s left join source o on o.id = s.same_as left join (
  select source, count(*) as unexplained from raw_event
  where kind = 'log.unexplained' and level <> 'warning' group by source
) u on u.source = s.id
"""
ALL_FILES = f"{FILES} order by s.id"
READ_FILES = f"""{FILES}
where s.role in ('log', 'config', 'extract') or s.classified > 0 or u.unexplained > 0
  or (s.role = 'text' and coalesce(s.format, s.note) is not null and s.note is distinct from 'not read')
  or s.id in (select unnest(?::integer[]))
order by s.id
"""
"""A text has a format or a note if its content was examined.  The parameter has those that are read near incidents."""
NAMED_FILES = f"{FILES} where s.path in (select unnest(?::varchar[])) order by s.id"
OTHER_FILES = f"{FILES} where s.path not in (select unnest(?::varchar[])) order by s.id limit ?"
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


def build_source_keys(store: Store, links: Mapping[str, str]) -> Section:
    """Return `sources`, the files that were read and the links to them, and `sources_left_out`, the number of others.

    All files of an excerpt are listed, because somebody chose each of them.
    """
    parts = {row.part: row.path for row in (store.rows(PARTS) if store.one(AGAIN) else ()) if _same_lines(store, row)}
    around = dict.fromkeys(find_named_outputs(store), NEAR_INCIDENTS)
    for log in find_service_logs(store):
        around[log.source.id] = "; ".join(filter(None, (NEAR_INCIDENTS, log.clock.order_note, log.clock.zone_note)))
    lists_all = is_excerpt(store)
    rows = store.rows(ALL_FILES) if lists_all else store.rows(READ_FILES, [*around])
    sources = [_make_entry(row, around.get(row.id), parts.get(row.id)) for row in rows]
    read = {row.path for row in rows}
    mere_links = _list_mere_links(store, links)
    sources += (_make_link_entry(path, target) for path, target in mere_links if lists_all or target in read)
    (counted,) = store.rows("select count(*) as files from source")
    return {"sources": sources, "sources_left_out": counted.files + len(mere_links) - len(sources)}


def add_cited_sources(store: Store, report: Section) -> Section:
    """Return the report with the other files that it cites, such as a shell history, at the end of `sources`."""
    cited = list_cited_files([report["findings"], report["postmortem"]])
    missing = set(filter(None, cited)) - {source["path"] for source in report["sources"]}
    added = [_make_entry(row) for row in store.rows(NAMED_FILES, sorted(missing))] if missing else []
    left_out = report["sources_left_out"] - len(added)
    return report | {"sources": [*report["sources"], *added], "sources_left_out": left_out}


def list_other_sources(store: Store, links: Mapping[str, str], report: Section) -> list[dict[str, Any]]:
    """Return rows for the first of the files and links that `sources` leaves out."""
    if not report["sources_left_out"]:
        return []
    listed = {source["path"] for source in report["sources"]}
    others = [_make_entry(row) for row in store.rows(OTHER_FILES, sorted(listed), MAX_OTHER_FILES)]
    other_links = (_make_link_entry(*link) for link in _list_mere_links(store, links) if link[0] not in listed)
    return [*others, *islice(other_links, MAX_OTHER_FILES - len(others))]


def _list_mere_links(store: Store, links: Mapping[str, str]) -> list[tuple[str, str]]:
    """Return the path and target of each link, except those that were read as a file of their node."""
    read_as_files = {row.path for row in store.sources}
    return sorted(link for link in links.items() if link[0] not in read_as_files)


def _make_link_entry(path: str, target: str) -> dict[str, Any]:
    return dict.fromkeys(KEYS) | {"path": path, "role": "link", "note": f"link to {target}"}


def _make_entry(row: Row, reading: str | None = None, whole: str | None = None) -> dict[str, Any]:
    """Return what is listed of a file; `reading` says that it is read near incidents, and `whole` has it as a part."""
    note = row.note
    if reading and row.role == "text":
        note = reading if note in (None, "not read", "format not known") else f"{note}; {reading}"
    if row.same_as:
        note = f"{note}; same as {row.same_as}" if note else f"same as {row.same_as}"
    if whole:
        note = f"{note}; extract of {whole}" if note else f"extract of {whole}"
    times = {"at": _time(row.at), "began": _time(row.began), "ended": _time(row.ended)}
    return {key: getattr(row, key) for key in KEYS} | {"note": note or None} | times


def _time(seconds: float | None) -> str | None:
    if seconds is None:
        return None
    return datetime.fromtimestamp(seconds, UTC).isoformat(timespec="seconds").replace("+00:00", "Z")


def _same_lines(store: Store, row: Row) -> bool:
    """Whether the lines are equal and not only what they tell."""
    return all(
        store.raw_lines(row.part, mine, mine) == store.raw_lines(row.whole, other, other) for mine, other in row.places
    )
