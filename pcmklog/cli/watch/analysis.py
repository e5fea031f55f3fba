"""Analyse the recent lines, in a forked process where that is possible.

The child inherits the loaded rules and catalogue and returns all its memory when it exits, so a watch that runs for
months does not grow.
"""

import io
import multiprocessing
import os
import signal
import tarfile
import tempfile
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from math import inf
from multiprocessing.connection import Connection
from pathlib import Path
from time import time
from typing import Any, NamedTuple

from pcmklog import analyze, pipeline
from pcmklog.analyze import Examined, Options
from pcmklog.bundle.entries import Entry
from pcmklog.bundle.machine import read_hostname, read_machine_config
from pcmklog.cli.watch.losses import LOSS_SHIFT_S, STAGES, LossStage, NodeLoss, find_losses
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import find_latest
from pcmklog.database.internal_errors import contain_errors, list_failed_parts
from pcmklog.incidents.findings.evidence import build_evidence_row
from pcmklog.incidents.incident import Incident
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.ingest.files.workers import can_fork, count_threads
from pcmklog.model import SEVERITIES, Finding, Line, PcmklogError
from pcmklog.report.data.incidents import build_incident_row
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.plain import PlainNarrative
from pcmklog.report.narrative.title import list_stated_findings
from pcmklog.report.narrative.types import WORDING
from pcmklog.words import format_iso, listing, natural, shown_in

Details = dict[str, Any]
NICE = 10  # at least: the daemons of the cluster come first
MAX_EVIDENCE = 3  # log lines of an incident
EXPECTED = frozenset({"MEM408", "ORD104", "ORD108", "QRM502"})  # something did not happen, and may do so yet
IMPLY_LOSS = frozenset({"FEN603", "FEN604", "FEN606", "ORD109"})  # their titles say that a node is gone
TIME_OR_COUNT = compile_lazily(r"\b(?:\d{4}-\d\d-\d\d )?\d\d:\d\d(?::\d\d)?\b|\b\d[\d.,]* (?:ms|s|min|h|d|times)\b")
EXPECTED_FINDING_GRACE_S = 120.0  # that a node may need to join, as administrators start one node after another


class FindingSignature(NamedTuple):
    """What identifies a finding across analyses: its code, nodes, time, and index in SEVERITIES."""

    code: str
    nodes: tuple[str, ...]
    at: float | None
    grave: int
    title: str


class DetectedLoss(NamedTuple):
    """A fencing or lost node, with its own title, severity and lines; `is_headline` if its incident's title says it."""

    loss: NodeLoss
    details: Details
    is_headline: bool


class DetectedIncident(NamedTuple):
    """An incident: its details, its findings, and whether a node is still away or a service down.

    Until `due` it may still turn out to be a false alarm.  `kind` is the same for an incident that happens again.
    """

    details: Details
    marks: tuple[FindingSignature, ...]
    lasts: bool
    due: float
    kind: str = ""
    losses: tuple[DetectedLoss, ...] = ()


class LogExcerpt(NamedTuple):
    """The recent lines of a log."""

    name: str
    text: bytes


class AnalysisOutcome[Result](NamedTuple):
    """The results of an analysis, and its parts that have raised."""

    results: list[Result]
    failed_parts: list[str]


class AnalysisCrashedError(PcmklogError):
    """An analysis has no result, and its input is not known to be the reason."""


def detect_incidents(
    logs: Sequence[LogExcerpt], options: Options, *, root: Path | None
) -> AnalysisOutcome[DetectedIncident]:
    """Return the incidents in some logs; with a `root`, the configuration of that machine is read too.

    Raises PcmklogError for what cannot be analysed.
    """
    return run_analysis(lambda: _analyze_logs(logs, options, root=root))


