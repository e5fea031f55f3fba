"""Read every line of an excerpt in the user's order, together with what the analysis knows about it."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cache, cached_property
from math import inf

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.failures.agent_lines import is_of_agent
from pcmklog.incidents.grouping.line_answers import ALARMING, LineAnswer
from pcmklog.ingest.files.cluster_talk import reports_trouble
from pcmklog.ingest.files.excerpts import has_own_time
from pcmklog.model import Event, Line
from pcmklog.parsers.software.facts import UNKNOWN, find_software
from pcmklog.parsers.software.meanings import read_service_line
from pcmklog.report.log_excerpt.paste_facts import name_subject
from pcmklog.report.narrative.agent_lines import AgentLine, read_agent_line
from pcmklog.rules.engine.patterns import ERROR_LEVELS
from pcmklog.rules.known.lines import PLACES, read_short_input
from pcmklog.rules.known.matching import Proof, Record
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.store import Store

PACEMAKER = compile_lazily(r"pacemaker.*|crmd|pengine|cib|attrd|lrmd|stonith-ng")
UNIT = compile_lazily(r"[\w@:.\\-]+(?=\.service\b)")


@cache
def compile_patterns(name: str) -> re.Pattern[str]:
    """Return a list of `paste.toml` as one pattern."""
    return re.compile("|".join(packaged.table(__package__, "paste.toml")[name]))


@dataclass(eq=False)
class ExcerptLine:
    """A line of an excerpt.  Its `record` has a time only if the line itself has one."""

    place: Line
    record: Record
    message: str
    answer: LineAnswer | None = None
    event: Event | None = None
    service: str = ""  # if the line is from the log file of one
    is_logged: bool = True  # a program logged it, as opposed to the output of a command or the text of a mail
    is_apart: bool = False  # no connection to the cluster or a service is known

    @property
    def kind(self) -> str:
        """The kind of its event; empty if it is no event."""
        return self.event.kind if self.event else ""

    @property
    def subject(self) -> str:
        """The resource or unit of its event."""
        return name_subject(self.event) if self.event else ""

    @property
    def owner(self) -> str:
        """The service that systemd speaks of, or else the program."""
        unit = UNIT.search(self.message) if self.record.program.startswith(("systemd", "(")) else None
        return unit[0] if unit else self.service or self.record.program

    @property
    def verdict(self) -> str:
        """The verdict of its answer; empty if the line raised no question."""
        return self.answer.verdict if self.answer else ""

    @cached_property
    def is_trouble(self) -> bool:
        """Whether it has the level or the words of a warning or an error."""
        return self.record.level in ALARMING or reports_trouble(self.message)

    @property
    def is_symptom(self) -> bool:
        """Whether its wording only shows that something else had already failed."""
        is_of_service = self.of_agent is not None and self.of_agent.meaning.means == "symptom"
        return is_of_service or compile_patterns("symptoms").search(self.message) is not None

    @property
    def statement(self) -> str:
        """The line in the form that the patterns of the tables match."""
        return f"{self.kind}|{self.record.program}: {self.message}"

    @cached_property
    def of_agent(self) -> AgentLine | None:
        """What the file of its service says; the forms of all agents are only for errors."""
        is_of_server = not is_of_agent(self.record.program) and find_software(self.record.program) is not UNKNOWN
        if not (self.is_trouble or self.service or is_of_server):
            return None
        found = read_agent_line(self.record.text, self.service or self.record.program, self.message)
        if found is None or not (found.meaning.software or self.record.level in ERROR_LEVELS):
            return None
        return found._replace(values={"resource": "the resource", **found.values, "node": "this node"})


def read_excerpt_lines(store: Store, answers: Sequence[LineAnswer]) -> list[ExcerptLine]:
    """Return all lines that are not empty.  A line that a mail program or a terminal wrapped is one line."""
    records = {record.proof: record for record in read_short_input(store)}
    numbers = {Line(row.source, row.line): row.event for row in store.rows(PLACES)}
    events = store.known({*numbers.values()})
    messages = {line.proof: line.message for line in read_lines(store, None, -inf, inf) if not line.continues}
    answered = {record.proof: answer for answer in answers for record in answer.records}
    lines = []
    for text, places in _list_whole_lines(store):
        event = next((events[numbers[place]] for place in places if place in numbers), None)
        proof: Proof = event.id if event else places[0]
        record = records.get(proof) or Record(text, proof)
        message = event.text if event else next(filter(None, map(messages.get, places)), None)
        line = _make_line(places[0], _drop_borrowed_time(record, text, event), message, event)
        line.answer = answered.get(proof)
        lines.append(line)
    return lines


def _drop_borrowed_time(record: Record, text: str, event: Event | None) -> Record:
    """Keep the time only of a line with a header.  In status output, a time is part of the text."""
    has_header = event is not None or bool(record.program or record.level)
    return record if has_header and has_own_time(text) else record._replace(ts=None)


def _list_whole_lines(store: Store) -> Iterator[tuple[str, list[Line]]]:
    for source in store.sources:
        if source.role in ("log", "text") and source.same_as is None:
            for line in store.whole_lines(source.id):
                if line.text.strip():
                    yield line.text, [Line(source.id, number) for number in range(line.first, line.last + 1)]


def _make_line(place: Line, record: Record, message: str | None, event: Event | None) -> ExcerptLine:
    if event is None and (of_service := read_service_line(record.text)):
        return ExcerptLine(place, record, of_service.message, service=of_service.software.name)
    if message is not None:
        return ExcerptLine(place, record, message, event=event)
    # The reader of a log takes such a line for a continuation, and gives it the header of the line above.
    return ExcerptLine(place, Record(record.text, record.proof, speaker=record.speaker), record.text, is_logged=False)


def sort_by_time(lines: Sequence[ExcerptLine]) -> list[ExcerptLine]:
    """Return the lines in the order of events, because the logs of several nodes are pasted one after the other."""
    has_several_nodes = len({line.record.node for line in lines} - {None}) > 1
    if has_several_nodes and all(line.record.ts is not None for line in lines if line.event):
        return sorted(lines, key=lambda line: inf if line.record.ts is None else line.record.ts)
    return [*lines]
