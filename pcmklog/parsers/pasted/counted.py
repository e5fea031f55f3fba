"""Convert messages that were counted with `sort | uniq -c`.

   1234 [TOTEM ] Retransmit List: 12 13
      2 corosync[2112]: [TOTEM ] A processor failed, forming new configuration.

The count becomes the detail that `escapes.py` gives a repeated message.
"""

import re
from collections.abc import Iterator
from itertools import pairwise

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.sampling import has_cluster_hint, sample_cluster_lines
from pcmklog.parsers.timestamps.times import parse_time
from pcmklog.parsers.transform import Context

COUNT = compile_lazily(rb"[ \t]*(\d{1,9}) (?=[^\s\d-])([^\r\n]*)")  # `1 - ` begins a header of RFC 5424
PADDED = compile_lazily(rb"(?=.{7} )[ ]+\d+ ")


def detect(head: bytes) -> bool:
    """Return whether lines begin with counts, and not with a day or ascending line numbers."""
    lines = sample_cluster_lines(head) if has_cluster_hint(head) else []
    counts = [int(found[1]) for text in lines if (found := COUNT.match(text)) and not parse_time(text.lstrip())]
    if not counts or len(counts) < len(lines):
        return False
    return any(map(PADDED.match, lines)) or not all(before < after for before, after in pairwise(counts))


def apply(blocks: Iterator[bytes], _context: Context) -> Iterator[bytes]:
    """Yield the messages with their counts behind them."""
    for block in blocks:
        yield b"".join(COUNT.sub(_move_count, text, count=1) + b"\n" for text in block.split(b"\n")[:-1])


def _move_count(found: re.Match[bytes]) -> bytes:
    return found[2] if int(found[1]) < 2 else b"%s | repeated %s times" % (found[2].rstrip(), found[1])
