"""dlm_controld.log of DLM 4: the time, the seconds since the boot and a text, without the daemon's name.

Dec 28 10:34:47 57 dlm_controld 4.2.0 started

Other programs write a number behind the time too, so one line has to be a message of this daemon.
Source: dlm, dlm_controld/logging.c.
"""

from collections.abc import Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.transform import Context

HEADER = compile_lazily(rb"(?m)^([A-Z][a-z]{2} [0-3]\d \d\d:\d\d:\d\d) \d{1,10} ")
OWN_LINE = compile_lazily(
    HEADER.pattern + rb"(?:dlm_controld \d\S* started|fence (?:request|result|status) \d|\S+ wait for fencing"
    rb"|daemon node \d+ stateful merge|tell corosync to remove nodeid |process_cluster quorum_dispatch "
    rb"|abandoned lockspace |shutdown ignored, active lockspaces)"
)


def detect(head: bytes) -> bool:
    """Return whether a line with this header has a message of dlm_controld."""
    return OWN_LINE.search(head) is not None


def apply(blocks: Iterator[bytes], _context: Context) -> Iterator[bytes]:
    """Yield the lines with the name of the daemon, as DLM 3 writes them."""
    return (HEADER.sub(rb"\1 dlm_controld ", block) for block in blocks)
