"""Repair a single copied line that has no header of a cluster or system log, such as a line from a service's log."""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.cleanup import typography
from pcmklog.parsers.cleanup.terminal import strip_terminal_codes
from pcmklog.parsers.records import MARKS

FILE_NAME = compile_lazily(rb"[\w./-]{1,200}[:-](?:\d{1,9}[:-])?")
"""What grep prints in front of a line: the file, and optionally the line number."""


def repair_characters(line: str) -> str:
    r"""Remove terminal codes, and replace no-break spaces and typographic characters by plain ones.

    >>> repair_characters("\x1b[31mFATAL:\u00a0 no \u201cbase\u201d\x1b[0m")
    'FATAL:  no "base"'
    """
    if line.isascii() and line.isprintable():
        return line
    return typography.clean(strip_terminal_codes(line.encode(errors="replace"))).decode(errors="replace")


def is_added_prefix(text: str) -> bool:
    """Return whether the beginning of a line was added by copying it: quotation marks, a number, a file name.

    >>> is_added_prefix("> db-1  | "), is_added_prefix("error.log:12:"), is_added_prefix("db1 postgres[88]: ")
    (True, True, False)
    """
    prefix = text.encode(errors="replace")
    marks = MARKS.match(prefix)
    rest = prefix[marks.end() :] if marks else prefix
    return not rest or FILE_NAME.fullmatch(rest) is not None
