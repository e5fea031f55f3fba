"""Define an excerpt: a few lines that somebody chose because they show the fault.

One line that names a fault is enough there, and edited messages count. A whole log would show whether a fault lasted.
"""

from collections.abc import Iterator, Sequence
from typing import Literal, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.wrapped_lines import MAX_PASTE_LINES, WholeLine
from pcmklog.parsers.long_messages import find_oops_end, list_filler, split_output
from pcmklog.store import Row, Store, once

MAX_EXCERPT_LINES = 60  # the log of the shortest start of a node has more
MAX_SHORT_LINES = 500  # up to which every line of the input is searched
MAX_ZONE_CHARS = 17  # of the fraction of a second and the zone that follow a time
TIME = compile_lazily(r"\d[:_]\d\d[:_]\d\d|\b1\d{9}\b")  # a time of day, or the seconds since 1970
ZONED_TIME = compile_lazily(r"\d:\d\d(?:[.,]\d+)? ?(?:Z\b|[+-]\d\d|[A-Z]{3,5}\b)|\b1\d{9}\b")

RecordKind = Literal["line", "oops", "output"]
WORD = compile_lazily(r"\w")


@once
def is_excerpt(store: Store) -> bool:
    """Return whether all logs and texts of a bundle together are an excerpt.

    In a single short file, lines from the log of a service do not count, because they show nothing of the cluster.
    """
    texts = _list_texts(store)
    lines = sum(row.lines or 0 for row in texts)
    if lines <= MAX_EXCERPT_LINES:
        return True
    if len(store.sources) > 1 or lines > MAX_SHORT_LINES:
        return False
    return lines - _count_service_lines(store, texts[0]) <= MAX_EXCERPT_LINES


def is_paste(store: Store) -> bool:
    """Return whether the input is an excerpt in loose files; folders with several files were collected."""
    return is_excerpt(store) and _has_loose_files(store)


def is_short_copy(store: Store) -> bool:
    """Return whether the input is loose files of only a few screens, which may be more than an excerpt."""
    return sum(row.lines or 0 for row in _list_texts(store)) <= MAX_SHORT_LINES and _has_loose_files(store)


def is_listed_in_full(store: Store) -> bool:
    """Return whether the summary accounts for every line.  Files that a collector took from a host are not listed."""
    if is_short_copy(store):
        return True
    return is_excerpt(store) and all(row.role in ("log", "text") and row.path.count("/") <= 1 for row in store.sources)


@once
def may_be_unordered(store: Store) -> bool:
    """Return whether somebody may have copied the input together from several logs, in any order."""
    if is_excerpt(store):
        return True
    return sum(row.lines or 0 for row in _list_texts(store)) <= MAX_PASTE_LINES and _has_loose_files(store)


def has_own_time(line: str) -> bool:
    """Return whether a line has a time, and is not just dated by the lines around it."""
    return TIME.search(line) is not None


def has_zoned_time(line: str) -> bool:
    """Return whether the first time in a line can be converted to UTC.  A later one is part of the message."""
    first = TIME.search(line)
    return first is not None and ZONED_TIME.search(line[: first.end() + MAX_ZONE_CHARS], first.start()) is not None


def describe_long_service_log(store: Store) -> str:
    """Return why an input that begins as the log of a service is too long to be explained; empty for other input."""
    from pcmklog.parsers.software.meanings import read_service_line  # noqa: PLC0415 - a cluster log does not need it

    if is_excerpt(store) or not _has_loose_files(store):
        return ""
    heads = (store.raw_lines(row.id, 1, MAX_EXCERPT_LINES) for row in _list_texts(store))
    line = next(filter(None, (read_service_line(text) for head in heads for text in head)), None)
    if line is None:
        return ""
    return (
        f"The input has lines from the log of {line.software.name}. Without a cluster log, pcmklog explains one such "
        f"file of up to {MAX_SHORT_LINES} lines, of which at most {MAX_EXCERPT_LINES} may be other text. "
        "Pass only the lines around the error."
    )


def _list_texts(store: Store) -> list[Row]:
    return [row for row in store.sources if row.role in ("log", "text") and row.same_as is None]


def _has_loose_files(store: Store) -> bool:
    paths = {row.path for row in store.sources}
    return len(paths) == 1 or not any("/" in path for path in paths)


def _count_service_lines(store: Store, source: Row) -> int:
    """Count the lines from the log of a service, including the indented lines that continue them."""
    from pcmklog.parsers.software.meanings import read_service_line  # noqa: PLC0415 - a cluster log does not need it

    count, is_of_service = 0, False
    for line in store.whole_lines(source.id):
        is_continued = is_of_service and line.text[:1].isspace()
        is_of_service = is_continued or read_service_line(line.text) is not None
        if is_of_service:
            count += line.last - line.first + 1
    return count


class PastedRecord(NamedTuple):
    """A record of an excerpt, from its `first` to its `last` line, counted as in `Line`.

    It is one line, which may have been wrapped, a kernel's oops, or the output of one operation.  `text` has a line for
    each line that the program wrote, with its header.
    """

    source: int
    first: int
    last: int
    text: str
    kind: RecordKind


@once
def list_records(store: Store) -> tuple[PastedRecord, ...]:
    """Return all records of an excerpt in the order of its texts, events or not; none if the input is no excerpt."""
    if not is_excerpt(store):
        return ()
    sources = (row.id for row in store.sources if row.role in ("log", "text") and row.same_as is None)
    return tuple(record for source in sources for record in group_lines(source, store.whole_lines(source)))


def find_record(store: Store, source: int, line: int) -> PastedRecord | None:
    """Return the record of an excerpt to which a line belongs."""
    return next((one for one in list_records(store) if one.source == source and one.first <= line <= one.last), None)


def is_filler(store: Store, source: int, line: int) -> bool:
    """Return whether a line of an excerpt is only a frame of a traceback or a part of a usage text."""
    record = find_record(store, source, line)
    if record is None or record.kind != "output":
        return False
    lines = (one for one in store.whole_lines(source) if record.first <= one.first <= record.last)
    printed = [(one, output.text) for one in lines if (output := split_output(one.text))]
    return any(printed[at][0].first <= line <= printed[at][0].last for at in list_filler([text for _, text in printed]))


def group_lines(source: int, lines: Sequence[WholeLine]) -> Iterator[PastedRecord]:
    """Yield the records of the lines of one text."""
    lines = [line for line in lines if WORD.search(line.text)]
    texts = [line.text for line in lines]
    at = 0
    while at < len(lines):
        kind, end = _find_end(texts, at)
        yield PastedRecord(source, lines[at].first, lines[end - 1].last, "\n".join(texts[at:end]), kind)
        at = end


def _find_end(texts: Sequence[str], at: int) -> tuple[RecordKind, int]:
    """Return the kind of the record that begins at an index, and the index behind that record."""
    if oops_end := find_oops_end(texts, at):
        return "oops", oops_end
    first = split_output(texts[at])
    printed: list[str] = []
    while first and at + len(printed) < len(texts):
        output = split_output(texts[at + len(printed)])
        if output is None or output.writer != first.writer:
            break
        printed.append(output.text)
    return ("output", at + len(printed)) if len(printed) > 1 else ("line", at + 1)
