"""Build the account of an excerpt: each line with its meaning, the outcome, and what is missing."""

import re
from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Sequence

from pcmklog.common import packaged
from pcmklog.database.rows import group_rows
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.report.data.collecting import request_all_logs
from pcmklog.report.data.lines.applications import LineFilter
from pcmklog.report.data.postmortem.types import CollectionRequest, LineAccount, Paste, PasteLine, PasteOutcome
from pcmklog.report.log_excerpt.folding import STATUS_XML, fold_repeats, select_shown
from pcmklog.report.log_excerpt.key_line import choose_gravest, set_apart
from pcmklog.report.log_excerpt.lines import ExcerptAnalysis
from pcmklog.report.log_excerpt.meanings import describe_meaning, describe_status_xml
from pcmklog.report.log_excerpt.outcome import Outcome, judge_excerpt
from pcmklog.report.log_excerpt.paste_facts import name_operation, summarize_events, summarize_status
from pcmklog.report.log_excerpt.reading import ExcerptLine, compile_patterns, read_excerpt_lines, sort_by_time
from pcmklog.rules.known.lines import resolve_proof
from pcmklog.rules.known.matching import Proof
from pcmklog.state.questions.answers import REQUEST_AFTER_S
from pcmklog.state.status.status_facts import Stated, list_status_facts
from pcmklog.store import Store
from pcmklog.words import NOBODY, format_iso

EXCERPT_PAUSE_S = 60.0  # a longer pause between two lines is printed
UNFINISHED_STOP = "Pacemaker requested this stop. The input ends without a result for it."
EXCERPT_REQUEST_BEFORE_S = 3600.0  # before the first line, from which logs are requested
EXCERPT_PERIOD_S = 31 * 86400.0  # from the key line, within which logs are requested


def account_for_lines(store: Store, analysis: ExcerptAnalysis) -> LineAccount | None:
    """Return the lines of a short input with their meanings, but draw no conclusion from them."""
    pasted = read_excerpt_lines(store, analysis.answers)
    shown = select_shown(pasted, _list_cited(store, analysis), has_details=is_excerpt(store))
    if not shown:
        return None
    lines = sort_by_time(shown)
    set_apart(store, lines, analysis.reports)
    gravest = choose_gravest(store, lines, analysis.reports) if analysis.reports else None
    return {
        "quoted": [*_build_rows(store, shown, gravest, pasted)],
        "left_out": len(pasted) - len(shown),
        "collect": _request_logs(store, pasted, gravest),
    }


def explain_paste(store: Store, analysis: ExcerptAnalysis, may_quote: LineFilter) -> Paste | None:
    """Return the account of an excerpt; None if it has nothing but configuration."""
    pasted = read_excerpt_lines(store, analysis.answers)
    shown = select_shown(pasted, _list_cited(store, analysis), has_details=True)
    if not shown:
        return None
    lines = sort_by_time(shown)
    set_apart(store, lines, analysis.reports)
    outcome = judge_excerpt(store, lines, analysis.findings, analysis.open_lines)
    gravest = choose_gravest(store, lines, analysis.reports)
    if outcome.failures and gravest and gravest.is_symptom:
        gravest = outcome.line
    related = [line for line in lines if not line.is_apart]
    status = [*summarize_status(store)]
    service = next((line.service for line in pasted if line.service), "")
    is_service_alone = bool(service) and not status and not any(line.event for line in lines)
    return {
        "quoted": [*_build_rows(store, shown, gravest, pasted)],
        "left_out": len(pasted) - len(shown),
        "outcome": _serialize_outcome(store, outcome, may_quote),
        "shows": summarize_events([line.event for line in related if line.event]),
        "status": status,
        "implies": [],
        "ask_for": [f"which node these lines of {service} are from, and what was last changed there"]
        if service
        else [],
        "collect": _request_logs(store, pasted, gravest),
        "cannot_show": [*_list_open_questions(lines, has_status=bool(status))],
        "step": _write_step(gravest) if is_service_alone or not analysis.reports else "",
        "service": service,
        "has_known_error": _is_known_error(gravest),
    }


def _list_cited(store: Store, analysis: ExcerptAnalysis) -> set[Proof]:
    return {resolve_proof(store, proof) for finding in analysis.findings for proof in finding.evidence}


def _write_step(line: ExcerptLine | None) -> str:
    """Return the step for a line of a service, unless it has commands, which need the precautions of a plan."""
    step = line.of_agent.write_step_lines() if line and line.of_agent else []
    return step[0] if len(step) == 1 else ""


def _is_known_error(line: ExcerptLine | None) -> bool:
    if line is None or line.of_agent is None:
        return False
    return bool(line.of_agent.meaning.software) and line.of_agent.meaning.is_deciding


def _serialize_outcome(store: Store, outcome: Outcome, may_quote: LineFilter) -> PasteOutcome:
    line = outcome.line
    if line is None or not may_quote(store.evidences([line.place])[0][0]._asdict()):
        return {"kind": outcome.kind, "quote": ""}
    program = line.service or line.record.program
    is_named = line.record.ts is not None and program in line.record.text  # and not guessed from the wording
    return {"kind": outcome.kind, "quote": f"{program}: {line.message}" if program and is_named else line.message}


