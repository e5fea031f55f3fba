"""Attribute files to nodes, by folders, by the host names in lines, and by configuration.

A host name counts as a node when a daemon of the cluster speaks under it.  Short and full names are one node
(`host_keys.py`).  The name of a folder wins over a host name that says nothing (`localhost`), or that several nodes
have.  The folder of a log server is no node.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Mapping
from functools import cache
from pathlib import PurePosixPath
from typing import NamedTuple

from pcmklog.bundle.files import BULK_PATH
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.rows import group_rows, make_row, sort_rows
from pcmklog.database.speakers import count_events_by_host
from pcmklog.database.store import IS_BULK
from pcmklog.ingest.files.locations import UNUSED_NOTES
from pcmklog.ingest.identity import header_hosts, renamed_hosts
from pcmklog.ingest.identity.backups import set_named_backups_aside, set_outranked_files_aside
from pcmklog.ingest.identity.host_keys import ADDRESS, CHAIN, HostKeys, find_namesakes, get_host_keys
from pcmklog.ingest.time.rotation import (
    estimate_base_years,
    find_rotations,
    infer_years_from_neighbours,
)
from pcmklog.store import Query, Row, Store
from pcmklog.words import NOBODY

# Folders that stand in every bundle and never name a node.
COMMON = frozenset(
    [
        "var",
        "log",
        "logs",
        "cluster",
        "corosync",
        "pacemaker",
        "heartbeat",
        "etc",
        "ha.d",
        "sos_commands",
        "sos_reports",
        "pengine",
        "pe-inputs",
        "cib",
        "crm",
        "cores",
        "openais",
        "rsyslog",
        "syslog",
        "journal",
        "systemd",
        "sysconfig",
        "default",
        "service.d",
        "uidgid.d",
        "pcmk",
        "lib",
        "lib64",
        "run",
        "proc",
        "sys",
        "usr",
        "opt",
        "tmp",
        "home",
        "root",
        "bundle",
        "bundles",
        "messages",
        "report",
        "reports",
        "blackbox",
        "trace",
        "old",
        "archive",
        "tar",
        "data",
        "files",
        "host",
        "hosts",
        "nodes",
        "node",
        "conf",
        "config",
        "configuration",
        "lrm",
        "qdevice",
        "bad",
        "good",
        "sample",
        "samples",
        "expected",
        "hacluster",
        "crmd",
        "stonith",
        "fence",
        "services",
        "boot.iso",
        "kernel",
    ]
)
EMPTY_HOSTS = frozenset({"", "localhost", "localhost.localdomain", "(none)", "linux", "host", "corosync", "last"})
ROOT = compile_lazily(
    r"(?:sosreport-(?P<sos>[A-Za-z0-9][\w.]*(?:-[A-Za-z][\w.]*|-\d{1,3}(?=-))*?)-\d{4,}|(?:scc|nts)_(?P<scc>[\w.-]+?)_\d{6})"
)
NODE_FILE = compile_lazily(
    r"(?:^|/)(?:cib\.xml|cib\.txt|corosync\.conf|sysinfo\.txt|messages|syslog|[\w.-]*\.log|[\w.-]+\.extract\.txt|ha-log\.txt|RUNNING|STOPPED|DC)$"
)
CLUSTER_FILE = compile_lazily(r"(?:^|[/!])(?:cib\.xml|(?:corosync|pacemaker)\.(?:conf|log))$")
MEMBER_SETTINGS = """
select distinct source, value as name from setting
where (file = 'corosync.conf' and regexp_matches(path, '^nodelist\\.node\\[\\d+\\]\\.name$'))
   or (file = 'cluster.conf' and regexp_matches(path, 'clusternode\\[\\d+\\]\\.name$'))
   or (file = 'cib.xml' and regexp_matches(path, '^node\\[\\d+\\]\\.uname$'))
order by source, name
"""
# Members that a status output names; guests and remote nodes are the host's and have no logs of a member.
# A member that it knows only by its id may be any of the others.
STATUS_NODES = Query(
    requires="snapshot",
    sql="""
