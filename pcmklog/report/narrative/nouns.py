"""Choose the noun that opens a row of a post-mortem's timeline, because a name cannot take a capital letter."""

from pcmklog.incidents.claims.observed import ProgramLogged
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.parsers.inventory.unit_properties import UNIT_NAME
from pcmklog.report.narrative.entries import spell_prose
from pcmklog.report.narrative.types import EventLine

NOUNS_BY_SUBJECT = {"software": "Daemon", "fencing": "Daemon", "membership": "Nodes", "administration": "Package"}
NOUNS_BY_KIND = {"service-started": "Service", "maintenance-began": "Node"}
NOUNS_BY_PROGRAM = {"systemd": "The service manager", "sbd": "Daemon", "pcs": "The tool"}


def add_noun(row: EventLine, report: IncidentReport | None = None) -> None:
    """Note what the name stands for with which a row begins.  Only a row of evidence needs the `report`."""
    opening = row["text"][0]
    is_name = not isinstance(opening, str) and opening["kind"] == "name"
    if "kind" in row:
        noun = _classify_entry(row) if is_name else ""
    else:
        noun = _classify_evidence(row, report, is_name=is_name) if report else ""
    if noun:
        row["noun"] = noun


def _classify_entry(row: EventLine) -> str:
    if row["kind"] in NOUNS_BY_KIND:
        return NOUNS_BY_KIND[row["kind"]]
    if row["subject"] == "service":
        return "Service" if row["is_milestone"] else "Resource"
    return NOUNS_BY_SUBJECT.get(row["subject"], "")


def _classify_evidence(row: EventLine, report: IncidentReport, *, is_name: bool) -> str:
    """Return the noun for a text that comes from a rule, and so does not say what its names are."""
    first, *rest = spell_prose(row["text"]).split()
    name, findings = first.rstrip(","), report.findings
    if name in {row["node"], *(node for finding in findings for node in finding.nodes)}:
        return "Nodes" if name != first or rest[:1] == ["and"] else "Node"
    if any(name in finding.resources for finding in findings):
        return "Resource"
    if name.islower() and any(name == finding.daemon for finding in findings):
        return "Daemon"
    if UNIT_NAME.fullmatch(name):
        return "Unit"
    is_program = is_name and any(isinstance(claim, ProgramLogged) for claim in report.cause)
    return NOUNS_BY_PROGRAM.get(name, "Program" if is_program else "")
