"""How times, durations, numbers and foreign text are put into words, the same in every view."""

import re
import unicodedata
from collections.abc import Mapping, Sequence
from datetime import UTC, datetime, timedelta, tzinfo
from functools import lru_cache
from typing import Any

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.text_fit import shorten
from pcmklog.common.windows import DAY_S, HOUR_S, MINUTE_S
from pcmklog.parsers.cleanup.nul_bytes import GAP
from pcmklog.words import display_zone

PLAN_COMES_FIRST = "Take the steps of the incident first, which are above. The advice of a single finding knows less."
BEFORE_CHANGES = "Before you change anything"
UNKNOWN = "–"  # noqa: RUF001 - the dash of tables, meant
SAFE_CONTROLS = "\n\t"
PLAIN_BYTES = SAFE_CONTROLS.encode() + bytes(range(ord(" "), ord("~") + 1))
STRANGE = compile_lazily(r"[^\t\n -~]")  # what has to be looked at one by one
UNSEEN = compile_lazily("[\x7f-\x9f\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]")  # and is no control of JSON
HARMFUL = {"Cc", "Cf", "Cs", "Co", "Cn", "Zl", "Zp"}
"""Unicode categories that move a cursor, turn the direction of writing or cannot be seen."""

FORMULA = ("=", "+", "-", "@", "\t", "\r", "\uff1d", "\uff0b", "\uff0d", "\uff20")  # full-width signs count too
LOG_LINE = 500  # characters of a quoted log line
EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


@lru_cache(maxsize=4096)
def parse_utc_time(iso: str | None) -> datetime | None:
    """Parse an ISO 8601 time into UTC; return None if it is missing or invalid."""
    try:
        at = datetime.fromisoformat(iso or "")
        return at.replace(tzinfo=UTC) if at.tzinfo is None else at.astimezone(UTC)
    except ValueError, OverflowError:
        return None


def parse_display_time(iso: str | None) -> datetime | None:
    """Parse an ISO 8601 time and convert it to the display time zone."""
    at = parse_utc_time(iso)
    return at.astimezone(display_zone().rules) if at else None


def get_zone_name() -> str:
    """Return the name of the display time zone, `UTC` by default."""
    return display_zone().name


def format_other_zones(report: Mapping[str, Any]) -> str:
    """List the nodes' time zones, such as `UTC+08:00`, that differ from the display zone."""
    ends = map(parse_display_time, (report.get("bundle") or {}).get("span") or (None,))
    mine = {_name_offset(end.utcoffset() if end else None) for end in ends}  # two, if daylight saving time changed
    zones = {(node.get("clock") or {}).get("timezone") for node in report.get("nodes") or ()} - {None, *mine}
    return ", ".join(sorted(map(str, zones)))


def _name_offset(east: timedelta | None) -> str:
    minutes = round((east or timedelta()).total_seconds() / MINUTE_S)
    return f"UTC{'-' if minutes < 0 else '+'}{abs(minutes) // 60:02}:{abs(minutes) % 60:02}" if minutes else "UTC"


def find_single_date(report: Mapping[str, Any]) -> str:
    """Return the date of a report whose logs cover only one day, or ""; without logs, that of its findings."""
    first, last = map(parse_display_time, (report.get("bundle") or {}).get("span") or (None, None))
    if not (first and last):
        times = [at for row in report.get("findings") or () if (at := parse_display_time(row.get("at")))]
        first, last = min(times, default=None), max(times, default=None)
    return f"{first:%Y-%m-%d}" if first and last and first.date() == last.date() else ""


def format_timestamp(iso: str | None, after: str | None = None) -> str:
    """Format a time as `2026-11-22 06:46:37.632`, without the date if `after` is on the same day.

    A full second has no fraction, because its log almost certainly has none.
    """
    zone = display_zone().rules
    at, before = _format_day_and_clock(iso, zone), _format_day_and_clock(after, zone)
    if at is None:
        return iso or UNKNOWN
    day, clock = at
    return clock if before and before[0] == day else f"{day} {clock}"


def format_second(iso: str | None, after: str | None = None) -> str:
    """Format a time like `format_timestamp`, but in whole seconds."""
    return format_timestamp(iso, after).partition(".")[0]


@lru_cache(maxsize=4096)
def _format_day_and_clock(iso: str | None, zone: tzinfo) -> tuple[str, str] | None:
    if (at := parse_utc_time(iso)) is None:
        return None
    local = at.astimezone(zone)
    return local.date().isoformat(), local.time().isoformat("milliseconds" if local.microsecond else "seconds")


def format_time_range(first: str | None, last: str | None) -> str:
    """Format a time range, with the date only once if both ends share it."""
    if not first and not last:
        return UNKNOWN
    return format_timestamp(first) if first == last else f"{format_timestamp(first)} – {format_timestamp(last, first)}"  # noqa: RUF001


def format_short_range(first: str | None, last: str | None, after: str | None = None) -> str:
    """Format a time range in whole seconds, without the date if it is that of `after`."""
    if not first or not last:
        return UNKNOWN
    return f"{format_second(first, after)} – {format_second(last, first)}"  # noqa: RUF001


def measure_seconds(first: str | None, last: str | None) -> float | None:
    """Return the seconds between two ISO 8601 times, or None if one is missing."""
    start, end = parse_utc_time(first), parse_utc_time(last)
    return (end - start).total_seconds() if start and end else None


