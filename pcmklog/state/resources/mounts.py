"""Resources that cannot be stopped while something uses them: file systems and volume groups."""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.software.facts import STORAGE, list_agents
from pcmklog.store import Store, once

BUSY = compile_lazily(r"(?i)\bbusy\b|\bin use\b|u(?:n)?mount|filesystem|volume group")
MOUNT_NAME = compile_lazily(r"(?i)(?:^|[_.-])(?:fs|vg|lv|lvm|mnt)(?:\d*$|[_.\d-])|filesystem|mount|lvm|_?fs\d*$")
MOUNTS = """
select name from snapshot_fact where subject = 'resource' and list_contains($1, split_part(action, ':', -1))
union select fields->>'rsc' from event
where kind = 'agent.complained' and list_contains($1, fields->>'agent')
union select i.value from setting i join setting d on d.source = i.source and i.file = 'cib.xml'
  and ends_with(i.path, '.id') and d.path = replace(i.path, '.id', '.param.directory')
"""


@once
def _list_mounts(store: Store) -> frozenset[str]:
    return frozenset(row.name for row in store.rows(MOUNTS, list_agents(*STORAGE)) if row.name)


def can_be_busy(store: Store, resource: str, reason: str) -> bool:
    """Return whether processes that use a resource can keep it from stopping; without its agent, go by its name."""
    return bool(BUSY.search(reason) or MOUNT_NAME.search(resource)) or resource in _list_mounts(store)
