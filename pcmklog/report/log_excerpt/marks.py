"""Mark the first failure of an excerpt, its consequences, the harmless lines and the key line.

A mark states a relation between lines, so it is set only if no other line can contradict it.
"""

from collections.abc import Collection, Iterator, Sequence
from math import inf

from pcmklog.database.rows import coalesce
from pcmklog.incidents.failures.agent_lines import is_of_agent
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.line_answers import ALARMING
from pcmklog.incidents.open_lines import NEEDED_UNIT
from pcmklog.ingest.files.cluster_talk import reports_trouble
from pcmklog.parsers.software.facts import UNKNOWN, find_software
from pcmklog.report.log_excerpt.paste_facts import name_operation
from pcmklog.report.log_excerpt.reading import ExcerptLine, compile_patterns
from pcmklog.report.narrative.keys.types import LineMark
from pcmklog.rules.engine.causes import list_ancestors
from pcmklog.rules.engine.patterns import ERROR_LEVELS
from pcmklog.rules.known.lines import resolve_proof
from pcmklog.rules.known.matching import Proof
from pcmklog.store import Store

REACTION_S = 10.0  # within which Pacemaker or systemd records a failure that a program has reported


def mark_lines(
    store: Store, lines: Sequence[ExcerptLine], reports: Sequence[IncidentReport], unexplained: Collection[ExcerptLine]
) -> dict[ExcerptLine, LineMark]:
    """Return the marks of the lines, which are in the order of events.  A line of which too little is known has none.

    `unexplained` are the lines that show a failure for which there is no incident.
    """
    marks: dict[ExcerptLine, LineMark] = {line: "harmless" for line in lines if line.verdict == "harmless"}
    roots = {resolve_proof(store, proof) for report in reports for proof in report.root.evidence}
    alarming = [line for line in lines if _may_report_failure(line, roots)]
    if not alarming:
        return marks
    first = alarming[0]
    is_failure = first in unexplained or _shows_failure(first, roots)
    if is_failure and _dates_own_failure(first) and _precedes_all_failures(first, lines, alarming[1:]):
        marks[first] = "first-failure"
        effects = _list_effect_proofs(store, reports, first) - _list_cause_proofs(store, reports)
        for line in _find_consequences(first, lines[lines.index(first) + 1 :], effects):
            marks.setdefault(line, "consequence")
    return marks


def _may_report_failure(line: ExcerptLine, roots: Collection[Proof]) -> bool:
    if line.verdict == "harmless" or line.is_apart or compile_patterns("usual_warnings").search(line.message):
        return False
    if _is_successful_fencing(line) or _is_step(line):
        return False
    return line.is_trouble or line.record.proof in roots


def _dates_own_failure(line: ExcerptLine) -> bool:
    """Return whether a line was logged when something failed, and is not about an earlier failure."""
    if not line.is_logged or line.record.ts is None or _follows_failure(line) or _is_reminder(line):
        return False
    if _is_response(line):
        return False
    is_error = line.record.level in ERROR_LEVELS or reports_trouble(line.message)  # a warning is not enough
    return is_error or compile_patterns("plain_failures").fullmatch(line.kind) is not None


def _is_response(line: ExcerptLine) -> bool:
    return compile_patterns("responses").fullmatch(line.kind) is not None


def _precedes_all_failures(first: ExcerptLine, lines: Sequence[ExcerptLine], others: Sequence[ExcerptLine]) -> bool:
    """Return whether no earlier line responds to a failure, and the `others` report later ones."""
    if any(map(_is_response, lines[: lines.index(first)])):
        return False
    return all(_is_known_as_later(line, first) for line in others)


def _is_known_as_later(line: ExcerptLine, first: ExcerptLine) -> bool:
    """Return whether the failure that a line reports cannot have preceded that of the `first` line."""
    if line.record.ts is None or first.record.ts is None:
        return False
    if _is_reminder(line) and line.subject != first.subject:
        return False
    if line.record.node == first.record.node:
        return line.record.ts >= first.record.ts
    return line.record.ts > first.record.ts or bool(line.subject and line.subject == first.subject)


def _is_reminder(line: ExcerptLine) -> bool:
    return compile_patterns("reminders").fullmatch(line.kind) is not None


def _shows_failure(line: ExcerptLine, roots: Collection[Proof]) -> bool:
    """Return whether an alarming line reports trouble of an incident."""
    if line.record.proof in roots:
        return line.is_trouble or compile_patterns("plain_failures").fullmatch(line.kind) is not None
    if roots and line.record.level in ERROR_LEVELS:  # even if no incident explains it, no later failure is the first
        return True
    return line.is_trouble and line.verdict == "incident"


def _follows_failure(line: ExcerptLine) -> bool:
    """Return whether something else failed first.  The error of a fence agent is the failure, even without a reason."""
    return line.is_symptom and line.kind != "fencing.agent_failed"


def _is_successful_fencing(line: ExcerptLine) -> bool:
    if line.event is None or not line.kind.startswith("fencing."):
        return False
    return line.kind in ("fencing.succeeded", "fencing.cman_told") or line.event.fields.get("rc") == "0"


def _is_step(line: ExcerptLine) -> bool:
    return compile_patterns("steps").fullmatch(line.kind) is not None


def _find_consequences(
    first: ExcerptLine, later: Sequence[ExcerptLine], effects: Collection[Proof]
) -> Iterator[ExcerptLine]:
    """Yield the cluster's responses among the `effects`, and the lines that record the `first` failure."""
    for line in later:
        is_reaction = bool(line.subject) and compile_patterns("reactions").fullmatch(line.kind) is not None
        is_effect = line.record.proof in effects and compile_patterns("effects").fullmatch(line.kind) is not None
        if is_effect or (is_reaction and _is_same_failure(first, line)):
            yield line


