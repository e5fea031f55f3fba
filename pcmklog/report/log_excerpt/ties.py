"""Find the lines of programs that have no known connection to the cluster or to a service."""

import re
from collections.abc import Sequence

from pcmklog.incidents.failures.agent_lines import is_of_agent
from pcmklog.incidents.grouping.open_lines import NEEDED_UNIT
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.ingest.catalog.meanings import describe_line
from pcmklog.parsers.daemons import get_family
from pcmklog.parsers.software.facts import UNKNOWN, find_software
from pcmklog.report.log_excerpt.reading import PACEMAKER, ExcerptLine, compile_patterns
from pcmklog.rules.known.lines import resolve_proof
from pcmklog.state.status.status_facts import list_status_facts
from pcmklog.store import Store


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
