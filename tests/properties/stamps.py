"""Read and shift the timestamps of any file of a bundle whose clocks showed UTC, or one offset from it."""

import re
from datetime import UTC, datetime

MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]
TIME = r"(?P<time>[0-2]\d:[0-5]\d:[0-5]\d)"
WITH_MONTH_NAME = re.compile(
    rf"(?P<weekday>(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun) )?(?P<month>{'|'.join(MONTHS)}) (?P<day>[ 0-3]\d) {TIME}"
    r"(?:(?P<zone> UTC)? (?P<year>20\d\d)\b)?".encode()
)
NUMERIC = re.compile(
    rf"(?P<year>20\d\d)(?P<dash>[-/])(?P<month>[01]\d)[-/](?P<day>[0-3]\d)(?P<t>[T _]){TIME}(?P<part>[.,]\d+)?"
    r"(?P<zone>Z\b| UTC| ?\+00:?00)?".encode()
)
EPOCH = re.compile(rb"(?<![\d.])1\d{9}(?!\d)")
NEAR_S = 86400
"""A number this near to the time of the logs is taken for seconds since 1970."""


def _parse(found, near):
    year = int(found["year"] or datetime.fromtimestamp(near, UTC).year)
    month = int(found["month"]) if found["month"].isdigit() else MONTHS.index(found["month"].decode()) + 1
    return datetime(year, month, int(found["day"]), *map(int, found["time"].split(b":")), tzinfo=UTC).timestamp()


def read_stamp(line, near):
    """Return the seconds since 1970 that a line begins with, in the year of `near` if it has none; else None."""
    found = WITH_MONTH_NAME.match(line) or NUMERIC.match(line)
    return _parse(found, near) if found else None


def shift_stamps(data, near, seconds, zone, was=UTC):
    """Return the text with every timestamp moved, as a clock in that zone shows it; `was` is the offset that it had."""
    if b"\0" in data:
        return data
    if east := was.utcoffset(None).total_seconds():
        offset = f"{datetime.now(was):%z}"
        data = re.sub(rf"(?<=\d){re.escape(offset[:3])}(:?){offset[3:]}".encode(), rb"+00\g<1>00", data)

    def shift(found):
        is_utc = found["zone"] in {b"Z", b" UTC"}
        return datetime.fromtimestamp(_parse(found, near) - east * (not is_utc) + seconds, zone or UTC)

    def respell_named(found):
        at = shift(found)
        day = f"{at.day:02}" if found["day"].startswith(b"0") else f"{at.day:2}"
        parts = (found["weekday"] and f"{at:%a}", MONTHS[at.month - 1], day, f"{at:%T}")
        return " ".join(filter(None, (*parts, found["zone"] and at.tzname(), found["year"] and str(at.year)))).encode()

    def respell_numeric(found):
        at, dash, was = shift(found), found["dash"].decode(), (found["zone"] or b"").decode()
        if was in {"Z", " UTC"}:
            at = at.astimezone(UTC)
        elif was:
            now = f"{at:%z}"
            was = f"{' ' * was.startswith(' ')}{now[:3]}{':' * (':' in was)}{now[3:]}"
        return f"{at:%Y{dash}%m{dash}%d}{found['t'].decode()}{at:%T}{(found['part'] or b'').decode()}{was}".encode()

    def respell_epoch(found):
        return str(int(found[0]) + int(seconds)).encode() if abs(int(found[0]) - near) < NEAR_S else found[0]

    return EPOCH.sub(respell_epoch, NUMERIC.sub(respell_numeric, WITH_MONTH_NAME.sub(respell_named, data)))
