"""Recognise messages that were copied without their header, or quoted in a sentence.

The log only says "We were allegedly just fenced by node2 for node1!" and then Pacemaker stops.
Quorum lost
2026-11-12 21:42:10 node1: Quorum lost
Since the update Corosync main process was not scheduled for 4987.3 ms on node 2.

They are looked for only where somebody analyses one text that has nothing else to read.
"""

import re
from collections.abc import Iterable, Iterator
from functools import lru_cache
from itertools import islice
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.catalog import HOLE, Template
from pcmklog.ingest.files.other_logs import SYSTEM_FAMILIES, UNSIGNED
from pcmklog.ingest.scanner.lines import LineReader
from pcmklog.parsers import daemons
from pcmklog.parsers.explained import has_only_examples
from pcmklog.parsers.lead import LEAD
from pcmklog.parsers.records import LEVELS, MARKS, NOBODY, SUBSYSTEM, format_record
from pcmklog.parsers.timestamps.spellings import ANCHOR
from pcmklog.parsers.timestamps.times import Time, get_day, parse_time

SHORTEST = 8
SURE = 16  # letters of a template that no sentence has by chance, where neither program nor level stands before them
QUOTES = (
    (b'"', b'"'), (b"``", b"``"), (b"`", b"`"), (b"'", b"'"), (b"\xe2\x80\x9c", b"\xe2\x80\x9d"),
    (b"\xe2\x80\x9e", b"\xe2\x80[\x9c\x9d]"), (b"\xc2\xab", b"\xc2\xbb"), (b"\xe3\x80\x8c", b"\xe3\x80\x8d"),
    (b"\xe2\x80\x98", b"\xe2\x80\x99"), (rb"\*\*", rb"\*\*"), (rb"\[I?CODE\]", rb"\[/I?CODE\]"),
    (b"<code>", b"</code>"),
)  # fmt: skip
QUOTED = compile_lazily(
    b"|".join(rb"(?<!\w)%s([^\n]{%d,400}?)%s(?!\w)" % (begin, SHORTEST, end) for begin, end in QUOTES)
)
COLON = compile_lazily(rb"[\w\x80-\xff)]: +|\xef\xbc\x9a *")
CATCH_ALL = compile_lazily(
    r"[\w' ]{0,10}<what>"
)  # a template such as "Failed to <what>" fits the errors of any program
MAX_COLONS = 5
MOST_LINES = 5  # one in so many is a statement where a program is shown
FARTHEST = 40  # bytes of marks before a time
PROGRAM = compile_lazily(
    rb"(?P<prog>[A-Za-z][\w.-]*)(?:(?:\[(?P<pid>\d*)\])?:|[ \t]+\[?(?P<pid2>\d{1,7})\]?(?:[ \t]?:|[ \t]+-)?)[ \t]+"
)
DRBD = b"drbd: "
OF_CLUSTER = compile_lazily(
    rb"(?i)\b(?:lt-)?(?:corosync|pacemaker|cman|heartbeat|sbd|drbd|dlm|pve-(?:cluster|ha-[cl]rm))\b"
)


# What has placeholders, and what has statements of a program, was never logged.
PLACEHOLDER = compile_lazily(rb"%(?:\.?\*)?(?:l{0,2}[diux]|z[du]|s)(?![a-z])|%\(\w+\)|\" ?PRI[dux]")
STATEMENT = compile_lazily(
    rb"(?m)^[ \t]*(?:#[ \t]*(?:include|define|ifn?def|endif)\b|/\*|\*/|\}[ \t]*(?:else\b.*)?$"
    rb"|(?:static|return|const|struct|import|def|else)\b.*[;:{(]$|(?:if|for|while|switch) ?\(.*"
    rb"|[^\n]*[\w\])];$)"
)
# A host, where no program says who speaks: behind a time any word, without one a name with a number.
WORD_BEFORE = compile_lazily(rb"\[?(?P<host>[A-Za-z][\w.-]*)\]?[ \t]*(?::[ \t]|[ \t])[ \t]*")
COUNT = compile_lazily(rb"(\d{1,9})(?: ?(?:x|\xc3\x97|times?))?[ \t]+")  # `node1: 1234 Retransmit List`
BEHIND_TIME = compile_lazily(rb"[\])]?(?:[ \t:|-]|\xe2\x80[\x93\x94])*")

