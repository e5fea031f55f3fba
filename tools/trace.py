"""Show which code chose each cause, headline and step: `python -m tools.trace BUNDLE... [INCIDENT]`."""

import argparse
import re
import sys
from collections.abc import Iterator, Sequence
from pathlib import Path

from pcmklog.incidents.catalogue import Remedy
from pcmklog.incidents.causes.judging.judge import Verdict
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.failures.ranking import Telling
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.trace import Item, Recorder, get_recorder, start_trace
from pcmklog.model import PcmklogError
from pcmklog.pipeline import assemble_report, examine, explain
from pcmklog.query.examined import Examined
from pcmklog.report.data.types import Report
from pcmklog.report.narrative.clauses.claims import describe_claim
from pcmklog.report.privacy.redactor import Redactor
from pcmklog.report.wording import escape_controls
from pcmklog.rules.advice.plan import Action

WIDTH = 160


def trace_incidents(done: Examined) -> list[tuple[IncidentReport, Recorder]]:
    """Explain the incidents of a bundle, and return each report with its record."""
    stores = {part.name: part.store for part in done.parts} or {"": done.store}
    for store in stores.values():
        start_trace(store, [incident.id for incident in done.incidents])
    reports = explain(done).reports or ()
    return [(report, get_recorder(stores[report.cluster or ""], report.incident.id)) for report in reports]


def name_origin(claim: AnyClaim, recorder: Recorder) -> str:
    """Return the source of a claim of a report, or else the rule whose finding it cites; empty if there is none."""
    offer = recorder.find_offer(claim)
    return offer.source if offer else f"rule {claim.finding.code}" if claim.finding else ""


def write_trace(report: IncidentReport, recorder: Recorder) -> Iterator[str]:
    """Yield the offers by question, and then the origin of each part of the answer."""
    yield f"{report.incident.id}: root {report.root.id} {report.root.code}"
    asked = (*(offer.question for offer in recorder.offers), *(question for question, _ in recorder.passed_over))
    for question in sorted(dict.fromkeys(asked), key=lambda question: question is None):
        yield _name_question(question)
        for offer in (offer for offer in recorder.offers if offer.question == question):
            yield f"  {offer.source}  {_describe_item(offer.item)}"
            yield from [f"    dropped by {offer.dropped_by}"] if offer.dropped_by else ()
        yield from (f"  weighed: {_describe_loser(loser)}" for own, loser in recorder.passed_over if own == question)
    because = f", because {name_origin(report.main_cause, recorder)}" if report.main_cause else ""
    yield f"headline  {report.headline.finding.id} of {name_origin(report.headline, recorder)}{because}"
    yield from (f"impact    {type(claim).__name__} ({claim.basis})  {describe_claim(claim)}" for claim in report.impact)
    for claim, grade in zip(report.cause, report.grades, strict=True):
        yield from [f"{grade:9} {name_origin(claim, recorder)}"] if grade else ()
    yield from (f"step {n}    {', then '.join(action.origin)}" for n, action in enumerate(report.plan.actions, 1))


def write_remarks(report: Report, incident: str) -> Iterator[str]:
    """Yield the settings of an incident and of the whole bundle, and the planned work."""
    postmortem = report["postmortem"]
    for part in (*(entry for entry in postmortem["incidents"] if entry["id"] == incident), postmortem):
        for entry in part.get("reactions", ()):
            names = ", ".join(f"{setting['name']}={setting['value']}" for setting in entry.get("settings", ()))
            yield f"setting   {names}{' (minor)' if entry.get('is_minor') else ''}  {entry['text']}"
    for work in postmortem.get("planned_work", ()):
        yield f"work      {work['procedure']} {work['outcome']}{' (minor)' if work['is_minor'] else ''}  {work['text']}"


def _name_question(question: object) -> str:
    if question is None:
        return "Afterwards"
    finding = getattr(getattr(question, "subject", question), "finding", None)
    return f"{type(question).__name__} {finding.id} {finding.code}" if finding else repr(question)


def _describe_item(item: Item) -> str:
    if isinstance(item, Action):
        return f"step  {item.step.text}"
    if isinstance(item, Remedy):
        return f"remedy  {', '.join(item.entries) or item.step}"
    return f"{item.role}  {describe_claim(item)}"


def _describe_loser(loser: object) -> str:
    if isinstance(loser, Verdict):
        return f"{loser.change.kind} {loser.change.target}: {loser.refutation or loser.role}; {loser.ties}"
    return f"{loser.score} points: {loser.line.message}" if isinstance(loser, Telling) else repr(loser)


def main(arguments: Sequence[str] | None = None) -> int:
    """Print the trace, with secrets hidden.  The cache is not used."""
    parser = argparse.ArgumentParser(prog="python -m tools.trace", description=__doc__)
    parser.add_argument("words", nargs="+", metavar="BUNDLE", help="the last may be an incident; default: i1")
    words = parser.parse_args(arguments).words
    named = words.pop() if len(words) > 1 and re.fullmatch(r"i\d+", words[-1]) else None
    try:
        done = examine([*map(Path, words)])
    except PcmklogError as error:
        parser.exit(2, f"{error}\n")
    traced = {report.incident.id: (report, recorder) for report, recorder in trace_incidents(done)}
    if named and named not in traced:
        parser.exit(2, f"The bundle has no incident {named}.\n")
    incident, clean = named or "i1", Redactor(done.store)
    lines = [*map(clean.text, write_trace(*traced[incident]))] if traced else ["No incident"]
    done = done._replace(reports=[report for report, _ in traced.values()])
    lines += write_remarks(assemble_report(done, clean), incident)
    for line in lines:
        sys.stdout.write(escape_controls(line.replace("\n", " "))[:WIDTH] + "\n")
    return 0


if __name__ == "__main__":
    sys.exit(main())
