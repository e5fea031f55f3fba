"""Restarts of Corosync or Pacemaker that the upgrade of their package brought about.

The scripts of the packages restart the service: RPM after the old files are gone, dpkg during the upgrade.
"""

from collections.abc import Iterator
from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.near import TimeIndex
from pcmklog.model import Event, Line
from pcmklog.state.host.actions.packages import HISTORY, read_package_changes
from pcmklog.store import Store, once

PACKAGE = compile_lazily(r"(?:pacemaker|corosync)(?:-remote)?")  # those with a service; libraries restart nothing
UPDATED = compile_lazily(rf"({PACKAGE.pattern})-(\d\S*)\.\w+$")
UNIT = compile_lazily(r"\b(?:pacemaker|corosync)\.service|Pacemaker High|Corosync Cluster")
LOGGED_LATE_S = 5.0  # yum logs a package after its scripts have run
TRANSACTION_S = 300.0  # from the new package to the restart
STOPS = ("pacemakerd.stopping", "corosync.stopped_by_signal", "corosync.unloading", "unit.stopping")
STARTS = ("pacemakerd.started", "corosync.started")
ADOPTED = ("child.adopted", "unit.leftover_found", "unit.process_remains", "scheduler.replaced", "daemon.waited_for")


class PackageUpgrade(NamedTuple):
    """A package that was changed; `text` says it in a clause."""

    node: str
    ts: float
    text: str
    proof: int | Line


class UpgradeRestart(NamedTuple):
    """The first `sign` of a stop or restart after a change, the next start, and the lines about remaining daemons."""

    change: PackageUpgrade
    sign: Event
    start: Event | None
    adopted: tuple[Event, ...]


@once
def find_upgrade_restarts(store: Store) -> list[UpgradeRestart]:
    """Return the restarts in the order of time, one for all packages of an upgrade."""
    changes = sorted(_find_changes(store), key=lambda change: change.ts)
    if not changes:
        return []
    events = store.events(*STOPS, *STARTS, *ADOPTED)
    index = TimeIndex(event for event in events if event.kind != "unit.stopping" or UNIT.search(event.text))
    found: list[UpgradeRestart] = []
    reported_until: dict[str, float] = {}
    for change in changes:
        near = index.between([change.node], change.ts - LOGGED_LATE_S, change.ts + TRANSACTION_S)
        adopted = tuple(event for event in near if event.kind in ADOPTED)
        # After a start without remaining daemons the cluster had been stopped for the upgrade.
        if not near or (near[0].kind in STARTS and not adopted) or near[0].ts <= reported_until.get(change.node, -inf):
            continue
        reported_until[change.node] = near[-1].ts
        found.append(
            UpgradeRestart(change, near[0], next((event for event in near if event.kind in STARTS), None), adopted)
        )
    return found


def _find_changes(store: Store) -> Iterator[PackageUpgrade]:
    for event in store.events("package.updated"):
        found = UPDATED.search(event.text)
        if found and event.node and event.ts is not None:
            yield PackageUpgrade(event.node, event.ts, f"package {found[1]} was updated to {found[2]}", event.id)
    nodes = [node for node in store.table("node") if node.first_ts is not None]
    if not nodes or not store.find_sources(HISTORY):
        return
    since, until = min(node.first_ts for node in nodes), max(node.last_ts for node in nodes)
    for one in read_package_changes(store, since - TRANSACTION_S, until + LOGGED_LATE_S):
        node = one.node or (nodes[0].name if len(nodes) == 1 else None)
        if node and one.kind == "package" and PACKAGE.fullmatch(one.subject) and not one.text.endswith("removed"):
            yield PackageUpgrade(node, one.ts, one.text, one.proof)
