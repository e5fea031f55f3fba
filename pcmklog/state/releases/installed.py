"""The release of each node, the nodes that lag behind the others, and the packages that await a restart."""

from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple

from pcmklog.common.times import find_latest, is_at_or_before, measure_gap
from pcmklog.model import DatedEvent, Event, Line
from pcmklog.state.membership.tenures import date_removals
from pcmklog.state.nodes.remote_hosts import find_remote_nodes
from pcmklog.state.releases.compatibility import Fit, Product, can_host, judge_releases, shorten_release
from pcmklog.state.status.status_facts import STATUS_ROUND_S
from pcmklog.store import Store
from pcmklog.words import listing, version_key

PRODUCTS: tuple[Product, ...] = ("corosync", "pacemaker")
STARTUPS = {"corosync": "corosync.started", "pacemaker": "pacemakerd.started"}


class NodeRelease(NamedTuple):
    """The release of a product on a node, with the line that states it."""

    node: str
    release: str
    proof: int | Line
    is_remote: bool = False


class Mismatch(NamedTuple):
    """Nodes that are `behind` the newest release of a product, and those `ahead`, which have it.

    Both are sorted by release; `fit` is that of the oldest and the newest.
    """

    product: Product
    fit: Fit
    behind: tuple[NodeRelease, ...]
    ahead: tuple[NodeRelease, ...]

    @property
    def evidence(self) -> tuple[int | Line, ...]:
        """The lines that state the releases."""
        return tuple(one.proof for one in (*self.behind, *self.ahead))

    @property
    def nodes(self) -> tuple[str, ...]:
        """All nodes concerned, the oldest first."""
        return tuple(one.node for one in (*self.behind, *self.ahead))

    def format_releases(self) -> str:
        """Return `2.1.5 on alpha, 3.0.0 on beta and gamma`."""
        return format_releases((*self.behind, *self.ahead))


class ReleaseChange(NamedTuple):
    """A node had run the release `before`, and has run the release `after` since a `startup`."""

    before: str
    after: str
    startup: DatedEvent

    @property
    def is_upgrade(self) -> bool:
        return version_key(self.before) < version_key(self.after)


def format_releases(releases: Sequence[NodeRelease]) -> str:
    """Return `2.1.5 on alpha, 3.0.0 on beta and gamma`, with the oldest release first."""
    nodes: dict[str, list[str]] = {}
    for one in sorted(releases, key=lambda one: version_key(one.release)):
        nodes.setdefault(one.release, []).append(one.node)
    return ", ".join(f"{release} on {listing(names)}" for release, names in nodes.items())


def find_release_change(
    store: Store, node: str, at: float | None, product: Product = "pacemaker"
) -> ReleaseChange | None:
    """Return the last change of a product's release on a node up to a time, as its startups show it."""
    startups = (one for one in store.dated_events(STARTUPS[product], node=node) if is_at_or_before(one.ts, at))
    stated = [(release, one) for one in startups if (release := shorten_release(one.fields.get("version", "")))]
    changes = [ReleaseChange(old, new, startup) for (old, _), (new, startup) in pairwise(stated) if old != new]
    return changes[-1] if changes else None


def find_unfinished_upgrades(store: Store) -> list[Mismatch]:
    """Return where the nodes' releases differ at the end of the bundle; Corosync comes first."""
    found = (compare_releases(product, list_releases(store, product)) for product in PRODUCTS)
    return [mismatch for mismatch in found if mismatch]


def compare_releases(product: Product, releases: Sequence[NodeRelease]) -> Mismatch | None:
    """Return how the releases of some nodes differ.  A remote node counts only if a cluster node cannot host it."""
    ordered = sorted(releases, key=lambda one: (version_key(one.release), one.node))
    members = [one for one in ordered if not one.is_remote]
    for remote in (one for one in ordered if one.is_remote):
        if hosts := tuple(one for one in members if not can_host(one.release, remote.release)):
            is_newer = version_key(remote.release) > version_key(hosts[0].release)
            return Mismatch(product, "incompatible", *((hosts, (remote,)) if is_newer else ((remote,), hosts)))
    behind = tuple(one for one in members if one.release != members[-1].release)
    if not behind:
        return None
    fit = judge_releases(product, behind[0].release, members[-1].release)
    return Mismatch(product, fit, behind, tuple(members[len(behind) :]))


