"""Decode quoted-printable mail text, in which long lines are broken and `=3D` is an equals sign.

Nov 02 10:15:01 alpha corosync[2112]:   [TOTEM ] A processor failed, formin=
g new configuration.

A line stands where it begins.  In a mail, parts in another encoding stay as they are.
"""

from collections.abc import Iterator
from quopri import decodestring

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.transform import Context

WIDEST = 77
ENCODING = compile_lazily(rb"(?mi)^content-transfer-encoding:[ \t]*([\w-]+)")
CODED = compile_lazily(rb"=(?:[0-9A-F]{2}|\r?\n)")
MAX_RECORD_LINES = 1000  # lines of one record


def detect(head: bytes) -> bool:
    """Return whether a mail header names the encoding, or nearly every equals sign belongs to it."""
    said = ENCODING.finditer(head) if b"content-transfer-encoding" in head.lower() else ()
    if any(found[1].lower() == b"quoted-printable" for found in said):
        return True
    if b"=\n" not in head and b"=\r" not in head and not head.endswith(b"="):
        return False
    coded = len(CODED.findall(head))
    cut = sum(text.rstrip(b"\r").endswith(b"=") and len(text) <= WIDEST for text in head.split(b"\n"))
    return cut >= 1 and coded >= 2 and coded * 10 >= head.count(b"=") * 9


def apply(blocks: Iterator[bytes], _context: Context) -> Iterator[bytes]:
    """Yield the decoded lines."""
    waiting: list[bytes] = []
    coded: bool | None = None
    for block in blocks:
        if coded is None:
            coded = ENCODING.search(block) is None
        done = []
        for text in block.split(b"\n")[:-1]:
            waiting.append(text)
            if coded and text.rstrip(b"\r").endswith(b"=") and len(waiting) < MAX_RECORD_LINES:
                continue
            if found := ENCODING.match(text):
                coded = found[1].lower() == b"quoted-printable"
            done += _decode_lines(waiting) if coded else waiting
            waiting = []
        if done:
            yield b"".join(text + b"\n" for text in done)
    if waiting:
        yield b"".join(text + b"\n" for text in _decode_lines(waiting))


def _decode_lines(lines: list[bytes]) -> list[bytes]:
    """Decode the lines of one record onto the first of them."""
    text = decodestring(b"\n".join(lines)).replace(b"\r", b"").replace(b"\n", b" ")
    return [text, *[b""] * (len(lines) - 1)]
