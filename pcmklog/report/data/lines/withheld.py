"""Remove what the timelines, outages and comparisons quote from uncited lines of applications."""

from collections.abc import Container, Iterable, Sequence
from dataclasses import replace
from functools import cache
from typing import TYPE_CHECKING

from pcmklog.model import Line
from pcmklog.report.data.lines.applications import LEFT_OUT, is_of_application, list_evidence

if TYPE_CHECKING:
    from pcmklog.incidents.comparisons.lead import Lead
    from pcmklog.incidents.incident_report import IncidentReport
    from pcmklog.model import Section
    from pcmklog.report.data.postmortem.types import Postmortem
    from pcmklog.report.narrative.types import EventLine, InterruptionRow, OutageLine, Span
    from pcmklog.store import Store


def withhold_timelines(store: Store, report: Section, postmortem: Postmortem) -> None:
    """Remove those quotations from the timelines and the outages of a post-mortem."""
    from pcmklog.report.data.postmortem.timeline import add_timeline  # noqa: PLC0415 - few reports need it

    cited = {(line["file"], line["line"]) for line in list_evidence(report)}
    withhold_quotations(store, cited, postmortem.get("other_events", ()))
    for incident in (*postmortem["incidents"], *postmortem["other_incidents"]):
        if "narrative" in incident:
            withhold_quotations(store, cited, incident["narrative"]["timeline"])
            add_timeline(incident)
    _withhold_reasons(report, postmortem)


def _withhold_reasons(report: Section, postmortem: Postmortem) -> None:
    """Replace the commands in the reasons for outages.  A reason cites no line, so a cited line must contain them."""
    rows: list[OutageLine | InterruptionRow] = []
    if cluster := postmortem.get("narrative"):
        rows += (*cluster["interruptions"], *cluster["interruption_rows"])
    for incident in (*postmortem["incidents"], *postmortem["other_incidents"]):
        if "narrative" in incident:
            rows += incident["narrative"]["outages"]
    cited = "\n".join(line["text"] or "" for line in list_evidence(report))

    @cache
    def is_cited(command: str) -> bool:
        return command in cited

    def withhold(part: str | Span) -> str | Span:
        if isinstance(part, str) or part["kind"] != "command" or is_cited(part["text"]):
            return part
        return LEFT_OUT

    for row in rows:
        row["reason"] = [*map(withhold, row["reason"])]


def withhold_quotations(store: Store, cited: Container[tuple[str, int]], rows: Iterable[EventLine]) -> None:
    """Replace the commands and messages in each row that rests on such a line.  The event itself stays."""
    sources = {source.path: source for source in store.sources}
    for row in rows:
        if not any(map(_is_quotation, row["text"])):
            continue
        places = filter(None, (row["line"], *row.get("further_lines", ())))
        uncited = [(sources[one["file"]], one["line"]) for one in places if (one["file"], one["line"]) not in cited]
        proofs = [Line(source.id, number - source.first_line + 1) for source, number in uncited]
        if any(is_of_application(store, line) for lines in store.evidences(proofs) for line in lines):
            row["text"] = [LEFT_OUT if _is_quotation(part) else part for part in row["text"]]


def _is_quotation(part: str | Span) -> bool:
    return not isinstance(part, str) and part["kind"] in ("command", "quote")


# ---------------------------------------------------------------------- comparisons
# Keep the lines of applications out of the comparisons, before any sentence is made of them.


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
