"""Give each node one name in the fields of all events: `db2.example.com` and `"db2"` are the node db2."""

import re
from collections import defaultdict

from pcmklog.ingest.identity.host_keys import get_host_keys
from pcmklog.ingest.identity.renamed_hosts import NodeRename, find_renamed_nodes, list_nodelists
from pcmklog.ingest.identity.wrong_names import find_misnamed_runs
from pcmklog.store import Store

# Fields whose value is a node; others, such as what a configuration expects, are kept as they were written.
NODE_FIELDS = "node|target|origin|peer|dc|owner|executor"
POSSIBLE_NODE_FIELDS = f"{NODE_FIELDS}|device|sender|client|from|to|by"
"""Fields that may name a node or something else: there the name has to be one of a known node."""
WRITTEN = r"""
select distinct unnest(regexp_extract_all(
  fields, '"(?:' || ? || ')": ?"(\\"[\w.-]+\\"|[A-Za-z][\w-]*\.[A-Za-z][\w.-]*)"', 1
)) as name
from event where contains(fields, '.') or contains(fields, '\"')
order by name
"""
KNOWN = "select host, node from node_alias order by host"
REPLACE = r"""
update event set fields = regexp_replace(fields, '"(' || ? || ')": ?"' || ? || '"', '"\1": "' || ? || '"', 'g')
where contains(fields, ?)
"""
FORMER_NAME = "renamed_from"
"""The field with the old name, in the event of a node's first startup under a new one."""
STARTUP = "select event from witness where source = ? and line = ?"
MARK = "update event set fields = json_merge_patch(coalesce(fields, '{}'), json_object(?, ?)) where id = ?"
# Once a node knows the new name, the old one is an entry that was left behind, and no longer the machine.
BEFORE_RENAME = """
and id < coalesce((select min(n.id) from event n where n.node = event.node and (n.fields->>'node') = ?), ?)
"""
WRONG_NAME = "wrong_name"
"""The field with the name that a host used by mistake, in the startup event of that run."""
# A client of the fencer is written as `pacemaker-controld.65@node1`.
REPLACE_IN_CLIENT = """
update event set fields = replace(fields, '@' || ? || '"', '@' || ? || '"') where contains(fields, '@')
"""
IN_RUN = "and node = ? and id >= ? and id < coalesce(?::bigint, id + 1)"
IS_ACTIVE = """
select 1 from event where node = ? or (
  (fields->>'node') = ? and (kind = 'cpg.member' or (kind = 'node.state' and (fields->>'state') = 'member'))
) limit 1
"""
MAX_NAMES = 500  # names; a cluster has some dozen


def normalize_node_names(store: Store) -> None:
    """Give each node the name that it has in the table `node_alias`, or its own without the domain."""
    known = {row.host: row.node for row in store.rows(KNOWN)}
    for rename in find_renamed_nodes(store, get_host_keys(store)):
        _apply_rename(store, rename, known.get(rename.new, rename.new))
    for row in store.rows(WRITTEN, POSSIBLE_NODE_FIELDS)[:MAX_NAMES]:
        plain = row.name.replace('\\"', "")
        short = plain.partition(".")[0]
        node = known.get(plain) or known.get(get_host_keys(store).shorten(plain))
        if node != row.name:
            fields = POSSIBLE_NODE_FIELDS if node else NODE_FIELDS
            store.execute(REPLACE, fields, re.escape(row.name), node or short, row.name)
    _correct_wrong_names(store, known)


def _correct_wrong_names(store: Store, known: dict[str, str]) -> None:
    """Give a host the events that it logged under a wrong name.  The name is no node, unless a real one has it."""
    hosts_by_name: dict[str, set[str]] = defaultdict(set)
    for run, name in find_misnamed_runs(store, known):
        values = f"{POSSIBLE_NODE_FIELDS}|source|where", re.escape(name), run.node, name
        in_run = run.node, run.startup, run.next_startup
        store.execute(REPLACE + IN_RUN, *values, *in_run)
        store.execute(REPLACE_IN_CLIENT + IN_RUN, name, run.node, *in_run)
        store.execute(MARK, WRONG_NAME, name, run.startup)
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
    if startup := store.one(STARTUP, *rename.startup):
        values = f"{POSSIBLE_NODE_FIELDS}|source", re.escape(rename.old), name, rename.old, rename.new, startup.event
        store.execute(REPLACE + BEFORE_RENAME, *values)
        store.execute(MARK, FORMER_NAME, rename.old, startup.event)
