"""The regular expressions for dates, times of day and zones that `times.py` parses."""

import re

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.timestamps.stamps import ZONES


def _match_any(*words: str) -> bytes:
    """Return an expression for one of these words."""
    return b"(?:" + b"|".join(re.escape(word.encode()) for word in words) + b")"


WORD = rb"[A-Za-z\x80-\xff]{3,20}"
# What stands behind numbers in Chinese, Japanese and Korean: year, month, day, day of the week; hour, minute, second.
YEAR, MONTH, DAY = (
    _match_any("\u5e74", "\ub144"),
    _match_any("\u6708", "\uc6d4"),
    _match_any("\u65e5", "\u53f7", "\uc77c"),
)
WEEKDAY = rb"(?: ?\(?(?:[\xe3-\xed][\x80-\xbf]{2}){1,3}\)?(?= ))?"
# Danes, Finns and Italians part the hour, minute and second with points; `times.py` wants a date before such a clock.
HOUR = rb"(?::|\.(?=\d\d\.\d\d(?![\d.]))|" + _match_any("\u6642", "\u65f6", "\u70b9", "\uc2dc", "h") + rb" ?)"
MINUTE = rb"(?::|(?<=\.\d\d)\.|" + _match_any("\u5206", "\ubd84", "m", "min") + rb" ?)"
SECOND = _match_any("\u79d2", "\ucd08", "s")
MORNING = _match_any("\u4e0a\u5348", "\u5348\u524d", "\uc624\uc804")
EVENING = _match_any("\u4e0b\u5348", "\u5348\u5f8c", "\uc624\ud6c4")
# Between a date and its clock: `8 November 2026 um 21:34:51`.
AT = _match_any("at", "@", "-", "um", "\u00e0", "\u00e0s", "a las", "alle", "alle ore", "\u0432", "o", "kl.", "kl")
DATE = (
    rb"(?:(?P<y1>(?:19|20)\d\d)(?P<_1>[-/.]?)(?P<m1>[01]\d)(?P=_1)(?P<d1>[0-3]\d)"
    rb"|(?:(?P<y8>(?:19|20)\d\d) ?" + YEAR + rb" ?)?(?P<m8>\d\d?) ?" + MONTH + rb" ?(?P<d8>\d\d?)" + DAY + b"?"
    + WEEKDAY
    + rb"|(?P<y2>(?:19|20)\d\d)[ \t-](?P<n2>" + WORD + rb")\.?[ \t-]+(?P<d2>\d\d?)"
    rb"|(?P<n3>" + WORD + rb")\.?[ \t-]+(?P<d3>\d\d?)(?:st|nd|rd|th)?(?:,?[ -]+(?P<y3>(?:19|20)\d\d)(?!:))?"
    rb"|(?P<d4>\d\d?)\.?[ /-]?(?:de )?(?P<n4>" + WORD + rb")\.?,?"
    rb"(?:(?:[ /-]| del? )(?P<y4>(?:19|20)\d\d)(?: \xd0\xb3\.)?|[/-](?P<y5>\d\d))?(?!\d)"
    rb"|(?P<a>\d\d?)(?P<_2>[-/.])(?P<b>\d\d?)(?:(?P=_2)(?P<y6>(?:19|20)\d\d|\d\d)(?!\d)|(?P=_2)?(?= )))"
)  # fmt: skip
CLOCK = (
    rb"(?:(?P<early>" + MORNING + rb")|(?P<late>" + EVENING + rb"))? ?"
    rb"(?P<hour>[ 012]?\d)" + HOUR + rb"(?P<minute>[0-5]\d)"
    rb"(?:"
    + MINUTE
    + rb"(?P<second>[0-6]\d)"
    + SECOND
    + rb"?(?:[.,](?P<fraction>\d{1,9}+)(?![a-z]\d))?)?(?!:?\d|:$|[.,]\d)"
    rb"(?:(?: |\xe2\x80\xaf)?(?P<half>[AaPp])(?:\.? ?)[Mm]\b\.?)?(?: Uhr\b)?"
)
ZONE = rb"(?: ?(?P<%s>Z\b|[+-]\d\d(?::?\d\d)?(?!\d)|" + rb"|".join(ZONES) + rb")\b)?"
TIME = compile_lazily(
    rb"(?P<day>(?:19|20)\d\d[01]\d[0-3]\d)[T_-]?(?P<time>[012]\d[0-5]\d[0-6]\d)(?:[.,](?P<part>\d{1,9}))?(?!\d)"
    + ZONE % b"zone2"
    + rb"|(?:(?:" + WORD + rb"\.?,?[ ]+)?" + DATE
    + rb"(?:[T_:]|,?[ \t]*(?=[\x80-\xff])|,?[ \t]+(?:" + AT + rb"[ ]+)?|(?<=[\x80-\xff])))?"
    + CLOCK + ZONE % b"zone" + rb"(?: (?P<y7>20\d\d)(?=[\] ]|$))?"
    rb"|(?P<epoch>1\d{9})(?P<finer>\d{3}|\d{6}|\d{9})?(?:\.(?P<decimals>\d{1,9}))?(?![\d.])"
)  # fmt: skip
# Whatever TIME matches has this in it.
PART_OF_TIME = compile_lazily(rb"\d(?:" + HOUR + rb"[0-5]\d|\d{7})")
# Where a time may begin inside a line, told without reading it.
ANCHOR = compile_lazily(
    rb"(?<![A-Za-z\d.])(?=[A-Za-z\x80-\xff]{3,20}\.?[ \t]{1,2}\d|\d{4}[-/.]\d\d[-/.]\d\d|(?:19|20)\d{6}[ T_-]?\d"
    rb"|\d\d?[-/.]\d\d?[-/.]\d\d|\d\d?\.\d\d?\.[ ]\d\d?:"
    rb"|\d\d?[ ./-]{1,2}(?:de )?[A-Za-z\x80-\xff]{3}|\d{4} [A-Za-z\x80-\xff]{3}"
    rb"|\d{1,4} ?[\xe5-\xec][\x80-\xbf]{2}|\d\d[-/]\d\d[ T]\d\d:|\d\d?:\d\d:\d\d|1\d{9})"
)
