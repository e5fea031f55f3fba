"""Give the reboot markers of `journalctl` the timestamp and host of the line that follows.

-- Reboot --
-- Boot 0123456789abcdef0123456789abcdef --

journalctl prints one wherever the boot id changes, unless it has `--merge` (src/journal/journalctl-show.c).  In the
journals of several hosts that is at each change of the host, and those markers are removed.
"""

import re
from collections.abc import Iterator
from itertools import pairwise

from pcmklog.common.lazy_regex import compile_lazily

MARKS = (b"- Reboot --", b"- Boot ")  # one `-` where the first letter of each line was not copied
MARKER = compile_lazily(rb"(?m)^--? (?P<words>Reboot|Boot (?P<boot>[0-9a-f]{32})) --(?=\r?$)")
HEADER = compile_lazily(rb"(?P<head>[^\n]{0,60}?[^\s:\[\]]+ )[^\s\[\]:]+(?:\[\d+\])?:[ \t]")
HOST = compile_lazily(rb"\d\S* (?:[A-Z]{3,5} )?(?!localhost\b)([A-Za-z][\w-]*|\d+(?:\.\d+){3})(?:\.[\w.-]+)? $")
"""The short name behind a timestamp; a machine is `localhost` until it has set its name."""


def clean(block: bytes) -> bytes:
    """Add a timestamp and host to journalctl's reboot markers, and remove its other markers."""
    if not any(mark in block for mark in MARKS):
        return block
    texts = _rewrite_markers(block)
    return MARKER.sub(lambda _: next(texts), block)


def _rewrite_markers(block: bytes) -> Iterator[bytes]:
    """Yield the text that replaces each marker."""
    markers = [*MARKER.finditer(block)]
    headers = [HEADER.match(block, block.find(b"\n", marker.end()) + 1 or len(block)) for marker in markers]
    before = [_find_last_host(block, *span) for span in pairwise([0, *(marker.start() for marker in markers)])]
    after = [_read_host(header) for header in headers]
    is_merged = any(old and new and old != new for old, new in zip(before, after, strict=True))
    boots: dict[bytes, set[bytes]] = {}
    for marker, header, old, new in zip(markers, headers, before, after, strict=True):
        known = boots.setdefault(new, set())
        is_boot = not is_merged or (marker["boot"] not in known and bool(new) and (old == new or bool(known)))
        known.update(filter(None, [marker["boot"]]))
        if not is_boot:
            yield b""
        else:
            yield b"%ssystemd-journald: -- %s --" % (header["head"], marker["words"]) if header else marker[0]


def _find_last_host(block: bytes, start: int, end: int) -> bytes:
    """Return the host of the last record between two offsets; further lines of a message are indented."""
    while end > start:
        end = block.rfind(b"\n", 0, end - 1) + 1
        if not block[end : end + 1].isspace():
            return _read_host(HEADER.match(block, end))
    return b""


def _read_host(header: re.Match[bytes] | None) -> bytes:
    found = HOST.search(header["head"]) if header else None
    return found[1].lower() if found else b""
