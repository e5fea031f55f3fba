"""Nodes that ran with the node id or the name of another node."""

from collections.abc import Iterator, Mapping
from math import inf
from typing import NamedTuple

from pcmklog.common.times import unknown_first
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import add_columns, coalesce, get_first_field, group_rows, sort_rows
from pcmklog.state.nodes.run_index import list_started_runs
from pcmklog.store import Query, Row, Store, once

# The name that CMAN gives the host itself; `for <id>` behind it would name any node.
CMAN_NAMES = Query(
    requires="cman.node_name",
    sql="""
select node, fields->>'node' as name, min(ts) as began, list(id order by ts, id) as ids from event
where kind = 'cman.node_name' and node is not null and coalesce(fields->>'node', '') <> '' and fields->>'nodeid' is null
group by node, fields->>'node'
order by began nulls first, node
""",
)
REJECTED = """
select id, ts, node, regexp_replace(fields->>'address', ':\\d+$', '') as address from event
where kind in ('knet.packet_rejected', 'totem.packet_rejected') order by ts, id
"""


class SharedId(NamedTuple):
    """A node that came up with the id of another, and how peers rejected its packets."""

    later: Row
    earlier: Row
    rejected: tuple[Row, ...]


@once
def find_shared_ids(store: Store) -> list[SharedId]:
    """Return the nodes that used a node id while another node had it, once for each id."""
    seen: dict[str, list[Row]] = {}
    told: set[tuple[str, str]] = set()
    found: list[SharedId] = []
    for row in sort_rows(_ran(store), "ts", "node"):
        others = [o for o in seen.get(row.nodeid, []) if o.node != row.node and unknown_first(row.began) < o.ended]
        seen.setdefault(row.nodeid, []).append(row)
        if others and (row.node, row.nodeid) not in told:
            told.add((row.node, row.nodeid))
            found.append(_pair(store, others[0], row))
    return found


def _pair(store: Store, first: Row, second: Row) -> SharedId:
    """The one whose packets are rejected came second, whatever the clocks say."""
    by_first, by_second = _rejected(store, first), _rejected(store, second)
    return SharedId(first, second, by_first) if by_first and not by_second else SharedId(second, first, by_second)


def _rejected(store: Store, row: Row) -> tuple[Row, ...]:
    addresses = (address for node in store.table("node") if node.name == row.node for address in node.addresses or ())
    return tuple(event for address in addresses for event in _group_rejections(store).get(address, ()))


@once
def _group_rejections(store: Store) -> Mapping[str, list[Row]]:
    return group_rows(store.rows(REJECTED), "address")


def _ran(store: Store) -> Iterator[Row]:
    """The ids that each life of Corosync tells as its own: a view of one member is that of the node itself."""
    alone = (
        event
        for event in store.events("quorum.sync_members", "quorum.members")
        if get_first_field(event, "count") == "1"
    )
    told = TimeIndex(
        add_columns(e, nodeid=get_first_field(e, "nodeid", "members"))
        for e in (*alone, *store.events("plugin.local_nodeid"))
    )
    for life in list_started_runs(store, "messaging"):
        ended = coalesce(life.ended, inf)
        for first, *_ in group_rows(
            told.between([life.node], unknown_first(life.began) - 0.5, ended), "nodeid"
        ).values():
            yield add_columns(first, began=life.began, ended=ended)
