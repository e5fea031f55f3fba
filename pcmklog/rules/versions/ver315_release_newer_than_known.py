"""A node ran a release that is newer than this version of pcmklog supports.

## What it finds
A Pacemaker or Corosync whose release is newer than the newest one that the message catalogue was compared with. The
log is analysed all the same; messages that the new release has changed are not recognised.

## Why it matters
Findings may be missing, and a step of a startup may seem not to be logged.

## What to do
1. Update pcmklog:
   @upgrade-pcmklog
2. [asks] Check the errors that were not recognised in the report.
3. [reads] If messages are still missing, add them in a folder of your own:
   @analyze-with-messages
"""

from collections.abc import Iterator

from pcmklog.database.rows import add_columns, group_rows, sort_rows
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.store import Store
from pcmklog.words import listing, version_key

KNOWN = {"pacemaker": (3, 0), "corosync": (3, 1)}
NAMES = {"pacemaker": "Pacemaker", "corosync": "Corosync"}


@rule("VER315", "release-newer-than-known", "info", reads=("pacemakerd.started", "corosync.started"))
def release_newer_than_known(store: Store) -> Iterator[Finding]:
    """Report each release of Pacemaker or Corosync that is newer than pcmklog knows."""
    told = (row for row in store.table("release") if row.product in KNOWN and None not in (row.exact, row.event))
    for same in group_rows(sort_rows(told, "product", "exact", "node"), "product", "exact").values():
        row = add_columns(same[0], nodes=[one.node for one in same], events=[one.event for one in same])
        known = KNOWN[row.product]
        if version_key(row.exact)[:2] > known:
            yield Finding(
                row.nodes[0] if len(row.nodes) == 1 else None,
                f"{NAMES[row.product]} {row.exact} on {listing(row.nodes)} is newer than {known[0]}.{known[1]}, "
                "the latest version that pcmklog supports.",
                evidence=tuple(row.events),
                nodes=tuple(row.nodes),
            )
