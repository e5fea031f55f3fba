"""Give each node one name in the JSON fields of all events.

Three kinds of names are replaced, in this order:

1. The former name of a node that was renamed.
2. Another spelling of a name.  `db2.example.com` and `"db2"` both become `db2`.
3. A wrong name that a host used for one run of the cluster software.  The second half of this module finds these runs.
"""

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from pcmklog.database.rows import group_rows
from pcmklog.ingest.identity.host_keys import get_host_keys
from pcmklog.ingest.identity.renamed_hosts import NodeRename, find_renamed_nodes, list_nodelists
from pcmklog.store import Row, Store

# Fields whose value is a node; others, such as what a configuration expects, are kept as they were written.
NODE_FIELDS = "node|target|origin|peer|dc|owner|executor"
POSSIBLE_NODE_FIELDS = f"{NODE_FIELDS}|device|sender|client|from|to|by"
"""Fields that may name a node or something else: there the name has to be one of a known node."""
# The names that are in quotation marks or have a domain.  The parameter is the fields to search.
LONG_SPELLINGS = r"""
select distinct unnest(regexp_extract_all(
  fields, '"(?:' || ? || ')": ?"(\\"[\w.-]+\\"|[A-Za-z][\w-]*\.[A-Za-z][\w.-]*)"', 1
)) as name
from event where contains(fields, '.') or contains(fields, '\"')
order by name
"""
ALIASES = "select host, node from node_alias order by host"
REPLACE_IN_FIELDS = r"""
update event set fields = regexp_replace(fields, '"(' || ? || ')": ?"' || ? || '"', '"\1": "' || ? || '"', 'g')
where contains(fields, ?)
"""
FORMER_NAME = "renamed_from"
"""The field with the old name, in the event of a node's first startup under a new one."""
WRONG_NAME = "wrong_name"
"""The field with the name that a host used by mistake, in the startup event of that run."""
EVENT_OF_LINE = "select event from witness where source = ? and line = ?"
ADD_FIELD = "update event set fields = json_merge_patch(coalesce(fields, '{}'), json_object(?, ?)) where id = ?"
# A client of the fencer is written as `pacemaker-controld.65@node1`.
REPLACE_IN_CLIENT = """
update event set fields = replace(fields, '@' || ? || '"', '@' || ? || '"') where contains(fields, '@')
"""
# Whether a node logged an event itself, or was logged as a member.
IS_ACTIVE = """
select 1 from event where node = ? or (
  (fields->>'node') = ? and (kind = 'cpg.member' or (kind = 'node.state' and (fields->>'state') = 'member'))
) limit 1
"""
MAX_NAMES = 500  # a cluster has only a few dozen