def run_analysis[Result](analysis: Callable[[], Result]) -> Result:
    """Run an analysis, in a forked process where that is possible, and return its results."""
    if not can_fork() or count_threads() > 1:
        return analysis()
    context = multiprocessing.get_context("fork")
    ours, theirs = context.Pipe(duplex=False)
    process = context.Process(target=_analyze_in_child, args=(theirs, analysis), daemon=True)
    process.start()
    theirs.close()
    try:
        found: Result | Exception = ours.recv()
    except EOFError:
        found = AnalysisCrashedError("The analysis ended without a result; there may be too little memory for it.")
    except BaseException:
        process.kill()
        raise
    finally:
        process.join()
        ours.close()
    if isinstance(found, Exception):
        raise found
    return found


def _analyze_in_child(pipe: Connection, analysis: Callable[[], object]) -> None:
    """Run the analysis and send the result, or the error, to the parent."""
    for number in (signal.SIGINT, signal.SIGTERM):  # the process that asked decides
        signal.signal(number, signal.SIG_DFL)
    os.nice(max(0, NICE - os.nice(0)))
    try:
        found: object = analysis()
    except Exception as error:  # noqa: BLE001 - it is raised where the result is asked for
        found = error if isinstance(error, PcmklogError) else AnalysisCrashedError(f"{type(error).__name__}: {error}")
    pipe.send(found)


def _analyze_logs(
    logs: Sequence[LogExcerpt], options: Options, *, root: Path | None
) -> AnalysisOutcome[DetectedIncident]:
    done = examine_files(logs, read_machine_config(root) if root else (), options, root)
    with shown_in(done.store.zone):
        incidents = _collect_incidents(done, secrets=options.get("secrets", False))
    return AnalysisOutcome(incidents, list_failed_parts(done.store))


def examine_files(logs: Sequence[LogExcerpt], files: Iterable[Entry], options: Options, root: Path | None) -> Examined:
    """Examine recent lines and files as one bundle; with a `root`, as that machine's."""
    with tempfile.TemporaryFile() as file:
        _write_archive(file, logs, files, root)
        return pipeline.examine([Path(f"/dev/fd/{file.fileno()}")], **options)


def _write_archive(file: Any, logs: Sequence[LogExcerpt], files: Iterable[Entry], root: Path | None) -> None:
    """Write a tar archive laid out like a collector's, so that the files are assigned to this node."""
    folder = f"{read_hostname(root)}/" if root else ""
    with tarfile.open(fileobj=file, mode="w", format=tarfile.PAX_FORMAT) as archive:
        for log in logs:
            _add_member(archive, folder + log.name.lstrip("/"), log.text, time())
        for entry in files:
            with suppress(OSError):  # this user may not read everything
                _add_member(archive, folder + entry.name, _read_entry(entry), entry.mtime or 0.0)
    file.flush()
    file.seek(0)


def _read_entry(entry: Entry) -> bytes | str:
    """Return the content of a file, or the target of a link."""
    if entry.kind == "symlink":
        return entry.target
    with entry.open() as stream:
        return stream.read()


def _add_member(archive: tarfile.TarFile, name: str, content: bytes | str, mtime: float) -> None:
    info = tarfile.TarInfo(name)
    info.mtime = mtime
    if isinstance(content, str):
        info.type, info.linkname = tarfile.SYMTYPE, content
        archive.addfile(info)
    else:
        info.size = len(content)
        archive.addfile(info, io.BytesIO(content))


def _collect_incidents(done: Examined, *, secrets: bool) -> list[DetectedIncident]:
    clean = analyze.make_redactor(done, secrets=secrets, redact=None)
    found = []
    for report in pipeline.explain(done, len(done.incidents)).reports or ():
        incident, findings = report.incident, report.findings
        away = _find_absent_nodes(incident)
        case = IncidentContext(done.find_store(report), report)
        details = describe_incident(case) | {"away": sorted(away, key=natural), "read": "recent lines"}
        lasts = bool(away) or any(outage.ended is None for outage in incident.outages)
        marks = tuple(mark_finding(finding) for finding in findings if finding.severity != "info")
        is_expected = all(mark.code in EXPECTED for mark in marks)
        latest = find_latest(*(mark.at for mark in marks))
        due = latest + EXPECTED_FINDING_GRACE_S if is_expected and latest is not None else -inf
        losses = tuple(_describe_losses(case))
        detected = DetectedIncident(details, marks, lasts, due, _identify_kind(report), losses)
        found.append(clean(detected) if clean else detected)
    return found


