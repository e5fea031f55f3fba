"""Convert a stored chunk of a text with a layout (an export, a mail) to log lines again, line for line.

A chunk from the middle of an export lacks the names of its columns, so it is converted as the beginning of its file
says.  That takes five times as long as to read a log, so callers name the parts that they need.
"""

from collections.abc import Iterator, Sequence

from pcmklog.database.rawtext import decompress_frame
from pcmklog.database.rows import group_rows, sort_rows
from pcmklog.parsers import Layout, apply_layout, unwrap_blocks
from pcmklog.parsers.chain import read_layout
from pcmklog.parsers.cleanup.terminal import strip_terminal_codes
from pcmklog.parsers.transform import Context
from pcmklog.store import Row, Store, once

EXPORTS = ("table", "json-records", "journal-json", "journal-export")
NEXT_JOURNAL_RECORD = b"\n\n__CURSOR="
Span = tuple[int, int]


def unwrap_chunk(store: Store, chunk: Row, text: bytes, wanted: Sequence[Span] = ()) -> bytes:
    """Return the log lines of a chunk; if `wanted` has ranges of its bytes, in order, other lines may be empty."""
    known = _get_layouts(store)
    if chunk.source not in known:
        known[chunk.source] = _detect_export(store, chunk)
    if (export := known[chunk.source]) is None:
        return b"".join(readable for _, readable in unwrap_blocks([text], strip_terminal_codes))
    layout, when = export

    def convert(lines: bytes) -> bytes:
        return b"".join(readable for _, readable in apply_layout(layout, [lines], strip_terminal_codes, Context(when)))

    is_document = chunk.format == "json-records" and not text.partition(b"\n")[0].rstrip(b", \r").endswith(b"}")
    if not wanted or len(layout.steps) > 1 or is_document:
        return convert(text)
    records = [*_widen_to_records(chunk.format, text, wanted)]
    converted = iter(convert(b"".join(text[begin:end] for begin, end in records)).split(b"\n"))
    lines: list[bytes] = []
    done = 0
    for begin, end in records:
        lines += [b""] * text.count(b"\n", done, begin)
        lines += [next(converted) for _ in range(text.count(b"\n", begin, end))]
        done = end
    return b"\n".join(lines) + b"\n" * (text.count(b"\n", done) + 1)


@once
def _get_layouts(_store: Store) -> dict[int, tuple[Layout, float | None] | None]:
    """Return the results of `_detect_export` by source, as far as they were needed."""
    return {}


def _detect_export(store: Store, chunk: Row) -> tuple[Layout, float | None] | None:
    """Return the layout of an export of several chunks, and when it was written; None for any other source."""
    chunks = group_rows(store.chunks, "source")[chunk.source] if chunk.format in EXPORTS else []
    if len(chunks) < 2:
        return None
    texts = (decompress_frame(store.frames.read(one.place, one.size)) for one in sort_rows(chunks, "first_line"))
    when = next(source.mtime for source in store.sources if source.id == chunk.source)
    layout, head = read_layout(texts, strip_terminal_codes, when)
    if layout.names[:1] != [chunk.format]:
        return None
    first, *others = layout.steps
    return Layout((first._replace(sample=first.sample or strip_terminal_codes(head[0])), *others)), when


def _widen_to_records(form: str, text: bytes, wanted: Sequence[Span]) -> Iterator[Span]:
    """Yield the ranges of the whole records that the wanted ones touch, without overlap."""
    done = 0
    for begin, end in wanted:
        if end < done:
            continue
        if form == "journal-export":
            own = text.rfind(NEXT_JOURNAL_RECORD, done, begin + 1)
            above = text.rfind(
                NEXT_JOURNAL_RECORD, done, max(own, 0)
            )  # fields before MESSAGE have the time of that one
            first = above + 2 if above >= 0 else done
            stop = at + 2 if (at := text.find(NEXT_JOURNAL_RECORD, end)) >= 0 else len(text)
        else:
            first, stop = max(text.rfind(b"\n", 0, begin) + 1, done), text.find(b"\n", end) + 1 or len(text)
        if form == "table":  # a quoted cell may have several lines
            first = done if text.count(b'"', done, first) % 2 else first
            is_open = text.count(b'"', first, stop) % 2
            while is_open and stop < len(text):
                start, stop = stop, text.find(b"\n", stop) + 1 or len(text)
                is_open ^= text.count(b'"', start, stop) % 2
        yield first, stop
        done = stop
