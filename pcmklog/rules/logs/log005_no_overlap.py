"""The logs of two nodes do not overlap in time.

## What it finds
Two nodes whose logs have no time in common, after correction of their clocks.

## Why it matters
No event can be compared on both nodes: which node lost the other, and which one was stopped, cannot be decided. Often
one log was rotated.

## What to do
1. [reads] Collect the rotated logs of the node whose logs begin late:
   @list-logs on='that node'
2. [reads] Or collect the logs of all nodes again, for the same time:
   @collect-report
3. [asks] Check whether the clock or the year of one node is wrong.
"""

from collections.abc import Iterator
from itertools import combinations

from pcmklog.database.rows import group_rows, make_row
from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.state.membership.tenures import date_additions, date_removals
from pcmklog.store import Row, Store
from pcmklog.words import duration

MIN_DISJOINT_S = 60.0  # a shorter time between two logs is only a quiet moment


@rule("LOG005", "no-overlap", "warning")
def no_overlap(store: Store) -> Iterator[Finding]:
    """Report pairs of nodes whose logs have no time in common."""
    for a, b in combinations(_spans(store), 2):
        early, late = (a, b) if a.begin <= b.begin else (b, a)
        if late.begin - early.finish < MIN_DISJOINT_S or _has_replaced(store, late.node, early.node):
            continue
        yield Finding(
            None,
            f"The logs of {early.node} end {duration(late.begin - early.finish)} before those of {late.node} begin.",
            at=early.finish,
            until=late.begin,
            evidence=(Line(early.last_source, early.last_line), Line(late.source, 1)),
            nodes=(early.node, late.node),
        )


def _has_replaced(store: Store, new: str, old: str) -> bool:
    """Return whether a node was only added after another had been removed."""
    return old in date_removals(store) and date_removals(store)[old] < date_additions(store).get(new, 0.0)


def _spans(store: Store) -> Iterator[Row]:
    """From when to when the logs of each node go."""
    logs = (row for row in store.sources if row.role == "log" and row.classified)
    timed = (row for row in logs if None not in (row.node, row.first_ts, row.last_ts, row.format))
    for node, own in sorted(group_rows(timed, "node").items()):
        begin, source = min((min(row.first_ts, row.last_ts), row.id) for row in own)
        finish, last, line = max(
            (row.last_ts, row.id, row.lines) if row.last_ts >= row.first_ts else (row.first_ts, row.id, 1)
            for row in own
        )  # a log may have its newest line first
        yield make_row(node=node, begin=begin, finish=finish, source=source, last_source=last, last_line=line)
