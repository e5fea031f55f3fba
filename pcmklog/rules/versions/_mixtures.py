"""Times in which the nodes of one cluster differ in something: a release, a feature set."""

from collections.abc import Collection, Iterable
from dataclasses import dataclass, field
from typing import NamedTuple

from pcmklog.model import Finding, Line
from pcmklog.state.membership.tenures import date_removals
from pcmklog.state.releases.compatibility import Product, judge_releases
from pcmklog.state.releases.installed import Mismatch, compare_releases, list_releases
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING, read_runs
from pcmklog.store import Store
from pcmklog.words import clock, listing, version_key

UNLOGGED_ENDS = ("lost", "killed")  # of a run of Corosync


class NodeValue(NamedTuple):
    """A value, such as a release, that a node shows at a time (None: it no longer runs); `event` is the evidence."""

    ts: float
    node: str
    value: str | None
    event: int


@dataclass
class Mixture:
    """A period in which the nodes differed in a value such as their release.

    It lasts from `at` to `until` (None: to the end of the logs).
    """

    at: float
    until: float | None = None
    settled: bool = False  # it ended, and the nodes that remained in the cluster came to have one value
    values: dict[str, list[str]] = field(default_factory=dict)  # value -> nodes
    events: list[int] = field(default_factory=list)

    def add(self, current: dict[str, NodeValue]) -> None:
        """Takes in what the nodes show now."""
        for sign in current.values():
            nodes = self.values.setdefault(sign.value or "", [])
            if sign.node not in nodes:
                nodes.append(sign.node)
            if sign.event not in self.events:
                self.events.append(sign.event)

    @property
    def nodes(self) -> tuple[str, ...]:
        """The nodes concerned."""
        return tuple(sorted({node for nodes in self.values.values() for node in nodes}))

    def is_incompatible(self, product: Product) -> bool:
        """Return whether the values, as releases of a product, cannot run together."""
        oldest, *_, newest = sorted(self.values, key=version_key)
        return judge_releases(product, oldest, newest) == "incompatible"

    def report(self, what: str) -> Finding:
        """Return the finding for the mixture.  `what` begins its title, as in "Nodes had different feature sets"."""
        title = f"{what} {describe_period(self.at, self.until)}: {self._list_values()}."
        return Finding(None, title, at=self.at, until=self.until, evidence=tuple(self.events), nodes=self.nodes)

    def _list_values(self) -> str:
        """`1.1.7 on alpha, 1.1.12 on beta and gamma`, the oldest first."""
        by_age = sorted(self.values.items(), key=lambda item: version_key(item[0]))
        return ", ".join(f"{value} on {listing(sorted(nodes))}" for value, nodes in by_age)


def describe_period(since: float | None, until: float | None) -> str:
    """Return `from 06:29:10 to 06:29:54`, or `since 06:29:10` for what has no end."""
    return f"since {clock(since)}" if until is None else f"from {clock(since)} to {clock(until)}"


def describe_lines_period(store: Store, nodes: Collection[str | None], first: float | None, last: float | None) -> str:
    """Return the period of repeated lines; it has an end if one of their nodes was started again after the last."""
    starts = (run.began for run in read_runs(store) if run.node in nodes and run.role in (MESSAGING, MCP))
    if last is None or not any(began and began > last for began in starts):
        return describe_period(first, None)
    return f"at {clock(first)}" if clock(first) == clock(last) else describe_period(first, last)


def read_mixtures(store: Store, signs: Iterable[NodeValue]) -> list[Mixture]:
    """Return the mixtures in a bundle, where a node also stops showing its value when its machine goes down."""
    signs = [*signs]
    if len({sign.value for sign in signs} - {None}) < 2:
        return []
    runs = (run for run in read_runs(store) if run.role == MESSAGING and run.how in UNLOGGED_ENDS)
    ends = (NodeValue(run.ended, run.node, None, 0) for run in runs if run.ended is not None)
    return find_mixtures([*signs, *ends], date_removals(store))


def find_mixtures(signs: Iterable[NodeValue], removed: Collection[str] = ()) -> list[Mixture]:
    """Return the periods of at least a second in which the running nodes showed different values.

    The same mixture with breaks, because a node was restarted, is one.
    """
    current: dict[str, NodeValue] = {}
    found: list[Mixture] = []
    last: dict[str, str] = {}  # also of the nodes that are down
    mixed = False
    for sign in sorted(signs, key=lambda s: (s.ts, s.event)):
        if sign.value is None:
            current.pop(sign.node, None)
        else:
            current[sign.node], last[sign.node] = sign, sign.value
        values = {s.value for s in current.values()}
        if len(values) > 1:
            if not mixed and not (found and values <= set(found[-1].values)):
                found.append(Mixture(sign.ts))
            found[-1].add(current)
            found[-1].until, found[-1].settled, mixed = None, False, True
        elif mixed:
            found[-1].until, mixed = sign.ts, False
        if found and not mixed:
            found[-1].settled |= len({last[node] for node in found[-1].nodes if node not in removed}) == 1
    return [mixture for mixture in found if mixture.until is None or mixture.until - mixture.at >= 1]


def compare_listed_releases(store: Store, product: Product) -> Mismatch | None:
    """Return how the releases differ that package lists and status output give for nodes without a logged startup."""
    if not store.has("setting:packages", "snapshot_fact"):
        return None
    return compare_releases(product, [one for one in list_releases(store, product) if isinstance(one.proof, Line)])
