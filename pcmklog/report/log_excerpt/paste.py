"""Explain a short paste: its telling lines with their meanings, and what it leaves open.

The deciding line may have any wording and level, so only what is known to be routine is left out.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cache, cached_property
from itertools import chain, pairwise
from math import inf

from pcmklog import packaged
from pcmklog.incidents.failures.agent_lines import is_of_agent
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.line_answers import ALARMING, LineAnswer
from pcmklog.incidents.open_lines import NEEDED_UNIT
from pcmklog.ingest.catalog.meanings import describe_line
from pcmklog.ingest.files.cluster_talk import reports_trouble
from pcmklog.ingest.files.excerpts import MAX_EXCERPT_LINES, is_paste
from pcmklog.ingest.files.records import is_filler, list_records
from pcmklog.lazy_regex import compile_lazily
from pcmklog.model import Event, Line
from pcmklog.parsers.software.facts import UNKNOWN, find_software
from pcmklog.parsers.software.meanings import read_service_line
from pcmklog.report.agent_lines import AgentLine, describe_cause, read_agent_line
from pcmklog.report.log_excerpt.lines import describe_answer
from pcmklog.report.log_excerpt.numbers import describe_numbers
from pcmklog.report.log_excerpt.paste_facts import (
    list_status_statements,
    name_operation,
    name_subject,
    summarize_events,
    summarize_status,
)
from pcmklog.report.log_excerpt.paste_implications import describe_effect, find_effect, list_implications
from pcmklog.report.narrative.keys.types import Paste, PasteLine
from pcmklog.rules.engine.patterns import ERROR_LEVELS
from pcmklog.rules.known.lines import read_short_input, resolve_proof
from pcmklog.rules.known.matching import Proof, Record
from pcmklog.state.host.commands.logged import SUDO
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.placement.history import map_oversized_cibs
from pcmklog.state.status.status_facts import list_status_facts
from pcmklog.store import Store
from pcmklog.words import NOBODY, format_iso

PACEMAKER = compile_lazily(r"pacemaker.*|crmd|pengine|cib|attrd|lrmd|stonith-ng")
SERIAL = compile_lazily(
    r"0x[0-9a-f]+|\b[0-9a-f]{12,}\b|\(\d+-\d+-\d+\)|\b(?:pid|duration\w*)[= ]\d+|(?:_\dof\d)?\[\d{3,}\]"
)
"""What differs between the repetitions of a line; other numbers may be nodes, results or settings."""
UNIT = compile_lazily(r"[\w@.-]+(?=\.service\b)")
CATALOG_LINE = compile_lazily(r"\s*(?:--|░░)(?! Boot | Reboot )(?P<subject> Subject: )?")
RESULTS = ("resource.failed", "resource.not_running", "resource.timed_out")
ECHOES = ("resource.unexpected_result", "resource.failure_recorded")
UNIT_ECHOES = ("unit.starting", "unit.failed", "unit.start_failed")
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
    event: Event | None = None
    is_apart: bool = False  # no tie to the cluster or a service is known
    service: str = ""  # if the line is from the log file of one

    @property
    def subject(self) -> str:
        return name_subject(self.event) if self.event else ""

    @property
    def owner(self) -> str:
        """The service that systemd speaks of, or else the program."""
        unit = UNIT.search(self.message) if self.record.program.startswith(("systemd", "(")) else None
        return unit[0] if unit else self.service or self.record.program

    @property
    def verdict(self) -> str:
        return self.answer.verdict if self.answer else ""

    @property
    def is_trouble(self) -> bool:
        return self.record.level in ALARMING or reports_trouble(self.message)

    @cached_property
    def effect(self) -> str:
        return find_effect(self.message)

    @property
    def statement(self) -> str:
        """The line in the form that the table of implications matches."""
        kind = f"command.{self.effect}" if self.effect else self.kind
        return f"{kind}|{self.record.program}: {self.message}"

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


def explain_paste(store: Store, answers: Sequence[LineAnswer], reports: Sequence[IncidentReport]) -> Paste | None:
    """Return the explanation of an excerpt; None if it was not pasted, or has no log line."""
    if not is_paste(store) or not (lines := [*_read_paste(store, answers)]):
        return None
    _set_apart(store, lines, reports)
    echoes = {*_find_echoes(lines)}
    gravest = _choose_gravest(store, [one for one in lines if one.record.proof not in echoes], reports)
    filler = {*_find_filler(store), *_find_implied(lines), *_find_service_routine(lines), *echoes}
    telling = [one for one in lines if one is gravest or not (one.record.proof in filler or _is_routine(one))] or lines
    service = next((line.service for line in lines if line.service), "")
    known = gravest.of_agent.meaning if gravest and gravest.of_agent else None
    status = [*summarize_status(store)]
    is_service_alone = bool(service) and not status and not any(line.event for line in lines)
    needs_step = is_service_alone or not reports
    step = gravest.of_agent.write_step_lines() if gravest and gravest.of_agent and needs_step else []
    statements = [*(one.statement for one in lines if not one.is_apart), *list_status_statements(store)]
    implied = list_implications(statements, has_unread_cib=bool(map_oversized_cibs(store)))
    requests = [one.request for one in implied if one.request]
    if service:
        requests.append(f"which node these lines of {service} are from, and what was last changed there")
    return {
        "quoted": [*_build_rows(store, lines, _group_repeats(telling), gravest)],
        "left_out": len(lines) - len(telling),
        "shows": summarize_events([one.event for one in lines if one.event and not one.is_apart]),
        "status": status,
        "implies": [one.text for one in implied if one.text],
        "ask_for": requests,
        "cannot_show": [*_list_open_questions(lines, has_status=bool(status))],
        "step": step[0] if len(step) == 1 else "",  # commands need the precautions of an incident's plan
        "service": service,
        "has_known_error": known is not None and bool(known.software) and known.is_deciding,
    }


def _group_repeats(lines: Sequence[_Pasted]) -> list[list[_Pasted]]:
    """Group a line, or a run of lines, that repeats at once; across other lines a count would falsify the order."""
    streams: dict[str | None, list[list[int]]] = {}
    keys = [*map(_identify_line, lines)]
    for at, line in enumerate(lines):
        groups = streams.setdefault(line.owner if line.is_apart else None, [])
        groups.append([at])
        seen = [keys[group[0]] for group in groups]
        for size in range(1, len(groups) // 2 + 1):
            if seen[-size:] == seen[-2 * size : -size]:
                for earlier, later in zip(groups[-2 * size : -size], groups[-size:], strict=True):
                    earlier.extend(later)
                del groups[-size:]
                break
    return [[lines[at] for at in group] for group in sorted(chain.from_iterable(streams.values()))]


def _identify_line(line: _Pasted) -> tuple[object, ...]:
    """Return what the repetitions of a line share."""
    record = line.record
    program = "" if PACEMAKER.fullmatch(record.program) else record.program
    if _compile_patterns("starts").search(line.message):
        return record.node, program, (record.ts or 0) // IMPLIED_S
    return record.node, program, SERIAL.sub("", line.message)


def _read_paste(store: Store, answers: Sequence[LineAnswer]) -> Iterator[_Pasted]:
    """Yield the log lines, and the errors among other text; those of several nodes in order of time."""
    records = [*_drop_catalog_text(read_short_input(store))]
    events = dict[Proof, Event](store.known([one.proof for one in records if isinstance(one.proof, int)]).items())
    logged = dict[Proof, str](
        (one.proof, one.message) for one in read_lines(store, None, -inf, inf) if not one.continues
    )
    of_services = {one.proof: read_service_line(one.text) for one in records}
    if not (events or logged or any(of_services.values()) or any(describe_line("", one.text) for one in records)):
        return
    further = set() if store.table("snapshot") else {*_find_further_lines(records, {*events, *logged})}
    stated = {fact.proof for fact in list_status_facts(store)}
    answered = {record.proof: answer for answer in answers for record in answer.records}
    has_several_nodes = len({record.node for record in records} - {None}) > 1
    if has_several_nodes and all(one.ts is not None for one in records if one.proof in events):
        records = sorted(records, key=lambda one: inf if one.ts is None else one.ts)
    for record in records:
        answer = answered.get(record.proof)
        if event := events.get(record.proof):
            yield _Pasted(record, event.text, event.kind, answer, event)
        elif found := of_services[record.proof]:
            yield _Pasted(record, found.message, "", answer, service=found.software.name)
        elif record.proof in logged:
            yield _Pasted(record, logged[record.proof], "", answer)
        elif record.proof in stated and not (answer and answer.verdict == "known"):
            continue
        elif answer or record.proof in further or describe_line("", record.text):
            yield _Pasted(record, record.text, "", answer)


def _drop_catalog_text(records: Sequence[Record]) -> Iterator[Record]:
    """Yield the records without the general explanations that `journalctl -x` adds from systemd's catalog."""
    is_in_catalog = False
    for record in records:
        line = CATALOG_LINE.match(record.text)
        is_in_catalog = line is not None and (is_in_catalog or line["subject"] is not None)
        if not is_in_catalog:
            yield record


