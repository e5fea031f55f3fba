"""The times in which a boot started the units of a node."""

from itertools import pairwise
from math import inf
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common.windows import BOOT_S, ROUNDING_S
from pcmklog.database.near import index_by_time
from pcmklog.database.rows import group_rows
from pcmklog.model import Line
from pcmklog.state.sequences.daemon_run import parse_boot_duration
from pcmklog.store import Query, Row, Store

BOOTS = Query(
    requires="kernel.booted | system.booted",
    sql="""
select e.id, e.node, e.ts, e.fields->>'duration' as duration, w.source, w.line
from event e join witness w on w.event = e.id and w.rank = 1
where e.kind = 'kernel.booted' or e.kind = 'system.booted' and coalesce(e.pid, 1) = 1
""",
)
_index_boots = index_by_time(BOOTS)


class BootSpan(NamedTuple):
    """A boot and its line.  It `is_exact` if systemd logged that it had finished, and how long it took."""

    began: float
    ended: float
    event: int
    is_exact: bool
    proof: Line

    def includes(self, ts: float, line: Line) -> bool:
        """Return whether a line is part of the boot; within its last second, the order in the file decides."""
        is_later = ts == self.ended and line.source == self.proof.source and line.line > self.proof.line
        return self.began <= ts <= self.ended and not is_later


def list_boot_spans(store: Store, node: str, since: float = -inf, until: float = inf) -> list[BootSpan]:
    """Return a span for each line in a time range that shows a boot; the kernel and systemd may both have one."""
    return [*map(_make_span, _index_boots(store).between([node], since, until))]


def _make_span(row: Row) -> BootSpan:
    began, ended = row.ts, row.ts + BOOT_S
    if row.duration:
        began, ended = row.ts - parse_boot_duration(row.duration) - ROUNDING_S, row.ts
    return BootSpan(began, ended, row.id, bool(row.duration), Line(row.source, row.line))


class Boot(NamedTuple):
    """A boot of a node.  `ended` is when systemd had started all units, or None if that is not logged."""

    node: str
    began: float
    ended: float | None


def list_boots(store: Store) -> list[Boot]:
    """Return the boots of all nodes in order of time."""
    boots = []
    for node, rows in group_rows(store.table("boot"), "node").items():
        for began, following in pairwise([*sorted(row.ts for row in rows if row.ts is not None), inf]):
            ends = (span.ended for span in list_boot_spans(store, node, began, following) if span.is_exact)
            boots.append(Boot(node, began, next((ended for ended in ends if ended < following), None)))
    return sorted(boots, key=attrgetter("began", "node"))


def find_last_boot(store: Store, node: str) -> BootSpan | None:
    """Return the last boot of a node that systemd has finished."""
    return next((one for one in reversed(list_boot_spans(store, node)) if one.is_exact), None)
