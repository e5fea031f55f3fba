"""Rank the lines of an excerpt: set apart those of unrelated programs, and choose the key line of the failure."""

import re
from collections.abc import Collection, Sequence

from pcmklog.incidents.failures.agent_lines import is_of_agent
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.incidents.grouping.line_answers import ALARMING
from pcmklog.incidents.grouping.open_lines import NEEDED_UNIT
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.ingest.catalog.meanings import describe_line
from pcmklog.parsers.daemons import get_family
from pcmklog.parsers.software.facts import UNKNOWN, find_software
from pcmklog.report.log_excerpt.reading import PACEMAKER, ExcerptLine, compile_patterns
from pcmklog.rules.engine.patterns import ERROR_LEVELS
from pcmklog.rules.known.lines import resolve_proof
from pcmklog.rules.known.matching import Proof
from pcmklog.state.status.status_facts import list_status_facts
from pcmklog.store import Store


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


def _list_cause_proofs(store: Store, reports: Sequence[IncidentReport]) -> set[Proof]:
    return {resolve_proof(store, proof) for report in reports for claim in report.cause for proof in claim.evidence}


def _is_successful_fencing(line: ExcerptLine) -> bool:
    if line.event is None or not line.kind.startswith("fencing."):
        return False
    return line.kind in ("fencing.succeeded", "fencing.cman_told") or line.event.fields.get("rc") == "0"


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
    return line.event is None or compile_patterns("steps").fullmatch(line.kind) is not None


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


def set_apart(store: Store, lines: Sequence[ExcerptLine], reports: Sequence[IncidentReport]) -> None:
    """Mark the lines of programs and units of which no line has a connection, unless no other log line is left."""
    claims = (claim for report in reports for claim in (report.root, *report.cause))
    cited = {resolve_proof(store, proof) for claim in claims for proof in claim.evidence}
    words = _list_resource_words(store, lines)
    logged = [line for line in lines if line.is_logged]
    tied = {line.owner for line in logged if line.record.proof in cited or line.owner in words or _has_tie(line)}
    for line in logged:
        line.is_apart = bool(tied) and line.owner not in tied


def is_of_cluster_or_service(program: str) -> bool:
    """Return whether a program is a daemon of a cluster, an agent or a known service."""
    if PACEMAKER.fullmatch(program) or get_family(program) not in ("", "system"):
        return True
    return is_of_agent(program) or find_software(program) is not UNKNOWN


def _list_resource_words(store: Store, lines: Sequence[ExcerptLine]) -> set[str]:
    resources = {line.subject for line in lines if line.kind.startswith("resource.")}
    resources |= {fact.name for fact in list_status_facts(store) if fact.subject == "resource"}
    return {word for name in resources for word in (name, *re.split("[-_]", name))}


def _has_tie(line: ExcerptLine) -> bool:
    """Return whether a line is of the cluster, of a service, of what they need, or of a change."""
    owner = line.owner
    if not owner or is_of_cluster_or_service(owner):
        return True
    if line.verdict == "harmless":
        return False
    if line.verdict in ("incident", "known") or compile_patterns("tied_lines").search(f"{owner}: {line.message}"):
        return True
    if line.kind.startswith("unit."):
        return bool(NEEDED_UNIT.search(line.message) or describe_line("", line.record.text))
    return bool(line.kind or NEEDED_UNIT.search(owner) or describe_line("", line.record.text))
