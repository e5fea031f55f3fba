"""Select the lines of the part "Evidence", which prove the cause of an incident or else show its first failure."""

from collections.abc import Iterable, Iterator
from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import LAST_MOMENTS_S, SAME_MOMENT_S
from pcmklog.incidents.claims import AnyClaim, concluded, observed
from pcmklog.incidents.claims.grades import ACTS
from pcmklog.incidents.findings.tables import load_finding_roles
from pcmklog.incidents.grouping.cited_events import cite_finding, is_inferred
from pcmklog.ingest.files.excerpts import has_own_time
from pcmklog.model import Evidence, Finding, Line
from pcmklog.report import wording
from pcmklog.report.narrative.cause import find_error, list_acts, list_causes
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.failures import list_main_failures
from pcmklog.report.narrative.types import Prose
from pcmklog.report.sequences.types import Waterfall, WaterfallSequence, WaterfallStep
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.timeline.entry import Entry, Proof
from pcmklog.words import format_iso

MAX_LINES, MAX_SUPPORTING = 6, 3
SAME_END = 32  # characters with which a message ends in each of the logs that have it
PACEMAKER_START, UNIT_START = "pacemakerd started", "start of {}"  # steps of a waterfall
SUDDEN_ENDS = ("host-down", "host-silent")  # kinds of entries
SECTION_HEADER = compile_lazily(r"\[\w+\]")


class _Proof(NamedTuple):
    """A line, and its time on the cluster clock if it is known to have one."""

    line: Evidence
    at: float | None


def list_evidence(case: IncidentContext, waterfall: Waterfall | None) -> list[Prose]:
    """Return a quotation of each line in order of time.  Lines without a time, such as settings, come last."""
    proofs: dict[tuple[str | None, str], _Proof] = {}
    candidates = [*_list_boot_lines(case, waterfall)]
    candidates += (proof for claim in _list_proven(case) for proof in _list_lines(case, claim))
    candidates += _list_further_lines(case)
    for proof in candidates:
        if _shows_something(proof.line):
            proofs.setdefault((proof.line.node, proof.line.text.strip()[-SAME_END:]), proof)
    chosen = sorted([*proofs.values()][:MAX_LINES], key=_order_proof)
    if case.is_excerpt:  # the time of a neighbouring line may be minutes off, so it only decides the order
        chosen = [proof if has_own_time(proof.line.text) else proof._replace(at=None) for proof in chosen]
    return [[{"kind": "quote", "text": "", "line": line._asdict() | {"at": format_iso(at)}}] for line, at in chosen]


def _order_proof(proof: _Proof) -> tuple[float, str, int]:
    """Return the key of a line.  Lines with the same time keep the order of their file."""
    if proof.at is None:
        return inf, "", 0
    return proof.at, proof.line.file, proof.line.line


def _shows_something(line: Evidence) -> bool:
    """Return whether a line is more than the opening of a section in a configuration file or in a CIB."""
    text = line.text.strip()
    return (
        bool(text)
        and not text.endswith("{")
        and not text.startswith("<node_state ")
        and not SECTION_HEADER.fullmatch(text)
    )


def _list_proven(case: IncidentContext) -> Iterator[AnyClaim]:
    """Yield the claims whose lines are quoted, the most important first."""
    errors = [one for one in case.report.cause if isinstance(one, observed.ProgramLogged) and one.role == "cause"]
    yield from list_acts(case)
    yield from list_causes(case)
    yield from filter(None, [find_error(case), *errors[:1]])
    yield from (claim for claim in errors[1:2] if not (claim.is_symptom or _is_repeat(claim, errors[0], case.cause)))
    yield from map(cite_finding, list_main_failures(case) or [case.first_failure])


def _is_repeat(error: observed.ProgramLogged, first: observed.ProgramLogged, cause: AnyClaim | None) -> bool:
    """Return whether a second message adds little: the first is the cause, or both give the same reason."""
    return first is cause or error.quote.rpartition(": ")[2] == first.quote.rpartition(": ")[2]


def _list_lines(case: IncidentContext, claim: AnyClaim) -> Iterator[_Proof]:
    """Yield the best line of a claim.  A conclusion also has its second line, which shows what it was compared with."""
    if isinstance(claim, observed.Found) and (ends := _list_sudden_ends(case, claim.finding)):
        # The node's last line only dates the crash.  Whatever it says, a quotation here would read as the reason.
        witnesses = (proof for proof in _read_entry_lines(case, ends) if not _is_last_line(case, ends[0], proof.line))
        yield from witnesses
        return
    if isinstance(claim, observed.Found):
        proofs = _list_finding_proofs(case, claim)
    elif isinstance(claim, concluded.UnitOutOfOrder):  # the order, and the lines that tie the unit to the failure
        proofs = [*claim.evidence[: MAX_LINES - 1]]
    else:
        proofs = [*claim.evidence[: 1 if isinstance(claim, (*ACTS, observed.ProgramLogged)) else 2]]
    for proof in proofs:
        line = case.report.read_line(proof)
        is_only_file_time = isinstance(claim, concluded.EffectStands) and line is not None and line.line <= 1
        if line and not is_only_file_time:
            yield _Proof(line, _date_line(case, claim, proof))


