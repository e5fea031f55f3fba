"""The printed timeline next to the record and the collected logs, and the result of comparing them."""

import re
from collections.abc import Iterator, Sequence
from enum import StrEnum
from functools import cached_property
from math import inf
from pathlib import Path
from typing import NamedTuple

from tools.score.cases import Json
from tools.score.trials.record import Record
from tools.score.trials.times import Span, format_clock, read_time
from tools.score.trials.traces import File, read_files
from tools.score.trials.verdicts import Verdict

HISTORY_TIME = re.compile(r"#(\d{10})")  # the line that bash writes before a command if HISTTIMEFORMAT is set


class Subject(StrEnum):
    """A kind of recorded event."""

    BOOT = "boot"
    SHUTDOWN = "shutdown"
    POWER_LOSS = "power loss"
    FENCING = "fencing"
    CLUSTER_COMMAND = "cluster command"
    OTHER_COMMAND = "other command"
    OUTAGE = "outage"


class Outcome(NamedTuple):
    """The verdict on a recorded event or, if `is_of_row`, on a printed row."""

    subject: Subject
    verdict: Verdict
    at: float
    detail: str
    is_of_row: bool = False


class Row(NamedTuple):
    """A printed row.  `span` is the range that the row gives for its time, which is usually a single moment."""

    at: float
    span: Span
    kind: str
    node: str | None
    text: str
    details: Json

    def __str__(self) -> str:
        return f"{format_clock(self.at)} {self.node}: {self.text}"


class TimelineComparison:
    """What each check of the timeline is given."""

    def __init__(self, truth: Json, entries: Sequence[Json], paths: Sequence[Path]) -> None:
        self.record = Record(truth)
        self.span = Span(self.record.states[0]["at"], truth["until"])  # what the lab recorded
        self._rows = [_read_row(entry) for entry in entries]
        self._paths = paths

    def list_rows(self, *kinds: str) -> list[Row]:
        """Return the rows of some kinds, including those from before the record began."""
        return [row for row in self._rows if row.kind in kinds]

    def is_near(self, row: Row, at: float) -> bool:
        """Return whether the time of a row agrees with a recorded time."""
        return row.span.widen(self.record.slack_s).has(at)

    def has_line(self, nodes: Sequence[str], pattern: str, span: Span) -> bool:
        """Return whether a text file of these nodes has a matching line with a time in the range."""
        return any(span.has(at) for at in self._list_line_times(nodes, re.compile(pattern)))

    def _list_line_times(self, nodes: Sequence[str], pattern: re.Pattern[str]) -> Iterator[float]:
        for name, text in self._files:
            if not any(re.search(rf"\b{re.escape(node)}\b", name) for node in nodes):
                continue
            previous = ""
            for line in text.split("\n"):
                if pattern.search(line):
                    typed = HISTORY_TIME.fullmatch(previous)
                    if at := float(typed[1]) if typed else self.record.calendar.read_line_time(line):
                        yield at
                previous = line

    @cached_property
    def _files(self) -> list[File]:
        return [*read_files(self._paths)]


def judge_event(subject: Subject, at: float, event: str, *, has_row: bool, is_logged: bool) -> Outcome:
    """Return the verdict on a recorded event."""
    if has_row:
        return Outcome(subject, Verdict.RIGHT, at, event)
    return Outcome(subject, Verdict.MISSING if is_logged else Verdict.NO_TRACE, at, event)


def judge_row(subject: Subject, row: Row, objection: str = "", verdict: Verdict = Verdict.FALSE) -> Outcome:
    """Return that a row is right if there is no objection, and otherwise the given verdict."""
    if objection:
        return Outcome(subject, verdict, row.at, f"{row} ({objection})", is_of_row=True)
    return Outcome(subject, Verdict.RIGHT, row.at, str(row), is_of_row=True)


def _read_row(entry: Json) -> Row:
    at = read_time(entry["at"])
    span = Span(read_time(entry["earliest"], -inf), read_time(entry["latest"])) if entry["latest"] else Span(at, at)
    return Row(at, span, entry["kind"], entry["node"], entry["text"], entry["details"])
