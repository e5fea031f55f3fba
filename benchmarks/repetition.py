"""Make many events of a small bundle, by repeating its raw events."""

from pathlib import Path

from pcmklog.bundle import open_bundle
from pcmklog.database import saved
from pcmklog.ingest.catalog import Catalog
from pcmklog.ingest.files.read import read_bundle
from pcmklog.store import Store

# From one telling of the story to the next: some silence, and whole seconds.
SPAN = """
select max(line) as lines, ceil(max(far) + ?) as seconds
from (select line, max(local) over (partition by year) - min(local) over (partition by year) as far from raw_event)
"""


def raw(bundle: Path, database: Path) -> Path:
    """A database of the raw events alone."""
    store = Store()
    opened = open_bundle([bundle])
    read_bundle(opened, store, Catalog.load())
    saved.save_database(store, opened, database)
    return database


def repeat(store: Store, times: int, silence: float = 60) -> None:
    """The story so many times, one after the other, in the same files."""
    span = store.one(SPAN, silence)
    assert span is not None
    store.execute("create temp table again as from raw_event")
    is_view = store.rows("select 1 from duckdb_views() where view_name = 'raw_event'")
    store.execute(f"drop {'view' if is_view else 'table'} raw_event")
    store.execute(
        "create table raw_event as select again.* replace (line + n * ? as line, local + n * ? as local) "
        "from again, range(?) t(n) order by source, line",
        span.lines, span.seconds, times,
    )  # fmt: skip
