"""Carry the notes that an archive has over to a new analysis, whose incidents may have other numbers."""

import json
from collections.abc import Mapping, Sequence
from typing import cast

from pcmklog.cli.fleet.archive import Archive, fetch_rows
from pcmklog.cli.fleet.causes import add_notes
from pcmklog.cli.fleet.rows import Row, Tables
from pcmklog.report.data.types import Report
from pcmklog.report.notes.anchors import ANCHOR, resolve_heading, write_heading
from pcmklog.report.notes.note_types import CaseNotes

KEPT_NOTES = """
select bundle, name, case_notes, notes_modified from bundles
where case_notes is not null and bundle in (select unnest($bundles::text[]))
"""
KEPT_FINDINGS = """
select bundle, f.id, f.incident, f.code, f.node, strftime(f.time, '%Y-%m-%dT%H:%M:%S') as "at"
from findings f join incidents i using (bundle)
where i.id = f.incident and bundle in (select unnest($bundles::text[]))
order by f.code = i.headline desc, f.code = i.root desc, f.time, f.id
"""


def make_outline(report: Report) -> Report:
    """Return as much of a report as is needed to tie notes to it."""
    return cast("Report", {"nodes": report["nodes"], "incidents": report["incidents"], "findings": report["findings"]})


def restore_notes(archive: Archive, analyses: Mapping[str, tuple[Tables, Report]]) -> list[str]:
    """Put the kept notes of some bundles into their new rows; return warnings on those that lost their incident."""
    with archive.reading(tables=["bundles", "incidents", "findings"]) as database:
        kept = fetch_rows(database, KEPT_NOTES, {"bundles": [*analyses]})
        findings = fetch_rows(database, KEPT_FINDINGS, {"bundles": [*analyses]})
    warnings = []
    for row in kept:
        tables, outline = analyses[row["bundle"]]
        notes = json.loads(row["case_notes"])
        old_findings = [finding for finding in findings if finding["bundle"] == row["bundle"]]
        warnings += [
            f"{row['name']}: the new analysis lacks the former incident {name}; its notes stay with the whole case."
            for name in move_conclusions(notes, old_findings, outline)
        ]
        add_notes(tables, notes, outline)
        tables["bundles"][0]["notes_modified"] = row["notes_modified"]
    return warnings


def move_conclusions(notes: CaseNotes, old_findings: Sequence[Row], report: Report) -> list[str]:
    """Tie each conclusion to the incident of a report that has its former findings, of which the first count most.

    Returns the former incidents that have no successor.  Their headings get code, node and time, for a later analysis.
    """
    incidents, lost = {incident["id"] for incident in report["incidents"]}, []
    for conclusion in notes["conclusions"]:
        former, heading = conclusion["incident"], conclusion["heading"]
        anchors = [write_heading(finding) for finding in old_findings if finding["incident"] == former]
        if ANCHOR.search(heading):
            anchors.insert(0, heading)
        successors = (resolve_heading(report, anchor) for anchor in anchors)
        conclusion["incident"] = next((name for name in successors if name in incidents), None)
        if former and conclusion["incident"] is None:
            lost.append(former)
            if anchors and anchors[0] != heading:
                conclusion["heading"] = f"{heading} {anchors[0].partition(' ')[2]}".lstrip()
    return lost