@lru_cache(maxsize=4096)
def parse_epoch_ms(iso: str | None) -> int | None:
    """Convert an ISO 8601 time to milliseconds since 1970 UTC."""
    at = parse_utc_time(iso)
    return round((at - EPOCH) / timedelta(milliseconds=1)) if at else None


def require_epoch_ms(iso: str) -> int:
    """Convert a time that the report always has, such as the edge of a chart, to milliseconds since 1970 UTC."""
    milliseconds = parse_epoch_ms(iso)
    assert milliseconds is not None
    return milliseconds


def format_epoch_ms(ms: int) -> str:
    """Convert milliseconds since 1970 UTC to an ISO 8601 time."""
    return (EPOCH + timedelta(milliseconds=ms)).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def format_exact_duration(length: float | None) -> str:
    """Format seconds for a table: `0.412 s`, `12.3 s`, `3 min 05 s`, `2 h 10 min` or `3 d 4 h`.

    Unlike `words.duration`, which is for sentences, it keeps milliseconds.
    """
    if length is None:
        return UNKNOWN
    sign, length = ("-" if length < 0 else ""), abs(length)
    if length < MINUTE_S:
        return f"{sign}{length:.3f} s" if length < 10 else f"{sign}{length:.1f} s"
    whole = round(length)
    if whole < HOUR_S:
        return f"{sign}{whole // MINUTE_S} min {whole % MINUTE_S:02} s"
    if whole < DAY_S:
        return f"{sign}{whole // HOUR_S} h {whole % HOUR_S // MINUTE_S:02} min"
    return f"{sign}{whole // DAY_S} d {whole % DAY_S // HOUR_S} h"


def format_count(number: int, noun: str) -> str:
    """Format a number with its noun: `1 line`, `2,048 lines`."""
    plural = noun[:-1] + "ies" if noun.endswith("y") else noun + ("es" if noun.endswith("ss") else "s")
    return f"{number:,} {noun if number == 1 else plural}"


def format_size(octets: int | None) -> str:
    """Format a number of bytes in kB, MB or GB."""
    if octets is None:
        return UNKNOWN
    amount = float(octets)
    for unit in ("bytes", "kB", "MB"):
        if amount < 1000:
            return f"{amount:.0f} {unit}" if unit == "bytes" else f"{amount:.1f} {unit}"
        amount /= 1000
    return f"{amount:.1f} GB"


def escape_controls(text: str) -> str:
    r"""Escape terminal controls and invisible characters (`\x1b`) in untrusted text; keep newlines and tabs."""
    if text.isascii() and (text.isprintable() or not text.encode().translate(None, PLAIN_BYTES)):
        return text
    return STRANGE.sub(lambda found: _visible(found[0]), re.sub(r"\0\0+", GAP, text))


def escape_json_controls(text: str) -> str:
    r"""Escape terminal controls and invisible characters (`\u009b`) in JSON without changing its values."""
    if text.isascii() and "\x7f" not in text:
        return text
    return UNSEEN.sub(lambda found: f"\\u{ord(found[0]):04x}", text)


def escape_csv_cell(value: object) -> object:
    """Escape a CSV value so that neither a terminal nor a spreadsheet interprets it."""
    if not isinstance(value, str):
        return value
    text = escape_controls(value)
    return f"'{text}" if text.startswith(FORMULA) else text


def flatten_text(text: str) -> str:
    """Return text on one line, with whitespace collapsed and control characters escaped."""
    if text.isascii() and text.isprintable() and "  " not in text:  # as most are
        return text.strip()
    if text.isascii() and (spaced := text.replace("\t", " ").replace("\n", " ")).isprintable():
        return " ".join(spaced.split())
    return " ".join(escape_controls(text).split())


def flatten_texts(texts: Sequence[str]) -> list[str]:
    """Apply `flatten_text` to many texts, in half the time if none needs escaping."""
    whole = " ".join(texts)
    if whole.isascii() and whole.replace("\t", " ").replace("\n", " ").isprintable():
        return [" ".join(text.split()) for text in texts]
    return [flatten_text(text) for text in texts]


def format_log_line(text: object) -> str:
    """Return a log line for quoting: on one line, and truncated if it is very long."""
    return shorten(flatten_text(str(text or "")), LOG_LINE)


def _visible(char: str) -> str:
    if char in SAFE_CONTROLS or unicodedata.category(char) not in HARMFUL:
        return char
    code = ord(char)
    return f"\\x{code:02x}" if code <= 0xFF else f"\\u{code:04x}" if code <= 0xFFFF else f"\\U{code:08x}"


def format_short_time(report: Mapping[str, Any], at: str) -> str:
    """Return a time in whole seconds, behind its date if the logs span several days."""
    return format_timestamp(at)[11 if find_single_date(report) else 0 : 19]


def date_work(report: Mapping[str, Any], work: Mapping[str, Any]) -> str:
    """Return the text of a piece of planned work, behind its date if the logs span several days."""
    text = str(work["text"])
    if find_single_date(report):
        return text
    return f"On {format_timestamp(work['began'])[:10]}, {text[:1].lower()}{text[1:]}"


def describe_open_question(question: str | None) -> str:
    """Return what is not known of a cause, without a full stop."""
    if question == "origin":
        return "A reason was reported, but its cause was not found"
    return "The cause of the first failure was not found" if question == "first failure" else "The cause was not found"
