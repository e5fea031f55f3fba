"""The record of candidates that did not become findings: the answer to "why was this not reported?"."""

from collections.abc import Sequence
from enum import StrEnum
from typing import NamedTuple

from pcmklog.model import Finding, Line, Section
from pcmklog.store import Query, Store
from pcmklog.words import format_iso

TABLE = "dropped_candidate"
CREATE = """
create table dropped_candidate (
  code varchar, origin varchar, node varchar, ts double,
  reason varchar,           -- suppressed, duplicate, limit, long-input
  detail varchar,           -- the same in words
  superseded_by varchar,    -- of a duplicate: the code of the finding that reports it
  event bigint, source integer, source_line bigint   -- its first evidence: an event, or else another line
)
"""
GROUPED = """
select d.code, d.origin, d.node, d.reason, d.detail, d.superseded_by, count(*) as often, min(d.ts) as first,
  max(d.ts) as last, min(d.ts_and_place) as place
from (
  select d.*, {'ts': d.ts, 'file': s.path, 'line': s.first_line + coalesce(e.line, d.source_line) - 1} as ts_and_place
  from dropped_candidate d left join event e on e.id = d.event left join source s on s.id = coalesce(e.source, d.source)
) d
group by all order by first nulls last, 1, 2, 3, 4, 5, 6
"""


class Reason(StrEnum):
    """Why a candidate was dropped."""

    SUPPRESSED = "suppressed"
    DUPLICATE = "duplicate"
    LIMIT = "limit"
    LONG_INPUT = "long-input"


class Dropped(NamedTuple):
    """A row of the table `dropped_candidate`."""

    code: str | None
    origin: str
    node: str | None
    ts: float | None
    reason: str
    detail: str
    superseded_by: str | None = None
    event: int | None = None
    source: int | None = None
    source_line: int | None = None

    @classmethod
    def of(cls, finding: Finding, origin: str, reason: Reason, detail: str, by: str | None = None) -> Dropped:
        """Build the row of a finding that is not reported."""
        proof = next(iter(finding.evidence), None)
        place = (None, *proof) if isinstance(proof, Line) else (proof, None, None)
        return cls(finding.code, str(origin), finding.node, finding.at, str(reason), detail, by, *place)


def save_dropped(store: Store, dropped: Sequence[Dropped]) -> None:
    """Replace the table `dropped_candidate`, which is a view if it came from a saved database."""
    store.drop(TABLE)
    store.execute(CREATE)
    store.add(TABLE, dropped)


def report_dropped(store: Store) -> list[Section]:
    """Return the key `dropped` of the report: one row for the candidates of one code, node and reason."""
    return [
        {
            "code": row.code,
            "origin": row.origin,
            "node": row.node,
            "reason": row.reason,
            "detail": row.detail,
            "superseded_by": row.superseded_by,
            "count": row.often,
            "at": format_iso(row.first),
            "until": format_iso(row.last),
            "file": row.place["file"],
            "line": row.place["line"],
        }
        for row in (store.rows(Query(GROUPED, requires="dropped_candidate")) if TABLE in store.relations else ())
    ]
