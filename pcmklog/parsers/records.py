"""Where a log record begins in a line, whatever stands before it, and its header in a form that a format knows.

Headers with parts missing or spelled otherwise:

Nov 8 21:34:51 alpha corosync[2112]: text            a day with one blank, or any time that `times.py` reads
2026-11-08 21:34:51 corosync[2112]: text             no host: it becomes `localhost`, which names nobody
08/11/2026 21:34:51 [alpha]  corosync[2112]: text    a host in brackets, more blanks
Nov 08 21:34:51 alpha daemon.err<27>: crmd: text     facility and level behind the host
Nov 08 21:34:51 alpha corosync 2112 text             no colon; also `corosync 2112 - text`, `[corosync] text`
alpha corosync[2112]: text                           no time
Nov  8 xx:xx:xx alpha corosync[2112]: text           a time that somebody hid counts as none
2026-11-08T21:34:51Z notice  [TOTEM ] text           a time in front of what has none of its own
21:34:51 block drbd0: text                           the kernel without its name
"""

import re
from functools import lru_cache
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers import daemons
from pcmklog.parsers._parts import KERNEL_SAYS
from pcmklog.parsers.headers import formats
from pcmklog.parsers.lead import PRIORITIES
from pcmklog.parsers.timestamps.spellings import ANCHOR
from pcmklog.parsers.timestamps.times import DAY_FIRST, Time, parse_time

