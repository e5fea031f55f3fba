"""What `pcmklog whois` says of a startup or shutdown; it needs no diagnosis, and so no whole report."""

from __future__ import annotations

from collections.abc import Sequence
from typing import cast

from pcmklog.incidents.findings.evidence import build_finding_rows
from pcmklog.model import Finding
from pcmklog.query.sequences.answer import add_origins
from pcmklog.query.sequences.views import describe_outcome, describe_software
from pcmklog.report.data.sequences import build_sequence_rows
from pcmklog.report.facts import Report
from pcmklog.report.sequences.comparison import compare_with_good
from pcmklog.report.sequences.faults import load_fault_models
from pcmklog.report.sequences.listing import build_sequence_entry
from pcmklog.report.sequences.timing import format_seconds
from pcmklog.store import Store


def summarize_sequence(
    store: Store, findings: Sequence[Finding], name: str
) -> tuple[dict[str, str], list[tuple[float, str]], list[Finding]]:
    """Return the facts of the sequence with this id, its logged steps with their times, and its findings."""
    marking = [finding for finding in findings if finding.code in load_fault_models()]
    report = {"sequences": build_sequence_rows(store), "findings": build_finding_rows(store, marking, [])}
    table = compare_with_good(cast("Report", report), name, None)
    assert table
    (entry,) = add_origins(store, [build_sequence_entry(table.walks[0])])
    facts = {
        "Outcome": describe_outcome(entry),
        "Took": format_seconds(entry["seconds"]),
        "Software": describe_software(entry),
        "Asked by": entry["asked_by"] or "",
        "More": f"pcmklog sequences BUNDLE {name}",
    }
    steps = [
        (cell.at / 1000, step if cell.mood == "ok" else f"{step}: {cell.words}")
        for step, (cell,) in table.rows
        if cell.at is not None
    ]
    return facts, steps, [finding for finding in marking if finding.id in entry["findings"]]
