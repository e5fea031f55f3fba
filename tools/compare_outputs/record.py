"""Record all views of some inputs, with one analysis each.  This runs inside the tree that is compared."""

import gc
import json
import sys
from collections.abc import Callable, Iterator
from contextlib import closing
from html.parser import HTMLParser
from pathlib import Path

from pcmklog import pipeline
from pcmklog.__main__ import GC_THRESHOLD
from pcmklog.analyze import collect_evidence
from pcmklog.cli.app import FAILED
from pcmklog.cli.commands.analyze import choose_exit_status
from pcmklog.incidents.catalogue import Remedy, load_catalogue
from pcmklog.incidents.causes.chain import MOVES
from pcmklog.incidents.causes.suspects import sources
from pcmklog.incidents.claims.concluded import Concluded, EffectStands
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.trace import Recorder
from pcmklog.query import checks
from pcmklog.query.evidence.text import SIZE, render_evidence
from pcmklog.query.examined import Examined
from pcmklog.query.sequences.answer import ask_sequences
from pcmklog.query.sequences.views import render_sequences
from pcmklog.query.why.bundle import ask_bundle
from pcmklog.query.why.text import render_text as render_why
from pcmklog.report import render
from pcmklog.report.narrative.clauses.claims import describe_claim
from pcmklog.report.privacy.redactor import Redactor
from pcmklog.words import COMMAND, shown_in
from tools.compare_outputs.records import CAUSES, COMMANDS, JSON, KNOWN_FILE, STATUS, Record
from tools.trace import name_origin, trace_incidents

WIDTH = 100


class _PageText(HTMLParser):
    """Collects the text of a page, without its scripts and styles."""

    def __init__(self, page: str) -> None:
        super().__init__()
        self.lines: list[str] = []
        self._is_code = False
        self.feed(page)

    def handle_starttag(self, tag: str, _attrs: object) -> None:
        self._is_code = tag in ("script", "style")

    def handle_endtag(self, _tag: str) -> None:
        self._is_code = False

    def handle_data(self, data: str) -> None:
        if not self._is_code and data.strip():
            self.lines.append(" ".join(data.split()))


def flatten_json(value: object, path: str = "") -> Iterator[str]:
    """Yield a line for each value.  Places in lists are left out, so that a new item does not shift the others."""
    if isinstance(value, dict) and value:
        for key, item in value.items():
            yield from flatten_json(item, f"{path}.{key}")
    elif isinstance(value, list) and value:
        for item in value:
            yield from flatten_json(item, f"{path}[]")
    else:
        yield f"{path}: {value!r}"


def record_input(paths: list[Path]) -> Record:
    """Return the record of an input; a refusal or a crash is an output like any other."""
    try:
        done = pipeline.examine(paths, jobs=1)
        with closing(done.store), shown_in(done.store.zone):
            return _record_analysis(done)
    except Exception as error:  # noqa: BLE001 - see the docstring
        return Record({STATUS: [f"{FAILED} {error!r}"]})


def _record_analysis(done: Examined) -> Record:
    traced = trace_incidents(done)
    done = done._replace(reports=[incident for incident, _ in traced])
    clean = Redactor(done.store)
    report = pipeline.assemble_report(done, clean, page=True)
    record = Record({STATUS: [str(choose_exit_status(report))], CAUSES: [], COMMANDS: []})
    for incident, recorder in traced:
        record.reached += _list_reached(recorder)
        for view, text, origin in _list_answers(incident, recorder):
            line = f"{incident.incident.id} {clean.text(text)}"
            record.views[view].append(line)
            record.origins[line] = origin
    writers: dict[str, Callable[[], str]] = {
        "text": lambda: render(report, "text"),
        "md": lambda: render(report, "md"),
        "postmortem": lambda: render(report, "postmortem"),
        "page": lambda: "\n".join(_PageText(render(report, "html")).lines),
        JSON: lambda: "\n".join(flatten_json(json.loads(render(report, "json")))),
        "why": lambda: render_why(clean(ask_bundle(done.store, done.findings, None, None)), WIDTH),
        "check": lambda: checks.render_text(clean(checks.check_clusters(done)), WIDTH),
        "sequences": lambda: render_sequences(clean(ask_sequences(done, report, None)), "text", WIDTH),
        "evidence": lambda: render_evidence(collect_evidence(done, {}, summary=False), SIZE, "BUNDLE"),
    }
    for view, write in writers.items():
        try:
            record.views[view] = write().splitlines()
        except Exception as error:  # noqa: BLE001 - as in record_input
            record.views[STATUS].append(f"{FAILED} of {view}: {error!r}")
    return record


def _list_answers(incident: IncidentReport, recorder: Recorder) -> Iterator[tuple[str, str, str]]:
    """Yield the view, the text and the origin of each reason and each advised command."""
    for claim in incident.list_reasons():
        yield CAUSES, f"{claim.role}: {describe_claim(claim)}", name_origin(claim, recorder)
    for action in incident.plan.actions:
        for command in COMMAND.finditer(action.step.text):
            yield COMMANDS, command[0].strip(), ", then ".join(action.origin)


def _list_reached(recorder: Recorder) -> Iterator[str]:
    for offer in recorder.offers:
        yield offer.source
        if isinstance(offer.item, Remedy):
            yield from offer.item.entries
        elif isinstance(offer.item, Concluded):
            yield offer.item.kind
        elif isinstance(offer.item, EffectStands):
            yield offer.item.effect


def list_known() -> dict[str, list[str]]:
    """Return the names of the moves and sources as a trace has them, and those of the catalogue's entries."""
    groups = (*MOVES.values(), sources.OF_FAILURES, sources.OF_RECOVERY, sources.OF_REDUNDANCY)
    names = {f"{source.__module__.rpartition('.')[2]}.{source.__name__}" for group in groups for source in group}
    return {"moves and sources": sorted(names), "catalogue entries": sorted(load_catalogue())}


def main(folder: Path, jobs: dict[str, list[str]]) -> None:
    """Record into a folder; `jobs` has the paths of each input by its key."""
    gc.set_threshold(GC_THRESHOLD)
    (folder / KNOWN_FILE).write_text(json.dumps(list_known()))
    for key, paths in jobs.items():
        record_input([*map(Path, paths)]).save(folder / key)


if __name__ == "__main__":
    main(Path(sys.argv[1]), json.load(sys.stdin))
