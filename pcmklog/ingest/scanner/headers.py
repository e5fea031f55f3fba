"""Parse what precedes the message of a line: timestamp, host, daemon, pid, level and subsystem.

A log repeats itself: between timestamp and message stand the same few thousand spellings in a file of any size.  So
each spelling is parsed once, by the expressions of the formats and of `lead.py`, and looked up from then on.
"""

import re
from calendar import monthrange
from collections.abc import Iterable, Iterator
from functools import lru_cache
from typing import NamedTuple

import numpy as np

from pcmklog.common.decoding import decode_part
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DAY_S
from pcmklog.ingest.catalog import Template
from pcmklog.ingest.files.blocks import cut_texts
from pcmklog.parsers import Format, daemons
from pcmklog.parsers.lead import LEAD, LEVELS
from pcmklog.parsers.timestamps.stamps import FACES, MONTHS

NUMBER = compile_lazily(rb"\[(\d{1,9})\]")
FUNCTION = compile_lazily(rb"(?:[A-Za-z_][\w.@-]*:[ \t]*)?")
# A person who asks writes so too: it needs its program.
GENERIC_TEMPLATE = compile_lazily(
    r"(?i)(?:Unable to|Failed to|Failure to|Could not|Cannot|Can't|Couldn't|Fatal error\.) <\w+>"
)
FIRST_WORD = compile_lazily(rb"\w+ ")
MAX_CACHED_HEADS = 1 << 16  # of heads that are remembered; a log of a real cluster has some thousand
SAMPLED_LINES = 16  # of a block, which tell its formats and where its messages begin
LAST_LINES = 100  # lines at the end of a text that may have its last timestamp
DIGIT_COLUMNS = [4, 5, 7, 8, 10, 11, 13, 14]  # columns of the numbers of `Nov 02 10:15:01`
DIGIT_VALUES_S = np.array([10 * DAY_S, DAY_S, 36000, 3600, 600, 60, 10, 1])
TIMESTAMP_BYTES = 17  # bytes of a timestamp
SHORT_FRACTION_BYTES, MAX_FRACTION_BYTES = 10, 17  # bytes behind the seconds of the two usual timestamps
HOSTED_SUBSYSTEMS = ("pcmk", "CMAN")  # whose messages Corosync logs for others
UNNAMED = "-"  # the program of a record in a table that has no column for it
NO_TIMESTAMP, BSD, ISO = 0, 1, 2
"""How a line begins: with no timestamp that its columns tell, with `Nov  2 10:15:01`, with `2026-11-02T10:15:01`."""


class LineTime(NamedTuple):
    """A timestamp as numbers; `local` is seconds since 1970 by the writer's clock, in the year 2000 without `year`."""

    year: int
    month: int
    local: float
    zone: int | None
    digits: int


class Head:
    """What is known of a line before its message begins."""

    __slots__ = (
        "daemon", "fits", "format", "host", "known", "level", "more", "stamped", "style", "subsystem", "usual",
    )  # fmt: skip

    def __init__(  # noqa: PLR0913 - one parameter a part
        self, *, form: str = "", host: str = "", daemon: str = "", level: str = "", subsystem: str = "",
        stamped: bool = False, more: re.Pattern[bytes] | None = None, style: str = "",
    ) -> None:  # fmt: skip
        self.format = form
        self.known = bool(form)
        self.host = host
        self.daemon = daemon
        self.level = level
        self.more = more  # where a word for the level is its last: what may stand between that and the message
        self.subsystem = subsystem
        self.stamped = stamped
        self.style = style
        self.usual = False  # whether the timestamp is all that stands before the spelling
        self.fits: dict[int, bool] = {}

    def may_log(self, template: Template) -> bool:
        """Return whether this program may log the template: if both families are known, they must be equal."""
        known = self.fits.get(template.id)
        if known is None:
            known = self.fits[template.id] = may_emit(template, self.daemon, self.subsystem)
        return known


HeadWithPid = tuple[Head, int | None]
"""A head, and the number of the process that stands in it."""
NO_HEAD = Head()
"""What stands where no message begins."""


