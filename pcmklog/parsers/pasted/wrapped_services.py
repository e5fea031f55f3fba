"""Join the lines from a service's log that a mail program or a terminal has wrapped.

2026-11-02 10:15:01.100 UTC [4211] FATAL:  could not write lock file
"postmaster.pid": No space left on device
"""

from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.pasted.wrapped import MIN_WIDTH, NEARLY, TERMINALS

MAX_MAIL_WIDTH = 80
TIME_OF_DAY = compile_lazily(r"\d\d:\d\d:\d\d")
HEADER_CHARS = 40  # within which a new record has its time
PROMPT = compile_lazily(r"\S*(?: \S+)? ?[#$] ")


def join_service_lines(lines: Sequence[str]) -> list[str]:
    """Return the lines with each record joined onto its first line, or an empty list if no record is wrapped."""
    width = max(map(len, lines), default=0)
    if not (MIN_WIDTH <= width <= MAX_MAIL_WIDTH or width in TERMINALS):
        return []
    joined, first = list(lines), 0
    for number, line in enumerate(lines[1:], 1):
        above, rest = lines[number - 1], line.lstrip("> ").rstrip()
        if not (_continues(above, rest, width) and _is_service_line(lines[first])):
            first = number
            continue
        is_cut_in_word = len(above) == width and width in TERMINALS
        joined[first] = joined[first] + line if is_cut_in_word else f"{joined[first].rstrip()} {rest}"
        joined[number] = ""
    return joined if joined != list(lines) else []


def _continues(above: str, text: str, width: int) -> bool:
    """Return whether a text begins nothing new, and its first word had no room in the line above."""
    if not text or text.startswith("\t") or PROMPT.match(text) or TIME_OF_DAY.search(text, 0, HEADER_CHARS):
        return False
    return len(above) + len(text.split(maxsplit=1)[0]) >= width * NEARLY - 1


def _is_service_line(line: str) -> bool:
    if not TIME_OF_DAY.search(line):
        return False
    from pcmklog.parsers.software.meanings import read_service_line  # noqa: PLC0415 - most texts do not need it

    return read_service_line(line) is not None
