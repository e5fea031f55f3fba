"""Find machines with two names: `ip-10-0-0-7` in a line's header may be the node `shop1`, or `test2` became `doc2`.

The controller of a node reports what the executor of the node ran.  It does the same for remote nodes, whose connection
it has, but their own executors run the operations.

A node id or an address proves no rename, because a new machine often gets those of the one that it replaces.
"""

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from itertools import chain, permutations
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.rows import group_rows
from pcmklog.database.speakers import count_events_by_host
from pcmklog.ingest.identity.host_keys import HostKeys
from pcmklog.model import Line
from pcmklog.store import Row, Store, once

REPORTED = r"""
select distinct host, regexp_extract(text, 'operation for (\S+ on [^\s:]+)', 1) as operation
from raw_event where starts_with(text, 'Result of ')
"""
RAN = """
select 1 from raw_event e, unnest(?::varchar[]) as r(what) where e.host = ?
  and (contains(e.daemon, '(' || what || ')') or (e.daemon in ('lrmd', 'pacemaker-execd') and contains(e.text, what)))
limit 1
"""
# The startups of a machine, and the nodes that it saw alive; at a shutdown, it sets an attribute of its own node.
COURSE = """
select source, line, year, local, ends_with(kind, '.started') as is_start,
  coalesce(fields->>'node', '') as name
from raw_event where host in (select unnest(?::varchar[])) and local is not null and (
  kind in ('corosync.started', 'pacemakerd.started', 'cpg.member', 'node.shutdown_scheduled')
  or starts_with(text, 'Result of ') or (kind = 'node.state' and (fields->>'state') = 'member')
  or (kind = 'attrd.set' and (fields->>'name') = 'shutdown' and (fields->>'new') similar to '[1-9][0-9]+')
)
order by source, line
"""
KNOWN_TO_PEERS = """
select count(distinct fields->>'node') as names from raw_event
where host <> '' and host not in (select unnest(?::varchar[])) and (fields->>'node') in (?, ?)
"""
MEMBERS = """
select distinct host, fields->>'node' as name from raw_event
where kind in ('node.state', 'cpg.member') and host <> '' and (fields->>'node') <> ''
"""
NODE_NAME = compile_lazily(r"node\[\d+\]\.name$")
MAX_NAMES = 2  # of one machine; more are those of a central log, or of remote nodes


class NodeRename(NamedTuple):
    """A machine that ran as one node, and since a `startup` as another; `host` is its name in the later lines."""

    old: str
    new: str
    host: str
    startup: Line


def list_own_names(store: Store) -> list[str]:
    """Return the full names of the nodes of the hosts that report for only one."""
    own = ({row.operation.partition(" on ")[2] for row in rows} for rows in _read_reported(store).values())
    return [name for names in own if len(names) == 1 for name in names]


def find_renamed_hosts(store: Store, keys: HostKeys) -> dict[str, str]:
    """Return the name in the cluster of each host that has another one there."""
    found = {}
    for host, nodes in _map_reported(store, keys).items():
        if {*map(str.lower, nodes)} == {keys.shorten(host)}:
            continue
        names = _drop_wrong_names(store, keys, host, [*nodes])
        if len(names) != 1 or names[0].lower() in ("", keys.shorten(host)):
            continue
        if store.one(RAN, nodes[names[0]], host):
            found[host] = names[0]
    return found


def _drop_wrong_names(store: Store, keys: HostKeys, host: str, names: list[str]) -> list[str]:
    """Return the names of a host without those that only the host itself uses, if the cluster knows it by another."""
    key = keys.shorten(host)
    members = [(keys.shorten(row.host), keys.shorten(row.name)) for row in _read_members(store)]
    shared = {name for observer, name in members if observer != key}
    shared.update(keys.shorten(name) for nodelist in list_nodelists(store) if len(nodelist) > 1 for name in nodelist)
    accepted = [name for name in names if keys.shorten(name) in shared]
    if accepted or key in shared or (key, key) in members:
        return accepted
    return names


@once
def _read_members(store: Store) -> list[Row]:
    return store.rows(MEMBERS)


def list_nodelists(store: Store) -> list[list[str]]:
    """Return the node names in each corosync.conf and cluster.conf."""
    files = group_rows((*store.settings("corosync.conf"), *store.settings("cluster.conf")), "source").values()
    return [[row.value for row in rows if row.value and NODE_NAME.search(row.path)] for rows in files]