def _find_further_lines(records: Sequence[Record], logged: set[Proof]) -> Iterator[Proof]:
    """Yield the lines that report trouble, or are indented below a log line; the rest may be somebody's mail."""
    is_in_record = False
    for record in records:
        is_in_record = record.proof in logged or (is_in_record and record.text[:1].isspace())
        if (is_in_record and record.text.strip()) or reports_trouble(record.text):
            yield record.proof


def _set_apart(store: Store, lines: Sequence[_Pasted], reports: Sequence[IncidentReport]) -> None:
    """Mark the lines of programs and units of which no line has a tie, unless nothing else would be left."""
    cited = {
        resolve_proof(store, proof) for one in reports for part in (one.root, *one.cause) for proof in part.evidence
    }
    resources = {one.subject for one in lines if one.kind.startswith("resource.")}
    resources |= {fact.name for fact in list_status_facts(store) if fact.subject == "resource"}
    words = {word for name in resources for word in (name, *re.split("[-_]", name))}
    tied = {one.owner for one in lines if one.record.proof in cited or one.owner in words or _has_tie(one)}
    if any(one.owner in tied and not _is_routine(one) for one in lines):
        for line in lines:
            line.is_apart = line.owner not in tied


def _has_tie(line: _Pasted) -> bool:
    """Return whether a line is of the cluster, of a service, of what they need, or of a change."""
    owner = line.owner
    if not owner or PACEMAKER.fullmatch(owner) or is_of_agent(owner) or find_software(owner) is not UNKNOWN:
        return True
    if line.verdict == "harmless" or _is_routine(line):
        return False
    if line.verdict in ("incident", "known") or _compile_patterns("tied_lines").search(f"{owner}: {line.message}"):
        return True
    if line.kind.startswith("unit."):
        return bool(NEEDED_UNIT.search(line.message) or describe_line("", line.record.text))
    return bool(line.kind or NEEDED_UNIT.search(owner) or describe_line("", line.record.text))


