"""Take the year of a pasted log from the full dates around it and in its messages.

A date of the log's own days proves the year.  So does a mail or a status from some weeks later, and a failure from
some weeks before.  A mail from long after only limits the year; the date of a build or a certificate says nothing.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from datetime import UTC, datetime
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DAY_S

MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
MONTH = rf"(?P<name>(?i:{'|'.join(MONTHS)}))[a-z]{{0,6}}\.?"
YEAR = r"(?P<year>(?:19|20)\d\d)(?!\d|\.\d)"
DAY = r"(?P<day>[0-3]?\d)(?:st|nd|rd|th)?"
ANY_YEAR = compile_lazily(r"(?<!\d)(?:19|20)\d\d(?!\d)|wrote:")
SPELLINGS = (
    compile_lazily(r"(?<![\d.])(?P<year>(?:19|20)\d\d)(?P<mark>[-/.])(?P<month>[01]\d)(?P=mark)(?P<day>[0-3]\d)(?!\d)"),
    compile_lazily(rf"\b{MONTH} +{DAY},?(?: +\d\d:\d\d:\d\d(?: [A-Z]{{2,5}}){{0,2}})? +{YEAR}"),
    compile_lazily(rf"(?<![\d:]){DAY}\.?[ /-]{MONTH},?[ /-]{YEAR}"),
    compile_lazily(rf"(?<![\d./])(?P<day>[0-3]?\d)[./-](?P<month>[01]?\d)[./-]{YEAR}"),
    compile_lazily(rf"(?<![\d./])(?P<month>[01]?\d)/(?P<day>[0-3]?\d)/{YEAR}"),
    compile_lazily(r"\bOn (?P<month>[01]?\d)/(?P<day>[0-3]?\d)/(?P<year>\d\d)[, ]"),
    compile_lazily(r"\bOn (?P<day>[0-3]?\d)/(?P<month>[01]?\d)/(?P<year>\d\d)[, ]"),
)
UNRELATED = compile_lazily(
    r"(?i)\bbuil[dt]\b|compiled|#\d+\S* SMP|version|release|copyright|expir|not ?(?:after|before)|valid (?:until|from)"
)
LATER = compile_lazily(
    r"^[>\s*]*(?:(?:Date|Sent|Posted|Reported|Created|Datum|Gesendet)\b|On |Am |Le )|wrote:|Last updated"
)
EARLIER = compile_lazily(r"last-rc-change|last-failure|last-failed| returned '| could not be executed ")


class WrittenDate(NamedTuple):
    """Noon of a date in a text, and by how many days the log may precede or follow it."""

    at: float
    days_before: int = 2
    days_after: int = 2
    is_limit: bool = False  # whether the log is not younger, however old

    def fits(self, first: float, last: float) -> bool:
        """Return whether a log from `first` to `last` is near enough for the date to prove its year."""
        return first - self.days_after * DAY_S <= self.at <= last + self.days_before * DAY_S


def find_written_dates(lines: Iterable[str]) -> Iterator[WrittenDate]:
    """Yield the full dates in some lines; one whose day and month may be swapped comes in both readings."""
    for line in lines:
        if not ANY_YEAR.search(line) or UNRELATED.search(line):
            continue
        for at in _parse_dates(line):
            if LATER.search(line):
                yield WrittenDate(at, days_before=60, is_limit=True)
            else:
                yield WrittenDate(at, days_after=31) if EARLIER.search(line) else WrittenDate(at)


def _parse_dates(line: str) -> Iterator[float]:
    for found in (found for spelling in SPELLINGS for found in spelling.finditer(line)):
        name, year = found.groupdict().get("name"), int(found["year"])
        month = MONTHS.index(name.lower()) + 1 if name else int(found["month"])
        with suppress(ValueError):
            yield datetime(year + 2000 * (year < 100), month, int(found["day"]), 12, tzinfo=UTC).timestamp()
