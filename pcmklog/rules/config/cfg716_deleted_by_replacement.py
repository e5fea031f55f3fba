"""A replacement of the whole configuration deleted running resources.

## What it finds
Resources that were stopped because `pcs cluster cib-push`, `cibadmin --replace`, `crm configure load replace` or the
commit of a shadow CIB brought a configuration without them, while no logged command of the hour before deleted them by
name. It is a warning if they have been started again.

## Why it matters
Such a command drops all that was configured since its file was saved. The cluster stops the missing resources as
orphans, and its status shows no failure.

## What to do
1. Unless they were meant to go, restore <deleted>. Load the configuration from before the command:
   @extract-configuration file=<file> on=<holder>
   @replace-configuration on=<holder>
2. [changes] Make the change that was intended once more, on a fresh copy of the CIB.
"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import PurePosixPath

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.placement.history import SCHEDULER_INPUT, find_input, load_cib
from pcmklog.state.unexplained import Deletion, find_unnamed_deletions
from pcmklog.store import Store
from pcmklog.words import clock, listing

INPUT_FOLDER = "/var/lib/pacemaker/pengine"


@rule("CFG716", "deleted-by-replacement", "error")
def deleted_by_replacement(store: Store) -> Iterator[Finding]:
    """Report each command that did so."""
    for deletion in find_unnamed_deletions(store):
        command, rows = deletion
        names = listing(dict.fromkeys(row.resource for row in rows))
        backup, is_back = _find_backup(store, deletion), all(row.ended is not None for row in rows)
        yield Finding(
            command.node,
            f"The configuration was replaced at {clock(command.ts)} by one without {names}, which the cluster then "
            "stopped.",
            at=command.ts,
            until=max(row.began for row in rows),
            evidence=(command.proof, *filter(None, (row.began_event for row in rows))),
            severity="warning" if is_back else None,
            variant="deleted-and-back" if is_back else "deleted" if backup else "deleted-without-input",
            extra={"deleted": names, "command": command.text, "time": clock(command.ts), **backup},
            resources=tuple(dict.fromkeys(row.resource for row in rows)),
        )


def _find_backup(store: Store, deletion: Deletion) -> dict[str, str]:
    """Return the file and node of the last scheduler input before the command, if that has all the resources."""
    found = find_input(store, deletion.command.ts)
    cib = load_cib(store, found.source) if found and found.kind == SCHEDULER_INPUT else None
    if found and found.node and cib and all(row.resource in cib.resources for row in deletion.outages):
        return {"file": f"{INPUT_FOLDER}/{PurePosixPath(found.path).name}", "holder": found.node}
    return {}
