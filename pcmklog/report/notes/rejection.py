"""Work out in advance what a report looks like if its author rejects the cause of an incident."""

from collections.abc import Sequence
from copy import deepcopy

from pcmklog.report import facts
from pcmklog.report.data.types import Report
from pcmklog.report.notes.apply import lead_with_notes
from pcmklog.report.notes.note_types import Conclusion


def reject_cause(report: Report, incident: str) -> Report:
    """Return a copy of a report, as if its notes also had the field `Rejected` for an incident."""
    conclusion: Conclusion = {
        "heading": incident, "incident": incident, "summary": "", "cause": "", "is_established": False, "rejected": "",
        "evidence": [], "timeline": [], "now": [], "fix": [], "prevention": [], "actions": [], "remarks": [],
    }  # fmt: skip
    written: Sequence[Conclusion] = facts.get_section(report, "case_notes").get("conclusions", ())
    conclusion = next((own for own in written if own["incident"] == incident), conclusion)
    before = report["postmortem"]
    # Only this incident and its repeats change, and a copy of all incidents would take long.
    changed = {incident, *(name for row in before["overview"] if incident in row["ids"] for name in row["ids"])}
    shared = {id(own): own for own in before["incidents"] if own["id"] not in changed and "noted" not in before}
    rejected = report.copy()
    rejected["postmortem"] = deepcopy(before, shared)
    conclusions = [conclusion | {"rejected": "The cause is wrong."}]
    lead_with_notes(rejected, {"author": "", "conclusions": conclusions, "warnings": []})
    rejected["postmortem"]["statements"] = before.get("statements", [])  # the other notes still apply
    return rejected
