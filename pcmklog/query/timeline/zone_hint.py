"""Say what a typed time was taken to mean, and notice one that was probably meant in another time zone."""

import logging
from collections.abc import Iterable
from datetime import timedelta, timezone

from pcmklog.ingest.time.display import find_shared_zone
from pcmklog.query.incident_names import has_clock_time
from pcmklog.query.timeline.time_parser import TimeContext, format_exact_time, format_time, list_readings, parse_time
from pcmklog.store import Store
from pcmklog.words import IN_UTC, Zone, display_zone

TYPED_TIME_MARGIN_S = 600.0  # people round a time, so it may lie a little before or after the logs
NOWHERE = Zone(timezone(timedelta(minutes=1)), "")  # no real zone has this offset

logger = logging.getLogger(__name__)


def is_in_logs(ts: float, known: TimeContext) -> bool:
    """Return whether a time lies in the logs or close to them."""
    return known.first - TYPED_TIME_MARGIN_S <= ts <= known.last + TYPED_TIME_MARGIN_S


def describe_other_zone(store: Store, known: TimeContext, texts: Iterable[str | None]) -> str:
    """Return advice on the first valid time that misses the logs but would match in UTC or the nodes' zone, or ""."""
    zone = known.zone or display_zone()
    for text in filter(None, texts):
        if is_in_logs(parse_time(text, known), known):
            continue
        other = find_shared_zone(store) if zone.is_utc else IN_UTC
        if other and is_in_logs(parse_time(text, known._replace(zone=other)), known):
            return (
                f"The time {text} was read as {zone.name} and lies outside the logs. "
                f'If you meant {"UTC" if other.is_utc else "the nodes' local time"}, write "{text} {other.name}".'
            )
    return ""


def explain_typed_times(store: Store, known: TimeContext, texts: Iterable[str | None], *ends: float) -> None:
    """Log the moment or the range that some typed times select, and warn if they may mean something else."""
    typed = [text for text in texts if text and has_clock_time(text)]
    if not typed:
        return
    zone = known.zone or display_zone()
    selected = " to ".join(format_time(end, zone) for end in ends)
    logger.info("The selected time %s %s %s.", "range is" if ends[1:] else "is", selected, zone.name)
    if hint := describe_other_zone(store, known, typed):
        logger.warning("%s", hint)
    for text in typed:
        at = parse_time(text, known)
        others = [reading for reading in list_readings(at, zone) if abs(reading - at) > 1]
        # When daylight saving time ends, a time occurs twice.  A time with an offset means the same in every zone.
        has_no_offset = at != parse_time(text, known._replace(zone=NOWHERE))
        if others and has_no_offset and is_in_logs(others[0], known):
            logger.warning(
                'The clocks showed %s twice. It was read as %s. For the other time, write "%s".',
                text, format_exact_time(at, zone), format_exact_time(others[0], zone),
            )  # fmt: skip
