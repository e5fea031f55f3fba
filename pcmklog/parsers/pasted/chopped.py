"""Mark lines that a pager or `systemctl status` cut at the width of the window.

Nov 02 10:15:01 alpha corosync[2112]:   [QUORUM] This node is within the non-primary component and will NOT prov>
Nov 02 10:15:01 alpha corosync[2112]:   [QUORUM] This node is within the non-primary component and will NOT pr...

One mark stands for all of them then; `ingest/recovery/chopped.py` completes the messages from the catalogue.
Without a mark lines were cut where many different ones are as wide as the widest.
"""

from collections.abc import Iterator, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.sampling import chunks, sample_cluster_lines
from pcmklog.parsers.transform import Context

MARKS = (b">", b"...", b"\xe2\x80\xa6")
CUT = b"\x1a"  # in no text, unlike points
MIN_WIDTH = 60
TAIL = 20  # bytes
LETTERS = compile_lazily(rb"[^A-Za-z]+")
MANY = 3  # lines of one width that end with different words; at least one of FEW has to be so wide
FEW = 4


def detect(head: bytes) -> bool:
    """Return whether the widest lines were cut."""
    return _detect_mark(sample_cluster_lines(head)) is not None


def apply(blocks: Iterator[bytes], _context: Context) -> Iterator[bytes]:
    """Yield the lines, with the marker CUT where they were truncated."""
    mark, width = None, 0
    for block in chunks(blocks):
        if not width:
            lines = sample_cluster_lines(block)
            mark, width = _detect_mark(lines), max(map(_measure_width, lines), default=0)
        texts = (text.rstrip(b"\r") for text in block.split(b"\n")[:-1])
        yield b"".join(_mark_cut(text, mark, width) + b"\n" for text in texts)


def _mark_cut(text: bytes, mark: bytes | None, width: int) -> bytes:
    cut = mark is not None and text.endswith(mark) and _measure_width(text) == width
    return text.removesuffix(mark or b"") + CUT if cut else text


def _detect_mark(lines: Sequence[bytes]) -> bytes | None:
    """Return what only the widest lines end with; None if they were not cut."""
    texts = [text.rstrip(b"\r") for text in lines]
    widest = max(map(_measure_width, texts), default=0)
    if widest < MIN_WIDTH:
        return None
    for mark in MARKS:
        marked = [text for text in texts if text.endswith(mark)]
        # the same message again ends alike
        if len({text[-TAIL:] for text in marked}) > 1 and {*map(_measure_width, marked)} == {widest}:
            return mark
    wide = [text for text in texts if _measure_width(text) == widest]
    ends = {LETTERS.sub(b"", text[-TAIL:]) for text in wide}
    return b"" if len(ends) >= MANY and len(wide) * FEW >= len(texts) else None


def _measure_width(text: bytes) -> int:
    return len(text.rstrip(b"\r").decode("utf-8", "replace"))
