"""Write diagnoses into the store, for SQL and for saved databases."""

from collections.abc import Iterator, Sequence

from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.wording.claims import describe_claim
from pcmklog.store import Store

CREATE = """
create table diagnosis (
  n integer,              -- the order of the report
  incident varchar, role varchar, basis varchar, ts double, node varchar, text varchar, reason varchar,
  file varchar, line bigint, grade varchar
)
"""


def has_diagnoses(store: Store) -> bool:
    """Return whether the store has the table, as it does from a saved database of this release."""
    return "diagnosis" in store.relations


def write_diagnoses(store: Store, reports: Sequence[IncidentReport]) -> None:
    """Replace the table `diagnosis`, which is a view if it came from a saved database."""
    store.drop("diagnosis")
    store.execute(CREATE)
    rows: list[tuple[object, ...]] = []
    for report in reports:
        with report.bind_day():
            rows += ((report.incident.id, *row) for row in _list_rows(report))
    for number, row in enumerate(rows):
        store.execute("insert into diagnosis values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", number, *row)


def _list_rows(report: IncidentReport) -> Iterator[tuple[object, ...]]:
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