HOLES = {"int": rb"-?\d+", "word": rb"[^\s<>%]+?", "": rb"[^\s<>%](?:[^\n<>%]{0,80}?[^\s<>%])??"}
# What ends a message that may end with anything: the end of a sentence, or a word in another script.
ENDS = rb"(?=[.,;:!?)\]]*(?:\s*$|[.,;!?)\]]\s)|\s*(?:[\"`\xc2]|\xe2\x80|\xe3\x80[\x81\x82\x8d]|\xef\xbc|\xef\xbd))"
BEFORE = rb"(?<![\w/.%-])"
BLANK = compile_lazily(r"[ \t]+")


class QuotedMessage(NamedTuple):
    """A log message found without its header: program and text, and host and time if they precede it."""

    program: bytes
    pid: bytes
    text: bytes
    host: bytes = NOBODY
    time: Time | None = None

    def format_line(self, today: tuple[int, int, int]) -> bytes:
        """Format the message as a syslog line."""
        when = b"" if self.time is None else self.time.text(today)
        return format_record(when, self.host, self.program, self.pid, b" " + self.text)


class QuotedMessageFinder:
    """Finds known log messages that are quoted in a text without log lines."""

    def __init__(self, reader: LineReader) -> None:
        self.reader = reader

    def split_messages(self, text: bytes) -> bytes | None:
        """Give each message of a sentence with several a line; return None if the text has none."""
        if len(STATEMENT.findall(text)) * MOST_LINES > text.count(b"\n") or has_only_examples(
            text.decode("utf-8", "replace")
        ):
            return None
        lines: list[bytes] = []
        count = 0
        for line in text.split(b"\n"):
            if self.parse_message(line):
                lines.append(line)
                count += 1
                continue
            at = 0
            pieces = self._find_spans(line)
            count += len(pieces)
            for begin, end in pieces if len(pieces) > 1 else ():
                lines += [line[at:begin], line[begin:end]]
                at = end
            lines.append(line[at:])
        return b"\n".join(lines) if count else None

    def _find_spans(self, line: bytes) -> list[tuple[int, int]]:
        """Return the spans of messages in a sentence: in quotation marks, or behind an announcing colon."""
        quoted = [found.span(found.lastindex or 0) for found in QUOTED.finditer(line)]
        said = [(begin, end) for begin, end in quoted if self.parse_message(line[begin:end])]
        if said:
            return said
        behind = (found.end() for found in islice(COLON.finditer(line), MAX_COLONS))
        if place := next(((at, len(line)) for at in behind if self.parse_message(line[at:])), None):
            return [place]
        place = _find_message(line, self._find_candidates(line))
        return [place] if place and self.parse_message(line[slice(*place)]) else []

    def _parse_only_message(self, line: bytes) -> QuotedMessage | None:
        """Return the message of a sentence that has exactly one."""
        pieces = self._find_spans(line)
        return self.parse_message(line[slice(*pieces[0])]) if len(pieces) == 1 else None

    def convert_block(self, block: bytes, when: float | None = None) -> bytes:
        """Put each message under a header, on the lines that `split_messages` gave them; empty the others.

        `when` the file was written tells the day of a time without a date.
        """
        today = get_day(when)
        found = (self.parse_message(line) or self._parse_only_message(line) for line in block.split(b"\n")[:-1])
        return b"".join((one.format_line(today) if one else b"") + b"\n" for one in found)

    @lru_cache(10_000)  # noqa: B019 - lives as long as the analysis
    def parse_message(self, line: bytes) -> QuotedMessage | None:
        """Parse a line that holds a cluster daemon's message and at most a time and host."""
        if PLACEHOLDER.search(line):
            return None
        time, text = _split_time(line)
        if found := self._parse_bare_message(text):
            return found._replace(time=time)
        word = WORD_BEFORE.match(text)
        if word is None or not (time or any(map(str.isdigit, word["host"].decode("utf-8", "replace")))):
            return None
        text = text[word.end() :]
        count = COUNT.match(text)
        found = self._parse_bare_message(text[count.end() if count else 0 :])
        if found and count:
            found = found._replace(text=b"%s | repeated %s times" % (found.text, count[1]))
        host = NOBODY if word["host"].lower() in LEVELS else word["host"]
        return found._replace(time=time, host=host) if found else None

    def _parse_bare_message(self, text: bytes) -> QuotedMessage | None:
        """Parse a message that follows nothing but its program."""
        program = PROGRAM.match(text)
        if program and daemons.get_family(program["prog"].decode()) in SYSTEM_FAMILIES:
            program = None
        text = text[program.end() if program else 0 :]
        lead = LEAD.match(text)
        begin = lead.start("func") if lead else 0
        template, mark = self._choose_template(text[begin:], sure=bool(program or begin))
        text += mark
        if template is None and (found := self._match_template(DRBD + text)) and found.kind.startswith("drbd."):
            template, text = found, DRBD + text  # nobody quotes the device
        name = program["prog"] if program else b"corosync" if SUBSYSTEM.match(text) else _guess_program(template, text)
        pid = (program["pid"] or program["pid2"] or b"") if program else b""
        return QuotedMessage(name, pid, text) if template and name else None

    def _choose_template(self, text: bytes, *, sure: bool) -> tuple[Template | None, bytes]:
        """Return the template of a message, and the final punctuation that few people quote.

        A sentence may have as few words as some of them.
        """
        tries = ((self._match_template(text + mark), mark) for mark in (b"", b"!", b":") if len(text) >= SHORTEST)
        found, mark = next((one for one in tries if one[0]), (None, b""))
        if found is None:
            return None, b""
        first, *rest = HOLE.split(found.text)[::3]
        begins = first or OF_CLUSTER.match(text)
        enough = sure or not rest or (begins and len("".join((first, *rest))) >= SURE)
        return (found, mark) if enough else (None, b"")

    def _match_template(self, text: bytes) -> Template | None:
        """Return the most specific template that matches the whole text."""
        fits = sorted(self._find_candidates(text), key=lambda template: -template.rank)
        return next((each for each in fits if each.pattern.match(text)), None)

    def _find_candidates(self, text: bytes) -> Iterator[Template]:
        """Yield the templates whose words occur in a text."""
        literals = {
            int(number) for number in self.reader.matcher.find_hits(text)[0] if number < self.reader.severe_from
        }
        tries = (one for number in literals for one in self.reader.templates[number])
        return (each for behind, before, _, each in tries if behind in text and before in text and not each.anywhere)


