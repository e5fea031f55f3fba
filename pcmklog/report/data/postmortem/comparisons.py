"""Repeat the comparisons of an incident as plain entries, for the keys `key_lines` and `changes_since`."""

from typing import TYPE_CHECKING

from pcmklog.incidents.comparisons.lead import ContentDiffers, FileWritten, Lead
from pcmklog.report.data.postmortem.types import Entry, Incident, make_entry
from pcmklog.report.narrative import comparisons
from pcmklog.report.narrative.prose import spell
from pcmklog.words import clock, format_iso

if TYPE_CHECKING:
    from pcmklog.incidents.comparisons.comparison import Comparison
    from pcmklog.incidents.incident_report import IncidentReport
    from pcmklog.model import Line
    from pcmklog.report.narrative.types import Prose


def add_comparison_entries(incident: Incident, report: IncidentReport, comparison: Comparison) -> None:
    """Add the quoted lines in order of time, and the changes with what precedes and follows that list."""

    def write(text: Prose, proof: int | Line | None, at: float | None, node: str | None = None) -> Entry:
        line = None if proof is None else report.read_line(proof)
        lines = [line._asdict() | {"node": node or line.node}] if line else []
        return make_entry(spell(text), lines, at=format_iso(at))

    def write_lead(text: Prose, lead: Lead) -> Entry:
        is_about_file = isinstance(lead.subject, FileWritten | ContentDiffers)  # its first line may be a key
        return write(text, None if is_about_file else lead.proof, lead.at)

    quoted = sorted((*(one.line for one in comparison.last_lines), *comparison.new_lines), key=lambda line: line.ts)
    incident["key_lines"] = [write([], line.proof, line.ts, line.node) for line in quoted]
    opening = [write(comparisons.describe_error(report, one), one.proof, one.at) for one in comparison.errors]
    if success := comparison.success:
        sentence = f"The last success was on {success.node} at {clock(success.at)}."
        opening.insert(0, write([sentence], success.proof, success.at))
    # The values in a file's line are masked by the place of that line, so a sentence must not repeat the line.
    closing = [write_lead(comparisons.name_difference(lead), lead) for lead in comparison.differences]
    if comparison.has_withheld_lines:
        closing.append(make_entry(comparisons.WITHHELD))
    changes = [write_lead(comparisons.describe_change(report, lead), lead) for lead in comparison.changes]
    incident["changes_since"] = {"opening": opening, "changes": changes, "closing": closing}
