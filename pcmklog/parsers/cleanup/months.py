"""Translate foreign month names in timestamps to English; the names are in `timestamps/months.toml`.

Mär 02 10:15:01 alpha corosync[2112]:   [TOTEM ] A processor failed, forming new configuration.
févr. 02 10:15:01 alpha corosync[2112]:   [TOTEM ] A processor failed, forming new configuration.

English logs pay for a look at the two ends of a block: a language writes its months either with letters beyond ASCII,
or in lower case in every month, or they are names of three letters that `stamps.py` knows.
"""

import re
from functools import cache

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.timestamps.month_names import load_foreign_months
from pcmklog.parsers.timestamps.stamps import MONTHS

MARKS = ()  # every block is looked at
ENDS = 512  # bytes
STAMP = compile_lazily(rb"\n[ \t]?([^\s\d]+) +[ 0-3]?\d [ \d]\d:\d\d:\d\d")


def clean(block: bytes) -> bytes:
    """Translate the months of timestamps to English."""
    if block.isascii() and not (_has_foreign_month(b"\n" + block[:ENDS]) or _has_foreign_month(block[-ENDS:])):
        return block
    block = _compile_foreign_stamp().sub(
        lambda found: b"\n" + load_foreign_months()[found[1]] + b" " + found[2], b"\n" + block
    )
    return block[1:]


def _has_foreign_month(text: bytes) -> bool:
    """Return whether a line begins with a foreign month; the names are loaded only for unusual words."""
    return any(found[1] not in MONTHS and found[1] in load_foreign_months() for found in STAMP.finditer(text))


@cache
def _compile_foreign_stamp() -> re.Pattern[bytes]:
    """Compile the expression for a timestamp with a foreign month."""
    # `mars` before `mar`: the blank behind the name decides.
    words = b"|".join(re.escape(name) for name in sorted(load_foreign_months()))
    english = b"|".join(name + b" " for name in MONTHS)  # spares trying hundreds of names at each line
    return re.compile(rb"\n(?!" + english + rb"|\d{4}-)[ \t]?(" + words + rb") +([ 0-3]?\d [ \d]\d:\d\d:\d\d)")
