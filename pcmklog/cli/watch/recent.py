"""The recent lines of a log that may matter: those that the catalogue knows, and errors of the cluster.

Everything else goes at once, but the latest line: it says up to when the log goes.  So there is room for hours or days
in little memory, and an analysis of it is quick.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterable
from enum import IntEnum

import numpy as np

from pcmklog.ingest.scanner.lines import SEVERE_LEVELS, LineReader
from pcmklog.parsers import daemons, detect_layout, unwrap_blocks
from pcmklog.parsers.cleanup.terminal import strip_terminal_codes

HEAD = 1 << 16
# What a healthy cluster and its machine log every few minutes; rules read it beside other lines.
ORDINARY = frozenset({
    "attrd.set", "controller.state", "system.load_high", "transition.calculated",
    "unit.started", "unit.starting", "unit.stopped", "unit.stopping",
})  # fmt: skip
OWN = re.compile(rb"^[^\[\n]{0,99} (?:pcmklog(?:\[\d+\])?|[\w.-]+\[%d\]): .*\n" % os.getpid(), re.MULTILINE)


class Urgency(IntEnum):
    """How soon new lines need an analysis: never, eventually, or soon."""

    NOTHING = 0
    ROUTINE = 1
    MATTERS = 2


class RecentLines:
    """A buffer of the recent relevant lines of one log; `kinds` are the events that indicate faults."""

    def __init__(self, reader: LineReader, kinds: frozenset[str]) -> None:
        self._reader = reader
        self._kinds = kinds
        self._parts: list[bytes] = []
        self._latest = b""
        self._rewritten: bool | None = None  # whether its records are no lines with a header; known with the first ones
        self.size = 0

    @property
    def text(self) -> bytes:
        """The lines, the latest of all at the end."""
        return b"".join((*self._parts, self._latest))

    def cut(self) -> None:
        """Forgets the older half."""
        text = b"".join(self._parts)
        self._parts = [text[text.find(b"\n", len(text) // 2) + 1 :]]
        self.size = len(self._parts[0])

    def add(self, text: bytes) -> Urgency:
        """Takes new lines over, and says what they are worth."""
        text = OWN.sub(b"", self._shown(text))
        if not text.strip():
            return Urgency.NOTHING
        block, hits, _ = self._reader.clean(text)
        lines = text.split(b"\n")[:-1]
        latest = next(at for at in range(len(lines) - 1, -1, -1) if lines[at].strip())
        self._latest = lines[latest] + b"\n"
        if not len(hits[0]):
            return Urgency.NOTHING
        ends = np.flatnonzero(np.frombuffer(block, np.uint8) == ord("\n"))
        columns = self._reader.read(block, hits, np.concatenate(([0], ends[:-1] + 1)), ends).columns
        if not columns:
            return Urgency.NOTHING
        known = [int(str(line)) for line in columns["line"]]
        if known[-1] == latest:
            self._latest = b""
        kept = b"".join(lines[at] + b"\n" for at in dict.fromkeys(known))
        self._parts.append(kept)
        self.size += len(kept)
        return self._weight(zip(columns["kind"], columns["level"], columns["daemon"], strict=True))

    def _weight(self, rows: Iterable[tuple[object, object, object]]) -> Urgency:
        matters = any(
            (kind in self._kinds and kind not in ORDINARY)
            or (level in SEVERE_LEVELS and daemons.get_family(str(daemon)) not in ("", "system"))
            for kind, level, daemon in rows
        )
        return Urgency.MATTERS if matters else Urgency.ROUTINE

    def _shown(self, text: bytes) -> bytes:
        """The text without colours, each record on a line with a header."""
        if self._rewritten is None:
            self._rewritten = bool(detect_layout(text[:HEAD], strip_terminal_codes).steps)
        return (
            b"".join(shown for _, shown in unwrap_blocks([text], strip_terminal_codes))
            if self._rewritten
            else strip_terminal_codes(text)
        )
