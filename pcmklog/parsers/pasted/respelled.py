"""Rewrite headers that lack parts or are spelled differently into a known format.

Nov 8 21:34:51 alpha corosync[2112]:   [TOTEM ] A processor failed, forming new configuration.
Nov 08 21:34:51 corosync[2112]:   [TOTEM ] A processor failed, forming new configuration.
08/11/2026 21:34:51 alpha corosync[2112]:   [TOTEM ] A processor failed, forming new configuration.
21:34:51 alpha corosync[2112]:   [TOTEM ] A processor failed, forming new configuration.

Lines that have a time and no date count as of the day on which the file was written last.
"""

from collections.abc import Iterator, Sequence
from datetime import date, timedelta
from itertools import pairwise

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.records import NOBODY, Finder
from pcmklog.parsers.sampling import chunks, sample_cluster_lines
from pcmklog.parsers.timestamps.times import Time, choose_order, describe_ambiguity, get_day, parse_time
from pcmklog.parsers.transform import Context

HALF_A_DAY = 12
SAMPLED_LINES = 400  # lines

LABELS = compile_lazily(rb"(?im)^[^\w\n]{0,4}common labels:(.*)$")
HOST = rb"(?P<host>[A-Za-z0-9][\w.-]*)"
LABEL = compile_lazily(rb"(?i)(?<![\w.-])(?:_?host(?:_?name)?|nodename|node|instance)\"?[:=][ ]?\"?" + HOST)
PROMPT = compile_lazily(
    rb"(?m)^[ \t]*(?:\[?[\w.-]+@" + HOST + rb"[^\]#$\n]{0,80}\]?[ ]?[#$]|(?P<suse>[A-Za-z][\w.-]*):\S* ?#)"
    rb"[ \t]+(?P<command>[^\n]+)$"
)
OWN_LOG = compile_lazily(
    rb"(?:sudo )?(?:journalctl\b(?!.* (?:--file|--directory|--merge|-D|-m)\b)|(?!ssh ).*[ ]/var/log/)"
)


def detect(head: bytes) -> bool:
    """Return whether many log records have a header that matches no known format as it is written."""
    finder = Finder(get_day(None))
    found = [(text, record) for text in sample_cluster_lines(head) if (record := finder.find(text))]
    return sum(record.text != text for text, record in found) * 4 > len(found) > 0


def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """Yield the lines with their headers rewritten into a known format."""
    finder, hour, undated = None, None, False
    for block in chunks(blocks):
        lines = block.split(b"\n")[:-1]
        if finder is None:
            finder = _make_finder(lines, context.when)
            undated = any(not time.month for time in _parse_times(lines))
        texts = []
        for text in lines:
            if undated and (time := parse_time(text)) and not time.month:
                finder.today = _advance_day(finder.today, hour, time.hour)
                hour = time.hour
            record = finder.find(text)
            texts.append(record.text if record and not record.start else text)
        yield b"".join(text + b"\n" for text in texts)


def describe(head: bytes, context: Context) -> str:
    """Return a note if the date of the lines had to be assumed, or their dates are ambiguous."""
    times = _parse_times(head.split(b"\n"))
    if times and not any(time.month for time in times):
        first = _guess_first_day(times, context.when)
        return f"Its lines have a time but no date: {first.isoformat()} was assumed, from the time of the file."
    return describe_ambiguity(times, context.when)


def _make_finder(lines: Sequence[bytes], when: float | None) -> Finder:
    times = _parse_times(lines)
    first = _guess_first_day(times, when)
    host = _find_host(b"\n".join(lines[:SAMPLED_LINES])) or NOBODY
    return Finder((first.year, first.month, first.day), choose_order(times, when), host)


def _parse_times(lines: Sequence[bytes]) -> list[Time]:
    return [time for text in lines if (time := parse_time(text))]


def _guess_first_day(times: Sequence[Time], when: float | None) -> date:
    """Return the day of the first line, assuming that the file was written on the day of the last."""
    turns = sum(
        _count_midnights(before.hour, after.hour)
        for before, after in pairwise(time for time in times if not time.month)
    )
    return date(*get_day(when)) - timedelta(days=max(0, turns))


def _count_midnights(before: int, hour: int) -> int:
    """Return by how many days an hour follows the one before it: -1, 0 or 1."""
    return (before - hour > HALF_A_DAY) - (hour - before > HALF_A_DAY)


def _advance_day(today: tuple[int, int, int] | None, before: int | None, hour: int) -> tuple[int, int, int] | None:
    if today is None or before is None or not (turn := _count_midnights(before, hour)):
        return today
    next_day = date(*today) + timedelta(days=turn)
    return next_day.year, next_day.month, next_day.day


# ----------------------------------------------------------------------
# Find the host of a log whose lines name none, in the text above them.
#
# Common labels: {"host":"alpha","job":"systemd-journal"}          an export of Grafana's Explore
# [root@alpha ~]# journalctl --no-hostname -u corosync             the prompt of a terminal


def _find_host(head: bytes) -> bytes:
    """Return the name of the host; empty if nothing names it, or several are named."""
    found = {host["host"] for labels in LABELS.findall(head) if (host := LABEL.search(labels))}
    if not found:
        found = {
            prompt["host"] or prompt["suse"] for prompt in PROMPT.finditer(head) if OWN_LOG.match(prompt["command"])
        }
    return found.pop() if len(found) == 1 else b""
