"""Restore lines of status output that were wrapped or quoted in a sentence; line numbers are kept.

Error: Agent 'ocf:heartbeat:web' is not installed or does not provide val
id metadata
When I look it says "Quorum: 2 Activity blocked" on both nodes.
"""

from collections.abc import Callable, Iterator, Sequence
from itertools import pairwise, takewhile

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status.answers import ADVISED, CODE, RECORD

TERMINAL = 80
MIN_WIDTH = 60  # of terminals, and of mails whose lines are wrapped
MAX_WRAPPED_LINES = 3  # lines of one that was wrapped
BORDER = compile_lazily(r"[\s+|=\u2500-\u257f-]*$|.*[|\u2502\u250a]\s*$")
RULE = compile_lazily(rf"[>\s]*-{{{MIN_WIDTH},}}\s*$")
# An entry, a heading, a prompt, a field of systemctl.
BEGINS = compile_lazily(r"\s*(?:[*\u2022-] |[A-Z][\w ]*:\s*$|\[?[\w.-]+@|$)| {2,}[A-Z][\w ]*: ")
FIELD = compile_lazily(r"(?:call=\d+,|status='?\w+'?,|(?:exit-?reason|last-rc-change|last-run)='|(?:queued|exec)=\d)")
QUOTED = compile_lazily(
    r"\"(?P<a>[^\"]+)\"|\u201c(?P<b>[^\u201d]+)\u201d|\u201e(?P<c>[^\u201c]+)\u201c|`(?P<d>[^`]+)`"
    r"|(?<!\w)'(?P<e>.+)'(?!\w)|(?<=[a-z\d]): (?P<f>\S.*)$"
)
QUOTE = compile_lazily(r"^(?:[>|] ?)+")  # what a mail puts before each line
Recognises = Callable[[str], bool]


def join_wrapped(lines: Sequence[str], recognises: Recognises) -> Iterator[str]:
    """Yield the lines with wrapped ones joined, and empty lines in place of their continuations."""
    widths = [len(line) for line in lines]
    # Two neighbours of one width, of which the lower one begins nothing, were cut there, whatever else is in the text.
    alike = (
        len(one) for one, other in pairwise(lines) if MIN_WIDTH <= len(one) == len(other) and not BEGINS.match(other)
    )
    width = max(alike, default=max(widths, default=0))
    cut = width >= MIN_WIDTH and (width == TERMINAL or widths.count(width) > 1)
    at, rows = 0, _find_table_rows(lines, recognises)
    while at < len(lines):
        line, taken = lines[at], 1
        is_cut = (cut and widths[at] == width) or (at + 1 < len(lines) and _splits_field(line, lines[at + 1]))
        if at not in rows and is_cut and not BORDER.match(line):
            while (
                at + taken < len(lines)
                and taken < MAX_WRAPPED_LINES
                and _is_continuation(lines[at + taken], recognises)
            ):
                line += lines[at + taken]
                taken += 1
                if widths[at + taken - 1] < widths[at]:
                    break
        elif at not in rows and line.strip() and not recognises(line):
            taken = _count_wrapped(lines[at : at + MAX_WRAPPED_LINES], recognises)
            line = _join_lines(lines[at : at + taken]) if taken > 1 else line
        yield from (line, *[""] * (taken - 1))
        at += taken


def _splits_field(above: str, below: str) -> bool:
    """Return whether a field of a failed action begins in one line and goes on in the next."""
    head = above.rpartition(" ")[2]
    found = FIELD.match(head + below) if head and len(above) >= MIN_WIDTH else None
    return found is not None and found.end() > len(head)


def _find_table_rows(lines: Sequence[str], recognises: Recognises) -> set[int]:
    """Return the places of the lines of tables whose rule is whole: they are equally wide without being cut."""
    rows: set[int] = set()
    for at in range(1, len(lines) - 1):
        if RULE.match(lines[at]) and not BORDER.match(lines[at + 1]) and not RULE.match(lines[at - 1]):
            below = takewhile(lambda line: line.strip("> ") and not RULE.match(line), lines[at + 1 :])
            rows.update(range(at - 1, at + 1 + len([*below])) if recognises(lines[at - 1]) else ())
    return rows


def _is_continuation(line: str, recognises: Recognises) -> bool:
    return not BEGINS.match(line) and not recognises(line)


def _count_wrapped(lines: Sequence[str], recognises: Recognises) -> int:
    """Return how many of these lines together are one line of status output; 1 if none are."""
    for count in range(2, len(lines) + 1):
        if not _is_continuation(lines[count - 1], recognises):
            return 1
        if recognises(_join_lines(lines[:count])):
            return count
    return 1


def _join_lines(lines: Sequence[str]) -> str:
    return " ".join(QUOTE.sub("", line).strip() for line in lines)


def extract_quotation(line: str, recognises: Recognises) -> str:
    """Return what a sentence quotes, if that is status output; otherwise the line."""
    for found in QUOTED.finditer(line) if line.strip() and not recognises(line) else ():
        said, before = found[found.lastgroup or 0].strip(), line[: found.start(found.lastgroup or 0)]
        if recognises(said) and not any(other.search(before) for other in (ADVISED, CODE, RECORD)):
            return said
    return line
