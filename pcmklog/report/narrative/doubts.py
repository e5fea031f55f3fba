"""Write the part "Not established": the possible causes, what was only inferred, and what the bundle lacks."""

import shlex
from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.incidents.claims import AnyClaim, concluded, observed
from pcmklog.model import Evidence
from pcmklog.report.narrative import findings
from pcmklog.report.narrative.claims import word_claim, word_link, word_unit
from pcmklog.report.narrative.clauses.claims import describe_claim
from pcmklog.report.narrative.clauses.conclusions import describe_grounds
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.laws import Statement, list_quotations, settle
from pcmklog.report.narrative.prose import (
    add_citation,
    command,
    drop_repeats,
    join_sentences,
    make_sentence,
    say,
    unmarked,
)
from pcmklog.report.narrative.types import Prose
from pcmklog.rules.advice.arguments import is_valid

MAX_SUSPECTS, MAX_OPEN_FAILURES = 3, 2
UNCERTAIN_TIMES = ("typed then", "undated")  # grounds of a cause
SUSPECT_ROLES = ("cause", "candidate", "before", "clue")


def list_doubts(case: IncidentContext) -> list[Prose]:
    """Return the sentences on what remains open about an incident, apart from its possible causes."""
    sentences = [*_describe_inference(case), *_describe_open_failures(case)]
    if case.cause is None:
        sentences += _describe_search(case)
    return drop_repeats(sentences)


def _describe_inference(case: IncidentContext) -> Iterator[Prose]:
    """Yield what an established cause rests on, if no line states it."""
    if case.cause is None:
        return
    yield from _describe_inferred_unit(case.cause)
    kinds = {ground.kind for ground in case.cause.grounds}
    if "only" in kinds:
        yield ["The cause is inferred from the timing, and no other logged change explains the failure."]
    if uncertain := tuple(ground for ground in case.cause.grounds if ground.kind in UNCERTAIN_TIMES):
        yield unmarked(describe_grounds(replace(case.cause, grounds=uncertain)))


def _describe_inferred_unit(cause: AnyClaim) -> Iterator[Prose]:
    """Yield that no line states the link between a unit and the failure, and the command that would confirm it."""
    if isinstance(cause, concluded.UnitOutOfOrder) and cause.inferred_from:
        provided = "`<thing>`" if cause.thing else "<service>"
        values = {"thing": cause.thing, "service": cause.service, "basis": cause.inferred_from}
        lack: Prose = [] if cause.has_file else ["The bundle does not contain the unit file."]
        template = f"That <unit> provides {provided} is inferred from <basis> and from the timing"
        inference = say(template, values, unit=word_unit(cause.unit))
        yield join_sentences([lack, inference, _name_confirmation(cause.unit)])


def _name_confirmation(unit: str) -> Prose:
    if not is_valid("unit", unit):  # an older systemd logs only the description
        return []
    return say("To confirm it, run <text>", text=command(f"systemctl cat {shlex.quote(unit)}"))


def _describe_open_failures(case: IncidentContext) -> Iterator[Prose]:
    """Yield the failures that an established cause does not explain."""
    report = case.report
    if case.cause is None:
        return
    failures = [*report.open_failures, *report.relapses][:MAX_OPEN_FAILURES]
    if report.open_trigger:
        failures.insert(0, report.open_trigger.finding)
    for failure in failures:
        yield say("The cause of one failure was not found: <event>", event=findings.name_event(failure))


def _describe_search(case: IncidentContext) -> Iterator[Prose]:
    """Yield why the cause was not found, if the analysis or the logs are incomplete."""
    diagnosis = case.report.diagnosis
    if diagnosis is None:
        return
    if diagnosis.is_incomplete:
        yield ["The analysis is incomplete, so the logs may show a cause that was not found."]
    elif (searched := diagnosis.nothing_found) and (searched.gap or not searched.has_logs):
        yield make_sentence(unmarked(describe_claim(searched)))


def list_possible_causes(case: IncidentContext) -> list[Prose]:
    """Return the candidates that the logs support, without the changes that the comparisons show."""
    report = case.report
    is_partly_open = report.open_trigger or report.open_failures or isinstance(case.cause, observed.Found)
    suspects = [claim for claim in report.select_graded("suspect") if claim.family != concluded.NOT_RULED_OUT]
    if case.cause is not None and not is_partly_open:
        # A late unit can explain why the thing that the cause mentions was missing.
        suspects = [claim for claim in suspects if isinstance(claim, concluded.UnitOutOfOrder)]
    compared = {lead.proof for lead in report.comparison.changes} if report.comparison else set()
    suspects = [claim for claim in suspects if compared.isdisjoint(claim.evidence[:1])]
    sentences = []
    for claim in list_suspects([claim for claim in suspects if not _is_only_near(claim)]):
        sentence = word_suspect(claim, report.find_line(claim))
        sentences.append(settle(case, Statement(sentence, list_quotations(sentence, claim.evidence))))
    return drop_repeats(sentences)


def _is_only_near(claim: AnyClaim) -> bool:
    """Return whether nothing but its time links a message to the failure."""
    return isinstance(claim, observed.ProgramLogged) and (claim.basis == "same time" or claim.role == "clue")


def list_suspects(claims: Sequence[AnyClaim]) -> list[AnyClaim]:
    """Return the best of some possible causes.  The usual reasons for one symptom count as one."""
    concluded_from = {claim.evidence for claim in claims if claim.role != "before"}
    suspects = [claim for claim in claims if claim.role != "before" or claim.evidence not in concluded_from]
    usual = sum(claim.family == concluded.NOT_RULED_OUT for claim in suspects)
    return sorted(suspects, key=_rank_suspect)[: max(MAX_SUSPECTS, usual)]


def _rank_suspect(claim: AnyClaim) -> tuple[int, bool]:
    is_weak = claim.family == concluded.NOT_RULED_OUT or isinstance(claim, observed.HostRecorded)
    return SUSPECT_ROLES.index(claim.role or "clue"), is_weak


def word_suspect(claim: AnyClaim, line: Evidence | None) -> Prose:
    """Return a possible cause, for a list whose introduction says that it is not proven."""
    sentence = add_citation(word_claim(claim, line), None if claim.family == concluded.NOT_RULED_OUT else line)
    if isinstance(claim, concluded.EffectStands):
        return join_sentences([sentence, word_link(claim)])
    return sentence
