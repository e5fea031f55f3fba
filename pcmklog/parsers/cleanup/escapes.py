"""Undo what syslog daemons do to messages: escaped control characters and counted repetitions.

    notice: LogActions: Start vip#011(alpha)                       rsyslog writes a tab as its octal number,
    error: Cannot run:#012the disk is full                         and a newline; what follows is detail
    corosync[2112]: message repeated 3 times: [   [TOTEM ] A processor failed]
    last message repeated 3 times

A repeated message is the message again, with ` | repeated 3 times` as its detail.
"""

import re

from pcmklog.common.lazy_regex import compile_lazily

MARKS = (b"#011", b"#012", b"#015", b"message repeated ")
CONTROL = {b"#012\n": b"\n", b"#011": b"\t", b"#012": b" | ", b"#015": b"\r"}
BRACKETED = compile_lazily(rb"message repeated (\d+) times: \[ ?([^\r\n]*)\]")
STAMP_HOST = rb"[A-Z][a-z]{2} [ 0-3]\d \d\d:\d\d:\d\d \S+ |\d{4}-\d\d-\d\dT\S+ \S+ "
LAST = compile_lazily(
    rb"(?<=\n)(?P<head>" + STAMP_HOST + rb")(?:[\w.-]+: )?(?:-+ )?last message repeated (?P<count>\d+) times?[ \w-]*"
)
HEAD = compile_lazily(STAMP_HOST)
AGAIN = compile_lazily(rb" \| repeated \d+ times$")


def clean(block: bytes) -> bytes:
    """Undo syslog's escapes and counted repetitions, restoring the lines as the daemons wrote them."""
    for escaped, meant in CONTROL.items():
        block = block.replace(escaped, meant)
    if b"message repeated " in block:
        block = BRACKETED.sub(rb"\2 | repeated \1 times", block)
        block = LAST.sub(_repeat_previous, block)
    return block


def _repeat_previous(found: re.Match[bytes]) -> bytes:
    """Return the previous line with this one's timestamp; keep the counter if that is in another block."""
    end = found.start() - 1
    before = found.string[found.string.rfind(b"\n", 0, max(end, 0)) + 1 : max(end, 0)].rstrip(b"\r")
    head = HEAD.match(before)
    if head is None or b"message repeated " in before:
        return found[0]
    text = before[head.end() :]
    return found["head"] + AGAIN.sub(b"", text) + b" | repeated " + found["count"] + b" times"
