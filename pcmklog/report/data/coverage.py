"""The parts of the report that tell how much of the bundle was read and understood, and how releases are known."""

from collections.abc import Sequence

from pcmklog.database.near import load_event_times
from pcmklog.database.rows import sort_rows
from pcmklog.incidents.findings.evidence import build_evidence_row
from pcmklog.ingest.identity.releases import format_release_range
from pcmklog.model import UNKNOWN_FORMAT, Line, Section
from pcmklog.rule import Rule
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
PROGRAMS = {"messaging": "Corosync or CMAN", "mcp": "pacemakerd", "": "the system"}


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


# ---------------------------------------------------------------------- rules that were not applied
# The key `not_checked` of the JSON report.


def list_unchecked_rules(store: Store, rules: Sequence[Rule]) -> list[Section]:
    """Return the rules that could find nothing, because the bundle or one node lacks the logs that they read."""
    nodes = sorted(node.name for node in store.table("node") if node.has_logs)
    roles_by_kind: dict[str, set[str]] = {}
    for row in store.rows("select distinct kind, role from event"):
        roles_by_kind.setdefault(row.kind, set()).add(row.role)
    rows = []
    for rule in rules:
        roles = {role for kind in rule.reads for role in roles_by_kind.get(kind, ())}
        if rule.reads and not roles:
            rows.append(
                {"code": rule.code, "node": None, "reason": "the bundle has none of the log lines that it needs"}
            )
        elif rule.reads:
            reason = f"no log lines of {_name_programs(roles)}"
            rows += [
                {"code": rule.code, "node": node, "reason": reason}
                for node in nodes
                if not roles.intersection(load_event_times(store)[node].roles)
            ]
    return rows


def _name_programs(roles: set[str]) -> str:
    """Return the programs that have these roles.  Several daemons of Pacemaker are named "Pacemaker"."""
    of_pacemaker = sorted(roles - {"messaging", ""})
    names = ["Pacemaker" if len(of_pacemaker) > 1 else PROGRAMS.get(role, f"the {role}") for role in of_pacemaker[:1]]
    names += [PROGRAMS[role] for role in ("messaging", "") if role in roles]
    return " or ".join(names)
