"""Find the lines near a time range that contain certain bytes; each chunk is searched once for them."""

from collections.abc import Iterator, Sequence

from pcmklog.database.rows import group_rows
from pcmklog.ingest.shapes.rows import DAEMON_FORMATS
from pcmklog.ingest.time.raw_lines import find_chunks
from pcmklog.state.host.logs.search import Hit, get_chunks, search_system_logs, search_text
from pcmklog.state.host.logs.service_logs import PAGE_LINES, ServiceLog
from pcmklog.store import Row, Store, once

MAX_CHUNKS = 32  # of about a megabyte: so much of each file is searched
Marks = tuple[bytes, ...]


def select_system_chunks(
    store: Store, since: float, until: float, nodes: Sequence[str] = (), most: int = MAX_CHUNKS
) -> list[Row]:
    """Return the chunks of a time range in syslog and the journal; of each file the last `most`, or with 0 all."""
    chunks = (
        one for one in find_chunks(store, since, until, nodes) if not (one.format or "").startswith(DAEMON_FORMATS)
    )
    return [chunk for own in group_rows(chunks, "source").values() for chunk in own[-most:]]


def find_in_system_logs(store: Store, chunks: Sequence[Row], marks: Marks) -> Iterator[Hit]:
    """Yield the lines of these chunks that have one of the marks."""
    known = _get_cache(store)
    for chunk in chunks:
        if (chunk.place, marks) not in known:
            known[chunk.place, marks] = [*search_system_logs(store, [chunk], marks)]
        yield from known[chunk.place, marks]


def find_in_service_log(
    store: Store, log: ServiceLog, span: tuple[float, float], marks: Marks, most: int = MAX_CHUNKS
) -> Iterator[Hit]:
    """Yield the lines that have one of the marks, from the last `most` chunks that a log has of a time range."""
    pages, known = log.find_pages(store, *span), _get_cache(store)
    first, last = pages.start * PAGE_LINES, pages.stop * PAGE_LINES
    inside = [one for one in get_chunks(store, log.source.id) if first - one.lines < one.first_line <= last]
    for chunk in inside[-most:]:
        if (chunk.place, marks) not in known:
            known[chunk.place, marks] = [*search_text(store, log.source, [chunk], marks)]
        yield from known[chunk.place, marks]


@once
def _get_cache(_store: Store) -> dict[tuple[int, Marks], list[Hit]]:
    return {}
