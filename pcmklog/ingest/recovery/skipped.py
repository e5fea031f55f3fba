"""Name the repairs that a file sent by hand would have got, had it been shorter.

They guess, and so are only made in short texts.  Only the beginning of a file is looked at, and there only a few lines
that an ordinary log hardly has.
"""

from collections.abc import Iterator
from itertools import islice
from typing import cast

from pcmklog.bundle.limits import format_size
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.excerpts import MAX_EXCERPT_LINES
from pcmklog.ingest.recovery import chopped
from pcmklog.ingest.recovery.edited import EditedMessageMatcher
from pcmklog.ingest.scanner.headers import Head
from pcmklog.ingest.scanner.lines import UNEXPLAINED
from pcmklog.model import Columns
from pcmklog.parsers.sampling import HEAD, RECORD
from pcmklog.parsers.sorting import STAMPED

MAX_TRIED_LINES = 20  # for each repair
TWO_TIMES = compile_lazily(rb":\d\d:\d\d.*:\d\d:\d\d")


def describe_skipped(line: int, what: str, limit: str) -> str:
    """Return the note on a line that was not repaired."""
    return f"Line {line} {what}. That is repaired only in a text of up to {limit}: send that part as a file of its own."


def find_damaged_lines(text: bytes, completer: chopped.MessageCompleter) -> Iterator[str]:
    """Yield a note for each kind of damage that is left in the first block of a log."""
    lines = text[: text.rfind(b"\n", 0, HEAD)].split(b"\n")
    numbered = [*enumerate(lines, 1)]
    if len(text) >= chopped.MAX_RESTORED_BYTES:
        limit = format_size(chopped.MAX_RESTORED_BYTES)
        pointers = [mark for mark in chopped.POINTERS if text.find(mark, 0, HEAD) >= 0]
        marked = ((n, line) for n, line in numbered for mark in pointers if mark in line)
        if n := next((n for n, line in islice(marked, MAX_TRIED_LINES) if completer.strip_remark(line) != line), 0):
            yield describe_skipped(n, "seems to have a remark behind its message", limit)
        if len(text) <= HEAD and completer.complete_last_line(text) != text:
            yield describe_skipped(text.rstrip(chopped.CLOSING).count(b"\n") + 1, "seems to lack its end", limit)
    if len(lines) >= chopped.FEW:
        bare = islice(((n, line) for n, line in numbered[1:] if line and not STAMPED.match(line)), MAX_TRIED_LINES)
        if n := next((n for n, line in bare if completer.join_lines(lines[n - 2], line)), 0):
            yield describe_skipped(n, "seems to be the rest of the message above it", f"{chopped.FEW} lines")
    doubled = islice(((n, line) for n, line in numbered if TWO_TIMES.search(line)), MAX_TRIED_LINES)
    for n, line in doubled:
        if len(RECORD.findall(line)) > 1:
            from pcmklog.parsers.pasted import joined  # noqa: PLC0415 - an ordinary log does not need it

            if len(lines) >= joined.MAX_LINES and joined.detect(line):
                yield describe_skipped(n, "seems to hold several records", f"{joined.MAX_LINES} lines")
                break


def find_edited_message(columns: Columns, edited: EditedMessageMatcher) -> Iterator[str]:
    """Yield a note if one of the first unrecognised errors and warnings is a known message that was shortened."""
    rows = (row for row, kind in enumerate(columns.get("kind", ())) if kind == UNEXPLAINED)
    for row in islice(rows, MAX_TRIED_LINES):
        daemon, level, subsystem, text = (str(columns[name][row]) for name in ("daemon", "level", "subsystem", "text"))
        if edited.find(Head(daemon=daemon, level=level, subsystem=subsystem), [text]):
            what = "resembles a known message that was shortened or retyped"
            yield describe_skipped(cast("int", columns["line"][row]), what, f"{MAX_EXCERPT_LINES} lines")
            return
