"""Reads the time of a line of the lab's logs, independently of pcmklog's parsers."""

import re
from datetime import UTC, datetime, tzinfo

MONTHS = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")
MONTH, CLOCK = f"(?P<month>{'|'.join(MONTHS)})", r"(?P<clock>\d\d:\d\d:\d\d)"
NUMERIC = re.compile(r"(\d{4}[-/]\d\d[-/]\d\d)[T ]+(\d\d:\d\d:\d\d(?:\.\d+)?)(Z|[+-]\d\d:?\d\d| UTC| GMT)?")
SYSLOG = re.compile(rf"{MONTH} +(?P<day>\d\d?) {CLOCK}")  # also Apache's error log
REDIS = re.compile(rf"(?P<day>\d\d) {MONTH} \d{{4}} {CLOCK}")
AUDIT = re.compile(r"audit\((\d{10})")
HEAD = 60  # characters in which the timestamp is
HALF_YEAR_S = 183 * 86400


def read_line_time(line: str, zone: tzinfo | None, near: float) -> float | None:
    """Return the time of a line, in the year that is closest to `near`; None without a timestamp or its zone."""
    head = line[:HEAD]
    try:
        if found := NUMERIC.search(head):
            day, clock, offset = found.groups("")
            time = datetime.fromisoformat(f"{day.replace('/', '-')}T{clock}{'Z' if ' ' in offset else offset}")
            return time.replace(tzinfo=time.tzinfo or zone).timestamp() if time.tzinfo or zone else None
        if zone and (found := SYSLOG.search(head) or REDIS.search(head)):
            rest = f"{MONTHS.index(found['month']) + 1:02}-{found['day']:0>2}T{found['clock']}"
            year = datetime.fromtimestamp(near, UTC).year
            dates = (datetime.fromisoformat(f"{year + step}-{rest}") for step in (0, 1, -1))
            times = (one.replace(tzinfo=zone).timestamp() for one in dates)
            return next(at for at in times if abs(at - near) <= HALF_YEAR_S)
    except ValueError:  # it only looks like a date
        return None
    return float(found[1]) if (found := AUDIT.search(head)) else None
