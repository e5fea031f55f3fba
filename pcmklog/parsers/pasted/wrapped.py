"""Join records that a web page, a mail program or a terminal broke into several lines.

Nov  2 10:15:01 alpha corosync[2112]:
   [TOTEM ] A processor failed, forming new configuration.

A header on its own is joined with the line below it, and the record stands there.  Where all lines were broken at about
one width, what was broken off is joined with the line above, and the record stands on that.  Mail programs that write
`format=flowed` (RFC 3676) leave a blank at the end of each line that goes on.
"""

from collections.abc import Callable, Iterator, Sequence
from itertools import dropwhile, pairwise

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers import daemons
from pcmklog.parsers.prechecks import USUAL_STAMP
from pcmklog.parsers.records import ANY_DAY, Finder
from pcmklog.parsers.sampling import HEAD, has_cluster_hint
from pcmklog.parsers.transform import Context

SAMPLED_LINES = 300  # lines
HEADED = compile_lazily(USUAL_STAMP.pattern + rb"(?:[:.,]\d+)*(?:Z|[+-]\d\d:?\d\d)? +(?:\[\d+\]|[A-Za-z][\w.-]*) ")
MAX_WIDTH = 400
WIDEST_HEADER = 100
MIN_WIDTH = 60
FEW = 3  # lines, of which all may be as wide as the window by chance
TERMINALS = (80, 100, 120, 132, 160, 200, 240)  # letters
CARRIED = 64  # lines
NEARLY = 0.92  # of the width: some programs break a little earlier
PROGRAM = compile_lazily(rb"([A-Za-z][\w./-]*)(?:\[\d+\])?: ")
Join = Callable[[list[bytes]], list[bytes]]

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