def find_renamed_nodes(store: Store, keys: HostKeys) -> list[NodeRename]:
    """Return the machines whose cluster software was started again under another node name."""
    found = []
    for old, new, hosts in _list_candidates(store, keys):
        if not _are_listed_together(store, keys, old, new):
            rows = store.rows(COURSE, _list_spellings(store, keys, *hosts))
            course = [row._replace(name=keys.shorten(row.name)) for row in rows]
            startup = find_renaming_startup(course, old.lower(), new.lower())
            found += [NodeRename(old, new, hosts[-1], startup)] if startup else []
    return found


def find_renaming_startup(course: Sequence[Row], old: str, new: str) -> Line | None:
    """Return the startup before which a machine saw only the old name alive, and after which only the new one."""
    logs = group_rows(course, "source").values()
    whole = [log for log in logs if {old, new} <= {row.name for row in log}]
    startups = []
    for log in whole or [sorted(course, key=lambda row: (row.year, row.local))]:  # rotated in between
        before, after = ([n for n, row in enumerate(log) if row.name == name] for name in (old, new))
        if not before or not after or before[-1] > after[0]:
            return None
        startups += [Line(row.source, row.line) for row in log[before[-1] : after[0]] if row.is_start][-1:]
    return startups[0] if startups else None


@once
def _read_reported(store: Store) -> Mapping[str, Sequence[Row]]:
    return group_rows(store.rows(REPORTED), "host")


def _map_reported(store: Store, keys: HostKeys) -> Mapping[str, Mapping[str, list[str]]]:
    """Return the resources whose operations each host reported, by their node."""
    reported: dict[str, dict[str, list[str]]] = defaultdict(lambda: defaultdict(list))
    for row in chain.from_iterable(_read_reported(store).values()):
        resource, _, node = row.operation.partition(" on ")
        reported[row.host][keys.spell(node)].append(resource)
    return reported


def _list_candidates(store: Store, keys: HostKeys) -> Iterator[tuple[str, str, list[str]]]:
    """Yield in either order two names that one machine may have had, with its host names."""
    speakers = [row for row in count_events_by_host(store) if row.member and not keys.is_ambiguous(row.host)]
    spelled = {keys.shorten(row.host): keys.spell(row.host) for row in speakers}
    reported = _map_reported(store, keys)
    resources = {name for nodes in reported.values() for own in nodes.values() for name in own}
    for host, nodes in reported.items():
        names = sorted(nodes.keys() - resources - {""})  # the connection to a remote node is a resource
        if not host or len(names) != MAX_NAMES or keys.is_ambiguous(host):
            continue
        key = keys.shorten(host)
        is_own = {*map(keys.shorten, names)} & spelled.keys() <= {key}
        # A name that no peer knows comes from a wrong corosync.conf, such as that of the package.
        if is_own and store.rows(KNOWN_TO_PEERS, _list_spellings(store, keys, key), *names)[0].names == MAX_NAMES:
            yield from ((old, new, [key]) for old, new in permutations(names))
    folders = {row.id: row.path.lower().replace("!", "/").rpartition("/")[0] for row in store.sources}
    places: dict[str, set[str]] = defaultdict(set)
    for row in speakers:
        places[keys.shorten(row.host)].add(folders[row.source])
    for old, new in permutations(sorted(places), 2):
        if places[old] & places[new] and _is_one_machine(places[old] | places[new], old, new):
            yield spelled[old], spelled[new], [old, new]


def _is_one_machine(folders: set[str], *hosts: str) -> bool:
    """Return whether all these folders are named for the same one of some hosts."""
    named = (
        [bool(re.search(rf"(?<![a-z0-9]){re.escape(host)}(?![a-z0-9])", path)) for path in folders] for host in hosts
    )
    return any(map(all, named))


def _are_listed_together(store: Store, keys: HostKeys, old: str, new: str) -> bool:
    """Return whether a configuration has both nodes, as it does if one machine was cloned from the other."""
    listed = ({*map(keys.shorten, names)} for names in list_nodelists(store))
    return any({old.lower(), new.lower()} <= names for names in listed)


def _list_spellings(store: Store, keys: HostKeys, *hosts: str) -> list[str]:
    """Return the forms that the lines have of some shortened host names."""
    return sorted({row.host for row in count_events_by_host(store) if keys.shorten(row.host) in hosts})
