"""Finish a report that a test made by hand: add the keys that it lacks, and its post-mortem."""

from dataclasses import replace
from datetime import datetime

from pcmklog.incidents.incident import Incident
from pcmklog.incidents.incident_report import arrange_claims
from pcmklog.incidents.steps.next_step import add_actions
from pcmklog.model import Evidence, Finding
from pcmklog.report.data.postmortem.build import build_postmortem
from pcmklog.report.data.result import decide_result
from pcmklog.report.facts import format_location
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.impact import NO_OUTAGE, OUTAGE_UNKNOWN
from pcmklog.report.narrative.plain import PlainNarrative
from pcmklog.report.narrative.prose import unmarked
from pcmklog.report.parts.account import write_fallback
from pcmklog.report.wording import flatten_text
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.advice.render import render_steps

SHAPE = {
    "nodes": "name nodeid addresses stack plugin_ver versions releases clock span files",
    "sequences": "id node kind stack began ended outcome steps host_steps deviations",
    "findings": "id code name severity node nodes at until title explanation advice confidence caused_by evidence key"
    " local against",
    "lacks": "kind what why collect",
    "processes": "id parent node daemon role pid run runs adopted began ready stopping ended how status signal version"
    " file line",
    "clusters": "name nodes severity findings verdict",
    "snapshots": "tool node at cluster dc version quorum file line facts facts_left_out",
    "facts": "subject name state said node action reason at line",
    "settings": "file path values differs",
    "timeline": "node lane began ended how title",
    "marks": "node lane at until count kind text severity finding evidence",
    "memberships": "ring at logged_at members joined left evidence",
    "not_checked": "code node reason",
    "unread": "path code text",
    "sources": "path node role format lines parsed continued unknown classified unexplained note at began ended",
    "unexplained": "daemon level text count nodes evidence",
    "evidence": "node file line text",
    "steps": "step daemon pid at logged_at evidence",
    "deviations": "kind step after seconds",
}
"""Key of a list -> the keys of its objects."""

LISTS = frozenset({"against", "caused_by", "steps", "host_steps", "deviations", "files"})


class HandMadeNarrative(PlainNarrative):
    """The words for an incident without a store: the title that the test gave its finding, and no final state."""

    consequences = final_state = ()

    @property
    def title(self):
        return self.case.report.headline.finding.title

    event = harm = title

    def _spell(self, _write):
        return []

    @property
    def impact(self):
        return [NO_OUTAGE if self.case.report.impact[0].are_services_logged else OUTAGE_UNKNOWN]


def finish(report, diagnoses=None):
    """Return the report as the analysis would give it; `diagnoses` are by the id of their incident.

    The evidence of a claim is the `Evidence` itself here.
    """
    whole = {"nodes": [], "findings": [], "incidents": [], "impact": []}
    whole |= {key: _fill(key, value) for key, value in report.items()}
    whole["verdict"] = {"next": None} | whole.get("verdict", {})
    ids = {name for row in whole["incidents"] for name in row["findings"]}
    by_id = {row["id"]: _make_finding(row) for row in whole["findings"] if row["id"] in ids}
    reports = []
    for row in whole["incidents"]:
        times = _parse(row["began"]), _parse(row["ended"])
        names = tuple(row["findings"]), row["headline"], row["root"], tuple(row["nodes"])
        incident, diagnosis = Incident(row["id"], row["severity"], *times, *names), (diagnoses or {}).get(row["id"])
        claims = arrange_claims(incident, by_id, diagnosis, _same, are_services_logged=bool(whole.get("services")))
        reports.append(replace(add_actions(None, replace(claims, diagnosis=None), FinalState()), diagnosis=diagnosis))
    narratives = {one.incident.id: HandMadeNarrative(IncidentContext(None, one)) for one in reports}
    postmortem = build_postmortem(whole, decide_result(whole), reports, narratives)
    rows = {row["id"]: row for row in whole["incidents"]}
    for incident in (*postmortem["incidents"], *postmortem["other_incidents"]):
        incident["narrative"] = write_fallback(incident, rows[incident["id"]], {}) | _word_cause(incident)
    return whole | {"postmortem": postmortem}


def _word_cause(incident):
    """Return the keys of a narrative that are about the cause.  The real wording would need a store."""
    causes = [entry for entry in incident["cause"] if entry["grade"] == "cause" and not incident["not_established"]]
    failures = [*incident["trigger"], *incident["failure"]]
    cause = _join_entries(causes or failures)
    lines = (line for entry in (*incident["cause"], *failures, *incident["evidence"]) for line in entry["lines"])
    return {
        "is_established": bool(causes),
        "cause": cause,
        "cause_sentences": [cause],
        "factors": [_join_entries([entry]) for entry in incident["worse"]],
        "evidence": [
            [{"kind": "quote", "text": "", "line": line}]
            for line in {format_location(one): one for one in lines}.values()
        ],
    }


def _join_entries(entries):
    return unmarked(flatten_text(" ".join(f"{entry['text']} {entry['quote']}" for entry in entries)))


def _same(line):
    return line


def _parse(iso):
    return iso and datetime.fromisoformat(iso).timestamp()


def _make_finding(row):
    return Finding(
        **{key: row[key] for key in ("id", "code", "severity", "node", "title")},
        at=_parse(row["at"]),
        until=_parse(row["until"]),
        evidence=tuple(Evidence(**line) for line in row["evidence"] or ()),
        caused_by=tuple(row["caused_by"]),
        quote=row.get("quote") or "",
        steps=render_steps(row["advice"] or "", Environment()),
    )


def _fill(key, value):
    if value is None and key in LISTS:
        return []
    if key not in SHAPE or not isinstance(value, (list, tuple)):
        return value
    blank = {name: [] if name in LISTS else None for name in SHAPE[key].split()}
    return [
        blank | {name: _fill(name, inner) for name, inner in row.items()} if isinstance(row, dict) else row
        for row in value
    ]
