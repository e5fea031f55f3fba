"""Messages that somebody counted: `sort | uniq -c` writes how often each line stands in the log.

   1234 [TOTEM ] Retransmit List: 12 13
      2 corosync[2112]: [TOTEM ] A processor failed, forming new configuration.

The count becomes the detail that `escapes.py` gives a repeated message.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from itertools import pairwise

from pcmklog.parsers.sampling import is_hinted, lines_worth_a_look
from pcmklog.parsers.timestamps.times import read
from pcmklog.parsers.transform import Context

COUNT = re.compile(rb"[ \t]*(\d{1,9}) (?=[^\s\d-])([^\r\n]*)")  # `1 - ` begins a header of RFC 5424
PADDED = re.compile(rb"(?=.{7} )[ ]+\d+ ")


def detect(head: bytes) -> bool:
    """Whether lines begin with counts, and not with a day or their own numbers, which ascend."""
    lines = lines_worth_a_look(head) if is_hinted(head) else []
    counts = [int(found[1]) for text in lines if (found := COUNT.match(text)) and not read(text.lstrip())]
    if not counts or len(counts) < len(lines):
        return False
    return any(map(PADDED.match, lines)) or not all(before < after for before, after in pairwise(counts))


def apply(blocks: Iterator[bytes], _context: Context) -> Iterator[bytes]:
    """The messages with their count behind them."""
    for block in blocks:
        yield b"".join(COUNT.sub(_behind, text, count=1) + b"\n" for text in block.split(b"\n")[:-1])


def _behind(found: re.Match[bytes]) -> bytes:
    return found[2] if int(found[1]) < 2 else b"%s | repeated %s times" % (found[2].rstrip(), found[1])