def detect(head: bytes) -> bool:
    """Return whether many lines are headers on their own, or were broken at one width."""
    if not has_cluster_hint(head):
        return False
    lines = head.split(b"\n")
    full = [text.rstrip() for text in lines if text.strip()][:SAMPLED_LINES]
    if all(map(USUAL_STAMP.match, full)):  # as in any clean log
        return False
    blanks = head.count(b" \n") + head.count(b" \r\n") > 1
    is_regular = _has_lone_headers(full) or _detect_width(lines) > 0 or (blanks and _is_flowed(lines))
    return is_regular or (len(head) < HEAD // 2 and _has_remnants(lines))


def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """Yield the lines with each record joined."""
    join, rest = _choose_join(context.sample.split(b"\n")[:-1]) if context.sample else None, b""
    for block in blocks:
        data = rest + block
        lines = data.split(b"\n")[:-1]
        if join is None and len(lines) < SAMPLED_LINES:
            rest = data
            continue
        join = join or _choose_join(lines)
        cut = _find_last_record(lines)
        rest = b"".join(text + b"\n" for text in lines[cut:])
        if cut:
            yield b"".join(text + b"\n" for text in join(lines[:cut]))
    lines = rest.split(b"\n")[:-1]
    if lines:
        joined = join(lines) if join else _join_remnants(lines, _choose_join(lines)(lines))
        yield b"".join(text + b"\n" for text in joined)


def _choose_join(lines: list[bytes]) -> Join:
    if _is_flowed(lines):
        return _join_flowed
    if not _detect_width(lines) and _has_lone_headers(
        [text.rstrip() for text in lines if text.strip()][:SAMPLED_LINES]
    ):
        return _join_split
    return _Folded(lines)


def _find_last_record(lines: list[bytes]) -> int:
    """Return the line on which the last record begins; it may continue in the next block."""
    for number in range(len(lines) - 1, max(len(lines) - CARRIED, 0), -1):
        if USUAL_STAMP.match(lines[number]):
            return number
    return len(lines)


def _is_lone_header(text: bytes) -> bool:
    """Return whether the line is a header, or its first part, without a message."""
    if not USUAL_STAMP.match(text) or len(text) > WIDEST_HEADER:
        return False
    found = Finder(ANY_DAY).exact(text)
    return not text[found.end() :].strip() if found else True


def _join_header(above: bytes, below: bytes) -> bytes | None:
    """Join a header and a message, if that makes a record."""
    text = above.rstrip() + b" " + below.strip()
    found = Finder(ANY_DAY).exact(text)
    return text if found and text[found.end() :].strip() else None


def _has_lone_headers(lines: list[bytes]) -> bool:
    """Return whether at least a fifth of the lines are headers with their message below."""
    if sum(not USUAL_STAMP.match(text) for text in lines) * 5 < len(lines):
        return False
    pairs = sum(
        _is_lone_header(above) and not USUAL_STAMP.match(below) and _join_header(above, below) is not None
        for above, below in pairwise(lines)
    )
    return pairs >= 2 and pairs * 5 >= len(lines)


def _is_flowed(lines: list[bytes]) -> bool:
    """Return whether a trailing blank marks the lines that continue, and few others.

    What stands before the first record, or apart from any, does not count.
    """
    texts = [text.rstrip(b"\r") for text in lines][: 2 * SAMPLED_LINES]
    if sum(text.endswith(b" ") for text in texts) < 2:
        return False
    finder = Finder(ANY_DAY)
    texts = [*dropwhile(lambda text: not _begins_record(text, finder), texts)]
    pairs = [
        (above, _begins_record(below, finder)) for above, below in pairwise(texts) if above.strip() and below.strip()
    ]
    bare = [above for above, begins in pairs if not begins]
    ended = sum(text.endswith(b" ") for text in bare)
    others = sum(above.endswith(b" ") for above, begins in pairs if begins)
    return ended > 1 and ended * 10 >= len(bare) * 8 and others * 2 <= len(pairs) - len(bare)


def _detect_width(lines: list[bytes]) -> int:
    """Return the width at which lines were broken; 0 if they were not.

    What has no header follows lines that are nearly as wide as can be, or stands apart.
    """
    finder = Finder(ANY_DAY)
    apart = [not above.strip() for above, text in pairwise([b"", *lines]) if text.strip()][:SAMPLED_LINES]
    lines = [text.rstrip() for text in lines if text.strip()][:SAMPLED_LINES]
    heads = _mark_beginnings(lines, finder)
    widest = max((len(text) for text, head in zip(lines, heads, strict=True) if head), default=0)
    # A long header may be alone on its line, and no header as wide as what follows it.
    behind = max((len(text) for text in _find_continuations(lines, heads, apart)), default=0)
    return _confirm_width(lines, heads, apart, widest) or (
        _confirm_width(lines, heads, apart, behind) if behind > widest else 0
    )


def _find_continuations(lines: list[bytes], heads: list[bool], apart: list[bool]) -> Iterator[bytes]:
    """Yield the lines that continue one with a header."""
    inside = False
    for text, head, alone in zip(lines, heads, apart, strict=True):
        inside = head or (inside and not alone)
        if inside and not head:
            yield text


def _confirm_width(lines: list[bytes], heads: list[bool], apart: list[bool], widest: int) -> int:
    """Return the width if lines were broken at it, otherwise 0."""
    others = _find_bare_programs(lines, widest)
    heads = [head or _parse_program(text) in others for text, head in zip(lines, heads, strict=True)]
    bare, inside = [], False
    for n, head in enumerate(heads):
        broken = inside and not head and _is_full(lines[n - 1], lines[n], widest)
        if broken or (inside and not head and not apart[n]):
            bare.append(n)
        inside = head or broken
    if not MIN_WIDTH <= widest <= MAX_WIDTH or not bare:
        return 0
    full = sum(_is_full(lines[n - 1], lines[n], widest) for n in bare)
    cut = sum(len(lines[n - 1]) == widest for n in bare)
    if cut == len(bare) and (cut > 1 or widest in TERMINALS):
        return widest
    if full == len(bare) > 1:  # a wide window, in which few lines had no room
        return widest
    return widest if full >= 3 and full * 6 >= len(lines) and full * 10 >= len(bare) * 9 else 0


def _begins_record(text: bytes, finder: Finder) -> bool:
    """Return whether a record begins the line; its header may continue in the next one."""
    if HEADED.match(text):
        return True
    found = finder.find(text)
    return found is not None and found.start == 0


def _mark_beginnings(lines: Sequence[bytes], finder: Finder) -> list[bool]:
    """Tell for each line whether it begins a record; the rest of half a header does not."""
    marks, record = [], b""
    for above, text in pairwise([b"", *lines]):
        has_header = _begins_record(text, finder) and (USUAL_STAMP.match(text) or not _is_lone_header(above))
        begins = bool(has_header) or _is_next_timed_line(record, text)
        marks.append(begins)
        if begins:
            record = text
    return marks


def _parse_program(text: bytes) -> bytes:
    """Return the word before a colon at the beginning of the line."""
    found = PROGRAM.match(text)
    return found[1] if found else b""


def _find_bare_programs(lines: list[bytes], width: int) -> set[bytes]:
    """Return programs without a pid that begin records of an untimed log, as they follow short lines."""
    if any(map(USUAL_STAMP.match, lines)):
        return set()
    return {_parse_program(below) for above, below in pairwise(lines) if not _is_full(above, below, width)} - {b""}


def _is_full(above: bytes, below: bytes, width: int) -> bool:
    """Return whether the first word of the line below had no room in the one above."""
    return len(above) + len(below.lstrip().split(b" ", 1)[0]) >= width * NEARLY - 1


class _Folded:
    """Joins what was broken off at one width; each record stands on its first line."""

    def __init__(self, lines: list[bytes]) -> None:
        self.finder = Finder(ANY_DAY)
        self.width = _detect_width(lines) or MAX_WIDTH
        first = [text.rstrip(b"\r") for text in lines if text.strip()][:SAMPLED_LINES]
        self.others = _find_bare_programs(first, self.width)
        records = dropwhile(lambda text: not _begins_record(text, self.finder), first)
        broken = [
            above
            for above, below in pairwise(records)
            if _is_full(above, below, self.width) and not _begins_record(below, self.finder)
        ]
        # A terminal cuts words, and keeps the blank that ends a line; a mail program breaks between words.
        kept = sum(text.endswith(b" ") for text in broken)
        narrowest = self.width - (len(broken) > 1)  # a blank at the end of a line may be lost
        full = bool(broken) and all(len(text) >= narrowest for text in broken)
        self.cut = kept * 5 > len(broken) or (full and (self.width in TERMINALS or len(broken) > FEW))

    def __call__(self, lines: list[bytes]) -> list[bytes]:
        texts = list(lines)
        first: int | None = None
        for number, (text, begins) in enumerate(zip(lines, _mark_beginnings(lines, self.finder), strict=True)):
            if begins:
                first = number
            elif first is not None and self._continues(lines[number - 1], text):
                texts[first] = self._append(texts[first], lines[number - 1], text)
                texts[number] = b""
            else:
                first = None
        return texts

    def _continues(self, above: bytes, text: bytes) -> bool:
        return bool(text.strip()) and _is_full(above, text, self.width) and _parse_program(text) not in self.others

    def _append(self, record: bytes, above: bytes, below: bytes) -> bytes:
        if not self.cut:
            return record.rstrip() + b" " + below.strip()
        missing = self.width - len(above.rstrip(b"\r"))
        return record.rstrip(b"\r") + b" " * (missing == 1) + below


def _join_flowed(lines: list[bytes]) -> list[bytes]:
    """Join each record onto its first line, following the trailing blanks."""
    finder = Finder(ANY_DAY)
    texts = [text.rstrip(b"\r") for text in lines]
    first: int | None = None
    for number, text in enumerate(texts):
        if _begins_record(text, finder) or (first is not None and _is_next_timed_line(texts[first], text)):
            first = number
        elif first is not None and text.strip() and texts[first].endswith(b" "):
            texts[first], texts[number] = texts[first] + text, b""
        else:
            first = None
    return texts


def _join_split(lines: list[bytes]) -> list[bytes]:
    """Join each header onto the line of its message, and empty its own."""
    texts = list(lines)
    waiting: int | None = None
    for number, text in enumerate(lines):
        if not text.strip():
            continue
        if waiting is not None and not USUAL_STAMP.match(text) and (joined := _join_header(lines[waiting], text)):
            texts[waiting], texts[number] = b"", joined
        waiting = number if _is_lone_header(text) else None
    return texts


# ----------------------------------------------------------------------
# Join the rest of a record that was broken in a short text whose lines have no common width.
#
# Nov  2 10:15:01 alpha VirtualDomain(vm)[2112]: ERROR: Configuration file
# /etc/guests/vm.xml does not exist or is not readable.
#
# That is so where only one record was too long, or where a mail was wrapped again when it was quoted.  What a person
# wrote between the records stays apart.


def _is_next_timed_line(record: bytes, text: bytes) -> bool:
    """Return whether a line begins with a time but no date, like the record above it, and so is a record too."""
    date = ADDED_DATE.match(record)
    return bool(TIME_OF_DAY.match(text) and TIME_OF_DAY.match(record, date.end() if date else 0))


def _has_remnants(lines: Sequence[bytes]) -> bool:
    """Return whether a line of a short text continues the record above it."""
    return any(_find_remnants(lines, lines))


def _join_remnants(lines: Sequence[bytes], joined: Sequence[bytes]) -> list[bytes]:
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
        if number in records or (record is not None and _is_next_timed_line(lines[record], text)):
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
