"""Build the prompt of `pcmklog ask`, and the sentences on what it gives away."""

from typing import NamedTuple, cast

from pcmklog import pipeline
from pcmklog.analyze import SUMMARY_WIDTH
from pcmklog.model import Section
from pcmklog.privacy.standins import StandIns
from pcmklog.query.evidence.select import choose_subject, write_evidence
from pcmklog.query.evidence.text import fit_evidence, render_evidence
from pcmklog.query.evidence.types import EvidenceLists
from pcmklog.query.examined import Examined
from pcmklog.query.notes import disclosure
from pcmklog.query.notes.draft import write_prompt
from pcmklog.report.data.types import Report
from pcmklog.report.privacy.redaction import Redaction
from pcmklog.report.privacy.redactor import Redactor
from pcmklog.report.text.full_text import render
from pcmklog.timeline import Wanted
from pcmklog.words import shown_in


class PromptRequest(NamedTuple):
    """What is asked about an incident, a finding or a time range, and how much evidence may be sent."""

    question: str
    subject: str | None
    window: Wanted | None
    size: int
    application_lines: bool


class Prompt(NamedTuple):
    """The text for the model, the heading of its notes, and what the user should know before it is sent."""

    text: str
    heading: str
    disclosures: list[str]


def build_prompt(done: Examined, standins: StandIns | None, request: PromptRequest) -> Prompt:
    """Return a prompt without secrets; it has the true names if there are no `standins`."""
    store = done.store
    redaction = Redaction(store, standins, done.bundle.name) if standins else None
    clean = Redactor(store, redaction)
    with shown_in(store.zone):
        found, report = _select_evidence(done, request)
        shown: EvidenceLists = clean(found)
        question = clean.text(request.question)
        summary = render(cast("Report", clean.report(report)), width=SUMMARY_WIDTH, details=True)
        shown = {**shown, "summary": summary}
        evidence = render_evidence(shown, request.size)
        applications = disclosure.list_applications(store, found, fit_evidence(shown, request.size, "BUNDLE"), report)
    sentences = [*disclosure.describe_kept_names(redaction, f"{evidence}\n{question}")] if redaction else []
    sentences += disclosure.describe_applications(applications, only_evidence=not request.application_lines)
    text = write_prompt(evidence, shown["heading"], question, store.zone.name)
    return Prompt(text, shown["heading"], sentences)


def _select_evidence(done: Examined, request: PromptRequest) -> tuple[EvidenceLists, Section]:
    """Return the lists and the report for their summary, still unmasked: a line is judged by its true file."""
    choice = choose_subject(done, request.subject, request.window)
    choice = choice._replace(done=pipeline.explain(choice.done))
    found = write_evidence(done, choice)
    assembled, _ = pipeline.assemble_in_steps(
        choice.done, None, application_lines=request.application_lines, stories=False
    )
    report: Section = dict(assembled)
    if not request.application_lines:
        found = disclosure.drop_application_lines(done.store, found, report)
    return found, report
