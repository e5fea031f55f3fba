"""Compare the times without a zone in notes with the logs, so that none of them silently changes its meaning."""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress

from pcmklog.ingest.time.display import find_shared_zone
from pcmklog.model import PcmklogError
from pcmklog.query.notes.labels import HEADER, PRIVATE, WITHHELD
from pcmklog.query.notes.parse import Field, Section
from pcmklog.query.notes.times import TIME, ZONE
from pcmklog.query.timeline.time_parser import TimeContext, parse_time
from pcmklog.query.timeline.zone_hint import MARGIN_S, is_in_logs
from pcmklog.report.code_blocks import omit_code
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Store
from pcmklog.words import IN_UTC, Zone

NOT_PROSE = (*HEADER, *PRIVATE, WITHHELD, "evidence")
CLOCK = r"(?:[01]?\d|2[0-3]):[0-5]\d(?::[0-5]\d)?(?:\.\d+)?(?: ?[ap]m\b)?"
PERIOD = re.compile(rf"(?<![\w:.+/-])(?P<first>{CLOCK})(?:(?: to | and | ?[-\u2013] ?){CLOCK})?(?!:?\d)")
"""A time of day or a range of two.  A zone after the range applies to both of its times."""
QUOTATION = re.compile(r'`[^`\n]*`|"[^"\n]*"')


def find_utc_in_prose(store: Store, sections: Sequence[Section]) -> tuple[int, str] | None:
    """Return the line and text of the first time without a zone in the author's sentences that fits the logs as UTC.

    pcmklog does not rewrite these sentences, so a reader would misread such a time in a document in another zone.
    """
    fields = (field for section in sections for field in section.fields if field.label not in NOT_PROSE)
    for field in fields:
        for time in _list_bare_times(field):
            if _fits_logs(store, time, IN_UTC):
                return field.line, time
    return None


def describe_local_entry(store: Store, text: str, zone: Zone) -> str:
    """Return a warning if the time of a timeline entry misses the logs but would fit in the nodes' zone, or ""."""
    time = TIME.match(text)
    if time is None or ZONE.match(text, time.end()) or _fits_logs(store, time[1], zone):
        return ""
    local = find_shared_zone(store)
    if local is None or not _fits_logs(store, time[1], local):
        return ""
    return (
        f"The time {time[1]} was read as {zone.name} and lies outside the logs. "
        f'If it is the nodes\' local time, write "{time[1]} {local.name}".'
    )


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
        at = parse_time(time, TimeContext(first - MARGIN_S, last + MARGIN_S, {}, zone))
        return is_in_logs(at, TimeContext(first, last, {}))
    return False
