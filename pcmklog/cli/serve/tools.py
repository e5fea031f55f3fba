"""The tools, which share one analysis.  None echoes its input: a masked echo would confirm a guessed secret."""

import json
from collections.abc import Iterable

from pcmklog import analyze, pipeline
from pcmklog.model import PcmklogError
from pcmklog.query import checks, explain
from pcmklog.query.evidence.text import render_evidence
from pcmklog.query.examined import Examined
from pcmklog.query.notes.conclude import conclude_notes
from pcmklog.query.notes.draft import write_draft
from pcmklog.query.notes.parse import parse_notes
from pcmklog.query.options import Options
from pcmklog.query.show import answer, output, reader
from pcmklog.query.timeline import Wanted, rawlines
from pcmklog.query.why.bundle import ask_bundle
from pcmklog.query.why.text import render_text
from pcmklog.report.privacy.restore import restore_names
from pcmklog.report.text.summary import render

NAMES = ("summary", "evidence", "lines", "show", "sequences", "why", "check", "explain", "draft_notes", "check_notes")


class Tools:
    """Each public method is a tool, and its docstring is what the model reads."""

    def __init__(self, done: Examined, options: Options) -> None:
        self._done, self._options, self._names = done, options, options.get("redact")
        clean = analyze.make_redactor(done, secrets=False, redact=self._names)
        assert clean
        self._clean = clean
        self._report = pipeline.assemble_report(done, clean)

    def _restore(self, text: str) -> str:
        return restore_names(text, self._names) if self._names else text

    def summary(self) -> Iterable[str]:
        """Say what failed, and why.  Start here."""
        yield render(self._report, width=120)

    def evidence(self, name: str = "", around: str = "") -> Iterable[str]:
        """List what changed, differs, is new and stands, for a finding or incident (f1, i2) or around a time."""
        wanted = Wanted(around=around) if around else None
        yield render_evidence(
            analyze.collect_evidence(self._done, self._options, name or None, wanted, summary=False), 16000, "BUNDLE"
        )

    def lines(self, contains: str = "", node: str = "", since: str = "", until: str = "") -> Iterable[str]:
        """Search all logs for plain text.  Times are like 10:56, f3 or "10 min before f3"."""
        found = rawlines.select_lines(self._done.store, self._done.findings, Wanted(since or None, until or None))
        masked = rawlines.redact_lines(found, self._clean.texts)
        return rawlines.render(one for one in masked if node in ("", one.node) and contains.lower() in one.text.lower())

    def show(self, place: str = "", context: int = 5, *, diff: bool = False) -> Iterable[str]:
        """Show FILE[:LINE] of the bundle, or how the file differs between nodes; without a place, list the files."""
        answer.check_request(place or None, context, diff=diff)
        files = reader.FileReader(self._done.store, self._clean, replaces_names=bool(self._names))
        return output.render_text(answer.show_place(files, self._done.bundle.links, place or None, context, diff=diff))

    def sequences(self) -> Iterable[str]:
        """List the startups and shutdowns."""
        return (json.dumps(row, default=str) + "\n" for row in self._report["sequences"])

    def why(self, name: str = "", at: str = "") -> Iterable[str]:
        """Say why a resource is stopped or was moved, or a node fenced."""
        true = self._restore(name)
        if self._clean.text(true) != name:
            raise PcmklogError("This name is hidden.")
        yield render_text(self._clean(ask_bundle(self._done.store, self._done.findings, true or None, at or None)), 120)

    def check(self) -> Iterable[str]:
        """Check the configuration for pitfalls."""
        yield checks.render_text(self._clean(checks.check_clusters(self._done)), 120)

    def explain(self, text: str) -> Iterable[str]:
        """Explain a log line or the code of a rule."""
        rules = pipeline.load_rules([])
        if explain.RULE_CODE.fullmatch(text):
            return [explain.describe_rule(text, rules)]
        return map(explain.format_explanation, explain.explain_lines(text, pipeline.load_messages([]), rules))

    def draft_notes(self) -> Iterable[str]:
        """Give the format and headings for your conclusion."""
        yield write_draft(self._report)

    def check_notes(self, text: str) -> Iterable[str]:
        """Check the citations and the format of notes."""
        report = pipeline.assemble_report(self._done, None)
        notes = conclude_notes(self._done, report, parse_notes(self._restore(text)), knows_secrets=False)
        for number, one in enumerate((one for part in notes["conclusions"] for one in part["evidence"]), 1):
            good = one["verified"] and (not self._names or self._clean.text(one["quote"]) in text)
            yield f"Citation {number}: {'verified' if good else 'not verified'}\n"
        for warning in notes["warnings"]:
            if " is not verified. " not in warning["text"]:
                yield f"Line {warning['line']} is not understood; compare it with draft_notes.\n"
