"""The rules of named zones: their offsets from UTC, and their changes of daylight saving time."""

from collections.abc import Iterator
from datetime import UTC, datetime, timezone, tzinfo
from typing import NamedTuple

from pcmklog.common.windows import DAY_S

MAX_SPAN_S = 51 * 366 * DAY_S  # logs that seem longer have a wrong date
MIN_WINTER_FALL_S = 1200.0  # by which timestamps go back where the clock was set back for the winter
# Zones that stand for their rules, where the logs show a change and no file names the zone.
RULES = (
    "Europe/London", "Europe/Berlin", "Europe/Helsinki", "America/New_York", "America/Chicago", "America/Denver",
    "America/Los_Angeles", "America/Sao_Paulo", "Australia/Sydney", "Australia/Adelaide", "Pacific/Auckland",
    "Asia/Tehran", "Europe/Moscow", "America/Santiago", "Atlantic/Azores", "America/Halifax", "America/St_Johns",
    "America/Anchorage", "America/Mexico_City", "Asia/Jerusalem", "Asia/Beirut", "Africa/Cairo",
)  # fmt: skip


class OffsetChange(NamedTuple):
    """A daylight-saving change: what the clock showed just before it, and the offsets before and after."""

    local_time: float
    before: float
    after: float

    @property
    def at(self) -> float:
        """The seconds since 1970 of the change."""
        return self.local_time - self.before

    @property
    def set_to(self) -> float:
        """What the clock showed just after it."""
        return self.at + self.after


def get_offset(rules: tzinfo, at: float) -> float:
    """Return seconds east of Greenwich at a time."""
    length = datetime.fromtimestamp(at, UTC).astimezone(rules).utcoffset()
    return length.total_seconds() if length else 0.0


def list_changes(rules: tzinfo, since: float, until: float) -> Iterator[OffsetChange]:
    """Yield the changes of a zone in a time range, which may be given in any zone, and of the days around it."""
    if isinstance(rules, timezone) or until - since > MAX_SPAN_S:
        return
    at = max(since // DAY_S - 1, 0) * DAY_S
    before = get_offset(rules, at)
    while at < min(until + DAY_S, 2.0**33):
        low, high = at, at + DAY_S
        if (after := get_offset(rules, high)) != before:
            while high - low > 1:
                middle = (low + high) // 2
                low, high = (middle, high) if get_offset(rules, middle) == before else (low, middle)
            yield OffsetChange(high + before, before, after)
        at, before = at + DAY_S, after
