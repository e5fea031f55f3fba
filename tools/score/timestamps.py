"""Finds the timestamps in any text of the lab, independently of pcmklog, and writes other times in their form."""

import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import UTC, datetime, tzinfo
from heapq import merge

DAY_S = 86400
REACH_S = 366 * DAY_S  # what is older than the trial by more than this is no time of the cluster
MONTHS = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")
WEEKDAYS = ("Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun")
UTC_NAMES = ("Z", "UTC", "GMT")

WEEKDAY = rf"(?:(?P<weekday>{'|'.join(WEEKDAYS)}),? )?"
YEAR, MONTH, DAY = r"(?P<year>20\d\d)", rf"(?P<month>{'|'.join(MONTHS)})", r"(?P<day>[ 0-3]?\d)"
CLOCK = r"(?P<hour>[ 0-2]\d):(?P<minute>[0-5]\d)(?::(?P<second>[0-5]\d)(?P<fraction>[.,]\d+)?)?"
ZONE = r"(?: ?(?P<zone>[+-][01]\d(?::?[0-5]\d)?|Z|[A-Z]{3,5})\b)?"
YEAR_FIRST = re.compile(rf"{WEEKDAY}{YEAR}[-/](?P<month>[01]\d)[-/]{DAY}[T_ ] ??{CLOCK}{ZONE}")  # rsyslog, nginx, apt
MONTH_FIRST = re.compile(rf"{WEEKDAY}{MONTH} {DAY} {CLOCK}(?:{ZONE} {YEAR}\b(?![-/]))?")  # syslog, Pacemaker, ctime
DAY_FIRST = re.compile(rf"{WEEKDAY}(?P<day>[0-3]\d)[ /-]{MONTH}[ /-]{YEAR}[ :]{CLOCK}{ZONE}")  # Redis, access logs
TIME_OF_DAY = re.compile(rf" at {CLOCK}")
EPOCH = re.compile(r"(?<![0-9A-Za-z])(?<!\d\.)(?P<epoch>[12]\d{9})(?:\d{3}){0,3}(?![0-9A-Za-z])")  # s, ms, µs or ns
AUDIT = re.compile(r"audit\((?P<epoch>\d{10})")
DATED_FORMS = (YEAR_FIRST, MONTH_FIRST, DAY_FIRST)
HEADER_CHARACTERS = 80


