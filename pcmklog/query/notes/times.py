"""Read the times and zones in notes, and compare them with the logs so that no time silently changes its meaning."""

import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from datetime import datetime, timedelta, timezone, tzinfo
from math import inf

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DAY_S
from pcmklog.ingest.time.display import NODE, choose_display_zone, find_shared_zone, parse_display_zone
from pcmklog.ingest.time.zones import parse_zone
from pcmklog.model import PcmklogError
from pcmklog.parsers.config.clock_files import OFFSETS
from pcmklog.parsers.timestamps.stamps import list_utc_offsets
from pcmklog.query.notes.labels import HEADER, PRIVATE, WITHHELD
from pcmklog.query.notes.parse import Field, Section
from pcmklog.query.timeline.time_parser import TimeContext, list_readings, parse_time
from pcmklog.query.timeline.zone_hint import TYPED_TIME_MARGIN_S, is_in_logs
from pcmklog.report.blocks.code_blocks import omit_code
from pcmklog.report.facts import Row
from pcmklog.report.notes.note_types import NotedEvent
from pcmklog.report.wording import measure_seconds
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Store
from pcmklog.words import IN_UTC, NODE_TIME, Zone, format_iso

TIME = compile_lazily(r"(?i)[*`]{0,2}((?:\d{4}-\d\d-\d\d[T ])?\d\d?:\d\d(?::\d\d(?:\.\d+)?)?(?: ?[ap]m\b)?)[*`]{0,2}")
# The zone after a time: an `offset` (UTC+1), a `place` (Europe/Berlin), a `vague` phrase (ET, local time), or an
# abbreviation as its `name` (CET).
ZONE = compile_lazily(
    r" ?[(\[]?(?:(?P<offset>(?i:UTC|GMT) ?[+\u2212-]\d\d?(?::?\d\d)?|[+-]\d\d:?\d\d|(?<! )\+\d\d)"
    r"|(?P<place>(?:Africa|America|Asia|Atlantic|Australia|Europe|Indian|Pacific|Etc|US)/[\w/+-]+)"
    r"|(?P<vague>[ECMPL]T|(?:local|our|their|my|[A-Z][A-Za-z]+(?<![A-Z]{3})) time(?! out)|local(?=\))"
    r"|Eastern|Pacific|[A-Z]{2,3}T[+-]\d[\d:.]*|UTC[+-]\S+)"
    r"|(?P<name>[A-Z]{3,5}|(?i:z|utc|gmt|ces?t)))[)\]]?(?=[*`]{0,2}[:,]?\s)"
)
TEXT = compile_lazily(r"(?s)[*`]{0,2}[:,]?\s+(?:[-\u2013\u2014] )?(.+)")

NOT_PROSE = (*HEADER, *PRIVATE, WITHHELD, "evidence")
CLOCK = r"(?:[01]?\d|2[0-3]):[0-5]\d(?::[0-5]\d)?(?:\.\d+)?(?: ?[ap]m\b)?"
PERIOD = compile_lazily(rf"(?<![\w:.+/-])(?P<first>{CLOCK})(?:(?: to | and | ?[-\u2013] ?){CLOCK})?(?!:?\d)")
"""A time of day or a range of two.  A zone after the range applies to both of its times."""
QUOTATION = compile_lazily(r'`[^`\n]*`|"[^"\n]*"')


def read_event(text: str, near: float | None, zone: Zone) -> NotedEvent:
    """Read a timeline entry such as `14:20 CET The switch was replaced.`  Raise PcmklogError if that is not possible.

    A time without a date is on the day that is nearest to `near`, and a time without a zone is in `zone`.
    """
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
    # Zone names come first, because the zone `CET` has daylight saving time, unlike the abbreviation.
    with suppress(PcmklogError):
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


def find_stated_zone(
    store: Store, sections: Sequence[Section], warn: Callable[[int, str], None] | None = None
) -> Zone | None:
    """Return the zone that the header of the notes states, or None if it states no valid one."""
    zone = None
    for field in (field for section in sections for field in section.select("zone")):
        problem, text = "", field.text.strip("`.")
        if zone:
            problem = f"The notes already state the time zone {zone.name}."
        elif text.lower() in (NODE, NODE_TIME.name):
            zone = choose_display_zone(store, NODE)
        else:
            try:
                zone = read_zone(text)
            except PcmklogError as error:
                problem = f"{str(error).removesuffix('.')}."
        if problem and warn:
            warn(field.line, f"{problem} The line is ignored.")
    return zone


def find_time_in_prose(store: Store, sections: Sequence[Section], stated: Zone | None) -> tuple[int, str] | None:
    """Return the line and text of the first time without a zone in the author's sentences.

    pcmklog does not rewrite these sentences, so a reader would misread such a time in a document in another zone.
    If the notes have no `stated` zone, only a time that matches the logs as UTC counts.
    """
    fields = (field for section in sections for field in section.fields if field.label not in NOT_PROSE)
    for field in fields:
        for time in _list_bare_times(field):
            if stated or _fits_logs(store, time, IN_UTC):
                return field.line, time
    return None


def describe_local_entry(store: Store, text: str, zone: Zone, near: float | None, incidents: Sequence[Row]) -> str:
    """Return a warning if the time of an entry matches the logs or incidents better in the nodes' zone, or ""."""
    time = TIME.match(text)
    if time is None or ZONE.match(text, time.end()) or (local := find_shared_zone(store)) is None:
        return ""
    distance = _measure_distance(read_event(text, near, zone), incidents)
    local_distance = _measure_distance(read_event(text, near, local), incidents)
    if _fits_logs(store, time[1], local) and not _fits_logs(store, time[1], zone):
        problem = " and lies outside the logs"
    elif local_distance < distance:
        problem = ", but the same time in the nodes' zone is closer to the incident"
    else:
        return ""
    return (
        f"The time {time[1]} was read as {zone.name}{problem}. "
        f'If your times are the nodes\' local time, begin the notes with "Time zone: {local.name}". '
        f'Otherwise, begin them with "Time zone: {zone.name}".'
    )


def _measure_distance(event: NotedEvent, incidents: Sequence[Row]) -> float:
    """Return the seconds between an entry and the nearest of some incidents."""
    distances = []
    for incident in incidents:
        before = measure_seconds(event["at"], incident["began"])
        after = measure_seconds(incident["recovered"] or incident["ended"] or incident["began"], event["at"])
        if before is not None and after is not None:
            distances.append(max(before, after, 0))
    return min(distances, default=inf)


def _list_bare_times(field: Field) -> Iterator[str]:
    text = field.text
    if field.label == "timeline" and (leading := TIME.match(text)):  # the report converts this time
        text = text[leading.end() :]
    text = QUOTATION.sub("", omit_code(text))
    for period in PERIOD.finditer(text):
        following = re.sub(r"[.;]", " ", text[period.end() :]) + " "  # `ZONE` expects a space after the zone
        if not ZONE.match(following):
            yield period["first"]


def _fits_logs(store: Store, time: str, zone: Zone) -> bool:
    extent = find_coverage(store).find_extent()
    if extent is None:
        return False
    first, last = extent
    with suppress(PcmklogError):
        at = parse_time(time, TimeContext(first - TYPED_TIME_MARGIN_S, last + TYPED_TIME_MARGIN_S, {}, zone))
        return is_in_logs(at, TimeContext(first, last, {}))
    return False
