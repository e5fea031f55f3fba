"""Handle runs of NUL bytes, which stand where a node was reset before its last lines had reached the disk.

A run has no line break, so the record that it cuts and the first one after the boot share a line.  Both have
that line's number, and `GAP` is shown between them.
"""

import re
from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily

MARKS = ()  # a single byte is found at once
RUN = bytes(16)  # a binary field in the export of a journal has shorter ones
RUNS = compile_lazily(rb"\0{%d,}" % len(RUN))
GAP = " [NUL bytes] "
CUT = "…"
"""Ends the message of a record that a run has cut."""


def has_run(text: bytes) -> bool:
    """Return whether a text has a run."""
    return b"\0" in text and RUN in text


def shorten_runs(text: bytes) -> bytes:
    """Reduce each run to `RUN`: it may be longer than the limit for a line."""
    return RUNS.sub(RUN, text) if has_run(text) else text


def replace_runs(text: bytes) -> bytes:
    r"""Put `GAP` in place of a run inside a line, and remove one at its start or end.

    >>> replace_runs(b"a" + RUN + b"b\n" + RUN + b"c" + RUN + b"\n")
    b'a [NUL bytes] b\nc\n'
    """

    def replace(run: re.Match[bytes]) -> bytes:
        is_at_edge = text[run.start() - 1 : run.start()] in b"\r\n" or text[run.end() : run.end() + 1] in b"\r\n"
        return b"" if is_at_edge else GAP.encode()

    return RUNS.sub(replace, text) if has_run(text) else text


def clean(block: bytes) -> bytes:
    """Replace the runs, and remove all other NUL bytes."""
    return replace_runs(block).replace(b"\0", b"") if b"\0" in block else block


def split_records(line: str) -> list[str]:
    """Return the records of a line.

    >>> split_records(f"cannot un{GAP}started"), split_records("started")
    (['cannot un…', 'started'], ['started'])
    """
    return line.replace(GAP, CUT + GAP).split(GAP)


def divide_lines(block: bytes, end: str = CUT) -> tuple[bytes, Sequence[int]]:
    """Give each record a line, with `end` behind those that were cut; return also the index of each one's old line."""
    gap = GAP.encode()
    indices = [index for index, line in enumerate(block.split(b"\n")[:-1]) for _ in range(1 + line.count(gap))]
    return block.replace(gap, f"{end}\n".encode()), indices


def is_cut_repeat(message: str, others: Sequence[str]) -> bool:
    """Return whether a message was cut, and another one has all that is left of it."""
    stem = message.removesuffix(CUT)
    return stem != message and any(other != message and other.startswith(stem) for other in others)
