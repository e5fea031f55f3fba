"""Stand in for the narrative of an incident whose wording had an internal error."""

from collections.abc import Mapping, Sequence
from typing import Any

from pcmklog.report import wording
from pcmklog.report.data.postmortem.types import Entry, Incident
from pcmklog.report.facts import Row
from pcmklog.report.narrative.prose import unmarked
from pcmklog.report.narrative.types import Narrative, Outcome, Prose

NO_DETAILS = "This report does not give the details of the cause."


def write_fallback(incident: Incident, row: Row, findings: Mapping[Any, Row]) -> Narrative:
    """Return a narrative with the title of the main finding in the place of the cause.

    `row` is the incident in the key `incidents`.  The impact and the final state stay if their plain keys were filled,
    because an outage must never be left out.
    """
    ours: Mapping[str, Any] = {**incident, **incident.get("automatic", {})}
    title = _join_entries([ours["title"]])
    finding = unmarked(wording.flatten_text(findings.get(row.get("headline"), {}).get("title", ""))) or title
    return {
        "title": title, "event": title, "impact": _join_entries(ours["impact"]), "consequences": [],
        "outages": [], "downtime": [], "longest_outage_s": None, "fenced": [], "is_established": False,
        "cause_sentences": [[NO_DETAILS], finding], "cause": finding, "error": [], "deciding_error": [],
        "leading_change": [], "factors": [], "settings": [], "evidence": [], "explanation": [], "usual_causes": [],
        "possible_causes": [], "doubts": [], "risks": [], "violations": [], "began_with_failback": False,
        "timeline": [], "final_state": _join_entries(ours["state"]),
        "brief": {
            "outcome": _read_outcome(row), "impact_heading": [], "cause_heading": [], "cause": finding, "line": None,
        },
    }  # fmt: skip


def _join_entries(entries: Sequence[Entry]) -> Prose:
    return unmarked(wording.flatten_text(" ".join(entry["text"] for entry in entries)))


def _read_outcome(row: Row) -> Outcome:
    if row.get("open"):
        return "open"
    return "recovered" if row.get("recovered") else "unknown"
