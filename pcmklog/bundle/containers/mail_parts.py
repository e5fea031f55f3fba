"""Find the parts of a mail without copying them.

`email` parses only the headers here: it keeps an object for each line of a body, which takes many times its size.
"""

import binascii
import re
import string
from collections.abc import Iterator
from contextlib import suppress
from email.message import Message
from email.parser import BytesHeaderParser

from pcmklog.common.lazy_regex import compile_lazily

HEADER_END = compile_lazily(rb"(?m)^(?!From |[!-9;-~]*:|[ \t])(?:\r?\n)?")  # the first line that is no part of a field
NOT_BASE64 = bytes(range(256)).translate(None, f"{string.ascii_letters}{string.digits}+/".encode())
MAX_DEPTH = 100  # of parts in parts, each level of which is searched again


def walk_parts(text: memoryview, default: str = "text/plain", depth: int = 0) -> Iterator[tuple[Message, memoryview]]:
    """Yield header and body of a mail and then of its parts; the body is empty where it consists of parts."""
    end = found.end() if (found := HEADER_END.search(text)) else len(text)
    header, body = BytesHeaderParser().parsebytes(bytes(text[:end])), text[end:]
    header.set_default_type(default)
    parts = [*_split_body(header, body)] if depth < MAX_DEPTH else []
    yield header, body[:0] if parts else body
    inner = "message/rfc822" if header.get_content_type() == "multipart/digest" else "text/plain"
    for part in parts:
        yield from walk_parts(part, inner, depth + 1)


def decode_body(body: memoryview, encoding: str) -> bytes:
    """Return a body without its transfer encoding."""
    if encoding == "base64":
        return _decode_base64(body)
    if encoding == "quoted-printable":
        return binascii.a2b_qp(body)
    part = Message()
    part["content-transfer-encoding"] = encoding
    part.set_payload(str(body, "ascii", "surrogateescape"))
    content = part.get_payload(decode=True)
    return content if isinstance(content, bytes) else b""


def _split_body(header: Message, body: memoryview) -> Iterator[memoryview]:
    """Yield the forwarded mail, or what stands between the boundaries; the last of those may be missing."""
    kind, boundary = header.get_content_maintype(), header.get_boundary()
    if kind == "message":
        yield body
    if kind != "multipart" or boundary is None:
        return
    begin = None
    for mark in re.finditer(rb"--%s(--)?[ \t\r]*(?:\n|\Z)" % re.escape(boundary.encode("utf-8", "replace")), body):
        before = bytes(body[max(mark.start() - 2, 0) : mark.start()])
        if before and not before.endswith(b"\n"):
            continue
        if begin is not None and begin < mark.start():
            yield body[begin : mark.start() - (2 if before == b"\r\n" else 1)]
        if mark[1]:
            return
        begin = mark.end()
    if begin is not None:
        yield body[begin:]


def _decode_base64(body: memoryview) -> bytes:
    """Decode Base64, which may be cut off anywhere."""
    with suppress(binascii.Error):
        return binascii.a2b_base64(body)
    digits = bytearray(body).translate(None, NOT_BASE64)
    if len(digits) % 4 == 1:  # less than a byte
        digits.pop()
    digits += b"=" * (-len(digits) % 4)
    return binascii.a2b_base64(digits)
