"""The rows of an archive's tables that one report gives."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from pcmklog.model import SEVERITIES
from pcmklog.report.data.types import Report

Row = dict[str, Any]
Tables = dict[str, list[Row]]


def extract_rows(report: Report) -> Tables:
    """Convert a report to rows of the archive's tables, without the bundle's customer and location."""
    incident_of = {name: incident["id"] for incident in report["incidents"] for name in incident["findings"]}
    codes = {finding["id"]: finding["code"] for finding in report["findings"]}
    return {
        "bundles": [_bundle(report)],
        "nodes": [*_nodes(report)],
        "incidents": [_incident(incident, codes, report["marks"]) for incident in report["incidents"]],
        "findings": [_finding(finding, codes, incident_of.get(finding["id"])) for finding in report["findings"]],
        "startups": [
            {key: sequence[key] for key in ("node", "kind", "stack", "began", "ended", "outcome")}
            for sequence in report["sequences"]
        ],
        "settings": [
            {"kind": setting["file"], "path": setting["path"], "node": node, "value": value}
            for setting in report["settings"]
            for node, value in setting["values"].items()
            if value is not None
        ],
    }


def add_bundle_id(bundle: str, tables: Tables) -> Tables:
    """Return the rows of each table with the bundle's id added."""
    return {table: [{"bundle": bundle, **row} for row in found] for table, found in tables.items()}


def make_storable(path: str) -> str:
    """Return a path as valid text, which a name on disk need not be."""
    return path.encode("utf-8", "surrogateescape").decode("utf-8", "backslashreplace")


def _bundle(report: Report) -> Row:
    bundle, cluster = report["bundle"], report["cluster"]
    grades = [SEVERITIES.index(finding["severity"]) for finding in report["findings"]]
    began, ended = bundle["span"] or (None, None)
    return {
        "pcmklog": report["generator"]["version"],
        "cluster": cluster["name"],
        "stack": cluster["stack"],
        "nodes": len(report["nodes"]),
        "lines": bundle["lines"],
        "began": began,
        "ended": ended,
        "corosync": _releases(report["nodes"], "corosync"),
        "pacemaker": _releases(report["nodes"], "pacemaker"),
        "severity": SEVERITIES[max(grades)] if grades else None,
    }


def _releases(nodes: Sequence[Mapping[str, Any]], product: str) -> str | None:
    found = {node["versions"][product] for node in nodes if node["versions"][product]}
    return ", ".join(sorted(found, key=_numbers)) or None


def _numbers(release: str) -> tuple[int, ...]:
    return tuple(int(part) for part in release.replace("-", ".").split(".") if part.isdecimal())


def _nodes(report: Report) -> Iterator[Row]:
    for node in report["nodes"]:
        yield {
            "name": node["name"],
            "id": node["nodeid"],
            "stack": node["stack"],
            "corosync": node["versions"]["corosync"],
            "pacemaker": node["versions"]["pacemaker"],
            "addresses": node["addresses"],
        }


def _incident(incident: Mapping[str, Any], codes: Mapping[str, str], marks: Sequence[Mapping[str, Any]]) -> Row:
    began, ended = incident["began"], incident["ended"]
    kinds = {
        mark["kind"] for mark in marks if not mark["finding"] and began and mark["at"] and began <= mark["at"] <= ended
    }
    return {
        "id": incident["id"],
        **{key: incident[key] for key in ("severity", "began", "ended", "title", "sentences", "nodes")},
        "headline": codes[incident["headline"]],
        "root": codes[incident["root"]],
        "downtime": max((service["seconds"] or 0.0 for service in incident["services"]), default=None),
        "messages": sorted(kinds),
        "reason": _get_class_of_cause(incident.get("diagnosis") or {}),
    }


def _get_class_of_cause(diagnosis: Mapping[str, Any]) -> str | None:
    """Return the class of the diagnosed error, unless the report presents that error only as a failure."""
    has_cause = any(statement.get("grade") == "cause" for statement in diagnosis.get("statements", ()))
    return diagnosis.get("reason") if has_cause else None


def _finding(finding: Mapping[str, Any], codes: Mapping[str, str], incident: str | None) -> Row:
    proof = next(iter(finding["evidence"]), None) or {"file": None, "line": None, "text": None}
    return {
        "id": finding["id"],
        "incident": incident,
        **{key: finding[key] for key in ("code", "name", "severity", "node", "title", "confidence")},
        "time": finding["at"],
        "until": finding["until"],
        "cause": codes.get(next(iter(finding["caused_by"]), "")),
        "file": proof["file"],
        "line": proof["line"],
        "text": proof["text"],
    }
