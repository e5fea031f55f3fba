"""Remove what a page, a mail, a list or a terminal put around the lines of status output and configuration.

The lines keep their numbers.

  12  Cluster name: shop                             numbers, names of hosts, times, quotation marks, bars
birch: Cluster name: shop
<p>Cluster&nbsp;name:&nbsp;shop<br>
"""

import re
from collections.abc import Callable, Iterable, Sequence

from pcmklog.common.decoding import decode_part
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.chain import clean_block
from pcmklog.parsers.registry import get_transform
from pcmklog.parsers.sampling import PAGE

BREAK = compile_lazily(rb"<br ?/?>|</span>|&nbsp;", re.IGNORECASE)
# A converter to Markdown sets a backslash before marks that could mean something there.
ESCAPED_LIST = compile_lazily(rb"^[ \t]*\\[*-] |[a-z]\\_[a-z]", re.MULTILINE)
ESCAPED = compile_lazily(rb"\\(?=[*_'\"\[\]|~<>#-])")
# No log line begins like this: its program would count as the name of a host.
CARRIER = compile_lazily(
    rb"[\w.-]+:[ \t]?|(?:[ \t>|+#\"'`-]|\d{1,6}[.:)]?|\d{4}-\d\d-\d\dT[\d:.,]+(?:Z|[+-]\d\d:?\d\d))+"
)
LISTED = compile_lazily(rb"[ \t]*(?:\d{1,6}[.:)]?|-)[ \t]*")  # a single line of a list
PIECES = compile_lazily(rb"\d+|[^\d]")
ENDING = compile_lazily(rb"[ \t]*(?:[\"'`],?|\|)[ \t]*\r?$")
# What web pages and word processors make of blanks and quotation marks.
TYPED = (("\u00a0", " "), ("\u201c", '"'), ("\u201d", '"'), ("\u201e", '"'), ("\u2033", '"'), ("\u200b", ""))
SAMPLED_LINES = 12  # lines behind the first one
Beginning = tuple[tuple[bytes, ...], Callable[[], re.Pattern[bytes]]]
"""Marks of which each output has one, and a function that compiles the expression for its first line."""


def strip_carrier(text: bytes, first: Sequence[Beginning]) -> bytes:
    """Remove what a web page, mail or terminal put around pasted lines.

    `first` is what may begin an output, anywhere in a line.
    """
    for transform in map(get_transform, ("rtf", "quoted-printable")):
        text = transform.apply_to(text) if transform.detect(text) else text
    if is_page := PAGE.match(text) is not None or BREAK.search(text) is not None:
        text = get_transform("html").apply_to(text)
    if ESCAPED_LIST.search(text):
        text = ESCAPED.sub(b"", text)
    text = clean_block(text)
    begins = [(here, begin()) for marks, begin in first if (here := [mark for mark in marks if mark in text])]
    lines = text.split(b"\n") if begins else []
    for number in _find_marked_lines(text, {mark for marks, _ in begins for mark in marks}):
        line = lines[number]
        marked = (one for marks, one in begins if any(mark in line for mark in marks))
        if found := next((match for one in marked if (match := one.search(line)) and match.start()), None):
            before = line[: found.start()]
            if CARRIER.fullmatch(before) and (bare := _strip_prefix(lines, number, before)):
                return b"\n".join(bare)
            if is_page:  # the paragraph before it stood on the same line
                lines[number] = line[len(before) :]
    return b"\n".join(lines) or text


def _find_marked_lines(text: bytes, marks: Iterable[bytes]) -> list[int]:
    r"""Return the numbers, from 0, of the lines that have a mark.

    >>> _find_marked_lines(b"a a\nc\nb a", [b"a", b"b"])
    [0, 2]
    """
    numbers = set()
    for mark in marks:
        number = end = 0
        while end >= 0 and (at := text.find(mark, end)) >= 0:
            number += text.count(b"\n", end, at)
            numbers.add(number)
            end = text.find(b"\n", at + 1)
    return sorted(numbers)


def compile_prefix(before: bytes) -> re.Pattern[bytes]:
    """Return a regular expression for a line prefix, in which numbers may differ."""
    if not before.strip():
        return re.compile(re.escape(before))
    pieces = PIECES.findall(before.lstrip())
    return re.compile(rb"[ \t]*" + b"".join(rb"[ \t]*\d+" if one[:1].isdigit() else re.escape(one) for one in pieces))


def restore_characters(data: bytes) -> bytes:
    """Undo typographic blanks and quotation marks."""
    text = decode_part(data)
    for shown, typed in TYPED:
        text = text.replace(shown, typed)
    return text.encode()


def _strip_prefix(lines: list[bytes], first: int, before: bytes) -> list[bytes]:
    """Remove a prefix that most lines from the first one on have; return nothing if they do not."""
    start = compile_prefix(before)
    behind = [line for line in lines[first + 1 :] if line.strip()][:SAMPLED_LINES]
    if not behind and LISTED.fullmatch(before):
        return [line[len(before) :] if number == first else line for number, line in enumerate(lines)]
    if not behind or sum(start.match(line) is not None for line in behind) * 3 < len(behind) * 2:
        return []
    ended = any(mark in before for mark in (b'"', b"'", b"`", b"|"))
    bare = []
    for line in lines:
        found = start.match(line)
        rest = line[found.end() :] if found else line
        bare.append(ENDING.sub(b"", rest) if found and ended else rest)
    return bare