class HeaderFormat:
    """A format with the numbers of its groups, so that a line costs no dictionary."""

    __slots__ = ("groups", "match", "name", "prog", "style")

    def __init__(self, form: Format) -> None:
        index = form.HEADER.groupindex
        self.name = form.NAME
        self.match = form.HEADER.match
        self.style = form.STAMP
        self.prog = getattr(form, "PROG", "")
        self.groups = tuple(index.get(name, 0) for name in ("ts", "host", "prog", "pid", "pid2", "sev"))

    def parse_time(self, found: re.Match[bytes]) -> LineTime | None:
        """Parse the timestamp of a matched header."""
        text = found.group(self.groups[0]) if self.groups[0] else None
        return parse_line_time(self.style, text) if text else None

    def build_head(self, found: re.Match[bytes], lead: re.Match[bytes]) -> HeadWithPid:
        """Combine the header and the lead of a line."""
        ts, host, prog, pid, pid2, sev = (found.group(g) if g else None for g in self.groups)
        number = pid or pid2
        head = Head(
            form=self.name,
            host=_decode_word(host) if host else "",
            daemon=name_daemon(prog) if prog else self.prog,
            level=_normalize_level(sev) or _normalize_level(lead["sev"]),
            subsystem=_decode_word(lead["subsys"]) if lead["subsys"] else "",
            stamped=ts is not None,
            more=FUNCTION if lead["sev"] and not lead["func"] else LEAD if sev and not lead[0].strip() else None,
            style=self.style,
        )
        return head, int(number[:9]) if number else None


class LineParts(NamedTuple):
    """A line that was parsed whole: what its header and its lead say, and where a message of it may begin."""

    header: HeaderFormat | None
    found: re.Match[bytes] | None
    lead: re.Match[bytes]
    inner: int
    outer: int
    bare: int  # behind a bare function name, 0 without one

    @property
    def time(self) -> LineTime | None:
        """Its timestamp."""
        return self.header.parse_time(self.found) if self.header and self.found else None