select distinct name from (
  select name from snapshot_fact where subject = 'node' and action = '' union all select dc from snapshot
  union all select node from snapshot_fact where subject = 'attribute'
) where name <> '' and not regexp_full_match(name, 'node [0-9]+') order by name
""",
)
STATUS_HOSTS = Query("select source, host from snapshot where host is not null order by id", requires="snapshot")
# Hosts that only the system speaks for, but of which a cluster daemon tells, or whose lines are about such a daemon.
CONCERNED = """
with named as (
  select distinct lower(split_part(unnest([fields->>'node', fields->>'target']), '.', 1)) as name from raw_event
  where starts_with(kind, 'node.') or starts_with(kind, 'fencing.') or starts_with(kind, 'cpg.')
), spoken as (
  select r.host, bool_or(regexp_matches(r.text, 'corosync|pacemaker|dlm|cman|heartbeat|sbd|pve-')) as concerned
  from raw_event r join daemon d on d.name = r.daemon where d.family = 'system' and r.host <> '' group by r.host
)
select host from spoken where concerned or lower(split_part(host, '.', 1)) in (select name from named) order by host
"""
# A controller logs the results of its own executor's operations with the name of the node.
OWN_WORDS = """
select source, fields->>'node' as name, count(*) as n from raw_event
where daemon in ('crmd', 'pacemaker-controld') and coalesce(fields->>'node', '') <> ''
  and (starts_with(text, 'Result of ') or regexp_matches(text, '^(process_lrm_event: *)?Operation .*[(]node='))
