"""Notice a typed time that was probably meant in the nodes' own time zone."""

from collections.abc import Iterable

from pcmklog.ingest.time.display import find_shared_zone
from pcmklog.query.timeline.time_parser import TimeContext, parse_time
from pcmklog.store import Store
from pcmklog.words import display_zone

MARGIN_S = 600.0  # people round a time, so it may lie a little before or after the logs


def is_in_logs(ts: float, known: TimeContext) -> bool:
    """Return whether a time lies in the logs or close to them."""
    return known.first - MARGIN_S <= ts <= known.last + MARGIN_S


def describe_local_time(store: Store, known: TimeContext, texts: Iterable[str | None]) -> str:
    """Return advice on the first valid time that misses the logs but would fit in the nodes' zone, or ""."""
    for text in filter(None, texts):
        if is_in_logs(parse_time(text, known), known):
            continue
        zone = find_shared_zone(store)
        if zone and is_in_logs(parse_time(text, known._replace(zone=zone)), known):
            return (
                f"The time {text} was read as {(known.zone or display_zone()).name} and lies outside the logs. "
                f"It would fit in the nodes' time zone ({zone.name}). To use that zone, add --display-tz node."
            )
    return ""
