"""Read the tags of XML that a mail program or a terminal has wrapped or quoted.  Each tag stays on its first line.

> <rsc_location id="cli-ban-web-on-n2" rsc="web"          between words
> node="n2" score="-INFINITY"/>
<rsc_location id="cli-ban-web-on-n2" rsc="web" no         at the width of a window
de="n2" score="-INFINITY"/>
"""

import re
from collections import Counter
from collections.abc import Sequence
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.pasted.carriers import CARRIER, compile_prefix
from pcmklog.parsers.sorting import STAMPED

INSIDE = rb"""(?>(?:[^"'<>]++|"[^"]*+"|'[^']*+')*)"""
TAG = compile_lazily(rb"</?[A-Za-z_]" + INSIDE + rb">")
UNFINISHED = rb"(?P<unfinished></?(?:[A-Za-z_].*)?$)"
PIECE = compile_lazily(TAG.pattern + rb"|" + UNFINISHED)
UP_TO_OPEN_VALUE = compile_lazily(rb"<" + INSIDE)
BEGINS_TAG = compile_lazily(rb"[ \t]*</?[a-z]")
BEGINS_ATTRIBUTE = compile_lazily(rb"[\w:-]+=")
COMMENT = compile_lazily(rb"<!--.*?(?:-->|\Z)", re.DOTALL)
QUOTED = compile_lazily(rb"[ \t]*(?:> ?)+(?=[ \t]*\S)")
LEFT_OUT = compile_lazily(rb"\.\.\.|\xe2\x80\xa6|\b(?:snip|snipped|truncated|omitted)\b", re.IGNORECASE)
UNESCAPED = compile_lazily(rb"(?<=.)<|&(?!#?\w+;)")  # somebody wrote value="<removed>"
# All other attributes of a CIB are names and numbers, which have no blanks.
FREE_TEXT = compile_lazily(
    rb"\s(?:value|description|exit-reason|cib-last-written|start|end|options|run-command|op-[a-z]+-(?:params|restart))=$"
)
MAX_TAG_LINES = 200
MAX_LINES_BETWEEN = 200  # lines of other text between two tags of a document; blank lines do not count
FIXED_WIDTH_SHARE = 0.7  # of the broken lines; the others lost a blank at their end


class Tags(NamedTuple):
    """The XML tags recovered from a paste, up to the document's end or cut."""

    xml: bytes
    is_cut: bool


class _Wrap(NamedTuple):
    """The length of the longest broken line, and whether lines were broken there regardless of words."""

    width: int
    is_fixed: bool


def join_tags(lines: Sequence[bytes], before: bytes) -> list[bytes]:
    """Rejoin XML tags that were wrapped, each on the line where it begins; the number of lines stays.

    `before` is the text before the first tag.

    From a tag on that has no end, the lines stay as they are.
    """
    prefix, wrap, joined = _find_prefix(before), _measure_wrap(lines), list(lines)
    idle = 0
    for number, line in enumerate(joined):
        text = line.rstrip(b"\r")
        if not text.strip():
            continue
        idle = 0 if b"<" in text else idle + 1
        if idle > MAX_LINES_BETWEEN + MAX_TAG_LINES:
            break
        if text.endswith(b">") or idle or STAMPED.match(_strip(prefix, text)):
            continue
        start = next((piece.start() for piece in PIECE.finditer(text) if piece["unfinished"]), None)
        if start is None:
            continue
        found = _complete_tag(text[start:], lines[number : number + MAX_TAG_LINES], prefix, wrap)
        if found is None:
            break
        tag, rest, count = found
        joined[number : number + count] = [text[:start] + tag, *[b""] * (count - 2), rest]
    return joined


def take_tags(lines: Sequence[bytes], before: bytes, root: bytes) -> Tags:
    """Return the tags of the XML document that begins after `before` in the first line, without other text."""
    prefix = _find_prefix(before)
    text = COMMENT.sub(lambda comment: b"\n" * comment[0].count(b"\n"), b"\n".join(lines)[len(before) :])
    whole = join_tags((before + text).split(b"\n"), before)
    whole[0] = whole[0][len(before) :]
    taken: list[bytes] = []
    lines_without_tag = 0
    for number, line in enumerate(whole):
        if not line.strip():
            continue
        if lines_without_tag > MAX_LINES_BETWEEN:
            break
        lines_without_tag += 1
        if number and STAMPED.match(_strip(prefix, line)):  # the console shows a log line in between
            continue
        tags, ending = _take_from_line(line.rstrip(b"\r"), b"</" + root)
        if tags or ending:
            taken += [*[b""] * (number - len(taken)), tags]
            lines_without_tag = 0
        if ending:
            return Tags(b"\n".join(taken), ending == "cut")
    return Tags(b"\n".join(taken), is_cut=True)


