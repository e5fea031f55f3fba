"""How times, durations, numbers and foreign text are put into words, the same in every view."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Mapping, Sequence
from datetime import UTC, datetime, timedelta
from functools import lru_cache
from typing import Any

from pcmklog.words import display_zone

UNKNOWN = "–"  # noqa: RUF001 - the dash of tables, meant
SAFE_CONTROLS = "\n\t"
STRANGE = re.compile(r"[^\t\n -~]")  # what has to be looked at one by one
UNSEEN = re.compile("[\x7f-\x9f\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]")  # and is no control of JSON
HARMFUL = {"Cc", "Cf", "Cs", "Co", "Cn", "Zl", "Zp"}
"""Unicode categories that move a cursor, turn the direction of writing or cannot be seen."""

FORMULA = ("=", "+", "-", "@", "\t", "\r", "\uff1d", "\uff0b", "\uff0d", "\uff20")  # full-width signs count too
LOG_LINE = 500  # characters of a quoted log line
MINUTE, HOUR, DAY = 60, 3600, 86400
EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


@lru_cache(maxsize=4096)
def moment(iso: str | None) -> datetime | None:
    """Read an ISO 8601 time of the report; None for what is none."""
    try:
        at = datetime.fromisoformat(iso or "")
        return at.replace(tzinfo=UTC) if at.tzinfo is None else at.astimezone(UTC)
    except (ValueError, OverflowError):
        return None


def shown(iso: str | None) -> datetime | None:
    """Read a time of the report in the zone in which times are shown."""
    at = moment(iso)
    return at.astimezone(display_zone().rules) if at else None


def zone() -> str:
    """Give the name of the zone in which times are shown, `UTC` where none was asked for."""
    return display_zone().name


def other_zones(report: Mapping[str, Any]) -> str:
    """Name the zones of the nodes, `UTC+08:00`, where they are not the one that is shown."""
    begin = shown(next(iter((report.get("bundle") or {}).get("span") or ()), None))
    east = begin.utcoffset() if begin else None
    minutes = round((east or timedelta()).total_seconds() / MINUTE)
    mine = f"UTC{'-' if minutes < 0 else '+'}{abs(minutes) // 60:02}:{abs(minutes) % 60:02}" if minutes else "UTC"
    zones = {(node.get("clock") or {}).get("timezone") for node in report.get("nodes") or ()} - {None, mine}
    return ", ".join(sorted(map(str, zones)))


def only_day(report: Mapping[str, Any]) -> str:
    """Give the date of a report whose logs are of one day; nothing for others."""
    first, last = map(shown, (report.get("bundle") or {}).get("span") or (None, None))
    return f"{first:%Y-%m-%d}" if first and last and first.date() == last.date() else ""


def stamp(iso: str | None, after: str | None = None) -> str:
    """Give `2026-11-22 06:46:37.632`; without the date when `after` is a time of the same day."""
    at, before = shown(iso), shown(after)
    if at is None:
        return iso or UNKNOWN
    clock = at.time().isoformat("milliseconds")
    return clock if before and before.date() == at.date() else f"{at.date()} {clock}"


def span(first: str | None, last: str | None) -> str:
    """Give a stretch of time, the date once when both ends share it."""
    if not first and not last:
        return UNKNOWN
    return stamp(first) if first == last else f"{stamp(first)} – {stamp(last, first)}"  # noqa: RUF001


def brief(first: str | None, last: str | None, after: str | None = None) -> str:
    """Give a stretch of time in whole seconds, without the date where it is that of `after`."""
    if not first or not last:
        return UNKNOWN
    return f"{stamp(first, after).split('.')[0]} – {stamp(last, first).split('.')[0]}"  # noqa: RUF001


def seconds(first: str | None, last: str | None) -> float | None:
    """Give the seconds from one time of the report to another."""
    start, end = moment(first), moment(last)
    return (end - start).total_seconds() if start and end else None


def ms(iso: str | None) -> int | None:
    """Give a time of the report in milliseconds since 1970 UTC."""
    at = moment(iso)
    return round((at - EPOCH) / timedelta(milliseconds=1)) if at else None


def later(iso: str, by: float) -> str:
    """Give the time of the report that lies some seconds after another."""
    at = moment(iso)
    return (at + timedelta(seconds=by)).isoformat() if at else iso


def duration(length: float | None) -> str:
    """Give `0.412 s`, `12.3 s`, `3 min 05 s`, `2 h 10 min` or `3 d 4 h`."""
    if length is None:
        return UNKNOWN
    sign, length = ("-" if length < 0 else ""), abs(length)
    if length < MINUTE:
        return f"{sign}{length:.3f} s" if length < 10 else f"{sign}{length:.1f} s"
    whole = round(length)
    if whole < HOUR:
        return f"{sign}{whole // MINUTE} min {whole % MINUTE:02} s"
    if whole < DAY:
        return f"{sign}{whole // HOUR} h {whole % HOUR // MINUTE:02} min"
    return f"{sign}{whole // DAY} d {whole % DAY // HOUR} h"


def count(number: int, noun: str) -> str:
    """Give `1 line`, `2,048 lines`."""
    plural = noun[:-1] + "ies" if noun.endswith("y") else noun + "s"
    return f"{number:,} {noun if number == 1 else plural}"


def size(octets: int | None) -> str:
    """Give a number of bytes as a person reads it."""
    if octets is None:
        return UNKNOWN
    amount = float(octets)
    for unit in ("bytes", "kB", "MB"):
        if amount < 1000:
            return f"{amount:.0f} {unit}" if unit == "bytes" else f"{amount:.1f} {unit}"
        amount /= 1000
    return f"{amount:.1f} GB"


def tame(text: str) -> str:
    r"""Make foreign text harmless: what steers a terminal or hides is written out (`\x1b`); newline and tab stay."""
    if text.isascii() and text.isprintable():
        return text
    return STRANGE.sub(lambda found: _visible(found[0]), text)


def tame_json(text: str) -> str:
    r"""Write out in JSON what steers a terminal or cannot be seen (`\u009b`); its values stay the same."""
    return UNSEEN.sub(lambda found: f"\\u{ord(found[0]):04x}", text)


def csv_cell(value: object) -> object:
    """A value for a cell of CSV: text of others that neither a terminal nor a spreadsheet takes for more than text."""
    if not isinstance(value, str):
        return value
    text = tame(value)
    return f"'{text}" if text.startswith(FORMULA) else text


def one_line(text: str) -> str:
    """Give tame text without line breaks and tabs."""
    if text.isascii() and text.isprintable() and "  " not in text:  # as most are
        return text.strip()
    if text.isascii() and (spaced := text.replace("\t", " ").replace("\n", " ")).isprintable():
        return " ".join(spaced.split())
    return " ".join(tame(text).split())


def one_lines(texts: Sequence[str]) -> list[str]:
    """The same for many texts, in half the time where all of them are harmless."""
    whole = " ".join(texts)
    if whole.isascii() and whole.replace("\t", " ").replace("\n", " ").isprintable():
        return [" ".join(text.split()) for text in texts]
    return [one_line(text) for text in texts]


def log_line(text: object) -> str:
    """Return a log line to be quoted: on one line, and only its beginning if it is very long."""
    return shorten(one_line(str(text or "")), LOG_LINE)


def shorten(text: str, limit: int) -> str:
    """Cut text that is too long and say so by an ellipsis."""
    return text if len(text) <= limit else text[: max(limit - 1, 0)] + "…"


def _visible(char: str) -> str:
    if char in SAFE_CONTROLS or unicodedata.category(char) not in HARMFUL:
        return char
    code = ord(char)
    return f"\\x{code:02x}" if code <= 0xFF else f"\\u{code:04x}" if code <= 0xFFFF else f"\\U{code:08x}"
