"""Find hosts that the cluster calls by another name: `ip-10-0-0-7` in a line's header may be its node `shop1`.

The controller of a node reports what the executor of the node ran.  It does the same for remote nodes, whose connection
it has, but their own executors run the operations.
"""

from __future__ import annotations

from collections import defaultdict

from pcmklog.store import Store

REPORTED = r"""
select distinct host, regexp_extract(text, 'operation for (\S+ on [^\s.:]+)', 1) as operation
from raw_event where starts_with(text, 'Result of ')
"""
RAN = """
select 1 from raw_event e, unnest(?::varchar[]) as r(what) where e.host = ?
  and (contains(e.daemon, '(' || what || ')') or (e.daemon in ('lrmd', 'pacemaker-execd') and contains(e.text, what)))
limit 1
"""


def find_renamed_hosts(store: Store) -> dict[str, str]:
    """Return the name in the cluster of each host that has another one there."""
    reported: dict[str, dict[str, list[str]]] = defaultdict(lambda: defaultdict(list))
    for row in store.rows(REPORTED):
        resource, _, node = row.operation.partition(" on ")
        reported[row.host][node].append(resource)
    found = {}
    for host, nodes in reported.items():
        (node, resources), *others = nodes.items()
        if node and not others and node.lower() != host.partition(".")[0].lower() and store.one(RAN, resources, host):
            found[host] = node
    return found
