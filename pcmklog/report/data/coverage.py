"""The parts of the report that tell how much of the bundle was read and understood, and how releases are known."""

from pcmklog.database.rows import sort_rows
from pcmklog.incidents.findings.evidence import build_evidence_row
from pcmklog.ingest.identity.releases import format_release_range
from pcmklog.model import UNKNOWN_FORMAT, Line, Section
from pcmklog.state.host.collected.unknown_formats import list_unknown_logs
from pcmklog.store import Query, Store

MOST_UNEXPLAINED = 100  # texts
# Errors and warnings that no template knows: equal but for numbers they are one text.
UNEXPLAINED = Query(
    requires="log.unexplained",
    sql="""
select daemon, level, regexp_replace(left(text, 400), '0x[0-9a-fA-F]+|[0-9]+', '#', 'g') as masked, count(*) as count,
  list_sort(list_distinct(list(node))) as nodes, arg_min(source, id) as source, arg_min(line, id) as line
from event where kind = 'log.unexplained' group by daemon, level, masked
order by list_position(['emerg', 'alert', 'crit', 'error', 'warning'], level), count desc, min(id) limit ?
""",
)


def build_coverage_keys(store: Store) -> Section:
    """Return the report keys `unread` and `unexplained`: unread files, and unrecognised errors and warnings."""
    return {
        "unread": _list_unread(store),
        "unexplained": [
            {
                "daemon": row.daemon,
                "level": row.level,
                "text": row.masked,
                "count": row.count,
                "nodes": row.nodes,
                "evidence": build_evidence_row(store.evidence(Line(row.source, row.line))[0]),
            }
            for row in store.rows(UNEXPLAINED, MOST_UNEXPLAINED)
        ],
    }


def _list_unread(store: Store) -> list[Section]:
    """Return the notes on files, and the logs whose format is not known."""
    notes = store.rows(Query("select path, code, text from note where code <> 'LOG004'", requires="note"))
    unknown = [(log.source.path, "LOG004", UNKNOWN_FORMAT) for log in list_unknown_logs(store)]
    return [{"path": path, "code": code, "text": text} for path, code, text in sorted((*map(tuple, notes), *unknown))]


def describe_releases(store: Store, node: str) -> dict[str, Section]:
    """Return the exact or estimated release of each product on a node, with its evidence."""
    return {
        row.product: {
            "exact": row.exact,
            "how": row.how,
            "low": row.low,
            "high": row.high,
            "range": format_release_range(row.low, row.high),
            "wordings": row.wordings,
            "against": row.against,
            "evidence": build_evidence_row(store.evidence(row.event)[0]) if row.event is not None else None,
        }
        for row in sort_rows((row for row in store.table("release") if row.node == node), "product")
    }
