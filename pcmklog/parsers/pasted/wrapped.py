"""Records that were broken into several lines, by a web page, a mail program or the width of a terminal.

Nov  2 10:15:01 alpha corosync[2112]:
   [TOTEM ] A processor failed, forming new configuration.

A header on its own is joined with the line below it, and the record stands there.  Where all lines were broken at about
one width, what was broken off is joined with the line above, and the record stands on that.  Mail programs that write
`format=flowed` (RFC 3676) leave a blank at the end of each line that goes on.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from itertools import dropwhile, pairwise

from pcmklog.parsers.prechecks import USUAL_STAMP
from pcmklog.parsers.records import ANY_DAY, Finder
from pcmklog.parsers.sampling import is_hinted
from pcmklog.parsers.transform import Context

LOOKED_AT = 300  # lines
HEADED = re.compile(USUAL_STAMP.pattern + rb"(?:[:.,]\d+)*(?:Z|[+-]\d\d:?\d\d)? +(?:\[\d+\]|[A-Za-z][\w.-]*) ")
WIDEST = 400
WIDEST_HEADER = 100
NARROWEST = 60
FEW = 3  # lines, of which all may be as wide as the window by chance
TERMINALS = (80, 100, 120, 132, 160, 200, 240)  # letters
CARRIED = 64  # lines
NEARLY = 0.92  # of the width: some programs break a little earlier
PROGRAM = re.compile(rb"([A-Za-z][\w./-]*)(?:\[\d+\])?: ")
Join = Callable[[list[bytes]], list[bytes]]


def detect(head: bytes) -> bool:
    """Whether a good part of the lines is a header on its own, or what was broken off at one width."""
    if not is_hinted(head):
        return False
    lines = head.split(b"\n")
    full = [text.rstrip() for text in lines if text.strip()][:LOOKED_AT]
    if all(map(USUAL_STAMP.match, full)):  # as in any clean log
        return False
    blanks = head.count(b" \n") + head.count(b" \r\n") > 1
    return _split(full) or _width(lines) > 0 or (blanks and _flows(lines))


def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """The lines with whole records."""
    join, rest = _way(context.sample.split(b"\n")[:-1]) if context.sample else None, b""
    for block in blocks:
        data = rest + block
        lines = data.split(b"\n")[:-1]
        if join is None and len(lines) < LOOKED_AT:
            rest = data
            continue
        join = join or _way(lines)
        cut = _last_record(lines)
        rest = b"".join(text + b"\n" for text in lines[cut:])
        if cut:
            yield b"".join(text + b"\n" for text in join(lines[:cut]))
    lines = rest.split(b"\n")[:-1]
    if lines:
        yield b"".join(text + b"\n" for text in (join or _way(lines))(lines))


def _way(lines: list[bytes]) -> Join:
    if _flows(lines):
        return _join_flowed
    if not _width(lines) and _split([text.rstrip() for text in lines if text.strip()][:LOOKED_AT]):
        return _join_split
    return _Folded(lines)


def _last_record(lines: list[bytes]) -> int:
    """Where the last record begins, which may go on in the next block."""
    for number in range(len(lines) - 1, max(len(lines) - CARRIED, 0), -1):
        if USUAL_STAMP.match(lines[number]):
            return number
    return len(lines)


def _alone(text: bytes) -> bool:
    """Whether the line is a header, or the first part of one, with no message behind it."""
    if not USUAL_STAMP.match(text) or len(text) > WIDEST_HEADER:
        return False
    found = Finder(ANY_DAY).exact(text)
    return not text[found.end() :].strip() if found else True


def _joined(above: bytes, below: bytes) -> bytes | None:
    """Header and message as one line, if that makes a record."""
    text = above.rstrip() + b" " + below.strip()
    found = Finder(ANY_DAY).exact(text)
    return text if found and text[found.end() :].strip() else None


def _split(lines: list[bytes]) -> bool:
    """Whether at least a fifth of the lines are headers on their own with their message below."""
    if sum(not USUAL_STAMP.match(text) for text in lines) * 5 < len(lines):
        return False
    pairs = sum(
        _alone(above) and not USUAL_STAMP.match(below) and _joined(above, below) is not None
        for above, below in pairwise(lines)
    )
    return pairs >= 2 and pairs * 5 >= len(lines)


def _flows(lines: list[bytes]) -> bool:
    """Whether a blank at the end of lines tells those that go on, and most of the others have none.

    What stands before the first record, or apart from any, does not count.
    """
    texts = [text.rstrip(b"\r") for text in lines][: 2 * LOOKED_AT]
    if sum(text.endswith(b" ") for text in texts) < 2:
        return False
    finder = Finder(ANY_DAY)
    texts = [*dropwhile(lambda text: not _begins(text, finder), texts)]
    pairs = [(above, _begins(below, finder)) for above, below in pairwise(texts) if above.strip() and below.strip()]
    bare = [above for above, begins in pairs if not begins]
    ended = sum(text.endswith(b" ") for text in bare)
    others = sum(above.endswith(b" ") for above, begins in pairs if begins)
    return ended > 1 and ended * 10 >= len(bare) * 8 and others * 2 <= len(pairs) - len(bare)


def _width(lines: list[bytes]) -> int:
    """At which width lines were broken; 0 if they were not.

    What has no header follows lines that are nearly as wide as can be, or stands apart.
    """
    finder = Finder(ANY_DAY)
    apart = [not above.strip() for above, text in pairwise([b"", *lines]) if text.strip()][:LOOKED_AT]
    lines = [text.rstrip() for text in lines if text.strip()][:LOOKED_AT]
    heads = _beginnings(lines, finder)
    widest = max((len(text) for text, head in zip(lines, heads, strict=True) if head), default=0)
    # A long header may be alone on its line, and no header as wide as what follows it.
    behind = max((len(text) for text in _behind(lines, heads, apart)), default=0)
    return _broken(lines, heads, apart, widest) or (_broken(lines, heads, apart, behind) if behind > widest else 0)


def _behind(lines: list[bytes], heads: list[bool], apart: list[bool]) -> Iterator[bytes]:
    """The lines that go on from one with a header."""
    inside = False
    for text, head, alone in zip(lines, heads, apart, strict=True):
        inside = head or (inside and not alone)
        if inside and not head:
            yield text


def _broken(lines: list[bytes], heads: list[bool], apart: list[bool], widest: int) -> int:
    """The width, if lines were broken at it."""
    others = _others(lines, widest)
    heads = [head or _program(text) in others for text, head in zip(lines, heads, strict=True)]
    bare, inside = [], False
    for n, head in enumerate(heads):
        broken = inside and not head and _full(lines[n - 1], lines[n], widest)
        if broken or (inside and not head and not apart[n]):
            bare.append(n)
        inside = head or broken
    if not NARROWEST <= widest <= WIDEST or not bare:
        return 0
    full = sum(_full(lines[n - 1], lines[n], widest) for n in bare)
    cut = sum(len(lines[n - 1]) == widest for n in bare)
    if cut == len(bare) and (cut > 1 or widest in TERMINALS):
        return widest
    if full == len(bare) > 1:  # a wide window, in which few lines had no room
        return widest
    return widest if full >= 3 and full * 6 >= len(lines) and full * 10 >= len(bare) * 9 else 0


def _begins(text: bytes, finder: Finder) -> bool:
    """Whether a record begins the line; its header may go on in the next one."""
    if HEADED.match(text):
        return True
    found = finder.find(text)
    return found is not None and found.start == 0


def _beginnings(lines: Sequence[bytes], finder: Finder) -> list[bool]:
    """Which lines begin a record; what stands below half a header may look like one."""
    pairs = pairwise([b"", *lines])
    return [
        _begins(text, finder) and (USUAL_STAMP.match(text) is not None or not _alone(above)) for above, text in pairs
    ]


def _program(text: bytes) -> bytes:
    """The word before a colon that begins the line."""
    found = PROGRAM.match(text)
    return found[1] if found else b""


def _others(lines: list[bytes], width: int) -> set[bytes]:
    """Programs without a number that begin records of a log without times: some of these follow a short line."""
    if any(map(USUAL_STAMP.match, lines)):
        return set()
    return {_program(below) for above, below in pairwise(lines) if not _full(above, below, width)} - {b""}


def _full(above: bytes, below: bytes, width: int) -> bool:
    """Whether the first word of the line below had no room in the one above."""
    return len(above) + len(below.lstrip().split(b" ", 1)[0]) >= width * NEARLY - 1


class _Folded:
    """Joins what was broken off at one width; each record stands on its first line."""

    def __init__(self, lines: list[bytes]) -> None:
        self.finder = Finder(ANY_DAY)
        self.width = _width(lines) or WIDEST
        first = [text.rstrip(b"\r") for text in lines if text.strip()][:LOOKED_AT]
        self.others = _others(first, self.width)
        records = dropwhile(lambda text: not _begins(text, self.finder), first)
        broken = [
            above
            for above, below in pairwise(records)
            if _full(above, below, self.width) and not _begins(below, self.finder)
        ]
        # A terminal cuts words, and keeps the blank that ends a line; a mail program breaks between words.
        kept = sum(text.endswith(b" ") for text in broken)
        narrowest = self.width - (len(broken) > 1)  # a blank at the end of a line may be lost
        full = bool(broken) and all(len(text) >= narrowest for text in broken)
        self.cut = kept * 5 > len(broken) or (full and (self.width in TERMINALS or len(broken) > FEW))

    def __call__(self, lines: list[bytes]) -> list[bytes]:
        texts = list(lines)
        first: int | None = None
        for number, (text, begins) in enumerate(zip(lines, _beginnings(lines, self.finder), strict=True)):
            if begins:
                first = number
            elif first is not None and self._goes_on(lines[number - 1], text):
                texts[first] = self._joined(texts[first], lines[number - 1], text)
                texts[number] = b""
            else:
                first = None
        return texts

    def _goes_on(self, above: bytes, text: bytes) -> bool:
        return bool(text.strip()) and _full(above, text, self.width) and _program(text) not in self.others

    def _joined(self, record: bytes, above: bytes, below: bytes) -> bytes:
        if not self.cut:
            return record.rstrip() + b" " + below.strip()
        missing = self.width - len(above.rstrip(b"\r"))
        return record.rstrip(b"\r") + b" " * (missing == 1) + below


def _join_flowed(lines: list[bytes]) -> list[bytes]:
    """Each record on its first line, with what its blanks at the ends say belongs to it."""
    finder = Finder(ANY_DAY)
    texts = [text.rstrip(b"\r") for text in lines]
    first: int | None = None
    for number, text in enumerate(texts):
        if _begins(text, finder):
            first = number
        elif first is not None and text.strip() and texts[first].endswith(b" "):
            texts[first], texts[number] = texts[first] + text, b""
        else:
            first = None
    return texts


def _join_split(lines: list[bytes]) -> list[bytes]:
    """Each record on the line of its message; the lines of headers are empty."""
    texts = list(lines)
    waiting: int | None = None
    for number, text in enumerate(lines):
        if not text.strip():
            continue
        if waiting is not None and not USUAL_STAMP.match(text) and (joined := _joined(lines[waiting], text)):
            texts[waiting], texts[number] = b"", joined
        waiting = number if _alone(text) else None
    return texts
