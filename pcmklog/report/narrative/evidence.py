"""List the cited facts that support the cause of an incident, or else show its first failure."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace
from pathlib import PurePosixPath

from pcmklog.incidents.cited_events import cite_finding
from pcmklog.incidents.claims import AnyClaim, concluded, observed
from pcmklog.incidents.conclusions import describe_grounds
from pcmklog.incidents.grades import ACTS, is_symptom
from pcmklog.incidents.main_cause import name_cause
from pcmklog.model import Evidence, Line
from pcmklog.report import wording
from pcmklog.report.narrative import findings
from pcmklog.report.narrative.cause import find_error, list_causes
from pcmklog.report.narrative.chain import list_acts
from pcmklog.report.narrative.claims import word_claim
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.lengths import spell_duration
from pcmklog.report.narrative.prose import add_citation, cite, compose, quote_line, say, unmarked
from pcmklog.report.narrative.types import Prose
from pcmklog.report.postmortem.types import Waterfall, WaterfallSequence, WaterfallStep
from pcmklog.words import NOBODY, clock

MAX_FACTS = 5
BOOT = "system.booted"  # the kind of event
SAME_END = 32  # characters with which a message ends in each of the logs that have it
CONFIRMATIONS = ("first use", "peer", "repaired", "worked without", "corrected")  # grounds that compare with a good run
PACEMAKER_START, UNIT_START = "pacemakerd started", "start of {}"  # steps of a waterfall

SECTION_HEADER = re.compile(r"\[\w+\]")


def list_evidence(case: IncidentContext, waterfall: Waterfall | None) -> list[Prose]:
    """Return the facts, each line once: the cause first, then the failure, and last the comparison with a good run."""
    facts: dict[object, Prose] = {}
    order = [*_compare_boots(case, waterfall)]
    for claim in _list_proven(case):
        is_covered = bool(order) and isinstance(claim, concluded.UnitStartedLate)
        for line, sentence in () if is_covered else _word_proofs(case, claim):
            facts.setdefault((line.node, line.text.strip()[-SAME_END:]), sentence)
    sentences = [*order[:1], *_describe_root(case), *facts.values()][: MAX_FACTS - len(order[1:])]
    return [*sentences, *order[1:], *_confirm_cause(case)]


def quote_deciding_error(case: IncidentContext) -> Prose:
    """Return the message in which a program reported the established cause; nothing if there is none."""
    errors = (
        claim for claim in case.report.cause if isinstance(claim, observed.ProgramLogged) and claim.role == "cause"
    )
    error: AnyClaim | None = next(errors, None) if case.cause else None
    if error is not None and error is case.cause and not name_cause(error):  # the cause and the chain already quote it
        return []
    if error is None and case.cause and concluded.is_divergence(case.cause):  # its line is the daemon's message
        error = case.cause
    headline = case.report.headline.finding
    if error is None and case.cause and headline.quote and not (headline.operation or headline.is_of_line):
        error = cite_finding(headline)  # a daemon has logged why it gave up
    return next((sentence for _, sentence in _word_proofs(case, error)), []) if error else []


def _describe_root(case: IncidentContext) -> Iterator[Prose]:
    """Yield the title of the finding that a conclusion restates, because only that has the values of its settings."""
    cause = case.cause
    if not isinstance(cause, concluded.Concluded | observed.RuleStates) or concluded.is_divergence(cause):
        return
    finding = cause.finding or case.report.root
    is_fault = isinstance(cause, observed.RuleStates) or not is_symptom(finding)
    if is_fault and not finding.operation and findings.word_lesson(finding, "event"):
        yield add_citation(findings.word_title(finding, has_quote=False), case.locate_event(finding)[1])


def _list_proven(case: IncidentContext) -> Iterator[AnyClaim]:
    report = case.report
    yield from list_acts(case)
    errors = [claim for claim in report.cause if isinstance(claim, observed.ProgramLogged) and claim.role == "cause"]
    quoted = {claim.evidence for claim in errors}
    yield from (claim for claim in list_causes(case) if claim.evidence not in quoted)
    yield from (claim for claim in errors[:1] if claim is not find_error(case))
    yield from (claim for claim in errors[1:2] if not (claim.is_symptom or _is_repeat(claim, errors[0], case.cause)))
    if not errors or case.cause is None:
        yield cite_finding(case.first_failure)
    if not errors:
        yield from map(cite_finding, case.path[1:][-2:])


def _is_repeat(error: observed.ProgramLogged, first: observed.ProgramLogged, cause: AnyClaim | None) -> bool:
    """Return whether a second message adds little: the first is the cause, or both give the same reason."""
    return first is cause or error.quote.rpartition(": ")[2] == first.quote.rpartition(": ")[2]


def _word_proofs(case: IncidentContext, claim: AnyClaim) -> Iterator[tuple[Evidence, Prose]]:
    is_event = isinstance(claim, observed.Found) and claim.role != "cause" and claim.finding is not case.path[0]
    line = case.locate_event(claim.finding)[1] if is_event and claim.finding else case.report.find_line(claim)
    if line is None:
        return
    if isinstance(claim, (*ACTS, observed.ProgramLogged)):
        yield line, add_citation(word_claim(claim, line), line)
        return
    if isinstance(claim, concluded.EffectStands) and line.line <= 1:  # only the time of the file shows the change
        return
    if line.text.rstrip().endswith("{") or SECTION_HEADER.fullmatch(line.text.strip()):  # such a line shows no value
        return
    yield line, _describe_proof(case, claim, line) or _quote_proof(case, line)
    proofs = claim.finding.evidence if isinstance(claim, observed.Found) else claim.evidence
    for proof in proofs[1:2]:
        is_comparison = isinstance(proof, Line) and (other := case.report.read_line(proof)) and other.node != line.node
        if is_comparison and other:
            yield other, _quote_proof(case, other)


def _describe_proof(case: IncidentContext, claim: AnyClaim, line: Evidence) -> Prose:
    """Return what a line shows, if its own text would not tell the reader; otherwise nothing."""
    if isinstance(claim, observed.Found) and (sentence := findings.word_lesson(claim.finding, "proof")):
        return add_citation(sentence, line)
    ids = [proof for proof in claim.evidence[:1] if isinstance(proof, int) and case.report.read_line(proof) == line]
    for event in case.store.known(set(ids)).values():
        if event.kind == BOOT and line.node not in (None, NOBODY):
            boot = compose("The log of `<node>` shows a new boot at <time>", node=line.node or "", time=clock(event.ts))
            return add_citation(boot, line)
    return []


def _quote_proof(case: IncidentContext, line: Evidence) -> Prose:
    source = next((row for row in case.store.sources if row.path == line.file), None)
    node = line.node if line.node != NOBODY else None
    if source and source.role in ("config", "binary") and source.format != "journal":
        is_cib = line.text.lstrip().startswith("<") and PurePosixPath(line.file).name != "cluster.conf"
        place = ["The CIB"] if is_cib else compose("`<file>`", file=PurePosixPath(line.file).name)
        template = "<place> on `<node>` contains <message>" if node and not is_cib else "<place> contains <message>"
        return add_citation(compose(template, place=place, node=node or "", message=quote_line(line)), line)
    is_log = source is None or source.role == "log" or source.format == "journal"
    if node:
        template = "`<node>` logged <message>" if is_log else "A file from `<node>` contains <message>"
    else:
        template = "The input contains <message>"
    return add_citation(compose(template, node=node or "", message=quote_line(line)), line)


def _confirm_cause(case: IncidentContext) -> Iterator[Prose]:
    """Yield the comparisons with good runs that the cause has passed."""
    for claim in list_causes(case)[:1]:
        if grounds := tuple(ground for ground in claim.grounds if ground.kind in CONFIRMATIONS):
            yield unmarked(describe_grounds(replace(claim, grounds=grounds)))


def _compare_boots(case: IncidentContext, waterfall: Waterfall | None) -> Iterator[Prose]:
    """Yield when Pacemaker and a late unit started, in the failed boot and then in a good one."""
    cause = case.cause
    if not (isinstance(cause, concluded.UnitStartedLate) and waterfall):
        return
    if (failing := _find_starts(waterfall["failing"], cause.unit)) is None:
        return
    pacemaker, unit = failing
    template = "Pacemaker started at <first><cited>, but `<unit>` was not ready until <then><also>"
    times = {"first": _format_time(pacemaker), "then": _format_time(unit)}
    yield say(template, times, cited=_cite_step(pacemaker), also=_cite_step(unit), unit=cause.unit)
    good = waterfall["good"]
    if good and (starts := _find_starts(good, cause.unit)):
        pacemaker, unit = starts
        lead = wording.measure_seconds(unit["at"], pacemaker["at"]) or 0.0
        template = "In a good boot of `<node>`, `<unit>` was ready<cited> <length> before Pacemaker started<also>"
        values = {"node": good["node"], "unit": cause.unit, "length": spell_duration(lead)}
        if lead > 0:
            yield say(template, values, cited=_cite_step(unit), also=_cite_step(pacemaker))


def _find_starts(sequence: WaterfallSequence, unit: str) -> tuple[WaterfallStep, WaterfallStep] | None:
    steps = {step["step"]: step for step in sequence["steps"]}
    pacemaker, own = steps.get(PACEMAKER_START), steps.get(UNIT_START.format(unit))
    return (pacemaker, own) if pacemaker and own else None


def _format_time(step: WaterfallStep) -> str:
    at = wording.parse_utc_time(step["at"])
    return clock(at.timestamp() if at else None)


def _cite_step(step: WaterfallStep) -> Prose:
    line = step["evidence"]
    return cite(Evidence(*(line[key] for key in Evidence._fields))) if line else []