@dataclass(frozen=True)
class Calendar:
    """The zone of a trial's nodes, and when it ran: what a timestamp may leave out."""

    zone: tzinfo
    since: float
    until: float
    is_zone_known: bool = True
    _seconds: dict[object, datetime | None] = field(default_factory=dict, init=False, repr=False, compare=False)
    """The readings so far: most lines share their second with others."""

    def read_line_time(self, line: str) -> float | None:
        """Return the time of a line, in seconds since 1970."""
        return shown.timestamp() if (shown := self.read_header(line)) else None

    def read_header(self, line: str) -> datetime | None:
        """Return the first timestamp in the header of a line, in its own zone; None if that is not known."""
        matches = (found for form in (*DATED_FORMS, AUDIT) if (found := form.search(line, 0, HEADER_CHARACTERS)))
        first = YEAR_FIRST.match(line) or MONTH_FIRST.match(line) or min(matches, key=re.Match.start, default=None)
        if not first or not (shown := self._read(first)):
            return None
        fields = first.groupdict("")
        if not self.is_zone_known and "zone" in fields and not _read_zone(fields["zone"]):
            return None
        return shown.replace(microsecond=int(fields.get("fraction", "")[1:7].ljust(6, "0")))

    def move_text(self, text: str, move: Callable[[float], float], *, pads_days: bool = False) -> str:
        """Return a text with each of its times moved by whole minutes.  `pads_days`: its headers have `Dec 05`."""
        pieces, done = [], 0
        forms = (*DATED_FORMS, TIME_OF_DAY, EPOCH)
        for found in merge(*(form.finditer(text) for form in forms), key=re.Match.start):
            if found.start() >= done and (old := self._read(found)):
                new = datetime.fromtimestamp(move(old.timestamp()), old.tzinfo)
                fields = _spell_fields(found, old, new, pads_days=pads_days)
                for name in sorted(fields, key=found.start):
                    pieces += [text[done : found.start(name)], fields[name]]
                    done = found.end(name)
        return "".join([*pieces, text[done:]])

    def _read(self, found: re.Match[str]) -> datetime | None:
        """Return the reading of a timestamp that is nearest to the trial, in the zone that it was written in."""
        fields = found.groupdict() | {"fraction": ""}
        key = found.re, *fields.values()
        if key not in self._seconds:
            self._seconds[key] = self._choose_reading(fields, 0 if found.re is TIME_OF_DAY else REACH_S)
        return self._seconds[key]

    def _choose_reading(self, fields: dict[str, str], reach: float) -> datetime | None:
        nearest = min(self._list_readings(fields), key=self._measure_distance, default=None)
        return nearest if nearest and self._measure_distance(nearest) <= reach else None

    def _measure_distance(self, shown: datetime) -> float:
        return max(self.since - shown.timestamp(), shown.timestamp() - self.until, 0)

    def _list_readings(self, fields: dict[str, str]) -> Iterator[datetime]:
        if "epoch" in fields:
            yield datetime.fromtimestamp(int(fields["epoch"]), UTC)
            return
        hour, minute, second = (int(fields[name] or 0) for name in ("hour", "minute", "second"))
        stated = _read_zone(fields.get("zone") or "")
        for year, month, day in self._list_dates(fields):
            with suppress(ValueError):  # no such day or hour
                local = datetime(year, month, day, hour, minute, second, tzinfo=self.zone)
                is_local = fields.get("zone") == local.tzname() or (
                    fields.get("zone") not in UTC_NAMES and (not stated or stated.utcoffset(None) == local.utcoffset())
                )
                yield local if is_local else local.replace(tzinfo=stated)

    def _list_dates(self, fields: dict[str, str]) -> list[tuple[int, int, int]]:
        first, last = (datetime.fromtimestamp(at, self.zone) for at in (self.since, self.until))
        if "month" not in fields:
            return [(one.year, one.month, one.day) for one in (first, last)]
        month = int(fields["month"]) if fields["month"].isdigit() else MONTHS.index(fields["month"]) + 1
        years = [int(fields["year"])] if fields["year"] else [last.year, last.year - 1]
        return [(year, month, int(fields["day"])) for year in years]


def _read_zone(text: str) -> tzinfo | None:
    """Return the zone of an offset or of a name of UTC.  Other capitals are the nodes' zone, or a word such as INFO."""
    if text.startswith(("+", "-")):
        return datetime.fromisoformat(f"2000-01-01T00:00{text}").tzinfo
    return UTC if text in UTC_NAMES else None


def _spell_fields(found: re.Match[str], old: datetime, new: datetime, *, pads_days: bool) -> dict[str, str]:
    """Return the new text of the groups of a timestamp."""
    had = {name: text for name, text in found.groupdict().items() if text}
    has_zero = had.get("day", "").startswith("0") or ("fraction" in had if "year" in had else pads_days)
    fields = {
        "epoch": str(int(new.timestamp())),
        "weekday": WEEKDAYS[new.weekday()],
        "year": str(new.year),
        "month": MONTHS[new.month - 1] if had.get("month") in MONTHS else f"{new.month:02}",
        "day": f"{new.day:2}" if found.re is MONTH_FIRST and not has_zero else f"{new.day:02}",
        "hour": f"{new.hour:2}" if had.get("hour", "").startswith(" ") else f"{new.hour:02}",
        "minute": f"{new.minute:02}",
        "zone": _spell_zone(had.get("zone", ""), old, new),
    }
    return {name: text for name, text in fields.items() if name in had}


def _spell_zone(text: str, old: datetime, new: datetime) -> str:
    if text.startswith(("+", "-")):
        offset = f"{new:%z}"
        return f"{offset[:3]}:{offset[3:]}" if ":" in text else offset[: len(text)]
    return f"{new:%Z}" if text == old.tzname() else text
