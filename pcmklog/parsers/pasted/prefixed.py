"""Remove the prefix and suffix that people, programs and web pages put around most lines of a log.

> Nov 02 10:15:01 alpha corosync[2112]:   [TOTEM ] A processor failed, forming new configuration.
corosync.log:Nov 02 10:15:01 corosync [TOTEM ] A processor failed, forming new configuration.
messages-124-Nov  2 10:15:01 alpha pacemakerd[2300]:  notice: Starting Pacemaker 2.1.5
alpha-1  | Nov  2 10:15:01 alpha pacemakerd[2300]:  notice: Starting Pacemaker 2.1.5
2026-11-02T09:15:01.123Z "Nov  2 10:15:01 alpha pacemakerd[2300]:  notice: Starting Pacemaker 2.1.5"<br>

A *record* is the log line itself, from its timestamp to the end of its message.  The work has two steps:

1. `_learn_wrapping` learns which prefix and suffix most records have in a sample of the lines.
2. `_unwrap_line` removes that prefix and suffix from each line.  It also removes the prefix from a line without a
   record, such as the continuation of a long message.

`parsers/registry.py` calls `detect`, `apply` and `describe`.
"""

import json
import re
from collections import Counter
from collections.abc import Iterator, Sequence
from string import ascii_letters, digits
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DAY_S, ROUNDING_S
from pcmklog.parsers.records import ANY_DAY, Finder
from pcmklog.parsers.sampling import chunks, sample_cluster_lines
from pcmklog.parsers.timestamps.times import Time, parse_time
from pcmklog.parsers.transform import Context

MIN_PREFIX_SHARE, MIN_SUFFIX_SHARE = 0.5, 0.8
"""The share of the records that must have a prefix or a suffix.  Messages often end alike, so a suffix needs more."""
MIN_DATED_PREFIX_SHARE = 0.25
"""A smaller share is enough for records with a full date, because a date hardly follows other text by accident."""
MAX_SHORT_SAMPLE_RECORDS = 59
"""In so short a text, one dated record with a prefix is enough.  The first pasted line may follow a sentence."""
MAX_SUFFIX_BYTES = 100

ASCII_QUOTES = (b'"', b"'", b"`")
OPENING_QUOTES = (*ASCII_QUOTES, *(mark.encode() for mark in "“„\N{LEFT SINGLE QUOTATION MARK}«"))
SUFFIX = compile_lazily(
    rb"(?:[ \t]*(?:"
    rb"</?(?:br|p|div|li|td|tr|span|pre|code)[ /]*>"  # a tag of HTML
    rb"|\\(?:par|line|n|r)?"  # a line break of RTF, of a string literal or of a shell
    rb"|[|,;\"'`]"  # the end of a table cell, a list item or a string
    rb"|(?<!\$)\$(?=$)"  # the end of a line in the output of `cat -A`
    rb"|</[\w:-]+>"  # any closing tag of XML
    rb"|\xe2\x80[\x98-\x9f]|\xe2\x94[\x80-\xbf]|\xc2\xbb"  # typographic quotes and box-drawing characters, in UTF-8
    rb"))+[ \t]*\r?$"
)
PLAIN_LAST_BYTES = f"{ascii_letters}{digits}.)]".encode()
"""Most lines end in one of these bytes, whereas a suffix does so only after a backslash.  That saves a slow search."""
END_OF_LAST_ITEM = compile_lazily(rb"[\"'`][ \t]*[\])}]*[,;]?[ \t]*\r?$")
"""The suffix of the last line in a list of strings, such as `"]`, where the other lines have `",`."""
EMPHASIS = compile_lazily(rb"(?:\*\*|__|~~|\*|_|`)$")
"""The Markdown before a single record that the author has highlighted."""
QUOTE_IN_SENTENCE = compile_lazily(
    rb"(?:^(?=\[)|[A-Za-z\x80-\xff]{2}[,:]?[ \t]+)(\[I?CODE\]|`|\"|\xe2\x80[\x9c\x9e]|\xc2\xab)$"
)
"""The opening mark of a record that a sentence quotes.  The sentence continues after the closing mark."""
CLOSING_MARKS = {"[CODE]": "[/CODE]", "[ICODE]": "[/ICODE]", "`": "`", '"': '"', "«": "»", "“": "”", "„": "“"}
MAIL_QUOTING = compile_lazily(rb"(?:> ?)+")
PREFIX_PART = compile_lazily(rb"\d+|[ \t]+|[^\d \t]+")


