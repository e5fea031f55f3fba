"""Convert rows of older Kibana releases, which show all fields of a record in one column.

November 2nd 2026, 10:15:01.000	message:[QUORUM] Members[1]: 1 host:alpha program:corosync @timestamp:... _index:logs
"""

import re
from collections import Counter
from collections.abc import Iterator, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.exports import columns
from pcmklog.parsers.exports.tables import describe_columns
from pcmklog.parsers.records import Finder
from pcmklog.parsers.sampling import chunks, sample_cluster_lines
from pcmklog.parsers.transform import Context

FIELD = rb"(?:^|(?<=[\t ]))([@_A-Za-z][\w.@-]{0,60}):"
# A browser may add a blank; a message can begin with one.
NAMED, NAMED_APART = compile_lazily(FIELD + rb"(?:(?=\S)|(?<=message:))"), compile_lazily(FIELD + rb"(?= \S)")
ADDED = {b"_index", b"_id", b"_type", b"_score"}  # by Elasticsearch, to each record


def detect(head: bytes) -> bool:
    """Return whether most lines have the same fields, including some of Elasticsearch's own."""
    return b"_index:" in head and _detect_columns(_parse_rows(sample_cluster_lines(head))) is not None


def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """Yield each record as a log line."""
    names, found, finder = set[bytes](), None, Finder()
    for block in chunks(blocks):
        lines = block.split(b"\n")[:-1]
        if found is None:
            first = sample_cluster_lines(context.sample or block)
            names, found = _find_common_fields(first), _detect_columns(_parse_rows(first), context.when)
        texts = []
        for text in lines:
            row = _parse_row(text, names)
            texts.append(columns.format_row(row, found, finder) if found and found.message in row else text)
        yield b"".join(text + b"\n" for text in texts)


def describe(head: bytes, context: Context) -> str:
    """Return a note on which columns were read, and on ambiguous dates."""
    rows = _parse_rows(sample_cluster_lines(head))
    found = _detect_columns(rows, context.when)
    return describe_columns(found, rows, context.when) if found else ""


def _detect_columns(rows: Sequence[columns.Row], when: float | None = None) -> columns.Columns | None:
    return columns.detect_columns(rows, when) if rows else None


def _parse_rows(lines: Sequence[bytes]) -> list[columns.Row]:
    names = _find_common_fields(lines)
    return [_parse_row(text, names) for text in lines] if names & ADDED else []


def _find_common_fields(lines: Sequence[bytes]) -> set[bytes]:
    """Return the fields that nearly all records have."""
    count = Counter(name for text in lines for name in {found[1] for found in _find_field_names(text)})
    return {name for name, number in count.items() if number * 5 >= len(lines) * 4}


def _find_field_names(text: bytes) -> Iterator[re.Match[bytes]]:
    return (NAMED_APART if b"_index: " in text else NAMED).finditer(text)


def _parse_row(text: bytes, names: set[bytes]) -> columns.Row:
    """Parse the fields of a record; its message may have words that look like field names."""
    places: dict[bytes, re.Match[bytes]] = {}
    message = next((found.start() for found in _find_field_names(text) if found[1] == b"message"), len(text))
    for found in _find_field_names(text):
        if found[1] in names and (found[1] not in places or places[found[1]].start() > message):
            places[found[1]] = found
    if not places:
        return {}
    ordered = sorted(places.values(), key=re.Match.start)
    ends = [found.start() for found in ordered[1:]] + [len(text)]
    row = {
        found[1].decode("utf-8", "replace"): text[found.end() : end].strip()
        for found, end in zip(ordered, ends, strict=True)
    }
    return row | {"before": text[: ordered[0].start()].strip()}
