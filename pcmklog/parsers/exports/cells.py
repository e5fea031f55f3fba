"""Rejoin log lines that a spreadsheet, `awk` or `column -t` split into cells at their blanks.

Nov;22;10:15:01;alpha;corosync[2112]:;[TOTEM;];A;processor;failed,;forming;new;configuration.
Nov  22  10:15:01  alpha  corosync[2112]:  [TOTEM  ]  A          processor  failed,  forming  new  configuration.
"""

import csv
from collections.abc import Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.records import ANY_DAY, Finder
from pcmklog.parsers.sampling import chunks, sample_cluster_lines
from pcmklog.parsers.timestamps.times import parse_time
from pcmklog.parsers.transform import Context

DELIMITERS = ("\t", ";", ",")
ONE_BLANK = compile_lazily(rb"\S \S")
GAP = compile_lazily(rb"[ \t]+")
MIN_WORDS = 6  # words


def detect(head: bytes) -> bool:
    """Return whether most lines have their time split into cells, or several blanks between all words."""
    return _is_spread(head) or _detect_delimiter(head) != ""


def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """Yield the lines with single blanks between their words."""
    delimiter = spread = None
    for block in chunks(blocks):
        if spread is None:
            spread = _is_spread(context.sample or block)
            delimiter = "" if spread else _detect_delimiter(context.sample or block)
        if spread:
            yield GAP.sub(b" ", block)
            continue
        lines = block.split(b"\n")[:-1]
        yield b"".join((_join_cells(text, delimiter) if delimiter else text) + b"\n" for text in lines)


def _is_spread(head: bytes) -> bool:
    """Return whether nearly all lines have more than one blank between any two words."""
    lines = [text for text in sample_cluster_lines(head) if len(text.split()) >= MIN_WORDS]
    return len(lines) > 1 and sum(ONE_BLANK.search(text) is None for text in lines) * 10 >= len(lines) * 9


def _detect_delimiter(head: bytes) -> str:
    """Return the character between the cells; empty if the lines have none."""
    lines = sample_cluster_lines(head)
    finder = Finder(ANY_DAY)
    for delimiter in DELIMITERS:
        if delimiter.encode() not in head:
            continue
        first = next((text for text in head.split(b"\n") if text.count(delimiter.encode()) > 1), b"")
        if not _is_cut(first, delimiter, finder):  # names of columns: a table
            continue
        if sum(_is_cut(text, delimiter, finder) for text in lines) * 5 > len(lines) * 4:
            return delimiter
    return ""


def _is_cut(text: bytes, delimiter: str, finder: Finder) -> bool:
    """Return whether the cells form a record whose timestamp is split over several of them."""
    first, found, _ = text.partition(delimiter.encode())
    if not found or len(first) > 16 or ((own := parse_time(text)) and own.end > len(first)):
        return False
    line = _join_cells(text, delimiter)
    time = parse_time(line)
    record = finder.find(line) if time and time.month and time.end > len(first) + 1 else None
    return record is not None and not record.start


def _join_cells(text: bytes, delimiter: str) -> bytes:
    try:
        cells = next(csv.reader([text.decode("utf-8", "surrogateescape").rstrip("\r")], delimiter=delimiter), [])
    except csv.Error:
        return text
    return " ".join(cell for cell in cells if cell).encode("utf-8", "surrogateescape")