def describe_incident(case: IncidentContext) -> Details:
    """Return what an event says about an incident."""
    report = case.report
    row, headline = build_incident_row(PlainNarrative(case)), report.headline.finding
    return {
        "severity": row["severity"],
        "began": row["began"],
        "ended": row["ended"],
        "nodes": row["nodes"],
        "title": row["sentence"],
        "sentences": row["sentences"],
        "brief": row["brief"],
        "diagnosis": row["diagnosis"],
        "grade": report.grade,
        "open_question": report.open_question,
        "next": report.next_step.text if report.next_step else "",
        "services": row["services"],
        "codes": list(dict.fromkeys(finding.code for finding in report.findings)),
        "log": _quote_lines(report, [*headline.evidence[:1], *report.root.evidence[:1], *headline.evidence[1:]]),
    }


def describe_failed_parts(parts: Sequence[str]) -> Details:
    """Return what an event says about an internal error.  It has all keys of an incident, for users' scripts."""
    title = f"The analysis is incomplete: {listing(parts)} failed, so incidents or their causes may be missed."
    return {
        "severity": "warning",
        "began": format_iso(time()),
        "ended": None,
        "title": title,
        "sentences": [title],
        "diagnosis": None,
        "grade": "failure",
        "open_question": None,
        "next": "Read the error on the standard error of `pcmklog watch`.",
        "read": "recent lines",
        "failed_parts": [*parts],
        **{key: [] for key in ("nodes", "brief", "services", "codes", "log", "away")},
    }


def _quote_lines(report: IncidentReport, proofs: Iterable[int | Line]) -> list[Details]:
    lines = map(report.read_line, [*dict.fromkeys(proofs)][:MAX_EVIDENCE])
    rows = [build_evidence_row(line) for line in lines if line]
    return [{key: row[key] for key in ("node", "file", "text")} for row in rows]


def _describe_losses(case: IncidentContext) -> Iterator[DetectedLoss]:
    report = case.report
    for loss, finding in find_losses(case.store, report.findings).items():
        details = {"title": finding.title, "severity": finding.severity, "log": _quote_lines(report, finding.evidence)}
        yield DetectedLoss(loss, details, is_in_title(case, loss))


def is_in_title(case: IncidentContext, loss: NodeLoss) -> bool:
    """Return whether the event of the whole incident reports a loss: its title states it, and its lines show it."""
    headline = case.report.headline.finding
    if headline.at is None or not loss.at - LOSS_SHIFT_S <= headline.at <= loss.until + LOSS_SHIFT_S:
        return False
    is_implied = loss.stage <= LossStage.LOST and headline.code in IMPLY_LOSS
    if not (is_implied or STAGES.get(headline.code, -1) >= loss.stage) or loss.node not in ("", headline.node):
        return False
    with contain_errors(case.store, WORDING), case.report.bind_day():
        stated = [one for one in list_stated_findings(case) if one is headline or one.node == loss.node]
        return any(one is headline or STAGES.get(one.code, -1) >= loss.stage for one in stated)
    return False


def _identify_kind(report: IncidentReport) -> str:
    finding = report.headline.finding
    subject = (finding.code, finding.variant, finding.node or "", *finding.resources, finding.operation, finding.daemon)
    return " ".join(filter(None, (report.incident.severity, *subject, TIME_OR_COUNT.sub("", finding.quote))))


def mark_finding(finding: Finding) -> FindingSignature:
    """Return what identifies a finding across analyses."""
    nodes = tuple(dict.fromkeys(name for name in (finding.node, *finding.nodes) if name))
    return FindingSignature(
        finding.code, nodes, finding.at, SEVERITIES.index(finding.severity or "info"), finding.title
    )


def _find_absent_nodes(incident: Incident) -> set[str]:
    """Return the nodes that were lost or fenced in the incident and have not come back."""
    latest = {absence.node: absence for absence in incident.absences if absence.kind in ("lost", "fenced")}
    return {node for node, absence in latest.items() if absence.rejoined is None}
