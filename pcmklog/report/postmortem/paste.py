"""Explain a short paste: its telling lines with their meanings, and what it leaves open.

The deciding line may have any wording and level, so only what is known to be routine is left out.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cache, cached_property
from itertools import pairwise
from math import inf

from pcmklog import packaged
from pcmklog.incidents.diagnosis.meaning_steps import fill_cause
from pcmklog.incidents.failures.agent_lines import is_of_agent
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.line_answers import ALARMING, LineAnswer
from pcmklog.incidents.open_lines import NEEDED_UNIT
from pcmklog.ingest.catalog.meanings import describe_line
from pcmklog.ingest.files.cluster_talk import reports_trouble
from pcmklog.ingest.files.records import is_filler, list_records
from pcmklog.lazy_regex import compile_lazily
from pcmklog.model import Event, Line
from pcmklog.parsers.resource_names import parse_operation_key
from pcmklog.parsers.software.facts import UNKNOWN, find_software
from pcmklog.report.agent_lines import AgentLine, read_agent_line
from pcmklog.report.postmortem.lines import describe_answer
from pcmklog.report.postmortem.numbers import describe_numbers
from pcmklog.report.postmortem.types import Paste, PasteLine
from pcmklog.rules.engine.patterns import ERROR_LEVELS
from pcmklog.rules.known.lines import read_short_input, resolve_proof
from pcmklog.rules.known.matching import Proof, Record
from pcmklog.state.host.commands.logged import SUDO
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.store import Store
from pcmklog.words import NOBODY, format_iso, full_stop

PACEMAKER = compile_lazily(r"pacemaker.*|crmd|pengine|cib|attrd|lrmd|stonith-ng")
SERIAL = compile_lazily(
    r"0x[0-9a-f]+|\b[0-9a-f]{12,}\b|\(\d+-\d+-\d+\)|\b(?:pid|duration\w*)[= ]\d+|(?:_\dof\d)?\[\d{3,}\]"
)
"""What differs between the repetitions of a line; other numbers may be nodes, results or settings."""
DETAIL_LEVELS = ("debug", "trace")
IMPLIED_S = 5.0  # a longer wait for a result is worth seeing
MIN_PAUSE_S = 60.0


@dataclass
class _Pasted:
    """A line of a paste; `kind` is empty if it is no event."""

    record: Record
    message: str
    kind: str
    answer: LineAnswer | None
    subject: str = ""  # its unit or resource

    @property
    def verdict(self) -> str:
        return self.answer.verdict if self.answer else ""

    @property
    def is_trouble(self) -> bool:
        return self.record.level in ALARMING or reports_trouble(self.message)

    @cached_property
    def of_agent(self) -> AgentLine | None:
        """What the file of its service says; the forms of all agents are only for errors."""
        if not self.is_trouble:
            return None
        found = read_agent_line(self.record.text, self.record.program, self.message)
        if found is None or not (found.meaning.software or self.record.level in ERROR_LEVELS):
            return None
        return found._replace(values={"resource": "the resource", **found.values, "node": "this node"})


def explain_paste(store: Store, answers: Sequence[LineAnswer], reports: Sequence[IncidentReport]) -> Paste | None:
    """Return the explanation of an excerpt; None if it was not pasted, or has no log line."""
    if not _is_pasted(store) or not (lines := [*_read_paste(store, answers)]):
        return None
    gravest = _choose_gravest(store, lines, reports)
    filler = {*_find_filler(store), *_find_implied(lines)}
    telling = [one for one in lines if one is gravest or not (one.record.proof in filler or _is_routine(one))] or lines
    groups: dict[object, list[_Pasted]] = {}
    for line in telling:
        program = "" if PACEMAKER.fullmatch(line.record.program) else line.record.program
        groups.setdefault((line.record.node, program, SERIAL.sub("", line.message)), []).append(line)
    rows = [_build_row(store, group, gravest) for group in groups.values()]
    times = sorted(one.record.ts for one in lines if one.record.ts is not None)
    for row, (before, group) in zip(rows[1:], pairwise(groups.values()), strict=True):
        if group[0].kind != "clock.stepped":
            row["pause_s"] = _measure_pause(times, before[0].record.ts, group[0].record.ts)
    step = gravest.of_agent.write_step_lines() if gravest and gravest.of_agent and not reports else []
    return {
        "quoted": rows,
        "left_out": len(lines) - len(telling),
        "cannot_show": [*_list_open_questions(lines)],
        "step": step[0] if len(step) == 1 else "",  # commands need the precautions of an incident's plan
    }


def _is_pasted(store: Store) -> bool:
    """Return whether the input is loose files; folders with several files were collected."""
    paths = {row.path for row in store.sources}
    return len(paths) == 1 or not any("/" in path for path in paths)


def _read_paste(store: Store, answers: Sequence[LineAnswer]) -> Iterator[_Pasted]:
    """Yield the log lines, and the errors among other text; those of several nodes in order of time."""
    records = read_short_input(store)
    events = dict[Proof, Event](store.known([one.proof for one in records if isinstance(one.proof, int)]).items())
    logged = dict[Proof, str](
        (one.proof, one.message) for one in read_lines(store, None, -inf, inf) if not one.continues
    )
    if not (events or logged or any(describe_line("", one.text) for one in records)):
        return
    further = set() if store.table("snapshot") else {*_find_further_lines(records, {*events, *logged})}
    answered = {record.proof: answer for answer in answers for record in answer.records}
    if len({one.node for one in records}) > 1 and all(one.ts is not None for one in records if one.proof in events):
        records = sorted(records, key=lambda one: inf if one.ts is None else one.ts)
    for record in records:
        answer = answered.get(record.proof)
        if event := events.get(record.proof):
            yield _Pasted(record, event.text, event.kind, answer, _name_subject(event))
        elif record.proof in logged:
            yield _Pasted(record, logged[record.proof], "", answer)
        elif answer or record.proof in further or describe_line("", record.text):
            yield _Pasted(record, record.text, "", answer)


def _find_further_lines(records: Sequence[Record], logged: set[Proof]) -> Iterator[Proof]:
    """Yield the lines that report trouble, or are indented below a log line; the rest may be somebody's mail."""
    is_in_record = False
    for record in records:
        is_in_record = record.proof in logged or (is_in_record and record.text[:1].isspace())
        if (is_in_record and record.text.strip()) or reports_trouble(record.text):
            yield record.proof


