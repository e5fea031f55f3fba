"""A file or archive of the bundle is cut off.

## What it finds
Archives and compressed files whose data end early or are damaged.

## Why it matters
Everything after that point is missing: the log seems to end there, although the node may have continued.

## What to do
1. [reads] Copy the bundle again, and compare its size and checksum with the original:
   @hash-files on='both machines'
2. [asks] Check the original itself; with xz use `xz -t`, for an archive `tar -tf`:
   @test-archive
3. [asks] Look for a full disk or an upload limit on the way.
"""

from collections.abc import Iterator
from pathlib import PurePosixPath

from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.store import Query, Store

INSIDE = """
select node from source where starts_with(path, ?) and node is not null
group by node order by count(*) desc, node limit 1
"""
LAST = """
select id, lines from source where starts_with(path, ?) and role = 'log' and lines > 0 order by id desc limit 1
"""


@rule("LOG003", "truncated", "warning")
def truncated(store: Store) -> Iterator[Finding]:
    """Report the files and archives that were found to be truncated or damaged when the bundle was read."""
    for note in store.rows(
        Query("select distinct path, text from note where code = 'LOG003' order by path", requires="note")
    ):
        stem = PurePosixPath(note.path).name.split(".")[0]
        own = store.one(INSIDE, note.path) or store.one("select node from node_alias where host = ? limit 1", stem)
        last = store.one(LAST, note.path)
        yield Finding(
            own.node if own is not None else None,
            f"{note.path} ends early: {note.text}",
            lead=f"{note.path} ends early.",
            evidence=(Line(last.id, last.lines),) if last is not None else (),
        )