group by all order by n desc, name, source
"""
SEEN_MEMBERS = """
select distinct source, fields->>'node' as name from raw_event
where kind in ('node.state', 'cpg.member') and (fields->>'node') <> '' order by all
"""
BULK_ROOTS = f"""
create temp table bulk_root as
select id, min(id) over (partition by string_split_regex(path, '{BULK_PATH.pattern}')[1]) as first
from source where {IS_BULK}
"""
"""For each bulk file, the first one of its sosreport."""


class NodeNames(NamedTuple):
    """The nodes, and which node each host or folder name stands for, and the folders of log servers."""

    nodes: tuple[str, ...]
    alias: dict[str, str]
    keys: HostKeys
    log_servers: frozenset[str]


def attribute_sources(store: Store) -> None:
    """Fill `source.node`, `setting.node`, `source.base_year` and the tables `rotation` and `node_alias`."""
    config_files = set_named_backups_aside(store)
    sources = sort_rows(store.sources, "id")
    asked = [row for row in store.rows(STATUS_HOSTS) if not _is_address(row.host)]
    ran = {row.source: row.host for row in asked}
    unknown = header_hosts.count_header_hosts(store)
    # Of a central log the owner is one who speaks for the cluster, not the busiest file server.
    members = group_rows((row for row in count_events_by_host(store) if row.member), "source")
    counted = unknown | {source: _count_hosts(rows) for source, rows in members.items()}
    busiest = {source: found.most_common(1)[0][0] for source, found in counted.items()}
    sources = [s._replace(host=host) if (host := busiest.get(s.id) or s.host or ran.get(s.id)) else s for s in sources]
    names = _collect_names(
        store, sources, [*(row.host for row in asked), *(host for found in unknown.values() for host in found)]
    )
    store.execute("create table node_alias (host varchar, node varchar)")
    store.insert("node_alias", {"host": [*names.alias], "node": [*names.alias.values()]})
    by_folder = _attribute_by_folders(sources, names)
    central = {s.id: s for s in sources if s.id not in by_folder and _is_below(s, names.log_servers)}
    sources_of_nodes = [s for s in sources if s.id not in central]
    by_folder |= _attribute_namesakes(store, [s for s in sources_of_nodes if s.id not in by_folder], names)
    owners: dict[int, str | None] = {s.id: by_folder.get(s.id) or _find_owner(s, names) for s in sources_of_nodes}
    owners |= {s.id: names.alias.get(s.host) for s in central.values()}
    if hidden := header_hosts.name_masked_nodes(store, [s for s in sources if s.id not in by_folder]):
        owners |= hidden
        hosts = {s.host for s in sources if s.id in hidden}
        store.execute("delete from node_alias where node in (select unnest(?::varchar[]))", [*hosts])
    owners |= _name_unnamed_logs(store, sources, owners)
    _note_foreign(store, {*by_folder})
    _update_sources(store, "node", {**owners, **_attribute_by_neighbours(sources_of_nodes, owners)})
    _attribute_bulk_files(store, names)
    _update_sources(store, "base_year", estimate_base_years(sources) | infer_years_from_neighbours(store))
    store.add("rotation", find_rotations(sources))
    store.execute(
        Query("update setting set node = source.node from source where source.id = setting.source", "setting")
    )
    set_outranked_files_aside(store, config_files)
    store.execute(
        Query(
            "update config_error set node = source.node from source where source.id = config_error.source",
            requires="config_error",
        )
    )


def _attribute_bulk_files(store: Store, names: NodeNames) -> None:
    """Give the bulk files of each sosreport the node of the first one."""
    if not store.has_bulk_files:
        return
    store.execute(BULK_ROOTS)
    firsts = store.rows("from source where id in (select first from bulk_root)")
    by_folder = _attribute_by_folders(firsts, names)
    _update_sources(store, "node", {row.id: by_folder.get(row.id) or _find_owner(row, names) for row in firsts})
    store.execute(
        "update source set node = s.node from bulk_root b join source s on s.id = b.first where b.id = source.id"
    )
    store.drop("bulk_root")


def _name_unnamed_logs(store: Store, sources: list[Row], owners: Mapping[int, str | None]) -> dict[int, str]:
    """Return the logs of a node that no host and no folder names: they are one node's if each is another log.

    It has the name that its controller uses for it, if there is one.
    """
    if any(owner and owner.lower() not in EMPTY_HOSTS for owner in owners.values()):
        return {}
    logs = [source for source in sources if source.role == "log"]
    kinds = {re.split(r"[.-]", PurePosixPath(source.path).name)[0] for source in logs}
    own = _count_hosts(make_row(host=row.name.partition(".")[0], n=row.n) for row in store.rows(OWN_WORDS))
    name = min(own, key=lambda host: (-own[host], host), default=NOBODY)
    return {source.id: name for source in logs if owners[source.id] or len(kinds) == len(logs)}


def _update_sources(store: Store, column: str, values: Mapping[int, object]) -> None:
    known = {key: value for key, value in values.items() if value is not None}
    if not known:
        return
    kind = "integer" if column == "base_year" else "varchar"
    store.execute(
        f"update source set {column} = k.value "
        f"from (select unnest(?::integer[]) as id, unnest(?::{kind}[]) as value) k where k.id = source.id",
        [*known], [*known.values()],
    )  # fmt: skip


def _count_hosts(rows: Iterable[Row]) -> Counter[str]:
    hosts: Counter[str] = Counter()
    for row in rows:
        hosts[row.host] += row.n
    return hosts


def _note_foreign(store: Store, named: set[int]) -> None:
    """Hosts beside nodes in one log, all of whose lines are the system's; not those of a source that a folder names."""
    alias = dict(store.table("node_alias"))
    shared = {row.source for row in count_events_by_host(store) if row.host in alias} - named
    found = [
        make_row(source=source, host=host)
        for (source, host), rows in group_rows(count_events_by_host(store), "source", "host").items()
        if source in shared
        and host not in alias
        and host.lower() not in EMPTY_HOSTS
        and not get_host_keys(store).is_ambiguous(host)
        and all(row.family == "system" for row in rows)
    ]
    store.execute("create table foreign_host (source integer, host varchar)")
    store.add("foreign_host", found)


