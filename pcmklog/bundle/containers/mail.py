"""Mails saved as a file: what is attached, or encoded as a whole, becomes files; the mail itself stays a text.

So the lines of a log in the mail keep their numbers, and a log attached to it is read like any other file.
"""

import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from functools import partial
from importlib import import_module
from typing import TYPE_CHECKING

from pcmklog.bundle.entries import Entry, open_bytes
from pcmklog.common.lazy_regex import compile_lazily

if TYPE_CHECKING:  # few bundles are mails, and all would wait for it
    from email.message import Message

FIELD = compile_lazily(rb"[!-9;-~]+:[ \t]|[ \t]+\S|From \S+ ")
MAIL = compile_lazily(
    rb"(?mi)^(?:from|to|subject|date|message-id|received|mime-version|return-path|delivered-to|content-type):[ \t]"
)
ALTERNATIVE = compile_lazily(rb"(?i)multipart/alternative;(?:[^\n]|\n[ \t])*?boundary=\"?([^\"\s;]+)")
TYPE = compile_lazily(rb"(?mi)^content-type:[ \t]*text/(plain|html)\b")
BOUNDARY = compile_lazily(rb"(?i)multipart/[\w-]+;(?:[^\n]|\n[ \t])*?boundary=\"?([^\"\s;]+)")
# Mailboxes hold several: a line with who sent it and when begins each.
NEXT = compile_lazily(rb"\n\r?\n(?=From \S+ +[A-Z][a-z]{2} [A-Z][a-z]{2} [ \d]\d \d\d:\d\d[^\n]*\n[!-9;-~]+: )")
DATE = compile_lazily(rb"(?mi)^date:[ \t]*(\S[^\r\n]*)")
HEADER = compile_lazily(rb"(?s).*?\n\r?\n")
PAGE = compile_lazily(rb"(?mi)^content-type:[ \t]*text/html\b")
PRINTABLE = compile_lazily(rb"(?mi)^content-transfer-encoding:[ \t]*quoted-printable\b")
ENCODED = ("base64", "x-uuencode", "uuencode", "x-uue")
ENDINGS = {"text/html": ".html", "text/plain": ".txt"}
Span = tuple[int, int]


def is_mail(head: bytes) -> bool:
    r"""Return whether a text begins with an email header.

    >>> is_mail(b"From: a@example.com\nSubject: Cluster\n\nText"), is_mail(b"From: node1\nNov 02 10:15:01 x: y\n")
    (True, False)
    """
    if not FIELD.match(head.lstrip()):
        return False
    header = re.split(rb"\r?\n\r?\n", head.lstrip(), maxsplit=1)[0]
    return len(set(MAIL.findall(header))) >= 2 and all(FIELD.match(line) for line in header.splitlines())


def drop_html_alternative(mail: bytes) -> bytes:
    """Blank out the HTML part of an email that also has the text as plain text, keeping the line numbers."""
    spans: list[Span] = []
    for mark in {found[1] for found in ALTERNATIVE.finditer(mail)}:
        _, *parts = _split_at(re.finditer(re.escape(b"\n--" + mark), mail), len(mail))
        heads = (mail[begin : min(end, begin + 2000)] for begin, end in parts)
        kinds = [kind[1].lower() if kind else b"" for kind in map(TYPE.search, heads)]
        if b"plain" in kinds:
            spans += (part for part, kind in zip(parts, kinds, strict=True) if kind == b"html")
    return _blank_spans(mail, spans)


def drop_encoded_html(mail: bytes) -> bytes:
    """Blank out the quoted-printable HTML of an email, which is read as a file, keeping the line numbers."""
    marks = [re.escape(found[1]) for found in BOUNDARY.finditer(mail)]
    gaps = re.finditer(rb"\n--(?:" + rb"|".join(marks) + rb")", mail) if marks else ()
    spans = []
    for begin, end in _split_at(gaps, len(mail)):
        header = HEADER.match(mail, begin, end)
        if header and PAGE.search(header[0]) and PRINTABLE.search(header[0]):
            spans.append((header.end(), end))
    return _blank_spans(mail, spans)


def parse_sent_time(mail: bytes) -> float | None:
    r"""Return the latest `Date` header of one or more emails, in seconds since 1970, or None.

    >>> parse_sent_time(b"From: a@example.com\nDate: Fri, 20 Aug 2010 12:50:31 +0200\n\nDate: today")
    1282301431.0
    """
    return max((when for when in map(_parse_date, _split_mailbox(mail)) if when is not None), default=None)


def extract_attachments(mail: bytes) -> Iterator[Entry]:
    """Yield the attachments and the encoded bodies of an email as files."""
    from pcmklog.bundle.containers.mail_parts import decode_body, walk_parts  # noqa: PLC0415 - few bundles are mails

    mails = ((each, _parse_date(each)) for each in _split_mailbox(mail))
    parts = ((part, body, when) for each, when in mails for part, body in walk_parts(each))
    for number, (part, body, when) in enumerate(parts):
        encoding = str(part.get("content-transfer-encoding", "")).strip().lower()
        page = part.get_content_type() == "text/html" and encoding == "quoted-printable"
        if encoding not in ENCODED and not page:
            continue
        content = decode_body(body, encoding)
        if content and not content.isspace():
            yield Entry(_name(part, number), "file", partial(open_bytes, content), len(content), when)


def _split_at(gaps: Iterable[re.Match[bytes]], size: int) -> Iterator[Span]:
    """Yield the spans around the gaps in a text; a mail is too large to copy its pieces."""
    begin = 0
    for gap in gaps:
        yield begin, gap.start()
        begin = gap.end()
    yield begin, size


def _blank_spans(mail: bytes, spans: list[Span]) -> bytes:
    """Return a mail with only the line breaks of these spans."""
    pieces: list[bytes | memoryview] = []
    done = 0
    for begin, end in sorted(spans):
        pieces += (memoryview(mail)[done:begin], b"\n" * mail.count(b"\n", max(begin, done), end))
        done = max(done, end)
    return b"".join([*pieces, memoryview(mail)[done:]]) if spans else mail


def _split_mailbox(mail: bytes) -> Iterator[memoryview]:
    return (memoryview(mail)[begin:end] for begin, end in _split_at(NEXT.finditer(mail), len(mail)))


def _parse_date(mail: memoryview) -> float | None:
    if (header := HEADER.match(mail)) and (date := DATE.search(header[0])):
        with suppress(ValueError, OverflowError):
            parse = import_module("email.utils").parsedate_to_datetime
            return float(parse(date[1].decode("ascii", "replace")).timestamp())
    return None


def _name(part: Message, number: int) -> str:
    return part.get_filename() or f"part-{number}{ENDINGS.get(part.get_content_type(), '')}"
