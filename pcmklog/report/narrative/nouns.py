"""Choose the noun for a row of a timeline that begins with a name, because a name cannot take a capital letter."""

from pcmklog.incidents.claims.observed import ProgramLogged
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.parsers.inventory.unit_properties import UNIT_NAME
from pcmklog.report.narrative.types import EventLine, Span
from pcmklog.timeline.entry import load_kinds

NOUNS_BY_PROGRAM = {"systemd": "The service manager", "sbd": "Daemon", "pcs": "The tool"}


def add_noun(row: EventLine, report: IncidentReport | None = None) -> None:
    """Note what the name stands for with which a row begins.  Only a row without an entry needs the `report`."""
    opening, noun = row["text"][0], ""
    if isinstance(opening, str):
        return
    if "kind" in row:
        noun = load_kinds()[row["kind"]].noun
    elif report:
        noun = _classify_cited(row, opening, report)
    if noun:
        row["noun"] = noun


def _classify_cited(row: EventLine, opening: Span, report: IncidentReport) -> str:
    text, nouns = opening["text"], _map_nouns(row, report)
    if opening["kind"] == "name":
        is_program = any(isinstance(claim, ProgramLogged) for claim in report.cause)
        noun = nouns.get(text) or ("Unit" if UNIT_NAME.fullmatch(text) else "Program" if is_program else "")
        is_list = any(separator in row["text"][1:2] for separator in (", ", " and "))
    else:  # the title of a rule does not mark its names, so it can only be compared with the known ones
        nouns |= {name: "Unit" for name in opening.get("names", ()) if UNIT_NAME.fullmatch(name)}
        name = next((name for name in nouns if text.startswith((f"{name} ", f"{name}, "))), "")
        noun, is_list = nouns.get(name, ""), text.startswith((f"{name} and ", f"{name}, "))
    return "Nodes" if noun == "Node" and is_list else noun


def _map_nouns(row: EventLine, report: IncidentReport) -> dict[str, str]:
    """Return the noun for each name that the incident's findings have."""
    findings = report.findings
    nouns = NOUNS_BY_PROGRAM | {finding.daemon: "Daemon" for finding in findings if finding.daemon.islower()}
    nouns |= {name: "Resource" for finding in findings for name in finding.resources}
    nodes = (row["node"], *(node for finding in findings for node in finding.nodes))
    return nouns | dict.fromkeys(filter(None, nodes), "Node")
