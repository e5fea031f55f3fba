"""Times as people write them: `14:00`, `2pm`, `Nov 22 06:59:03`, `2026-11-22 06:59`, `-2h`, `f3`, `10 min before f3`.

Where no zone is written, the display zone is meant.
"""

import re
from calendar import monthrange
from collections.abc import Mapping, Sequence
from datetime import date, datetime, time, timedelta
from functools import cache
from typing import TYPE_CHECKING, NamedTuple

import pyparsing as pp

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DAY_S
from pcmklog.ingest.time.display import parse_display_zone
from pcmklog.model import PcmklogError
from pcmklog.query.incident_names import PREFIX, date_incident, find_incident
from pcmklog.words import NODE_TIME, Zone, display_zone, local, natural

if TYPE_CHECKING:
    from pcmklog.incidents.incident import Incident

UNITS = {"ms": 0.001, "s": 1.0, "sec": 1.0, "second": 1.0, "m": 60.0, "min": 60.0, "minute": 60.0,
         "h": 3600.0, "hour": 3600.0, "d": DAY_S, "day": DAY_S}  # fmt: skip
HELP = (
    "write 14:00, 2pm, yesterday 14:00, 2026-11-22 06:59, Nov 22 06:59:03, -2h (before the end), f3, i1 or "
    "10 min before f3"
)
MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
ZONE = r"Z|(?:UTC)?[+-]\d\d:?\d\d|UTC|[A-Za-z]+/[\w/+-]+"
"""A zone as pcmklog prints it, so that a time can be copied together with its zone."""
TIME_OF_DAY = compile_lazily(
    r"(?P<hour>\d\d?)(?::(?P<minute>\d\d))?(?::(?P<second>\d\d(?:\.\d+)?))?(?: ?(?P<half>[ap]m))?"
    rf"(?: ?(?P<zone>{ZONE}))?",
    re.IGNORECASE,
)
DAYS_AGO = {"today": 0, "yesterday": 1}


class TimeContext(NamedTuple):
    """What a relative time may refer to: the first and last time of the logs, each finding and each incident.

    `zone` is that of times which name none; by default the bound one.
    """

    first: float
    last: float
    findings: Mapping[str, float | None]
    zone: Zone | None = None
    incidents: Sequence[Incident] = ()


def parse_time(text: str, known: TimeContext) -> float:
    """Parse a time as the user typed it into seconds since 1970; raise PcmklogError if it cannot be resolved."""
    try:
        (found,) = _grammar().parse_string(text, parse_all=True)
    except pp.ParseException as error:
        raise PcmklogError(f"'{text}' is not a time: {HELP}.") from error
    return _resolved(found, text, known)


def format_time(ts: float, zone: Zone) -> str:
    """Format a time in a form that `parse_time` accepts: `2026-11-22 06:59:03`."""
    return local(ts, zone).strftime("%Y-%m-%d %H:%M:%S")


def format_exact_time(ts: float, zone: Zone) -> str:
    """Format a time for a command, so that it means the same with every format and display zone."""
    if zone == NODE_TIME:
        return format_time(ts, zone)
    return f"{format_time(ts, zone)} {'UTC' if zone.is_utc else format(local(ts, zone), '%:z')}"


def list_readings(ts: float, zone: Zone) -> list[float]:
    """Return the times at which clocks showed what they showed at `ts`.  There are two when summer time ends."""
    shown = datetime.fromtimestamp(ts, zone.rules)
    return sorted({shown.replace(fold=fold).timestamp() for fold in (0, 1)})


def parse_duration(text: str) -> float:
    """Parse a duration such as `30s` or `1 h 30 min` into seconds; raise PcmklogError if it is invalid."""
    try:
        (found,) = _length().parse_string(text, parse_all=True)
    except pp.ParseException as error:
        raise PcmklogError(f"'{text}' is not a length of time: write 30s, 10 min or 1h 30min.") from error
    return float(found)


@cache
def _length() -> pp.ParserElement:
    unit = pp.Regex(r"(?:ms|sec(?:ond)?s?|min(?:ute)?s?|hours?|days?|[smhd])(?![a-z])", re.IGNORECASE)
    number = pp.Regex(r"\d+(?:\.\d+)?")
    part = (number + unit).set_parse_action(lambda t: float(t[0]) * _unit(t[1].lower()))
    return pp.OneOrMore(part).set_parse_action(sum)


def _unit(name: str) -> float:
    return UNITS[name] if name in UNITS else UNITS[name.removesuffix("s")]


@cache
def _grammar() -> pp.ParserElement:
    """Gives one tuple: its first word says what it is."""
    zone = rf"(?: ?(?:{ZONE}))?"
    hours = r"\d\d?:\d\d(?::\d\d(?:\.\d+)?)?"
    iso = pp.Regex(rf"\d{{4}}-\d\d-\d\d(?:[T ]{hours}{zone}| (?:{ZONE}))?")
    time_of_day = rf"(?:(?:{hours}|\d\d?)(?: ?[ap]m\b)|{hours})"
    clock = pp.Regex(rf"{time_of_day}{zone}", re.IGNORECASE)
    word = pp.Regex(rf"(?:today|yesterday)(?: +(?:at +)?{time_of_day}{zone})?(?![a-z])", re.IGNORECASE)
    syslog = pp.Regex(rf"(?:{'|'.join(MONTHS)}) +\d\d? +{hours}{zone}", re.IGNORECASE)
    finding = pp.Regex(r"[fF]\d+")
    incident = pp.Regex(rf"[iI]\d+|{PREFIX}.*")
    end = pp.one_of("begin end", caseless=True, as_keyword=True)
    point = (
        iso.set_parse_action(lambda t: ("iso", t[0]))
        | clock.set_parse_action(lambda t: ("clock", t[0]))
        | word.set_parse_action(lambda t: ("day", t[0]))
        | syslog.set_parse_action(lambda t: ("syslog", t[0]))
        | finding.set_parse_action(lambda t: ("finding", t[0].lower()))
        | incident.set_parse_action(lambda t: ("incident", t[0]))
        | end.set_parse_action(lambda t: (t[0].lower(),))
    )
    way = pp.one_of("before after", caseless=True, as_keyword=True)
    shifted = (_length() + way - point).set_parse_action(
        lambda t: ("shifted", t[0] if t[1].lower() == "after" else -t[0], t[2])
    )
    relative = (pp.one_of("- +") + _length()).set_parse_action(
        lambda t: ("shifted", -t[1], ("end",)) if t[0] == "-" else ("shifted", t[1], ("begin",))
    )
    return shifted | relative | point


