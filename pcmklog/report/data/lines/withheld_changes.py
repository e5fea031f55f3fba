"""Keep the lines of applications out of the comparisons, before any sentence is made of them."""

from collections.abc import Container, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from pcmklog.report.data.lines.applications import is_of_application, list_evidence

if TYPE_CHECKING:
    from pcmklog.incidents.comparisons.lead import Lead
    from pcmklog.incidents.incident_report import IncidentReport
    from pcmklog.model import Line, Section
    from pcmklog.store import Store


def withhold_changes(store: Store, incidents: Sequence[IncidentReport], report: Section) -> list[IncidentReport]:
    """Return the incidents without the changes and errors that only an uncited line of an application shows."""
    cited = {(line["file"], line["line"]) for line in list_evidence(report)}
    return [_reduce_comparison(store, incident, cited) for incident in incidents]


def _reduce_comparison(store: Store, incident: IncidentReport, cited: Container[tuple[str, int]]) -> IncidentReport:
    comparison = incident.comparison
    if comparison is None:
        return incident

    def is_allowed(proof: int | Line | None) -> bool:
        line = None if proof is None else incident.read_line(proof)
        return line is None or (line.file, line.line) in cited or not is_of_application(store, line)

    def select_leads(leads: Sequence[Lead]) -> tuple[Lead, ...]:
        return tuple(lead for lead in leads if all(map(is_allowed, (lead.proof, *lead.lines))))

    reduced = replace(
        comparison,
        last_lines=tuple(one for one in comparison.last_lines if is_allowed(one.line.proof)),
        other_values=tuple(pair for pair in comparison.other_values if all(is_allowed(line.proof) for line in pair)),
        errors=tuple(error for error in comparison.errors if is_allowed(error.proof)),
        changes=select_leads(comparison.changes),
        differences=select_leads(comparison.differences),
        new_lines=tuple(line for line in comparison.new_lines if is_allowed(line.proof)),
    )
    return replace(incident, comparison=replace(reduced, has_withheld_lines=reduced != comparison))
