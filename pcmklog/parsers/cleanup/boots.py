"""Give the reboot markers of `journalctl` the timestamp and host of the line that follows.

-- Reboot --
-- Boot 0123456789abcdef0123456789abcdef --
"""

from __future__ import annotations

import re

MARKS = (b"- Reboot --", b"- Boot ")  # one `-` where the first letter of each line was not copied
MARKER = re.compile(
    rb"(?:(?<=\n)|\A)--? (Reboot|Boot [0-9a-f]{32}) --(?=\r?\n"
    rb"(?P<head>[^\n]{0,60}?[^\s:\[\]]+ )[^\s\[\]:]+(?:\[\d+\])?:[ \t])"
)


def clean(block: bytes) -> bytes:
    """Give the markers a timestamp and host."""
    if not any(mark in block for mark in MARKS):
        return block
    return MARKER.sub(rb"\g<head>systemd-journald: -- \1 --", block)