def _is_same_failure(earlier: ExcerptLine, reaction: ExcerptLine) -> bool:
    """Return whether two lines are about one resource or unit on one node.  An agent does not name its operation."""
    if earlier.event is None or reaction.event is None:
        return False
    if coalesce(reaction.record.ts, inf) - coalesce(earlier.record.ts, -inf) > REACTION_S:
        return False
    subject, task, node = name_operation(reaction.event)
    return name_operation(earlier.event) in ((subject, task, node), (subject, "", node))


def _list_cause_proofs(store: Store, reports: Sequence[IncidentReport]) -> set[Proof]:
    return {resolve_proof(store, proof) for report in reports for claim in report.cause for proof in claim.evidence}


def _list_effect_proofs(store: Store, reports: Sequence[IncidentReport], first: ExcerptLine) -> set[Proof]:
    """Return the lines of the findings that follow from a finding which cites the `first` line."""
    findings = {finding.id: finding for report in reports for finding in report.findings}
    proofs = {key: {resolve_proof(store, proof) for proof in one.evidence} for key, one in findings.items()}
    effects: set[Proof] = set()
    for key, finding in findings.items():
        if any(first.record.proof in proofs[origin.id] for origin in list_ancestors(finding, findings)):
            effects |= proofs[key]
    return effects


def choose_gravest(store: Store, lines: Sequence[ExcerptLine], reports: Sequence[IncidentReport]) -> ExcerptLine | None:
    """Return the first of the lines that weigh most; never the error of a program without a tie to the cluster."""
    causes = _list_cause_proofs(store, reports[:1])
    roots = {proof for report in reports[:1] for proof in report.root.evidence}
    failed_units = {line.owner for line in lines if line.kind.startswith("unit.") and line.verdict == "incident"}
    has_failed_fencing = any(line.kind == "fencing.failed" for line in lines)

    def weigh(line: ExcerptLine) -> tuple[bool, ...]:
        return (
            has_failed_fencing and bool(compile_patterns("fence_agent_errors").search(line.record.text)),
            line.record.proof in causes and line.is_trouble,
            *_weigh_line(line, is_root=line.record.proof in roots, is_of_failed_unit=line.owner in failed_units),
        )

    gravest = max(_list_candidates(_omit_other_incidents(lines, reports, causes)), key=weigh, default=None)
    return gravest if gravest and any(weigh(gravest)) else None


def _omit_other_incidents(
    lines: Sequence[ExcerptLine], reports: Sequence[IncidentReport], causes: Collection[Proof]
) -> list[ExcerptLine]:
    """Return the lines that can be about the first incident, which has the given `causes`."""
    others = {report.incident.id for report in reports[1:]}
    other_roots = {proof for report in reports[1:] for proof in report.root.evidence}

    def is_of_other(line: ExcerptLine) -> bool:
        if line.record.proof in other_roots:
            return line.record.proof not in reports[0].root.evidence
        return line.answer is not None and line.answer.owner in others and line.record.proof not in causes

    return [line for line in lines if not is_of_other(line)]


def _list_candidates(lines: Sequence[ExcerptLine]) -> list[ExcerptLine]:
    """Return the lines that may be the most severe one.  A success never outweighs the error of a fence agent."""
    candidates = [line for line in lines if line.verdict != "harmless" and not (line.is_apart or _is_context(line))]
    if any(line.kind == "fencing.agent_failed" for line in candidates):
        return [line for line in candidates if not _is_successful_fencing(line)]
    return candidates


def _is_context(line: ExcerptLine) -> bool:
    """Return whether a finding can cite a line only for context, such as the last line before a crash."""
    if not line.is_logged:
        return compile_patterns("context_output").search(line.message) is not None
    if line.is_trouble or line.of_agent is not None or line.verdict == "known":
        return False
    return line.event is None or _is_step(line)


def _weigh_line(line: ExcerptLine, *, is_root: bool, is_of_failed_unit: bool) -> tuple[bool, ...]:
    """Return what speaks for a line as the most severe one, the strongest reason first."""
    is_service = is_of_failed_unit or is_of_agent(line.record.program) or find_software(line.owner) is not UNKNOWN
    is_death = bool(compile_patterns("deaths").search(line.message))
    gives_reason = is_service and _gives_reason(line)
    return (
        line.of_agent is not None and line.of_agent.meaning.is_deciding,
        gives_reason and is_of_failed_unit,
        is_death and (is_service or is_root),
        is_root and line.is_trouble,
        is_root,
        gives_reason,
        *_weigh_level(line, is_service=is_service, is_death=is_death),
    )


def _gives_reason(line: ExcerptLine) -> bool:
    return line.is_trouble and line.record.may_report_trouble and classify_reason(line.message) is not None


def _weigh_level(line: ExcerptLine, *, is_service: bool, is_death: bool) -> tuple[bool, ...]:
    is_other_unit = line.kind.startswith("unit.") and not (is_service or NEEDED_UNIT.search(line.message))
    is_tied = (bool(line.kind) and not is_other_unit) or is_of_agent(line.record.program) or line.verdict == "incident"
    is_alarming = line.record.level in ALARMING and not compile_patterns("usual_warnings").search(line.message)
    return (
        is_tied and is_death,
        line.verdict == "known",
        is_tied and is_alarming and not line.is_symptom and line.record.level in ERROR_LEVELS,
        is_tied and is_alarming and not line.is_symptom,
        is_tied and is_alarming,
    )