def _name_subject(event: Event) -> str:
    names = (event.fields.get(key) for key in ("rsc", "unit", "description"))
    return next(filter(None, names), "").partition(" - ")[0] or parse_operation_key(event.fields.get("op_key", ""))[0]


def _find_implied(lines: Sequence[_Pasted]) -> Iterator[Proof]:
    """Yield the lines that announce what a later one reports as done."""
    implied_by = packaged.table(__package__, "paste.toml")["implied_by"]
    for at, line in enumerate(lines):
        if line.subject and line.kind in implied_by and line.record.ts is not None:
            ends = (
                one.record for one in lines[at:] if one.kind in implied_by[line.kind] and one.subject == line.subject
            )
            if any(end.node == line.record.node and (end.ts or inf) <= line.record.ts + IMPLIED_S for end in ends):
                yield line.record.proof


def _find_filler(store: Store) -> set[Proof]:
    """Return the lines of an oops beside its deciding one, the frames of tracebacks, and usage texts."""
    return {
        resolve_proof(store, Line(one.source, at))
        for one in list_records(store)
        for at in range(one.first, one.last + 1)
        if at != one.deciding.first and (one.kind == "oops" or is_filler(store, one.source, at))
    }


@cache
def _compile_patterns(name: str) -> re.Pattern[str]:
    return re.compile("|".join(packaged.table(__package__, "paste.toml")[name]))


def _is_routine(line: _Pasted) -> bool:
    record = line.record
    if record.level in ALARMING or line.verdict == "known" or SUDO.search(record.text):
        return False
    if record.level in DETAIL_LEVELS and PACEMAKER.fullmatch(record.program) and not line.is_trouble:
        return True
    is_routine_kind = _compile_patterns("routine_kinds").fullmatch(line.kind)
    return bool(is_routine_kind or _compile_patterns("routine_lines").search(record.text))


