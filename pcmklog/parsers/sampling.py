"""The first lines of a source, by which it is told what stands around its records."""

import re
from collections.abc import Iterator
from functools import cache, lru_cache
from itertools import islice
from typing import Any

from pcmklog.common import automata
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers import daemons
from pcmklog.parsers._parts import KERNEL_SAYS

LOOKED_AT = 400  # lines
FIRST_LINES = 400
HEAD = 1 << 16
TITLE = 2048  # bytes by which a document says what it is
LONGEST = 16 << 20  # bytes before the first line that may be a record
SAMPLED = 60
SHORT_BYTES = 256  # of a text in which one search costs less than several faster ones
LOOKAHEAD_BYTES = 8 << 20  # in which the first record of a cluster is looked for
EARLY_LINES = 50  # every parser looks at so many
CONTEXT_LINES = 10  # above that record, which may begin there
SUBSYSTEMS = (b"[TOTEM", b"[QUORUM", b"[KNET", b"[MAIN")
# A daemon's name in the header of a line, or as the whole value of a cell, a field or an element.
BEFORE_NAME, BEFORE_VALUE = compile_lazily(rb"(?<![\w.-])"), compile_lazily(rb"(?<=[\"',;|\t=:>])|(?<=[,;|:] )")
AFTER_NAME = compile_lazily(rb"\[\d|: | +\[\d+\] \(")
AFTER_VALUE = compile_lazily(rb"(?:\.service)?(?: ?[\"',;|\t<\r\n]| \S+[:=])")
HINTS = (
    rb"\[\d{1,9}\]\)?:", rb"\[[A-Za-z]{2,6} *\]", rb"corosync", rb"pacemaker", rb"heartbeat", rb"openais", rb"crmd",
    rb"stonith", rb"\) +(?:notice|info|warning|error)", rb"pve-ha-[cl]rm: ", rb"pmxcfs: ", rb"watchdog-mux: ",
    rb"[\]:\d][ \t]{1,4}" + KERNEL_SAYS, rb"\)[\"']?[,;:|\t][ \"']*(?:ERROR|WARNING|INFO): ",
)  # fmt: skip
HINT = compile_lazily(b"|".join(HINTS))
ANY_TIME = compile_lazily(rb"\d(?::\d\d|\d{8}|\.\d{6}\])")  # of the day, since 1970, or since the machine was started
PAGE = compile_lazily(
    rb"\s*(?:<\?xml\b[^<>]*>\s*)?<(?:!doctype\s+html|html|head|body|div|p|pre|table|meta)\b", re.IGNORECASE
)  # how HTML begins
# Where a record of syslog begins in the middle of a line.
RECORD = compile_lazily(
    rb"(?<!\n)(?:[\"'], ?u?[\"'])?"
    rb"(?=(?:<\d{1,3}>)?(?:[A-Z][a-z]{2} {1,2}\d{1,2} \d\d:\d\d:\d\d|(?<!\d)\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d)"
    rb"[^\s<\"\\]{0,16} (?:[^\s:\[\]<\"]+ )?[^\s:\[\]<\"]+(?:\[\d+\])?: )"
)
EACH_HINT = tuple(map(re.compile, HINTS))


@lru_cache(4)  # each transform asks for that of the same text
def has_cluster_hint(text: bytes) -> bool:
    """Return whether a text has a word that suggests cluster logs (a match of `HINT`).

    The parts of `HINT` begin with fixed letters, and in a long text are found faster one by one.
    """
    if len(text) < SHORT_BYTES:
        return HINT.search(text) is not None
    return any(hint.search(text) for hint in EACH_HINT)


def sample_beginning(text: bytes) -> bytes:
    """Return the sample of a text from which its format is detected.

    It has the start of the text, and the lines from the first one that may be a log record.
    """
    head = text[: text.rfind(b"\n", 0, HEAD) + 1] or text[:HEAD] + b"\n"
    if len(text) <= HEAD or has_cluster_hint(head):
        return head
    found = HINT.search(text, HEAD)
    if found is None:
        return head
    start = max(text.rfind(b"\n", 0, found.start()) + 1, found.start() - TITLE)
    return head[:TITLE] + b"\n" + text[start : text.rfind(b"\n", start, start + HEAD) + 1]


@cache
def _daemon_finder() -> Any:
    names = (name.encode() for name in daemons.get_roles() if daemons.get_family(name) != "system")
    return automata.BytesFinder([*names, *SUBSYSTEMS])


def find_cluster_record(text: bytes) -> int | None:
    r"""Return the offset at which a cluster daemon is first named as the author of a record, in any format.

    >>> find_cluster_record(b'"cron","restart corosync now"\n"corosync","Quorum lost"')
    31
    """
    for start in range(0, len(text), HEAD):
        for _, begin, end in _daemon_finder().find_all(text[start : start + HEAD + 64]):
            at, stop = start + begin, start + end
            in_header = BEFORE_NAME.match(text, at) and AFTER_NAME.match(text, stop)
            if (
                in_header
                or text.startswith(b"[", at)
                or (BEFORE_VALUE.match(text, at) and AFTER_VALUE.match(text, stop))
            ):
                return int(at)
    return None


def sample_cluster_records(text: bytes, at: int) -> bytes:
    """Return the title of a text followed by the lines around an offset; empty if those are its first lines anyway."""
    if at < HEAD // 2 and text.count(b"\n", 0, at) < EARLY_LINES:
        return b""
    title = text[: max(text.rfind(b"\n", 0, TITLE), text.find(b"\n")) + 1]
    start = text.rfind(b"\n", 0, at) + 1
    for _ in range(CONTEXT_LINES):
        above = text.rfind(b"\n", 0, max(start - 1, 0)) + 1
        start = above if at - above < HEAD // 2 else start
    start = max(start, len(title))
    return title + text[start : text.rfind(b"\n", start, start + HEAD) + 1]


def sample_cluster_lines(head: bytes) -> list[bytes]:
    """Return an evenly spread sample of the first lines that may be records of cluster daemons."""
    return list(_sampled(head))


@lru_cache(4)  # each transform asks for those of the same text
def _sampled(head: bytes) -> tuple[bytes, ...]:
    if not has_cluster_hint(head):
        return ()
    lines = tuple(islice((text for text in head.split(b"\n") if HINT.search(text)), LOOKED_AT))
    return lines[:: max(1, len(lines) // SAMPLED)]


def chunks(blocks: Iterator[bytes]) -> Iterator[bytes]:
    """Yield blocks of text, merging the first ones until they have enough lines to detect a common layout."""
    first = b""
    for block in blocks:
        first += block
        if first.count(b"\n") >= FIRST_LINES and (HINT.search(first) or len(first) > LONGEST):
            break
    if first:
        yield first
    yield from blocks
