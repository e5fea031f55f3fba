"""Find the runs of the cluster software in which a host had a wrong node name.

Pacemaker takes the name of its node from corosync.conf or cluster.conf.  With a wrong file, such as the sample of a
package, the host `db2` calls itself `node1` until it is restarted.  A node is the host that wrote the log, so
`node_names.py` gives the events of such a run to `db2`.  The decision is made for each run, because several hosts may
use the same wrong name, and a real peer may have that name too.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from pcmklog.database.rows import group_rows
from pcmklog.ingest.identity.host_keys import get_host_keys
from pcmklog.ingest.identity.renamed_hosts import list_nodelists
from pcmklog.store import Row, Store

# Each name is selected once after each startup, so the result does not grow with the number of operations.
SIGNS = """
with sign as (
  select id, node, case
      when ends_with(kind, '.started') then kind when kind = 'quorum.members' then 'size'
      when starts_with(kind, 'resource.') then 'result' else 'member' end as sign,
    coalesce(fields->>(case when kind = 'quorum.members' then 'count' else 'node' end), '') as value,
    coalesce(fields->>'rsc', '') as resource,
    count(*) filter (ends_with(kind, '.started')) over (partition by node order by id) as startups
  from event where node is not null and (
    kind in ('corosync.started', 'pacemakerd.started', 'quorum.members', 'cpg.member')
    or (kind = 'node.state' and (fields->>'state') = 'member')
    or (starts_with(kind, 'resource.') and role = 'controller'
      and (starts_with(text, 'Result of ') or regexp_matches(text, '^(process_lrm_event: *)?Operation .*[(]node='))))
)
select min(id) as id, node, sign, value, resource from sign group by node, startups, sign, value, resource order by id
"""
NO_NAMES = frozenset({"", "(null)", "<null>", "unknown", ".pending."})


@dataclass
class ClusterRun:
    """What a host logged about the members from one start of the cluster software to the next.

    `startup` and `next_startup` are event ids; the first is None if the run began before the log.
    """

    node: str
    startup: int | None
    next_startup: int | None = None
    members: set[str] = field(default_factory=set)
    reported_nodes: set[str] = field(default_factory=set)  # on which its controller ran operations
    resources: set[str] = field(default_factory=set)
    most_members: int = 0  # in a membership of Corosync; 0 if none is logged
    has_pacemaker: bool = False

    @property
    def is_alone(self) -> bool:
        """Whether Pacemaker saw one member, and Corosync no more than that."""
        return len(self.members - self.resources) == 1 and self.most_members <= 1

    def find_own_name(self) -> str | None:
        """Return the name that the host had in this run, if the log proves it."""
        members = self.members - self.resources  # the connection to a remote node is a resource with its name
        if self.is_alone and self.most_members == 1:
            return next(iter(members))
        reported = self.reported_nodes & members
        return next(iter(reported)) if len(reported) == 1 else None


def find_misnamed_runs(store: Store, aliases: Mapping[str, str]) -> list[tuple[ClusterRun, str]]:
    """Return the runs with a wrong name, each with that name; `aliases` has the node of each known name."""
    keys = get_host_keys(store)

    def resolve(name: str) -> str:
        return aliases.get(name) or aliases.get(keys.shorten(name)) or name

    signs = [row._replace(value=resolve(row.value)) for row in store.rows(SIGNS) if not keys.is_ambiguous(row.value)]
    runs = [run for node, rows in group_rows(signs, "node").items() for run in split_runs(node, rows)]
    if all(run.find_own_name() in (None, run.node) for run in runs):
        return []
    nodelists = [{*map(resolve, names)} for names in list_nodelists(store)]
    in_cib = {resolve(row.value) for row in store.settings("cib.xml") if row.path.endswith("].uname")}
    return [*select_misnamed_runs(runs, nodelists, in_cib)]


def split_runs(node: str, signs: Iterable[Row]) -> list[ClusterRun]:
    """Return the runs of one host.  Pacemaker's first start after that of Corosync belongs to the same run."""
    runs = [ClusterRun(node, None, has_pacemaker=True)]
    for row in signs:
        is_pacemaker_start = row.sign == "pacemakerd.started"
        if row.sign == "corosync.started" or (is_pacemaker_start and runs[-1].has_pacemaker):
            runs[-1].next_startup = row.id
            last_size = runs[-1].most_members if is_pacemaker_start else 0
            runs.append(ClusterRun(node, row.id, most_members=last_size))
        run = runs[-1]
        if is_pacemaker_start:
            run.has_pacemaker = True
        elif row.sign == "size" and row.value.isdecimal():
            run.most_members = max(run.most_members, int(row.value))
        elif row.sign == "member" and row.value not in NO_NAMES:
            run.members.add(row.value)
        elif row.sign == "result":
            run.reported_nodes.add(row.value)
            run.resources.add(row.resource)
    return runs


def select_misnamed_runs(
    runs: Sequence[ClusterRun], nodelists: Sequence[Collection[str]], in_cib: Collection[str] = ()
) -> Iterator[tuple[ClusterRun, str]]:
    """Yield the runs in which a host did not have the name by which the cluster knows it, with the name that it had."""
    listed = {name for names in nodelists for name in names}
    listed_with_peers = {name for names in nodelists if len(names) > 1 for name in names}
    observers: dict[str, set[str]] = defaultdict(set)
    for run in runs:
        for member in run.members:
            observers[member].add(run.node)
    for run in runs:
        name = run.find_own_name()
        if name is None or run.startup is None or run.node in run.members:
            continue
        is_node_name = run.node in listed or run.node in in_cib or run.node in observers
        is_renamed = name in listed_with_peers and run.node not in listed
        is_accepted_by_peers = not run.is_alone and observers[name] != {run.node}
        if is_node_name and not is_renamed and not is_accepted_by_peers:
            yield run, name
