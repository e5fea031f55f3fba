"""Mails saved as a file: what is attached, or encoded as a whole, becomes files; the mail itself stays a text.

So the lines of a log in the mail keep their numbers, and a log attached to it is read like any other file.
"""

from __future__ import annotations

import io
import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from email import message_from_bytes
from importlib import import_module
from typing import TYPE_CHECKING

from pcmklog.bundle.entries import Entry
from pcmklog.bundle.streams import Stream
from pcmklog.lazy_regex import compile_lazily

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
    for found in ALTERNATIVE.finditer(mail):
        mark = b"--" + found[1]
        parts = mail.split(b"\n" + mark)
        kinds = [kind[1].lower() if (kind := TYPE.search(part[:2000])) else b"" for part in parts]
        if b"plain" in kinds[1:]:
            parts[1:] = [
                b"\n" * part.count(b"\n") if kind == b"html" else part
                for part, kind in zip(parts[1:], kinds[1:], strict=True)
            ]
            mail = (b"\n" + mark).join(parts)
    return mail


def drop_encoded_html(mail: bytes) -> bytes:
    """Blank out the quoted-printable HTML of an email, which is read as a file, keeping the line numbers."""
    marks = [re.escape(found[1]) for found in BOUNDARY.finditer(mail)]
    pieces = re.split(rb"(\n--(?:" + rb"|".join(marks) + rb"))", mail) if marks else [mail]
    for number, piece in enumerate(pieces):
        header = HEADER.match(piece)
        if header and PAGE.search(header[0]) and PRINTABLE.search(header[0]):
            pieces[number] = header[0] + b"\n" * piece.count(b"\n", header.end())
    return b"".join(pieces)


def parse_sent_time(mail: bytes) -> float | None:
    r"""Return the latest `Date` header of one or more emails, in seconds since 1970, or None.

    >>> parse_sent_time(b"From: a@example.com\nDate: Fri, 20 Aug 2010 12:50:31 +0200\n\nDate: today")
    1282301431.0
    """
    found = []
    for each in NEXT.split(mail):
        header = HEADER.match(each)
        with suppress(ValueError, OverflowError):
            date = DATE.search(header[0]) if header else None
            parsed = import_module("email.utils").parsedate_to_datetime
            found += [parsed(date[1].decode("ascii", "replace")).timestamp()] if date else []
    return max(found, default=None)


def extract_attachments(mail: bytes) -> Iterator[Entry]:
    """Yield the attachments and the encoded bodies of an email as files."""
    parts = [(part, parse_sent_time(each)) for each in NEXT.split(mail) for part in message_from_bytes(each).walk()]
    for number, (part, when) in enumerate(parts):
        encoding = str(part.get("content-transfer-encoding", "")).strip().lower()
        page = part.get_content_type() == "text/html" and encoding == "quoted-printable"
        if part.is_multipart() or (encoding not in ENCODED and not page):
            continue
        content = part.get_payload(decode=True)
        if isinstance(content, bytes) and content.strip():
            yield Entry(_name(part, number), "file", _opener(content), len(content), when)


def _opener(content: bytes) -> Callable[[], Stream]:
    return lambda: Stream(io.BytesIO(content).read)


def _name(part: Message, number: int) -> str:
    return part.get_filename() or f"part-{number}{ENDINGS.get(part.get_content_type(), '')}"
