"""Read syslog whose template parts the fields of the header by commas.

2026-11-02T10:15:01.123456+01:00, notice, daemon, alpha, pacemaker-controld[85]:,  notice: State transition

The priority and the facility may be missing, or stand in either order.
"""

from collections.abc import Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.prechecks import USUAL_STAMP
from pcmklog.parsers.transform import Context

HEADER = compile_lazily(
    rb"(?m)^(?P<time>(?:%s)[\d.:+Z-]{0,16}), (?:[a-z\d.]{1,20}, ){0,2}(?P<host>[\w.-]{1,255}), "
    rb"(?P<tag>[^\s,:]{1,100}:)," % USUAL_STAMP.pattern
)


def detect(head: bytes) -> bool:
    """Return whether a line has such a header."""
    return HEADER.search(head) is not None


def apply(blocks: Iterator[bytes], _context: Context) -> Iterator[bytes]:
    """Yield the lines with the usual header of syslog."""
    return (HEADER.sub(rb"\g<time> \g<host> \g<tag>", block) for block in blocks)
