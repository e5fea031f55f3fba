"""Services that the cluster interrupted only to move them back to a node that had just rejoined."""

from collections.abc import Iterator

from pcmklog.state.resources.tables import Outage, date_by_request, group_by_service, list_outages
from pcmklog.store import Store

MIN_FAILBACK_OUTAGE_S = 10.0  # a shorter move hurts less than a warning about it


def find_long_failbacks(store: Store) -> Iterator[list[Outage]]:
    """Yield the outages of each completed failback that took long.  The members of a group come together."""
    failbacks = (row for row in list_outages(store) if row.form == "primitive" and row.reason == "failback")
    for rows in group_by_service(failbacks):
        ends = [row.ended for row in map(date_by_request, rows) if row.ended is not None and row.is_end_seen]
        if len(ends) == len(rows) and max(ends) - date_by_request(rows[0]).began >= MIN_FAILBACK_OUTAGE_S:
            yield rows
