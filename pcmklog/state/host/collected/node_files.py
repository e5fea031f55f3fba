"""The copies that a bundle has of the files of its nodes, by their paths there."""

from collections.abc import Mapping

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.store import Row, Store, once

STORED = compile_lazily(r"(?:^|[/!])((?:etc|usr|opt|srv|var/spool/cron)/[^!]+)$")
"""Files that somebody put on a node, unlike logs, state and the output of commands."""
NO_SETTING = compile_lazily(
    r"/logs?/|[._]log(?:[.-]\w+)*$|/\.?[^/]*(?:\.lock|\.cache|\.pid|~|-)$|/(?:sos_commands|crm_report)/"
)


@once
def map_node_files(store: Store) -> Mapping[str, Mapping[str, Row]]:
    """Return the source of each file by its path and its node."""
    copies: dict[str, dict[str, Row]] = {}
    for row in store.find_sources(STORED):
        if row.node and row.role != "log" and (found := STORED.search(row.path)) and not NO_SETTING.search(found[1]):
            copies.setdefault(f"/{found[1]}", {}).setdefault(row.node, row)
    return copies
