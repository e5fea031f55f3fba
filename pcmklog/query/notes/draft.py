"""Write notes to fill in: a draft for a person, and instructions for a language model."""

from __future__ import annotations

from importlib.resources import files

from pcmklog.report.facts import Report
from pcmklog.report.postmortem.anchors import write_heading
from pcmklog.report.postmortem.types import select_entries
from pcmklog.report.wording import flatten_text

MAX_INCIDENTS = 30
FIELDS = ("Summary:", "Impact:", "Cause:", "Evidence:", "Rejected:", "Now:", "Fix:", "Prevent:", "Action:", "Timeline:")
HELP = (
    "Fill in what you know, then run: pcmklog analyze BUNDLE --notes FILE",
    "Keep the headings.  Empty fields and these comments are ignored; a label may be repeated.",
    'Evidence: a1/messages:88213 "released bond slave ens1"',
    "Timeline: 14:20 the customer called",
    "Rejected: why the cause that pcmklog names is wrong; the customer's post-mortem does not show this",
    'Summary, Impact and Cause replace those of pcmklog.  Begin a mere suspicion with "Not established".',
    "Now restores the service, Fix removes the cause, Prevent avoids a repeat; Action is what was done already.",
    "Your steps replace those of pcmklog, and your Cause its prevention, unless it had found a cause too.",
)
QUESTION = "What failed, why, and what should be done?"


def write_draft(report: Report) -> str:
    """Return a section for each incident, with what the rules found as comments."""
    findings = {row["id"]: row for row in report["findings"]}
    told = {incident["id"]: incident for incident in report["postmortem"]["incidents"]}
    lines = [*map(_write_comment, HELP), "", "Author:"]
    for row in report["incidents"][:MAX_INCIDENTS]:
        incident = told.get(row["id"])
        causes = select_entries(incident, "cause") if incident else []
        ours = [incident["title"]["text"] if incident else row["title"]]
        ours += (f"Cause: {entry['text']} {entry['quote']}" for entry in causes)
        lines += ("", f"## {write_heading(findings[row['headline']])}")
        lines += (*(_write_comment(f"pcmklog: {text}") for text in ours), *FIELDS)
    if len(report["incidents"]) > MAX_INCIDENTS:
        lines += ("", _write_comment("There are more incidents; choose them with --around or --since."))
    return "\n".join((*lines, *(() if report["incidents"] else FIELDS), ""))


def write_prompt(evidence: str, heading: str, question: str = "") -> str:
    """Return the evidence between instructions; each of its lines is marked, so that none can pass for one of them."""
    template = files(__package__).joinpath("prompt.txt").read_text("utf-8")
    marked = "\n".join(f"| {line}".rstrip() for line in evidence.splitlines())
    return template.format(
        evidence=marked, heading=heading or "Conclusion", question=flatten_text(question) or QUESTION
    )


def _write_comment(text: str) -> str:
    return f"<!-- {flatten_text(text).replace('-->', '-- >')} -->"
