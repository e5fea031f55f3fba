"""The recent lines of a log that may matter: known ones, errors of the cluster, changes, and those before a fault.

Everything else goes once it is no longer among the latest.  So there is room for hours or days in little memory, and an
analysis of it is quick.
"""

import json
import os
import re
from collections.abc import Mapping
from enum import IntEnum

import numpy as np

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.markers import COMMANDS, NEW_EDITS, OLD_EDITS, TOOL_WORDS
from pcmklog.ingest.scanner.lines import SEVERE_LEVELS, LineReader
from pcmklog.parsers import daemons, detect_layout, unwrap_blocks
from pcmklog.parsers.cleanup.terminal import strip_terminal_codes
from pcmklog.state.fencing.requests import SUCCESS_KINDS
from pcmklog.state.nodes.returns import STATE_KINDS

HEAD = 1 << 16
CONTEXT_LINES = 60  # before a fault, among which the failed program may have said why
CHANGE = compile_lazily(b"|".join(map(re.escape, (*NEW_EDITS, *OLD_EDITS, *COMMANDS, *TOOL_WORDS))))
# What a healthy cluster and its machine log every few minutes; rules read it beside other lines.
ORDINARY = frozenset({
    "attrd.set", "controller.state", "system.load_high", "transition.calculated",
    "unit.started", "unit.starting", "unit.stopped", "unit.stopping",
})  # fmt: skip
# Requests and failures of Pacemaker's fencing are left out: it may repeat them every second.
LOSS_KINDS = frozenset({
    *SUCCESS_KINDS, "fencing.gave_up", "fencing.of_us", "fenced.victim", "controller.remote_lost", "dc.left",
    "heartbeat.node_dead", "totem.left_without_leave",
})  # fmt: skip
OWN = compile_lazily(rb"^[^\[\n]{0,99} (?:pcmklog(?:\[\d+\])?|[\w.-]+\[%d\]): .*\n" % os.getpid(), re.MULTILINE)


class Urgency(IntEnum):
    """How soon new lines need an analysis: never, eventually, soon, or even when CPU time is short."""

    NOTHING = 0
    ROUTINE = 1
    MATTERS = 2
    NODE_LOSS = 3


class RecentLines:
    """A buffer of the recent relevant lines of one log; `kinds` are the events that indicate faults."""

    def __init__(self, reader: LineReader, kinds: frozenset[str]) -> None:
        self._reader = reader
        self._kinds = kinds
        self._kept: dict[int, bytes] = {}  # by their numbers in the log
        self._latest: dict[int, bytes] = {}
        self._unanalysed: dict[int, Urgency] = {}  # the lines that may show a fault
        self._count = 0
        self._rewritten: bool | None = None  # whether its records are no lines with a header; known with the first ones
        self.size = 0

    @property
    def text(self) -> bytes:
        """The lines in their order."""
        return b"".join(line + b"\n" for _, line in sorted((self._kept | self._latest).items()))

    def cut(self) -> bool:
        """Forget the older half, unanalysed losses last; return whether an unanalysed fault may have been in it."""
        left, unanalysed = self.size // 2, len(self._unanalysed)
        for number in sorted(self._kept, key=lambda at: (self._unanalysed.get(at) is Urgency.NODE_LOSS, at)):
            if self.size > left:
                self.size -= len(self._kept.pop(number)) + 1
                self._unanalysed.pop(number, None)
        return len(self._unanalysed) < unanalysed

    def mark_analysed(self) -> None:
        """Note that an analysis has seen all lines."""
        self._unanalysed.clear()

    def add(self, text: bytes) -> Urgency:
        """Takes new lines over, and says what they are worth."""
        text = OWN.sub(b"", self._shown(text))
        if not text.strip():
            return Urgency.NOTHING
        block, hits, _ = self._reader.clean(text)
        lines, first = text.split(b"\n")[:-1], self._count
        self._count += len(lines)
        ends = np.flatnonzero(np.frombuffer(block, np.uint8) == ord("\n"))
        starts = np.concatenate(([0], ends[:-1] + 1))
        columns = self._reader.read(block, hits, starts, ends).columns if len(hits[0]) else {}
        known = [int(str(line)) for line in columns.get("line", ())]
        rows = zip(known, *(columns.get(key, ()) for key in ("kind", "level", "daemon", "fields")), strict=True)
        urgencies = {place: self._judge_line(*row) for place, *row in rows}
        faults = [place for place, urgency in urgencies.items() if urgency >= Urgency.MATTERS]
        self._unanalysed |= {first + place: urgencies[place] for place in faults}
        changes = ends.searchsorted([found.start() for found in CHANGE.finditer(block)]).tolist()
        before = {place for fault in faults for place in range(max(fault - CONTEXT_LINES, 0), fault)}
        self._keep({first + place: lines[place] for place in (*known, *changes, *before) if place < len(lines)})
        if faults:
            self._keep({at: line for at, line in self._latest.items() if at >= first + min(faults) - CONTEXT_LINES})
        last = enumerate(lines[-CONTEXT_LINES:], max(self._count - CONTEXT_LINES, first))
        self._latest = dict([*self._latest.items(), *(pair for pair in last if pair[1].strip())][-CONTEXT_LINES:])
        return max(urgencies.values(), default=Urgency.NOTHING)

    def _keep(self, lines: Mapping[int, bytes]) -> None:
        self.size += sum(len(line) + 1 for number, line in lines.items() if number not in self._kept)
        self._kept |= lines

    def _judge_line(self, kind: object, level: object, daemon: object, fields: object) -> Urgency:
        if _shows_loss(str(kind), str(fields)):
            return Urgency.NODE_LOSS
        is_severe = level in SEVERE_LEVELS and daemons.get_family(str(daemon)) not in ("", "system")
        if is_severe or (kind in self._kinds and kind not in ORDINARY):
            return Urgency.MATTERS
        return Urgency.ROUTINE

    def _shown(self, text: bytes) -> bytes:
        """The text without colours, each record on a line with a header."""
        if self._rewritten is None:
            self._rewritten = bool(detect_layout(text[:HEAD], strip_terminal_codes).steps)
        return (
            b"".join(shown for _, shown in unwrap_blocks([text], strip_terminal_codes))
            if self._rewritten
            else strip_terminal_codes(text)
        )


def _shows_loss(kind: str, fields: str) -> bool:
    """Return whether an event, whose fields are JSON, says that a node was fenced or has left."""
    if kind in STATE_KINDS:
        return json.loads(fields).get("state") in ("lost", "DOWN")
    if kind == "totem.membership_formed":
        return bool(json.loads(fields).get("left"))
    if kind == "fencing.device_result":  # the cluster may learn of it only after a token timeout
        values = json.loads(fields)
        return values.get("rc") == "0" and values.get("action") in ("reboot", "off", "poweroff")
    return kind in LOSS_KINDS
