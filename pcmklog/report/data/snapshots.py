"""The keys `snapshots` and `hana_secondaries`: what each status command in the bundle printed, and what that shows."""

from pcmklog.database.rows import group_rows
from pcmklog.model import Section
from pcmklog.state.hana.barriers import list_ready_secondaries
from pcmklog.store import Row, Store
from pcmklog.words import format_iso

MOST_FACTS = 400  # of one snapshot
SNAPSHOTS = """
select s.*, f.path, f.first_line from snapshot s join source f on f.id = s.source order by s.ts nulls last, s.id
"""


def list_snapshots(store: Store) -> list[Section]:
    """Return an entry for each run of a status command, in chronological order on the cluster's clock."""
    if not store.has("snapshot"):
        return []
    fact_rows = store.rows("select * from snapshot_fact order by snapshot, line, name, node")
    facts: dict[int, list[Row]] = group_rows(fact_rows, "snapshot")
    return [_snapshot(row, facts.get(row.id, [])) for row in store.rows(SNAPSHOTS)]


def _snapshot(row: Row, facts: list[Row]) -> Section:
    quorum = next((fact.state for fact in facts if fact.subject == "quorum"), None)
    return {
        "tool": row.tool,
        "node": row.node,
        "at": format_iso(row.ts),
        "cluster": row.cluster,
        "dc": row.dc,
        "version": row.version,
        "stack": row.stack,
        "quorum": quorum,
        "file": row.path,
        "line": row.line + row.first_line - 1,
        "facts": [
            {
                "subject": fact.subject,
                "name": fact.name,
                "state": fact.state,
                "said": fact.said,
                "node": fact.node,
                "action": fact.action or None,
                "reason": fact.reason or None,
                "at": format_iso(fact.ts),
                "line": fact.line + row.first_line - 1,
            }
            for fact in facts[:MOST_FACTS]
        ],
        "facts_left_out": max(0, len(facts) - MOST_FACTS),
    }


def list_hana_secondaries(store: Store) -> list[Section]:
    """Return an entry for each system that has a ready secondary."""
    return [
        {"sid": sid.upper() or None, "site": site.name or None, "nodes": site.hosts, "tool": tool}
        for sid, _, site, tool, _ in list_ready_secondaries(store)
    ]
