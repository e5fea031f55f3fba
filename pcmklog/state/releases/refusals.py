"""Tell a change that the CIB manager refused from a CIB that it cannot use."""

from typing import NamedTuple

from pcmklog.common.windows import ROUNDING_S
from pcmklog.database.near import index_by_time
from pcmklog.store import Store

# The daemons are clients too, and so is a peer that sends its CIB; only these tools bring XML from outside.
_results = index_by_time(r"""
select id, node, ts, regexp_extract(text, 'origin=([^/]+)/', 1) as origin,
  regexp_extract(text, 'origin=[^/]+/(\w+)', 1) as tool
from event
where text like 'Completed cib\_%' escape '\' and regexp_matches(text, 'rc=-\d+, origin=[^/]+/(cibadmin|crm_shadow)/')
  and text not like 'Completed cib_query%'
""")


class RefusedChange(NamedTuple):
    """The request of a tool on the node `origin`, with the line of its result."""

    origin: str
    tool: str
    event: int


def find_refused_change(store: Store, node: str | None, at: float | None) -> RefusedChange | None:
    """Return the request that an error of a node's CIB manager was about, if a tool had made it."""
    if node is None or at is None or not (rows := _results(store).between([node], at, at + ROUNDING_S)):
        return None
    return RefusedChange(node if rows[0].origin == "local" else rows[0].origin, rows[0].tool, rows[0].id)