def _find_echoes(lines: Sequence[_Pasted]) -> Iterator[Proof]:
    """Yield the lines in which Pacemaker repeats a failure, and its calculations; also systemd's on another unit."""
    results, reasons = set(), set()
    failed = {(one.record.node, one.owner) for one in lines if one.is_apart and one.kind == "unit.main_exited"}
    for line in lines:
        is_of_failed = line.kind in UNIT_ECHOES and (line.record.node, line.owner) in failed
        if is_of_failed or line.kind == "transition.calculated":
            yield line.record.proof
        elif line.event and line.kind in (*RESULTS, *ECHOES):
            operation, reason = name_operation(line.event), line.event.fields.get("reason")
            is_repeated = (operation, reason) in reasons and line.kind == "resource.failure_recorded"
            if is_repeated or (line.kind in ECHOES and operation in results and not reason):
                yield line.record.proof
            reasons.add((operation, reason))
            if line.kind in RESULTS:
                results.add(operation)


def _find_implied(lines: Sequence[_Pasted]) -> Iterator[Proof]:
    """Yield the lines that announce what a later one reports as done."""
    implied_by = packaged.table(__package__, "paste.toml")["implied_by"]
    for at, line in enumerate(lines):
        if line.subject and line.kind in implied_by and line.record.ts is not None:
            later = (one for one in lines[at:] if one.kind in implied_by[line.kind])
            ends = (one.record for one in later if _is_same_work(one, line))
            if any(end.node == line.record.node and (end.ts or inf) <= line.record.ts + IMPLIED_S for end in ends):
                yield line.record.proof


def _is_same_work(first: _Pasted, second: _Pasted) -> bool:
    if not (first.event and second.event):
        return False
    keys = [name_operation(event) for event in (first.event, second.event)]
    return len({(name, task.replace("probe", "monitor"), node) for name, task, node in keys}) == 1