def _list_finding_proofs(case: IncidentContext, claim: observed.Found) -> list[Proof]:
    finding = claim.finding
    shown = case.locate_event(finding)[1]
    proofs = [proof for proof in finding.evidence[:MAX_LINES] if case.report.read_line(proof) == shown][:1]
    proofs += _find_quoted_line(case, finding)
    if finding.code in load_finding_roles()["inferred"]:  # no single line shows that something did not happen
        proofs += finding.evidence[:MAX_SUPPORTING]
    proofs += (proof for proof in finding.evidence[:2] if isinstance(proof, Line) and claim is case.cause)
    return proofs


def _list_sudden_ends(case: IncidentContext, finding: Finding) -> list[Entry]:
    """Return the entry of the crash that a finding infers.  It cites the node's last line, and who missed the node."""
    if not (case.has_timeline and is_inferred(finding) and finding.at is not None) or finding.resources:
        return []
    ends = (entry for entry in case.entries if entry.kind in SUDDEN_ENDS and entry.node == finding.node)
    return [entry for entry in ends if abs(entry.ts - finding.at) <= SAME_MOMENT_S][:1]


def _is_last_line(case: IncidentContext, end: Entry, line: Evidence) -> bool:
    """Return whether a line is the ordinary message with which the log of a lost node ends."""
    citing = [proof for proof in end.proofs if case.report.read_line(proof) == line]
    # A journal can end with the mark of the next boot. That line is also an event, and so it is a witness.
    return line.node == end.node and all(isinstance(proof, Line) for proof in citing)


def _read_entry_lines(case: IncidentContext, entries: Iterable[Entry]) -> Iterator[_Proof]:
    for entry in entries:
        # Events come first, because a line without a timestamp, such as the mark of a boot, has its time only as one.
        for proof in sorted(entry.proofs[:MAX_SUPPORTING], key=lambda proof: isinstance(proof, Line)):
            if line := case.report.read_line(proof):
                yield _Proof(line, _find_logged_time(case, proof, entry.node, entry.ts))


def _find_quoted_line(case: IncidentContext, finding: Finding) -> list[Proof]:
    """Return the line that has the message which a finding quotes."""
    end = finding.quote.rstrip("…. ")[-SAME_END:]
    lines = ((proof, case.report.read_line(proof)) for proof in finding.evidence[:MAX_LINES] if end)
    return [proof for proof, line in lines if line and end in line.text][:1]


def _list_further_lines(case: IncidentContext) -> Iterator[_Proof]:
    """Yield the lines of the beginning of the outage, and of the reason for a fencing."""
    dated: list[tuple[Proof, float | None]] = []
    outage = case.main_outages[0].outage if case.main_outages else None
    if outage and isinstance(outage.began_proof, Line) and outage.sign == "last words":  # the service's own line
        dated.append((outage.began_proof, outage.began))
    decisions = (entry for entry in case.entries if entry.kind == "fencing-decided") if case.fenced else ()
    dated += [(entry.proofs[-1], entry.ts) for entry in decisions if entry.details.peer in case.fenced][:1]
    return (_Proof(line, at) for proof, at in dated if (line := case.report.read_line(proof)))


def _date_line(case: IncidentContext, claim: AnyClaim, proof: Proof) -> float | None:
    if isinstance(claim, concluded.UnitOutOfOrder) and (logged := dict(claim.line_times).get(proof)):
        return logged
    is_dated_by_line = isinstance(claim, (*ACTS, observed.ProgramLogged, concluded.EffectStands))
    if isinstance(proof, Line) and is_dated_by_line and proof == claim.evidence[0]:
        source = case.store.find_source(proof.source)
        if source is not None and (source.role == "log" or source.format == "journal"):
            return claim.at
    return _find_logged_time(case, proof, claim.node, claim.at)


def _find_logged_time(case: IncidentContext, proof: Proof, node: str | None, about: float | None) -> float | None:
    """Return the time of an event, or of a log line that was written on a node at `about` a time."""
    if isinstance(proof, int):
        event = case.store.known({proof}).get(proof)
        return event.ts if event else None
    if about is None or (cited := case.report.read_line(proof)) is None:
        return None
    near = read_lines(case.store, node, about - LAST_MOMENTS_S, about + SAME_MOMENT_S)
    # Of a line that several logs have, only one copy is read.
    copies = (
        line
        for line in near
        if line.program and line.program in cited.text and cited.text.endswith(f": {line.message}")
    )
    return next((line.ts for line in near if line.proof == proof), None) or next((line.ts for line in copies), None)


def _list_boot_lines(case: IncidentContext, waterfall: Waterfall | None) -> Iterator[_Proof]:
    """Yield the lines with which Pacemaker and a late unit started, in the failed boot and in a good one."""
    cause = case.cause
    if not (isinstance(cause, concluded.UnitStartedLate) and waterfall) or cause.thing or cause.service:
        return  # with a tie, the cause has better lines of its own
    for sequence in filter(None, (waterfall["failing"], waterfall["good"])):
        for step in _find_starts(sequence, cause.unit):
            if (line := step["evidence"]) and (at := wording.parse_utc_time(step["at"])):
                yield _Proof(Evidence(*(line[key] for key in Evidence._fields)), at.timestamp())


def _find_starts(sequence: WaterfallSequence, unit: str) -> list[WaterfallStep]:
    steps = [step for step in sequence["steps"] if step["step"] in (PACEMAKER_START, UNIT_START.format(unit))]
    return steps if steps[1:] else []
