"""Show what the author of kept notes concluded and did."""

from collections.abc import Iterator
from textwrap import wrap

from pcmklog.report.code_blocks import join_texts, split_code
from pcmklog.report.notes.note_types import CaseNotes, CheckedCitation, Conclusion
from pcmklog.report.wording import escape_controls, flatten_text


def format_conclusions(notes: CaseNotes, incident: str, width: int) -> Iterator[str]:
    """Yield the lines of the notes on an incident and on the whole case; a bar marks the author's text."""
    source = f"the notes of {flatten_text(notes['author'])}" if notes["author"] else "the case notes"
    shown = [own for name in (incident, None) for own in notes["conclusions"] if own["incident"] == name]
    for conclusion in shown:
        about = "" if conclusion["incident"] else f", on {flatten_text(conclusion['heading']) or 'the whole case'}"
        heading = f"From {source}{about} (reasoning and commands not checked):"
        yield from wrap(heading, width, initial_indent="   ", subsequent_indent="     ")
        for line, is_code in _list_lines(conclusion):
            if is_code or "`" in line:  # a command stays whole, so that it can be copied
                yield f"   | {escape_controls(line)}"
            else:
                yield from wrap(
                    flatten_text(line), width, initial_indent="   | ", subsequent_indent="   |   ",
                    break_long_words=False, break_on_hyphens=False,
                )  # fmt: skip
    if not shown:
        yield "   Its notes are about other incidents."


def _list_lines(conclusion: Conclusion) -> Iterator[tuple[str, bool]]:
    fields = {
        "Summary": [conclusion["summary"]],
        "Question": [conclusion.get("question", "")],
        "Impact": [conclusion.get("impact", "")],
        "Cause": [conclusion["cause"]],
        "pcmklog's cause was rejected": [conclusion["rejected"]],
        "Evidence": [*map(_format_citation, conclusion["evidence"])],
        "Final state": [conclusion.get("state", "")],
        "Still at risk": [conclusion.get("risks", "")],
        "Open questions": [conclusion.get("doubts", "")],
        "Now": conclusion["now"],
        "Fix": conclusion["fix"],
        "Prevent": conclusion["prevention"],
        "Action": conclusion["actions"],
        "Timeline": [f"{event['at']} {event['text']}" for event in conclusion["timeline"]],
        "Remark": [*conclusion["remarks"], *conclusion.get("withheld", ())],
    }
    for label, texts in fields.items():
        for text in filter(None, texts):
            for piece, language in split_code(join_texts(f"{label}:", text)):
                yield from ((line, bool(language)) for line in piece.split("\n"))


def _format_citation(citation: CheckedCitation) -> str:
    quote, doubt = citation["quote"] and f'"{citation["quote"]}"', "" if citation["verified"] else "(not verified)"
    return " ".join(filter(None, (citation["source"], quote, doubt, citation["remark"])))