DAEMON = 3 << 3
NOBODY = b"localhost"
ANY_DAY = (2000, 1, 1)  # for who only wants to know where a record begins
MAX_REMEMBERED_BYTES = 500
FARTHEST = 400  # bytes of a line before its record begins
LEVELS = {name.encode(): number for number, name in enumerate(PRIORITIES)} | {b"err": 3, b"warn": 4, b"panic": 0}
FACILITY = (
    rb"[\[<]?(?:kern|user|mail|daemon|auth|authpriv|syslog|lpr|news|uucp|cron|ftp|local[0-7])"
    rb"(?:\.|[ ](?=(?:emerg|alert|crit|err|warn|notice|info|debug)))(?P<%s>[a-z]+)(?:<\d{1,3}>)?[\]>]?"
)
WORD_FOR_LEVEL = (
    rb"(?:emerg|alert|crit|err|error|warn|warning|notice|info|debug|trace|EMERG|ALERT|CRIT|ERROR|WARN(?:ING)?|INFO"
    rb"|NOTICE|DEBUG)\b"
)
NO_PROGRAM = compile_lazily(FACILITY % b"level" + rb"$")
HOST = rb"[A-Za-z0-9][\w.-]*"
PROGRAM = (
    rb"(?P<prog>(?!" + WORD_FOR_LEVEL + rb")[A-Za-z_][^\s\[\]:\"'<>|=,;]*)"
    rb"(?:\[(?:(?P<pid>\d{1,9})|[xX*#N]{2,9}|PID|pid|)\])?:"  # also one that was made unreadable
    rb"(?:[ \t]\[(?P<pid2>\d+)\]:)?(?=[ \t]|$|\[[A-Za-z]{2,6} *\] |" + WORD_FOR_LEVEL + rb": )"
)
# A host that passed the line on stands before the one that wrote it.
RELAY = rb"(?P<relay>" + HOST + rb")[ \t]+(?=(?!" + FACILITY % b"any" + rb")" + HOST + rb"[ \t]+[^\s\[\]:]+\[\d+\]:)"
BEHIND_TIME = compile_lazily(
    rb"[\])]?:?[ \t]*(?:[-|,;][ \t]+)?(?:" + FACILITY % b"one" + rb":?[ \t]+)?"
    rb"(?:[\[<{(][A-Za-z][\w.-]*(?: [\w.-]+)+[\]>})][ \t]+)?"  # `[name of the node]`, where somebody hid it
    rb"(?:" + RELAY + rb")?"
    rb"(?:[\[(]?(?P<host>" + HOST + rb")[\])]?(?:[ \t]+|:[ \t]+(?=\S+\[\d+\]:)))?"
    rb"(?:" + FACILITY % b"two" + rb":?[ \t]+)?" + PROGRAM
)
# Heartbeat writes its name first.
BEFORE_TIME = compile_lazily(rb"(?<![\w.-])[A-Za-z][\w.-]*(?:\([^()\s]+\))?\[\d+\]:[ \t]+$")
UNDATED = compile_lazily(rb"(?:(?P<host>" + HOST + rb")[ \t]+)?" + PROGRAM)
# Without the number of its process a daemon is told from prose and from a status by what its message begins with.
SAID = compile_lazily(rb"[ \t]+(?:\[[A-Za-z0-9_]{2,6} *\][ \t]|" + WORD_FOR_LEVEL + rb":[ \t])")
AGENT_SAYS = compile_lazily(rb"[ \t]+(?:ERROR|WARNING|INFO): ")
# Without a colon a program is told by its number, by brackets, or by how its message begins.
NAME = rb"(?!" + WORD_FOR_LEVEL + rb")[A-Za-z_][\w./-]*"
NO_COLON = compile_lazily(
    rb"[\])]?:?[ \t]+(?:(?P<host>" + HOST + rb")[ \t]+)?"
    rb"(?:(?P<prog>" + NAME + rb")(?:[ \t]+\[?(?P<pid>\d{1,7})\]?(?:[ \t]?:)?(?=[ \t])|(?=" + SAID.pattern + rb"))"
    rb"|\[(?P<prog2>" + NAME + rb")(?:[\[: ](?P<pid2>\d{1,7})\]?)?\])(?:[ \t]+-)?(?=[ \t]+\S)"
)
ARTICLE = compile_lazily(
    rb"(?i)the|an?|this|that|our|my|your|its?|new|old|linux|in|of|and|or|by|from"
)  # `the kernel: ...`
SUBSYSTEM = compile_lazily(
    rb"(?=\[(?:MAIN|TOTEM|KNET|QUORUM|VOTEQ|SYNC|SERV|CPG|CFG|CMAP|CMAN|CLM|CONFDB|WD|MON|QB|YKD|pcmk) *\][ \t])"
)
# Between a time and a subsystem: nothing, a host, or what makes an entry of a list of them.
WITHOUT_PROGRAM = compile_lazily(
    rb"[\])]?(?:\*\*|[ \t:|`-]|\xe2\x80[\x93\x94])*"
    rb"(?:(?!" + WORD_FOR_LEVEL + rb")(?P<host>" + HOST + rb")[ \t]+)?" + SUBSYSTEM.pattern
)
MASKED = compile_lazily(
    rb"(?:[A-Za-z*]{3} +[\dxXdD*]{1,2} |[\dxXyY*]{4}[-/][\w*]{2}[-/][\w*]{2}[ T_])?"
    rb"(?!\d\d:\d\d:\d\d)[\dxXhH*#?]{2}:[\dxXmM*#?]{2}:[\dxXsS*#?]{2}(?:[.,+Z-]\S*)?[ \t]+"
)
KERNEL = compile_lazily(rb"[ \t]+" + KERNEL_SAYS)
# What a carrier puts in front of any line: quotes, bullets, tables, numbers, names of containers and of speakers.
MARKS = compile_lazily(
    rb"(?:[ \t>|*+`\"'-]|# (?=[\w-]+\[\d)|\.{3}|\xe2\x80[\x90-\x9f\xa2\xa6\xb9\xba]|\xc2[\xab\xbb\xb7]"
    rb"|\xe2[\x86-\x9f][\x80-\xbf]|\xe3\x89[\x91-\x9f]|\xf0\x9f[\x80-\xbf]{2}|\xef\xb8\x8f"  # arrows, boxes, pictures
    rb"|(?:\[?\d\d?:\d\d(?::\d\d)?\]? )?<[A-Za-z][^\s<>/]{0,40}> "  # who says it in a chat
    rb"|\(?\d{1,7}(?:[.:)\t ](?!\d)|\.\d{6} )"  # a number, or seconds since the start
    rb"|\[\d{1,7}\](?=[ \t])(?! \S+ corosync[a-z]* +\[)"  # there it is the process, see `corosync2.py`
    rb"|[\w./-]{1,80} +\| )*"
)


class FoundRecord(NamedTuple):
    """A log record found in a line: the offset of its header, and its text with a header in a known format."""

    start: int
    text: bytes


@lru_cache(4096)  # each transform asks about the same first lines of a file
def _lacks_header(text: bytes) -> bool:
    return not any(form.HEADER.match(text) for form in formats())


