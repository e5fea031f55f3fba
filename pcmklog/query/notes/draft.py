"""Write notes to fill in: a draft for a person, and instructions for a language model."""

from __future__ import annotations

from importlib.resources import files

from pcmklog.report.document.account import Account, list_accounts
from pcmklog.report.document.model import end_sentence, spell_plainly
from pcmklog.report.document.writer import Writer
from pcmklog.report.facts import Report
from pcmklog.report.postmortem.anchors import write_heading
from pcmklog.report.wording import flatten_text

MAX_INCIDENTS = 30
FIELDS = ("Summary:", "Impact:", "Cause:", "Evidence:", "Rejected:", "Now:", "Fix:", "Prevent:", "Action:", "Timeline:")
HELP = (
    "Fill in what you know, then run: pcmklog analyze BUNDLE --notes FILE",
    "Keep the headings. You can repeat a label. Empty fields and these comments are ignored.",
    "Author and Case (the number of the support case) appear in the Environment section of the post-mortem.",
    'Evidence: a1/messages:88213 "released bond slave ens1"',
    "Timeline: 14:20 the customer called",
    'To change a timeline entry, cite its source: "Hide entry: FILE:LINE" or "Reword entry: FILE:LINE new text".',
    "Rejected: why the cause that pcmklog reports is wrong. The customer's post-mortem does not show this field.",
    'Summary, Impact and Cause replace the text from pcmklog. Begin an unconfirmed cause with "Not established".',
    "Now restores the service, Fix removes the cause, and Prevent avoids a recurrence. Action is what was done.",
    "Your steps replace those from pcmklog. If pcmklog found no cause, your Cause also removes its preventive steps.",
)
QUESTION = "What failed, why, and what should be done?"


def write_draft(report: Report) -> str:
    """Return a section for each incident, with what the rules found as comments."""
    findings = {row["id"]: row for row in report["findings"]}
    accounts = {account.incident["id"]: account for account in list_accounts(Writer(report, "engineer"))}
    lines = [*map(_write_comment, HELP), "", "Author:", "Case:"]
    for row in report["incidents"][:MAX_INCIDENTS]:
        ours = _quote_account(accounts[row["id"]]) if row["id"] in accounts else [row["title"]]
        lines += ("", f"## {write_heading(findings[row['headline']])}")
        lines += (*(_write_comment(f"pcmklog: {text}") for text in ours), *FIELDS)
    if len(report["incidents"]) > MAX_INCIDENTS:
        lines += ("", _write_comment("There are more incidents. Select them with --around or --since."))
    return "\n".join((*lines, *(() if report["incidents"] else FIELDS), ""))


def _quote_account(account: Account) -> list[str]:
    """Return the title, the impact and the cause in the words of the summary."""
    cause = spell_plainly(account.writer.resolve(account.narrative["cause"]))
    parts = {
        "": spell_plainly(end_sentence(account.title)),
        "Impact: ": spell_plainly(account.impact),
        "Cause: ": cause if account.narrative["is_established"] else f"Not established. {cause}",
    }
    return [f"{label}{text}" for label, text in parts.items() if text]


def write_prompt(evidence: str, heading: str, question: str = "") -> str:
    """Return the evidence between instructions; each of its lines is marked, so that none can pass for one of them."""
    template = files(__package__).joinpath("prompt.txt").read_text("utf-8")
    marked = "\n".join(f"| {line}".rstrip() for line in evidence.splitlines())
    return template.format(
        evidence=marked, heading=heading or "Conclusion", question=flatten_text(question) or QUESTION
    )


def _write_comment(text: str) -> str:
    return f"<!-- {flatten_text(text).replace('-->', '-- >')} -->"