# The events that show which name a host had.  The column `sign` says what a row is:
#   corosync.started, pacemakerd.started   a startup
#   size                                   Corosync had `value` members
#   member                                 Pacemaker saw the node `value` as a member
#   result                                 the local controller ran an operation of `resource` on the node `value`
# Each name is selected once after each startup, so the result does not grow with the number of operations.
NAME_EVIDENCE = """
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


class EventFilter(NamedTuple):
    """A further condition that limits a replacement to some events, and the values of its parameters."""

    sql: str = ""
    values: tuple[object, ...] = ()


ALL_EVENTS = EventFilter()


def normalize_node_names(store: Store) -> None:
    """Give each node the name that it has in the table `node_alias`, or its own without the domain."""
    known = {row.host: row.node for row in store.rows(ALIASES)}
    for rename in find_renamed_nodes(store, get_host_keys(store)):
        _apply_rename(store, rename, known.get(rename.new, rename.new))
    for row in store.rows(LONG_SPELLINGS, POSSIBLE_NODE_FIELDS)[:MAX_NAMES]:
        plain = row.name.replace('\\"', "")
        short = plain.partition(".")[0]
        node = known.get(plain) or known.get(get_host_keys(store).shorten(plain))
        if node != row.name:
            fields = POSSIBLE_NODE_FIELDS if node else NODE_FIELDS
            _replace_name(store, fields, old=row.name, new=node or short)
    _correct_wrong_names(store, known)


def _replace_name(store: Store, fields: str, *, old: str, new: str, events: EventFilter = ALL_EVENTS) -> None:
    """Replace a name where it is the whole value of one of the `fields`, which are written as `node|target`."""
    store.execute(REPLACE_IN_FIELDS + events.sql, fields, re.escape(old), new, old, *events.values)


def _correct_wrong_names(store: Store, known: dict[str, str]) -> None:
    """Give a host the events that it logged under a wrong name.  The name is no node, unless a real one has it."""
    hosts_by_name: dict[str, set[str]] = defaultdict(set)
    for run, name in _find_misnamed_runs(store, known):
        # Without a later startup, the run includes all remaining events of the host.
        in_run = EventFilter(
            "and node = ? and id >= ? and id < coalesce(?::bigint, id + 1)", (run.node, run.startup, run.next_startup)
        )
        _replace_name(store, f"{POSSIBLE_NODE_FIELDS}|source|where", old=name, new=run.node, events=in_run)
        store.execute(REPLACE_IN_CLIENT + in_run.sql, name, run.node, *in_run.values)
        store.execute(ADD_FIELD, WRONG_NAME, name, run.startup)
        hosts_by_name[name].add(run.node)
    for name, hosts in hosts_by_name.items():
        if _is_real_node(store, name, hosts, known):
            continue
        if len(hosts) == 1:
            store.execute("update node_alias set node = ? where node = ?", next(iter(hosts)), name)
        else:
            store.execute("delete from node_alias where node = ?", name)


def _is_real_node(store: Store, name: str, misnamed_hosts: set[str], known: dict[str, str]) -> bool:
    """Return whether a name has files or events of its own, or a nodelist has it next to a host that used it."""
    nodelists = ({known.get(listed, listed) for listed in names} for names in list_nodelists(store))
    if any(name in nodelist and nodelist & misnamed_hosts for nodelist in nodelists):
        return True
    return any(source.node == name for source in store.sources) or store.one(IS_ACTIVE, name, name) is not None


def _apply_rename(store: Store, rename: NodeRename, name: str) -> None:
    """Replace a node's former name with `name`, and record the former name in its first startup under the new one."""
    startup = store.one(EVENT_OF_LINE, *rename.startup)
    if not startup:
        return
    # Once a node has logged the new name, the old name refers to a leftover entry and no longer to the machine.
    # For a node that never logs the new name, the replacement ends at the startup.
    before_rename = EventFilter(
        "and id < coalesce((select min(n.id) from event n where n.node = event.node and (n.fields->>'node') = ?), ?)",
        (rename.new, startup.event),
    )
    _replace_name(store, f"{POSSIBLE_NODE_FIELDS}|source", old=rename.old, new=name, events=before_rename)
    store.execute(ADD_FIELD, FORMER_NAME, rename.old, startup.event)


# ----------------------------------------------------------------------
# Find the runs of the cluster software in which a host had a wrong node name.
#
# Pacemaker takes the name of its node from corosync.conf or cluster.conf.  With a wrong file, such as the sample of a
# package, the host `db2` calls itself `node1` until it is restarted.  A node is the host that wrote the log, so
# the events of such a run belong to `db2`.  The decision is made for each run, because several hosts may
# use the same wrong name, and a real peer may have that name too.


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


def _find_misnamed_runs(store: Store, aliases: Mapping[str, str]) -> list[tuple[ClusterRun, str]]:
    """Return the runs with a wrong name, each with that name; `aliases` has the node of each known name."""
    keys = get_host_keys(store)

    def resolve(name: str) -> str:
        return aliases.get(name) or aliases.get(keys.shorten(name)) or name

    signs = [
        row._replace(value=resolve(row.value)) for row in store.rows(NAME_EVIDENCE) if not keys.is_ambiguous(row.value)
    ]
    runs = [run for node, rows in group_rows(signs, "node").items() for run in _split_runs(node, rows)]
    if all(run.find_own_name() in (None, run.node) for run in runs):
        return []
    nodelists = [{*map(resolve, names)} for names in list_nodelists(store)]
    in_cib = {resolve(row.value) for row in store.settings("cib.xml") if row.path.endswith("].uname")}
    return [*select_misnamed_runs(runs, nodelists, in_cib)]


def _split_runs(node: str, signs: Iterable[Row]) -> list[ClusterRun]:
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
        # A host name may differ from its node name.  That is only wrong if the cluster knows the host name as a node.
        is_node_name = run.node in listed or run.node in in_cib or run.node in observers
        is_renamed = name in listed_with_peers and run.node not in listed
        is_accepted_by_peers = not run.is_alone and observers[name] != {run.node}
        if is_node_name and not is_renamed and not is_accepted_by_peers:
            yield run, name
