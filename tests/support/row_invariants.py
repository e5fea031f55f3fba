"""The timeline of a post-mortem may leave out unrelated rows, but never those that tell the incident."""

from datetime import datetime

from pcmklog.report.narrative.entries import list_own_places, spell_prose
from pcmklog.rules.engine.events import name_entry
from pcmklog.timeline.build import read_timeline

SLACK_S = 2.0
FAILED_OPERATIONS = ("operation-failed", "monitor-failed")
EVENT_RULES = (
    "FEN606", "FRK201", "FRK202", "FRK203", "FRK208", "FRK209",
    "MEM401", "MEM402", "MEM403", "MEM404", "MEM405", "MEM406", "MEM407", "MEM413", "QRM501", "QRM506", "QRM507",
)  # fmt: skip


def list_missing_rows(report):
    """Yield a sentence for each omitted row that is an outage, fencing or failed operation, or that the cause cites."""
    if "case_notes" in report:  # an author may leave out any row
        return
    postmortem, incidents = report.get("postmortem") or {}, {row["id"]: row for row in report["incidents"]}
    for told in (*postmortem.get("incidents", ()), *postmortem.get("other_incidents", ())):
        narrative = told.get("narrative", {})
        for row in narrative.get("timeline", ()):
            if row.get("is_omitted") and (
                reason := _find_reason_to_stay(report, incidents[told["id"]], narrative, row)
            ):
                yield f"the timeline of {told['id']} omits {reason}: {spell_prose(row['text'])}"


def _find_reason_to_stay(report, incident, narrative, row):
    names = {part["text"] for part in row["text"] if not isinstance(part, str)}
    findings = [finding for finding in report["findings"] if finding["id"] in incident["findings"]]
    sentences = (*narrative["cause_sentences"], *narrative["factors"])
    cited = [
        part["line"] for sentence in sentences for part in sentence if not isinstance(part, str) and "line" in part
    ]
    if not _locate(cited).isdisjoint(_locate(list_own_places(row))) or "role" in row or row["findings"]:
        return "a row that its diagnosis cites"
    if row["kind"] in ("fenced", "fencing-confirmed"):
        return "a fencing operation"
    if row["kind"] in FAILED_OPERATIONS and any(names.intersection(finding["resources"]) for finding in findings):
        return "a failed operation"
    groups = {service["resource"]: service["parent"] for service in report["services"]}
    for outage in incident["services"] if row["is_milestone"] else ():
        is_at_edge = any(_is_near(row["at"], edge) for edge in (outage["down"], outage["up"]) if edge)
        if is_at_edge and not names.isdisjoint((outage["resource"], groups.get(outage["resource"]))):
            return "an outage"
    return ""


def _locate(lines):
    return {(line["file"], line["line"]) for line in lines}


def _is_near(first, second):
    return abs((datetime.fromisoformat(first) - datetime.fromisoformat(second)).total_seconds()) <= SLACK_S


def list_findings_without_entries(done):
    """Yield a sentence for each finding of an event that names no entry, or an entry that the timeline lacks."""
    stores = [part.store for part in done.parts] or [done.store]
    names = {name_entry(entry) for store in stores for entry in read_timeline(store)}
    for finding in done.findings:
        # A finding from status output reports a state, and so does one without a time.
        is_of_event = finding.code in EVENT_RULES and finding.at is not None and finding.variant != "shown"
        needs_entry = finding.entry is not None or (is_of_event and not finding.is_of_line)
        if needs_entry and finding.entry not in names:
            yield f"the timeline has no entry for {finding.code}: {finding.title}"


def require_entries(done):
    """Return an examined bundle, unless a finding of an event lacks its entry in the timeline."""
    assert not (found := [*list_findings_without_entries(done)]), found
    return done
