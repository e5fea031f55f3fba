"""The tools, which share one analysis.  They import what they need when called, so that listing them is quick."""

import json
import re
from collections.abc import Callable, Iterable
from functools import cached_property
from typing import TYPE_CHECKING

from pcmklog import analyze
from pcmklog.model import PcmklogError

if TYPE_CHECKING:
    from pcmklog.query.examined import Examined
    from pcmklog.query.search.hits import BundleSearch

NAMES = ("summary", "evidence", "lines", "show", "sequences", "why", "check", "explain", "draft_notes", "check_notes")
WIDTH = 120


class Tools:
    """The methods in `NAMES` are the tools, and their docstrings are what the model reads."""

    def __init__(self, done: Examined, options: analyze.Options, checkpoint: Callable[[], None] = lambda: None) -> None:
        self._checkpoint = checkpoint  # raises if the call was cancelled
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
        from pcmklog.report.text.full_text import render

        yield render(self._report, width=WIDTH, details=True)

    def evidence(self, name: str = "", around: str = "") -> Iterable[str]:
        """List what changed, differs, is new and stands, for a finding or incident (f1, i2) or around a time."""
        from pcmklog.query.evidence.text import render_evidence
        from pcmklog.timeline import Wanted

        wanted = Wanted(around=around) if around else None
        yield render_evidence(analyze.collect_evidence(self._done, self._options, name or None, wanted, summary=False))

    def lines(self, contains: str = "", node: str = "", since: str = "", until: str = "") -> Iterable[str]:
        """Search all files for plain text, in any case; with a time (10:56, f3, "10 min before f3") only the logs."""
        from pcmklog.query.search.hits import format_hit
        from pcmklog.query.timeline.rawlines import resolve_line_times
        from pcmklog.timeline import Wanted

        nodes = [self._find_true_node(node)] if node else []
        wanted = Wanted(since or None, until or None)
        times = (
            resolve_line_times(self._done.store, self._done.findings, wanted, self._done.incidents)
            if since or until
            else None
        )
        return (format_hit(hit, contains) for hit in self._search.find(contains, nodes, times))

    def show(self, place: str = "", context: int = 5, *, diff: bool = False) -> Iterable[str]:
        """Show FILE[:LINE], or how the file differs between nodes; list the files of a FOLDER/, or else all."""
        from pcmklog.query.show import answer, output, reader

        answer.check_request(place or None, context, diff=diff)
        files = reader.FileReader(self._done.store, self._clean, replaces_names=bool(self._names))
        links = self._done.bundle.links
        if place.endswith("/") and not diff and (folder := answer.list_folder(files, links, place)):
            return output.render_text(folder)
        try:
            return output.render_text(answer.show_place(files, links, place or None, context, diff=diff))
        except PcmklogError:
            if diff or not (folder := answer.list_folder(files, links, place)):
                raise
            return output.render_text(folder)

    def sequences(self, node: str = "", name: str = "", *, brief: bool = False) -> Iterable[str]:
        """List startups and shutdowns: begin with brief=true, a table; else long JSON.  A name (s3) shows its steps."""
        from pcmklog.query.sequences.answer import ask_sequences
        from pcmklog.query.sequences.views import render_sequences

        if name and not re.fullmatch(r"[sS]\d+", name):
            raise PcmklogError("The name is the id of a startup or shutdown, such as s1.")
        answer = self._clean(ask_sequences(self._done, self._true_report, name.upper()))
        if name:
            return [render_sequences(answer, width=WIDTH)]
        entries = [entry for entry in answer["sequences"] if node in ("", entry["node"])]
        if brief:
            tables = [one for one in answer["tables"] if node in ("", *one["columns"][one["main_column"]]["nodes"])]
            return [render_sequences(answer | {"sequences": entries, "tables": tables}, width=WIDTH)]
        rows = {row["id"]: row for row in self._report["sequences"]}
        empty: dict[str, list[object]] = {"steps": [], "host_steps": [], "deviations": []}
        return (f"{json.dumps(entry | rows.get(entry['id'], empty))}\n" for entry in entries)

    def why(self, name: str = "", at: str = "") -> Iterable[str]:
        """Say why a resource is stopped or was moved, or a node fenced."""
        from pcmklog.query.why.bundle import ask_bundle
        from pcmklog.query.why.text import render_text

        found = ask_bundle(
            self._done.store, self._done.findings, self._restore(name) or None, at or None, self._done.incidents
        )
        yield render_text(self._clean(found), WIDTH)

    def check(self) -> Iterable[str]:
        """Check the configuration for pitfalls."""
        from pcmklog.query import checks

        yield checks.render_text(self._clean(checks.check_clusters(self._done)), WIDTH)

    def explain(self, text: str) -> Iterable[str]:
        """Explain a log line, the code of a rule or the name of a known problem."""
        from pcmklog.query import explain
        from pcmklog.query.key_options import list_message_folders

        if page := explain.describe_name(text, self._done.checks, self._done.store.cluster_shell):
            return [page]
        catalog = analyze.load_messages(list_message_folders(self._options))
        found = explain.explain_lines(text, catalog, self._done.checks, self._done.store.cluster_shell)
        return map(explain.format_explanation, found)

    def draft_notes(self) -> Iterable[str]:
        """Give all fields for a short post-mortem.  Write "Cause: Not established." where that is so."""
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

    @cached_property
    def _search(self) -> BundleSearch:
        from pcmklog.query.search.hits import BundleSearch

        return BundleSearch(self._done.store, self._clean, self._names, self._checkpoint)

    def _find_true_node(self, shown: str) -> str:
        """Return the node that is shown under a name.  The report takes long, and adds only nodes without files."""
        nodes = {self._clean.text(name): name for name in {row.node for row in self._done.store.sources} if name}
        if shown not in nodes:
            nodes = {self._clean.text(row["name"]): row["name"] for row in self._true_report["nodes"]}
        if shown not in nodes:
            raise PcmklogError(f"There is no such node; the nodes are: {', '.join(nodes)}.")
        return str(nodes[shown])

    def _restore(self, text: str) -> str:
        from pcmklog.report.privacy.identity.restore import restore_names

        return restore_names(text, self._names, is_redacted=True) if self._names else text
