"""The configuration of all nodes side by side: what one has and another has not, or has otherwise."""

from __future__ import annotations

from pcmklog.model import Section
from pcmklog.store import Query, Store

MOST = 400  # values; those that differ stand first
# What is configured, and what is installed.  Of the CIB the options of the cluster: its resources are no setting of a
# node.  Passwords are shown to nobody.
TOLD = r"""
(
  file in ('corosync.conf', 'cluster.conf', 'packages', 'pacemaker.env')
  or (file = 'cib.xml' and regexp_matches(path, '^(property\..*|cib\.validate-with|cib\.crm_feature_set)$'))
) and not regexp_matches(lower(path), 'passw|secret|authkey')
"""
SETTINGS = Query(
    requires="setting",
    sql=f"""
select file, path, coalesce(node, '') as node, value from setting where {TOLD}
order by list_position(['packages', 'corosync.conf', 'cluster.conf', 'pacemaker.env', 'cib.xml'], file), path, 3,
  source, line
""",
)


def list_settings(store: Store) -> list[Section]:
    """Return the report key `settings`: each setting with its value on every node, and whether they differ.

    The node `""` stands for a file of the whole cluster.
    """
    having: dict[str, set[str]] = {}
    values: dict[tuple[str, str], dict[str, str]] = {}
    for row in store.rows(SETTINGS):
        having.setdefault(row.file, set()).add(row.node)
        values.setdefault((row.file, row.path), {}).setdefault(row.node, row.value)  # of two equal files the first
    found = [
        {"file": file, "path": path, "values": own, "differs": len({*own.values()}) > 1 or len(own) < len(having[file])}
        for (file, path), own in values.items()
    ]
    if len(found) > MOST:
        kept = {id(row) for row in sorted(found, key=lambda row: not row["differs"])[:MOST]}
        found = [row for row in found if id(row) in kept]
    return found
