"""Divide an excerpt into records: what one program said at one time, however many lines it fills."""

from collections.abc import Iterator, Sequence
from typing import Literal, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.wrapped_lines import WholeLine
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.parsers.long_messages import find_oops_end, list_filler, split_output
from pcmklog.store import Store, once

RecordKind = Literal["line", "oops", "output"]
WORD = compile_lazily(r"\w")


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
