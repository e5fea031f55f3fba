"""Remove the prefix and suffix that people, programs and pages put around most lines of a log.

> Nov 02 10:15:01 alpha corosync[2112]:   [TOTEM ] A processor failed, forming new configuration.
corosync.log:Nov 02 10:15:01 corosync [TOTEM ] A processor failed, forming new configuration.
messages-124-Nov  2 10:15:01 alpha pacemakerd[2300]:  notice: Starting Pacemaker 2.1.5
alpha-1  | Nov  2 10:15:01 alpha pacemakerd[2300]:  notice: Starting Pacemaker 2.1.5
2026-11-02T09:15:01.123Z "Nov  2 10:15:01 alpha pacemakerd[2300]:  notice: Starting Pacemaker 2.1.5"<br>

A record is looked for in each line; what stands before most of them is taken off the lines without a record too.
"""

import json
import re
from collections import Counter
from collections.abc import Iterator, Sequence
from string import ascii_letters, digits
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DAY_S, ROUNDING_S
from pcmklog.parsers.records import ANY_DAY, Finder, FoundRecord
from pcmklog.parsers.sampling import chunks, sample_cluster_lines
from pcmklog.parsers.timestamps.times import Time, parse_time
from pcmklog.parsers.transform import Context

UNTIMED = Time(0, 0, 0, b"", b"", None, 0)
QUOTES = (b'"', b"'", b"`", b"\xe2\x80\x9c", b"\xe2\x80\x9e", b"\xe2\x80\x98", b"\xc2\xab")
ENDING = compile_lazily(
    rb"(?:[ \t]*(?:</?(?:br|p|div|li|td|tr|span|pre|code)[ /]*>|\\(?:par|line|n|r)?"
    rb"|[|,;\"'`]|(?<!\$)\$(?=$)|</[\w:-]+>|\xe2\x80[\x98-\x9f]|\xe2\x94[\x80-\xbf]|\xc2\xbb))+"
    rb"[ \t]*\r?$"
)
# The last line of a list or string ends otherwise than the others.
LAST = compile_lazily(rb"[\"'`][ \t]*[\])}]*[,;]?[ \t]*\r?$")
AROUND = compile_lazily(rb"(?:\*\*|__|~~|\*|_|`)$")  # of one line that a person set apart
# A sentence that quotes a record goes on behind it.
SAYS = compile_lazily(rb"(?:^(?=\[)|[A-Za-z\x80-\xff]{2}[,:]?[ \t]+)(\[I?CODE\]|`|\"|\xe2\x80[\x9c\x9e]|\xc2\xab)$")
ENDS = {
    b"[CODE]": b"[/CODE]", b"[ICODE]": b"[/ICODE]", b"`": b"`", b'"': b'"', b"\xc2\xab": b"\xc2\xbb",
    b"\xe2\x80\x9c": b"\xe2\x80\x9d", b"\xe2\x80\x9e": b"\xe2\x80\x9c",
}  # fmt: skip
NO_ENDING = f"{ascii_letters}{digits}.)]".encode()  # last letters of most lines, and of no ENDING without a backslash
MAIL_MARKS = compile_lazily(rb"(?:> ?)+")
LONGEST_ENDING = 100  # bytes
FEW = 60  # records: a paste, whose first line may stand behind other words
PIECES = compile_lazily(rb"\d+|[ \t]+|[^\d \t]+")


class Wrapping(NamedTuple):
    """The prefix (a regular expression) and the suffix that most lines have around their log record.

    `quote` is the mark between which a program wrote the records, so that the same mark inside them is escaped.
    """

    before: re.Pattern[bytes] | None
    shown: bytes
    end: bytes
    quote: bytes


def detect(head: bytes) -> bool:
    """Return whether many log records have a prefix, or share a suffix."""
    lines = sample_cluster_lines(head)
    if not lines:
        return False
    finder = Finder(ANY_DAY)
    found = [(text, record) for text in lines if (record := finder.find(text))]
    behind = [time for text, record in found if record.start and (time := parse_time(text, record.start) or UNTIMED)]
    dated = sum(time.month > 0 for time in behind)
    # A time without a date may be the rest of a damaged one.
    if (dated and (dated * 4 >= len(found) or len(found) < FEW)) or len(behind) * 2 > len(found):
        return True
    return bool(found and _find_common_wrapping(found).end)


def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """Yield the lines without their prefix and suffix."""
    finder = Finder(ANY_DAY)
    wrapping = None
    for block in chunks(blocks):
        lines = block.split(b"\n")[:-1]
        if wrapping is None:
            wrapping = _detect_wrapping(context.sample.split(b"\n") if context.sample else lines, finder)
        yield b"".join(_unwrap_line(text, wrapping, finder) + b"\n" for text in lines)


def describe(head: bytes, _context: Context) -> str:
    """Return a note on the prefix and suffix that were removed from the lines."""
    wrapping = _detect_wrapping(head.split(b"\n"), Finder(ANY_DAY))
    places = ((wrapping.shown, "at the beginning"), (wrapping.end, "at the end"))
    parts = [f"`{text.decode('utf-8', 'replace').strip()}` {place}" for text, place in places if text.strip()]
    return f"Removed from its lines before they were read: {' and '.join(parts)}." if parts else ""


