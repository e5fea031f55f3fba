"""Log lines that a spreadsheet, `awk` or `column -t` cut into cells at their blanks become lines again.

Nov;22;10:15:01;alpha;corosync[2112]:;[TOTEM;];A;processor;failed,;forming;new;configuration.
Nov  22  10:15:01  alpha  corosync[2112]:  [TOTEM  ]  A          processor  failed,  forming  new  configuration.
"""

from __future__ import annotations

import csv
import re
from collections.abc import Iterator

from pcmklog.parsers.records import ANY_DAY, Finder
from pcmklog.parsers.sampling import chunks, lines_worth_a_look
from pcmklog.parsers.timestamps.times import read
from pcmklog.parsers.transform import Context

DELIMITERS = ("\t", ";", ",")
ONE_BLANK = re.compile(rb"\S \S")
GAP = re.compile(rb"[ \t]+")
FEWEST = 6  # words


def detect(head: bytes) -> bool:
    """Whether the time of most lines is in several cells, or their words are apart by more than a blank."""
    return _is_spread(head) or _delimiter(head) != ""


def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """The lines with blanks between their words."""
    delimiter = spread = None
    for block in chunks(blocks):
        if spread is None:
            spread = _is_spread(context.sample or block)
            delimiter = "" if spread else _delimiter(context.sample or block)
        if spread:
            yield GAP.sub(b" ", block)
            continue
        lines = block.split(b"\n")[:-1]
        yield b"".join((_joined(text, delimiter) if delimiter else text) + b"\n" for text in lines)


def _is_spread(head: bytes) -> bool:
    """Whether hardly two words of a line have just one blank between them."""
    lines = [text for text in lines_worth_a_look(head) if len(text.split()) >= FEWEST]
    return len(lines) > 1 and sum(ONE_BLANK.search(text) is None for text in lines) * 10 >= len(lines) * 9


def _delimiter(head: bytes) -> str:
    """What stands between the cells; empty where the lines are none."""
    lines = lines_worth_a_look(head)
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
    """Whether the cells are a record together, of which one cell has not the whole time."""
    first, found, _ = text.partition(delimiter.encode())
    if not found or len(first) > 16 or ((own := read(text)) and own.end > len(first)):
        return False
    line = _joined(text, delimiter)
    time = read(line)
    record = finder.find(line) if time and time.month and time.end > len(first) + 1 else None
    return record is not None and not record.start


def _joined(text: bytes, delimiter: str) -> bytes:
    try:
        cells = next(csv.reader([text.decode("utf-8", "surrogateescape").rstrip("\r")], delimiter=delimiter), [])
    except csv.Error:
        return text
    return " ".join(cell for cell in cells if cell).encode("utf-8", "surrogateescape")
