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

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.common.times import is_at_or_after, is_at_or_before
from pcmklog.model import SAYS_WHY, Finding, Line
from pcmklog.rule import rule
from pcmklog.rules.engine.series import report_series
from pcmklog.state.membership.tenures import date_removals
from pcmklog.state.releases.compatibility import is_dropped_schema
from pcmklog.state.releases.gates import list_refusals, select_gates
from pcmklog.state.releases.installed import compare_releases, find_release_change, list_releases
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, times

FAILED = Query(
    requires="cib.invalid | cib.upgrade_refused | join.request_refused",
    sql="""
select id, ts, kind, text, node as reader,
  fields->>'schema' as used_schema,
  case when kind = 'join.request_refused' then coalesce(fields->>'node', node) else node end as node
from event
where (kind = 'cib.invalid' and text not like '%NOT contain valid XML%')
  or kind = 'cib.upgrade_refused'
  or (kind = 'join.request_refused' and text like '%unknown schema version%')
order by node, ts nulls first, id
""",
)
DEPRECATED = Query(
    requires="cib.invalid",
    sql=r"""
select node, ts, regexp_extract(text, 'pacemaker-(next|\d\.\d+)') as name from event
where ts is not null and text like '%is deprecated%' and regexp_matches(text, 'schema|validate-with') order by ts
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
    """Report the daemons' errors about the CIB schema, by node and release; else files with different schemas."""
    groups: dict[str | None, list[Row]] = {}
    latest: dict[str | None, list[Row]] = {}
    for row in store.rows(FAILED):
        is_latest = row.kind == "cib.upgrade_refused" and "already the latest" in row.text
        (latest if is_latest else groups).setdefault(row.node, []).append(row)
    certain = [gate for gate in select_gates("VER310", "schema") if not gate.is_ambiguous]
    of_unknown_schemas = {refusal.event.id for refusal in list_refusals(store, certain)}
    yield from (_report_latest(store, rows[0]) for rows in latest.values())
    for rows in (part for own in groups.values() for part in _split_by_release(store, own)):
        node, first = rows[0].node, rows[0]
        key = "schema" if first.id in of_unknown_schemas else "used schema"
        schema = _name_schema(store, first) if first.used_schema == "unknown" else first.used_schema
        again = f" ({times(len(rows))})" if len(rows) > 1 else ""
        title = f"The CIB on {node} did not match its schema at {clock(first.ts)}: {first.text.rstrip('.')}{again}."
        yield replace(
            report_series(node, title, rows),
            severity="error" if any(row.kind != "cib.upgrade_refused" for row in rows) else None,
            extra={"rejection": first.text.rstrip(".")}
            | ({key: schema, "reader": first.reader or ""} if first.used_schema else {}),
        )
    if not groups:
        yield from _files_differ(store)


def _split_by_release(store: Store, errors: list[Row]) -> list[list[Row]]:
    """Return the errors of a node apart for each release that it ran."""
    change = find_release_change(store, errors[-1].node or "", errors[-1].ts)
    earlier = [row for row in errors if change and not is_at_or_after(row.ts, change.startup.ts)]
    return [*_split_by_release(store, earlier), errors[len(earlier) :]] if earlier else [errors]


def _report_latest(store: Store, refusal: Row) -> Finding:
    """Return that the DC knew no newer schema; that matters only while other nodes have a newer release."""
    mismatch = compare_releases("pacemaker", list_releases(store, "pacemaker", refusal.ts))
    is_behind = mismatch is not None and any(one.node == refusal.node for one in mismatch.behind)
    why = "has an older version of Pacemaker, which supports" if is_behind else "supports"
    return Finding(
        refusal.node,
        f"The CIB schema was not upgraded at {clock(refusal.ts)} because the DC {refusal.node} {why} no newer schema.",
        at=refusal.ts,
        evidence=(refusal.id,),
        severity=None if is_behind else "info",
        extra={SAYS_WHY: ""},
        variant="already-latest",
    )


def _name_schema(store: Store, error: Row) -> str:
    """Return the schema that Pacemaker 3 only calls unknown: by the node's last warning about one, or by its file."""
    warned = [
        row.name for row in store.rows(DEPRECATED) if row.node == error.node and is_at_or_before(row.ts, error.ts)
    ]
    written = [row.value for row in store.rows(WRITTEN) if row.node == error.node][:1]
    return next(filter(is_dropped_schema, (*written, *warned[-1:])), "unknown")


def _files_differ(store: Store) -> Iterator[Finding]:
    written: dict[str, Row] = {}
    for row in store.rows(WRITTEN):
        if row.node not in date_removals(store):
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
