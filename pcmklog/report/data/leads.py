"""Write the leads of the four lists as rows for the views."""

from collections.abc import Mapping, Sequence

from pcmklog.incidents.comparisons.collect import read_lead_lines
from pcmklog.incidents.comparisons.lead import Lead
from pcmklog.model import Evidence, Line
from pcmklog.report import facts
from pcmklog.report.data.lines.applications import is_of_application
from pcmklog.report.data.postmortem.types import LeadRow
from pcmklog.report.narrative.clauses.leads import describe_remarks, describe_subject
from pcmklog.store import Store
from pcmklog.words import NOBODY, format_iso

KINDS = {
    "Change": "cib", "HostChange": "host change", "JobRun": "job", "UnitsChanged": "unit",
    "FileWritten": "file written",
    "LinesDiffer": "lines", "ContentDiffers": "copies", "ValuesDiffer": "value", "BootDiffers": "boot",
    "NewLine": "line", "StoppedLine": "stopped", "LastLine": "last line",
    "Configured": "configuration", "FileQuoted": "file", "Durations": "durations", "Trap": "trap", "Finding": "finding",
    "ServiceEndState": "state", "NodeEndState": "state", "Decision": "setting",
}  # fmt: skip
"""The `kind` of a row by the type of its subject; an activity has a kind of its own."""


def write_lead_lists(
    store: Store, lists: Mapping[str, Sequence[Lead]], *, application_lines: bool
) -> dict[str, list[LeadRow]]:
    """Return the rows of each list; without `application_lines`, only those that quote no application."""
    lines = read_lead_lines(store, [lead for leads in lists.values() for lead in leads])
    private = {proof for proof, line in lines.items() if not application_lines and is_of_application(store, line)}
    return {
        name: write_lead_rows([lead for lead in leads if private.isdisjoint((lead.proof, *lead.lines))], lines)
        for name, leads in lists.items()
    }


def write_lead_rows(leads: Sequence[Lead], lines: Mapping[int | Line, Evidence]) -> list[LeadRow]:
    """Return the leads in words, with the places of their own lines and the texts of the further ones."""
    return [
        {
            "at": format_iso(lead.at),
            "node": None if lead.node == NOBODY else lead.node,
            "kind": KINDS.get(type(lead.subject).__name__) or getattr(lead.subject, "kind", ""),
            "text": describe_subject(lead.subject),
            "remarks": describe_remarks(lead),
            "source": facts.format_location(lines[lead.proof]._asdict())
            if lead.proof is not None and lead.proof in lines
            else None,
            "lines": [lines[proof]._asdict() for proof in lead.lines if proof in lines],
            "count": lead.times,
            "routine": lead.is_routine,
            "relations": [{"kind": kind, "name": name} for kind, name in lead.relations],
            "score": round(lead.score, 1),
        }
        for lead in leads
    ]