def _split_time(line: bytes) -> tuple[Time | None, bytes]:
    """Split off the time that begins a line behind marks only."""
    for place in ANCHOR.finditer(line, 0, FARTHEST):
        begin = place.start() - (line[place.start() - 1 : place.start()] in (b"[", b"("))
        if MARKS.fullmatch(line, 0, begin) and (time := parse_time(line, place.start())):
            behind = BEHIND_TIME.match(line, time.end)
            return time, line[behind.end() if behind else time.end :].strip()
    marks = MARKS.match(line)
    return None, line[marks.end() if marks else 0 :].strip()


def _guess_program(template: Template | None, text: bytes) -> bytes:
    """Return who logs a message: a cluster daemon, or systemd and the kernel where they speak of one."""
    if template is None or CATCH_ALL.fullmatch(template.text):
        return b""
    spoken_of = OF_CLUSTER.search(text) or template.kind.startswith(UNSIGNED)
    fits = (name for name in template.emitter if spoken_of or daemons.get_family(name) not in SYSTEM_FAMILIES)
    return next(fits, "").encode()


# ----------------------------------------------------------------------
# Find messages in the middle of a sentence, without quotation marks, by their templates alone.
#
# Since the update we see Corosync main process was not scheduled for 4987.3 ms on node 2.


def _find_message(line: bytes, templates: Iterable[Template]) -> tuple[int, int] | None:
    """Return the span of the most specific known message inside a line, among the given templates."""
    for template in sorted(templates, key=lambda template: -template.rank):
        if template.distinct and (found := _compile_template(template).search(line)):
            return found.span()
    return None


@lru_cache(1000)
def _compile_template(template: Template) -> re.Pattern[bytes]:
    """Compile a template for use inside a line: its holes are short, and anything may follow."""
    first, *rest = HOLE.split(template.text)
    parts = [_escape_words(first)]
    for type_, after in zip(rest[1::3], rest[2::3], strict=True):
        hole = HOLES[type_ or ""] if parts != [b""] else rb"[^\s\"'(<>%:]+"
        parts.append(b"(?>" + hole + (_escape_words(after) if after.strip() else ENDS) + b")")
    return re.compile(BEFORE + b"".join(parts) + rb"(?![A-Za-z0-9_%])")


def _escape_words(text: str) -> bytes:
    return rb"[ \t]+".join(re.escape(word.encode()) for word in BLANK.split(text))
