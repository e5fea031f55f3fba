"""Finds the timestamps in any text, and moves those before a cut back by three weeks.

Whole weeks change neither the time of day nor the weekday, so only the date is written anew.  A zone keeps its offset.
"""

import re
from bisect import bisect_left, bisect_right
from calendar import timegm
from functools import cache
from time import gmtime

from tests.properties.stamps import MONTHS

DAY_S = 86400
AGE_S = 21 * DAY_S
REACH_S = 60 * DAY_S
"""What is older than this stays: dates of builds and of certificates."""
MONTH, DAY = f"(?P<month>{'|'.join(MONTHS)})", r"(?P<day>[ 0-3]\d)"
CLOCK = r"(?P<hour>[ 0-2]?\d):(?P<minute>[0-5]\d):(?P<second>[0-5]\d)(?P<part>[.,]\d+)?"
ZONE = r"(?P<zone>Z\b| ?[+-][01]\d:?[0-5]\d\b| UTC\b)?"
FORMS = (
    re.compile(rf"(?P<year>20\d\d)[-/](?P<month>[01]\d)[-/]{DAY}(?:[T_]|  ?){CLOCK}{ZONE}"),
    re.compile(rf"{MONTH} {DAY} {CLOCK}(?:(?: [A-Z]{{3,5}})? (?P<year>20\d\d)\b(?! ?[-:]))?"),
    re.compile(rf"(?P<day>[0-3]\d)[ /-]{MONTH}[ /-](?P<year>20\d\d)[ :]{CLOCK}{ZONE}"),
)
EPOCH = re.compile(r"1(?<![\w.]1)\d{9}(?:\.\d+)?(?!\w)")
PADDED = re.compile(r"(?m)^[A-Z][a-z]{2} (?:0\d |\d\d [\d:.]+ (?:\[|\S+ [\w-]+ +\[))")
"""Marks of a log that writes `Dec 05`, where syslog writes `Dec  5`."""
OFFSETS = range(-12 * 3600, 14 * 3600 + 1, 900)


@cache
def _find_midnight(year, month, day, near):
    number = int(month) if month.isdigit() else MONTHS.index(month) + 1
    years = [int(year)] if year else [gmtime(near).tm_year + step for step in (-1, 0, 1)]
    midnights = [timegm((candidate, min(max(number, 1), 12), int(day), 0, 0, 0)) for candidate in years]
    return min(midnights, key=lambda midnight: abs(midnight - near))


def read_face(found, near):
    """Return what the clock of a stamp showed, in seconds since 1970.  A stamp without a year is close to `near`."""
    midnight = _find_midnight(found["year"], found["month"], found["day"], near)
    part = float("." + found["part"][1:]) if found["part"] else 0
    return midnight + int(found["hour"]) * 3600 + int(found["minute"]) * 60 + int(found["second"]) + part


def read_offset(found, default=None):
    """Return the seconds east of UTC that a stamp states."""
    zone = found["zone"] if "zone" in found.re.groupindex else None
    if not zone:
        return default
    digits = zone.strip().replace(":", "")
    return 0 if digits in {"Z", "UTC"} else int(digits[:3]) * 3600 + int(digits[0] + digits[3:]) * 60


def find_stamps(text):
    return (found for form in FORMS for found in form.finditer(text))


def choose_offset(faces, moments, candidates):
    """Return the first offset that puts the most clock faces near the sorted true `moments`, and on them."""
    faces, known = sorted(faces), set(moments)

    def score(offset):
        within = bisect_right(faces, moments[-1] + offset + 90) - bisect_left(faces, moments[0] + offset - 90)
        return within and sum(face - offset in known for face in faces), within

    return max(candidates, key=score)


def has_padded_days(name, text):
    return "journal" in name.rpartition("/")[2] or bool(PADDED.search(text))


def shift_text(text, cut, offset, *, is_padded):
    """Return the text with every stamp before the cut moved back.  `offset` is that of stamps without a zone."""

    def shift_date(found):
        face = read_face(found, cut)
        if not cut - REACH_S < face - read_offset(found, offset) < cut:
            return found[0]
        then, start = gmtime(face - AGE_S), found.start()
        is_blank = found.re is FORMS[1] and (found["year"] or not is_padded) and not found["day"].startswith("0")
        parts = {
            "year": str(then.tm_year),
            "month": f"{then.tm_mon:02}" if found["month"].isdigit() else MONTHS[then.tm_mon - 1],
            "day": f"{then.tm_mday:2}" if is_blank else f"{then.tm_mday:02}",
        }
        stamp = found[0]
        for name, part in parts.items():
            if found[name]:
                stamp = stamp[: found.start(name) - start] + part + stamp[found.end(name) - start :]
        return stamp

    def shift_epoch(found):
        return f"{int(found[0][:10]) - AGE_S}{found[0][10:]}" if cut - REACH_S < float(found[0]) < cut else found[0]

    for form in FORMS:
        text = form.sub(shift_date, text)
    return EPOCH.sub(shift_epoch, text)
