"""Join the rest of a record that was broken in a short text whose lines have no common width.

Nov  2 10:15:01 alpha VirtualDomain(vm)[2112]: ERROR: Configuration file
/etc/guests/vm.xml does not exist or is not readable.

That is so where only one record was too long, or where a mail was wrapped again when it was quoted.  What a person
wrote between the records stays apart.
"""

from collections.abc import Iterator, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers import daemons
from pcmklog.parsers.records import ANY_DAY, Finder

MAX_LINES = 300
MAIL_WIDTHS = range(68, 83)  # at which mail programs break lines, less the marks of a quotation
APART = compile_lazily(
    rb"\s*(?:\.{2,}|\xe2\x80\xa6|[\[<(]+\s*(?:\.\.|(?i:snip|cut|/?code))|```|~~~|[-=_*#]{2}|[#$*-] |_\w+_\s*$"
    rb"|\[?[\w.-]+@[\w.-]+[^#$]{0,40}[#$]|[\w.-]+:\S* ?# |(?:\S+ ){0,3}\S+:\s*$|\t| {6}"
    rb"|(?i:i|we|my|our|any|anyone|what|why|how|thanks?|regards|best|cheers|please|here|this|then|and then|but|so)\b"
    rb"|See .(?:systemctl|journalctl) |.*\?\s*$|\S{0,6} ?\d\d? \d\d:\d\d:\d\d (?!\d{4}))"
)
"""Omissions, fences, prompts, labels, indented dumps, prose, and records that lost their first letters."""
CONTROL = compile_lazily(rb"[\x00-\x08\x0e-\x1f\xf8-\xff]")  # the last are in no UTF-8
ENDED = compile_lazily(rb"[.!?]$")
SENTENCE = compile_lazily(rb"[A-Z][a-z]*,? [a-z]")
TIME_OF_DAY = compile_lazily(rb"\[?\d\d:\d\d:\d\d(?:[.,]\d+)?\]?[ \t]")
ADDED_DATE = compile_lazily(rb"\d{4}-\d\d-\d\dT")  # `respelled.py` may have put it before the time of a record


def is_next_timed_line(record: bytes, text: bytes) -> bool:
    """Return whether a line begins with a time but no date, like the record above it, and so is a record too."""
    date = ADDED_DATE.match(record)
    return bool(TIME_OF_DAY.match(text) and TIME_OF_DAY.match(record, date.end() if date else 0))


def has_remnants(lines: Sequence[bytes]) -> bool:
    """Return whether a line of a short text continues the record above it."""
    return any(_find_remnants(lines, lines))


def join_remnants(lines: Sequence[bytes], joined: Sequence[bytes]) -> list[bytes]:
    """Return `joined`, which was made of `lines` by another method, with what that left over joined too."""
    texts = list(joined)
    for record, number in _find_remnants(lines, joined):
        texts[record], texts[number] = texts[record].rstrip() + b" " + texts[number].strip(), b""
    return texts


def _find_remnants(lines: Sequence[bytes], joined: Sequence[bytes]) -> Iterator[tuple[int, int]]:
    """Yield the index of a record with that of each line that continues it."""
    if len(lines) > MAX_LINES:
        return
    finder = Finder(ANY_DAY)
    records = {number for number, text in enumerate(joined) if _is_record(text, finder)}
    is_narrow = all(len(lines[number].rstrip()) <= MAIL_WIDTHS[-1] for number in records)
    record, above = None, 0
    for number, text in enumerate(lines):
        if not text.strip():
            continue
        if number in records or (record is not None and is_next_timed_line(lines[record], text)):
            record = number
        elif record is not None and joined[number].strip():
            gap, is_broken = number - above - 1, above > record
            is_enclosed = is_broken and not gap and _leads_to_record(lines, number, records)
            if not APART.match(text) and (is_enclosed or _continues(lines[above], text, gap, is_narrow=is_narrow)):
                yield record, number
            else:
                record = None
        above = number


def _is_record(text: bytes, finder: Finder) -> bool:
    """Return whether a line has a header, or at least begins with the name of a daemon."""
    program = text.partition(b": ")[0].decode(errors="replace")
    return bool(text.strip() and (finder.find(text) or (b": " in text and daemons.get_family(program))))


def _leads_to_record(lines: Sequence[bytes], number: int, records: set[int]) -> bool:
    """Return whether a record follows within a few lines, with no empty one before it."""
    following = range(number + 1, min(number + 4, len(lines)))
    return next((at in records for at in following if at in records or not lines[at].strip()), False)


def _continues(above: bytes, below: bytes, gap: int, *, is_narrow: bool) -> bool:
    """Return whether a mail program broke a line here; `gap` counts the empty lines between the two."""
    above = above.rstrip(b"\r")
    width = len(above.rstrip())
    if width > MAIL_WIDTHS[-1] or width + 1 + len(below.split()[0]) < MAIL_WIDTHS[0]:
        return False
    if above.endswith(b" "):
        return gap == 0 or (gap == 1 and not SENTENCE.match(below) and not ENDED.search(above.rstrip()))
    if below.strip().isalpha() or CONTROL.search(below):  # too little to risk a record that may be whole
        return False
    is_new_sentence = SENTENCE.match(below) and not above.endswith(b":")
    return gap == 0 and not is_new_sentence and (is_narrow or (below[:1] == b" " and below[1:2] != b" "))
