"""Find machines with two names: `ip-10-0-0-7` in a line's header may be the node `shop1`, or `test2` became `doc2`.

The controller of a node reports what the executor of the node ran.  It does the same for remote nodes, whose connection
it has, but their own executors run the operations.

A node id or an address proves no rename, because a new machine often gets those of the one that it replaces.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from itertools import permutations
from typing import NamedTuple

from pcmklog.database.rows import group_rows
from pcmklog.database.speakers import count_events_by_host
from pcmklog.model import Line
from pcmklog.store import Row, Store, once

REPORTED = r"""
select distinct host, regexp_extract(text, 'operation for (\S+ on [^\s.:]+)', 1) as operation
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
  lower(split_part(fields->>'node', '.', 1)) as name
from raw_event where lower(split_part(host, '.', 1)) in (select unnest(?::varchar[])) and local is not null and (
  kind in ('corosync.started', 'pacemakerd.started', 'cpg.member', 'node.shutdown_scheduled')
  or starts_with(text, 'Result of ') or (kind = 'node.state' and (fields->>'state') = 'member')
  or (kind = 'attrd.set' and (fields->>'name') = 'shutdown' and (fields->>'new') similar to '[1-9][0-9]+')
)
order by source, line
"""
KNOWN_TO_PEERS = """
select count(distinct fields->>'node') as names from raw_event
where lower(split_part(host, '.', 1)) not in (?, '') and (fields->>'node') in (?, ?)
"""
MAX_NAMES = 2  # of one machine; more are those of a central log, or of remote nodes


class NodeRename(NamedTuple):
    """A machine that ran as one node, and since a `startup` as another; `host` is its name in the later lines."""

    old: str
    new: str
    host: str
    startup: Line


def find_renamed_hosts(store: Store) -> dict[str, str]:
    """Return the name in the cluster of each host that has another one there."""
    found = {}
    for host, nodes in _map_reported(store).items():
        (node, resources), *others = nodes.items()
        if node and not others and node.lower() != _shorten(host) and store.one(RAN, resources, host):
            found[host] = node
    return found


@once
def find_renamed_nodes(store: Store) -> list[NodeRename]:
    """Return the machines whose cluster software was started again under another node name."""
    found = []
    for old, new, hosts in _list_candidates(store):
        if not _are_listed_together(store, old, new):
            startup = find_renaming_startup(store.rows(COURSE, hosts), old.lower(), new.lower())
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
def _map_reported(store: Store) -> Mapping[str, Mapping[str, list[str]]]:
    """Return the resources whose operations each host reported, by their node."""
    reported: dict[str, dict[str, list[str]]] = defaultdict(lambda: defaultdict(list))
    for row in store.rows(REPORTED):
        resource, _, node = row.operation.partition(" on ")
        reported[row.host][node].append(resource)
    return reported


def _list_candidates(store: Store) -> Iterator[tuple[str, str, list[str]]]:
    """Yield in either order two names that one machine may have had, with its host names."""
    speakers = [row for row in count_events_by_host(store) if row.member]
    spelled = {_shorten(row.host): row.host.partition(".")[0] for row in speakers}
    reported = _map_reported(store)
    resources = {name for nodes in reported.values() for own in nodes.values() for name in own}
    for host, nodes in reported.items():
        names = sorted(nodes.keys() - resources - {""})  # the connection to a remote node is a resource
        is_own = host and len(names) == MAX_NAMES and {*map(_shorten, names)} & spelled.keys() <= {_shorten(host)}
        # A name that no peer knows comes from a wrong corosync.conf, such as that of the package.
        if is_own and store.rows(KNOWN_TO_PEERS, _shorten(host), *names)[0].names == MAX_NAMES:
            yield from ((old, new, [_shorten(host)]) for old, new in permutations(names))
    folders = {row.id: row.path.lower().replace("!", "/").rpartition("/")[0] for row in store.sources}
    places: dict[str, set[str]] = defaultdict(set)
    for row in speakers:
        places[_shorten(row.host)].add(folders[row.source])
    for old, new in permutations(sorted(places), 2):
        if places[old] & places[new] and _is_one_machine(places[old] | places[new], old, new):
            yield spelled[old], spelled[new], [old, new]


def _is_one_machine(folders: set[str], *hosts: str) -> bool:
    """Return whether all these folders are named for the same one of some hosts."""
    named = (
        [bool(re.search(rf"(?<![a-z0-9]){re.escape(host)}(?![a-z0-9])", path)) for path in folders] for host in hosts
    )
    return any(map(all, named))


def _are_listed_together(store: Store, old: str, new: str) -> bool:
    """Return whether a configuration has both nodes, as it does if one machine was cloned from the other."""
    files = group_rows((*store.settings("corosync.conf"), *store.settings("cluster.conf")), "source").values()
    listed = ({_shorten(row.value or "") for row in rows if row.path.endswith("].name")} for rows in files)
    return any({old.lower(), new.lower()} <= names for names in listed)


def _shorten(host: str) -> str:
    return host.partition(".")[0].lower()
