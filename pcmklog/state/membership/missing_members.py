"""The members of which the bundle has no logs, and the periods in which only they can have run the cluster."""

from math import inf

from pcmklog.database.rows import coalesce
from pcmklog.state.host.network.bound_addresses import list_own_names
from pcmklog.state.sequences.coverage import Span
from pcmklog.state.sequences.daemon_run import MESSAGING, NO_START, read_runs
from pcmklog.store import Query, Store, once

WITHOUT_LOGS = Query(
    requires="node:without logs",
    sql="""
select name from node n
where not has_logs and exists (select 1 from node where has_logs)  -- a configuration alone is no bundle of logs
  and not exists (select 1 from source s where s.node = n.name and s.role = 'log')
  and not exists (  -- another name for a node whose logs are here: the same address under both
    select 1 from setting a
    join setting ar on ar.source = a.source and ar.path = replace(a.path, '.name', '.ring0_addr')
    join setting br on br.value = ar.value and br.path like 'nodelist.node[%].ring0_addr'
    join setting b on b.source = br.source and b.path = replace(br.path, '.ring0_addr', '.name') and b.value <> a.value
    join node l on l.name = b.value and l.has_logs
    where a.file = 'corosync.conf' and br.file = a.file and a.value = n.name and a.path like 'nodelist.node[%].name')
order by name
""",
)

MIN_UNOBSERVED_S = 60.0  # a restart of the daemons takes less


@once
def list_members_without_logs(store: Store) -> list[str]:
    """Return the nodes of which no log is in the bundle under any name."""
    return [row.name for row in store.rows(WITHOUT_LOGS) if row.name not in list_own_names(store)]


@once
def find_node_aliases(store: Store) -> frozenset[str]:
    """Return the nodes that are only a second name, in a configuration, of a node whose logs are in the bundle."""
    nodes = store.table("node")
    with_files = {row.node for row in store.sources if row.role == "log"}
    without_logs = {row.name for row in nodes if not row.has_logs} - with_files
    if not without_logs or not any(row.has_logs for row in nodes):
        return frozenset()
    return frozenset(without_logs - {*list_members_without_logs(store)})


@once
def list_unobserved_periods(store: Store) -> list[Span]:
    """Return when Corosync was not running on any node with logs, until it was started again on one.

    The list is empty if the bundle has the logs of all members, because then nothing happened unobserved.
    """
    if not list_members_without_logs(store):
        return []
    runs = [run for run in read_runs(store) if run.role == MESSAGING and run.how not in NO_START]
    periods = []
    observed_until = None
    for began, ended in sorted((coalesce(run.began, -inf), coalesce(run.ended, inf)) for run in runs):
        if observed_until is not None and began - observed_until >= MIN_UNOBSERVED_S:
            periods.append((observed_until, began))
        observed_until = ended if observed_until is None else max(observed_until, ended)
    return periods
