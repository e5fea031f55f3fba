"""Corosync could not load a service engine and runs without it.

## What it finds
`Service failed to load '<name>'` of Corosync 1.x and `Service engine '<name>' failed to load for reason ...` of later
releases. For `pacemaker` the same line appears if the plugin is not installed and if it does not support the
configured `ver:`. Engines for quorum are QRM505.

## Why it matters
The node is a member with a vote, but it runs no resources. A pacemakerd that is started later finds no plugin, and
its daemons fail.

## What to do
1. [asks] Check `ver:` in the service block of corosync.conf on <node>: only 0 and 1 exist, 1 since Pacemaker 1.1.3.
2. [asks] Check that the plugin is installed, for the same architecture as Corosync:
   @list-files files='/usr/libexec/lcrso/pacemaker.lcrso /usr/lib*/lcrso/pacemaker.lcrso'
   @list-packages
3. @goal node-restarted when='Once the cause is removed'
4. [changes] RHEL 6 supports CMAN only. Pacemaker 2 and later have no plugin: use Corosync 2 or later.
"""

from collections.abc import Iterator

from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.state.config import config_files
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock

FAILED = Query(
    requires="corosync.engine_failed",
    sql="""
select id, ts, node, fields->>'name' as name, fields->>'reason' as reason from event
where kind = 'corosync.engine_failed' and coalesce(fields->>'name', '') not like '%quorum%'
order by ts nulls first, id
""",
)


@rule("VER308", "plugin-load-failed", "critical", reads=("corosync.engine_failed", "corosync.engine_loaded"))
def plugin_load_failed(store: Store) -> Iterator[Finding]:
    """Report service engines that Corosync was configured to load and could not."""
    configured = config_files.read_files(store, "corosync.conf")
    for row in store.rows(FAILED):
        block = _block(configured, row)
        ver = block[1] if block else ""
        is_unknown_version = row.name == "pacemaker" and ver not in ("", "0", "1")
        asked = f" The configuration has ver: {ver}, which does not exist." if is_unknown_version else ""
        reason = f": {row.reason}" if row.reason else ""
        yield Finding(
            row.node,
            f"Corosync on {row.node} could not load the service engine '{row.name}' at {clock(row.ts)}{reason}.{asked}",
            at=row.ts,
            evidence=(row.id, *(block[0] if block else ())),
            variant="wrong-ver" if asked else "not-installed" if row.name == "pacemaker" else "",
            extra={"stack": _choose_stack(store, row.node, ver)} if row.name == "pacemaker" else {},
        )


def _choose_stack(store: Store, node: str | None, ver: str) -> str:
    """Return the stack that a node runs after the repair: that of its valid `ver:`, or else that of the other nodes."""
    if ver in ("0", "1"):
        return f"plugin-v{ver}"
    others = {row.stack for row in store.table("node") if row.name != node and row.stack}
    return "plugin-v0" if others == {"plugin-v0"} else "plugin-v1"


def _block(files: list[config_files.ConfigFile], failed: Row) -> tuple[tuple[Line, ...], str] | None:
    for file in files:
        if file.node in (failed.node, None):
            for section, name, ver in config_files.list_services(file):
                if name == failed.name:
                    return tuple(file.locate(f"{section}.ver", f"{section}.name")), ver
    return None