class HeadParser:
    """Parses the heads of lines, trying the formats in order."""

    def __init__(self, forms: Iterable[Format]) -> None:
        self.headers = [HeaderFormat(form) for form in forms]
        self._order = list(self.headers)
        self._known = tuple(_HeadCache() for _ in (NO_TIMESTAMP, BSD, ISO))

    def parse_before(self, block: bytes, place: tuple[int, int, int, int], style: int) -> HeadWithPid | None:
        """Parse the head of a line whose message begins at a given offset; None if no message can begin there.

        `place` is where the line starts, its timestamp ends, its message begins, and where it ends; `style` is its
        kind.
        """
        if style == NO_TIMESTAMP:  # its format may be told by what follows
            return self._parse_before(block, *place)[0]
        known = self._known[style]
        spelling = block[place[1] : place[2]]
        parsed = known.get(spelling)
        if parsed is None:
            found, certain = self._parse_before(block, *place)
            if not certain:
                return found
            parsed = known.learn(spelling, found)
        return parsed if parsed[0].known else None

    def _parse_before(
        self, block: bytes, start: int, stop: int, begin: int, end: int
    ) -> tuple[HeadWithPid | None, bool]:
        """Parse the head, and tell whether it holds for every line with the same text before the message."""
        for header in self.headers:
            if found := header.match(block, start, end):
                break
        else:
            lead = _match_lead(block, start, begin)
            parsed = Head(level=_normalize_level(lead["sev"])), None
            return (parsed if _leads_to(block, lead, begin) else None), False
        if found.end() > begin:
            return None, False
        lead = _match_lead(block, found.end(), begin)
        timestamp = header.groups[0]
        certain = found.span(timestamp) == (start, stop) if timestamp and found.start(timestamp) >= 0 else stop == start
        if not _leads_to(block, lead, begin):
            return None, certain
        head, pid = header.build_head(found, lead)
        head.usual = certain and stop > start
        return (head, pid), certain

    def reset_order(self) -> None:
        """Reset the order in which formats are tried, at the beginning of a block."""
        self._order = list(self.headers)

    def has_header(self, block: bytes, start: int, end: int) -> bool:
        """Return whether the line has a header of some format."""
        order = self._order
        for position, header in enumerate(order):
            if header.match(block, start, end):
                if position:
                    order.insert(0, order.pop(position))
                return True
        return False

    def split_line(self, block: bytes, start: int, end: int) -> LineParts:
        """Parse a whole line; the format that matched last is tried first."""
        order = self._order
        for position, header in enumerate(order):
            if found := header.match(block, start, end):
                if position:
                    order.insert(0, order.pop(position))
                lead = _match_lead(block, found.end(), end)
                break
        else:
            header, found = None, None
            lead = _match_lead(block, start, end)
        outer = _find_outer_start(lead)
        return LineParts(header, found, lead, lead.end(), outer, _skip_bare_function(block, lead, outer, end))

    def sample_lines(self, block: bytes, starts: np.ndarray, ends: np.ndarray) -> Iterator[tuple[int, int, LineParts]]:
        """Yield start, end and parts of some lines that are spread over a block."""
        filled = np.flatnonzero(ends > starts)  # an exported journal leaves one line in twenty
        for line in filled[:: max(1, len(filled) // SAMPLED_LINES)]:
            start, end = int(starts[line]), int(ends[line])
            yield start, end, self.split_line(block, start, end)

    def find_last_time(self, block: bytes, starts: np.ndarray, ends: np.ndarray) -> LineTime | None:
        """Return the last timestamp of some lines."""
        places = zip(map(int, starts[:-LAST_LINES:-1]), map(int, ends[:-LAST_LINES:-1]), strict=True)
        return next(filter(None, (self.split_line(block, start, end).time for start, end in places)), None)

    def get_head(self, block: bytes, parts: LineParts, timestamp: tuple[int, int], style: int) -> HeadWithPid:
        """Return the head of a parsed line, and cache it if its spelling determines it.

        `timestamp` is where that of the line begins and ends, as its style says.
        """
        header, found, lead = parts.header, parts.found, parts.lead
        if header is None or found is None:
            return Head(level=_normalize_level(lead["sev"])), None
        if not style or not header.groups[0] or found.span(header.groups[0]) != timestamp:
            return header.build_head(found, lead)
        known = self._known[style]
        spelling = block[timestamp[1] : parts.inner]
        parsed = known.get(spelling)
        if parsed is None or not parsed[0].known:
            parsed = header.build_head(found, lead)
            parsed[0].usual = True
            known.learn(spelling, parsed)
        return parsed


class _HeadCache:
    """The heads of spellings; those that differ in the number of the process only are parsed once together."""

    def __init__(self) -> None:
        self._whole: dict[bytes, HeadWithPid] = {}
        self._alike: dict[tuple[bytes, bytes], Head] = {}

    def get(self, spelling: bytes) -> HeadWithPid | None:
        """Return the cached head: NOWHERE if no message begins behind such a text, None if the text is new."""
        parsed = self._whole.get(spelling)
        if parsed is None and len(parts := NUMBER.split(spelling, 1)) > 1:
            before, number, after = parts
            head = self._alike.get((before, after))
            if head is not None:
                parsed = _cache_value(self._whole, spelling, (head, int(number)))
        return parsed

    def learn(self, spelling: bytes, parsed: HeadWithPid | None) -> HeadWithPid:
        """Cache a parsed head."""
        head, pid = parsed or (NO_HEAD, None)
        if len(parts := NUMBER.split(spelling, 1)) > 1:
            before, number, after = parts
            if parsed is None or pid == int(number):
                _cache_value(self._alike, (before, after), head)
        return _cache_value(self._whole, spelling, (head, pid))


def _cache_value[Key, Value](known: dict[Key, Value], key: Key, value: Value) -> Value:
    if len(known) >= MAX_CACHED_HEADS:
        known.clear()
    known[key] = value
    return value


def classify_timestamps(block: np.ndarray, starts: np.ndarray) -> np.ndarray:
    """Return how each line begins: NO_TIMESTAMP, BSD or ISO."""
    if len(block) <= TIMESTAMP_BYTES:
        return np.full(len(starts), NO_TIMESTAMP)
    at = np.minimum(starts, len(block) - TIMESTAMP_BYTES)
    whole = at == starts
    column = cut_texts(block, at, TIMESTAMP_BYTES).view(np.uint8).reshape(-1, TIMESTAMP_BYTES).T
    bsd = (column[3] == 32) & (column[6] == 32) & (column[9] == 58) & (column[12] == 58)
    iso = (column[4] == 45) & (column[7] == 45) & (column[13] == 58) & (column[16] == 58)
    kinds: np.ndarray = np.where(bsd & whole, BSD, np.where(iso & whole, ISO, NO_TIMESTAMP))
    return kinds


def find_timestamp_ends(block: np.ndarray, starts: np.ndarray, kinds: np.ndarray) -> np.ndarray:
    """Return where the timestamps of these `kinds` end; for a line without one, where it starts."""
    ends: np.ndarray = starts + np.array([0, 15, 19])[kinds]
    last = len(block) - 1
    longer = np.flatnonzero((kinds == ISO) | ((kinds == BSD) & (block[np.minimum(ends, last)] == 46)))
    if len(longer):
        reach = np.arange(MAX_FRACTION_BYTES)
        blank = cut_texts(block, ends[longer], len(reach)).view(np.uint8).reshape(-1, len(reach)) == 32
        blank &= (reach < SHORT_FRACTION_BYTES) | (kinds[longer, None] == ISO)
        ends[longer] += blank.argmax(1)  # none: it ends where the seconds do
    return ends


def parse_bsd_timestamps(
    block: np.ndarray, starts: np.ndarray, stops: np.ndarray
) -> tuple[int, np.ndarray, np.ndarray]:
    """Parse many `Nov 02 10:15:01.123` at once into their month, local seconds and number of decimals.

    The month is 0 where the timestamps have none in common, or something else stands there.
    """
    text = block[starts[:, None] + np.arange(15)]
    numbers = text[:, DIGIT_COLUMNS].astype(np.int64) - ord("0")
    numbers[:, 0] *= text[:, 4] != ord(" ")
    month = MONTHS.get(text[0, :3].tobytes(), 0) if (text[:, :3] == text[0, :3]).all() else 0
    local = (numbers @ DIGIT_VALUES_S - DAY_S + (_count_days(2000, month, 1) if month else 0) * DAY_S).astype(float)
    digits = np.maximum(stops - starts - 16, 0)
    places = np.arange(digits.max())
    powers = digits[:, None] - 1 - places
    decimals = (block.take(starts[:, None] + 16 + places, mode="clip") - ord("0")) * (powers >= 0)
    fraction = (decimals * 10 ** np.maximum(powers, 0)).sum(1)
    sound = numbers.min() >= 0 and max(numbers.max(), decimals.max(initial=0)) <= 9 and _are_valid(numbers, month)
    return month if sound else 0, local + fraction / 10.0**digits, digits


def _are_valid(numbers: np.ndarray, month: int) -> bool:
    """Return whether all these digits are valid dates and times."""
    day, hour, minute, second = (numbers[:, 0::2] * 10 + numbers[:, 1::2]).T
    last = monthrange(2000, month)[1] if month else 0
    return bool((day >= 1).all() and day.max() <= last and hour.max() < 24 and minute.max() < 60 and second.max() <= 60)


@lru_cache(1 << 16)
def _parse_cached(style: str, text: bytes) -> LineTime | None:
    try:
        timestamp = FACES[style](text)
        local = (
            _count_days(timestamp.year or 2000, timestamp.month, timestamp.day) * DAY_S + timestamp.seconds
            if timestamp
            else 0
        )
    except ValueError:  # `Nov xx 10:15:01`, `Feb 30 10:15:01`, `2026-13-01T10:15:01`
        return None
    return LineTime(timestamp.year, timestamp.month, local, timestamp.offset, timestamp.digits) if timestamp else None


def parse_line_time(style: str, text: bytes) -> LineTime | None:
    """Parse a timestamp; the whole seconds of `Nov 02 10:15:01.123` are cached."""
    if style == "bsd" and text[15:16] == b"." and text[16:].isdigit():
        whole = _parse_cached(style, text[:15])
        return whole and LineTime(0, whole[1], whole[2] + float(text[15:]), None, len(text) - 16)
    return _parse_cached(style, text)


@lru_cache(1024)
def _count_days(year: int, month: int, day: int) -> int:
    """Return the days since 1970-01-01; raise ValueError for a day that the month does not have."""
    return int(np.datetime64(f"{year:04d}-{month:02d}-{day:02d}", "D").astype(int))


def _match_lead(block: bytes, start: int, end: int) -> re.Match[bytes]:
    lead = LEAD.match(block, start, end)
    assert lead is not None  # every part of it is optional
    return lead


def _leads_to(block: bytes, lead: re.Match[bytes], begin: int) -> bool:
    """Return whether the lead ends where the message begins; Corosync may put a bare function name between."""
    return lead.end() == begin or (
        bool(lead["subsys"]) and _skip_bare_function(block, lead, _find_outer_start(lead), begin) == begin
    )


def _find_outer_start(lead: re.Match[bytes]) -> int:
    """Return where the message begins if what looks like a function name is part of it."""
    return lead.start("func") if lead["func"] else lead.end()


def _skip_bare_function(block: bytes, lead: re.Match[bytes], outer: int, end: int) -> int:
    word = FIRST_WORD.match(block, outer, end) if lead["subsys"] else None
    return word.end() if word else 0


def name_daemon(program: bytes) -> str:
    """Return the name of a program as a header gives it, without its folder."""
    return _decode_word(program.rsplit(b"/", 1)[-1] if program[:1] == b"/" else program)


@lru_cache(4096)
def _decode_word(text: bytes) -> str:
    return decode_part(text).strip()


@lru_cache(4096)
def _get_families(emitter: tuple[str, ...]) -> frozenset[str]:
    return frozenset(daemons.get_family(name) for name in emitter) - {""}


def may_emit(template: Template, daemon: str, subsystem: str) -> bool:
    """Return whether the program of the header may log this template; a level in its place names no program."""
    if not daemon and GENERIC_TEMPLATE.fullmatch(template.text):
        return False
    if not template.emitter or not daemon or daemon in template.emitter or daemon.rstrip(":").encode() in LEVELS:
        return True
    if daemon == UNNAMED:
        return template.distinct
    family = daemons.get_family(daemon)
    if daemon == "corosync" and GENERIC_TEMPLATE.fullmatch(template.text):  # such as the quorum device's "Can't ..."
        return False
    known = _get_families(template.emitter)
    if family == "corosync" and subsystem in HOSTED_SUBSYSTEMS:
        return True
    return family in known


def _normalize_level(word: bytes | None) -> str:
    if not word:
        return ""
    return "debug" if word.startswith(b"debug") else LEVELS.get(word, "")
