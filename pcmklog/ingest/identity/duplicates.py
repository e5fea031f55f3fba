"""Merge the lines of several files that are the same event.

Lines of one process with equal wording in the same second are one event when they stand in different sources; two
equal lines of one source are two events.  Where timestamps differ (whole seconds here and milliseconds there, a daemon
that writes its two files one after the other) the nearest within two seconds are joined.

A syslog daemon stamps a line when it gets to it, which at boot or under load is much later.  Such a line is joined with
an earlier one that its file lacks, if one of the two files was being written at both times: it would have a true repeat
twice.  The event has the earlier time, and so have the lines before it that it would otherwise overtake.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from functools import cache
from itertools import compress, groupby
from operator import attrgetter, itemgetter

import numpy as np

from pcmklog.common.windows import COPY_DELAY_S
from pcmklog.ingest.identity.routine import skip_quiet_routine
from pcmklog.ingest.time.backlog import BACKLOG_S, MARK_LATE_COPIES, order_backlogs
from pcmklog.ingest.time.message_order import restore_file_order
from pcmklog.store import Row, Store

UNDATED_WINDOW_S = 60.0  # a line without a timestamp has the time of the line before it
MAX_SYSLOG_LAG_S = 180.0  # by which a blocked syslog daemon can write a message late
MANY_CLUSTERS = 100
MAX_TRIED = 8  # clusters of equal sources that are tried: floods would cost their square
# Clusters of keys of which not every cluster has all sources.
PARTIAL = """
with cluster as (
  select key, leader, any_value(pid) as pid, min(logged) as first,
    max(logged + case when digits > 0 then 0 else 1 end) as last, min(digits) < 0 as loose,
    list(source order by source) as sources
  from slot group by key, leader
)
select c.* from cluster c
join (
  select key from cluster group by key
  having count(*) > 1 and min(len(sources)) < len(list_distinct(flatten(list(sources))))
) using (key)
order by key, first, leader
"""
SYSTEM_LOGS = """
select f.source, min(f.logged) as first, max(f.logged) as last,
  (select min(logged) from backlog_start b where b.source = f.source and is_of_syslog) as started
from fact f join source s on s.id = f.source
where (s.format like 'syslog%' or s.format like 'journal%') and f.logged is not null group by f.source
"""


def merge_duplicate_lines(store: Store) -> None:
    """Make the tables `fact`, `event` and `witness` from the raw events."""
    store.script("derive")
    skip_quiet_routine(store)
    order_backlogs(store)
    store.execute("create table same_fact (fact bigint, leader bigint, is_late boolean)")
    if store.one("select 1 from fact where logged is not null group by key having min(source) < max(source) limit 1"):
        _match_facts(store)
    if store.one("select 1 from fact where logged is null limit 1"):
        store.script("untimed")
    store.script("event_order")
    restore_file_order(store)
    store.script("event")


def _match_facts(store: Store) -> None:
    """Fill `same_fact` with the facts that several sources have."""
    store.script("slot")
    store.execute("create temp table joined (leader bigint, into_leader bigint, is_late boolean)")
    joined = _merge_clusters(store)
    store.insert("joined", joined)
    store.execute(
        "insert into same_fact "
        "select s.id, coalesce(j.into_leader, s.leader), j.is_late "
        "from slot s left join joined j on j.leader = s.leader"
    )
    if any(joined["is_late"]):
        store.script("overtaken")
    store.execute(MARK_LATE_COPIES)
    store.execute("drop table slot; drop table joined")


@dataclass
class _Cluster:
    """Facts of different sources that are one event, from the first timestamp to the end of the last."""

    leader: int
    pid: int | None
    first: float
    last: float
    loose: bool
    sources: frozenset[int]
    into: _Cluster | None = None
    is_late: bool = False

    def root(self) -> _Cluster:
        root = self
        while root.into is not None:
            root = root.into
        return root

    def lags(self) -> bool:
        """Return whether its timestamps are too late to date the event."""
        return self.is_late or (self.into is not None and self.into.lags())

    def gap(self, later: _Cluster) -> float:
        """Return seconds between the two; none when the second of one has the other in it."""
        return max(0.0, later.first - self.last)

    def take(self, other: _Cluster) -> None:
        """Add the other's facts to this event, unless a source would have it twice, or they have two pids."""
        if self.sources & other.sources or (self.pid != other.pid and None not in (self.pid, other.pid)):
            return
        self.sources |= other.sources
        self.pid = other.pid if self.pid is None else self.pid
        other.into = self