def _list_relevant_times(store: Store, lines: Sequence[ExcerptLine], gravest: ExcerptLine | None) -> list[float]:
    """Return the times of the log lines, or else of the status output, except those of another period."""
    times = [line.record.ts for line in lines if line.record.ts is not None]
    times = times or [fact.at for fact in list_status_facts(store) if fact.at is not None]
    if not times:
        return []
    centre = max(times)
    if gravest and gravest.record.ts is not None and gravest.kind != "clock.stepped":
        centre = gravest.record.ts
    return [at for at in times if abs(at - centre) <= EXCERPT_PERIOD_S]


def _request_logs(store: Store, lines: Sequence[ExcerptLine], gravest: ExcerptLine | None) -> CollectionRequest | None:
    times = _list_relevant_times(store, lines, gravest)
    step = (
        request_all_logs(store, min(times) - EXCERPT_REQUEST_BEFORE_S, max(times) + REQUEST_AFTER_S)
        if times
        else request_all_logs(store)
    )
    if step is None:
        return None
    return {"text": f"To collect the logs, run the following on {step.on}:", "commands": [*step.commands]}


def _build_rows(
    store: Store, lines: Sequence[ExcerptLine], gravest: ExcerptLine | None, pasted: Sequence[ExcerptLine]
) -> Iterator[PasteLine]:
    facts = group_rows(list_status_facts(store), "proof")
    times = _map_times_by_file(pasted)
    unfinished = _find_unfinished_stop(pasted)
    previous: ExcerptLine | None = None
    for group in fold_repeats(lines):
        first, last = group[0], group[-1]
        if unfinished in group:
            meaning = UNFINISHED_STOP
        elif STATUS_XML.match(first.record.text):
            meaning = describe_status_xml(_select_next_status(store, first))
        else:
            meaning = describe_meaning(first, facts.get(first.place, ()), is_aside=gravest is not None)
        yield {
            "evidence": store.evidences([first.place], first.record.node)[0][0]._asdict(),
            "node": None if first.record.node == NOBODY else first.record.node,
            "at": format_iso(first.record.ts),
            "until": format_iso(last.record.ts),
            "count": len(group),
            "pause_s": _measure_pause(previous, first, times.get(first.place.source, [])),
            "meaning": meaning,
            "mark": "harmless" if first.verdict == "harmless" else "",
            "is_gravest": gravest in group,
            "is_apart": first.is_apart,
        }
        previous = last


def _select_next_status(store: Store, root: ExcerptLine) -> list[Stated]:
    """Return the facts of the status output that begins with a line."""
    source, number = root.place.source, root.place.line
    later = [fact for fact in list_status_facts(store) if fact.proof.source == source and fact.proof.line >= number]
    first = min(later, key=lambda fact: fact.proof.line, default=None)
    return [fact for fact in later if first and fact.snapshot == first.snapshot]


def _map_times_by_file(lines: Sequence[ExcerptLine]) -> dict[int, list[float]]:
    times: dict[int, list[float]] = {}
    for line in lines:
        if line.record.ts is not None:
            times.setdefault(line.place.source, []).append(line.record.ts)
    return {source: sorted(own) for source, own in times.items()}


def _find_unfinished_stop(lines: Sequence[ExcerptLine]) -> ExcerptLine | None:
    """Return the last request for an operation, if it is a local stop and no line has the result of a stop."""
    request = next((line for line in reversed(lines) if line.kind == "resource.action_sent"), None)
    if request is None or request.event is None:
        return None
    resource, task, node = name_operation(request.event)
    if task != "stop" or node != request.record.node:
        return None
    results = (line.event for line in lines if compile_patterns("operation_ends").fullmatch(line.kind))
    has_result = any(name_operation(event)[:2] == (resource, task) for event in results if event)
    return None if has_result else request


def _measure_pause(previous: ExcerptLine | None, line: ExcerptLine, times: Sequence[float]) -> int:
    """Return the gap between two adjacent lines of a file; 0 if it is short, or if the clock was set."""
    if previous is None or previous.place.source != line.place.source:
        return 0
    since = previous.record.ts
    if since is None or line.record.ts is None or line.kind == "clock.stepped":
        return 0
    if bisect_right(times, since) < bisect_left(times, line.record.ts):  # a line from that time is somewhere else
        return 0
    pause = line.record.ts - since
    return round(pause) if pause >= EXCERPT_PAUSE_S else 0


def _list_open_questions(lines: Sequence[ExcerptLine], *, has_status: bool) -> Iterator[str]:
    if not has_status:  # a status may answer them
        yield from _list_open_ends(lines)
    if any(line.service for line in lines) and not any(line.event for line in lines):
        yield "what the cluster did"


def _list_open_ends(lines: Sequence[ExcerptLine]) -> Iterator[str]:
    is_order_known = len({line.place.source for line in lines if line.event and line.record.ts is None}) <= 1
    for entry in packaged.table(__package__, "paste.toml")["open"]:
        kinds = [line.kind for line in lines if re.fullmatch(f"{entry['begins']}|{entry['ends']}", line.kind)]
        last_kinds = kinds[-1:] if is_order_known else kinds
        if kinds and all(re.fullmatch(entry["begins"], kind) for kind in last_kinds):
            yield entry["text"]
