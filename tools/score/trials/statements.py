"""What a report shows its reader as the cause, trigger, failure and suspects of an incident."""

from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.rules.engine.causes import load_graph
from tools.score.cases import Json, parse_time

NO_CAUSE = ("not examined", "not found", "not determined")  # in the overview
REFERS_TO_TRIGGER = "the change of the "  # such a cause names the command by pointing at it


class Statement(NamedTuple):
    """A text under its label: `cause`, `trigger`, `failure`, `suspect` or `worse`."""

    label: str
    text: str
    at: float | None


def list_statements(report: Json, incident: Json) -> list[Statement]:
    """Return the statements on an incident, without their lines of evidence."""
    rows = (incident.get("diagnosis") or {}).get("statements", ())
    said = [_make(row["grade"] or row["role"], row["text"], row) for row in rows]
    if any(one.label == "cause" and one.text.startswith(REFERS_TO_TRIGGER) for one in said):
        said += [one._replace(label="cause") for one in said if one.label == "trigger"]
    postmortem = report.get("postmortem", {})
    for section in postmortem.get("incidents", ()):
        if section["id"] == incident["id"]:
            said += _read_section(section)
    findings = [one for one in report["findings"] if one["id"] in incident["findings"]]
    chain = _join_causes(postmortem, incident)
    said += [_make("cause" if one["title"].rstrip(".") in chain else "failure", one["title"], one) for one in findings]
    if not any(one.label == "cause" for one in said):
        # Where no overview names the cause, the headline may be one too.
        keys = {incident["root"], None if postmortem.get("overview") else incident.get("headline")}
        roots = (one for one in findings if one["id"] in keys)
        said += [_make("cause", text, one) for one in roots for text in _read_root(postmortem, incident, one)]
    return said


def _join_causes(postmortem: Json, incident: Json) -> str:
    """Return the texts of the entries that are graded as causes of an incident, and linked to it."""
    sections = (*postmortem.get("incidents", ()), *postmortem.get("other_incidents", ()))
    entries = (entry for section in sections if section["id"] == incident["id"] for entry in section["cause"])
    return " ".join(one["text"] for one in entries if one["grade"] == "cause" and one.get("basis") != "same time")


def _read_root(postmortem: Json, incident: Json, root: Json) -> list[str]:
    """Return the texts of a root finding that stands as the cause: in the overview or, without one, by itself."""
    for row in postmortem.get("overview", ()):
        if incident["id"] in row["ids"]:
            return [] if row["cause"] in NO_CAUSE else [row["cause"], root["title"]]
    graph = load_graph()
    is_symptom = root["code"] in graph.symptoms and root["variant"] not in (*graph.deliberate, *graph.self_explaining)
    is_denied = any(one["id"] == incident["id"] and one["not_established"] for one in postmortem.get("incidents", ()))
    return [] if is_symptom or is_denied or root["code"] in graph.seldom else [root["title"]]


def _read_section(section: Json) -> Iterator[Statement]:
    causes = [one for one in section["cause"] if one["grade"] == "cause" and not section["not_established"]]
    yield from (_make("cause", f"{one['text']} {one['quote']}".strip(), one) for one in causes)
    if causes and (reason := section["title"]["text"].partition(" because ")[2]):
        yield _make("cause", reason, causes[0])


def _make(label: str, text: str, row: Json) -> Statement:
    return Statement(label, text, parse_time(row["at"]) if row.get("at") else None)