def _take_from_line(line: bytes, closing: bytes) -> tuple[bytes, str]:
    """Return the tags of a line, and `closed` or `cut` if the document ends in it."""
    tags: list[bytes] = []
    place = 0
    for piece in PIECE.finditer(line):
        if piece["unfinished"] or LEFT_OUT.search(line, place, piece.start()):
            return b"".join(tags), "cut"
        tag, place = piece[0], piece.end()
        tags.append(UNESCAPED.sub(_escape, tag) if b"&" in tag or tag.rfind(b"<") else tag)
        if tag[:-1].rstrip() == closing:
            return b"".join(tags), "closed"
    return b"".join(tags), "cut" if LEFT_OUT.search(line, place) else ""


def _escape(mark: re.Match[bytes]) -> bytes:
    return b"&lt;" if mark[0] == b"<" else b"&amp;"


def _find_prefix(before: bytes) -> re.Pattern[bytes] | None:
    """Return the expression for what may stand before each line."""
    if not before.strip() or not CARRIER.fullmatch(before):
        return None
    return compile_prefix(before) if before.strip(b"> \t") else QUOTED


def _strip(prefix: re.Pattern[bytes] | None, line: bytes) -> bytes:
    found = prefix.match(line) if prefix else None
    return line[found.end() :] if found else line


def _count_letters(line: bytes) -> int:
    return len(line.rstrip(b"\r").decode("utf-8", "replace"))


def _measure_wrap(lines: Sequence[bytes]) -> _Wrap:
    widths = Counter(_count_letters(line) for line in lines if b'="' in line and not line.rstrip().endswith(b">"))
    width = max(widths, key=lambda width: (widths[width], width), default=0)
    is_fixed = widths[width] >= FIXED_WIDTH_SHARE * widths.total()
    return _Wrap(width if is_fixed else max(widths), is_fixed)


def _complete_tag(
    begun: bytes, lines: Sequence[bytes], prefix: re.Pattern[bytes] | None, wrap: _Wrap
) -> tuple[bytes, bytes, int] | None:
    """Return the tag that the first line begins, what follows it, and how many lines it takes; None if it is cut."""
    is_full = _count_letters(lines[0]) >= wrap.width
    for count, line in enumerate(lines[1:], 2):
        more = _strip(prefix, line.rstrip(b"\r"))
        if not more.strip():
            continue
        if BEGINS_TAG.match(more) and not begun.endswith((b'="', b"='")):
            return None
        begun, is_full = _join(begun, more, wrap, is_full=is_full), _count_letters(line) >= wrap.width
        if tag := TAG.match(begun):
            return tag[0], begun[tag.end() :], count
    return None


def _join(left: bytes, right: bytes, wrap: _Wrap, *, is_full: bool) -> bytes:
    """Join two pieces of a tag, with a blank where one was lost; `is_full` is whether `left` filled its line."""
    closed = UP_TO_OPEN_VALUE.match(left)
    end = closed.end() if closed else len(left)
    if end == len(left):  # not within a value
        is_name = len(left.split()) == 1 and BEGINS_ATTRIBUTE.match(right) is not None
        return left + b" " * (is_name or left.endswith((b'"', b"'"))) + right
    if not FREE_TEXT.search(left, max(0, end - 30), end):
        return left.rstrip() + right.lstrip()
    if wrap.is_fixed:
        return left + b" " * (not is_full and not left.endswith(b" ")) + right
    last, first = left.rpartition(b" ")[2], right.split()[0]
    is_one_word = (last.endswith(b"-") and last[-2:-1].isalnum()) or (is_full and len(last + first) > wrap.width)
    return left + b" " * bool(last and not is_one_word) + right.lstrip()
