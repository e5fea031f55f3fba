"""The times in which the primary of a database ran, and no other instance did."""

from collections.abc import Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.database.rows import coalesce, group_rows
from pcmklog.state.replication.databases import index_databases
from pcmklog.state.resources.tables import Run, list_runs
from pcmklog.state.resources.witnesses import read_witnesses
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Store, once


class LonePrimary(NamedTuple):
    """The primary on `node` had no secondary from `since`; `until` is None if that lasts.  `event` began it."""

    resource: str
    node: str
    since: float
    until: float | None
    event: int | None


@once
def list_lone_primaries(store: Store) -> list[LonePrimary]:
    """Return the times after another instance had run, and in which no node without logs can have had one."""
    runs = group_rows(list_runs(store), "resource", "role")
    names = [name for name, role in runs if role == "promoted" and name in index_databases(store)]
    found = (one for name in names for run in runs[name, "promoted"] for one in _list_alone(run, runs[name, "started"]))
    sight, end = read_witnesses(store).sight, find_coverage(store).find_end() or inf
    return [one for one in found if {*sight.list_unseen(one.since, one.until or end)} <= {one.node}]


def _list_alone(primary: Run, instances: Sequence[Run]) -> Iterator[LonePrimary]:
    end, last = coalesce(primary.until, inf), None
    others = [run for run in instances if run.node != primary.node and run.first_seen < end]
    for following in (*others, None):
        until = following.first_seen if following else end
        if last and last.until is not None and last.ending != "unknown" and max(last.until, primary.first_seen) < until:
            since, event = max(
                (last.until, last.until_event), (primary.first_seen, primary.since_event), key=lambda one: one[0]
            )
            yield LonePrimary(primary.resource, primary.node, since, None if until == inf else until, event)
        if following and (last is None or coalesce(following.until, inf) > coalesce(last.until, inf)):
            last = following