def list_releases(store: Store, product: Product, at: float | None = None) -> list[NodeRelease]:
    """Return each node's release at a time, or its last: by its startups, else by its packages, else as a DC.

    A node whose first logged startup comes after that time may have been upgraded for it, and is left out; so is
    one that had been removed from the cluster.
    """
    stated = {node: (version, proof) for node, version, proof in _list_undated(store, product)}
    startups = [one for one in store.events(STARTUPS[product]) if version_key(one.fields.get("version"))]
    for event in startups:
        stated.pop(event.node or "", None)
    for event in startups:
        if event.node and (at is None or event.ts is None or event.ts <= at):
            stated[event.node] = event.fields["version"], event.id
    for node in _find_unannounced(store, at) if product == "corosync" and startups else ():
        stated.pop(node, None)
    for node, left in date_removals(store).items() if len(stated) > 1 else ():
        if at is None or left < at:
            stated.pop(node, None)
    remote = find_remote_nodes(store)
    return [
        NodeRelease(node, shorten_release(version), proof, node in remote)
        for node, (version, proof) in sorted(stated.items())
        if version_key(version) and (product == "pacemaker" or node not in remote)
    ]


def _find_unannounced(store: Store, at: float | None) -> set[str]:
    """Return the nodes whose Corosync ran again without a logged startup, as when syslog starts after it."""
    ended: set[str] = set()
    unannounced: set[str] = set()
    for event in store.events("corosync.started", "corosync.exited", "pacemakerd.started"):
        if event.node is None or (at is not None and (event.ts or at) > at):
            continue
        if event.kind == "corosync.started":
            ended.discard(event.node)
            unannounced.discard(event.node)
        elif event.kind == "corosync.exited":
            ended.add(event.node)
        elif event.node in ended:
            unannounced.add(event.node)
    return unannounced


def _list_undated(store: Store, product: Product) -> Iterator[tuple[str, str, int | Line]]:
    """Yield node, version and proof from what is no startup, the weakest source first."""
    if product == "pacemaker":
        statuses = [row for row in store.table("snapshot") if row.dc] if store.has("snapshot_fact") else []
        newest = find_latest(*(row.ts for row in statuses))
        for row in statuses:  # an earlier status may be from before an upgrade
            if row.version and measure_gap(row.ts, newest) <= STATUS_ROUND_S:
                yield row.dc, row.version, Line(row.source, row.line)
        for row in store.settings("packages", "pacemaker-remote"):
            if row.node:
                yield row.node, row.value, Line(row.source, row.line)
    for row in store.table("release"):
        if row.product == product and row.exact:
            yield row.node, row.exact, Line(row.package_source, row.package_line) if row.event is None else row.event


class PendingRestart(NamedTuple):
    """The release that a node has `installed`, and the `startup` of the one that it runs."""

    node: str
    product: Product
    installed: str
    running: str
    package: Line
    startup: Event


def list_pending_restarts(store: Store, product: Product) -> list[PendingRestart]:
    """Return the nodes on which the next start of a product changes its release."""
    packages = store.settings("packages", product)
    last = {one.node: one for one in store.events(STARTUPS[product]) if one.ts is not None} if packages else {}
    found: dict[str, PendingRestart] = {}
    for row in (row for row in packages if row.node and row.node in last):
        startup = last[row.node]
        running = startup.fields.get("version", "")
        if version_key(running) and version_key(row.value)[:3] not in ((), version_key(running)[:3]):
            proof = Line(row.source, row.line)
            found.setdefault(row.node, PendingRestart(row.node, product, row.value, running, proof, startup))
    return list(found.values())
