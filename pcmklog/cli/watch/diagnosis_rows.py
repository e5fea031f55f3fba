"""The diagnosis of an incident as labelled rows, for the notifications of `watch`."""

from collections.abc import Mapping
from typing import Any, NamedTuple

from pcmklog.report import facts, wording
from pcmklog.report.data.postmortem.types import LABELS as PART_LABELS
from pcmklog.words import NOBODY

LABELS = {"candidate": "Not proven", "before": "Earlier", "clue": "Clue", "worse": PART_LABELS["worse"]}
BASES = {"same time": " (around the same time)"}
"""What is added to a statement whose link to the incident is not logged and does not follow from names."""


class DiagnosisRow(NamedTuple):
    """One labelled row of a diagnosis, with the log line that supports it."""

    label: str
    text: str
    evidence: Mapping[str, Any] | None = None


def list_rows(incident: Mapping[str, Any]) -> list[DiagnosisRow]:
    """Return the statements of an incident, then what was searched and ruled out; its sentences have the chain."""
    diagnosis = incident.get("diagnosis") or {}
    statements = (one for one in diagnosis.get("statements") or () if one["role"] not in ("trigger", "cause"))
    rows = [_describe(statement, incident.get("began")) for statement in statements]
    if node := diagnosis.get("searched"):
        rows.append(DiagnosisRow("Searched", f"no reason was found in the logs of {node}"))
    if ruled_out := diagnosis.get("ruled_out"):
        rows.append(DiagnosisRow("Checked", "; ".join(ruled_out)))
    return rows


def _describe(statement: Mapping[str, Any], began: str | None) -> DiagnosisRow:
    when = wording.format_timestamp(statement["at"], began).split(".")[0] if statement["at"] else ""
    where = " ".join(filter(None, (when, statement["node"] != NOBODY and statement["node"])))
    text = f"{where}{': ' * bool(where)}{statement['text']}{BASES.get(statement['basis'], '')}"
    label = LABELS.get(statement["role"]) or facts.capitalize_sentence(statement["role"])
    return DiagnosisRow(label, text, next(iter(statement["evidence"]), None))
