"""Write notes to fill in: a draft for a person, and instructions for a language model."""

from collections.abc import Sequence
from importlib.resources import files

from pcmklog.query.notes.labels import LABELS, PART_LABELS, WITHHELD
from pcmklog.query.notes.parse import UNKNOWN, Section
from pcmklog.report import use_report_zone
from pcmklog.report.blocks.model import end_sentence, join_texts, spell_plainly
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.types import Report
from pcmklog.report.narrative.types import NOT_FOUND
from pcmklog.report.notes.anchors import write_heading
from pcmklog.report.parts.account import Account, list_accounts, split_accounts
from pcmklog.report.wording import flatten_text, get_zone_name

MAX_INCIDENTS = 30
FIELDS = (
    "Summary:", "Question:", "Cause:", "Impact:", "Final state:", "Still at risk:", "Timeline:", "Evidence:", "Now:",
    "Fix:", "Prevent:", "Open questions:", "Action:", "Remark:",
)  # fmt: skip
HELP = (
    "Fill in what you know, then run: pcmklog analyze BUNDLE --notes FILE --format postmortem",
    'Each field replaces one part of the post-mortem. An empty field keeps that part, and "none" removes it.',
    "Keep the headings. You can repeat a label, and use paragraphs, lists and code blocks. Comments are ignored.",
    'Author is your name, or "a language model". "Byline: none" hides your name. Case is the support case number.',
    "Time zone applies to every time that you write without a zone. The comments below use the same zone.",
    "Summary is the title: what was down and why, in one line. Question is what the customer asked.",
    'Cause is the change, the fault and the reaction. Begin an unconfirmed cause with "Not established".',
    "If nothing failed, Cause says what happened. Your Cause also removes pcmklog's evidence and open questions.",
    "Impact is what was down and for how long. Final state is the state at the end of the logs.",
    "Still at risk is what would break the next failover, start or reboot. Open questions is what remains unproven.",
    'Timeline adds an entry: "Timeline: a1/messages:88213 The bond lost its last port." or "Timeline: 14:20 text".',
    'To change an entry, cite its source: "Hide entry: FILE:LINE" or "Reword entry: FILE:LINE new text".',
    '"Keep entry: FILE:LINE, FILE:LINE" leaves only these entries and your own. Evidence then adds no entry.',
    'Evidence adds a line, which is checked and printed verbatim: a1/messages:88213 "released bond slave" remark',
    "Now restores the service, Fix removes the cause, and Prevent avoids a recurrence.",
    "Each replaces pcmklog's steps of its kind. A Cause keeps only the steps that protect data or restore the service.",
    'Only Now replaces those steps, and "Now: none" removes them.',
    "Action is what was already done, and Remark is anything else for the customer.",
    "Rejected says why the cause that pcmklog reports is wrong. The customer's post-mortem does not show this field.",
    "Answer the customer's questions first, state each fact once, and say how to verify the fix.",
)
WHOLE_CASE = "The fields before the first heading are about all incidents together."
QUESTION = "What failed, why, and what should be done?"


def write_draft(report: Report) -> str:
    """Return a section for each incident, with what the rules found as comments."""
    with use_report_zone(report):
        return _write_sections(report)


def _write_sections(report: Report) -> str:
    findings = {row["id"]: row for row in report["findings"]}
    accounts = {account.incident["id"]: account for account in list_accounts(Writer(report, "engineer"))}
    lines = [*map(_write_comment, HELP), "", "Author:", "Case:", f"Time zone: {get_zone_name()}"]
    if not accounts:
        lines += FIELDS
    elif len(split_accounts([*accounts.values()])[0]) > 1:
        lines += ("", _write_comment(WHOLE_CASE), *FIELDS)
    for row in report["incidents"][:MAX_INCIDENTS]:
        ours = _quote_account(accounts[row["id"]]) if row["id"] in accounts else [row["title"]]
        lines += ("", f"## {write_heading(findings[row['headline']])}")
        lines += (*(_write_comment(f"pcmklog: {text}") for text in ours), *FIELDS, "Rejected:")
    if len(report["incidents"]) > MAX_INCIDENTS:
        lines += ("", _write_comment("There are more incidents. Select them with --around or --since."))
    return "\n".join((*lines, ""))


def _quote_account(account: Account) -> list[str]:
    """Return the parts that the fields replace, in the words of the summary."""
    cause = spell_plainly(account.writer.resolve(account.narrative["cause"]))
    parts = {
        "": spell_plainly(end_sentence(account.title)),
        "Impact: ": spell_plainly(account.impact),
        "Cause: ": cause if account.narrative["is_established"] else f"{NOT_FOUND} {cause}",
        "Final state: ": spell_plainly(account.writer.resolve(account.narrative["final_state"])),
        "Still at risk: ": spell_plainly(join_texts(*account.list_unless_overruled(account.narrative["risks"]))),
    }
    return [f"{label}{text}" for label, text in parts.items() if text]


def write_prompt(evidence: str, heading: str, question: str = "", zone: str = "UTC") -> str:
    """Return the evidence between instructions; each of its lines is marked, so that none can pass for one of them."""
    template = files(__package__).joinpath("prompt.txt").read_text("utf-8")
    marked = "\n".join(f"| {line}".rstrip() for line in evidence.splitlines())
    return template.format(
        evidence=marked, heading=heading or "Conclusion", question=flatten_text(question) or QUESTION, zone=zone
    )


def list_written_fields(sections: Sequence[Section]) -> list[str]:
    """Return the headings and fields of notes as text again, so that the HTML report can save them with its edits."""
    names = {label: name for name, label in reversed((LABELS | PART_LABELS).items())}
    names |= {"zone": "time zone", UNKNOWN: "remark"}
    written = []
    for section in sections:
        if section.heading:
            written.append(f"\n## {section.heading}")
        # The report shows text without a label after the remarks.
        for field in sorted(section.fields, key=lambda field: field.label == UNKNOWN):
            if field.label == WITHHELD:
                written.append(_write_comment(field.text))
            elif field.text:
                separator = "\n" if field.text.startswith("```") else " "
                written.append(f"{names.get(field.label, field.label).capitalize()}:{separator}{field.text}")
    return written


def _write_comment(text: str) -> str:
    return f"<!-- {flatten_text(text).replace('-->', '-- >')} -->"