class Finder:
    """Finds the log records in the lines of one file, trying the formats that matched last first."""

    def __init__(self, today: tuple[int, int, int] | None = None, order: str = DAY_FIRST, host: bytes = NOBODY) -> None:
        self._formats = list(formats())
        self.host = host  # of records that name none
        self.today = today
        self.order = order
        self._spelled = False  # whether the record before had a time and a program behind it, in no usual form

    def exact(self, text: bytes) -> re.Match[bytes] | None:
        """The header at the beginning of a text, if some format knows it as it is."""
        for position, form in enumerate(self._formats):
            if found := form.HEADER.match(text):
                if position:
                    self._formats.insert(0, self._formats.pop(position))
                return found
            if not position and len(text) <= MAX_REMEMBERED_BYTES and _lacks_header(text):
                break
        return None

    def find(self, text: bytes) -> FoundRecord | None:
        """The record in a line: at its beginning, at a time inside it, or behind the marks of a carrier."""
        known = self.exact(text) if self._spelled else None
        # A line without a host may stand between others that have it.
        alike = self._spelled and not (known and _whole(known))
        if alike and (said := self._behind_time(text, parse_time(text, order=self.order))):
            return FoundRecord(0, said)
        found = self._find(text)
        self._spelled = found is not None and not found.start and found.text is not text
        return found

    def _find(self, text: bytes) -> FoundRecord | None:
        at_once = self.exact(text)
        if at_once and _whole(at_once):
            return FoundRecord(0, text)
        places = [found.start() for found in ANCHOR.finditer(text, 0, FARTHEST)]
        for at in places:
            program = BEFORE_TIME.search(text, 0, at)
            if program and (found := self.exact(text[program.start() :])) and _whole(found):
                return FoundRecord(program.start(), text[program.start() :])
        for at in places:
            inner = text[at:]
            if (found := self.exact(inner)) and _whole(found):
                return self._longer(text, places, at) or FoundRecord(at, inner)
        for at in places:
            if said := self.dated(text, at):
                return FoundRecord(at, said)
        if at_once:
            return FoundRecord(0, text)
        marks = MARKS.match(text)
        at = marks.end() if marks else 0
        masked = MASKED.match(text, at)
        said = self._masked(text, masked.end()) if masked else self.undated(text[at:])
        return FoundRecord(at, said) if said else None

    def _masked(self, text: bytes, end: int) -> bytes | None:
        """The record behind a time that somebody hid: any header that would fit behind a real one."""
        line = b"Jan 01 00:00:00 " + text[end:]
        if not (found := self.exact(line)):
            return self.undated(text[end:])
        part = found.groupdict()
        program = part.get("prog") or getattr(self._formats[0], "PROG", "").encode() or b"-"
        level = b" %s:" % part["sev"] if part.get("sev") and program != b"corosync" else b""
        message = b"%s %s" % (level, line[found.end() :].lstrip(b" \t"))
        return format_undated_record(
            part.get("host") or self.host, program, part.get("pid") or part.get("pid2") or b"", message
        )

    def starts(self, text: bytes) -> list[int]:
        """Where the records begin that share a line, by headers with a time and a program."""
        found = []
        for time in ANCHOR.finditer(text):
            program = BEFORE_TIME.search(text, 0, time.start())
            at = program.start() if program else time.start()
            if (header := self.exact(text[at : at + FARTHEST])) and _whole(header):
                found.append(at)
        return found

    def _longer(self, text: bytes, places: list[int], at: int) -> FoundRecord | None:
        """The record with the year, where that stands before what looks like a whole time: `2026 Nov  8 21:34:51`."""
        for place in places[: places.index(at)]:
            time = parse_time(text, place)
            if time and time.end > at and (said := self.dated(text, place)):
                return FoundRecord(place, said)
        return None

    def dated(self, text: bytes, at: int = 0) -> bytes | None:
        """The record whose time begins there, whatever its spelling."""
        time = parse_time(text, at, order=self.order)
        if time is None or not (time.month or self.today):
            return None
        rest = text[time.end :].lstrip(b" \t")
        when = time.text(self.today)
        said = when + b" " + rest
        if not time.rough and (found := self.exact(said)) and _whole(found):
            return said
        if (line := self._behind_time(text, time)) or time.rough:
            return line
        if (found := self.exact(rest)) and not _dated(found):
            return self._under(when, found, rest)
        said = time.short(self.today) + b" " + rest
        return said if self.exact(said) else None

    def _behind_time(self, text: bytes, time: Time | None) -> bytes | None:
        """The record with a program, and perhaps a host, behind its time."""
        if time is None or not (time.month or self.today):
            return None
        if said := KERNEL.match(text, time.end):
            return format_record(time.text(self.today), self.host, b"kernel", None, text[said.start() :])
        if not time.rough and (bare := WITHOUT_PROGRAM.match(text, time.end)):
            message = text[bare.end() :]
            message = message.rstrip().removesuffix(b"`") if b"`" in bare[0] else message
            return b"%s %s corosync: %s" % (time.text(self.today), bare["host"] or self.host, message)
        if not (found := BEHIND_TIME.match(text, time.end)):
            return None if time.rough else self._without_colon(text, time)
        if time.rough and daemons.get_family(found["prog"].decode("utf-8", "replace")) in ("", "system"):
            return None  # `12/11/2026, 21:42 - Bob: thanks` is no record
        message = text[found.end() :]
        level = LEVELS.get(found["one"] or found["two"] or b"")
        host = found["host"] or self.host
        if host.isdigit() and found["relay"]:  # `node  01`, where somebody hid the name
            host = found["relay"] + host
        if message[:1] not in (b" ", b"\t", b""):
            message = b" " + message
        pid = found["pid"] or found["pid2"]
        return format_priority(level) + format_record(time.text(self.today), host, found["prog"], pid, message)

    def _without_colon(self, text: bytes, time: Time) -> bytes | None:
        """The record of a program behind whose name no colon stands."""
        found = NO_COLON.match(text, time.end)
        if found is None or ANCHOR.match(text, time.end + 1):  # the time of who passed the line on
            return None
        rest = text[time.end :].lstrip(b" \t")
        if (detailed := self.exact(rest)) and detailed.groupdict().get("func"):  # the function is not the message
            return self._under(time.text(self.today), detailed, rest)
        program, number = found["prog"] or found["prog2"], found["pid"] or found["pid2"]
        family = daemons.get_family(program.decode("utf-8", "replace"))
        if not family or (family == "system" and not number):
            return None
        return format_record(time.text(self.today), found["host"] or self.host, program, number, text[found.end() :])

    def _under(self, when: bytes, found: re.Match[bytes], rest: bytes) -> bytes:
        """A record without a time under the time in front of it."""
        part = found.groupdict()
        program = part.get("prog") or getattr(self._formats[0], "PROG", "").encode() or b"-"
        message = b" " + rest[found.end() :].lstrip(b" \t")
        record = format_record(when, part.get("host") or self.host, program, part.get("pid"), message)
        return format_priority(LEVELS.get(part.get("sev") or b"")) + record

    def undated(self, text: bytes) -> bytes | None:
        """The record without a time that begins the text."""
        if self.exact(text):
            return text
        if (found := UNDATED.match(text)) and _names_a_program(found):
            pid = found["pid"] or found["pid2"] or b""
            return format_undated_record(found["host"] or self.host, found["prog"], pid, text[found.end() :])
        return format_undated_record(self.host, b"corosync", b"", b" " + text) if SUBSYSTEM.match(text) else None

    def match_undated(self, text: bytes) -> re.Match[bytes] | None:
        """Match UNDATED where `find` would say that the record begins, in a text that has no time; that is quicker."""
        if b":" not in text:
            return None
        at = marks.end() if (marks := MARKS.match(text)) else 0
        if at and (UNDATED.match(text) or UNDATED.match(text, at)) and self.exact(text):
            at = 0
        found = UNDATED.match(text, at)
        return found if found and (_names_a_program(found) or self.exact(text[at:])) else None


