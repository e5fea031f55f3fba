"""Set aside the files that are in a doubtful place and do not mention the cluster of the other files.

An example is the status output of a test cluster that an administrator saved in a home directory.  Such a file stays
in the store as plain text, so it can still be shown and searched.
"""

import re
from collections.abc import Collection

from pcmklog.ingest.files.locations import FOREIGN_NOTE, find_sosreport_roots, is_in_doubtful_place
from pcmklog.model import STATUS_FORMAT, Note
from pcmklog.store import Row, Store

FOREIGN = "It was not used, because it is in an unusual place and does not describe the nodes of this cluster."
SEARCHED_LINES = 2000
WORD = re.compile(r"[\w-]+")
RECOGNISED = "select id, path, role from source where role in ('log', 'config') or format = ? order by id"
SOS_COMMANDS = "select path from source where contains(path, 'sos_commands/')"
# The host names of the machines, and the members that the cluster's configuration lists.
NAMES = r"""
select r.source, r.host as name, 'speaker' as origin from raw_event r join daemon d on d.name = r.daemon
where d.family <> 'system' and r.host not in ('', 'localhost') group by all
union all
select source, value, case file when 'hostname' then 'host' else 'member' end from setting
where (file = 'hostname' and path = 'hostname')
   or (file = 'corosync.conf' and regexp_matches(path, '^nodelist\.node\[\d+\]\.name$'))
   or (file = 'cluster.conf' and regexp_matches(path, 'clusternode\[\d+\]\.name$'))
   or (file = 'cib.xml' and regexp_matches(path, '^node\[\d+\]\.uname$'))
"""
CLUSTER_SETTINGS = "select distinct source from setting where file in ('corosync.conf', 'cluster.conf', 'cib.xml')"
MAKE_TEXT = """
update source set role = 'text', format = null, host = null, parsed = 0, continued = 0, unknown = 0, note = ?,
  first_year = null, first_local = null, first_zone = null, last_year = null, last_local = null, last_zone = null
where id in (select unnest(?::integer[]))
"""


def set_foreign_files_aside(store: Store, named_paths: Collection[str]) -> None:
    """Turn the files of other clusters into plain text, except those that the user named."""
    roots = find_sosreport_roots(row.path for row in store.rows(SOS_COMMANDS))
    recognised = store.rows(RECOGNISED, STATUS_FORMAT)
    doubtful = [row for row in recognised if row.path not in named_paths and is_in_doubtful_place(row.path, roots)]
    if not doubtful:
        return
    foreign = _select_foreign(store, doubtful)
    if not foreign:
        return
    ids = [source.id for source in foreign]
    for table in ("raw_event", "setting", "config_error"):
        store.execute(f"delete from {table} where source in (select unnest(?::integer[]))", ids)  # noqa: S608
    store.execute(MAKE_TEXT, FOREIGN_NOTE, ids)
    store.add_notes(Note("", source.path, FOREIGN) for source in foreign)


def _select_foreign(store: Store, doubtful: list[Row]) -> list[Row]:
    """Return the doubtful files that describe some cluster, but not the cluster of the other files."""
    doubtful_ids = {source.id for source in doubtful}
    names = store.rows(NAMES)
    trusted = [row for row in names if row.source not in doubtful_ids]
    if all(row.origin == "host" for row in trusted):  # the other files show no cluster, as on a log server
        return []
    hosts = {_shorten(row.name) for row in trusted if row.origin != "member"}
    members = {_shorten(row.name) for row in trusted}
    configurations = {row.source for row in store.rows(CLUSTER_SETTINGS)}
    foreign = []
    for source in doubtful:
        if source.role == "log":
            speakers = {_shorten(row.name) for row in names if row.source == source.id and row.origin == "speaker"}
            is_foreign = bool(speakers) and speakers.isdisjoint(members)
        elif source.role == "text" or source.id in configurations:
            words = {*WORD.findall("\n".join(store.raw_lines(source.id, 1, SEARCHED_LINES)).lower())}
            # One member alone proves little, because examples and default files have names such as `node1`.
            is_foreign = words.isdisjoint(hosts) and len(words & members) < min(2, len(members))
        else:
            is_foreign = False
        if is_foreign:
            foreign.append(source)
    return foreign


def _shorten(name: str) -> str:
    return name.partition(".")[0].lower()
