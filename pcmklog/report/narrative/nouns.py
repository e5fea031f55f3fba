"""Choose the noun for a row of a timeline that begins with a name, because a name cannot take a capital letter.

For example, the row "`web` failed" gets the noun "Resource", so that a report can print "Resource `web` failed".
"""

from pcmklog.incidents.claims.observed import ProgramLogged
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.parsers.inventory.unit_properties import UNIT_NAME
from pcmklog.report.narrative.types import EventLine, Span
from pcmklog.timeline.entry import load_kinds

NOUNS_BY_PROGRAM = {"systemd": "The service manager", "sbd": "Daemon", "pcs": "The tool"}


def add_noun(row: EventLine, report: IncidentReport | None = None) -> None:
    """Set `row["noun"]` if the row begins with a name of a known kind.

    A row with a `kind` is a timeline entry, whose kind has the noun.  For other rows, the `report` is searched.
    """
    opening, noun = row["text"][0], ""
    if isinstance(opening, str):
        return
    if "kind" in row:
        noun = load_kinds()[row["kind"]].noun
    elif report:
        noun = _find_noun(row, opening, report)
    if noun:
        row["noun"] = noun


def _find_noun(row: EventLine, opening: Span, report: IncidentReport) -> str:
    text, nouns = opening["text"], _map_nouns(row, report)
    if opening["kind"] == "name":
        noun = nouns.get(text) or _classify_other_name(text, report)
        is_list = any(separator in row["text"][1:2] for separator in (", ", " and "))
    else:  # the title of a rule does not mark its names, so it can only be compared with the known ones
        nouns |= {name: "Unit" for name in opening.get("names", ()) if UNIT_NAME.fullmatch(name)}
        name = next((name for name in nouns if text.startswith((f"{name} ", f"{name}, "))), "")
        noun = nouns.get(name, "")
        is_list = text.startswith((f"{name} and ", f"{name}, "))
    return "Nodes" if noun == "Node" and is_list else noun


def _classify_other_name(name: str, report: IncidentReport) -> str:
    """Return the noun for a name that no finding has as its node, resource or daemon."""
    if UNIT_NAME.fullmatch(name):
        return "Unit"
    cause_quotes_program = any(isinstance(claim, ProgramLogged) for claim in report.cause)
    return "Program" if cause_quotes_program else ""


def _map_nouns(row: EventLine, report: IncidentReport) -> dict[str, str]:
    """Return the noun for each name that the incident's findings have."""
    findings = report.findings
    nouns = NOUNS_BY_PROGRAM | {finding.daemon: "Daemon" for finding in findings if finding.daemon.islower()}
    nouns |= {name: "Resource" for finding in findings for name in finding.resources}
    nodes = (row["node"], *(node for finding in findings for node in finding.nodes))
    return nouns | dict.fromkeys(filter(None, nodes), "Node")
