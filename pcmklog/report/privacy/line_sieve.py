"""Tell in a microsecond that a line has no secret, although it names a program that takes one, as all of snmpd's do."""

from __future__ import annotations

from functools import cache

import ahocorasick_rs

from pcmklog.report.privacy import encodings, multiline, patterns
from pcmklog.report.privacy.masking import PLACES

REWRITTEN = ("%", "\\", '"', "'", patterns.HIDDEN, *encodings.MARKS)
"""A line with one of these is searched in other forms too, which may have words that it lacks."""


def may_show_secret(line: bytes) -> bool:
    """Return False if no pattern can find a secret in a line, or one that goes on below it.

    >>> may_show_secret(b"snmpd[7]: Received TERM"), may_show_secret(b"snmpwalk -c public")
    (False, True)
    """
    return not line.isascii() or bool(_build_finder().find_matches_as_indexes(line.lower()))


@cache
def _build_finder() -> ahocorasick_rs.BytesAhoCorasick:
    """Find what the patterns need; of one that needs a program and an option, the option."""
    needed = {word for _, way in PLACES for word in way.options or way.needs} - {patterns.ANY_NAME, patterns.ANY_WORD}
    words = needed.union(patterns.IN_NAMES, patterns.IN_WORDS, multiline.OPEN_END_WORDS, REWRITTEN)
    return ahocorasick_rs.BytesAhoCorasick([word.encode() for word in sorted(words)])