def _find_service_routine(lines: Sequence[_Pasted]) -> Iterator[Proof]:
    """Yield the lines of a service that report no trouble, if there are too many lines to quote all of them."""
    if len(lines) <= MAX_EXCERPT_LINES:
        return
    for line in lines:
        is_deciding = line.of_agent is not None and line.of_agent.meaning.is_deciding
        if line.service and not (line.is_trouble or line.answer or is_deciding):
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
    failed_units = {one.owner for one in lines if one.kind.startswith("unit.") and one.verdict == "incident"}
    has_failed_fencing = any(one.kind == "fencing.failed" for one in lines)

    def weigh(line: _Pasted) -> tuple[bool, ...]:
        record = line.record
        is_agent = is_of_agent(record.program)
        is_service = is_agent or find_software(line.owner) is not UNKNOWN or line.owner in failed_units
        is_other_unit = line.kind.startswith("unit.") and not (is_service or NEEDED_UNIT.search(line.message))
        is_tied = (bool(line.kind) and not is_other_unit) or is_agent or line.verdict == "incident"
        is_death = bool(_compile_patterns("deaths").search(line.message))
        is_reason = is_service and record.may_report_trouble and classify_reason(line.message) is not None
        return (
            has_failed_fencing and bool(_compile_patterns("fence_agent_errors").search(record.text)),
            record.proof in causes and line.is_trouble,
            line.of_agent is not None and line.of_agent.meaning.is_deciding,
            is_reason and line.is_trouble and line.owner in failed_units,
            is_death and (is_service or record.proof in roots),
            record.proof in roots and line.is_trouble,
            record.proof in roots,
            is_reason and line.is_trouble,
            is_tied and is_death,
            line.verdict == "known",
            is_tied and record.level in ERROR_LEVELS,
            is_tied and record.level in ALARMING and not _compile_patterns("usual_warnings").search(line.message),
        )

    candidates = (one for one in lines if one.verdict != "harmless" and not (one.is_apart or _is_routine(one)))
    gravest = max(candidates, key=weigh, default=None)
    return gravest if gravest and any(weigh(gravest)) else None


def _build_rows(
    store: Store, lines: Sequence[_Pasted], groups: Sequence[Sequence[_Pasted]], gravest: _Pasted | None
) -> Iterator[PasteLine]:
    times = sorted(line.record.ts for line in lines if line.record.ts is not None)
    since = None
    for group in groups:
        row, first = _build_row(store, group, gravest), group[0]
        if first.kind != "clock.stepped":
            row["pause_s"] = _measure_pause(times, since, first.record.ts)
        since = first.record.ts if first.is_apart else group[-1].record.ts
        yield row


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
        "is_apart": group[0].is_apart,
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
        if cause := describe_cause(agent):
            return cause
        if agent.meaning.means == "symptom" and (line.service or line.record.level in ERROR_LEVELS):
            return "Only a symptom: the reason is elsewhere."
        if agent.meaning.means == "noise" and line.service:
            return "This line says nothing about a failure."
    numbers = describe_numbers([line.message]) if line.is_trouble else ""
    kind = "" if _compile_patterns("plain_kinds").fullmatch(line.kind) else line.kind
    return f"{describe_line(kind, line.record.text) or describe_effect(line.effect)} {numbers}".strip()


def _list_open_questions(lines: Sequence[_Pasted], *, has_status: bool) -> Iterator[str]:
    for entry in () if has_status else packaged.table(__package__, "paste.toml")["open"]:  # a status may answer them
        kinds = [one.kind for one in lines if re.fullmatch(f"{entry['begins']}|{entry['ends']}", one.kind)]
        if kinds and re.fullmatch(entry["begins"], kinds[-1]):
            yield entry["text"]
    if any(line.service for line in lines) and not any(line.event for line in lines):
        yield "what the cluster did"
    programs = {one.service or one.record.program for one in lines} - {""}
    if programs and all(PACEMAKER.fullmatch(one) or is_of_agent(one) for one in programs):
        yield "what the system and the services logged"
    if len({one.record.node for one in lines} - {None, NOBODY}) == 1:
        yield "what other nodes logged"
    yield "what happened before them" if has_status else "what happened before and after them"
