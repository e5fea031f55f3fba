"""A line is a symptom of a known problem.

## What it finds
In pasted text, a line that a known problem fits and that no other rule reports, such as the error of a command.
Beside another fault, the problem is named in the diagnosis of that one. An error of a tool or an exception of an agent
is quoted even if no problem fits it, and so is an error that the file of its service explains.

## Why it matters
The line is known to come with a bug or a wrong setup. One line seldom proves which: the report says how to confirm it.

## What to do
1. [reads] Run the check that the report names for each known problem. `pcmklog explain` with its name shows its
   sources.
"""

import re
from collections.abc import Container, Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import EPISODE_GAP_S
from pcmklog.ingest.files.cluster_talk import reports_trouble
from pcmklog.ingest.files.excerpts import is_excerpt, is_paste
from pcmklog.model import KNOWN_LINE, ONLY_QUOTED, Finding
from pcmklog.parsers.software.facts import find_software
from pcmklog.parsers.software.meanings import LineMeaning, list_meanings, read_service_line
from pcmklog.parsers.status import debug_start
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate, MergeRule, Origin
from pcmklog.rules.engine.lines import CONFIDENCE, MAX_QUOTED_CHARS, QUOTE_CONFIDENCE, shorten_quote
from pcmklog.rules.engine.suppress import explain_harmless
from pcmklog.rules.engine.tables import get_advice
from pcmklog.rules.known.errors import choose_copied_error, choose_error, find_exception, find_level
from pcmklog.rules.known.lines import match_short_input, read_short_input
from pcmklog.rules.known.matching import Proof, Record
from pcmklog.rules.known.speakers import name_speaker
from pcmklog.rules.known.table import Problem
from pcmklog.rules.known.wording import locate_wording
from pcmklog.state.resources.complaints import FAILURE_WORDS, is_reported_stopped
from pcmklog.store import Store
from pcmklog.words import NOBODY, PLACEHOLDER, clock

HEADER = compile_lazily(r"\d\d:\d\d:\d\d|\[\d+\]:")
TRACE_HEADER = compile_lazily(r"^\[\d+\]\{.*?\(\d+\) : ")  # of SAP HANA, up to the file and line of its source
TAG = compile_lazily(r"(?<!\S)(?P<program>[\w.-]+)(?:\((?P<resource>[^()\s]+)\))?\[\d+\]:\s+(?:[A-Z]+: )?")
CLAUSE_END = compile_lazily(r":,? |\[ |\] |ocf-exit-reason:")


@rule("SYS966", "known-problem", "error")
def known_problem(_store: Store) -> Iterator[Finding]:
    """Nothing; `detect_last` searches pasted text after all other rules."""
    return iter(())


def detect_last(store: Store, evidence: Container[Proof]) -> Iterator[Candidate]:
    """Report the worst line of a paste that no other detector has judged: a known error, another one, or a warning."""
    known = []
    for match in (one for one in match_short_input(store) if not one.is_harmless):
        troubled = (one for one in match.records if one.may_report_trouble or find_exception(one))
        records = tuple(one for one in troubled if not _is_excused(store, one))
        if records and not any(record.proof in evidence for record in match.records):
            known.append(_build_finding(store, match.problem, records))
    merge = MergeRule(by_any="fault", before_s=EPISODE_GAP_S, after_s=EPISODE_GAP_S)
    others = *_quote_unknown(store, evidence), *_quote_service_error(store, evidence), *_quote_ignored(store)
    for finding in sorted([*known, *others], key=lambda one: one.severity != "error"):
        yield Candidate(finding, Origin.LINE, merge)
    yield from _quote_copied_error(store, evidence)


def _quote_copied_error(store: Store, evidence: Container[Proof]) -> Iterator[Candidate]:
    """Yield the error from a service's log that was copied together with lines of the cluster."""
    error = choose_copied_error(store)
    if error is None or error.proof in evidence:
        return
    record = next(record for record in read_short_input(store) if record.proof == error.proof)
    # Only a known problem of that time replaces the error. A failed operation may have nothing to do with it.
    merge = MergeRule(before_s=300.0, after_s=5.0, any_node=True)
    yield Candidate(_report_error(record), Origin.LINE, merge)


def _quote_unknown(store: Store, evidence: Container[Proof]) -> Iterator[Finding]:
    """Yield an exception of an agent, or the error in the bare output of a tool, if no problem fits it."""
    if not is_excerpt(store):
        return
    matched = {record for match in match_short_input(store) for record in match.records}
    is_bare = not store.table("snapshot") and all(row.role == "text" for row in store.sources)
    is_bare &= not any(debug_start.BEGINS.match(one.text) for one in read_short_input(store))  # then it succeeded
    own = (one for one in read_short_input(store) if is_bare or (find_exception(one) and name_speaker(one.text)))
    error = choose_error([one for one in own if one not in matched and one.proof not in evidence])
    if error and (find_level(error) == "error" or not matched) and not _is_excused(store, error):
        yield _report_error(error)


