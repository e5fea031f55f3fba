"""Parse the scalar values of a CIB: booleans, scores, durations and roles."""

from __future__ import annotations

import re

INFINITY = 1_000_000
STARTED, PROMOTED, UNPROMOTED, STOPPED = "started", "promoted", "unpromoted", "stopped"
OLD_ROLES = {"master": PROMOTED, "slave": UNPROMOTED}
BOOLEANS = dict.fromkeys(("true", "on", "yes", "y", "1"), True) | dict.fromkeys(("false", "off", "no", "n", "0"), False)
INFINITIES = {"infinity": INFINITY, "+infinity": INFINITY, "-infinity": -INFINITY}
INTEGER = re.compile(r"\s*[+-]?[0-9]{1,18}")
DURATION = re.compile(r"\s*([0-9]{1,18})[0-9.]*\s*([a-z]*)")
UNITS_MS = {"": 1000, "s": 1000, "sec": 1000, "ms": 1, "msec": 1, "us": 0.001, "usec": 0.001}
UNITS_MS |= {"m": 60_000, "min": 60_000, "h": 3_600_000, "hr": 3_600_000}
ISO_DURATION = re.compile(r"P(?:(\d{1,9})W)?(?:(\d{1,9})D)?(?:T(?:(\d{1,9})H)?(?:(\d{1,9})M)?(?:(\d{1,9})S)?)?")
ISO_UNITS_S = (604_800, 86_400, 3600, 60, 1)


def parse_bool(text: str, *, default: bool = False) -> bool:
    """Parse a boolean in any of Pacemaker's spellings."""
    return BOOLEANS.get(text.lower(), default)


def parse_int(text: str, default: int = 0) -> int:
    """Parse the integer with which a text begins."""
    match = INTEGER.match(text)
    return int(match[0]) if match else default


def parse_score(text: str, default: int = 0) -> int:
    """Parse a score.

    >>> parse_score("-INFINITY"), parse_score("2000000"), parse_score("50")
    (-1000000, 1000000, 50)
    """
    return INFINITIES.get(text.lower()) or max(-INFINITY, min(INFINITY, parse_int(text, default)))


def parse_duration_ms(text: str) -> int:
    """Parse an interval or a timeout; 0 if it is none.

    >>> parse_duration_ms("10"), parse_duration_ms("2min"), parse_duration_ms("PT1H"), parse_duration_ms("")
    (10000, 120000, 3600000, 0)
    """
    if iso := ISO_DURATION.fullmatch(text):
        return 1000 * sum(int(count or 0) * unit for count, unit in zip(iso.groups(), ISO_UNITS_S, strict=True))
    match = DURATION.match(text.lower())
    return int(int(match[1]) * UNITS_MS.get(match[2], 0)) if match else 0


def parse_role(text: str) -> str:
    """Return a role in lower case and by its present name; `started` if none is given."""
    return OLD_ROLES.get(text.lower(), text.lower()) or STARTED
