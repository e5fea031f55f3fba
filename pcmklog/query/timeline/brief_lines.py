"""Print log lines in few bytes for `pcmklog lines --brief`: the time, a short citation, the program and its message."""

from collections.abc import Iterable, Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.text_fit import shorten
from pcmklog.ingest.time.raw_lines import RawLine
from pcmklog.query.line_copies import CopyCounter
from pcmklog.report.blocks.quotations import condense_line
from pcmklog.report.wording import flatten_text
from pcmklog.words import local

BRIEF_LIMIT = 20  # lines, unless the user sets another limit
MAX_MESSAGE = 240  # characters; `pcmklog show` has the whole line
LEVEL = compile_lazily(r"(?<=: )(?:crit|error|warning): ")


def condense_lines(lines: Iterable[RawLine]) -> Iterator[RawLine]:
    """Yield each message once and without its header, which differs between syslog and Pacemaker's own log."""
    counter = CopyCounter()
    for line in lines:
        text = condense_line(line.text)
        if counter.add(line.file, line.node, line.ts, LEVEL.sub("", text, count=1)):
            yield line._replace(text=text)


def render_briefly(lines: Iterable[RawLine]) -> Iterator[str]:
    """Yield condensed lines as text.  The date and the time zone head the lines of each day."""
    day = None
    for line in lines:
        time = local(line.ts, line.zone)
        if time.date() != day:
            day = time.date()
            yield f"{day} ({line.zone.name})\n"
        citation = f"{line.file}:{line.line}"
        if line.node and not line.file.startswith(f"{line.node}/"):
            citation = f"{line.node} {citation}"
        yield flatten_text(f"{time:%H:%M:%S} {citation} {shorten(line.text, MAX_MESSAGE)}") + "\n"