def _detect_wrapping(lines: Sequence[bytes], finder: Finder) -> Wrapping:
    return _find_common_wrapping(
        [(text, record) for text in sample_cluster_lines(b"\n".join(lines)) if (record := finder.find(text))]
    )


def _find_common_wrapping(found: Sequence[tuple[bytes, FoundRecord]]) -> Wrapping:
    """Return what most of these lines have around their record."""
    before = Counter(_generalize_prefix(text[: record.start]) for text, record in found)
    shape, count = before.most_common(1)[0] if before else (b"", 0)
    common = shape if count * 2 >= len(found) else b""
    shown = next(
        (text[: record.start] for text, record in found if _generalize_prefix(text[: record.start]) == common), b""
    )
    quoted = any(quote in shown for quote in QUOTES)
    ends = Counter(_find_ending(text, quoted=quoted) for text, _ in found)
    end, count = ends.most_common(1)[0] if ends else (b"", 0)
    common_end = end if count * 5 >= len(found) * 4 and (len(found) > 1 or quoted) else b""
    quote = next((mark for mark in (b'"', b"'") if mark in shown and mark in common_end), b"")
    if quote:  # another mark before it ends a name in the message
        common_end = common_end.lstrip(b"".join(mark for mark in (b'"', b"'", b"`") if mark not in shown))
    return Wrapping(re.compile(common) if common else None, shown if common else b"", common_end, quote)


def _generalize_prefix(before: bytes) -> bytes:
    """Return an expression for such a prefix, in which numbers and runs of blanks may differ."""
    return b"".join(
        rb"\d+" if piece[:1].isdigit() else rb"[ \t]+" if piece[:1] in b" \t" else re.escape(piece)
        for piece in PIECES.findall(before)
    )


def _find_ending(text: bytes, *, quoted: bool) -> bytes:
    """Return the end of a line that is no part of its message; quotation marks count if `quoted`."""
    tail = text.rstrip()[-LONGEST_ENDING:]
    found = None if tail[-1:] in NO_ENDING and b"\\" not in tail else ENDING.search(tail)
    if not found:
        return b""
    end = found[0].strip(b" \t\r")
    if not quoted:
        end = end.lstrip(b"\"'`,; \t")
    return end if quoted or end not in (b",", b";") else b""


def _unwrap_line(text: bytes, wrapping: Wrapping, finder: Finder) -> bytes:
    """Remove the wrapping of a line, and the escapes that quoting added."""
    bare = _strip_wrapping(text, wrapping, finder)
    return _unescape(bare, wrapping.quote) if wrapping.quote else bare


def _unescape(text: bytes, quote: bytes) -> bytes:
    """Unescape a string of JSON, Python, YAML or CSV."""
    if b"\\" not in text:
        return text.replace(quote * 2, quote)
    inside = text.replace(b"\\'", b"'") if quote == b'"' else text.replace(b"\\'", b"'").replace(b'"', b'\\"')
    try:
        return str(json.loads(b'"' + inside + b'"', strict=False)).replace("\n", " ").encode("utf-8", "replace")
    except ValueError:
        return text


def _strip_wrapping(text: bytes, wrapping: Wrapping, finder: Finder) -> bytes:
    """Remove what stands around the text of a line."""
    if wrapping.end:
        whole = text.rstrip()
        text = whole[: -len(wrapping.end)].rstrip(b" \t") if whole.endswith(wrapping.end) else LAST.sub(b"", text)
    mark = wrapping.before.match(text) if wrapping.before else None
    if mark:
        inner = text[mark.end() :]
        if finder.exact(inner):
            return _cut_record(text, mark.end())
    found = finder.find(text)
    if found and found.start:
        return _cut_record(text, found.start)
    if not found and MAIL_MARKS.fullmatch(wrapping.shown) and (marks := MAIL_MARKS.match(text)):
        return text[marks.end() :]  # a line that was wrapped again has fewer of them, or more
    if mark and not found:
        return text[mark.end() :]
    # What was broken off at the width of a window is as far to the right as the record above.
    if not found and wrapping.shown and text[: len(wrapping.shown)].isspace():
        return text[len(wrapping.shown) :]
    return text


def _cut_record(text: bytes, start: int) -> bytes:
    """Return the record that begins at `start`, without the marks on both sides of it."""
    if says := SAYS.search(text, 0, start):
        inside, end, _ = text[start:].partition(ENDS[says[1]])
        if end and not inside.endswith(b"\\"):
            return inside.rstrip()
    around = AROUND.search(text, 0, start)
    return text[start:].rstrip().removesuffix(around[0]).rstrip() if around else _keep_date(text, start)


def _keep_date(text: bytes, start: int) -> bytes:
    """Return the record at `start`; one without a date gets the timestamp before it, if their times agree."""
    inner = parse_time(text, start) if text[start + 2 : start + 3] == b":" else None
    outer = parse_time(text) if inner and not inner.month else None
    if not (inner and outer and outer.month and (_count_seconds(outer) - _count_seconds(inner)) % DAY_S <= ROUNDING_S):
        return text[start:]
    return text[: outer.end] + text[inner.end :]


def _count_seconds(time: Time) -> int:
    return time.hour * 3600 + int(time.clock[3:5]) * 60 + int(time.clock[6:8])
