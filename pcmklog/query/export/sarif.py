"""SARIF 2.1.0: the findings with their rules and proofs, for code scanning pages and editors."""

from collections.abc import Mapping
from typing import Any
from urllib.parse import quote

from pcmklog.query.data_formats import format_json
from pcmklog.query.export import ExportSource, Files
from pcmklog.report.facts import get_advice
from pcmklog.report.upstream import Documentation, find_documentation, find_pacemaker_release
from pcmklog.report.wording import escape_controls

SCHEMA = "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json"
LEVELS = {"critical": "error", "error": "error", "warning": "warning", "info": "note"}


def files(case: ExportSource) -> Files:
    """Yield the findings as one SARIF file."""
    yield "", iter([format_json(_log(case.report())).encode("utf-8", "replace")])


def _log(report: Mapping[str, Any]) -> dict[str, Any]:
    found = {finding["code"]: finding for finding in report["findings"]}
    codes = sorted(found)
    stack, release = report["cluster"]["stack"], find_pacemaker_release(report["nodes"])
    links = {code: find_documentation(code, stack, release) for code in codes}
    driver = {
        "name": report["generator"]["name"],
        "version": report["generator"]["version"],
        "rules": [_rule(code, report["rules"].get(code), found[code], links[code]) for code in codes],
    }
    results = [_result(finding, codes.index(finding["code"])) for finding in report["findings"]]
    run = {"tool": {"driver": driver}, "columnKind": "unicodeCodePoints", "results": results}
    return {"$schema": SCHEMA, "version": "2.1.0", "runs": [run]}


def _rule(
    code: str, page: Mapping[str, str] | None, finding: Mapping[str, Any], upstream: Documentation | None
) -> dict[str, Any]:
    told: dict[str, Any] = {"id": code, "name": (page or finding)["name"]}
    told["defaultConfiguration"] = {"level": LEVELS[finding["severity"]]}
    if upstream:
        told["helpUri"] = upstream.url
    if page:
        told["fullDescription"] = _message(page["what"])
        told["help"] = _message(f"{page['why']}\n\n{page['remedy']}")
    return told


def _result(finding: Mapping[str, Any], rule: int) -> dict[str, Any]:
    places = [_location(proof) for proof in finding["evidence"]]
    told = {
        "ruleId": finding["code"],
        "ruleIndex": rule,
        "level": LEVELS[finding["severity"]],
        "message": _message("\n".join(filter(None, (finding["title"], finding["explanation"], get_advice(finding))))),
        "locations": places[:1],
        "relatedLocations": places[1:],
        "partialFingerprints": {"pcmklog/v1": finding["key"]},
        "rank": round(finding["confidence"] * 100, 1),
        "properties": {name: finding[name] for name in ("id", "at", "until", "node", "severity", "caused_by")},
    }
    return {name: value for name, value in told.items() if value != [] or name == "locations"}


def _location(proof: Mapping[str, Any]) -> dict[str, Any]:
    region = {"startLine": max(proof["line"], 1), "snippet": {"text": proof["text"]}}
    place = {"artifactLocation": {"uri": quote(proof["file"], errors="replace")}, "region": region}
    node = [{"name": proof["node"], "kind": "node"}] if proof["node"] else []
    return {"physicalLocation": place} | ({"logicalLocations": node} if node else {})


def _message(text: str) -> dict[str, str]:
    """Text as a message: braces are for placeholders there, and brackets before a parenthesis for links."""
    return {"text": escape_controls(text).replace("{", "{{").replace("}", "}}").replace("](", "] (")}