def _names_a_program(found: re.Match[bytes]) -> bool:
    """Return whether a match of UNDATED is a header, and not the beginning of a sentence."""
    program, number = found["prog"].decode("utf-8", "replace"), found["pid"] or found["pid2"]
    known = daemons.get_family(program)
    numbered = number and (known or found["host"] or "(" in program)
    kernel = program == "kernel" and found["host"] and not ARTICLE.fullmatch(found["host"])
    agent = program.endswith(")") and AGENT_SAYS.match(found.string, found.end())
    return bool(numbered or kernel or agent or (known and SAID.match(found.string, found.end())))


def format_undated_record(host: bytes, program: bytes, pid: bytes, message: bytes) -> bytes:
    """Format a record without a timestamp, as RFC 5424 writes it."""
    return b"1 - %s %s %s - -%s" % (host, program, pid or b"-", message)


def _dated(found: re.Match[bytes]) -> bool:
    return found.groupdict().get("ts") is not None


def _whole(found: re.Match[bytes]) -> bool:
    """Whether a header has a time, and a program where one stands: neither a level nor how the kernel begins."""
    parts = found.groupdict()
    if parts.get("ts") is None or NO_PROGRAM.match(parts.get("prog") or b""):
        return False
    return not (parts.get("host") and KERNEL.match(found.string, found.end("ts")))


def format_record(when: bytes, host: bytes, program: bytes, pid: bytes | None, message: bytes) -> bytes:
    """Format a record as a line of syslog; `when` is empty if it has no timestamp."""
    if not when:
        return format_undated_record(host, program, pid or b"", message)
    return b"%s %s %s%s:%s" % (when, host, program, b"[%s]" % pid if pid else b"", message)


def format_priority(level: int | None) -> bytes:
    """Format the number of a level as the priority in front of a syslog line; empty without a level."""
    return b"" if level is None else b"<%d>" % (DAEMON + level)
