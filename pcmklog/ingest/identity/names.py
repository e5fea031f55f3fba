"""One node, one name: what lines call `db2.example.com` or `"db2"` is the node db2 in the fields of all events."""

from __future__ import annotations

import re

from pcmklog.store import Store

# Fields whose value is a node; others, such as what a configuration expects, are kept as they were written.
NODES = "node|target|origin|peer|dc|owner|executor"
PERHAPS = f"{NODES}|device|sender|client|from|to|by"
"""Fields that may name a node or something else: there the name has to be one of a known node."""
WRITTEN = r"""
select distinct unnest(regexp_extract_all(
  fields, '"(?:' || ? || ')": ?"(\\"[\w.-]+\\"|[A-Za-z][\w-]*\.[A-Za-z][\w.-]*)"', 1
)) as name
from event where contains(fields, '.') or contains(fields, '\"')
order by name
"""
KNOWN = "select host, node from node_alias order by host"
REPLACE = r"""
update event set fields = regexp_replace(fields, '"(' || ? || ')": ?"' || ? || '"', '"\1": "' || ? || '"', 'g')
where contains(fields, ?)
"""
MOST = 500  # names; a cluster has some dozen


def settle(store: Store) -> None:
    """Gives each node the name that it has in the table `node_alias`, or its own without the domain."""
    known = {row.host: row.node for row in store.rows(KNOWN)}
    for row in store.rows(WRITTEN, PERHAPS)[:MOST]:
        plain = row.name.replace('\\"', "")
        short = plain.partition(".")[0]
        node = known.get(plain) or known.get(short.lower())
        if node != row.name:
            fields = PERHAPS if node else NODES
            store.execute(REPLACE, fields, re.escape(row.name), node or short, row.name)
