"""Packages whose release is not the one that the daemon had at its last startup."""

from typing import NamedTuple

from pcmklog.model import Event, Line
from pcmklog.state.releases.compatibility import Product
from pcmklog.state.releases.installed import STARTUPS
from pcmklog.store import Store
from pcmklog.words import version_key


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