def _collect_names(store: Store, sources: list[Row], ran: Iterable[str]) -> NodeNames:
    named = [row for row in count_events_by_host(store) if row.host.lower() not in EMPTY_HOSTS]
    counted = _count_hosts(row for row in named if row.member or row.agent)
    hosts = sorted(counted, key=lambda host: (-counted[host], host))
    if hosts and any(row.host not in counted for row in named):
        hosts += [row.host for row in store.rows(CONCERNED) if row.host.lower() not in EMPTY_HOSTS]
    hosts += [host for host in ran if host.lower() not in EMPTY_HOSTS]
    listed = store.rows(Query(MEMBER_SETTINGS, requires="setting"))
    configured = [*dict.fromkeys(row.name for row in listed)]
    shown = [row.name for row in store.rows(STATUS_NODES) if not _is_address(row.name)]
    lists = _group_names(listed) or _list_seen_together(store, sources, hosts)
    keys = HostKeys(find_namesakes([*lists, shown]))
    shorten, members = keys.shorten, [*configured, *shown, *sorted(keys.namesakes)]
    known = {shorten(name) for name in (*hosts, *members)}
    folders = _list_node_folders(sources, known, keys)
    log_servers = _find_log_servers(store, sources, folders, known, keys)
    folders = [folder for folder in folders if folder not in log_servers and not keys.is_ambiguous(folder)]
    hosts = [host for host in hosts if not keys.is_ambiguous(host)]
    members = [name for name in members if not keys.is_ambiguous(name)]
    preferred: dict[str, str] = {}
    for name in (*configured, *sorted(keys.namesakes)):
        preferred.setdefault(shorten(name), name)
    for name in (*members, *folders, *hosts):
        host = CHAIN.sub("", name)
        preferred.setdefault(shorten(name), host if _is_address(host) else host.partition(".")[0])
    speaking = {shorten(host) for host in hosts}
    for host, name in renamed_hosts.find_renamed_hosts(store, keys).items():
        if shorten(host) in speaking and shorten(name) not in speaking and not keys.is_ambiguous(name):
            preferred[shorten(host)] = preferred.setdefault(shorten(name), name)
    for old, new, host, _ in renamed_hosts.find_renamed_nodes(store, keys):
        preferred[shorten(old)] = preferred[host] = preferred.setdefault(shorten(new), new)
        members += old, new
    alias = {name: preferred[shorten(name)] for name in (*members, *folders, *hosts)}
    alias |= {shorten(name): node for name, node in alias.items()}
    nodes = dict.fromkeys(alias[name] for name in (*folders, *hosts))
    return NodeNames(tuple(sorted(nodes)), alias, keys, log_servers)


def _group_names(rows: Iterable[Row]) -> list[list[str]]:
    return [[row.name for row in own] for own in group_rows(rows, "source").values()]


def _list_seen_together(store: Store, sources: list[Row], hosts: list[str]) -> list[list[str]]:
    """Return lists of different nodes: those that hosts report for, the members in a log, and hosts with a folder."""
    reported = renamed_hosts.list_own_names(store)
    folders = {name for source in sources if source.role == "log" for name in PurePosixPath(source.path).parts[:-1]}
    if not find_namesakes([hosts, folders]):
        return [reported]
    with_folder = [host for host in hosts if any(_is_below(source, {host}) for source in sources)]
    return [reported, *_group_names(store.rows(SEEN_MEMBERS)), with_folder]


def _is_address(name: str) -> bool:
    return ADDRESS.fullmatch(name) is not None


def _find_log_servers(
    store: Store, sources: list[Row], folders: list[str], known: set[str], keys: HostKeys
) -> frozenset[str]:
    """Return the folders whose name the cluster does not know, and in which only other nodes speak for it.

    The lines of a single node without a folder of its own may be those of this machine under another name.
    """
    with_folder = {keys.shorten(folder) for folder in folders}
    found = set()
    for folder in (folder for folder in folders if keys.shorten(folder) not in known):
        inside = {s.id: s.path for s in sources if _is_below(s, {folder})}
        rows = [row for row in count_events_by_host(store) if row.source in inside]
        speakers = {keys.shorten(row.host) for row in rows if row.member or keys.shorten(row.host) in known}
        has_others = len(speakers) > 1 or bool(speakers & with_folder)
        if has_others and speakers <= known and not any(map(CLUSTER_FILE.search, inside.values())):
            found.add(folder)
    return frozenset(found)


def _is_below(source: Row, folders: Collection[str]) -> bool:
    """Return whether a source lies in a folder, or in the report of a collector, with one of these names."""
    parts = source.path.replace("!", "/").split("/")[:-1] if folders else ()
    return any(part in folders or _parse_root(part) in folders for part in parts)


