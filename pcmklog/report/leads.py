"""Write the leads of the four lists as rows for the views."""

from collections.abc import Mapping, Sequence

from pcmklog.incidents.comparisons.lead import Lead
from pcmklog.incidents.comparisons.wording import describe_remarks, describe_subject
from pcmklog.model import Evidence, Line
from pcmklog.report import facts
from pcmklog.report.narrative.keys.types import LeadRow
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