def _choose_gravest(store: Store, lines: Sequence[_Pasted], reports: Sequence[IncidentReport]) -> _Pasted | None:
    """Return the first of the lines that weigh most; never the error of a program without a tie to the cluster."""
    causes = {resolve_proof(store, proof) for one in reports[:1] for claim in one.cause for proof in claim.evidence}
    roots = {proof for one in reports[:1] for proof in one.root.evidence}

    def weigh(line: _Pasted) -> tuple[bool, ...]:
        record = line.record
        is_agent = is_of_agent(record.program)
        is_service = is_agent or find_software(record.program) is not UNKNOWN
        is_other_unit = line.kind.startswith("unit.") and not NEEDED_UNIT.search(line.message)
        is_tied = (bool(line.kind) and not is_other_unit) or is_agent or line.verdict == "incident"
        is_reason = is_service and record.may_report_trouble and classify_reason(line.message) is not None
        return (
            record.proof in causes and line.is_trouble,
            line.of_agent is not None and line.of_agent.meaning.is_deciding,
            record.proof in roots and line.is_trouble,
            record.proof in roots,
            is_reason and line.is_trouble,
            is_tied and record.level in ERROR_LEVELS,
            is_tied and record.level in ALARMING,
        )

    candidates = (one for one in lines if one.verdict != "harmless" and not _is_routine(one))
    gravest = max(candidates, key=weigh, default=None)
    return gravest if gravest and any(weigh(gravest)) else None


def _build_row(store: Store, group: Sequence[_Pasted], gravest: _Pasted | None) -> PasteLine:
    first, last = group[0].record, group[-1].record
    return {
        "evidence": store.evidences([first.proof], most=1)[0][0]._asdict(),
        "node": None if first.node == NOBODY else first.node,
        "at": format_iso(first.ts),
        "until": format_iso(last.ts),
        "count": len(group),
        "pause_s": 0,
        "meaning": _describe(group[0], is_aside=gravest is not None),
        "is_gravest": gravest in group,
    }


def _measure_pause(times: Sequence[float], since: float | None, until: float | None) -> int:
    """Return the longest time without any line between two quoted ones; 0 if it is short."""
    if since is None or until is None:
        return 0
    pauses = (end - start for start, end in pairwise(times) if since <= start and end <= until)
    return round(max((one for one in pauses if one >= MIN_PAUSE_S), default=0))


def _describe(line: _Pasted, *, is_aside: bool) -> str:
    """Return what is known of a line; a harmless one gets few words if it `is_aside` of a graver one."""
    if line.answer and line.verdict == "harmless" and line.answer.matches and is_aside:
        return f"Harmless: {line.answer.matches[0].problem.title}."
    if line.answer and line.verdict in ("harmless", "known"):
        text = describe_answer(line.answer)
        return text[0].upper() + text[1:]
    if agent := line.of_agent:
        if cause := fill_cause(agent.meaning, agent.values):
            return full_stop(f"{'Probably' if agent.meaning.entry.get('is_likely') else 'It means that'} {cause}")
        if agent.meaning.means == "symptom" and line.record.level in ERROR_LEVELS:
            return "Only a symptom: the reason is elsewhere."
    numbers = describe_numbers([line.message]) if line.is_trouble else ""
    kind = "" if _compile_patterns("plain_kinds").fullmatch(line.kind) else line.kind
    return f"{describe_line(kind, line.record.text)} {numbers}".strip()


def _list_open_questions(lines: Sequence[_Pasted]) -> Iterator[str]:
    for entry in packaged.table(__package__, "paste.toml")["open"]:
        kinds = [one.kind for one in lines if re.fullmatch(f"{entry['begins']}|{entry['ends']}", one.kind)]
        if kinds and re.fullmatch(entry["begins"], kinds[-1]):
            yield entry["text"]
    programs = {one.record.program for one in lines} - {""}
    if programs and all(PACEMAKER.fullmatch(one) or is_of_agent(one) for one in programs):
        yield "what the system and the services logged"
    if len({one.record.node for one in lines} - {None, NOBODY}) == 1:
        yield "what other nodes saw"
    yield "what happened before and after them"
