"""Write the findings, incidents, diagnoses and changes into the store, for SQL queries and saved databases."""

import json
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from pcmklog.incidents.findings.saved import load_saved_findings
from pcmklog.incidents.incident import Incident
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import Evidence, Finding
from pcmklog.report.narrative.clauses.claims import describe_claim
from pcmklog.state.config.changes import Change, read_changes
from pcmklog.store import Store
from pcmklog.words import natural

FINDING_TABLE = """
create table finding (
  n integer,              -- the order of the report
  id varchar, incident varchar, code varchar, name varchar, severity varchar,
  node varchar, nodes varchar[], ts double, until double,
  title varchar, explanation varchar, advice varchar, confidence double, caused_by varchar[],
  evidence varchar,       -- JSON: ids of events, and [source, line] for other lines
  extra varchar,          -- JSON
  cluster varchar,        -- where the bundle has several
  file varchar, line bigint, text varchar,  -- the strongest proof
  resources varchar[], operation varchar, daemon varchar, pid bigint, other_pids bigint[], variant varchar,
  link_basis varchar, link_by varchar,      -- how it is tied to what caused it
  quote varchar,          -- the part of the title that a log or an agent said
  lead varchar,           -- the title without that or other detail; empty where it has none
  omits_node boolean,     -- the title names none of its nodes
  names_end boolean,      -- the time in the title is `until`
  is_of_line boolean,     -- an entry of a table made it from one log line or status line
  unmet_needs varchar[],  -- the conditions of the rule's lessons that its nodes fail
  entry varchar,          -- JSON: the kind, node and time of its entry in the timeline, if it reports an event
  steps varchar           -- JSON: the advice, each step as the list of the fields of `AdviceStep`
)
"""
INCIDENT_TABLE = """
create table incident (
  id varchar, severity varchar, began double, ended double, title varchar, headline varchar, root varchar,
  nodes varchar[], findings varchar[], services varchar[]
)
"""
CHANGE_TABLE = """
create table change (
  ts double, version varchar, node varchar, tool varchar, "user" varchar, command varchar, by_hand boolean,
  edits varchar[], source integer, line bigint
)
"""
DIAGNOSIS_TABLE = """
create table diagnosis (
  n integer,              -- the order of the report
  incident varchar, role varchar, basis varchar, ts double, node varchar, text varchar, reason varchar,
  file varchar, line bigint, grade varchar
)
"""


def has_finding_tables(store: Store, findings: Sequence[Finding], incidents: Sequence[Incident]) -> bool:
    """Return whether the store already has these findings and incidents, as it does from a saved database."""
    return load_saved_findings(store) == findings and len(incidents) == len(store.rows("select id from incident"))


def write_finding_tables(
    store: Store,
    findings: Sequence[Finding],
    incidents: Sequence[Incident],
    titles: Mapping[str, str],
    clusters: Sequence[str] = (),
) -> None:
    """Replace the tables `finding` and `incident`, and fill `change` if it is not there.

    `titles` are those of the incidents by id.  `clusters` are the names of several, if there are.
    """
    write_finding_table(store, findings, incidents, clusters)
    store.drop("incident")
    store.execute(INCIDENT_TABLE)
    _insert(store, "incident", [_incident(incident, titles) for incident in incidents])
    if "change" not in store.relations:
        store.execute(CHANGE_TABLE)
        _insert(store, "change", [_change(change) for change in read_changes(store)])


def write_finding_table(
    store: Store, findings: Sequence[Finding], incidents: Sequence[Incident], clusters: Sequence[str] = ()
) -> None:
    """Replace the table `finding` alone, which needs no diagnosis."""
    store.drop("finding")
    store.execute(FINDING_TABLE)
    owners = {name: incident.id for incident in incidents for name in incident.findings}
    first = [finding.evidence[0] for finding in findings if finding.evidence]
    proofs = dict(zip(first, store.evidences(first, most=1), strict=True))
    rows = [
        _finding(
            n, finding, owners, next(iter(proofs.get(finding.evidence[0], ())), None) if finding.evidence else None
        )
        | {"cluster": clusters[int(finding.extra["cluster"])] if clusters else None}
        for n, finding in enumerate(findings)
    ]
    _insert(store, "finding", rows)


def _finding(n: int, finding: Finding, owners: Mapping[str, str], proof: Evidence | None) -> dict[str, Any]:
    """Return the row of a finding; each field has the column of its name, as `load_saved_findings` expects."""
    values = {name: value for name, value in vars(finding).items() if name not in ("at", "link", "ids", "spared")}
    return {name: list(value) if isinstance(value, tuple) else value for name, value in values.items()} | {
        "n": n,
        "incident": owners.get(finding.id),
        "ts": finding.at,
        "evidence": json.dumps(finding.evidence),
        "extra": json.dumps(dict(finding.extra)),
        "entry": json.dumps(finding.entry) if finding.entry else None,
        "steps": json.dumps(finding.steps),
        "file": proof.file if proof else None,
        "line": proof.line if proof else None,
        "text": proof.text if proof else None,
        "link_basis": finding.link and finding.link.basis,
        "link_by": finding.link and finding.link.by,
    }


def _incident(incident: Incident, titles: Mapping[str, str]) -> dict[str, Any]:
    return {
        "id": incident.id,
        "severity": incident.severity,
        "began": incident.began,
        "ended": incident.ended,
        "title": titles[incident.id],
        "headline": incident.headline,
        "root": incident.root,
        "nodes": sorted(incident.nodes, key=natural),
        "findings": list(incident.findings),
        "services": list(dict.fromkeys(row.resource for row in incident.outages)),
    }


def _change(change: Change) -> dict[str, Any]:
    told = {name: getattr(change, name) for name in ("ts", "version", "node", "tool", "user", "command", "by_hand")}
    return told | {"edits": list(change.edits), "source": change.proof.source, "line": change.proof.line}


def _insert(store: Store, table: str, rows: Sequence[Mapping[str, Any]]) -> None:
    """Findings are few: one by one their lists need no type of numpy."""
    if rows:
        names, holes = ", ".join(f'"{name}"' for name in rows[0]), ", ".join("?" * len(rows[0]))
        query = f"insert into {table} ({names}) values ({holes})"  # noqa: S608 - our own names
        store.connection.executemany(query, [list(row.values()) for row in rows])


def write_diagnoses(store: Store, reports: Sequence[IncidentReport]) -> None:
    """Replace the table `diagnosis`, which is a view if it came from a saved database."""
    store.drop("diagnosis")
    store.execute(DIAGNOSIS_TABLE)
    rows: list[tuple[object, ...]] = []
    for report in reports:
        with report.bind_day():
            rows += ((report.incident.id, *row) for row in _list_diagnosis_rows(report))
    for number, row in enumerate(rows):
        store.execute("insert into diagnosis values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", number, *row)


def _list_diagnosis_rows(report: IncidentReport) -> Iterator[tuple[object, ...]]:
    if (diagnosis := report.diagnosis) is None:
        return
    for claim, grade in zip(diagnosis.claims, report.statement_grades, strict=True):
        line, reason = report.find_line(claim), diagnosis.reason if claim.role == "cause" else None
        place = (line.file, line.line) if line else (None, None)
        yield claim.role, claim.basis, claim.at, claim.node, describe_claim(claim), reason, *place, grade
    for claim in diagnosis.ruled_out:
        yield "ruled out", None, None, None, describe_claim(claim), None, None, None, None
    if report.next_step:
        yield "fix", None, None, None, report.next_step.text, None, None, None, None
