"""Find when each systemd unit started or stopped around a startup or shutdown (a sequence), and when it was ready.

systemd can report a unit as started before its program is usable.  The program's own messages, such as "ready to accept
connections", then give a later time.
"""

import re
from collections.abc import Mapping
from functools import cached_property
from itertools import pairwise
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line
from pcmklog.parsers.trouble_words import ERROR_WORDS
from pcmklog.state.host.boots.sequence_steps import TASKS, find_span
from pcmklog.state.host.boots.starting_units import find_start_range
from pcmklog.state.host.boots.unit_order import PACEMAKER, get_unit_order
from pcmklog.state.host.boots.unit_survey import SurveyedUnit, UnitText, survey_units
from pcmklog.state.host.boots.units import RUN, pair_unit_changes, read_unit_changes
from pcmklog.state.sequences.record import SequenceRecord
from pcmklog.store import Store

UNIT_READY_S = 300.0  # a message that a unit is ready counts only for this long after its start
READY = compile_lazily(
    r"(?i)\b(?:ready|listening|accepting|serving|online|operational|(?:is|are|now) (?:up|available))\b"
)
NOT_READY = compile_lazily(rf"(?i){ERROR_WORDS}|\b(?:not|no longer|wait\w* for|until|before)\b")
# Without such a message, a pair such as "Loading data" and "Data loaded" shows that the initial work is done.
WORKING = compile_lazily(r"(?i)\b[a-z]{3,}ing\b")
WORK_DONE = compile_lazily(r"(?i)\b(?:[a-z]{3,}ed|done|complete|written|up)\b")


class UnitTimes(NamedTuple):
    """When systemd `began` to start or stop a unit, and when it was `done`.  `proof` is the later of these lines.

    `ready` is when the unit's own messages show it to be ready, if that was later than `done`.
    """

    began: float | None
    done: float | None
    proof: int | Line
    ready: float | None = None
    ready_proof: int | Line | None = None
    has_failed: bool = False

    @property
    def first(self) -> float:
        """The first logged time."""
        return min(ts for ts in (self.began, self.done) if ts is not None)


class SequenceUnits:
    """The units around a sequence, by name.  `steps` has their first lines, and `times` their first start or stop.

    If a start failed, or the started unit had failed by the time `at`, `times` has the next start instead.
    """

    def __init__(self, store: Store, sequence: SequenceRecord, at: float) -> None:
        self.store, self.sequence, self.at = store, sequence, at
        self.is_startup = sequence.kind == "startup"
        node = sequence.node
        self.since, self.until = find_start_range(store, node, at) if self.is_startup else find_span(store, sequence)
        changes = read_unit_changes(store, node, self.since, self.until, with_mounts=True)
        self.steps = {change.name: change for change in reversed(changes)}
        self.times: dict[str, UnitTimes] = {}
        failed: set[str] = set()
        for span in pair_unit_changes(changes):
            has_failed = span.outcome == "failed"
            is_wanted = span.name not in self.times or span.name in failed
            if span.task == TASKS[sequence.kind] and span.proof and is_wanted:
                self.times[span.name] = UnitTimes(span.began, span.ended, span.proof, has_failed=has_failed)
                failed.discard(span.name)
            if self.is_startup and has_failed and (span.task != RUN or span.last <= at):
                failed.add(span.name)

    @cached_property
    def surveyed(self) -> Mapping[str, SurveyedUnit]:
        """The descriptions, files and messages of the units."""
        return {unit.key: unit for unit in survey_units(self.store, self.sequence.node, self.at)}

    def is_ordered(self, name: str) -> bool:
        """Return whether the unit files order a unit before Pacemaker, or before Corosync and thus before both."""
        return get_unit_order(self.store, self.sequence.node).enforces(name, PACEMAKER)

    def add_readiness(self, name: str) -> None:
        """Complete the times of a unit with its own message that it is ready, if that follows systemd's."""
        times = self.times.get(name)
        if times is None or times.done is None or times.has_failed or name not in self.surveyed:
            return
        until = min(times.done + UNIT_READY_S, self.until)
        texts = (text for text in self.surveyed[name].texts if text.node == self.sequence.node)
        messages = _select_ready_messages([text for text in texts if text.ts and int(times.first) <= text.ts <= until])
        # A unit that the cluster waits for may announce its parts one by one.  It is ready with the last of them.
        ready = messages[-1] if messages and self.is_ordered(name) else next(iter(messages), None)
        if ready and ready.ts and ready.ts > times.done:
            self.times[name] = times._replace(ready=ready.ts, ready_proof=ready.proof)


def _select_ready_messages(messages: list[UnitText]) -> list[UnitText]:
    """Return the messages that report readiness, without repeats, or else the first that ends some initial work."""
    ready: dict[str, UnitText] = {}
    for message in messages:
        if READY.search(message.text) and not NOT_READY.search(message.text):
            ready.setdefault(re.sub(r"\d+", "", message.text), message)
    ends = (message for before, message in pairwise(messages) if WORKING.search(before.text))
    done = [message for message in ends if WORK_DONE.search(message.text) and not NOT_READY.search(message.text)]
    return [*ready.values()] or done[:1]
