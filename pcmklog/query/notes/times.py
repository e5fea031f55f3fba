"""Read the time, with its zone, that an entry for the timeline begins with."""

import re
from contextlib import suppress
from datetime import datetime, timedelta, timezone, tzinfo

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DAY_S
from pcmklog.ingest.time.display import parse_display_zone
from pcmklog.ingest.time.zones import parse_zone
from pcmklog.model import PcmklogError
from pcmklog.parsers.config.clock_files import OFFSETS
from pcmklog.parsers.timestamps.zone_names import list_utc_offsets
from pcmklog.query.timeline.time_parser import TimeContext, list_readings, parse_time
from pcmklog.report.notes.note_types import NotedEvent
from pcmklog.words import Zone, format_iso

TIME = compile_lazily(r"(?i)[*`]{0,2}((?:\d{4}-\d\d-\d\d[T ])?\d\d?:\d\d(?::\d\d(?:\.\d+)?)?(?: ?[ap]m\b)?)[*`]{0,2}")
ZONE = compile_lazily(
    r" ?[(\[]?(?:(?P<offset>(?i:UTC|GMT) ?[+\u2212-]\d\d?(?::?\d\d)?|[+-]\d\d:?\d\d|(?<! )\+\d\d)"
    r"|(?P<place>(?:Africa|America|Asia|Atlantic|Australia|Europe|Indian|Pacific|Etc|US)/[\w/+-]+)"
    r"|(?P<vague>[ECMPL]T|(?:local|our|their|my|[A-Z][A-Za-z]+(?<![A-Z]{3})) time(?! out)|local(?=\))"
    r"|Eastern|Pacific|[A-Z]{2,3}T[+-]\d[\d:.]*|UTC[+-]\S+)"
    r"|(?P<name>[A-Z]{3,5}|(?i:z|utc|gmt|ces?t)))[)\]]?(?=[*`]{0,2}[:,]?\s)"
)
TEXT = compile_lazily(r"(?s)[*`]{0,2}[:,]?\s+(?:[-\u2013\u2014] )?(.+)")


def read_event(text: str, near: float | None, zone: Zone) -> NotedEvent:
    """Return an entry, on the day that is nearest to `near`; raise PcmklogError with a clause on what it lacks."""
    if near and (time := TIME.match(text)):
        rest = text[time.end() :]
        is_range = rest.startswith("-") and "T" not in time[1] and time[1].count(":") == 1  # 10:40-11:00
        if not is_range and (written := ZONE.match(rest)) and (rules := _resolve_zone(written)):
            zone, rest = Zone(name=written[0], rules=rules), rest[written.end() :]
        if words := TEXT.fullmatch(rest):
            with suppress(PcmklogError):
                at = parse_time(time[1], TimeContext(near - DAY_S / 2, near + DAY_S / 2, {}, zone))
                at = min(list_readings(at, zone), key=lambda reading: abs(reading - near))
                return {"at": format_iso(at), "text": words[1]}
    raise PcmklogError("This has no time such as 14:20 to place it by")


def read_zone(text: str) -> Zone:
    """Return the zone that the header of notes states; raise PcmklogError if it is none, or may mean several."""
    with suppress(
        PcmklogError
    ):  # first, because a zone such as `CET` has daylight saving time, unlike the abbreviation
        return parse_display_zone(text)
    if (written := ZONE.match(f"{text} ")) and written[0] == text and (rules := _resolve_zone(written)):
        return parse_display_zone(f"{datetime.now(rules):%:z}")
    raise PcmklogError(f"There is no time zone {text} (write a name such as Europe/Berlin, or an offset such as UTC+1)")


def _resolve_zone(written: re.Match[str]) -> tzinfo | None:
    """Return None for a word that is no zone; raise PcmklogError for one that may mean several."""
    if name := (written["name"] or "").upper():
        offsets = {*list_utc_offsets(name)} or ({OFFSETS[name]} if name in OFFSETS else set())
        if len(offsets) <= 1:
            return timezone(timedelta(seconds=offsets.pop())) if offsets else None
    elif not written["vague"]:
        with suppress(PcmklogError):
            return parse_zone(written["place"] or written["offset"].upper().lstrip("UTCGM ").replace("\u2212", "-"))
    raise PcmklogError(f"The time zone {written[0].strip(' ()[]')} is not clear (write an offset such as UTC+1)")
