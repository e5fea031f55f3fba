"""Put the entries of the timeline into the table behind the SQL view `timeline`."""

import json
from collections.abc import Sequence

from pcmklog.report.narrative.entries import spell_prose, write_entry_lines
from pcmklog.store import Store
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.selection import FoldedEntry

NAME = "timeline_entry"
TABLE = """
create table timeline_entry (
  n integer,              -- the order of the timeline
  ts double, earliest double, latest double,   -- the bounds are null unless the time is an estimate
  node varchar, subject varchar, kind varchar, is_routine boolean, text varchar,
  details varchar,        -- JSON
  file varchar, line bigint
)
"""
COLUMNS = ("ts", "earliest", "latest", "node", "subject", "kind", "is_routine", "text", "details", "file", "line")


def write_timeline_table(store: Store, clusters: Sequence[Store] = ()) -> None:
    """Fill the table, unless a saved database has it.  `clusters` has the store of each, if there are several."""
    if NAME in store.relations:
        return
    store.execute(TABLE)
    rows = []
    for cluster in clusters or [store]:
        entries = read_timeline(cluster)
        for entry, row in zip(entries, write_entry_lines(cluster, [*map(FoldedEntry, entries)]), strict=True):
            earliest, latest = entry.bounds or (None, None)
            line = row["line"] or {}
            text, details = spell_prose(row["text"]), json.dumps(row["details"], ensure_ascii=False)
            described = (row["node"], row["subject"], entry.kind, entry.is_routine, text, details)
            rows.append((entry.ts, earliest, latest, *described, line.get("file"), line.get("line")))
    if clusters:
        rows.sort(key=lambda row: row[0])
    if rows:
        store.insert(NAME, {"n": range(1, len(rows) + 1), **dict(zip(COLUMNS, zip(*rows, strict=True), strict=True))})
