"""Apply notes to an analysis, and read the resulting post-mortem."""

from copy import deepcopy
from functools import cache

from pcmklog import analyze, pipeline
from pcmklog.query.notes.conclude import conclude_notes
from pcmklog.query.notes.parse import parse_notes
from pcmklog.report import render
from pcmklog.report.notes.apply import lead_with_notes

RESULT = "alpha1 pacemaker-controld[65]: notice: Result of"
FAILURE = [
    (0, f"{RESULT} start operation for shopweb on alpha1: ok"),
    (60, f"{RESULT} monitor operation for shopweb on alpha1: error"),
    (65, f"{RESULT} start operation for shopweb on alpha1: error"),
]


def prepare(done, edit=None):
    """Return a function that applies notes to one analysis."""
    done = pipeline.explain(done)
    ours = analyze.build_report(done, page=False)
    for incident in ours["postmortem"]["incidents"] if edit else ():
        edit(incident)

    @cache
    def apply(notes):
        report = ours | {"postmortem": deepcopy(ours["postmortem"])}
        report["case_notes"] = conclude_notes(done, ours, parse_notes(notes))
        lead_with_notes(report, report["case_notes"])
        return report

    return apply


def write(report):
    return render(report, "postmortem")


def cut(postmortem, heading):
    return postmortem.partition(f"\n## {heading}\n\n")[2].partition("\n## ")[0].strip()


def list_warnings(report):
    return [warning["text"] for warning in report["case_notes"]["warnings"]]


def list_fields(notes):
    return [(field.label, field.text) for section in parse_notes(notes) for field in section.fields]
