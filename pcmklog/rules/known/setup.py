"""What a bundle shows of the releases, agents and settings that known problems need."""

from pcmklog.model import Line
from pcmklog.rules.known.matching import Observed, ReleaseCheck
from pcmklog.rules.known.table import Condition, Releases
from pcmklog.state.releases.installed import PRODUCTS, NodeRelease, list_releases
from pcmklog.store import Store
from pcmklog.words import version_key

CIB = "cib.xml"
ANY_VALUE, UNSET = "*", ""


class BundleSetup:
    """The setup of the cluster in a store."""

    def __init__(self, store: Store) -> None:
        self.store = store

    def list_releases(self, product: str, ts: float | None = None) -> list[NodeRelease]:
        """Return the release of a product on each node that states it: what ran at a time, or else its package."""
        if product in PRODUCTS:
            return list_releases(self.store, product, ts)
        rows = (row for row in self.store.settings("packages", product) if version_key(row.value))
        return [NodeRelease(row.node or "", _strip_build(row.value), Line(row.source, row.line)) for row in rows]

    def check_releases(self, releases: Releases, node: str | None, ts: float | None) -> ReleaseCheck:
        """Compare the release of a node with the affected ones; without it those of its peers, or else estimates."""
        stated = self.list_releases(releases.product, ts)
        if stated := [one for one in stated if one.node == node] or stated:
            affected = next((one.release for one in stated if releases.includes(one.release)), "")
            return ReleaseCheck(not affected, affected)
        estimates = [row for row in self.store.table("release") if row.product == releases.product]
        return ReleaseCheck(bool(estimates) and not any(releases.overlaps(row.low, row.high) for row in estimates))

    def observe(self, condition: Condition) -> Observed | None:
        """Return whether an agent is used or a setting has a value; None if the bundle does not tell."""
        file, _, path = (f"{CIB}:primitive[*].type" if condition.agent else condition.setting).partition(":")
        values = (condition.agent.rpartition(":")[2].lower(),) if condition.agent else condition.values
        rows = self.store.settings(file, path.replace("*", "%"))
        if row := next((row for row in rows if ANY_VALUE in values or row.value.lower() in values), None):
            return Observed(holds=True, proof=Line(row.source, row.line))
        if rows:
            return None if "*" in path and not self._is_whole(file) else Observed(holds=False)
        return Observed(holds=UNSET in values) if self._is_whole(file, path) else None

    def _is_whole(self, file: str, path: str = "") -> bool:
        """Return whether the bundle has all of a file, so that what it lacks is not set; a paste may be a part."""
        marks = {CIB: "cib.epoch", "corosync.conf": "totem.version", "pacemaker.env": f"{path.partition('_')[0]}_%"}
        return bool(self.store.settings(file, marks.get(file, "%")))


def _strip_build(version: str) -> str:
    return ".".join(map(str, version_key(version)[:3]))
