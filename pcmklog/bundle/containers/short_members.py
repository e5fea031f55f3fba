"""Parse the short members of a tar archive from memory; a sosreport has tens of thousands.

Whatever is long, unusual or damaged is left to `tarfile`, which takes several times as long.
"""

import zlib
from functools import partial

from pcmklog.bundle.entries import Entry, open_bytes, open_empty_stream
from pcmklog.common.lazy_regex import compile_lazily

BLOCK = 512
FILE, SYMLINK, PAX_FIELDS, LONG_NAME = b"0", b"2", b"x", b"L"
HEADER = compile_lazily(rb"(?s)(.{100}).{24}([0-7]{11})[\0 ]([0-7]{11})[\0 ]([0-7]{6})\0 ([025xL])(.{100})ustar.{83}\0")
"""Name, size, time, checksum, type and target, where the numbers are octal and the name has no prefix."""
PAX_FIELD = compile_lazily(rb"([1-9]\d{0,5}) (?:(path|linkpath)=([ -~]*[ -.0-~])|([acm]time)=(\d{1,12}(?:\.\d+)?))\n")
CHECKSUM_BLANKS = 7 * ord(" ")  # the field counts as eight blanks, and has one


def parse_short_members(data: bytes) -> tuple[list[Entry], int]:
    """Return the usual members that lie wholly at the start of some bytes, and the offset of the next header."""
    entries: list[Entry] = []
    fields: dict[bytes, bytes] | None = {}
    place = done = 0
    while fields is not None and (header := HEADER.match(block := data[place : place + BLOCK])) and block.isascii():
        name, octal_size, octal_time, checksum, kind, target = header.groups()
        size, begin = int(octal_size, 8), place + BLOCK
        place = begin + size + -size % BLOCK
        total = zlib.adler32(block, 0) & 0xFFFF  # the sum of the bytes, which for ASCII is below its modulus
        if place > len(data) or total - sum(checksum) + CHECKSUM_BLANKS != int(checksum, 8):
            break
        content = data[begin : begin + size]
        if kind in (PAX_FIELDS, LONG_NAME):
            fields = _parse_fields(kind, content) if begin - BLOCK == done else None
            continue
        path = (fields.get(b"path") or name.partition(b"\0")[0]).decode()
        mtime = float(fields.get(b"mtime") or int(octal_time, 8))
        if kind == FILE:
            entries.append(Entry(path, "file", partial(open_bytes, content), size, mtime, "", None, content))
        elif size:
            break
        elif kind == SYMLINK:
            target = fields.get(b"linkpath") or target.partition(b"\0")[0]
            entries.append(Entry(path, "symlink", open_empty_stream, 0, mtime, target.decode()))
        fields, done = {}, place
    return entries, done


def _parse_fields(kind: bytes, content: bytes) -> dict[bytes, bytes] | None:
    """Return what an extended header says of the next member; None if that is more than names and times."""
    if kind == LONG_NAME:
        name = content.partition(b"\0")[0]
        return {b"path": name} if name and name.isascii() else None
    fields, place = {}, 0
    while (field := PAX_FIELD.match(content, place)) and int(field[1]) == len(field[0]):
        fields[field[2] or field[4]], place = field[3] or field[5], field.end()
    return fields if place == len(content) else None
