"""Remove runs of NUL, which a node leaves when it goes down while the file is open."""

import re

MARKS = ()  # a single byte is found at once
NULS = re.compile(rb"\0+")


def clean(block: bytes) -> bytes:
    """Remove NUL bytes."""
    return NULS.sub(b"", block) if b"\0" in block else block
