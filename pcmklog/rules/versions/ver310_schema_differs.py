"""The CIB does not match its schema, or the nodes use different schemas.

## What it finds
A CIB that does not validate (`CIB does not validate with ...`, `Operation ignored, cluster configuration is
invalid`), a schema that a node does not know (`Rejecting join-... due to unknown schema version`), a schema upgrade
that was refused, and cib.xml files with different `validate-with`.

## Why it matters
With an invalid CIB no resource is started, stopped or recovered until it is corrected. A node that does not know the
schema of the cluster cannot join.

## What to do
1. [changes] Find the error in the configuration, and correct it:
   @verify-cib
2. [interrupts] If a node does not know the schema, its Pacemaker is older: upgrade it (VER305):
   @show-pacemaker-release
3. At the end of an upgrade, convert the CIB to the new schema:
   @upgrade-schema
"""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, times

FAILED = Query(
    requires="cib.invalid | cib.upgrade_refused | join.request_refused",
    sql="""
select id, ts, kind, text, node as reader,
  case when regexp_matches(text, 'unknown schema|known schema\\)') then fields->>'schema' end as unknown_schema,
  fields->>'schema' as used_schema,
  case when kind = 'join.request_refused' then coalesce(fields->>'node', node) else node end as node
from event
where (kind = 'cib.invalid' and text not like '%NOT contain valid XML%')
  or kind = 'cib.upgrade_refused'
  or (kind = 'join.request_refused' and text like '%unknown schema version%')
order by node, ts nulls first, id
""",
)
WRITTEN = Query(
    requires="setting:cib.xml",
    sql="""
select s.node, s.value, s.source, s.line
from setting s join source f on f.id = s.source
where s.file = 'cib.xml' and s.path = 'cib.validate-with' and s.node is not null and s.value <> ''
order by s.node, regexp_matches(f.path, '(^|/)var/lib/') desc, s.source
""",
)


@rule("VER310", "schema-differs", "warning", reads=("cib.invalid", "cib.reading", "cib.written", "cib.upgraded"))
def schema_differs(store: Store) -> Iterator[Finding]:
    """Report the daemons' errors about the CIB schema, once for each node; else files with different schemas."""
    groups: dict[str | None, list[Row]] = {}
    for row in store.rows(FAILED):
        groups.setdefault(row.node, []).append(row)
    for node, rows in groups.items():
        first, until = rows[0], rows[-1].ts
        key = "schema" if first.unknown_schema else "used schema"
        again = f" ({times(len(rows))})" if len(rows) > 1 else ""
        yield Finding(
            node,
            f"The CIB on {node} did not match its schema at {clock(first.ts)}: {first.text.rstrip('.')}{again}.",
            at=first.ts,
            until=until if until != first.ts else None,
            evidence=tuple(row.id for row in rows[:12]),
            severity="error" if any(row.kind == "cib.invalid" for row in rows) else None,
            extra={key: first.used_schema, "reader": first.reader or ""} if first.used_schema else {},
        )
    if not groups:
        yield from _files_differ(store)


def _files_differ(store: Store) -> Iterator[Finding]:
    written: dict[str, Row] = {}
    for row in store.rows(WRITTEN):
        written.setdefault(row.node, row)
    if len({row.value for row in written.values()}) > 1:
        told = ", ".join(f"{row.value} on {node}" for node, row in written.items())
        yield Finding(
            None,
            f"The cib.xml files of the nodes have different schemas: {told}.",
            evidence=tuple(Line(row.source, row.line) for row in written.values()),
            nodes=tuple(written),
            confidence=0.7,
        )
