"""Choose the noun that opens a row of an incident's timeline, because a name cannot take a capital letter."""

from collections.abc import Sequence

from pcmklog.incidents.claims.observed import ProgramLogged
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.entries import spell_prose
from pcmklog.report.narrative.types import EventLine

NOUNS_BY_SUBJECT = {"software": "Daemon", "fencing": "Daemon", "membership": "Nodes", "administration": "Package"}


def choose_noun(case: IncidentContext, row: EventLine) -> str:
    """Return what the name stands for with which a row begins; nothing if it begins with an ordinary word."""
    opening, words = row["text"][0], spell_prose(row["text"]).split()
    is_name = not isinstance(opening, str) and opening["kind"] == "name"
    if words[0][0].isupper() and not is_name:
        return ""
    if row.get("subject") == "service":
        return "Service" if row["is_milestone"] or row["kind"] == "service-started" else "Resource"
    if row.get("kind") == "maintenance-began":
        return "Node"
    if "subject" in row:
        return NOUNS_BY_SUBJECT.get(row["subject"], "") if is_name else ""
    return _classify_name(case, row, words, is_name=is_name)


def _classify_name(case: IncidentContext, row: EventLine, words: Sequence[str], *, is_name: bool) -> str:
    """Return the noun for a row of evidence, whose text comes from a rule and does not say what its names are."""
    name, findings = words[0].rstrip(","), case.report.findings
    if name in {row["node"], *(node for finding in findings for node in finding.nodes)}:
        return "Nodes" if name != words[0] or words[1:2] == ["and"] else "Node"
    if any(name in finding.resources for finding in findings):
        return "Resource"
    if any(name == finding.daemon for finding in findings):
        return "Daemon"
    return "Program" if is_name and any(isinstance(claim, ProgramLogged) for claim in case.report.cause) else ""
