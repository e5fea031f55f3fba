"""Find the CIB in a text: alone, between prompts, in a letter or a log, quoted, wrapped, or listed by crmsh or pcs.

`find_cib` is the only way to it, for settings, snapshots, placement and `why`.  What it returns has the line numbers
of the text.  As a transform, this module joins the broken tags of a CIB, so that evidence shows whole elements and a
password stands beside its name.
"""

import re
from collections.abc import Callable, Iterator
from itertools import pairwise
from typing import NamedTuple

from pcmklog.common.decoding import decode_part
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import ConfigError
from pcmklog.parsers.cleanup.terminal import ESCAPE, strip_terminal_codes
from pcmklog.parsers.transform import Context
from pcmklog.words import listing

Peek = Callable[[int], bytes]
"""Returns so many bytes from the beginning of a text, or all of a shorter one."""

MAX_CIB_BYTES = 128 << 20
SEARCHED_BYTES = 8 << 20  # a CIB has to begin in these
SEARCHED_FOR_PARTS_BYTES = 1 << 20
NEAR_BYTES = 2048
SEND = "Send the whole output of `cibadmin --query` as a file."
LISTING_COMMANDS = {"crmsh": "crm configure show", "pcs": "pcs config"}
MAX_NAMED_LINES = 8

CIB = compile_lazily(rb"<cib[\s>]")
# Maven, Hadoop and others have a <configuration> too.
CONFIGURATION = compile_lazily(rb"<configuration>[^<]{0,200}<(?:crm_config|nodes|resources|constraints)\b")
PART = compile_lazily(
    rb"\n[ \t>]*(?:<\w+>\s*)?<(?:primitive|rsc_location|rsc_colocation|rsc_order|cluster_property_set|node_state"
    rb"|lrm_resource|node(?=[^<>]{0,200}\suname=))\s"
)
WRAPPER_BEGIN = compile_lazily(rb"<pacemaker-result\b[^<>]*>[^<]*(?:<output\b[^<>]*>[^<]*(?:<!\[CDATA\[[^<]*)?)?\Z")
WRAPPER_END = compile_lazily(rb"[^<]*(?:</output>[^<]*)?(?:<status\b[^<>]*>[^<]*)?</pacemaker-result>")
ESCAPED = (b"&lt;cib", b"&lt;configuration")
ENTITIES = ((b"&lt;", b"<"), (b"&gt;", b">"), (b"&quot;", b'"'), (b"&amp;", b"&"))
ENCODED = compile_lazily(rb"=3D|<br\b|&nbsp;|\\(?:par\b|line\b|[_<>])")  # mail, HTML, RTF, Markdown
TYPOGRAPHIC = compile_lazily(rb"=(?:\xe2\x80|[\x84\x93\x94])|\w\xc2?\xa0[\w-]+=")
TIME = compile_lazily(rb"\d:\d\d:\d\d")
MARGIN = compile_lazily(rb"[ \t>|]*")
VERSION = tuple(compile_lazily(rb"\s%s=.(\d{1,18})" % name) for name in (b"admin_epoch", b"epoch", b"num_updates"))


class CibText(NamedTuple):
    """The CIB that stands in the lines `first` to `last` of a text.

    `problem` says in sentences why it cannot be used; `xml` then has what could be read.  `remarks` name what was left
    out of one that can.  The lines of `xml` are those of the text, unless it was translated from the listing of a
    `shell`: then `lines` has the line of the text for each, and `missing` the sections that it does not show in full.
    """

    xml: bytes
    first: int = 1
    last: int = 0
    problem: str = ""
    is_part: bool = False
    remarks: tuple[str, ...] = ()
    shell: str = ""
    lines: tuple[int, ...] = ()
    missing: tuple[str, ...] = ()

    def remove_from(self, peek: Peek, most: int) -> bytes:
        """Return up to `most` bytes of its text, with its own lines empty."""
        if not self.xml:  # beyond the limit
            return b""
        size = len(self.xml) + 2 * most
        while len(text := peek(size)) == size and text.count(b"\n") <= self.last:  # it was longer before it was decoded
            size *= 2
        lines = text.split(b"\n", self.last)
        lines[self.first - 1 : self.last] = [b""] * (self.last + 1 - self.first)
        return b"\n".join(lines)[:most]

    def describe_error(self, error: ConfigError) -> str:
        """Return the sentences for an error in the XML."""
        return f"The CIB is damaged in line {error.line}: {error.text}. {SEND}"


