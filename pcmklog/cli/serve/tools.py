"""The tools, which share one analysis.  They import what they need when called, so that listing them is quick."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable
from functools import cached_property
from typing import TYPE_CHECKING

from pcmklog import analyze

if TYPE_CHECKING:
    from pcmklog.query.examined import Examined

NAMES = ("summary", "evidence", "lines", "show", "sequences", "why", "check", "explain", "draft_notes", "check_notes")
WIDTH = 120


class Tools:
    """The methods in `NAMES` are the tools, and their docstrings are what the model reads."""

    def __init__(self, done: Examined, options: analyze.Options) -> None:
        self._done, self._options, self._names = done, options, options.get("redact")
        clean = analyze.make_redactor(done, secrets=False, redact=self._names)
        assert clean
        self._clean = clean

    def mask_error(self, sentence: str, inputs: Iterable[object]) -> str:
        """Return an error without secrets and without the caller's input, whose masking would confirm a guess."""
        texts = (text.strip() for text in inputs if isinstance(text, str))
        for given in filter(None, (part for text in texts for part in (text, *text.rsplit(":", 1)))):
            sentence = re.sub(rf"(?<![^\s'`]){re.escape(given)}(?=['`.,;:]*(?:\s|$))", "(as given)", sentence)
        return self._clean.text(sentence)

    def summary(self) -> Iterable[str]:
        """Say what failed, and why.  Start here."""
        from pcmklog.report.text.summary import render

        yield render(self._report, width=WIDTH)

    def evidence(self, name: str = "", around: str = "") -> Iterable[str]:
        """List what changed, differs, is new and stands, for a finding or incident (f1, i2) or around a time."""
        from pcmklog.query.evidence.text import render_evidence
        from pcmklog.query.timeline import Wanted

        wanted = Wanted(around=around) if around else None
        yield render_evidence(analyze.collect_evidence(self._done, self._options, name or None, wanted, summary=False))

    def lines(self, contains: str = "", node: str = "", since: str = "", until: str = "") -> Iterable[str]:
        """Search all logs for plain text, in any case.  Times are like 10:56, f3 or "10 min before f3"."""
        from pcmklog.model import PcmklogError
        from pcmklog.query.timeline import Wanted, rawlines
        from pcmklog.report.wording import format_log_line

        if node not in ("", *(nodes := [row["name"] for row in self._report["nodes"]])):
            raise PcmklogError(self._restore(f"There is no such node; the nodes are: {', '.join(nodes)}."))
        found = rawlines.select_lines(self._done.store, self._done.findings, Wanted(since or None, until or None))
        for line in rawlines.redact_lines(found, self._clean.texts):
            if node in ("", line.node) and contains.lower() in line.text.lower():
                yield f"{line.file}:{line.line}  {format_log_line(line.text)}\n"

    def show(self, place: str = "", context: int = 5, *, diff: bool = False) -> Iterable[str]:
        """Show FILE[:LINE] of the bundle, or how the file differs between nodes; without a place, list the files."""
        from pcmklog.query.show import answer, output, reader

        answer.check_request(place or None, context, diff=diff)
        files = reader.FileReader(self._done.store, self._clean, replaces_names=bool(self._names))
        return output.render_text(answer.show_place(files, self._done.bundle.links, place or None, context, diff=diff))

    def sequences(self, node: str = "") -> Iterable[str]:
        """List the startups and shutdowns with their steps, each as a line of JSON."""
        return (f"{json.dumps(row)}\n" for row in self._report["sequences"] if node in ("", row["node"]))

    def why(self, name: str = "", at: str = "") -> Iterable[str]:
        """Say why a resource is stopped or was moved, or a node fenced."""
        from pcmklog.query.why.bundle import ask_bundle
        from pcmklog.query.why.text import render_text

        found = ask_bundle(self._done.store, self._done.findings, self._restore(name) or None, at or None)
        yield render_text(self._clean(found), WIDTH)

    def check(self) -> Iterable[str]:
        """Check the configuration for pitfalls."""
        from pcmklog.query import checks

        yield checks.render_text(self._clean(checks.check_clusters(self._done)), WIDTH)

    def explain(self, text: str) -> Iterable[str]:
        """Explain a log line or the code of a rule."""
        from pcmklog.query import explain
        from pcmklog.query.options import list_message_folders

        if explain.RULE_CODE.fullmatch(text):
            return [explain.describe_rule(text, self._done.checks)]
        catalog = analyze.load_messages(list_message_folders(self._options))
        return map(explain.format_explanation, explain.explain_lines(text, catalog, self._done.checks))

    def draft_notes(self) -> Iterable[str]:
        """Give the format and headings for your conclusion.  Write "Cause: Not established." where that is so."""
        from pcmklog.query.notes.draft import write_draft

        yield write_draft(self._report)

    def check_notes(self, text: str) -> Iterable[str]:
        """Check the citations and the format of notes, before you hand them to the user."""
        from pcmklog.query.notes.conclude import conclude_notes
        from pcmklog.query.notes.parse import parse_notes

        notes = conclude_notes(self._done, self._true_report, parse_notes(self._restore(text)), knows_secrets=False)
        citations = [citation for conclusion in notes["conclusions"] for citation in conclusion["evidence"]]
        yield f"{sum(citation['verified'] for citation in citations)} of {len(citations)} citations are verified.\n"
        sources = [citation["source"] for citation in citations if not citation["verified"]]
        yield from (f"Line {row['line']}: {self.mask_error(row['text'], sources)}\n" for row in notes["warnings"])

    @cached_property
    def _true_report(self) -> analyze.Report:
        return analyze.build_report(self._done, secrets=True, page=False, stories=False)

    @cached_property
    def _report(self) -> analyze.Report:
        report: analyze.Report = self._clean(self._true_report)
        return report

    def _restore(self, text: str) -> str:
        from pcmklog.report.privacy.restore import restore_names

        return restore_names(text, self._names) if self._names else text
