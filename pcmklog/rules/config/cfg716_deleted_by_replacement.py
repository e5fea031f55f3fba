"""A replacement of the whole configuration deleted running resources.

## What it finds
Resources that were stopped because `pcs cluster cib-push`, `cibadmin --replace`, `crm configure load replace` or the
commit of a shadow CIB brought a configuration without them, while no logged command of the hour before deleted them by
name. It is a warning if they have been started again.

Also resources that ran until the cluster was stopped, and were not in its CIB at the next start, as after the restore
of an old backup. A resource that was only renamed is not reported.

## Why it matters
Such a command drops all that was configured since its file was saved. The cluster stops the missing resources as
orphans, and its status shows no failure.

## What to do
1. Unless they were meant to go, restore <deleted>. Load the configuration from before the command:
   @extract-configuration file=<file> on=<holder>
   @replace-configuration on=<holder>
2. [changes] Make the change that was intended once more, on a fresh copy of the CIB.
"""

from collections.abc import Iterator, Sequence
from pathlib import PurePosixPath
from typing import NamedTuple

from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.state.placement.history import SCHEDULER_INPUT, find_input, load_cib
from pcmklog.state.resources.dropped import DroppedResources, find_dropped_resources, find_unlogged_replacements
from pcmklog.state.resources.tables import Outage
from pcmklog.state.unexplained import find_unnamed_deletions
from pcmklog.store import Store
from pcmklog.words import clock, listing

INPUT_FOLDER = "/var/lib/pacemaker/pengine"


class _Replacement(NamedTuple):
    ts: float
    node: str | None
    text: str
    proof: int | Line


@rule("CFG716", "deleted-by-replacement", "error")
def deleted_by_replacement(store: Store) -> Iterator[Finding]:
    """Report each replacement that did so, and each start of the cluster without resources that had run."""
    yield from (_report_dropped(store, dropped) for dropped in find_dropped_resources(store))
    told: set[Outage] = set()
    for command, rows in find_unnamed_deletions(store):
        told.update(rows)
        yield _report_replacement(store, _Replacement(command.ts, command.node, command.text, command.proof), rows)
    for update, outages in find_unlogged_replacements(store):
        if told.isdisjoint(outages):
            act, proof = f"{update.client} replaced the configuration", Line(update.source, update.line)
            yield _report_replacement(store, _Replacement(update.ts, update.origin or update.node, act, proof), outages)


def _report_replacement(store: Store, act: _Replacement, rows: Sequence[Outage]) -> Finding:
    names = listing(dict.fromkeys(row.resource for row in rows))
    backup, is_back = _find_backup(store, act.ts, rows), all(row.ended is not None for row in rows)
    return Finding(
        act.node,
        f"The configuration was replaced at {clock(act.ts)} by one without {names}, which the cluster then stopped.",
        at=act.ts,
        until=max(row.began for row in rows),
        evidence=(act.proof, *filter(None, (row.began_event for row in rows))),
        severity="warning" if is_back else None,
        variant="deleted-and-back" if is_back else "deleted" if backup else "deleted-without-input",
        extra={"deleted": names, "command": act.text, "time": clock(act.ts), **backup},
        resources=tuple(dict.fromkeys(row.resource for row in rows)),
    )


def _report_dropped(store: Store, dropped: DroppedResources) -> Finding:
    rows, transition, newest = dropped
    names = tuple(dict.fromkeys(row.resource for row in rows))
    backup = _find_backup(store, rows[0].began, rows)
    return Finding(
        None,
        f"The cluster started at {clock(transition.ts)} with a configuration without {listing(names)}, which had run "
        "until its shutdown.",
        at=transition.ts,
        evidence=(transition.id, Line(newest.source, 1), *filter(None, (row.began_event for row in rows))),
        variant="deleted-offline" if backup else "deleted-offline-without-input",
        extra={"deleted": listing(names), "time": clock(rows[0].began), **backup},
        resources=names,
    )


def _find_backup(store: Store, at: float, outages: Sequence[Outage]) -> dict[str, str]:
    """Return the file and node of the last scheduler input before a time, if that has all the resources."""
    found = find_input(store, at - 1)  # an input has whole seconds
    cib = load_cib(store, found.source) if found and found.kind == SCHEDULER_INPUT else None
    if found and found.node and cib and all(row.resource in cib.resources for row in outages):
        return {"file": f"{INPUT_FOLDER}/{PurePosixPath(found.path).name}", "holder": found.node}
    return {}