class _Document(NamedTuple):
    """An element from `start` to `end`, which is where the next one begins if it is not closed."""

    root: bytes
    start: int
    end: int
    is_closed: bool
    is_part: bool


def find_cib(peek: Peek, *, listings: bool = True) -> CibText | None:
    """Return the CIB in a text, the newest of several; None if there is not even a part of one."""
    text = peek(SEARCHED_BYTES)
    if len(text) == SEARCHED_BYTES and _goes_on(text):
        text = peek(MAX_CIB_BYTES + 1)
        if len(text) > MAX_CIB_BYTES and _goes_on(text):
            return CibText(b"", 1, text.count(b"\n") + 1, describe_limit())
    found = _find_xml(text) if b"<" in text or b"&" in text else None
    if found is not None and not found.is_part:
        return found
    return (listings and _translate_listing(text[:SEARCHED_BYTES])) or found or _find_part(text)


def begins_in(head: bytes) -> bool:
    """Return whether a CIB, or its configuration, begins in the first bytes of a file."""
    return bool(_list_documents(head))


def has_part(head: bytes) -> bool:
    """Return whether a line begins with an element that only a CIB has."""
    return _find_part(head) is not None


def describe_limit() -> str:
    """Return the sentences for a CIB that is too large."""
    return (
        f"The CIB is larger than {MAX_CIB_BYTES >> 20} MiB, the limit for a CIB, and was not read. "
        "`cibadmin --query --scope configuration` prints it without its status."
    )


def _goes_on(text: bytes) -> bool:
    """Return whether a text ends within a CIB, and not in a log behind one that is cut."""
    if not any(not last.is_closed for last in _list_documents(text)[-1:]):
        return False
    is_in_comment = text.rfind(b"<!--") > text.rfind(b"-->")
    is_in_markup = text[text.rfind(b">") + 1 :].lstrip()[:1] in (b"", b"<")
    return is_in_comment or is_in_markup or b'="' in text[-NEAR_BYTES * 32 :]


def _find_part(text: bytes) -> CibText | None:
    head = b"\n" + text[:SEARCHED_FOR_PARTS_BYTES]
    found = PART.search(head) if b"<" in head else None
    if found is None:
        return None
    line = head.count(b"\n", 0, found.end())
    return CibText(b"", line, line - 1, _describe_part(line), is_part=True)


def _describe_part(line: int) -> str:
    return f"The XML in line {line} is only a part of a CIB, which does not show what may run where. {SEND}"


# ---------------------------------------------------------------------- listings


def _translate_listing(text: bytes) -> CibText | None:
    from pcmklog.parsers import shells  # noqa: PLC0415 - a bundle with a CIB does not need it

    found = shells.translate_configuration(decode_part(text))
    if found is None:
        return None
    first, last, command = min(found.lines), max(found.lines), LISTING_COMMANDS[found.shell]
    missing = () if found.is_whole else tuple(sorted(shells.SECTIONS - found.sections - {"node_attributes"}))
    lacks = f"does not show all {listing([name.replace('_', ' ') for name in missing])}"
    # Without these, every resource would seem to have no place.
    if b"<node " not in found.xml or ("fence_devices" in missing and b'class="stonith"' not in found.xml):
        problem = f"The listing in line {first} is only a part of the configuration: it {lacks}."
        return CibText(b"", first, first - 1, f"{problem} {SEND} That of `{command}` will do too.", is_part=True)
    remarks = []
    if numbers := [str(number) for number, _ in found.unread]:  # their text may hold passwords
        more = [f"{len(numbers) - MAX_NAMED_LINES} more"] if len(numbers) > MAX_NAMED_LINES else []
        named = listing([*numbers[:MAX_NAMED_LINES], *more])
        remarks.append(f"These lines of the listing were not understood, and are left out: {named}.")
    if "node_attributes" not in found.sections and not missing:
        remarks.append(f"`{command}` does not show the attributes of nodes, such as standby.")
    if missing:
        remarks.append(f"The listing {lacks}. {SEND}")
    return CibText(
        found.xml, first, last, remarks=tuple(remarks), shell=found.shell, lines=found.lines, missing=missing
    )


