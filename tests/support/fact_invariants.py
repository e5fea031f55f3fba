"""What a post-mortem tells agrees with the rows of its report: fencings, outages, totals and cited lines."""

import re
from datetime import datetime
from math import inf

from pcmklog.report.data.postmortem.types import list_entries
from pcmklog.report.narrative.impact import NO_OUTAGE
from pcmklog.report.privacy.secrets.masking import HIDDEN
from pcmklog.state.fencing.requests import DONE_OUTCOMES
from tests.support.outage_invariants import list_outage_disagreements

FENCED = re.compile(r"(?:^|\. )(\S+) was fenced\b")
TRIED = re.compile(r"[Tt]he fencing of (\S+) (?:waited|took|timed out)\b")
WORD = re.compile(r"[A-Za-z]{3,}")
SLACK_S = 1.0
CUT_LINE = 250  # characters, from which on a report may have only a part of a line


def list_untrue_statements(report):
    """Return a sentence for each statement against which the report's own rows speak."""
    checks = (
        _fencings_without_row,
        _outages_beside_none,
        _wrong_totals,
        _quotes_without_line,
        list_outage_disagreements,
    )
    return [text for check in checks for text in check(report)]


def _list_incidents(report):
    postmortem = report.get("postmortem", {})
    return [*postmortem.get("incidents", ()), *postmortem.get("other_incidents", ())]


def _seconds(text):
    return datetime.fromisoformat(text).timestamp() if text else inf


def _fencings_without_row(report):
    nodes = {node["name"] for node in report["nodes"]}
    tried = {row["target"] for row in report["fencing"]}
    done = {row["target"] for row in report["fencing"] if row["outcome"] in DONE_OUTCOMES}
    # Status output and other fencers give a finding, but no row.
    done |= {row["node"] for row in report["findings"] if row["code"].startswith("FEN")} - tried
    for incident in _list_incidents(report):
        for entry in (incident["title"], *list_entries(incident)):
            text = f"{entry['text']} {entry.get('for_customer', '')}"
            wrong = ({*FENCED.findall(text)} - done) | ({*TRIED.findall(text)} - tried - done)
            for node in sorted(wrong & nodes):
                yield f"{incident['id']} tells a fencing of {node} that did not happen: {entry['text']}"


def _outages_beside_none(report):
    harmed = {row["incident"] for row in report["impact"]}
    for incident in _list_incidents(report):
        if incident["id"] in harmed and any(NO_OUTAGE in entry["text"] for entry in incident["impact"]):
            yield f"{incident['id']} has an outage, and says that it has none"
    outages = [row for service in report["services"] for row in service["outages"] if row["up"]]
    all_work = report.get("postmortem", {}).get("planned_work", ())
    for work in (work for work in all_work if "no outage" in work["text"]):
        if work["downtime_s"]:
            yield f"work with {work['downtime_s']} s of downtime has no outage: {work['text']}"
        for row in outages:
            owners = [other for other in all_work if _is_within(row["down"], other)]
            if owners == [work] and _is_within(row["up"], work) and row["from"] in work["nodes"]:
                yield f"{row['resource']} was down from {row['down']}, in work without an outage: {work['text']}"


def _is_within(at, work):
    return _seconds(work["began"]) <= _seconds(at) <= _seconds(work["ended"])


def _wrong_totals(report):
    for row in (row for row in report["impact"] if row["up"] and row["seconds"] is not None):
        name, seconds = f"the outage of {row['service']} from {row['down']}", row["seconds"]
        if abs(_seconds(row["up"]) - _seconds(row["down"]) - seconds) > SLACK_S:
            yield f"{name} to {row['up']} does not last {seconds} s"
        if not (row["min_s"] or 0) - SLACK_S <= seconds <= (row["max_s"] or inf) + SLACK_S:
            yield f"{name} lies outside its bounds"
        if sum(part["seconds"] for part in row["parts"]) > seconds + SLACK_S:
            yield f"the parts of {name} add up to more than {seconds} s"
    postmortem = report.get("postmortem", {})
    for total in postmortem.get("overview", ()):
        most = sum(row["seconds"] or 0 for row in report["impact"] if row["incident"] in total["ids"])
        if not total["is_down"] and (total["downtime_s"] or 0) > most + SLACK_S:
            yield f"the overview has more downtime for {total['ids'][0]} than its outages, {most} s"
    if span := postmortem.get("span"):
        in_table = sum(row["planned"]["downtime_s"] or 0 for row in span["downtime"])
        in_work = sum(work["downtime_s"] for work in postmortem.get("planned_work", ()))
        if not report["window"] and in_work > in_table + SLACK_S:
            yield f"planned work has {in_work:.0f} s of downtime, but the services only {in_table:.0f} s"


def _quotes_without_line(report):
    for incident in _list_incidents(report):
        for entry in (entry for entry in list_entries(incident) if entry["quote"] and entry["lines"]):
            cited = " ".join(line["text"] for line in entry["lines"])
            words = WORD.findall(entry["quote"].replace(HIDDEN, ""))
            # A message may go on in the next lines, so its beginning decides.
            if len(cited) < CUT_LINE and not all(word in cited for word in words[:3]):
                yield f"{incident['id']} quotes {entry['quote']!r}, which its line lacks: {cited}"