def _merge_clusters(store: Store) -> dict[str, list[object]]:
    """Return for each cluster that is part of another one, that one."""
    rows = store.connection.execute(PARTIAL).fetchall()
    leaders: list[object] = []
    into: list[object] = []
    late: list[object] = []
    read_logs = cache(lambda: {row.source: row for row in store.rows(SYSTEM_LOGS)})
    for _, group in groupby(rows, itemgetter(0)):
        clusters = [
            _Cluster(leader, pid, first, last, loose, frozenset(sources))
            for _, leader, pid, first, last, loose, sources in _drop_lonely([*group])
        ]
        pairs = [(a.gap(b), b.first - a.first, n, a, b) for n, (a, b) in enumerate(_pair_near(clusters))]
        for *_, a, b in sorted(pairs, key=itemgetter(0, 1, 2)):
            if a.root() is not b.root():
                a.root().take(b.root())
        _merge_late([one for one in clusters if one.into is None and not one.loose], read_logs)
        for cluster in clusters:
            if cluster.into is not None:
                leaders.append(cluster.leader)
                into.append(cluster.root().leader)
                late.append(cluster.lags())
    return {"leader": leaders, "into_leader": into, "is_late": late}


def _drop_lonely(rows: list[Row]) -> list[Row]:
    """Return the rows of one key that are near the time of a source which lacks them; rotated logs hardly overlap."""
    if len(rows) < MANY_CLUSTERS:
        return rows
    spans: dict[int, list[float]] = {}
    for _, _, _, first, last, _, sources in rows:
        for source in sources:
            span = spans.setdefault(source, [first, last])
            span[1] = max(span[1], last)
    firsts, lasts = np.array([row[3:5] for row in rows]).T
    near = sum(
        (lasts >= begin - MAX_SYSLOG_LAG_S) & (firsts <= end + MAX_SYSLOG_LAG_S) for begin, end in spans.values()
    )
    return [*compress(rows, near > np.array([len(row[-1]) for row in rows]))]


def _merge_late(clusters: list[_Cluster], read_logs: Callable[[], Mapping[int, Row]]) -> None:
    """Join each cluster that a lagging syslog wrote with the nearest earlier one that lacks it."""
    waiting: dict[int | None, dict[frozenset[int], list[_Cluster]]] = defaultdict(lambda: defaultdict(list))
    for later in clusters:
        before = waiting[later.pid]
        last = (own[-1] for sources, own in before.items() if own and sources.isdisjoint(later.sources))
        fitting = (one for one in last if one.gap(later) <= MAX_SYSLOG_LAG_S and _is_late_copy(one, later, read_logs()))
        if earlier := max(fitting, key=attrgetter("first"), default=None):
            before[earlier.sources].pop()
            earlier.take(later)
            later.is_late = earlier.gap(later) > COPY_DELAY_S
        before[later.root().sources].append(later.root())


def _is_late_copy(earlier: _Cluster, later: _Cluster, logs: Mapping[int, Row]) -> bool:
    """Return whether only system `logs` have the later line, and a file would have both if they were two events."""
    if not later.sources <= logs.keys():
        return False
    if any(logs[source].last >= later.first for source in earlier.sources if source in logs):
        return True
    # A journal may end with a reset that cost syslog its last lines; the file of a daemon goes on after it.
    has_own_file = not earlier.sources <= logs.keys()
    return has_own_file and any(_reaches_back(logs[source], earlier.first) for source in later.sources)


def _reaches_back(log: Row, ts: float) -> bool:
    """Return whether a system log had begun at a time, or begins with the backlog of a boot."""
    return bool(log.first <= ts or (log.started is not None and log.started - log.first <= BACKLOG_S))


def _pair_near(clusters: list[_Cluster]) -> Iterator[tuple[_Cluster, _Cluster]]:
    """Yield pairs, the earlier one first, that are near enough and have no source in common."""
    before: dict[frozenset[int], list[_Cluster]] = defaultdict(list)
    for later in clusters:
        for sources, earlier in before.items():
            if sources.isdisjoint(later.sources):
                window = UNDATED_WINDOW_S if later.loose else COPY_DELAY_S
                for cluster in earlier[-MAX_TRIED:]:
                    if later.first - cluster.first <= (UNDATED_WINDOW_S if cluster.loose else window):
                        yield cluster, later
        before[later.sources].append(later)