# ---------------------------------------------------------------------- XML


def _find_xml(text: bytes) -> CibText | None:
    text = _decode(text)
    documents = _list_documents(text)
    if not documents:
        return None
    chosen = max(documents, key=lambda one: _rank(text, one)) if len(documents) > 1 else documents[0]
    found = _read_document(text, chosen)
    if (count := sum(not one.is_part for one in documents)) > 1:
        remark = f"It has {count} CIBs; only the newest whole one, in line {found.first}, was read."
        return found._replace(remarks=(remark,))
    return found


def _decode(text: bytes) -> bytes:
    """Undo what a terminal, a mail, a page or a word processor did to the characters of a CIB; lines stay lines."""
    if ESCAPE in text and b"configuration" in text:
        text = strip_terminal_codes(text)
    is_escaped = b"&" in text and any(mark in text for mark in ESCAPED)
    beginning = _take_beginning(text)
    if not is_escaped and not beginning:
        return text
    from pcmklog.parsers.pasted import carriers  # noqa: PLC0415 - a text without a CIB does not need it

    if ENCODED.search(beginning) or not beginning:
        text = carriers.strip_carrier(text + b"\n", ())
    for entity, letter in () if _take_beginning(text) else ENTITIES:
        text = text.replace(entity, letter)
    is_typeset = TYPOGRAPHIC.search(_take_beginning(text)) is not None
    return carriers.restore_characters(text) if is_typeset else decode_part(text).encode()


def _take_beginning(text: bytes) -> bytes:
    """Return the first bytes of the first CIB, with the byte before them; none without one."""
    start = next((at for mark in (b"<cib", b"<configuration") if (at := text.find(mark)) >= 0), None)
    return b"" if start is None else text[max(0, start - 1) : start + NEAR_BYTES]


def _list_documents(text: bytes) -> list[_Document]:
    """Return the elements `cib`; without any the elements `configuration`, as `cibadmin --scope` prints them."""
    return [*_find_elements(text, b"cib", CIB)] or [*_find_elements(text, b"configuration", CONFIGURATION)]


def _find_elements(text: bytes, root: bytes, expression: re.Pattern[bytes]) -> Iterator[_Document]:
    starts = [found.start() for found in expression.finditer(text) if not _is_quoted_by_other(text, found.start())]
    for start, bound in pairwise([*starts, len(text)]):
        closing = text.find(b"</" + root + b">", start, bound)
        end = bound if closing < 0 else closing + len(b"</>" + root)
        near = text[max(0, start - NEAR_BYTES) : start]
        is_difference = (
            b"<diff" in near or text.find(b"__crm_diff_marker__", start, min(end, start + SEARCHED_BYTES)) > 0
        )
        has_sections = not is_difference and all(text.find(tag, start, end) > 0 for tag in (b"<nodes", b"<resources"))
        is_file = start < NEAR_BYTES and root == b"cib" and _is_prologue(near)
        before, is_closed = near.rpartition(b"\n")[2], closing >= 0
        if is_file or has_sections or _may_be_margin(before) or (is_closed and before.rstrip()[-1:] not in b"+-"):
            yield _Document(root, start, end, is_closed, not (is_file or has_sections) and (is_closed or is_difference))


def _is_prologue(text: bytes) -> bool:
    from pcmklog.parsers.config import _xml  # noqa: PLC0415 - a text without a CIB does not need it

    return _xml.find_root_tag(text + b"<cib") == "cib"


def _may_be_margin(before: bytes) -> bool:
    """Return whether what stands before a tag is neither a sentence nor the sign of a line of a difference."""
    return MARGIN.fullmatch(before) is not None or not before.strip(b" \t\"'`.:0123456789")