def _resolved(found: tuple[object, ...], text: str, known: TimeContext) -> float:
    match found:
        case ("shifted", float() as by, tuple() as point):
            return _resolved(point, text, known) + by
        case ("begin" | "end" as end,):
            return known.first if end == "begin" else known.last
        case ("finding" | "incident" as kind, str() as name):
            return (
                _finding(name, known) if kind == "finding" else date_incident(find_incident(known.incidents, name))[0]
            )
        case (str() as form, str() as written):
            resolvers = {"clock": _last_day, "day": _days_ago, "syslog": _resolve_syslog_timestamp, "iso": _absolute}
            return resolvers[form](written, text, known)
    raise PcmklogError(f"'{text}' is not a time: {HELP}.")


def _finding(name: str, known: TimeContext) -> float:
    if name not in known.findings:
        raise PcmklogError(f"There is no finding {name}; this bundle has {_range(known)}.")
    at = known.findings[name]
    if at is None:
        raise PcmklogError(f"Finding {name} has no time: it applies to the whole bundle.")
    return at


def _range(known: TimeContext) -> str:
    names = sorted(known.findings, key=natural)
    return f"{names[0]} to {names[-1]}" if names else "no findings"


def _absolute(iso: str, text: str, known: TimeContext) -> float:
    try:
        day = date.fromisoformat(iso[:10])
    except ValueError as error:
        raise PcmklogError(f"'{text}' is not a time: {error}.") from error
    clock = iso[11:] if iso[11:12].isdigit() else f"0:00{iso[10:]}"
    if re.match(r"24:00(?::00)?(?![:.])", clock):  # ISO 8601 allows this for the end of a day
        day, clock = day + timedelta(days=1), f"00{clock[2:]}"
    return _on(day, clock, text, known)


def _last_day(clock: str, text: str, known: TimeContext) -> float:
    """That time on the last day of the logs that has it, else on their last day."""
    last = local(known.last, known.zone).date()
    at, before = (_on(last - timedelta(days=days), clock, text, known) for days in (0, 1))
    return before if at > known.last and before >= known.first else at


def _days_ago(words: str, text: str, known: TimeContext) -> float:
    """`yesterday 14:00`: the day before the last one of the logs."""
    day, _, clock = words.partition(" ")
    date_ = local(known.last, known.zone).date() - timedelta(days=DAYS_AGO[day.lower()])
    return _on(date_, re.sub(r"(?i)^ *(?:at +)?", "", clock) or "0:00", text, known)


def _resolve_syslog_timestamp(timestamp: str, text: str, known: TimeContext) -> float:
    """Resolve `dec 26 15:29:40` in the latest year in which the logs cover it, or else in the year nearest to them."""
    month, day, clock = timestamp.split(maxsplit=2)
    month_number = MONTHS.index(month.lower()) + 1
    first_year, last_year = local(known.first, known.zone).year, local(known.last, known.zone).year
    candidates = [
        _on(date(year, month_number, int(day)), clock, text, known)
        for year in range(last_year + 1, first_year - 2, -1)
        if 1 <= int(day) <= monthrange(year, month_number)[1]
    ]
    if not candidates:
        raise PcmklogError(f"'{text}' is not a time: {month.title()} has no day {day}.")
    return min(candidates, key=lambda at: max(known.first - at, at - known.last, 0))


def _on(day: date, clock: str, text: str, known: TimeContext) -> float:
    """A time of day on a date: `14:00`, `2pm`, `9:15:30 am`, `14:00 +08:00`."""
    found = TIME_OF_DAY.fullmatch(clock)
    assert found is not None
    hour, minute, second = int(found["hour"]), int(found["minute"] or 0), float(found["second"] or 0)
    half = (found["half"] or "").lower()
    if hour >= 24 or minute >= 60 or second >= 60 or (half and not 1 <= hour <= 12):
        raise PcmklogError(f"'{text}' is not a time: no day has a {clock}.")
    if half:
        hour = hour % 12 + (12 if half == "pm" else 0)
    at = datetime.combine(day, time(hour, minute)) + timedelta(seconds=second)
    written = found["zone"]
    if written and "/" not in written:
        written = written.upper()
    zone = parse_display_zone(written) if written else known.zone or display_zone()
    return _choose_reading(at, zone, known)


def _choose_reading(at: datetime, zone: Zone, known: TimeContext) -> float:
    """Return the timestamp of a local time, which may have occurred twice."""
    first, second = (at.replace(tzinfo=zone.rules, fold=fold).timestamp() for fold in (0, 1))
    if first >= second:
        return first
    # When summer time ends, clocks show an hour twice.  A time is usually copied from a finding or from the logs.
    repeated = [ts for ts in known.findings.values() if ts and len(list_readings(ts, zone)) > 1]
    has_only_later_findings = bool(repeated) and all(local(ts, zone).fold for ts in repeated)
    return second if has_only_later_findings or first < int(known.first) <= second else first