class SampleLine(NamedTuple):
    """A line that contains a record, and the offset at which the record begins."""

    text: bytes
    record_start: int

    @property
    def prefix(self) -> bytes:
        """The text before the record."""
        return self.text[: self.record_start]


class Wrapping(NamedTuple):
    """What most lines have around their record.  A part that the lines do not share is empty."""

    prefix_pattern: re.Pattern[bytes] | None
    example_prefix: bytes
    suffix: bytes
    string_quote: bytes  # set if a program wrote each record as a string literal, which therefore contains escapes


def detect(head: bytes) -> bool:
    """Return whether many log records have a prefix, or share a suffix."""
    sample = _sample_records(head)
    return bool(sample) and (_are_many_prefixed(sample) or bool(_learn_wrapping(sample).suffix))


def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """Yield the lines without their prefix and suffix."""
    finder = Finder(ANY_DAY)
    wrapping = None
    for block in chunks(blocks):
        lines = block.split(b"\n")[:-1]
        if wrapping is None:
            wrapping = _learn_wrapping(_sample_records(context.sample or b"\n".join(lines), finder))
        yield b"".join(_unwrap_line(line, wrapping, finder) + b"\n" for line in lines)


def describe(head: bytes, _context: Context) -> str:
    """Return a note on the prefix and suffix that were removed from the lines."""
    wrapping = _learn_wrapping(_sample_records(head))
    places = ((wrapping.example_prefix, "at the beginning"), (wrapping.suffix, "at the end"))
    parts = [f"`{text.decode('utf-8', 'replace').strip()}` {place}" for text, place in places if text.strip()]
    return f"Removed from its lines before they were read: {' and '.join(parts)}." if parts else ""


# ---------------------------------------------------------------------- step 1: learn the wrapping from a sample


def _sample_records(text: bytes, finder: Finder | None = None) -> list[SampleLine]:
    """Return a sample of the lines that contain a record of a cluster daemon."""
    lines = sample_cluster_lines(text)
    if not lines:
        return []  # Most files have no such line, and need not load the log formats that a `Finder` uses.
    finder = finder or Finder(ANY_DAY)
    return [SampleLine(line, record.start) for line in lines if (record := finder.find(line))]


def _are_many_prefixed(sample: Sequence[SampleLine]) -> bool:
    prefixed = [line for line in sample if line.prefix]
    if len(prefixed) > len(sample) * MIN_PREFIX_SHARE:
        return True
    # Only records with a date count here.  Before a bare time of day, the "prefix" may be a damaged date.
    times = (parse_time(line.text, line.record_start) for line in prefixed)
    dated = sum(1 for time in times if time and time.month)
    is_short = len(sample) <= MAX_SHORT_SAMPLE_RECORDS
    return dated > 0 and (is_short or dated >= len(sample) * MIN_DATED_PREFIX_SHARE)


def _learn_wrapping(sample: Sequence[SampleLine]) -> Wrapping:
    """Return what most lines of a sample have around their record."""
    patterns = [_generalize_prefix(line.prefix) for line in sample]
    pattern = _find_shared(patterns, MIN_PREFIX_SHARE)
    prefix = sample[patterns.index(pattern)].prefix if pattern else b""

    is_quoted = any(quote in prefix for quote in OPENING_QUOTES)
    suffix = _find_shared([_find_suffix(line.text, is_quoted=is_quoted) for line in sample], MIN_SUFFIX_SHARE)
    if len(sample) == 1 and not is_quoted:
        suffix = b""  # One line cannot show that its last characters are not part of the message.

    string_quote = next((quote for quote in (b'"', b"'") if quote in prefix and quote in suffix), b"")
    if string_quote:
        # In `"... of 'vip'"`, the single quote closes a name in the message, so it is not part of the suffix.
        suffix = suffix.lstrip(b"".join(quote for quote in ASCII_QUOTES if quote not in prefix))
    return Wrapping(re.compile(pattern) if pattern else None, prefix, suffix, string_quote)


def _find_shared(values: Sequence[bytes], min_share: float) -> bytes:
    """Return the most common value if it makes up at least `min_share` of all values, and otherwise nothing."""
    if not values:
        return b""
    [(value, count)] = Counter(values).most_common(1)
    return value if count / len(values) >= min_share else b""


def _generalize_prefix(prefix: bytes) -> bytes:
    r"""Return a regular expression for prefixes that differ from this one only in numbers and runs of blanks.

    >>> _generalize_prefix(b"messages:124: ").decode()
    'messages:\\d+:[ \\t]+'
    """
    return b"".join(
        rb"\d+" if part.isdigit() else rb"[ \t]+" if part[:1] in b" \t" else re.escape(part)
        for part in PREFIX_PART.findall(prefix)
    )