def _is_quoted_by_other(text: bytes, start: int) -> bool:
    """Return whether a tag stands in a comment or in the message of a log record."""
    near = text[max(0, start - NEAR_BYTES) : start]
    before = near.rpartition(b"\n")[2]
    if TIME.search(before) is None:
        return near.rfind(b"<!--") > near.rfind(b"-->")
    from pcmklog.parsers.pasted.carriers import CARRIER  # noqa: PLC0415 - a text without a CIB does not need it

    return CARRIER.fullmatch(before) is None


def _rank(text: bytes, document: _Document) -> tuple[object, ...]:
    """Order CIBs as the copies in a bundle are: whole ones last, then those with a status, then by version."""
    found = (name.search(text, document.start, min(document.end, document.start + NEAR_BYTES)) for name in VERSION)
    has_status = text.find(b"<node_state", document.start, document.end) > 0
    return not document.is_part, document.is_closed, has_status, [int(one[1]) if one else 0 for one in found]


def _read_document(text: bytes, document: _Document) -> CibText:
    root, start, end = document.root, document.start, document.end
    first, xml, is_cut = text.count(b"\n", 0, start) + 1, text[start:end], False
    if not document.is_closed or not _is_plain(xml):
        from pcmklog.parsers.pasted.broken_tags import take_tags  # noqa: PLC0415 - a plain file does not need it

        before = text[text.rfind(b"\n", 0, start) + 1 : start]
        xml, is_cut = take_tags((before + xml).split(b"\n"), before, root)
    last = first + xml.count(b"\n")
    problem = f"The CIB is incomplete, because it is cut in line {last}. {SEND}" if is_cut else ""
    if root != b"cib":
        if not is_cut and text.find(b"</cib>", end) > 0:
            problem = f"The CIB lacks its beginning before line {first}, and was not read. {SEND}"
        xml = b"<cib>" + xml + b"</cib>"
    problem = _describe_part(first) if document.is_part else problem
    above, below = _count_wrapper_lines(text, start, end)
    return CibText(b"\n" * (first - 1) + xml, first - above, last + below, problem, document.is_part)


def _is_plain(xml: bytes) -> bool:
    """Return whether every line ends with a tag, and nobody has left out or masked a part of it."""
    ends = xml.count(b">\n") + (xml.count(b">\r\n") if b"\r" in xml else 0)
    is_edited = b"..." in xml or b'="<' in xml or (not xml.isascii() and "…".encode() in xml)
    return ends == xml.count(b"\n") and not is_edited


def _count_wrapper_lines(text: bytes, start: int, end: int) -> tuple[int, int]:
    """Return how many lines of `--output-as=xml` stand above and below a CIB."""
    above = WRAPPER_BEGIN.search(text[max(0, start - NEAR_BYTES) : start])
    below = WRAPPER_END.match(text[end : end + NEAR_BYTES]) if above else None
    return above[0].count(b"\n") if above else 0, below[0].count(b"\n") if below else 0


# ---------------------------------------------------------------------- the transform


def detect(head: bytes) -> bool:
    """Return whether a CIB with broken tags begins in the first bytes."""
    return _join_lines(head) != head


def apply(blocks: Iterator[bytes], _context: Context) -> Iterator[bytes]:
    """Yield the text with each tag of its CIBs on one line."""
    yield _join_lines(b"".join(blocks))


def _join_lines(text: bytes) -> bytes:
    beginning = _take_beginning(text)
    if ENCODED.search(beginning) or TYPOGRAPHIC.search(beginning):  # its tags cannot be told yet
        return text
    parts, done = [], 0
    for document in _list_documents(text):
        start = max(done, text.rfind(b"\n", 0, document.start) + 1)
        lines = text[start : document.end]
        if not _is_plain(lines.rpartition(b"\n")[0] + b"\n" * (b"\n" in lines)):
            from pcmklog.parsers.pasted.broken_tags import join_tags  # noqa: PLC0415 - a plain file does not need it

            lines = b"\n".join(join_tags(lines.split(b"\n"), text[start : document.start]))
        parts += [text[done:start], lines]
        done = document.end
    return b"".join((*parts, text[done:]))
