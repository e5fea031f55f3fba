"""Write the lines that an incident without a known cause quotes."""

from collections.abc import Iterator

from pcmklog.incidents.comparisons.lead import ContentDiffers, FileWritten, Lead, LinesDiffer, NewLine
from pcmklog.incidents.comparisons.wording import describe_subject
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import Evidence, Finding
from pcmklog.report.narrative.claims import word_act
from pcmklog.report.narrative.keys.types import Entry, make_entry
from pcmklog.report.quotations import format_message
from pcmklog.words import format_iso


def write_key_lines(report: IncidentReport) -> Iterator[Entry]:
    """Yield an entry for each line, once.  Only a change, a difference or a setting gets words of ours."""
    known: set[str] = set()
    for lead in report.key_lines:
        lines = [line for proof in (lead.proof, *lead.lines) if proof is not None and (line := report.read_line(proof))]
        at = format_iso(lead.at)
        if isinstance(lead.subject, FileWritten | ContentDiffers):  # its first line proves nothing, and may be a key
            yield make_entry(describe_subject(lead.subject) + (f" on {lead.node}" if lead.node else ""), at=at)
            continue
        if isinstance(lead.subject, LinesDiffer):
            yield from (make_entry("not on all nodes:", [line._asdict()]) | {"needs_proof": True} for line in lines)
            continue
        if not isinstance(lead.subject, NewLine | Finding):
            own = [lines.pop(0)._asdict()] if lines and lead.proof is not None else []
            entry = make_entry(describe_subject(lead.subject), own, at=at)
            yield entry | {"clause": clause} if (clause := word_act(lead.subject)) else entry
        for line in sorted(lines, key=lambda line: (line.file, line.line)):
            message = format_message(line.text).split(": ", 1)[-1]  # several logs have it, with other prefixes
            if not any(message.endswith(other) or other.endswith(message) for other in known):
                known.add(message)
                yield make_entry("", [line._asdict() | {"node": _name_writer(lead, line)}], at=at)


def _name_writer(lead: Lead, line: Evidence) -> str | None:
    """Return the node that wrote a line.  A log that combines several nodes is attributed to only one of them."""
    if isinstance(lead.subject, NewLine):
        return lead.node or line.node
    return line.node or lead.node
