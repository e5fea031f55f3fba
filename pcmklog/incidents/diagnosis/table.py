"""Write diagnoses into the store, for SQL and for saved databases."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from pcmklog.incidents.diagnosis.diagnose import Diagnosis
from pcmklog.store import Store

CREATE = """
create table diagnosis (
  n integer,              -- the order of the report
  incident varchar, role varchar, basis varchar, ts double, node varchar, text varchar, reason varchar,
  file varchar, line bigint
)
"""
EXISTING = """
select case table_type when 'VIEW' then 'view' else 'table' end as kind from information_schema.tables
where table_catalog = 'memory' and table_schema = 'main' and table_name = 'diagnosis'
"""


def has_diagnoses(store: Store) -> bool:
    """Return whether the store has the table, as it does from a saved database of this release."""
    return bool(store.rows(EXISTING))


def write_diagnoses(store: Store, diagnoses: Mapping[str, Diagnosis]) -> None:
    """Replace the table `diagnosis`, which is a view if it came from a saved database."""
    for existing in store.rows(EXISTING):
        store.execute(f"drop {existing.kind} diagnosis")
    store.execute(CREATE)
    rows = [(incident, *row) for incident, diagnosis in diagnoses.items() for row in _list_rows(store, diagnosis)]
    for number, row in enumerate(rows):
        store.execute("insert into diagnosis values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", number, *row)


def _list_rows(store: Store, diagnosis: Diagnosis) -> Iterator[tuple[object, ...]]:
    for one in diagnosis.statements:
        proof = next(iter(store.evidence(one.proof, one.node)), None) if one.proof is not None else None
        place = (proof.file, proof.line) if proof else (None, None)
        yield one.role, one.basis, one.at, one.node, one.text, diagnosis.reason if one.role == "cause" else None, *place
    for role, text in (*(("ruled out", text) for text in diagnosis.ruled_out), ("fix", diagnosis.fix)):
        if text:
            yield role, None, None, None, text, None, None, None
