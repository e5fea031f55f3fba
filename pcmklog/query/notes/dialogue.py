"""Ask a language model for notes, check them, and send them back once if they fail."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import PcmklogError
from pcmklog.privacy.standins import StandIns
from pcmklog.query.examined import Examined
from pcmklog.query.notes.conclude import conclude_notes
from pcmklog.query.notes.labels import MODEL_AUTHOR, ZONE_LABELS, split_label
from pcmklog.query.notes.parse import Section, parse_notes
from pcmklog.report.data.types import Report
from pcmklog.report.notes.note_phrases import is_open
from pcmklog.report.privacy.identity.restore import restore_names
from pcmklog.report.wording import escape_controls
from pcmklog.words import shown_in

THINKING = compile_lazily(r"(?s)\A\s*(?:<think>.*?(?:</think>|\Z)|Thinking\.\.\.\n.*?\.\.\.done thinking\.)")
MAX_RETURNED, MAX_OBJECTIONS = 6_000, 10  # characters of the first answer, and lines on it
OWN_LABELS = ("author", *ZONE_LABELS)  # pcmklog writes the header itself
RETRY = """{prompt}
You have answered:

{answer}

These notes failed the check:
{objections}

Write the whole notes again. Copy FILE:LINE and the quoted words exactly from the lines that begin with "|".
If none of them shows the cause, write "Cause: Not established."
"""


class CheckedAnswer(NamedTuple):
    """The notes of a model: `as_written` with the names that it was sent, `text` and `sections` with the true ones."""

    as_written: str
    text: str
    sections: list[Section]
    objections: list[str]  # they quote only the answer, so that a second prompt reveals no more than the first
    has_cause: bool


@dataclass
class Dialogue:
    """A question on one analysis.  `report` has the true names, and `heading` is that of the prompt."""

    done: Examined
    report: Report
    standins: StandIns | None
    heading: str
    program: str

    def request_notes(self, prompt: str, send: Callable[[str], str], say: Callable[[str], None]) -> CheckedAnswer:
        """Return the better of at most two answers; raise PcmklogError if there is none."""
        answer = _clean_answer(send(prompt), prompt)
        first = self._check_answer(answer)
        if not first.objections:
            return first
        say("The model's notes failed the check, and are sent back once.")
        quoted = "\n".join(f"> {line}" for line in answer[:MAX_RETURNED].splitlines())
        objections = "\n".join(f"- {text}" for text in first.objections[:MAX_OBJECTIONS])
        try:
            again = send(RETRY.format(prompt=prompt, answer=quoted, objections=objections))
            second = self._check_answer(_clean_answer(again, prompt))
        except PcmklogError as error:
            say(f"{str(error).removesuffix('.')}; its first answer is used.")
            return first
        return second if second.has_cause or not second.objections else first

    def _check_answer(self, answer: str) -> CheckedAnswer:
        author = f"{MODEL_AUTHOR} ({self.program})" if self.program else MODEL_AUTHOR
        heading = f"## {self.heading}\n" if self.heading and not answer.startswith(f"## {self.heading}") else ""
        head, body = f"Author: {author}\nTime zone: {self.done.store.zone.name}\n\n", f"{heading}{answer}\n"
        text = head + (restore_names(body, self.standins, is_redacted=True) if self.standins else body)
        sections = parse_notes(text)
        with shown_in(self.done.store.zone):
            notes = conclude_notes(self.done, self.report, sections)
        warned = {warning["line"] for warning in notes["warnings"]}
        cited = (field for section in parse_notes(head + body) for field in section.select("evidence"))
        objections = [f"Not found in that file and line: {field.text}" for field in cited if field.line in warned]
        conclusions = notes["conclusions"]
        if any(own["cause"] and not (own["is_established"] or is_open(own["cause"])) for own in conclusions):
            objections.append('The Cause needs a line of the form Evidence: FILE:LINE "a few words of that line"')
        if not any(own["cause"] or own["summary"] for own in conclusions):
            objections.append('No line begins with "Summary:" or "Cause:".')
        return CheckedAnswer(head + body, text, sections, objections, any(own["is_established"] for own in conclusions))


def _clean_answer(answer: str, prompt: str) -> str:
    """Return an answer without the model's reasoning, its header, copies of the form, and controls."""
    form = {line for line in prompt.splitlines() if not line.startswith("#") and line}
    lines = (line for line in THINKING.sub("", answer).splitlines() if line.strip() not in form)
    text = "\n".join(escape_controls(line) for line in lines if split_label(line)[0] not in OWN_LABELS).strip()
    if not text:
        raise PcmklogError("The model's command printed no answer.")
    return text
