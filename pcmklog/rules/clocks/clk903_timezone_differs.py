"""The nodes log in different time zones.

## What it finds
Timestamps of two nodes that differ by a whole number of quarter hours in a common membership, or files that name
different offsets from UTC.

## Why it matters
The cluster is not affected, but logs side by side show different times. This report shows all times in one time zone.

## What to do
1. If you want the same times in all logs, set all nodes to one time zone:
   @set-time-zone
"""

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.store import Store
from pcmklog.words import format_utc_offset, listing

ANCHORS = """
select e.id from event e
where e.kind in ('totem.membership_formed', 'plugin.membership_stable') and list_contains(?, e.node)
  and e.fields->>'ring' is not null
order by e.ts, e.id limit 24
"""


@rule("CLK903", "timezone-differs", "info", reads=("totem.membership_formed", "plugin.membership_stable"))
def timezone_differs(store: Store) -> Iterator[Finding]:
    """Report nodes that log in different time zones, according to their files or their timestamps."""
    zones: dict[float, list[str]] = {}
    east = {row.node: row.utc_offset for row in store.table("node_zone")}
    apart = {row.node: row.zone_s for row in store.table("clock")}
    known = {row.node for row in store.table("node_zone") if row.proof != "others"}
    known |= {row.node for row in store.table("clock") if row.anchors or row.node == row.reference}
    for node in sorted(row.name for row in store.table("node") if row.has_logs and row.name in known):
        zones.setdefault(east.get(node, 0.0) + apart.get(node, 0.0), []).append(node)
    if len(zones) < 2:
        return
    nodes = [node for names in zones.values() for node in names]
    told = "; ".join(f"{listing(names)} {format_utc_offset(zone)}" for zone, names in sorted(zones.items()))
    yield Finding(
        None,
        f"The nodes log in different time zones: {told}.",
        evidence=tuple(row.id for row in store.rows(ANCHORS, nodes)),
        nodes=tuple(sorted(nodes)),
    )