def _report_error(error: Record) -> Finding:
    quote = shorten_quote(find_exception(error) or TRACE_HEADER.sub("", " ".join(error.text.split())))
    lead = "The output ends in an exception" if find_exception(error) else "The output reports"
    advice, explanation = "send-output", "No known problem fits this line."
    if line := read_service_line(error.text):
        lead, advice = f"The log of {line.software.name} reports", "send-cluster-log"
        explanation = "The log of a service does not show whether an operation of the cluster failed by this."
        quote = shorten_quote(" ".join(line.message.split()))
    return Finding(
        error.node,
        f"{lead}: {quote}.",
        at=error.ts,
        evidence=(error.proof,),
        severity=find_level(error) or "error",
        confidence=QUOTE_CONFIDENCE,
        quote=quote,
        explanation=explanation,
        advice=get_advice("SYS966", advice),
        variant=KNOWN_LINE,
    )


def _quote_service_error(store: Store, evidence: Container[Proof]) -> Iterator[Finding]:
    """Yield the first line of an agent or a service in a pasted log for which the file of that service has a cause."""
    if not is_paste(store):
        return
    matched = {record for match in match_short_input(store) for record in match.records}
    for record in read_short_input(store):
        tag = TAG.search(record.text)
        if not (tag and record.node and reports_trouble(record.text)) or record in matched:
            continue
        message = record.text[tag.end() :]
        meaning = next(list_meanings(find_software(tag["program"]), message, is_of_agent=False), None)
        if meaning is None or not (meaning.software and meaning.is_deciding) or _is_excused(store, record):
            continue
        if record.proof not in evidence:
            yield _report_meaning(record, tag, meaning)
        return


def _report_meaning(record: Record, tag: re.Match[str], meaning: LineMeaning) -> Finding:
    quote = shorten_quote(" ".join(record.text[tag.end() :].split()))
    values = {"resource": tag["resource"] or "the resource", **meaning.values}
    fix = meaning.entry.get("fix", "")
    is_complete = fix and {*PLACEHOLDER.findall(fix)} <= {"node", *values}
    return Finding(
        record.node,
        f"{tag['program']} on {record.node} logged at {clock(record.ts)}: {quote}.",
        at=record.ts,
        evidence=(record.proof,),
        severity="error" if meaning.is_own and find_level(record) != "warning" else "warning",  # or a client's fault
        confidence=QUOTE_CONFIDENCE,
        quote=quote,
        explanation="This is a known error of the service, although no operation is shown to have failed by it.",
        advice=f"1. {fix}" if is_complete else get_advice("SYS966", "send-cluster-log"),
        extra=values,
        variant=KNOWN_LINE,
    )


def _quote_ignored(store: Store) -> Iterator[Finding]:
    """Yield the first error of a command in a stop that its agent reported as done: something may be left behind."""
    errors = (one for one in store.events("process.said") if re.search(FAILURE_WORDS, one.text, re.IGNORECASE))
    if event := next((one for one in errors if is_reported_stopped(store, one)), None):
        quote = shorten_quote(event.fields.get("text") or event.text)
        title = f"An agent on {event.node} finished its stop at {clock(event.ts)}, although a command failed: {quote}."
        yield Finding(event.node, title, at=event.ts, evidence=(event.id,), severity="warning", variant=ONLY_QUOTED)


def _is_excused(store: Store, record: Record) -> bool:
    return isinstance(record.proof, int) and bool(explain_harmless(store, store.event(record.proof)))


def _quote_symptom(problem: Problem, line: str) -> str:
    """Return a message; from the clause with the symptom on if it has a header, or is too long for a title."""
    text = " ".join(line.split())
    begin, end = next(filter(None, (locate_wording(one.text, text) for one in problem.symptoms)), (0, 0))
    if end > MAX_QUOTED_CHARS or HEADER.search(text, 0, begin):
        text = text[max((found.end() for found in CLAUSE_END.finditer(text, 0, begin)), default=0) :]
    return shorten_quote(text if "[" in text else text.removesuffix(" ]"))


def _build_finding(store: Store, problem: Problem, records: tuple[Record, ...]) -> Finding:
    first = records[0]
    quote = _quote_symptom(problem, store.event(first.proof).text if isinstance(first.proof, int) else first.text)
    lead = "The input has a known error"
    is_guessed = first.node in (None, NOBODY) and not isinstance(first.proof, int) and first.program not in first.text
    if first.program and not is_guessed:  # from the name of a pasted file
        lead = f"{first.program} on {first.node or NOBODY} logged at {clock(first.ts)}"
    return Finding(
        first.node,
        f"{lead}: {quote}.",
        at=first.ts,
        evidence=tuple(record.proof for record in records),
        severity="warning" if find_level(first) == "warning" else "error",
        confidence=CONFIDENCE,
        quote=quote,
        variant=KNOWN_LINE,
    )