def _find_suffix(line: bytes, *, is_quoted: bool) -> bytes:
    """Return the end of a line that is not part of its message.  `is_quoted` says that the prefix opens a quotation."""
    tail = line.rstrip()[-MAX_SUFFIX_BYTES:]
    if tail[-1:] in PLAIN_LAST_BYTES and b"\\" not in tail:
        return b""
    found = SUFFIX.search(tail)
    suffix = found[0].strip(b" \t\r") if found else b""
    # Without an opening quote in the prefix, quotes and punctuation belong to the message.
    return suffix if is_quoted else suffix.lstrip(b"\"'`,; \t")


# ---------------------------------------------------------------------- step 2: unwrap each line


def _unwrap_line(line: bytes, wrapping: Wrapping, finder: Finder) -> bytes:
    """Return a line without its prefix and suffix, and without the escapes of a string literal."""
    text = _remove_prefix(_remove_suffix(line, wrapping.suffix), wrapping, finder)
    return _unescape(text, wrapping.string_quote) if wrapping.string_quote else text


def _remove_suffix(line: bytes, suffix: bytes) -> bytes:
    if not suffix:
        return line
    if line.rstrip().endswith(suffix):
        return line.rstrip().removesuffix(suffix).rstrip(b" \t")
    return END_OF_LAST_ITEM.sub(b"", line)


def _remove_prefix(line: bytes, wrapping: Wrapping, finder: Finder) -> bytes:
    prefix = wrapping.prefix_pattern.match(line) if wrapping.prefix_pattern else None
    # The usual case comes first, because a search of the whole line could take a time in the prefix for the record.
    if prefix and finder.exact(line[prefix.end() :]):
        return _extract_record(line, prefix.end())
    if record := finder.find(line):
        return _extract_record(line, record.start) if record.start else line

    # The line has no record, so it is prose or continues the message above it.
    if MAIL_QUOTING.fullmatch(wrapping.example_prefix) and (quoting := MAIL_QUOTING.match(line)):
        return line[quoting.end() :]  # A mail program that wraps a quoted line again may change the number of `>`.
    if prefix:
        return line[prefix.end() :]
    # A viewer that wraps long lines indents the continuation by the width of the prefix.
    width = len(wrapping.example_prefix)
    return line[width:] if line[:width].isspace() else line


def _extract_record(line: bytes, start: int) -> bytes:
    """Return the record that begins at `start`, without any marks that enclose only this record."""
    record = line[start:]
    if opening := QUOTE_IN_SENTENCE.search(line, 0, start):
        quoted, closing, _ = record.partition(CLOSING_MARKS[opening[1].decode()].encode())
        is_escaped = quoted.endswith(b"\\")  # such a mark is part of the message
        if closing and not is_escaped:
            return quoted.rstrip()
    if emphasis := EMPHASIS.search(line, 0, start):
        return record.rstrip().removesuffix(emphasis[0]).rstrip()
    return _date_by_prefix(line, start) or record


def _date_by_prefix(line: bytes, start: int) -> bytes | None:
    """Return a record that has only a time of day with the full timestamp of its prefix, if both times agree.

    A program that relays a record, such as syslog, puts its own timestamp in front.
    """
    begins_with_clock = line.startswith(b":", start + len("HH"))
    record_time = parse_time(line, start) if begins_with_clock else None
    if record_time is None or record_time.month:
        return None
    prefix_time = parse_time(line)
    if prefix_time is None or not prefix_time.month:
        return None
    delay_s = (_count_seconds_of_day(prefix_time) - _count_seconds_of_day(record_time)) % DAY_S
    return line[: prefix_time.end] + line[record_time.end :] if delay_s <= ROUNDING_S else None


def _count_seconds_of_day(time: Time) -> int:
    return time.hour * 3600 + int(time.clock[3:5]) * 60 + int(time.clock[6:8])


def _unescape(text: bytes, quote: bytes) -> bytes:
    """Return the content of a string literal of JSON, Python, YAML or CSV."""
    if b"\\" not in text:
        return text.replace(quote * 2, quote)  # CSV and YAML double a quote instead of escaping it
    # Convert the literal to JSON, which does not escape single quotes but must escape double quotes.
    as_json = text.replace(b"\\'", b"'")
    if quote != b'"':
        as_json = as_json.replace(b'"', b'\\"')
    try:
        return str(json.loads(b'"' + as_json + b'"', strict=False)).replace("\n", " ").encode("utf-8", "replace")
    except ValueError:
        return text