def _list_node_folders(sources: list[Row], known: set[str], keys: HostKeys) -> list[str]:
    """Return the folders that hosts or configuration name as nodes, and their siblings with files of a node."""
    parents: dict[str, Counter[str]] = defaultdict(Counter)
    for source in sources:
        path = source.path.replace("!", "/")
        if source.role == "log" or (NODE_FILE.match(path.rpartition("/")[2]) and source.note not in UNUSED_NOTES):
            parts = PurePosixPath(path).parts
            for depth, part in enumerate(parts[:-1]):
                parents["/".join(parts[:depth])][part] += 1
    found: list[str] = []
    for children in parents.values():
        if any(keys.shorten(child) in known for child in children):
            found.extend(child for child in children if _is_plausible_node(child) or child.lower() in keys.namesakes)
        found.extend(match for child in children if (match := _parse_root(child)))
    return list(dict.fromkeys(found))


def _is_plausible_node(folder: str) -> bool:
    return (
        folder.lower() not in COMMON
        and not folder.startswith((".", "sos"))
        and "." not in folder.removesuffix(".local")[-4:]
    )


def _parse_root(folder: str) -> str | None:
    match = ROOT.match(folder)
    return (match["sos"] or match["scc"]) if match else None


def _attribute_by_folders(sources: list[Row], names: NodeNames) -> dict[int, str]:
    """Return for each source the node that its deepest folder names, if any does."""

    @cache
    def name_node(part: str) -> str | None:
        short = names.keys.shorten(part)
        is_name = _is_plausible_node(part) or short in names.keys.namesakes
        name = names.alias.get(part) or names.alias.get(short) if is_name else None
        return name or names.alias.get(_parse_root(part) or "")

    @cache
    def find_deepest(folder: str) -> str | None:
        return next(filter(None, map(name_node, reversed(folder.split("/")))), None)

    return {s.id: node for s in sources if (node := find_deepest(s.path.replace("!", "/").rpartition("/")[0]))}


def _attribute_namesakes(store: Store, sources: list[Row], names: NodeNames) -> dict[int, str]:
    """Return the nodes of files whose folders and lines may lack the domain that tells the nodes apart.

    A controller reports its results under the full name, and the files around its log are of the same node.
    """
    if not names.keys.namesakes or not sources:
        return {}
    reported = group_rows(store.rows(OWN_WORDS), "source")
    spoken = group_rows(count_events_by_host(store), "source")
    whose: dict[str, set[str]] = defaultdict(set)
    for source in sources:
        said = (*(row.name for row in reported.get(source.id, ())), *(row.host for row in spoken.get(source.id, ())))
        for folder in (source.path, *_list_parents(source)):
            whose[folder].update(names.alias[name] for name in said if name in names.alias)
    found = {}
    for source in sources:
        near = next(filter(None, (whose[folder] for folder in (source.path, *_list_parents(source)))), set())
        if len(near) == 1:
            found[source.id] = next(iter(near))
    return found


def _find_owner(source: Row, names: NodeNames) -> str | None:
    """Return the node of a source that no folder names, such as the host that dominates its lines."""
    if source.host and source.host in names.alias:
        return names.alias[source.host]
    if len(names.nodes) == 1:
        return names.nodes[0]
    if source.role != "log":
        return None
    parts = PurePosixPath(source.path.replace("!", "/")).parts
    own = [part for part in parts[:-1] if _is_plausible_node(part)]
    if len(own) > 1 or (own and not names.nodes):
        return own[-1]
    return names.alias.get(source.host, source.host) or None


def _attribute_by_neighbours(sources: list[Row], owners: Mapping[int, str | None]) -> dict[int, str]:
    """Configuration that nothing names is that of the node whose logs, and no other's, stand nearest above it.

    So it is in the archives that a collector made on each node, when their folders bear no names of nodes.
    """
    whose: dict[str, set[str]] = defaultdict(set)
    for source in sources:
        owner = owners[source.id]
        if owner is not None and source.role == "log":
            for folder in _list_parents(source):
                whose[folder].add(owner)
    found: dict[int, str] = {}
    for source in sources:
        if owners[source.id] is None and source.role == "config":
            near = next((whose[folder] for folder in _list_parents(source) if folder in whose), set())
            if len(near) == 1:
                found[source.id] = next(iter(near))
    return found


def _list_parents(source: Row) -> list[str]:
    """Return the folders and archives that hold a source, the nearest first."""
    return [str(folder) for folder in PurePosixPath(source.path.replace("!", "/")).parents]
